---
trivial:
  - Hosts - The message about a missing program lists each searched directory once.
