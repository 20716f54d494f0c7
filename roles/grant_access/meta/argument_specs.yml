---
argument_specs:
  main:
    short_description: Short-lived kubeconfigs for people
    description:
      - Issues a kubeconfig for a person, or ends grants, from the controller. See C(docs/access.md).
      - Every run lists the grants that are valid, and removes those that have expired.
    # +syntax: checked_elsewhere
    # +marks: [not_installed]
    options:
      grant_access_person:
        type: str
        default: ""
        description: Login or mail address of the person who gets a kubeconfig.
      grant_access_role:
        type: str
        default: ""
        description: The ClusterRole that the person gets, such as V(view), or V(plainkube:deployers) for the rights of a tenant's deployers.
      grant_access_namespaces:
        type: list
        elements: str
        default: []
        description: The namespaces in which the role applies.
      grant_access_whole_cluster:
        type: bool
        default: false
        description: Grant the role in the whole cluster, instead of in O(grant_access_namespaces).
      grant_access_hours:
        type: int
        default: 8
        # +syntax: 0..
        description: Hours until the kubeconfig expires, from 1 to 168.
      grant_access_file:
        type: str
        default: ""
        description:
          - File on the controller for the new kubeconfig. If empty, C(PERSON.CLUSTER.kubeconfig) in your home directory.
          - An existing file is only replaced if this role wrote it for a grant that has ended.
      grant_access_server:
        type: str
        default: ""
        description:
          - URL at which the person reaches the API. Its name must be in the API's certificate. If empty, the one in O(grant_access_kubeconfig).
      grant_access_end:
        type: str
        default: ""
        description: Grants to end, or people whose grants all end, separated by commas. If empty, none is ended.
      grant_access_kubeconfig:
        type: path
        # +derived: "{{ cluster_admin_kubeconfig }}"
        # +syntax: free
        description: Kubeconfig file of an administrator. It can be for any cluster.
