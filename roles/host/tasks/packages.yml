---
- name: Install packages of the distribution
  plainkube.cluster._packages:
    packages: "{{ __host_packages }}"
  when: __host_lacks_packages
