---
bugfixes:
  - The check for the shared address needs less processor time on edge hosts. The update can move the address for a few seconds.
