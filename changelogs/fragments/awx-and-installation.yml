bugfixes:
  - >-
    Installation - ``ansible-galaxy collection install git+<URL>`` no longer fails without the Python package ``distlib``.
  - >-
    AWX - ``configure_awx.yml`` creates credentials in the organization. AWX refused them without an owner. A credential of type
    ``Source Control`` goes to the project, and one of type ``Container Registry`` to the execution environment: `AWX <docs/awx.md#set-up-awx>`__.
  - >-
    AWX - The restore workflow needs only the name of the cluster to restore the newest backup. Run ``configure_awx.yml`` again to update its
    survey. In a job, ``reset.yml`` refers to the survey and the sealed state instead of the command line and a directory.
  - >-
    Quotas - A tenant no longer exceeds its budget for a moment if one of its namespaces grows while another one moves to another tenant, or is
    reduced by a new or renamed quota.
minor_changes:
  - >-
    Audits - The workload audit and the Ingress audit list their 50 most severe new findings in the output.
