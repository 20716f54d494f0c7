---
# For a restore, which has no facts of preflight and must change nothing else.
- name: Write the encryption keys
  plainkube.cluster.files:
    items:
      - {template: etc/kubernetes/encryption.yml.j2, mode: "0600", secret: true}

- name: Restart the API servers one at a time, if their keys have changed
  plainkube.cluster.units:
    items:
      - name: kube-apiserver.service
        inputs: [/etc/kubernetes/encryption.yml]
        ready: [kube-apiserver]
        before_restart: [kube-apiserver-others]
    take_turns: "control plane of {{ plainkube_cluster_name }}"
    deadline: "{{ control_plane_deadline }}"
