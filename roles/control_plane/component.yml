---
# All of these change together on a host, one host after the other.
kube-apiserver:
  purpose: the Kubernetes API
  hosts: control_plane
  phase: control_plane
  before:
    # API servers of version 0.3.0 and older authenticate kubelets with ca.crt, which must no longer contain the signer.
    - {tasks: client_authorities, when: "{{ cluster_host_facts['client_authorities'] == '/etc/kubernetes/pki/ca.crt' }}"}
    - {tasks: _leases, when: "{{ not ansible_check_mode and __control_plane_has_cut_off_kubelets }}"}
  after:
    - {tasks: _rights, hosts: first_control_plane}
  verify: [etcd-proxy, kube-apiserver]
  ports:
    - port: "{api}"
      from: [nodes, pods, controller, clients, edge, monitoring]
      tried_from: [nodes]
      purpose: the API
      tls: {certificate: /etc/kubernetes/pki/apiserver.crt, address: "{{ control_plane_address }}"}
    - {port: "{api}", program: haproxy, from: [clients, controller], address: "{api}", only: api_address, purpose: the API at its shared address}
    - {name: etcd, port: 2378, program: haproxy, purpose: proxy to the etcd members that work}
  metrics:
    - {job: apiserver, port: "{{ plainkube_api_port }}", access: direct}
  users:
    - {name: kube-apiserver, purpose: Kubernetes API server}
  rights: [objects/control-plane.yml.j2]
  objects: [objects/settings.yml.j2]
  object_set: control-plane
  artifacts:
    - {name: kube-apiserver, version: "{{ control_plane_version }}"}
  certificates:
    - name: kube-apiserver
      purpose: API server, as a server
      certificate: /etc/kubernetes/pki/apiserver.crt
      key: /etc/kubernetes/pki/apiserver.key
      authority: cluster
      common_name: kube-apiserver
      dns_names: "{{ __control_plane_api_dns_names + (control_plane_names | reject('plainkube.cluster.ip_address') | list) }}"
      ip_addresses: >-
        {{ [cluster_facts.api_service_ip, '127.0.0.1', control_plane_address]
           + ((control_plane_names + [plainkube_api_address]) | unique | select('plainkube.cluster.ip_address') | list) }}
      usages: [server]
      days: "{{ control_plane_certificate_days }}"
    - name: apiserver-etcd-client
      purpose: API server, as a client of etcd
      certificate: /etc/kubernetes/pki/apiserver-etcd-client.crt
      key: /etc/kubernetes/pki/apiserver-etcd-client.key
      authority: etcd
      common_name: kube-apiserver
      usages: [client]
      days: "{{ control_plane_certificate_days }}"
    - name: apiserver-kubelet-client
      purpose: API server, as a client of kubelets
      certificate: /etc/kubernetes/pki/apiserver-kubelet-client.crt
      key: /etc/kubernetes/pki/apiserver-kubelet-client.key
      authority: cluster
      common_name: kube-apiserver-kubelet-client
      organizations: ["plainkube:apiserver-kubelet-clients"]
      usages: [client]
      days: "{{ control_plane_certificate_days }}"
    - name: front-proxy-client
      purpose: API server, as a client of API extensions
      certificate: /etc/kubernetes/pki/front-proxy-client.crt
      key: /etc/kubernetes/pki/front-proxy-client.key
      authority: front-proxy
      common_name: front-proxy-client
      usages: [client]
      days: "{{ control_plane_certificate_days }}"
  # CA certificates and shared secrets come from the controller: see the role authorities.
  files:
    - {path: /etc/kubernetes/pki/ca.crt, content: "{{ lookup('plainkube.cluster._compute', 'keys', 'cluster') }}", mode: "0644"}
    # Only API servers trust these CAs, because the key of the signer is on control-plane hosts. They reload the file when it changes.
    - {path: /etc/kubernetes/pki/client-ca.crt, content: "{{ lookup('plainkube.cluster.state_file', 'pki/trusted-clients.crt') }}", mode: "0644"}
    - {path: /etc/kubernetes/pki/etcd-ca.crt, content: "{{ lookup('plainkube.cluster._compute', 'keys', 'etcd') }}", mode: "0644"}
    - {path: /etc/kubernetes/pki/front-proxy-ca.crt, content: "{{ lookup('plainkube.cluster._compute', 'keys', 'front-proxy') }}", mode: "0644"}
    - {path: /etc/kubernetes/pki/service-account.pub, content: "{{ lookup('plainkube.cluster._compute', 'keys', 'service-account') }}", mode: "0644"}
    - path: /etc/kubernetes/pki/service-account.key
      content: "{{ lookup('plainkube.cluster.state_file', 'secrets/service-account.key') }}"
      mode: "0600"
      secret: true
    - {template: etc/kubernetes/encryption.yml.j2, mode: "0600", secret: true}
    - {template: etc/kubernetes/audit-policy.yml.j2, mode: "0644"}
    - {template: etc/kubernetes/authentication.yml.j2, mode: "0644"}
    - {template: etc/kubernetes/refusal.conf.j2, mode: "0644"}
    - {template: etc/kubernetes/authorization.yml.j2, mode: "0644"}
    - {template: etc/kubernetes/admission.yml.j2, mode: "0644"}
    - {template: etc/kubernetes/event-rate-limit.yml.j2, mode: "0644"}
    - {template: etc/kubernetes/pod-security.yml.j2, mode: "0644"}
    - {template: etc/systemd/system/kube-apiserver.service.j2, mode: "0600"}
    - {template: etc/plainkube/etcd-proxy.cfg.j2, mode: "0644"}
    - {template: etc/systemd/system/plainkube-etcd-proxy.service.j2, mode: "0600"}
  units:
    # The API server restarts with each change of its proxy. That ends the old connections in order, so that no request fails.
    - name: plainkube-etcd-proxy.service
      reload: true
      ready: [etcd-proxy]
      inputs:
        - /etc/systemd/system/plainkube-etcd-proxy.service
        - /etc/plainkube/etcd-proxy.cfg
        - /etc/kubernetes/pki/etcd-ca.crt
        - /etc/kubernetes/pki/apiserver-etcd-client.crt
        - /usr/sbin/haproxy
    - name: kube-apiserver.service
      trial: [--version]
      ready: [kube-apiserver]
      before_restart: [kube-apiserver-others]
      # For OIDC providers and webhooks without a CA of their own.
      reads_system_cas: true
      # It reloads these files by itself. Keys and certificates are copies that systemd makes at the start.
      ignores: [/etc/kubernetes/pki/client-ca.crt, /etc/kubernetes/pki/front-proxy-ca.crt, /etc/kubernetes/authorization.yml]
  checks:
    etcd-proxy:
      type: unit
      name: plainkube-etcd-proxy.service
      # Up to release 1.0.0, API servers had no proxy.
      former: kube-apiserver.service
      unit: plainkube-etcd-proxy.service
    kube-apiserver:
      type: http
      url: "{{ cluster_local_api_endpoint }}/readyz"
      ca: /etc/kubernetes/pki/ca.crt
      contains: ok
      unit: kube-apiserver.service
      hint: see journalctl -u kube-apiserver on this host, and "kubectl does not answer" in docs/troubleshooting.md
    kube-apiserver-others:
      type: http_any
      urls: "{{ cluster_facts.api_readiness_urls | difference([cluster_local_api_endpoint ~ '/readyz']) }}"
      own: "{{ cluster_local_api_endpoint }}/readyz"
      ca: /etc/kubernetes/pki/ca.crt
      contains: ok
      unit: kube-apiserver.service
      hint: no other API server is ready, so a restart of this one would make the API unavailable
  cleanup:
    # During a restore, the last one records which run controls this host, also on hosts without etcd.
    folders: [/etc/kubernetes, /var/log/kube-apiserver, /var/lib/etcd.restore.run]
  explained:
    certificates:
      /etc/kubernetes/pki/ca.crt: CA of the cluster
      /etc/kubernetes/pki/client-ca.crt: CAs of the API server's clients
      /etc/kubernetes/pki/etcd-ca.crt: CA of etcd
      /etc/kubernetes/pki/front-proxy-ca.crt: CA for API extensions
      /etc/kubernetes/pki/signer.crt: CA that signs kubelets' client certificates

