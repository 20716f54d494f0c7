minor_changes:
  - >-
    Roles - ``ansible-doc -t role`` shows the default of each input, unless it is derived from other variables.
trivial:
  - Small internal modules, lookups and filters are now steps and functions of ``_compute``.
