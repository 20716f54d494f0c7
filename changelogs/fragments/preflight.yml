bugfixes:
  - >-
    Facts - The roles no longer set facts such as ``hostname`` and ``name_servers``, which overrode your variables of the same name and
    went into fact caches, and they no longer trust cached facts. The module ``preflight_facts`` returns these values as ``inspected``,
    and sets no facts with ``set_facts: false``.
