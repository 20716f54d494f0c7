---
- name: Check the files of the applications
  plainkube.cluster._step:
    do: applications
    applications: "{{ plainkube_applications }}"
