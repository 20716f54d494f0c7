---
# Creates the cluster, or applies changes of the inventory to it, and verifies it. The plays run in the order of their dependencies.
# On a healthy cluster, a second run changes nothing. After an interrupted run, the next one continues.
# The first play validates the variables of all roles before anything changes, so the roles do not validate them again.
# See docs/configuration.md.
# Changes: whatever differs from the inventory, on the hosts and in the API. It restarts the services concerned.

- name: Validate the inventory and variables
  ansible.builtin.import_playbook: included/validate_inventory.yml
  vars: {cluster_shows_certificates: true}

- name: Check the applications
  hosts: _plainkube_first_control_plane
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless there is a list of applications
      ansible.builtin.meta: end_play
      when: plainkube_applications is undefined
    - name: Check the files of the applications
      ansible.builtin.import_role: {name: plainkube.cluster.kube_applications, tasks_from: _check, rolespec_validate: false, public: true}

- name: Run the preflight checks
  ansible.builtin.import_playbook: included/preflight.yml

- name: Check the tenants
  hosts: _plainkube_hosts
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless there is a tenants document
      ansible.builtin.meta: end_play
      when: not __quota_has_document
    - name: Check the tenants
      ansible.builtin.import_role: {name: plainkube.cluster.quota, tasks_from: _check, rolespec_validate: false, public: true}

- name: Check what safeguards would cut
  ansible.builtin.import_playbook: included/safeguards.yml

- name: Try the network to new hosts
  hosts: _plainkube_hosts
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless a host is new
      ansible.builtin.meta: end_play
      when: not (cluster_preflight['_new_hosts'] and preflight_try_network | bool)
    - name: Try the network to new hosts
      ansible.builtin.import_role: {name: plainkube.cluster.preflight, tasks_from: _network, rolespec_validate: false, public: true}

- name: Create the CAs and shared secrets
  hosts: _plainkube_control_plane:_plainkube_etcd
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Create the CAs, shared secrets and the admin kubeconfig
      ansible.builtin.import_role: {name: plainkube.cluster.authorities, rolespec_validate: false, public: true}
    - name: Store the encrypted state on the etcd hosts
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: seal_state, rolespec_validate: false, public: true}

# The plays whose hosts come from the lookup _with_work skip the hosts on which this finds nothing to do. -v shows why the others do not.
- name: Find the differences
  hosts: _plainkube_and_edge
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Load the cluster's variables
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: contract, rolespec_validate: false, public: true}
    - name: Compare the host with all its components
      plainkube.cluster._step:
        do: find_work
        complete: "{{ __preflight_facts['_has_packages'] }}"
        found: "{{ __cluster_found }}"
      # Either the host is prepared, or the next play prepares it.
      register: __cluster_prepared
    - name: Let the API servers that --limit leaves out accept new hosts
      ansible.builtin.import_role: {name: plainkube.cluster.control_plane, tasks_from: _members, rolespec_validate: false, public: false}
      vars:
        __control_plane_hosts: >-
          {{ __preflight_left_out.results | default([]) | selectattr('facts.identity.signer', 'defined') | map(attribute='host') | list }}
      run_once: true

- name: Prepare the hosts
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_and_edge') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Prepare the host
      ansible.builtin.import_role: {name: plainkube.cluster.host, rolespec_validate: false, public: true}

- name: Harden the hosts
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_and_edge') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless hardening is turned on
      ansible.builtin.meta: end_play
      when: not plainkube_hardening | bool
    - name: Harden the operating system
      ansible.builtin.import_role: {name: plainkube.cluster.host_hardening, rolespec_validate: false, public: true}

# Before anything runs on a new host, all others must accept its connections.
- name: Run the host firewall
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_and_edge') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless the firewall is turned on, or has to be removed
      ansible.builtin.meta: end_play
      when: "'host_firewall' not in cluster_preflight['_roles']"
    - name: Run the host firewall
      ansible.builtin.import_role: {name: plainkube.cluster.host_firewall, rolespec_validate: false, public: true}

- name: Let new nodes fetch their images while the control plane comes up
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_nodes') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless a node is new
      ansible.builtin.meta: end_play
      when: ansible_check_mode or cluster_preflight['_new_nodes'] | length == 0
    - name: Start containerd on a new node
      ansible.builtin.import_role: {name: plainkube.cluster.container_runtime, tasks_from: _ahead, rolespec_validate: false, public: true}
      when: inventory_hostname in cluster_preflight['_new_nodes']

