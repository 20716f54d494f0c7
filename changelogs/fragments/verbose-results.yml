---
security_fixes:
  - >-
    Output - With ``-vvv``, the SSH connection printed the keys that a run read from hosts to restore a lost state directory. If you kept the
    output of such a run, delete it, and rotate the keys if others could read it.
