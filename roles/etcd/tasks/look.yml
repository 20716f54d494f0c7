---
# Preflight has already found this out if it ran before.
- name: Read the installed version of etcd
  ansible.builtin.stat:
    path: /usr/local/bin/etcd
  register: __etcd_binary

- name: Look for the member's data
  ansible.builtin.stat:
    path: "{{ etcd_extra_arguments['wal-dir'] | default(etcd_data_dir ~ '/member/wal') }}"
  register: __etcd_log

- name: Read the member's recorded peer URL
  ansible.builtin.slurp:
    src: /etc/etcd/members.env
  register: __etcd_recorded
  failed_when: false

- name: Set the member's version and state
  ansible.builtin.set_fact:
    __etcd_looked:
      etcd_installed_version: "{{ __etcd_binary.stat.lnk_source | default('') | dirname | basename }}"
      etcd_has_data: "{{ __etcd_log.stat.exists }}"
      etcd_peer_url: "{{ __etcd_recorded.content | default('') | b64decode | regex_findall('(?m)^ETCD_INITIAL_CLUSTER=[^,=]+=([^,=\n]+)$') | join }}"
      etcd_inspected_folder: "{{ etcd_data_dir }}"
