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
        default: 120
        # +syntax: 0..
        # +marks: [not_installed, per_host]
        description:
          - Seconds until all health checks must pass.
      verify_ways_deadline:
        type: int
        # After its only API server has restarted, CoreDNS can pause twice for a minute, and the cache keeps its old answer for 30 s more.
        # +derived: "{{ 30 if cluster_facts.topology.control_plane | length > 1 else 150 }}"
        # +syntax: 0..
        # +marks: [not_installed, per_host]
        description:
          - Seconds until all network paths to the test pods, and DNS, must work after the pods have started.
          - By default 30, or 150 with a single control-plane host.
      verify_workload:
        type: bool
        default: true
        # +marks: [not_installed]
        description:
          - Run the smoke test. It is skipped in check mode, because it creates objects.
      verify_maximum_age_hours:
        type: int
        default: 24
        # +syntax: 0..
        # +marks: [not_installed]
        description:
          - >-
            Hours for which the result of the smoke test stays valid, as long as nodes and versions do not change, no host reboots and the run
            restarts no service. With V(0), it always runs. The health checks always run.
      verify_image:
        type: str
        # +derived: "{{ 'agnhost' | plainkube.cluster._compute('image_reference', cluster_versions.agnhost, cluster_facts.image_sources) }}"
        # +syntax: image
        # +marks: [not_installed]
        description:
          - Image of the test pods, agnhost or one that accepts its arguments.
      verify_namespace:
        type: str
        default: plainkube-verify
        # +syntax: namespace
        # +marks: [not_installed]
        description:
          - Namespace of the smoke test. It is created and deleted again. An existing namespace is refused.
      verify_host_port:
        type: int
        # +derived: "{{ 0 if plainkube_network == 'none' else 29999 }}"
        # +syntax: 0..65535
        # +marks: [not_installed]
        description:
          - >-
            Host port on which the test pods are reached during the smoke test. It must be free on all hosts. V(0) skips this test. Your own pod network may
            not support host ports.
      verify_outside:
        type: list
        elements: str
        # +derived: "{{ cluster_facts.topology.control_plane | map(attribute='address') | map('regex_replace', '$', ':' ~ plainkube_api_port) | list }}"
        # +syntax: {"[]": host_and_port}
        # +marks: [not_installed, per_host]
        description:
          - Servers outside of the pod network, as address:port. Every pod must be able to connect to all of them.
          - By default, the API servers, which also exist in closed networks. A proxy or a web server of your site is a better test.
      verify_ingress:
        type: list
        elements: dict
        # +derived: "{{ cluster_facts.ingress_instances }}"
        # +syntax: free
        # +marks: [not_installed, per_host]
        description:
          - Instances of the ingress controller through which the smoke test must reach the pods, on each of their hosts.
