---
- name: Install packages of the distribution
  plainkube.cluster._step:
    do: packages
    packages: "{{ __host_packages }}"
    artifacts: "{{ __host_artifacts_missing }}"
    machine: "{{ __preflight_facts.facts.architecture | default('') }}"
  when: __host_lacks_packages
