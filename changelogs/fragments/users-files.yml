---
trivial:
  - One reader for the files of users.