# The members decide together whether one of them may start without data.
- name: Run etcd
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_etcd', together=true) }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Run the etcd member
      ansible.builtin.import_role: {name: plainkube.cluster.etcd, rolespec_validate: false, public: true}

- name: Run the control plane
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_control_plane') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Run API server, controller manager and scheduler
      ansible.builtin.import_role: {name: plainkube.cluster.control_plane, rolespec_validate: false, public: true}

- name: Run the nodes and the pod network
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_nodes') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Run the node
      ansible.builtin.import_role: {name: plainkube.cluster.node, tasks_from: _all, rolespec_validate: false, public: true}

- name: Label the nodes and run CoreDNS
  hosts: _plainkube_first_control_plane
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Check what safeguards would cut, now that the API answers
      ansible.builtin.include_role: {name: plainkube.cluster.cluster, tasks_from: _safeguards, rolespec_validate: false}
      when: __cluster_safeguards.unknown

    - name: Restart the pods that have read a CA which has expired
      plainkube.cluster._step: {do: renewed_ca, state_dir: "{{ plainkube_state_dir }}"}
      when: (plainkube_state_dir ~ '/pki/cluster.crt.expired') | expanduser is exists
    - name: Apply the applications that come early
      ansible.builtin.include_role: {name: plainkube.cluster.kube_applications, tasks_from: main, rolespec_validate: false}
      vars: {__kube_applications_early: true}
      when: __cluster_has_early_applications
    - name: Label the nodes and run CoreDNS
      ansible.builtin.import_role: {name: plainkube.cluster.dns, rolespec_validate: false, public: true}

# Without a pod network, no pod starts, and all following plays would wait in vain. Everything that a network may need is installed now.
- name: Wait for your own pod network
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_nodes') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless you install your own pod network
      ansible.builtin.meta: end_play
      when: plainkube_network != 'none'
    # The admin kubeconfig may name a shared address, and you need it to install or repair the network.
    - name: Share addresses between the nodes of a new cluster
      ansible.builtin.include_role: {name: plainkube.cluster.shared_addresses, tasks_from: main, rolespec_validate: false}
      when:
        - plainkube_api_address | length > 0
        - cluster_preflight['_new_nodes'] | length == groups['_plainkube_nodes'] | length
    - name: Wait until the nodes are ready with your own pod network
      ansible.builtin.import_role: {name: plainkube.cluster.network, tasks_from: await, rolespec_validate: false, public: true}

# After every node can run pods and resolve names. If another controller ran before, it is replaced one host at a time.
- name: Install the ingress controller
  hosts: _plainkube_first_control_plane
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    # If none is selected, both roles remove what they installed.
    - name: Install Traefik
      ansible.builtin.import_role: {name: plainkube.cluster.ingress_traefik, rolespec_validate: false, public: true}
      when: cluster_facts.topology.ingress | length > 0 and plainkube_ingress != 'nginx'
    - name: Install NGINX Ingress Controller
      ansible.builtin.import_role: {name: plainkube.cluster.ingress_nginx, rolespec_validate: false, public: true}
      when: cluster_facts.topology.ingress | length > 0 and plainkube_ingress != 'traefik'

# After the proxies and the ingress controller that serve them, and before edge hosts take a pool over.
- name: Share addresses between the nodes
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_nodes') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless nodes share an address, or did so
      ansible.builtin.meta: end_play
      when: "'shared_addresses' not in cluster_preflight['_roles']"
    - name: Share addresses between the nodes
      ansible.builtin.import_role: {name: plainkube.cluster.shared_addresses, rolespec_validate: false, public: true}

- name: Add the StorageClass
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_control_plane') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless storage is turned on, or has to be removed
      ansible.builtin.meta: end_play
      when: "'local_storage' not in cluster_preflight['_roles']"
    - name: Add the StorageClass
      ansible.builtin.import_role: {name: plainkube.cluster.local_storage, rolespec_validate: false, public: true}

# Hosts outside the cluster. Without edge hosts in the inventory, the play is skipped.
- name: Run the edge load balancers
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_edge') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Run the edge load balancer
      ansible.builtin.import_role: {name: plainkube.cluster.edge, rolespec_validate: false, public: true}

