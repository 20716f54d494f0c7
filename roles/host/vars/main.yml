---
__host_packages: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'packages') }}"
# Preflight has already looked for them if it ran before. Otherwise the task that installs them does.
__host_lacks_packages: >-
  {{ not __cluster_inspected
     or __host_packages | map(attribute=__cluster_inspected.os_family, default=[]) | flatten is not subset(__cluster_inspected.installed_packages) }}

__host_artifacts_missing: >-
  {{ lookup('plainkube.cluster._compute', 'record_entries', 'artifacts', 'archives')
  | difference(__cluster_inspected.installed_artifacts) if __cluster_inspected else [] }}
__host_recommended_sysctls:
  fs.inotify.max_user_instances: 8192
  fs.inotify.max_user_watches: 524288
__host_sysctls: "{{ __cluster_sysctls | combine(__host_recommended_sysctls, host_sysctls) | plainkube.cluster._compute('without_empty') }}"

# Every host of the cluster has all of them, so that a reset still finds the user of a component that was turned off.
__host_users: "{{ [] if __cluster_is_outside else lookup('plainkube.cluster._compute', 'record_entries', 'users') }}"
__host_users_missing: "{{ __host_users | map(attribute='name') | difference(__cluster_inspected.existing_users | default([])) }}"

__host_lacks_something: "{{ __host_lacks_packages or __host_users_missing | length > 0 }}"

__host_key_generation: "{{ lookup('plainkube.cluster._compute', 'keys', 'number') }}"

__host_habits: "{{ __cluster_inspected['_habits'] | default([]) }}"

__host_base: "{{ host_hardening_skip | default([]) | plainkube.cluster._compute('base_hardening') }}"
__host_base_sysctls: "{{ __host_base.sysctls | dict2items | rejectattr('key', 'in', host_sysctls) | items2dict }}"
