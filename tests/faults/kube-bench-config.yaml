---
# Paths that kube-bench's default configuration lacks: on a Plainkube host, every component is a systemd unit.
master:
  components: [apiserver, scheduler, controllermanager, etcd, kubelet, kubernetes]
  kubernetes:
    defaultconf: /etc/kubernetes/config
  apiserver:
    bins: [kube-apiserver]
    confs: [/etc/systemd/system/kube-apiserver.service]
    defaultconf: /etc/systemd/system/kube-apiserver.service
  scheduler:
    bins: [kube-scheduler]
    confs: [/etc/systemd/system/kube-scheduler.service]
    defaultconf: /etc/systemd/system/kube-scheduler.service
    kubeconfig: [/etc/kubernetes/scheduler.conf]
    defaultkubeconfig: /etc/kubernetes/scheduler.conf
  controllermanager:
    bins: [kube-controller-manager]
    confs: [/etc/systemd/system/kube-controller-manager.service]
    defaultconf: /etc/systemd/system/kube-controller-manager.service
    kubeconfig: [/etc/kubernetes/controller-manager.conf]
    defaultkubeconfig: /etc/kubernetes/controller-manager.conf
  etcd:
    optional: true
    bins: [etcd]
    datadirs: [/var/lib/etcd]
    defaultdatadir: /var/lib/etcd
    confs: [/etc/systemd/system/etcd.service]
    defaultconf: /etc/systemd/system/etcd.service
  kubelet:
    optional: true
    bins: [kubelet]

node:
  components: [kubelet, proxy, kubernetes]
  kubernetes:
    defaultconf: /etc/kubernetes/config
  kubelet:
    bins: [kubelet]
    cafile: [/etc/kubernetes/pki/ca.crt]
    defaultcafile: /etc/kubernetes/pki/ca.crt
    svc: [/etc/systemd/system/kubelet.service]
    defaultsvc: /etc/systemd/system/kubelet.service
    kubeconfig: [/etc/kubernetes/kubelet.conf]
    defaultkubeconfig: /etc/kubernetes/kubelet.conf
    confs: [/var/lib/kubelet/config.yaml]
    defaultconf: /var/lib/kubelet/config.yaml
  proxy:
    bins: [kube-proxy]
    svc: [/etc/systemd/system/kube-proxy.service]
    defaultsvc: /etc/systemd/system/kube-proxy.service
    confs: [/etc/kubernetes/kube-proxy.yml]
    defaultconf: /etc/kubernetes/kube-proxy.yml
    kubeconfig: [/etc/kubernetes/kube-proxy.conf]
    defaultkubeconfig: /etc/kubernetes/kube-proxy.conf

etcd:
  components: [etcd]
  etcd:
    bins: [etcd]
    datadirs: [/var/lib/etcd]
    defaultdatadir: /var/lib/etcd
    confs: [/etc/systemd/system/etcd.service]
    defaultconf: /etc/systemd/system/etcd.service

controlplane:
  components: [apiserver]
  apiserver:
    bins: [kube-apiserver]

version_mapping: {}
target_mapping:
  cis-1.12: [master, node, controlplane, etcd]