kube-controller-manager:
  purpose: reconciles the cluster towards the desired state
  hosts: control_plane
  phase: control_plane
  verify: [kube-controller-manager]
  ports:
    - {name: health, port: 10257, purpose: health and metrics, tls: {}}
  metrics:
    - {job: kube-controller-manager, port: "{{ cluster_ports['kube-controller-manager'].health }}", access: loopback_tls}
  users:
    - {name: kube-controller-manager, purpose: Kubernetes controller manager}
  artifacts:
    - {name: kube-controller-manager, version: "{{ control_plane_version }}"}
  certificates:
    - name: kube-controller-manager
      purpose: controller manager, as a client of the API
      certificate: /etc/kubernetes/pki/controller-manager.crt
      key: /etc/kubernetes/pki/controller-manager.key
      authority: cluster
      common_name: system:kube-controller-manager
      usages: [client]
      days: "{{ control_plane_certificate_days }}"
  files:
    - {path: /etc/kubernetes/pki/signer.crt, content: "{{ lookup('plainkube.cluster.state_file', 'pki/signer.crt') }}", mode: "0644"}
    - {path: /etc/kubernetes/pki/signer.key, content: "{{ lookup('plainkube.cluster.state_file', 'pki/signer.key') }}", mode: "0600", secret: true}
    - {template: etc/kubernetes/controller-manager.conf.j2, mode: "0600"}
    - {template: etc/systemd/system/kube-controller-manager.service.j2, mode: "0600"}
  units:
    - name: kube-controller-manager.service
      trial: [--version]
      ready: [kube-controller-manager]
      also_reads: [/etc/kubernetes/pki/ca.crt, /etc/kubernetes/pki/service-account.key]
  checks:
    kube-controller-manager:
      type: http
      url: "https://127.0.0.1:{{ cluster_ports['kube-controller-manager'].health }}/healthz"
      insecure: true
      contains: ok
      unit: kube-controller-manager.service
  cleanup:
    folders: [/etc/kubernetes]

