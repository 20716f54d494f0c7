#!/usr/bin/env bash
# host.sh VERSION STEP...: kubeadm's side of make bench, on a lab host.
set -euo pipefail
version=$1 mirror=/srv/plainkube-mirror number=${HOSTNAME#node}
here=$mirror/kubeadm/cluster
export KUBECONFIG=/etc/kubernetes/admin.conf

latest() { printf '%s\n' "$@" | sort --version-sort | tail -1; }
load() { printf '%s\n' "$@" | xargs -P4 -n1 ctr -n k8s.io images import --local >/dev/null; }
install_kubernetes() { install -t /usr/local/bin "$mirror"/kube{let,ctl}/"$version"/linux/amd64/kube???; }

import_images() {
  if [ "$number" = 4 ]; then load "$here/$version"/node/*.tar "$@"; else load "$here/$version"/{node,server}/*.tar "$@"; fi
}

prepare() {
  (apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends iptables nftables iproute2 conntrack) >/dev/null &
  local packages=$! other images=("$mirror"/{pause,agnhost}/*/*.tar)
  mkdir -p /opt/cni/bin /etc/cni/net.d /etc/containerd
  tar -C /usr/local -xzf "$(latest "$mirror"/containerd/*/*.tar.gz)"
  tar -C /opt/cni/bin -xzf "$(latest "$mirror"/cni-plugins/*/*.tgz)"
  install "$(latest "$mirror"/runc/*/runc.amd64)" /usr/local/bin/runc
  install -t /usr/local/bin "$(latest "$mirror"/kubeadm/*/linux/amd64/kubeadm)"
  install_kubernetes
  cp "$here/containerd.toml" /etc/containerd/config.toml
  cp "$here"/*.service /etc/systemd/system
  sed "s/NUMBER/$number/" "$here/bridge.conflist" >/etc/cni/net.d/10-bridge.conflist
  systemctl daemon-reload
  systemctl start containerd
  [ "$number" = 4 ] || images+=("$here/etcd.tar" "$mirror"/{coredns,traefik}/*/*.tar)
  import_images "${images[@]}"
  wait $packages
  echo 1 >/proc/sys/net/ipv4/ip_forward
  for other in 1 2 3 4; do [ $other = "$number" ] || ip route add "10.244.$other.0/24" via "10.89.90.1$other"; done
}

init() {
  sed "s/VERSION/v$version/" "$here/cluster.yml" >/root/cluster.yml
  kubeadm init --config /root/cluster.yml --upload-certs
  kubectl apply --filename "$here/traefik.yml"
}

join() {
  kubeadm join 10.89.90.11:6443 --token abcdef.0123456789abcdef --discovery-token-unsafe-skip-ca-verification --ignore-preflight-errors=all "$@"
}

join_server() {
  join --control-plane --certificate-key "$(printf '%064d' 1)"
  kubectl taint node "$HOSTNAME" node-role.kubernetes.io/control-plane-
}

settle() {
  kubectl wait --for condition=Ready nodes --all --timeout 200s
  kubectl rollout status --namespace kube-system daemonset/kube-proxy deployment/coredns --timeout 200s
  kubectl rollout status daemonset/traefik --timeout 200s
}

# As with the collection, a patch release changes neither etcd nor CoreDNS.
upgrade_first() { kubeadm upgrade apply "v$version" --yes --certificate-renewal=false --etcd-upgrade=false --ignore-preflight-errors=all --skip-phases=preflight,addon/coredns; }
upgrade() { kubeadm upgrade node --certificate-renewal=false --etcd-upgrade=false --skip-phases=preflight,addon/coredns; }

restart_kubelet() {
  install_kubernetes
  systemctl restart kubelet
  kubectl --kubeconfig /etc/kubernetes/kubelet.conf wait --for "jsonpath={.status.nodeInfo.kubeletVersion}=v$version" "node/$HOSTNAME" --timeout 200s
}

for step in "${@:2}"; do $step; done
