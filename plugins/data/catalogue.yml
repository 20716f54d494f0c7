---
# All third-party artifacts: where to download them, how to verify them, which files to install on a host, and how to build
# them from their Go modules if they cannot be downloaded.
#
# All texts can contain {name}, {version}, {major}, {minor}, {patch} and {arch} (amd64, arm64).
#
# names      names of artifacts that share one description
# kind       file:    one executable, installed under the artifact's name, or one data file, installed under its member's name
#            archive: a tar.gz, of which the members are installed (a name that ends in / is a folder with its content)
#            image:   an OCI archive, imported into containerd under its reference; digests are those in its registry
# file       path in a mirror, inside the folder of the version:  <mirror>/<name>/<version>/<file>
# url        URL of the same file at its publisher
# published  URL of the publisher's SHA-256, for files that are not pinned under checksums below
# links      folder on a host for links to the executables, so that a rollback only changes links
# build      how to build it from a Go module: programs (packages), one C file (c), or several files joined into one (join);
#            copy: a static program of this machine instead of a module;
#            replace: versions of dependencies whose required versions are not available; stubs: modules that are not published
# version_of component in the matrix whose version this artifact has, by default its own name
# on_demand  true: only fetched if requested (--only) or with --all, and not for each version of Kubernetes
# for_tests  true: of no use to a cluster, so not even fetched with --all

architectures: [amd64, arm64]

