---
trivial:
  - Availability - An API server that passes only some of its checks does not make the proxies close connections again and again.
  - Edge - The reference says how often API servers are checked.
