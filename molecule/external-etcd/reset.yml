---
- name: Add things that do not belong to the cluster
  hosts: all:!strangers
  gather_facts: false
  tasks:
    - name: Write a file, run a service and add rules to the packet filter
      ansible.builtin.command:
        argv:
          - sh
          - -euc
          - |
            echo 'vm.swappiness = 10' > /etc/sysctl.d/50-theirs.conf
            printf '[Service]\nExecStart=/bin/sleep infinity\n' > /etc/systemd/system/theirs.service
            systemctl daemon-reload
            systemctl start theirs
            nft 'add table inet theirs; add chain inet theirs web; add rule inet theirs web tcp dport 8999 accept'
      changed_when: true

- name: Reset the cluster
  ansible.builtin.import_playbook: ../../playbooks/reset.yml
  vars:
    confirm: "{{ lab_name }}"

- name: Check what is left
  hosts: all:!strangers
  gather_facts: false
  tasks:
    - name: Check that everything else is still there
      ansible.builtin.command:
        argv:
          - sh
          - -euc
          - |
            grep -q swappiness /etc/sysctl.d/50-theirs.conf
            systemctl is-active theirs
            nft list table inet theirs | grep 'dport 8999'
      changed_when: false
    - name: Check that nothing of the cluster is left
      ansible.builtin.command:
        argv:
          - sh
          - -uc
          - |
            grep -rl 'Managed by plainkube.cluster' /etc /usr/local/lib
            ls -d /opt/plainkube /var/lib/etcd/member /var/lib/kubelet/pods /etc/kubernetes 2> /dev/null
            pgrep -l 'kube|containerd|etcd'
            nft list tables | grep -E 'kube|plainkube|cni'
            ip -o link | grep -E 'cni0|kube-bridge|flannel|veth.*@if[0-9]+: .*master'
      register: left
      changed_when: false
      failed_when: left.stdout != ""
