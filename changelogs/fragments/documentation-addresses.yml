---
trivial:
  - The examples of the etcd modules use documentation addresses.
