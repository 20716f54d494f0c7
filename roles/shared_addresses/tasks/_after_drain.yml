---
- name: Let the node hold shared addresses again
  plainkube.cluster._step: {do: addresses.take_back}
