bugfixes:
  - >-
    Installation - ``ansible-galaxy collection install git+<URL>`` no longer fails without the Python package ``distlib``.
