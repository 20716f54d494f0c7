minor_changes:
  - >-
    Roles - ``ansible-doc -t role`` shows the default of each input, unless it is derived from other variables.
