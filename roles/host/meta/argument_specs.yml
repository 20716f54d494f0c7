---
argument_specs:
  main:
    short_description: Packages, kernel modules, sysctls, limits and users of a host
    description:
      - Prepares a host for all other roles. C(--check --diff) shows every change.
    options:
      host_packages:
        type: dict
        description:
          - Distribution packages to install, by family of the distribution as Ansible names it.
          - The role also installs the packages that the host's components need, such as C(ipset) for kube-router.
      host_extra_packages:
        type: dict
        description: Packages to install in addition to O(host_packages), for example for your own pod network or a CSI driver.
        options:
          Debian: {type: list, elements: str, description: Packages of Debian and Ubuntu.}
          RedHat: {type: list, elements: str, description: Packages of the RHEL family.}
      host_kernel_modules:
        type: list
        elements: str
        description:
          - Kernel modules to load now and at boot, including those of the pod network. Set it to an empty list on hosts without loadable modules.
      host_sysctls:
        type: dict
        description:
          - sysctl values, in addition to those that the role sets, or instead of them. To leave a key unchanged on the host, set it to an empty value.
          - The values that Kubernetes needs win over the host's other files. Every run restores them if something has changed them.
      host_limits:
        type: dict
        description: Limits for login sessions, as a mapping of items in limits.conf(5) to values. Units have their own limits.
      host_metrics_folder:
        type: path
        description:
          - Folder of node_exporter's textfile collector, for metrics about certificates. Hosts without this folder write none.
