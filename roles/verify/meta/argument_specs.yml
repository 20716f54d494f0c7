---
argument_specs:
  main:
    short_description: Check that the cluster works, from every host and with a smoke test workload
    description:
      - >-
        Runs the health checks of the host, then the smoke test, two pods on every node. Every host must reach the pods directly, through a Service, by its
        DNS name, at a host port, at a node port and through the ingress. Every pod must reach the other pod on its node, pods on other nodes (also with the
        largest packet, unfragmented), the Service, DNS, and addresses outside of the pod network.
      - With more than nine nodes, every host and every pod tests eight others, so that each node is tested by eight. Unreachable workers are skipped.
      - Reports what it could not test, such as paths between hosts if there is only one host.
      - The pods only return their names. They are removed at the end. If a run is killed, they are removed automatically later.
    options:
      verify_deadline:
        type: int
        description:
          - Seconds until all health checks must pass.
      verify_ways_deadline:
        type: int
        description:
          - Seconds until all network paths to the test pods, and DNS, must work after the pods have started.
          - By default 30, or 150 with a single control-plane host.
      verify_workload:
        type: bool
        description:
          - Run the smoke test. It is skipped in check mode, because it creates objects.
      verify_maximum_age_hours:
        type: int
        description:
          - >-
            Hours for which the result of the smoke test stays valid, as long as nodes and versions do not change, no host reboots and the run
            restarts no service. With V(0), it always runs. The health checks always run.
      verify_image:
        type: str
        description:
          - Image of the test pods, agnhost or one that accepts its arguments.
      verify_namespace:
        type: str
        description:
          - Namespace of the smoke test. It is created and deleted again. An existing namespace is refused.
      verify_host_port:
        type: int
        description:
          - >-
            Host port on which the test pods are reached during the smoke test. It must be free on all hosts. V(0) skips this test. Your own pod network may
            not support host ports.
      verify_outside:
        type: list
        elements: str
        description:
          - Servers outside of the pod network, as address:port. Every pod must be able to connect to all of them.
          - By default, the API servers, which also exist in closed networks. A proxy or a web server of your site is a better test.
      verify_ingress:
        type: list
        elements: dict
        description:
          - Instances of the ingress controller through which the smoke test must reach the pods, on each of their hosts.
