---
# For runs that do not run this role on a control-plane host, or only later. API servers read the file again by themselves.
- name: Tell the API server which hosts are members of the cluster
  plainkube.cluster.files:
    items:
      - {template: etc/kubernetes/authorization.yml.j2, mode: "0644"}
  delegate_to: "{{ __control_plane_host }}"
  loop: "{{ __control_plane_hosts | default([inventory_hostname]) }}"
  loop_control: {loop_var: __control_plane_host}
