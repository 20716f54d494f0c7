---
major_changes:
  - >-
    AWX - ``configure_awx.yml`` sets up AWX or Ansible Automation Platform with one command: project, inventory,
    credentials, a job template for each playbook, workflows with approvals, and schedules.
    ``execution-environment.yml`` builds the image in which jobs run: `how <docs/awx.md>`__.
  - >-
    Keys - With ``plainkube_state_passphrase``, etcd hosts keep an encrypted copy of the controller's state directory.
    The keys of a cluster are then no longer on a single machine, and runs can start anywhere, for example in AWX:
    `how <docs/state.md#the-sealed-state>`__.
minor_changes:
  - >-
    Python packages - ``requirements.txt`` has ranges of versions, so that the collection can share an execution
    environment with others.
  - >-
    Variables - Numbers and booleans that are given as text, with ``-e name=value`` or in a survey of AWX, get the
    type of the variable. In your own project, `enable the callback <docs/awx.md#survey-answers>`__
    ``plainkube.cluster.answers``.
removed_features:
  - >-
    Dependencies - The collection no longer depends on ``ansible.posix`` and ``kubernetes.core``. If your own playbooks use them,
    install them yourself.
bugfixes:
  - >-
    Keys - An existing cluster never gets new keys. If the state directory is missing or has lost keys, ``site.yml``
    recovers them from the hosts, or stops before it changes anything and says where to look for them.
  - >-
    Reset - ``reset.yml`` works on etcd hosts with backups. With ``--limit``, it refuses members that etcd needs for
    its quorum. To reset hosts that do not answer, list them in ``reset_unverified_hosts``.
  - >-
    Reset - With ``reset_remove_state``, ``reset.yml`` refuses a state directory that has other content. Before, it
    removed everything in the directory.
