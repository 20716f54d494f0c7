---
security_fixes:
  - plugins - the collection no longer replaces parts of Jinja and Ansible. They also applied to other roles in the same
    playbook, whose templates were written to ``~/.ansible/tmp`` in clear text, even if they were encrypted with a vault.
    After a run that was killed with SIGKILL, remove the folders ``ansible-local-*`` there. Runs need more processor time
    on the controller.
bugfixes:
  - answers callback - in a playbook that cannot run tasks of the collection, only converts variables that start with
    ``plainkube_``.
  - plugins - when ansible-playbook is killed, only tasks of the collection's actions end with it, and not those of other
    roles.
