---
breaking_changes:
  - >-
    Extra variables - A playbook that destroys or interrupts, including ``site.yml``, refuses an extra variable that neither it nor the
    inventory uses, even an empty one or the input of another playbook. Every playbook refuses a word of ``-e`` that is not
    ``NAME=VALUE``, and a misspelt name of one of its own inputs. If
    your scripts, your own roles or AWX's credentials need other variables, list them in ``plainkube_foreign_variables``:
    `mistakes in extra variables <docs/inventory.md#mistakes-in-extra-variables>`__.
  - >-
    Files - Save your files as UTF-8. Windows-1252, UTF-32 and UTF-16 are refused, except YAML and JSON in UTF-16 with a byte order mark.
    In files that were joined, remove each byte order mark but the first: `your files <docs/files.md#encodings>`__.
  - >-
    Files - JSON is read as YAML, and needs PyYAML. If a file has several JSON objects, put a line with ``---`` between them, or make them
    the items of a ``List``.
bugfixes:
  - >-
    Files - Text in another code page than Windows-1252 reached the cluster with wrong characters, for example in a password or a group's
    name. Such a file is now refused.