artifacts:
  - names: [kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, kube-proxy, kubectl]
    versions: ["1.37.3", "1.37.1", "1.36.7", "1.36.4", "1.35.11", "1.35.8"]
    kind: file
    file: linux/{arch}/{name}
    url: https://dl.k8s.io/v{version}/bin/linux/{arch}/{name}
    published: https://dl.k8s.io/v{version}/bin/linux/{arch}/{name}.sha256
    links: /usr/local/bin
    build: &kubernetes
      module: k8s.io/kubernetes
      # go.mod replaces these modules by folders of the repository. They are published with these versions.
      replace_folders_by: v0.{minor}.{patch}
      packages: {"{name}": "k8s.io/kubernetes/cmd/{name}"}
      variables:
        k8s.io/component-base/version.gitVersion: v{version}
        k8s.io/component-base/version.gitMajor: "{major}"
        k8s.io/component-base/version.gitMinor: "{minor}"
        k8s.io/client-go/pkg/version.gitVersion: v{version}

  - names: [etcd]
    # No version of Kubernetes in this catalogue uses 3.5. It is needed to migrate other clusters.
    versions: ["3.7.3", "3.6.14", "3.5.35"]
    kind: archive
    file: etcd-v{version}-linux-{arch}.tar.gz
    url: https://github.com/etcd-io/etcd/releases/download/v{version}/etcd-v{version}-linux-{arch}.tar.gz
    published: https://github.com/etcd-io/etcd/releases/download/v{version}/SHA256SUMS
    members_in: etcd-v{version}-linux-{arch}/
    members: [etcd, etcdctl, etcdutl]
    links: /usr/local/bin
    build:
      module: go.etcd.io/etcd/server/v3
      also: [go.etcd.io/etcd/etcdctl/v3, go.etcd.io/etcd/etcdutl/v3]
      packages:
        etcd: go.etcd.io/etcd/server/v3
        etcdctl: go.etcd.io/etcd/etcdctl/v3
        etcdutl: go.etcd.io/etcd/etcdutl/v3

  - names: [containerd]
    versions: ["2.3.7"]
    kind: archive
    file: containerd-{version}-linux-{arch}.tar.gz
    url: https://github.com/containerd/containerd/releases/download/v{version}/containerd-{version}-linux-{arch}.tar.gz
    published: https://github.com/containerd/containerd/releases/download/v{version}/containerd-{version}-linux-{arch}.tar.gz.sha256sum
    members_in: bin/
    members: [containerd, containerd-shim-runc-v2, ctr]
    links: /usr/local/bin
    build:
      module: github.com/containerd/containerd/v2
      packages:
        containerd: github.com/containerd/containerd/v2/cmd/containerd
        containerd-shim-runc-v2: github.com/containerd/containerd/v2/cmd/containerd-shim-runc-v2
        ctr: github.com/containerd/containerd/v2/cmd/ctr
      variables: {github.com/containerd/containerd/v2/version.Version: "v{version}"}

  - names: [runc]
    versions: ["1.4.3"]
    kind: file
    file: runc.{arch}
    url: https://github.com/opencontainers/runc/releases/download/v{version}/runc.{arch}
    published: https://github.com/opencontainers/runc/releases/download/v{version}/runc.sha256sum
    links: /usr/local/bin
    build:
      module: github.com/opencontainers/runc
      packages: {runc: github.com/opencontainers/runc}
      # Statically linked like upstream's, so that one build works on every distribution.
      tags: [seccomp, urfave_cli_no_docs, netgo, osusergo]
      linker: [-extldflags=-static]
      cgo: true
      needs: [gcc, pkg-config, libseccomp]

  - names: [cni-plugins]
    versions: ["1.9.1"]
    kind: archive
    file: cni-plugins-linux-{arch}-v{version}.tgz
    url: https://github.com/containernetworking/plugins/releases/download/v{version}/cni-plugins-linux-{arch}-v{version}.tgz
    published: https://github.com/containernetworking/plugins/releases/download/v{version}/cni-plugins-linux-{arch}-v{version}.tgz.sha256
    members_in: ./
    members: [bandwidth, bridge, dhcp, dummy, firewall, host-device, host-local, ipvlan, loopback, macvlan, portmap, ptp, sbr, static, tap, tuning, vlan, vrf]
    links: /opt/cni/bin
    build:
      module: github.com/containernetworking/plugins
      packages:
        bandwidth: github.com/containernetworking/plugins/plugins/meta/bandwidth
        bridge: github.com/containernetworking/plugins/plugins/main/bridge
        dhcp: github.com/containernetworking/plugins/plugins/ipam/dhcp
        dummy: github.com/containernetworking/plugins/plugins/main/dummy
        firewall: github.com/containernetworking/plugins/plugins/meta/firewall
        host-device: github.com/containernetworking/plugins/plugins/main/host-device
        host-local: github.com/containernetworking/plugins/plugins/ipam/host-local
        ipvlan: github.com/containernetworking/plugins/plugins/main/ipvlan
        loopback: github.com/containernetworking/plugins/plugins/main/loopback
        macvlan: github.com/containernetworking/plugins/plugins/main/macvlan
        portmap: github.com/containernetworking/plugins/plugins/meta/portmap
        ptp: github.com/containernetworking/plugins/plugins/main/ptp
        sbr: github.com/containernetworking/plugins/plugins/meta/sbr
        static: github.com/containernetworking/plugins/plugins/ipam/static
        tap: github.com/containernetworking/plugins/plugins/main/tap
        tuning: github.com/containernetworking/plugins/plugins/meta/tuning
        vlan: github.com/containernetworking/plugins/plugins/main/vlan
        vrf: github.com/containernetworking/plugins/plugins/meta/vrf
      variables: {github.com/containernetworking/plugins/pkg/utils/buildversion.BuildVersion: "v{version}"}

  - names: [crictl]
    versions: ["1.36.0"]
    kind: archive
    file: crictl-v{version}-linux-{arch}.tar.gz
    url: https://github.com/kubernetes-sigs/cri-tools/releases/download/v{version}/crictl-v{version}-linux-{arch}.tar.gz
    published: https://github.com/kubernetes-sigs/cri-tools/releases/download/v{version}/crictl-v{version}-linux-{arch}.tar.gz.sha256
    members: [crictl]
    links: /usr/local/bin
    build:
      module: sigs.k8s.io/cri-tools
      packages: {crictl: sigs.k8s.io/cri-tools/cmd/crictl}
      variables: {sigs.k8s.io/cri-tools/pkg/version.Version: "v{version}"}

  # A pod network. Its release has no file of checksums, so they come from the description of the release.
  - names: [flannel]
    versions: ["0.28.9"]
    on_demand: true
    kind: archive
    file: flannel-v{version}-linux-{arch}.tar.gz
    url: https://github.com/flannel-io/flannel/releases/download/v{version}/flannel-v{version}-linux-{arch}.tar.gz
    published: https://api.github.com/repos/flannel-io/flannel/releases/tags/v{version}
    members: [flanneld]
    links: /usr/local/bin
    build:
      module: github.com/flannel-io/flannel
      packages: {flanneld: github.com/flannel-io/flannel}
      # For a cloud provider that is not used here. The versions that go.mod requires are not available.
      replace:
        github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud/common: v1.3.103
        github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud/vpc: v1.3.75
      variables: {github.com/flannel-io/flannel/pkg/version.Version: "v{version}"}
      # The backend udp, which this collection does not use, needs C on amd64.
      tags: [netgo, osusergo]
      linker: [-extldflags=-static]
      cgo: true
      needs: [gcc]

  # Enforces NetworkPolicies with every pod network, and is also a pod network itself (BGP).
  - names: [kube-router]
    versions: ["2.10.0"]
    kind: archive
    file: kube-router_{version}_linux_{arch}.tar.gz
    url: https://github.com/cloudnativelabs/kube-router/releases/download/v{version}/kube-router_{version}_linux_{arch}.tar.gz
    # From 2.11.0 on, this file is named checksums.txt.
    published: https://github.com/cloudnativelabs/kube-router/releases/download/v{version}/kube-router_{version}_checksums.txt
    members: [kube-router]
    links: /usr/local/bin
    build:
      module: github.com/cloudnativelabs/kube-router/v2
      packages: {kube-router: github.com/cloudnativelabs/kube-router/v2/cmd/kube-router}
      # go.mod requires a commit that was never released.
      replace: {github.com/vishvananda/netlink: v1.3.1}
      variables: {github.com/cloudnativelabs/kube-router/v2/pkg/version.Version: "v{version}"}

  # For the controller and the execution environment.
  - names: [helm]
    versions: ["4.3.2"]
    on_demand: true
    kind: archive
    file: helm-v{version}-linux-{arch}.tar.gz
    url: https://get.helm.sh/helm-v{version}-linux-{arch}.tar.gz
    published: https://get.helm.sh/helm-v{version}-linux-{arch}.tar.gz.sha256sum
    members_in: linux-{arch}/
    members: [helm]
    links: /usr/local/bin
    build:
      module: helm.sh/helm/v4
      packages: {helm: helm.sh/helm/v4/cmd/helm}
      variables: {helm.sh/helm/v4/internal/version.version: "v{version}"}

  # Only for tests: checks a cluster against the CIS benchmark. Its rules are in cfg/ (option -D).
  - names: [kube-bench]
    versions: ["0.15.6"]
    on_demand: true
    kind: archive
    file: kube-bench_{version}_linux_{arch}.tar.gz
    url: https://github.com/aquasecurity/kube-bench/releases/download/v{version}/kube-bench_{version}_linux_{arch}.tar.gz
    published: https://github.com/aquasecurity/kube-bench/releases/download/v{version}/kube-bench_{version}_checksums.txt
    members: [kube-bench, cfg/]
    links: /usr/local/bin
    build:
      module: github.com/aquasecurity/kube-bench
      packages: {kube-bench: github.com/aquasecurity/kube-bench}
      folders: [cfg]
      variables: {github.com/aquasecurity/kube-bench/cmd.KubeBenchVersion: "v{version}"}

  # Only for tests of backups: an S3 server that stores objects as plain files.
  - names: [versitygw]
    versions: ["1.8.0"]
    on_demand: true
    for_tests: true
    kind: file
    file: linux/{arch}/versitygw
    build:
      module: github.com/versity/versitygw
      packages: {versitygw: github.com/versity/versitygw/cmd/versitygw}
      variables: {main.Version: "v{version}"}

  # Only for tests of backups: restic's REST server, which supports append-only clients.
  - names: [rest-server]
    versions: ["0.14.0"]
    on_demand: true
    for_tests: true
    kind: file
    file: linux/{arch}/rest-server
    build:
      module: github.com/restic/rest-server
      packages: {rest-server: github.com/restic/rest-server/cmd/rest-server}

  # Only for make bench.
  - names: [kubeadm]
    versions: ["1.37.3"]
    on_demand: true
    for_tests: true
    kind: file
    file: linux/{arch}/kubeadm
    build: *kubernetes

  - names: [coredns]
    versions: ["1.14.7"]
    kind: image
    file: coredns-{version}-linux-{arch}.tar
    image:
      reference: registry.k8s.io/coredns/coredns:v{version}
      digests: {"1.14.7": "sha256:7efd3c635b03efd68c4e8398fc45f0d993d0e9ab016f72c1cefb0fd6d01aa286"}
      entrypoint: [/coredns]
      user: "65532:65532"
      # As in upstream's image, so that it can use port 53 without root.
      capabilities: [net_bind_service]
    build: &coredns
      module: github.com/coredns/coredns
      packages: {coredns: github.com/coredns/coredns}

  # The same program for hosts, as the node-local DNS cache.
  - names: [coredns-binary]
    version_of: coredns
    versions: ["1.14.7"]
    kind: archive
    file: coredns_{version}_linux_{arch}.tgz
    url: https://github.com/coredns/coredns/releases/download/v{version}/coredns_{version}_linux_{arch}.tgz
    published: https://github.com/coredns/coredns/releases/download/v{version}/coredns_{version}_linux_{arch}.tgz.sha256
    members: [coredns]
    links: /usr/local/bin
    build: *coredns

  - names: [traefik]
    versions: ["3.7.10"]
    kind: image
    file: traefik-{version}-linux-{arch}.tar
    image:
      reference: docker.io/library/traefik:v{version}
      digests: {"3.7.10": "sha256:9c3b91d5fb7770853ca5c1124a23c34bf2d9b47ffaebeab2614cbaf410dcb2ac"}
      entrypoint: [/usr/local/bin/traefik]
      user: "65532:65532"
    build:
      module: github.com/traefik/traefik/v3
      packages: {traefik: github.com/traefik/traefik/v3/cmd/traefik}
      # An unpublished module in a folder of the repository. Traefik uses two empty structs from it.
      stubs:
        github.com/traefik/traefik/dynamic/ext:
          ext.go: "package ext\n\n// HTTP extends nothing.\ntype HTTP struct{{}}\n\n// Router extends nothing.\ntype Router struct{{}}\n"
      variables:
        github.com/traefik/traefik/v3/pkg/version.Version: "{version}"

  # The CRDs of the Gateway API. The release has no file with checksums, but GitHub's API provides them.
  - names: [gateway-api]
    versions: ["1.6.1"]
    kind: file
    file: standard-install.yaml
    url: https://github.com/kubernetes-sigs/gateway-api/releases/download/v{version}/standard-install.yaml
    published: https://api.github.com/repos/kubernetes-sigs/gateway-api/releases/tags/v{version}
    members: [standard-install.yaml]
    build:
      module: sigs.k8s.io/gateway-api
      join: config/crd/standard/gateway*.yaml

  # The CRDs of F5's NGINX Ingress Controller. Its image is only available from a registry.
  - names: [nginx-ingress]
    versions: ["5.5.4"]
    on_demand: true
    kind: file
    file: crds.yaml
    url: https://raw.githubusercontent.com/nginx/kubernetes-ingress/v{version}/deploy/crds.yaml
    members: [crds.yaml]

  # For kubectl top and autoscaling.
  - names: [metrics-server]
    versions: ["0.8.1"]
    on_demand: true
    kind: image
    file: metrics-server-{version}-linux-{arch}.tar
    image:
      reference: registry.k8s.io/metrics-server/metrics-server:v{version}
      digests: {"0.8.1": "sha256:b2d2efaf5ac3b366ed0f839d2412a2c4279d4fc2a2a733f12c52133faed36c41"}
      entrypoint: [/metrics-server]
      user: "65534:65534"
    build:
      module: sigs.k8s.io/metrics-server
      packages: {metrics-server: sigs.k8s.io/metrics-server/cmd/metrics-server}
      variables: {k8s.io/client-go/pkg/version.gitVersion: "v{version}"}

  # Metrics about the objects in the API.
  - names: [kube-state-metrics]
    versions: ["2.19.1"]
    on_demand: true
    kind: image
    file: kube-state-metrics-{version}-linux-{arch}.tar
    image:
      reference: registry.k8s.io/kube-state-metrics/kube-state-metrics:v{version}
      digests: {"2.19.1": "sha256:85108987d044b18a098126732f98602df408888c0f7d456241f5abefb9744bc1"}
      entrypoint: [/kube-state-metrics]
      user: "65534:65534"
    build:
      module: k8s.io/kube-state-metrics/v2
      packages: {kube-state-metrics: k8s.io/kube-state-metrics/v2}
      variables: {github.com/prometheus/common/version.Version: "v{version}"}

  - names: [local-path-provisioner]
    versions: ["0.0.37"]
    on_demand: true
    kind: image
    file: local-path-provisioner-{version}-linux-{arch}.tar
    image:
      reference: docker.io/rancher/local-path-provisioner:v{version}
      digests: {"0.0.37": "sha256:e757967a5ec338f6a9b371c5a9688bedaa8c3578ea3dd4db329ea0084be0a86f"}
      entrypoint: [/usr/bin/local-path-provisioner]
    build:
      module: github.com/rancher/local-path-provisioner
      packages: {local-path-provisioner: github.com/rancher/local-path-provisioner}
      variables: {main.VERSION: "v{version}"}

  # The shell with which local-path-provisioner creates and removes directories. A build has the distribution's version.
  - names: [busybox]
    versions: ["1.37.0"]
    on_demand: true
    kind: image
    file: busybox-{version}-linux-{arch}.tar
    image:
      reference: docker.io/library/busybox:{version}
      digests: {"1.37.0": "sha256:bdf57e528e45e4433820e045b29b4597825a1c9e38353532d90a01445013f82e"}
      entrypoint: [/bin/sh]
    build:
      copy: /bin/busybox
      needs: [busybox-static]

  - names: [pause]
    versions: ["3.10.2"]
    kind: image
    file: pause-{version}-linux-{arch}.tar
    image:
      reference: registry.k8s.io/pause:{version}
      digests: {"3.10.2": "sha256:f548e0e8e3dc1896ca956272154dde3314e8cc4fde0a57577ee9fa1c63f5baf4"}
      entrypoint: [/pause]
      user: "65535:65535"
    build:
      module: k8s.io/kubernetes
      module_version: v1.37.3
      c: build/pause/linux/pause.c
      defines: {VERSION: "v{version}"}
      needs: [gcc]

  # Server and client for network tests, used by the smoke test.
  - names: [agnhost]
    versions: ["2.66.1"]
    kind: image
    file: agnhost-{version}-linux-{arch}.tar
    image:
      reference: registry.k8s.io/e2e-test-images/agnhost:{version}
      digests: {"2.66.1": "sha256:6e2eef87d0dc77e070a7549bc5fdfa290c0fefe3359eb33c2ad1eda692fe66a4"}
      entrypoint: [/agnhost]
      command: [pause]
    build:
      <<: *kubernetes
      module_version: v1.37.3
      replace_folders_by: v0.37.3
      packages: {agnhost: k8s.io/kubernetes/test/images/agnhost}
      variables: {}

