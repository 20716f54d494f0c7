---
breaking_changes:
  - |
    Controller - It needs Python 3.15 and ansible-core 2.22. With older ones, each playbook stops before it changes anything. Hosts
    keep their Python, from 3.9 on. Install Python 3.15, and then:

    - In a checkout, run ``make dev``, which replaces ``.venv``. That environment now has ansible-core and ``awx.awx`` instead of the
      ``ansible`` package. Install other collections that your own playbooks use with ``ansible-galaxy``.
    - With the tarball, delete your virtual environment, and repeat step 1 of the `installation <docs/install.md>`__.
    - For AWX, build and push the `execution environment <docs/awx.md>`__ again before you update the project. Its base image is now
      Fedora, and ``make execution-environment`` needs ``micromamba``.
  - Artifacts - Builds from source need Go 1.27. Downloads need no Go.
  - >-
    Modules - The result ``finished`` of ``etcd_restore`` and ``etcd_restore_info`` is now ``finished_token``, because ansible-core turns a
    result of that name into a boolean. Rename it in your own playbooks.
