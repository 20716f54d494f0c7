---
minor_changes:
  - >-
    Installation - ``make cluster`` checks the machine before it creates a lab. It accepts swap, loads kernel modules, and lets the
    lab's packets through Docker's forwarding policy: `details <docs/install.md>`__.
  - >-
    Packages - A package that provides the name of a required one is accepted in its place.
bugfixes:
  - >-
    Installation - ``make cluster`` and ``make test`` uninstalled Docker if it came from Docker's own repository. They no longer remove
    any package, and name those that they will install.
  - >-
    Installation - ``make cluster`` needed Go even with Internet access. It now installs ``skopeo`` and pulls the images.
  - >-
    Mirrors - ``tools/artifacts fill --all`` ended in a traceback, and needed Go. Without Go, it now leaves out flannel and says so.
    It no longer builds two servers that only tests use: `closed networks <docs/closed-network.md>`__.