# Compatible versions for each minor release of Kubernetes. The first one is the default.
compatibility:
  "1.37": &together
    etcd: ["3.7.3", "3.6.14"]
    containerd: ["2.3.7"]
    runc: ["1.4.3"]
    cni-plugins: ["1.9.1"]
    flannel: ["0.28.9"]
    kube-router: ["2.10.0"]
    crictl: ["1.36.0"]
    coredns: ["1.14.7"]
    traefik: ["3.7.10"]
    gateway-api: ["1.6.1"]
    pause: ["3.10.2"]
    agnhost: ["2.66.1"]
    nginx-ingress: ["5.5.4"]
    metrics-server: ["0.8.1"]
    kube-state-metrics: ["2.19.1"]
    local-path-provisioner: ["0.0.37"]
    busybox: ["1.37.0"]
  "1.36":
    <<: *together
    etcd: ["3.6.14"]
  "1.35":
    <<: *together
    etcd: ["3.6.14"]

# SHA-256 checksums of release files, as published by their publishers (collected 2026-12). Missing are kube-router, flannel, and etcd 3.5.35
# for arm64, so a mirror cannot provide these without further checksums. The playbook fill_mirror pins them.
checksums:
  kube-apiserver:
    "1.37.3":
      amd64: 2c834e8bdf2c75ecdf8688634da436eddd972a8222358189171f927ed3356fd9
      arm64: b7930e7ef9786181a296bf198315b48615d26b1fab04a416fb2bbbae5f293fcb
    "1.37.1":
      amd64: de9b1b43c10143f448408b3aaf15f44fd5248b97a56301417a1fe2f1fc47a691
      arm64: c3c240bc4a0fbe3ad311ac3d74ca1d19ac411628130ea825049550fd856020d9
    "1.36.7":
      amd64: 06215bae73a56948bc8d71c2b63149d417167c07d686beae23c9c6957ba3e8a5
      arm64: d9ed603b046c3c14435f5c4b924f1fc9b1e141ec6fc695a182e8a117d7bd50b2
    "1.36.4":
      amd64: 90939ee07af61ac3701c665647f9ce27f2f988f5c7fff406aa5794fd3e6328a6
      arm64: 5dd6f9f59cf75c936f5789d788d6fc39ce9a39d3d8e503d7cad43468c1d1f092
    "1.35.11":
      amd64: 3998b421beaab9cba4ab8146f9e761ac371a76d974a0aa6334aaac1fe0b9957e
      arm64: c4359ac5cf19bbe20470f39f598a2677bcf2cd3317f6ce2ef4c6497b7dae16a8
    "1.35.8":
      amd64: 1d7b61300f796f257bde37f6699f460bc401d4fa5a7a7c133d8dc00fe39abeed
      arm64: 666f419de346bb962f8ef208f5b94f6944d476b7b2f8c7c86b33d4ebf203ddd3
  kube-controller-manager:
    "1.37.3":
      amd64: 8d42590658ec7bb39636429238207df0c6e2afeb034a49d70d068cc5d59fe507
      arm64: cd0c555ef02a54db6ae505a70b8771eb96c2603eef180558ae29bd78411fd3ea
    "1.37.1":
      amd64: acd67c8f8871d4594f307d2816bf11aa972f47617ee6e1f84b0ce92a091f7290
      arm64: b470c3730cd8e49622c656c47ac16ef994e2edf14ba905be2dad05bc34a4e353
    "1.36.7":
      amd64: e959c5825255c4d29464c4991275cce067cbc3ac5b31da1360294f1b6f6a21f7
      arm64: 817f0b731c751063cc67fb141db3d35278c5f45703e96a0ce082df5f169975d5
    "1.36.4":
      amd64: ddde92e0dd14e5a01c3b178b235a85c71d531f2f344eb519500c1032f0a0d234
      arm64: 70f8cf4eca064585fd2add71f052c02a4ad9ad1378eb28c029d6e61574fe25dc
    "1.35.11":
      amd64: 0874e38ed7d21d1fc4fabf9d8cad02f34ebf0481dc58e189a0f7b201efe9e7b8
      arm64: f8e584f22cc253c74ed578cd7c87b38182c80c320f9b9026f8f5dff7f37f0e57
    "1.35.8":
      amd64: 1d73d98fb2105c71c70965b383ed9e59dc2394edc607ae30b6b9463bb2d374ff
      arm64: d4ba3222ee1b8201e2f553d56858b737dc53db8a7b120b5ccbd8cdb0a2400f1a
  kube-scheduler:
    "1.37.3":
      amd64: 8f6b624aa497fb86a9bd5b73a5bba3a14f8554b5cbd606cca1433edbd7a07b25
      arm64: 335c0ae4ac7a25ecf48f2b41e89ab36541b74fe32f61d1415189101f019ae55e
    "1.37.1":
      amd64: 8d10dfc64de70b1670cc1ce52701eb6a219c0905a95bdde608edc5432f9eca43
      arm64: 1bfe0c213f015abb08131ee8a02353eb0492dfe19a965b54c5ca1145b6d05e10
    "1.36.7":
      amd64: 9eb9af7c4cd2dbc1f90266655967f52913dd428a2d2abd7a2ba74f86f6c61f28
      arm64: e00fb41c61545107cdb9de02cf5152f65825010b4938005396e3dc9338c65e41
    "1.36.4":
      amd64: 6ffbffcc6d57990b86a7ac4a547ad3e75b2c28cc901964f99bd13ffb304d2373
      arm64: 97a1eafa7185944d5f39d48b0bc9ddbe6c2810efa6e880c4ff9c8d2878a9db35
    "1.35.11":
      amd64: 93415ee8def0f0f82d4afa34f1429b143fe4e7429c5f14ffe9bd9e845ca6e2fd
      arm64: b83308a70cbfdd814585c9c3017a6fae238420518935fbf3abf5090e55372513
    "1.35.8":
      amd64: e295707dfde7b6f7b29725aeb68fa461fa5c818a251ca8221af5237ac23a3707
      arm64: 58c8f1581da61431c437bdc1f879629712211ac47cedf372c47ff33e5086f9f4
  kubelet:
    "1.37.3":
      amd64: 2e70bce3577027e4c841a960cf357f6225995deb7e00a3b1a411723a820f36ae
      arm64: 6cee0b602c761034f9327b448bef5ce9e1312d3960b8c9c95bf049d58a14f016
    "1.37.1":
      amd64: cee008c1640c3b41820ef31d35b3cffc132b0c4b78c288be2b8022ebc7aa8293
      arm64: 03e64bb3e1611d1b9ea40095b382af014bd2aa0b5f1b6670af6bbfaa0b735443
    "1.36.7":
      amd64: 549ae8c93ab608130176f109015757602c409e84e86dc40c1ef3c13a8f29b97f
      arm64: 31a34f49418719762fe24fc66232b5b6aeee5d13c8352735ab68b0d20e567bcc
    "1.36.4":
      amd64: cf2562db46c48ab84cc3791540778ee7fb1a0a008529adbb434723dd02ed8b4b
      arm64: fd53ea3fcbd077844f50a3c67e9b52f62972a563674956bab0c0f4fb7ea37d50
    "1.35.11":
      amd64: 17f0007724a6c3b1866a66483dd4e8f7e60199601ff346c7b0ce3923d1aaf4a2
      arm64: 542f14c7ffcf10a149dba1e1b3b40ca8b3774c8016025aa55a89ba9868bc1710
    "1.35.8":
      amd64: 6971b9f95e54dbed67a2271abe6e78f8cc2894494649f3cf39e4b25a82dca923
      arm64: 7744f84c49df6dff7d0a0471f9acef31568c02459659de83aa279cf3a04b1714
  kube-proxy:
    "1.37.3":
      amd64: d7b43ad09a18b5e32c92b804a33a3775d865bda1f09a8a2a56aee47844fcc1c7
      arm64: 6b711438eb11fe10c797a748254d487da0e809304bfceb5616e219014e2d00b5
    "1.37.1":
      amd64: 3f1dc2394bfe627927c17e8226b1a94c842529217c06436ddfeb73de8407b6e0
      arm64: c1797c5dd319123c7bbb60dc94f2e91f3aa7b0be9bfe0c9cf3b143d5ee9ab944
    "1.36.7":
      amd64: f911b900ae5ebbd98d4a52fe1141ee35c8b3f011dcb7a2e630d816707ccc7c23
      arm64: ff4c11fc44e32d555dafe21466a7c038ae766bcb0347580ecfcd39392164c924
    "1.36.4":
      amd64: 74cb03e6251ae711a9363c27d1050f5106cc71ecc3334722cf9c29404638cf7a
      arm64: 342415ae03944d0368ccba6e0c33302bd59e92d08e7faf4817d4af9fc7ac134b
    "1.35.11":
      amd64: 4304c6665a19b2c40ef3187e8f6627511ed2f4ef4e2d2d57bf0860566070c1f5
      arm64: 5fe4fb004102a54089e1371682299988cff8ca391a0e04626e8d57c454544a99
    "1.35.8":
      amd64: 3866b7d4cefbfef73d6f8445d70bc619b015659fd8f11152fa728588bc0e3fb3
      arm64: b945f279553de379c6c8ca92242a1d8dd45affd1e04347d4a0096bd2094f5b81
  kubectl:
    "1.37.3":
      amd64: 9a1b55af2795b25dd288dbef62387db9b5530087ab918d28c6ad067f2e3cb07c
      arm64: da160b41491cc5c5e575d78bb665810fb900f70fad666d834094b24ec56d304f
    "1.37.1":
      amd64: 65691ff77eb6fa44c908b77a1082c9f092c3b9733b5cefabec0d1104890e21a8
      arm64: ff749f4b78d9c4f1ec87307df9b50119ed819e2094aa9810cb9acffc3286c8c7
    "1.36.7":
      amd64: b08f96b43904747897fe569b3c51056b00ddfc67847f6db1bf9fe0c9583a2d26
      arm64: 4e83edb4cc75beae9dc7cfb42be71899d5397a7b6a2384fbe1ae163d4f544aaf
    "1.36.4":
      amd64: 8b8f088da2dab964f853b38464033b1be15ede2839eca751482357c45abdd05a
      arm64: 0ecf44450ee6063bf19dd166a103ee6df4a9034455c2abce626e6eea657d73fb
    "1.35.11":
      amd64: eeddea383a302f9a633a292af1d886054c7cf152fb407f827f12bfe286dc46d6
      arm64: e69973a0b8c23412f2f6bba6a91b98579a1787c4d731fb4cb5987ba273763318
    "1.35.8":
      amd64: 874d5e72dbb819f43cff16bcd1e4f8bac5b7f2361fe1e55049b0a6c676fb0cbf
      arm64: cc749967b62f4422260bc9c0aa7a7c55f45175ae38cb8d95767b5d2b7e04c1fd
  etcd:
    "3.7.3":
      amd64: 5dfa9cc3b3ce3b4b491fbcc2057d3daa166bcc6676f743fcd20f8e5760cb9775
      arm64: ce4c08f5f43d99f0d1993552ce2906829c0366077a97e5e52529337f151a29fb
    "3.6.14":
      amd64: ffe840ff9295808e88cce2794a18a5ac87f12a5203c8314d0bf6aa119b41bac5
      arm64: fa1b80565ee6fc2df1ae6f57a508b221f3ecc7d591c317c581cd8281b0842b3e
    "3.5.35":
      amd64: ca9f94cdc80be66923ef571d82b128819d0f5f3aa9f01522bafd991618ee29d1
  containerd:
    "2.3.7":
      amd64: 09a1b669ac6d21e7e24c3c33a9805b48987ba5845e8d88f039c47013a0c0025c
      arm64: e08530c6c8a23c612606da5d2832aed9bed8fc7f8c1b41df0f148a701b931d69
  runc:
    "1.4.3":
      amd64: f6ae8efc0fa40079e1475e97cbe9d1bd3f106a28d6af78a11d9f1bd565515e60
      arm64: 633301e2e32f8a5ad54031aab4901eb00308bec677dd15faa2751e8f9dab5ca4
  cni-plugins:
    "1.9.1":
      amd64: b98f74a0f8522f0a83867178729c1aa70f2158f90c45a2ca8fa791db1c76b303
      arm64: 56171987d3947707c3563db2f4001bccaf50fd63468611b9f3cbecb1375ee7ec
  crictl:
    "1.36.0":
      amd64: 83855e114566a8a8c44c548d515670f51de3a5e1da8b2effb59870e2f10c25a3
      arm64: 68328594ccf780a80ae2b092d9f6ce484eec7cf540c275242e8fd954bfd95332
  helm:
    "4.3.2":
      amd64: d1c0278d46beab79582d7e50f5b3dc206944ba8e577cde618513fd07daa53983
      arm64: df31cb61680ef728f82c770e5280dd565617bee6b039d37e85c677288be4bbb0
  kube-bench:
    "0.15.6":
      amd64: 783882d23a13837ffd9d2a3dc713d86bed121802f51c93465f47add4dae9eb23
      arm64: 69a3870f5ce3578429de8d5d771b7703a062eec64b8d7e6d014b15350fcb4a35
  coredns-binary:
    "1.14.7":
      amd64: 9a09356438c6d9591cb80011a2a7a52f87fc3a113f6690e41f243f98b98faac9
      arm64: bf26782d19b5340e3e6cb50f1ed6df72f58e4a30932c79d167f0f0a8b1e92e16
  gateway-api:
    "1.6.1":
      amd64: 24d931f22abd8e40c973264319ead7cfa09d0fb7716b7ab1ee2ff174cb063a73
      arm64: 24d931f22abd8e40c973264319ead7cfa09d0fb7716b7ab1ee2ff174cb063a73
  nginx-ingress:
    "5.5.4":
      amd64: 9a79a8233162a61fc16820c17c62ec6c33f2c1666b69814f30603ef4e0b93098
      arm64: 9a79a8233162a61fc16820c17c62ec6c33f2c1666b69814f30603ef4e0b93098
