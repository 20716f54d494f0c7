---
bugfixes:
  - The check for the shared address needs less processor time on edge hosts.
