---
# containerd, runc and the CNI plugins. Documented in meta/argument_specs.yml.
container_runtime_cgroup_driver: systemd
container_runtime_pause_image: "{{ 'pause' | plainkube.cluster._compute('image_reference', cluster_versions.pause, [plainkube_image_source]) }}"
container_runtime_registry_mirrors: {}
container_runtime_registries: []
container_runtime_images: "{{ query('plainkube.cluster._record_entries', 'images') if plainkube_image_source == 'archive' else [] }}"
container_runtime_restrict_oom_score: false
container_runtime_raw_packets: false
container_runtime_open_files: 1048576
container_runtime_extra_config: ""
container_runtime_drop_ins: {}
container_runtime_oom_score_adjust: -999
