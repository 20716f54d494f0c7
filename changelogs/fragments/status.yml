major_changes:
  - >-
    Status - The playbook ``status`` shows the quorum, nodes, versions, shared addresses, backups, the next expiry and unfinished work on
    one screen, also with hosts or the API down. It has a JSON report and an exit code: `status <docs/status.md>`__.
minor_changes:
  - >-
    Regular run - ``schedule_regular_run`` installs a systemd timer on the controller that runs ``site.yml`` each week. If a regular run
    fails or stops, ``status`` says so, and the alert ``RegularRunOverdue`` fires. Scheduled jobs of AWX count by themselves. With cron
    or CI, set ``PLAINKUBE_REGULAR_RUN=true``.
  - >-
    Summary - Each run names what production still lacks: a backup server, a receiver of alerts, the admins' networks and a scheduler.
    To decline one, list it in ``plainkube_do_without``.
  - >-
    AWX - The setup adds the template ``status``. A project of your own needs a playbook ``status.yml`` that imports
    ``plainkube.cluster.status`` before you run the setup again.
bugfixes:
  - >-
    Hosts that are down - Playbooks that only read wait 8 seconds for such a host, and only once. ``verify_cluster`` checked nothing
    without an etcd or control-plane host, ``compare_clusters`` stopped, and a frozen host could keep any of them waiting.
  - >-
    Monitoring - The silence for a host in maintenance ends within four minutes of a killed run. It hid real failures for 40 minutes.