- name: Serve Services of the type LoadBalancer
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_edge') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless there is a pool of addresses, or there was one
      ansible.builtin.meta: end_play
      when: "'load_balancer' not in cluster_preflight['_roles']"
    - name: Serve Services of the type LoadBalancer
      ansible.builtin.import_role: {name: plainkube.cluster.load_balancer, rolespec_validate: false, public: true}

- name: Send logs to the log server
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_and_edge') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless there is a log server, or there was one
      ansible.builtin.meta: end_play
      when: "'log_shipping' not in cluster_preflight['_roles']"
    - name: Send logs to the log server
      ansible.builtin.import_role: {name: plainkube.cluster.log_shipping, rolespec_validate: false, public: true}

# Near the end, so that an unavailable backup repository does not prevent repairs of the cluster.
- name: Back up etcd
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_etcd', together=true) }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Schedule backups of etcd
      ansible.builtin.import_role: {name: plainkube.cluster.etcd_backup, rolespec_validate: false, public: true}

- name: Serve metrics
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_and_edge') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless metrics are turned on, or have to be removed
      ansible.builtin.meta: end_play
      when: "'kube_metrics' not in cluster_preflight['_roles']"
    - name: Serve metrics
      ansible.builtin.import_role: {name: plainkube.cluster.kube_metrics, rolespec_validate: false, public: true}

- name: Run Prometheus and Alertmanager
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_and_edge') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless monitoring is turned on, or has to be removed
      ansible.builtin.meta: end_play
      when: "'kube_monitoring' not in cluster_preflight['_roles']"
    - name: Run Prometheus and Alertmanager
      ansible.builtin.import_role: {name: plainkube.cluster.kube_monitoring, rolespec_validate: false, public: true}

- name: Finish turning options off
  ansible.builtin.import_playbook: included/turned_off.yml

# The comparison has tried these checks already. That counts until the run changes anything.
- name: Verify the hosts
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_hosts', checks=true) }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Verify the host
      ansible.builtin.import_role: {name: plainkube.cluster.verify, tasks_from: _health, rolespec_validate: false, public: true}

- name: Verify the cluster
  hosts: _plainkube_hosts
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Verify the cluster
      ansible.builtin.import_role: {name: plainkube.cluster.verify, tasks_from: _smoke_test, rolespec_validate: false, public: true}

# The next run compares its inventory with this one's.
- name: Record the cluster
  hosts: _plainkube_and_edge
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Write the cluster's record
      ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: _write_record, rolespec_validate: false, public: true}

- name: Take the first backup
  hosts: _plainkube_etcd
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Back up etcd, unless there is a good and recent backup
      ansible.builtin.import_role: {name: plainkube.cluster.etcd_backup, tasks_from: _ensure, rolespec_validate: false, public: true}

- name: Apply the tenants
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_first_control_plane') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless there are tenants to apply
      ansible.builtin.meta: end_play
      when: not __quota_found.applies | default(false)
    - name: Apply the tenants
      ansible.builtin.import_role: {name: plainkube.cluster.quota, tasks_from: _apply, rolespec_validate: false, public: true}

# Last, so that a broken application or an unavailable chart does not prevent repairs of the cluster.
- name: Apply the applications
  hosts: "{{ query('plainkube.cluster._with_work', '_plainkube_first_control_plane') }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Skip this play unless there is a list of applications
      ansible.builtin.meta: end_play
      when: plainkube_applications is undefined
    - name: Apply the applications
      ansible.builtin.import_role: {name: plainkube.cluster.kube_applications, rolespec_validate: false, public: true}
    - name: Give new namespaces, workloads and Services of tenants their policies and disruption budgets
      ansible.builtin.include_role: {name: plainkube.cluster.quota, tasks_from: _apply, rolespec_validate: false}
      when: __quota_found.applies | default(false) and __kube_applications_applied is changed and not ansible_check_mode

- name: Report drift
  hosts: "{{ '_plainkube_and_edge' if ansible_check_mode else 'all:!all' }}"
  gather_facts: false
  order: sorted
  any_errors_fatal: true
  tasks:
    - name: Fail if the cluster differs from its inventory
      plainkube.cluster._step: {do: drift}
      run_once: true
      when: plainkube_fail_on_drift | default(false) | bool
