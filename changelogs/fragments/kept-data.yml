---
breaking_changes:
  - >-
    Applications - One with volume claims or deletion hooks is no longer removed when it leaves ``plainkube_applications``. The run
    stops instead. To `remove it <docs/applications.md#remove-an-application>`__, list it with ``state: absent``. With
    ``delete_data: true``, its claims and Secrets are deleted too.
  - >-
    Storage - A local volume stays for seven days after its claim is deleted, also an existing one or an ephemeral one. Check that the
    nodes have the space, or set ``local_storage_reclaim_policy: Delete``. Volumes that already have the policy ``Retain`` stay for
    ever. To protect another one, give it the label ``plainkube.io/keep``: `storage <docs/storage.md#deleted-claims>`__.
  - >-
    Twin - ``activate_twin.yml`` `refuses <docs/twin.md#while-production-runs>`__ while production's API answers or its backups go on,
    unless ``plainkube_accept_risks`` has ``production_runs``. After the upgrade, run ``refresh_twin.yml``, so that the twin learns
    where that API is, and let the controller or the twin reach its port. In AWX, run the setup again for the new survey question.
bugfixes:
  - >-
    Applications - A removal or an upgrade kept a volume claim, but deleted the Secret with its key or password. Secrets now stay
    while their namespace has data, and the run names them. Before it deletes a Secret, a claim or a Helm release, it backs up etcd.
