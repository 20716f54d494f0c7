---
security_fixes:
  - >-
    Ansible - The collection no longer replaces parts of Jinja and Ansible. They also applied to other roles in the same playbook, whose
    templates were written to ``~/.ansible/tmp`` in clear text, even if they were encrypted with a vault. If a run was ever killed with
    SIGKILL, remove the directories ``ansible-local-*`` there.
bugfixes:
  - Ansible - In a playbook without tasks of the collection, the callback ``answers`` only converts ``plainkube_*`` variables.
