---
file_name:
  - container_runtime_drop_ins{}
toml:
  - container_runtime_drop_ins.*
