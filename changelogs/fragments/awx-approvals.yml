---
security_fixes:
  - >-
    AWX - Scheduled jobs and other workflows used a commit whose approval was pending or denied. Run ``configure_awx.yml`` again, and let
    approvers read the new template "plan a change": `AWX <docs/awx.md#workflows-and-templates>`__.
minor_changes:
  - >-
    AWX - Templates offer a limit and a dry run, and surveys show defaults. ``rotate_keys_only`` is now a list of choices, also in
    launches through the API. Jobs warn about files that they lose, and leave the archive of evidence on a control-plane host.
  - >-
    AWX - The setup names the secrets that it keeps, and ``awx_setup_update_secrets`` replaces them. ``awx_setup_update_project`` finds
    new playbooks. The setup fails if the inventory cannot be imported, and stays within its organization.
  - >-
    Output - With ``plainkube_fail_on_drift``, a dry run fails if it would change something, and the daily check in AWX sets it:
    `drift <docs/configuration.md#detect-drift>`__. The dry run of a procedure ends with its plan.
bugfixes:
  - >-
    The audit of workloads failed because of the smoke test's own pods.
