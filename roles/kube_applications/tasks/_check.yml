---
- name: Check the files of the applications
  plainkube.cluster._applications:
    applications: "{{ plainkube_applications }}"
