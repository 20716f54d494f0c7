---
major_changes:
  - >-
    Hardening - ``playbooks/harden_hosts.yml``, or ``plainkube_hardening`` in ``site.yml``, applies CIS server level 1 to Debian 12 and 13, except
    where it contradicts Kubernetes: `hardening <docs/hardening.md>`__.
  - >-
    Host firewall - With ``plainkube_firewall``, each host drops the connections that the cluster does not need. A host rolls a change of its
    firewall or hardening back by itself if the controller cannot log in afterwards: `host firewall <docs/host-firewall.md>`__.
