---
argument_specs:
  main:
    short_description: containerd with runc, CNI plugins, pinned pause image and registry mirrors
    description:
      - Installs and runs containerd from the upstream binaries. Imports images from archives if hosts do not use a registry.
    options:
      container_runtime_cgroup_driver:
        type: str
        choices: [systemd, cgroupfs]
        default: systemd
        description:
          - Cgroup driver of containers. The kubelet gets it from containerd.
      container_runtime_pause_image:
        type: str
        # +derived: "{{ 'pause' | plainkube.cluster._compute('image_reference', cluster_versions.pause, [plainkube_image_source]) }}"
        # +syntax: image
        description: Image that holds each pod's namespaces. The kubelet's garbage collection never removes it.
      container_runtime_registry_mirrors:
        type: dict
        default: {}
        # +syntax: checked_elsewhere
        description:
          - >-
            Registry mirrors, as a mapping of registry names to lists of base URLs, in order. For example C(registry.k8s.io:
            [https://mirror.example.org/k8s]).
        no_log: true
      container_runtime_registries:
        type: list
        elements: dict
        default: []
        # +syntax: {"[].password": secret, "[].username": secret}
        description: Credentials and certificates for private registries and mirrors. Every pod on the node can use them to pull images.
        no_log: true
        options:
          name:
            type: str
            required: true
            description: Host of the registry or mirror, with its port if it has one, as in the names of images or in the mirror's URL.
          username:
            type: str
            description: User name.
          password:
            type: str
            description: Password or access token.
          ca:
            type: str
            description: CA certificates to trust for this registry besides those of the host, as PEM text.
          client_certificate:
            type: str
            description: Client certificate, as PEM text.
          client_key:
            type: str
            description: Private key of the client certificate, as PEM text without a passphrase.
      container_runtime_images:
        type: list
        elements: dict
        # +derived: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'images') if plainkube_image_source == 'archive' else [] }}"
        # +syntax: {"[].*": word}
        description: Images to import from archives, as names and versions of the catalogue. By default, those of the host's components.
        options:
          name:
            type: str
            required: true
            description: Name in the catalogue.
          version:
            type: str
            required: true
            description: Version in the catalogue.
      container_runtime_restrict_oom_score:
        type: bool
        default: false
        description:
          - Never give a container a lower OOM score than containerd's own. Required if containerd does not have CAP_SYS_RESOURCE.
      container_runtime_raw_packets:
        type: bool
        default: false
        description:
          - >-
            Give every container the capability C(NET_RAW), which is containerd's default. With it, a pod can impersonate other pods on its host. Without it,
            C(ping) works only in images whose C(ping) does not need the capability. Pods can request C(NET_RAW) if Pod Security allows it.
      container_runtime_open_files:
        type: int
        default: 1048576
        # +syntax: 1..
        description: Limit of open files of containerd.
      container_runtime_extra_config:
        type: str
        default: ""
        # +syntax: free
        description: TOML that is merged with the role's configuration. If it is set, C(--diff) does not show the file.
        no_log: true
      container_runtime_drop_ins:
        type: dict
        default: {}
        # +syntax: {"{}": file_name, ".*": toml}
        description:
          - Files for C(/etc/containerd/conf.d), as a mapping of names to TOML, for example with further runtimes. See C(docs/runtimes.md).
          - C(--diff) does not show them. Files that other software has put there stay.
        no_log: true
      container_runtime_oom_score_adjust:
        type: int
        default: -999
        # +syntax: -1000..1000
        # +marks: [tuning]
        description:
          - OOM score adjustment of the process, from -1000 to 1000. Negative values need CAP_SYS_RESOURCE.
