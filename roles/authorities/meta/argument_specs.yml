---
argument_specs:
  main:
    short_description: CAs, shared secrets and the admin kubeconfig on the controller
    description:
      - >-
        Creates everything that only the controller has, in its state directory: the CAs of etcd, the cluster and the front proxy, the signer of the
        control-plane hosts, the service-account key, the key for encryption at rest, and the admin kubeconfig.
      - >-
        Never replaces existing keys. Back this folder up and protect it: anybody who has it controls the cluster, and without it no certificate can be
        renewed.
      - >-
        An existing cluster never gets new CAs or secrets. Shared secrets that are missing in the folder are recovered from a control-plane host. If something
        is missing that no host has, the run stops before it changes anything.
      - Run the role preflight on all hosts first. It finds out which hosts already belong to a cluster.
    author:
      - Plainkube contributors
    options:
      authorities_state_dir:
        description: The state directory, an absolute path on the controller.
        type: str
        # +derived: "{{ plainkube_state_dir }}"
        # +syntax: free
        # +marks: [not_installed]
      authorities_cluster_name:
        description:
          - Name of the cluster. It is part of the CAs' names. The folder of another cluster is refused.
        type: str
        # +derived: "{{ plainkube_cluster_name }}"
        # +syntax: line
      authorities_days:
        description:
          - Lifetime of a new root CA, in days.
        type: int
        default: 3650
        # +syntax: 1..
      authorities_signer_days:
        description:
          - Lifetime of a new signer, 300 days or more. Its key is on the control-plane hosts. A run replaces it when less than a third is left.
        type: int
        default: 365
        # +syntax: 1..
      authorities_host_facts:
        description:
          - Name of the variable in which each host has the facts that the role preflight read.
        type: str
        default: __preflight_facts
        # +syntax: word
        # +marks: [not_installed]
      authorities_admin_kubeconfig:
        description: Path of the admin kubeconfig on the controller.
        type: str
        # +derived: "{{ authorities_state_dir }}/admin.conf"
        # +syntax: free
        # +marks: [not_installed]
      authorities_admin_server:
        description:
          - URL of the API in the admin kubeconfig. Playbooks use it too.
          - >-
            By default, the first name in C(plainkube_api_names). If there is none, or if the API is a service of the edge load balancer, which does not exist
            yet in the first run, C(plainkube_api_address) or else the first control-plane host.
        type: str
        # +derived: >-
        # +  https://{{ (plainkube_api_names if not cluster_facts.api_behind_edge else []) | first
        # +  | default(plainkube_api_address or cluster_facts.topology.control_plane[0].address) }}:{{ plainkube_api_port }}
        # +syntax: url
        # +marks: [not_installed]
      authorities_admin_user:
        description: Name of the admin user.
        type: str
        default: kubernetes-admin
        # +syntax: line
      authorities_admin_organizations:
        description: Groups of the admin user.
        type: list
        elements: str
        default: ["system:masters"]
        # +syntax: {"[]": line}
      authorities_admin_days:
        description: Maximum lifetime of the admin's client certificate, in days. It is renewed when less than a third is left.
        type: int
        default: 365
        # +syntax: 1..
