---
# For ansible-test. Hosts need Python 3.9, as ansible-core does.
modules:
  python_requires: ">=3.9"
