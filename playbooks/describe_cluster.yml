---
# Shows the cluster's name, versions, hosts, endpoints, kubeconfig, firewall ports and artifacts, for people and scripts.
# The artifacts are those that a mirror needs.
# See docs/ports.md.
# Changes: nothing.
- name: Describe the cluster
  # Scripts read the first play, so the check of included/require_work.yml is part of this one.
  hosts: "{{ lookup('plainkube.cluster._compute', 'require_work', 'all') and lookup('plainkube.cluster._compute', 'cluster_groups') }}"
  strategy: linear
  gather_facts: false
  vars: {__cluster_only_reads: true}
  tasks:
    - name: Check the versions of Python and ansible-core
      ansible.builtin.import_tasks: "{{ lookup('plainkube.cluster._require_versions', 'included/tasks/none.yml') }}"

    - name: Compute the cluster's facts and versions
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: facts, public: true}

    # The only reason to connect to hosts: a cluster that exists keeps its versions if the inventory sets none.
    - name: Find out which versions the cluster runs
      ansible.builtin.include_role: {name: plainkube.cluster.cluster, tasks_from: running_versions, rolespec_validate: false}
      when: not plainkube_kubernetes_version and cluster_admin_kubeconfig is ansible.builtin.exists

    - name: List what each host installs and opens
      ansible.builtin.set_fact:
        __describe_artifacts: "{{ lookup('plainkube.cluster._compute', 'record_entries', 'artifacts', 'archives') }}"
        # With its own variables: only edge hosts have those of the edge.
        __describe_firewall: "{{ cluster_traffic | plainkube.cluster._compute('firewall_of_host', inventory_hostname) }}"

    - name: Show what the inventory describes
      ansible.builtin.debug:
        msg:
          name: "{{ plainkube_cluster_name }}"
          versions: "{{ cluster_versions }}"
          hosts: "{{ cluster_facts.topology }}"
          endpoints: "{{ cluster_facts.api_servers }}"
          shared_addresses: "{{ cluster_facts['_shares'] | items2dict(key_name='kind', value_name='addresses') }}"
          kubeconfig: "{{ cluster_admin_kubeconfig }}"
          firewall: >-
            {{ cluster_traffic | plainkube.cluster._compute('firewall') | combine(ansible_play_hosts | map('extract', hostvars, '__describe_firewall')) }}
          artifacts: "{{ installed | map(attribute='name') | zip(installed | map(attribute='version')) | map('join', '=') | sort }}"
      vars:
        installed: "{{ ansible_play_hosts | map('extract', hostvars, '__describe_artifacts') | flatten | unique }}"
      run_once: true
