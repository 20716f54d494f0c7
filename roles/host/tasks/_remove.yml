---
# Removes one component whose option was turned off. Its unit goes last: it tells the next run that something is left.
- name: "Stop {{ __host_unwanted.unit }}"
  plainkube.cluster.units:
    items:
      - {name: "{{ __host_unwanted.unit }}", state: stopped}

- name: "Remove the files of {{ __host_unwanted.unit }}"
  plainkube.cluster.files:
    items:
      - {path: "{{ __host_unwanted.files }}", state: absent}
      - {path: "/etc/systemd/system/{{ __host_unwanted.unit }}", state: absent}