kube-scheduler:
  purpose: assigns new pods to nodes
  hosts: control_plane
  phase: control_plane
  verify: [kube-scheduler]
  ports:
    - {name: health, port: 10259, purpose: health and metrics, tls: {}}
  metrics:
    - {job: kube-scheduler, port: "{{ cluster_ports['kube-scheduler'].health }}", access: loopback_tls}
  users:
    - {name: kube-scheduler, purpose: Kubernetes scheduler}
  artifacts:
    - {name: kube-scheduler, version: "{{ control_plane_version }}"}
  certificates:
    - name: kube-scheduler
      purpose: scheduler, as a client of the API
      certificate: /etc/kubernetes/pki/scheduler.crt
      key: /etc/kubernetes/pki/scheduler.key
      authority: cluster
      common_name: system:kube-scheduler
      usages: [client]
      days: "{{ control_plane_certificate_days }}"
  files:
    - {template: etc/kubernetes/scheduler.yml.j2, mode: "0644"}
    - {template: etc/kubernetes/scheduler.conf.j2, mode: "0600"}
    - {template: etc/systemd/system/kube-scheduler.service.j2, mode: "0600"}
  units:
    - name: kube-scheduler.service
      trial: [--version]
      ready: [kube-scheduler]
      also_reads: [/etc/kubernetes/pki/ca.crt]
  checks:
    kube-scheduler:
      type: http
      url: "https://127.0.0.1:{{ cluster_ports['kube-scheduler'].health }}/healthz"
      insecure: true
      contains: ok
      unit: kube-scheduler.service
  cleanup:
    folders: [/etc/kubernetes]

kubectl:
  purpose: kubeconfig for root on this host
  hosts: control_plane
  phase: control_plane
  artifacts:
    - {name: kubectl, version: "{{ control_plane_version }}"}
  certificates:
    # Its permissions come from a binding that can be removed, unlike those of system:masters.
    - name: host-admin
      purpose: administrators on this host, as clients of the API
      certificate: /etc/kubernetes/pki/admin.crt
      key: /etc/kubernetes/pki/admin.key
      authority: cluster
      common_name: "plainkube:admin:{{ inventory_hostname }}"
      organizations: ["plainkube:host-admins"]
      usages: [client]
      days: "{{ control_plane_certificate_days }}"
  files:
    - {template: etc/kubernetes/admin.conf.j2, mode: "0600"}
