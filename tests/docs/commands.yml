---
# How tests/faults/test_documentation.py runs the commands of README.md, CONTRIBUTING.md and docs/*.md, in the lab
# faults-documentation. A new command needs nothing here if it only reads and its placeholders have values: it then runs
# as it is written, between `first` and `last`. tests/repo/test_documentation.py says what is missing or out of date.
# This file names a playbook by its path, also where a page uses its full name. What runs is the text of the page.

# A line that starts with one of these is a command. On the controller, it runs in a copy of the checkout in which the
# inventories `mine` and `lab` are those of the test's lab; on a host, it runs as root.
programs:
  controller: >-
    ansible ansible-builder ansible-galaxy ansible-playbook ansible-vault artifacts cd
    export generate-docs git helm kubectl make mkdir mv pip pytest python python3 python3.15 tr
  alpha: >-
    apt-get cat chown cp crictl curl dnf echo etcd-backup etcdctl etcdutl ip ipset iptables journalctl mount nft openssl
    restic rm set setsebool skopeo socat ss stat sysctl systemctl systemd-analyze tcpdump umount wg

# Placeholder values that apply to every page.
values:
  <inventory>: inventories/mine
  <cluster name>: faults-documentation
  <host>: alpha
  <node>: beta
  <namespace>: demo
  <name>: demo
  <service>: demo
  <unit>: kubelet
  <address>: 10.89.84.11
  https://192.0.2.11: https://10.89.84.11
  ~/.kube/config: $KUBECONFIG
  etcd-1: alpha
  node1: alpha
  shop/web: demo/demo
  # By default, archives would stay in the home directory of whoever runs the test.
  cluster.collect_evidence: cluster.collect_evidence -e evidence_folder=$PWD/evidence

# Steps in order, each a command or a mapping: see Step in documented_commands.py.
first:
  - make cluster INVENTORY=inventories/mine
  - kubectl apply -f docs/examples/demo.yml
  - ansible-playbook -i <inventory> playbooks/backup_etcd.yml

last:
  # In the checkout
  - make dev
  - make help
  - make kubeconfig
  - {command: make fuzz, add: SEED=2798413513}
  - make site
  - make execution-environment
  - {command: export KUBECONFIG=$(make -s kubeconfig), add: '&& test -s "$KUBECONFIG"'}
  - {command: export KUBECONFIG=$(make -s kubeconfig INVENTORY=inventories/mine), add: '&& test -s "$KUBECONFIG"'}
  - command: make inventory HOSTS="a b c"
    values: {a b c: a=192.0.2.11 b=192.0.2.12 c=192.0.2.13}
    add: NAME=documented
  - command: make inventory
    add: >-
      NAME=shared HOSTS="a=192.0.2.11 b=192.0.2.12 c=192.0.2.13" ADDRESSES="192.0.2.100 192.0.2.101 192.0.2.110-192.0.2.119"
  - {shell: git clone $CHECKOUT plainkube.cluster}
  # In the clone: it packs what is committed.
  - {command: make collection, before: cd plainkube.cluster; ln -s ../.venv, add: --old-file=dev}
  - {command: .venv/bin/pytest tests/repo/test_roles.py, add: --collect-only --quiet}
  - {command: .venv/bin/pytest tests/repo/test_plugins.py, add: --collect-only --quiet}
  - .venv/bin/python tools/generate-docs
  - make docs
  # The first and the last step of the installation, in a project of its own.
  - {command: python3.15 -m venv .venv && . .venv/bin/activate, values: {.venv: project}}
  - {command: pip install ansible-core, before: &project set -e; . project/bin/activate}
  - command: pip install -r ~/.ansible/collections/ansible_collections/plainkube/cluster/meta/ee-requirements.txt
    before: *project
    values: {~/.ansible/collections: collections}
  - command: export KUBECONFIG=~/.plainkube/production/admin.conf
    values: {~/.plainkube/production: $LAB/state}
    add: '&& test -s "$KUBECONFIG"'
  - {command: pip install molecule, before: *project}
  - command: cp "$COLLECTION/extensions/trial/molecule.yml" .
    where: controller
    before: COLLECTION=$PWD; cd project
  # In a separate virtual environment. Building the image would need a registry.
  - command: pip install ansible-builder
    before: python3 -m venv builder; PATH="$PWD/builder/bin:$PATH"
  - command: ansible-builder build --tag registry.example.org/plainkube-ee
    before: PATH="$PWD/builder/bin:$PATH"
    values: {build --tag registry.example.org/plainkube-ee: create}
  - {command: export CONTROLLER_HOST=https://awx.example.org CONTROLLER_OAUTH_TOKEN=..., values: {...: secret}}
  - {command: helm template, add: tests/faults/charts/shop --set password=any}
  - command: kubectl kustomize
    before: "mkdir blog; cd blog; echo 'configMapGenerator: [{name: page}]' > kustomization.yaml"
  - {command: pytest tests/faults/test_machine_3_hardening.py, add: --collect-only --quiet}
  - {command: pytest tests/faults/test_defaults.py, add: --collect-only --quiet}
  - {shell: extensions/lab/lab.py create --inventory tests/faults/inventories/faults-single}
  - {command: make destroy, add: INVENTORY=tests/faults/inventories/faults-single}

  # The state directory, and what protects it
  - {shell: mkdir -p state/faults-documentation/secrets && touch state/faults-documentation/secrets/encryption-key}
  - command: mv ~/.plainkube/<cluster name> ~/.plainkube/<cluster name>.compromised
    values: &state {~/.plainkube: state}
  - {command: mkdir -m 700 -p ~/.plainkube/<cluster name>/secrets, values: *state}
  - command: >-
      cp -p ~/.plainkube/<cluster name>.compromised/secrets/encryption-key ~/.plainkube/<cluster name>/secrets/
    where: controller
    values: *state
  - command: openssl rand -base64 32 | tr -d '\n' > <state directory>/secrets/encryption-key
    where: controller
    values: {<state directory>: state/faults-documentation}
  - command: >-
      tr -d '\n' < <state directory>/passphrase | ansible-vault encrypt_string --stdin-name
      plainkube_state_passphrase >> inventories/mine/group_vars/all.yml
    where: controller
    before: echo password > password; export ANSIBLE_VAULT_PASSWORD_FILE=password
    # The lab has a passphrase.
    values: {<state directory>/passphrase: password, inventories/mine/group_vars/all.yml: passphrase.yml}
  - {command: ansible-vault encrypt_string, add: --vault-password-file password anything}
  - command: ansible-vault view <file>
    before: |-
      ssh -F "$LAB/ssh_config" alpha 'cat "$(ls -v /var/lib/plainkube-state/*/*.vault | tail -n 1)"' > copy.vault
      sed -n 's/.*plainkube_state_passphrase: //p' inventories/mine/hosts.yml > passphrase
      export ANSIBLE_VAULT_PASSWORD_FILE=passphrase
    values: {<file>: copy.vault}

  # Pods and nodes
  - {command: kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes, where: alpha}
  - {command: kubectl apply, add: -f docs/examples/demo.yml}
  - {command: kubectl logs, add: --namespace demo deployment/demo}
  - {command: kubectl exec, add: --namespace demo deployment/demo -- /agnhost --help}
  - {command: kubectl describe pod, add: --namespace demo}
  - command: kubectl -n plainkube-ingress describe pod <pod>
    values: {<pod>: "$(kubectl -n plainkube-ingress get pods -o jsonpath='{.items[0].metadata.name}')"}
  - command: kubectl -n <namespace> describe pod <pod>
    values: {<pod>: "$(kubectl -n demo get pods -o jsonpath='{.items[0].metadata.name}')"}
  # No container has crashed.
  - command: kubectl -n <namespace> logs <pod> -c <container> --previous
    values: {<pod> -c <container> --previous: deployment/demo}
  - {command: kubectl rollout restart, add: --namespace kube-system deployment/coredns}
  - {command: kubectl config use-context production@node-2, values: {production@node-2: faults-documentation@alpha}}
  - command: kubectl taint node <node> <key>=<value>:<effect>
    values: {<key>: documented, <value>: "yes", <effect>: PreferNoSchedule}
  - {shell: kubectl taint node <node> documented-}
  - {shell: kubectl taint node <node> node-role.kubernetes.io/control-plane:PreferNoSchedule}
  - kubectl taint node <node> node-role.kubernetes.io/control-plane-
  - kubectl label node <node> node.kubernetes.io/exclude-from-external-load-balancers=true
  - {shell: kubectl label node <node> node.kubernetes.io/exclude-from-external-load-balancers-}
  - {command: kubectl delete pods --all --all-namespaces, add: --dry-run=server}

  - command: HTTPS_PROXY=socks5://127.0.0.1:1080 kubectl get nodes
    before: ssh -F "$LAB/ssh_config" -S none -f -D 127.0.0.1:1080 alpha sleep 10 >/dev/null 2>&1

  # Host networking
  - {command: nft -f, before: echo table inet documented > /root/own.nft, add: /root/own.nft}
  # These units do not exist in this lab.
  - {command: systemctl status plainkube-unit-metrics, status: 4}
  - {command: systemctl stop plainkube-drill, status: 5}
  - {command: "curl -v telnet://10.96.0.10:53", add: --max-time 5, status: 28}
  - command: curl --connect-to shop.example.org:443:192.0.2.21:8443 https://shop.example.org/
    values: {"192.0.2.21:8443": "10.89.84.11:443"}
    # Traefik has no certificate for the name.
    add: --insecure
    where: front
  - command: curl --proxy http://proxy.example.org:3128 --head <URL>
    values: {"proxy.example.org:3128": "10.89.84.11:80", <URL>: http://demo.example.org/}
    where: beta
  - command: iptables -vnL KUBE-ROUTER-FORWARD | grep <address of the pod>
    values:
      <address of the pod>: >-
        "$(kubectl --kubeconfig /etc/kubernetes/admin.conf get pods -n demo
        -o custom-columns=:.status.podIP,:.spec.nodeName | awk '$2 == "alpha" {print $1; exit}')"
  - command: iptables -vnL KUBE-POD-FW-...
    values: {KUBE-POD-FW-...: "$(iptables -S | grep -o -m 1 'KUBE-POD-FW-[A-Z0-9]*' | head -n 1)"}
  - command: ipset list KUBE-SRC-...
    values: {KUBE-SRC-...: $(ipset list -n | grep -m 1 KUBE)}
  - systemctl restart node-dns-address
  - systemctl restart kube-proxy

  # The edge
  - {command: cat /run/edge-backends/status.json, where: front}
  - {command: journalctl -u plainkube-edge -u edge-backends -n 50, where: front}
  - {command: "curl http://<ingress host>:8082/ping", where: front, values: {<ingress host>: 10.89.84.11}}
  - {command: 'echo "show info" | socat stdio /run/plainkube-edge/admin.sock | grep CurrConns', where: front}
  - {command: 'echo "show stat -1 4 -1" | socat stdio /run/plainkube-edge/admin.sock | cut -d, -f1,2,18,37', where: front}
  - command: echo "set server api/<server> state drain" | socat stdio /run/plainkube-edge/admin.sock
    where: front
    values: {<server>: alpha}
  - {shell: 'echo "set server api/alpha state ready" | socat stdio /run/plainkube-edge/admin.sock', where: front}
  - ansible-playbook -i inventories/mine site.yml --limit edge

  # Access for people
  - command: >-
      ansible-playbook -i <inventory> playbooks/grant_access.yml -e grant_access_person=alice -e grant_access_role=edit
      -e grant_access_namespaces=<namespace>
    # By default, the file would stay in the home directory of whoever runs the test.
    add: -e grant_access_file=$PWD/alice.kubeconfig
  - ansible-playbook -i <inventory> playbooks/grant_access.yml
  - ansible-playbook -i <inventory> playbooks/grant_access.yml -e grant_access_end=alice

  # Tenants, audits and guard rails
  - shell: |-
      echo '{tenants: {demo: {profile: small, namespaces: [demo], isolated: false}}, profiles: {small: {quotas: {pods: {hard: {pods: 20}}}}}}' > tenants.yml
  - ansible-playbook -i <inventory> playbooks/apply_quotas.yml -e quota_file=tenants.yml --check --diff
  - ansible-playbook -i <inventory> playbooks/apply_quotas.yml -e quota_file=tenants.yml
  - {command: kubectl describe resourcequota tenant.objects, add: --namespace demo}
  - ansible-playbook -i inventories/mine playbooks/apply_guard_rails.yml
  - command: ansible-playbook playbooks/audit_workloads.yml -e workload_audit_manifests=deploy/ -e workload_audit_report_sarif=audit.sarif
    values: {deploy/: docs/examples/demo.yml}
    add: -e workload_audit_fail_on=never
  - command: ansible-playbook playbooks/audit_ingress.yml -e ingress_audit_manifests=deploy/ -e ingress_audit_report_html=ingresses.html
    values: {deploy/: docs/examples/demo.yml}
    add: -e ingress_audit_fail_on=never
  - {command: kubectl label namespace shop plainkube.io/guard-rails=warn, values: {shop: demo}, add: --overwrite}
  - command: >-
      kubectl annotate deployment/driver "audit.plainkube.io/privileged=until 2027-03-31: drives the tape library, goes with it"
    values: {deployment/driver: --overwrite --namespace demo deployment/demo}
  - >-
    ansible-playbook -i <inventory> playbooks/audit_workloads.yml -e workload_audit_baseline=audit-baseline.json
    -e workload_audit_write_baseline=true
  - ansible-playbook -i <inventory> playbooks/audit_workloads.yml -e workload_audit_baseline=audit-baseline.json

  # etcd
  - command: journalctl -u etcd | grep -e 'slow fdatasync' -e 'apply request took too long' | tail
    # grep finds nothing if no request was slow.
    status: 1
  - command: etcdctl get /registry --prefix --keys-only | cut -d/ -f3 | sort | uniq -c | sort -n | tail
    before: &settings set -a; . /etc/etcd/etcdctl.env
  - command: ETCDCTL_ENDPOINTS=https://<one>:2379 etcdctl snapshot save <file>
    before: *settings
    values: {<one>: 10.89.84.11, <file>: /root/one.db}
  - ansible-playbook -i <inventory> playbooks/defragment_etcd.yml
  - ansible-playbook -i <inventory> playbooks/defragment_etcd.yml -e defragment_min_fragmentation=0.1
  - command: mount /dev/<disk> /mnt && systemctl stop etcd
    before: mkdir -p /srv/disk
    values: &disk {/dev/<disk>: --bind /srv/disk}
  - cp -a /var/lib/etcd/. /mnt/ && sync
  - {command: umount /mnt && mount /dev/<disk> /var/lib/etcd, values: *disk}
  - chown etcd:etcd /var/lib/etcd && chmod 0700 /var/lib/etcd && systemctl start etcd
  # A restart of the container would lose the mount, and with it the data.
  - shell: |-
      systemctl stop etcd && umount /var/lib/etcd && rm -rf /var/lib/etcd/member &&
      cp -a /srv/disk/. /var/lib/etcd/ && rm -rf /srv/disk && systemctl start etcd
    where: alpha
  - systemctl start etcd

  # Backup and restore
  - systemctl start etcd-backup@backup
  - systemctl start etcd-backup@check
  - systemctl start etcd-backup@rehearse
  - journalctl -u 'etcd-backup@*'
  - command: /usr/local/lib/plainkube/etcd-backup fetch --snapshot 2026-11-21T17:00:00Z --to /root/etcd.db
    values: {"2026-11-21T17:00:00Z": $(date -u +%FT%TZ)}
  - shell: ansible -i inventories/mine alpha -b -m ansible.builtin.fetch -a 'src=/root/etcd.db dest=./ flat=true'
    where: controller
  - >-
    ansible localhost -m plainkube.cluster.etcd_snapshot_info
    -a '{"path": "etcd.db", "prefix": "/registry/configmaps/shop/"}'
  - command: >-
      ansible localhost -m plainkube.cluster.etcd_snapshot_info -a '{"path": "one.db", "compare_with": "other.db"}'
    values: {one.db: etcd.db, other.db: etcd.db}
  - command: >-
      ansible-playbook -i <inventory> playbooks/restore_etcd.yml -e confirm=<cluster name> -e etcd_restore_snapshot=<file>
      --check
    values: &snapshot {<file>: $PWD/etcd.db}
    add: &without_manifest >-
      -e '{"plainkube_accept_risks": ["no_manifest"]}'
  - command: >-
      ansible-playbook -i <inventory> playbooks/restore_etcd.yml -e confirm=<cluster name> -e etcd_restore_snapshot=<file>
    values: *snapshot
    add: *without_manifest
  - shell: systemctl start etcd-backup@backup
    where: alpha
  - >-
    ansible-playbook -i inventories/mine playbooks/restore_etcd.yml -e confirm=<cluster name>
    -e etcd_restore_snapshot=newest
  - command: restic forget <id> ...
    before: &repository set -a; . /etc/plainkube/etcd-backup/environment
    values: {<id> ...: latest}
  - command: >-
      restic forget --host <cluster> --tag plainkube-etcd,proven,lineage=<lineage> --group-by host --keep-last 1
      --keep-hourly 24 ... --prune
    before: *repository
    values: {<cluster>: faults-documentation, <lineage>: none, "24 ...": "24"}

  # Reinstall everything and return the cluster to its initial state. Until then, the firewall's check would fail.
  - systemctl stop plainkube-firewall
  - ansible -i <inventory> etcd:control_plane:workers -b -m ansible.builtin.shell -a 'rm -f /opt/plainkube/*/*/.plainkube.json'
  - ansible-playbook -i <inventory> site.yml
  - ansible-playbook -i inventories/mine site.yml
  - make cluster

# Pages whose blocks a test reads and runs in their order, so that their commands need no entry here.
followed:
  docs/production.md: tests/faults/test_defaults.py

# Run by another test, which names the playbook, the target or the subcommand.
elsewhere:
  tests/faults/test_status.py::test_the_timer_renews_a_certificate:
    - ansible-playbook -i <inventory> playbooks/schedule_regular_run.yml --vault-password-file ~/.vault-password
    - journalctl -u 'plainkube-run-*'
  tests/faults/test_three_hosts.py::test_a_held_address_is_free_once_its_entry_is_deleted:
    - kubectl -n kube-system edit configmap plainkube-load-balancer
  tests/faults/test_year.py::test_an_ingress_gets_a_certificate_and_a_new_one_without_a_lost_request:
    - kubectl describe certificate,order,challenge
  tests/integration/api/test_reclaim_policy.py::test_the_commands_of_the_manual_keep_bind_and_free_a_volume:
    - kubectl label pv <volume> plainkube.io/keep=true
    - >-
      kubectl patch pv <volume> --patch '{"spec": {"claimRef": {"uid": null, "resourceVersion": null}}}'
    - >-
      kubectl patch pv <volume> --patch '{"spec": {"persistentVolumeReclaimPolicy": "Delete"}}'
  tests/run.py:
    - make check
    - make test
    - make unit
    - make repo
    - make integration
    - PLAINKUBE_KUBERNETES_VERSION=1.36.4 make integration
    - make molecule
    - make molecule SCENARIO=ha
    - make molecule SCENARIO=vm
    - make proof
    - make faults
    - make faults FILE=test_three_hosts.py
    - make faults FILE=test_twin.py
  tests/repo/test_release.py::test_a_release_is_committed_tagged_and_built_but_not_published:
    - make changelog
    - make release VERSION=1.1.0
  tests/repo/test_lint.py::test_a_linter_has_nothing_to_say:
    - make lint
  tests/integration/test_awx.py::test_one_command_sets_awx_up_and_the_next_one_changes_nothing:
    - ansible-playbook playbooks/configure_awx.yml -e @awx.yml --ask-vault-password
  tests/faults/test_production_days.py::test_after_a_reload_of_the_firewall_everything_answers_again_within_a_minute:
    - systemctl reload nftables
  tests/faults/test_surroundings.py::test_a_node_that_was_deleted_registers_again:
    - kubectl delete node
  tests/faults/test_surroundings.py::test_the_remedy_for_a_damaged_containerd_leaks_no_address:
    - systemctl stop kubelet containerd
  tests/faults/test_installed_collection.py::test_the_installed_collection_builds_a_cluster:
    - ansible-galaxy collection install <source>
  tests/faults/test_installed_collection.py::test_a_patch_release_needs_only_its_number:
    - ansible-playbook -i <inventory> playbooks/upgrade_cluster.yml -e plainkube_kubernetes_version=1.37.9
  tests/integration/test_patch_day.py::test_checksums_can_be_pinned_for_review_and_then_never_change:
    - ansible-playbook -i <inventory> playbooks/pin_checksums.yml -e plainkube_kubernetes_version=1.37.9
  tests/integration/test_patch_day.py::test_a_mirror_is_filled_and_pinned_and_hosts_accept_only_its_files:
    - ansible-playbook -i <inventory> playbooks/fill_mirror.yml -e plainkube_artifact_folder=/media/mirror
  tests/faults/test_full_disks.py::test_a_claim_over_its_size_is_in_the_metrics:
    - >-
      kubectl patch pv <volume> --patch '{"spec": {"capacity": {"storage": "20Gi"}}}'
  tests/faults/test_etcd_backup.py::test_a_lost_cluster_comes_back_after_its_successor_was_backed_up:
    - ansible-playbook -i <inventory> playbooks/reset.yml -e confirm=<cluster name>
  tests/integration/etcd/test_reset.py::test_silence_is_refused_until_somebody_names_the_host:
    - >-
      ansible-playbook -i <inventory> playbooks/reset.yml -e confirm=<cluster name> --limit node-1
      -e '{"reset_unverified_hosts": ["node-1"]}'
  tests/faults/test_upgrade.py::test_the_nodes_follow_and_a_cordon_of_the_user_stays:
    - ansible-playbook -i <inventory> playbooks/upgrade_cluster.yml -e plainkube_kubernetes_version=1.37.3
    - ansible-playbook -i <inventory> playbooks/upgrade_cluster.yml -e plainkube_kubernetes_version=1.37.3 -e upgrade_stop_after=soak
    - ansible-playbook -i <inventory> playbooks/upgrade_cluster.yml -e upgrade_roll_back=true
  tests/faults/test_volumes.py::test_the_units_work_in_their_sandbox_and_a_node_opens_no_other_repository:
    - systemctl start volume-backup@rehearse
    - systemctl start volume-backup@backup volume-backup@check
    - journalctl -u 'volume-backup@*'
  tests/faults/test_volumes.py::test_a_failing_dump_fails_the_backup_and_the_check:
    - ansible-playbook -i <inventory> playbooks/backup_volumes.yml
  tests/faults/test_volumes.py::test_a_move_loses_no_commit_and_needs_no_repository:
    - ansible-playbook -i <inventory> playbooks/move_volume.yml -e claim=<namespace>/<claim> -e to=<node>
  tests/faults/test_volumes.py::test_a_deleted_namespace_gets_its_data_back:
    - ansible-playbook -i <inventory> playbooks/restore_volume.yml -e claim=<namespace>/<claim>
  tests/faults/test_twin.py::test_without_production_a_grown_twin_answers_with_its_secret:
    - ansible-playbook -i inventories/recovery playbooks/activate_twin.yml -e confirm=recovery
  tests/faults/test_twin.py::test_the_wrong_direction_is_refused:
    - ansible-playbook -i inventories/recovery playbooks/refresh_twin.yml
  tests/faults/test_twin.py::test_the_comparison_names_a_planted_difference_and_no_other:
    - >-
      ansible-playbook -i inventories/recovery playbooks/compare_clusters.yml
      -e compare_clusters_other_kubeconfig=~/.plainkube/production/admin.conf
  tests/faults/test_monitoring.py::test_kubectl_top_answers:
    - kubectl top nodes
  tests/faults/test_monitoring.py::test_the_export_serves_another_prometheus:
    - ansible-playbook -i <inventory> playbooks/export_monitoring.yml
  tests/faults/test_hosts_come_and_go.py::test_a_worker_is_removed:
    - ansible-playbook -i <inventory> playbooks/remove_node.yml -e host=<host> --check
    - ansible-playbook -i <inventory> playbooks/remove_node.yml -e host=<host> -e confirm=<cluster name>
    - ansible-playbook -i <inventory> playbooks/remove_node.yml -e host=<host> -e confirm=<cluster name> -e remove_node_lost=true
  tests/faults/test_rotation.py::test_it_is_killed_in_the_last_stage_and_finished:
    - ansible-playbook -i <inventory> playbooks/rotate_keys.yml -e confirm=<cluster name>
  tests/faults/test_rotation.py::test_a_cluster_that_has_lost_its_keys_gets_new_ones_from_the_company:
    - ansible-playbook -i <inventory> playbooks/rotate_keys.yml -e confirm=<cluster name> -e rotate_keys_lost=true
  tests/faults/test_machine_3_hardening.py::test_only_listed_exceptions_fail_and_the_cluster_survives_a_reboot:
    - ansible-playbook -i <inventory> playbooks/harden_hosts.yml
  tests/faults/test_machine_2_maintenance.py::test_a_machine_is_updated_and_rebooted_in_one_drain:
    - ansible-playbook -i <inventory> playbooks/maintain_hosts.yml
  tests/faults/test_year.py::test_everything_is_back_after_a_shutdown_and_a_start_in_the_worst_order:
    - ansible-playbook -i <inventory> playbooks/shut_down_cluster.yml -e confirm=<cluster name>
  tests/faults/test_drills.py::test_a_dry_run_and_a_missing_confirmation_change_nothing:
    - ansible-playbook -i <inventory> playbooks/run_drill.yml -e drill_name=etcd-leader-killed --check
  tests/faults/test_drills.py::test_the_hypothesis_of_a_shipped_drill_holds:
    - ansible-playbook -i <inventory> playbooks/run_drill.yml -e drill_name=etcd-leader-killed -e confirm=<cluster name>
  tests/faults/test_drills.py::test_chaos_toolkit_validates_the_exported_experiments:
    - ansible-playbook -i <inventory> playbooks/export_drills.yml -e drill_export_dir=chaos
  tests/faults/test_etcd_restore.py::test_a_survivor_gives_what_it_has:
    - >-
      ansible-playbook -i <inventory> playbooks/restore_etcd.yml -e confirm=<cluster name>
      -e etcd_restore_from_member=<host>
  tests/faults/test_etcd_restore.py::test_a_lost_cluster_comes_back_on_a_host_with_another_address:
    - >-
      ansible-playbook -i <inventory> playbooks/restore_etcd.yml -e confirm=<cluster name> -e etcd_restore_snapshot=<snapshot>
      -e etcd_restore_cluster_id=<cluster ID> -e '{"etcd_restore_lost_nodes": ["old-1", "old-2"]}'
  tests/faults/test_dead_ends.py::test_new_hosts_serve_the_old_secrets_with_the_backup_and_the_passphrase:
    - ansible-playbook -i <inventory> playbooks/restore_keys.yml
  tests/faults/test_etcd_restore.py::test_undoing_a_finished_restore:
    - >-
      ansible-playbook -i <inventory> playbooks/restore_etcd.yml -e confirm=<cluster name>
      -e '{"etcd_restore_undo": true}'
  tests/faults/test_etcd_restore.py::test_a_lost_member_is_rebuilt_while_the_others_go_on:
    - ansible-playbook -i <inventory> playbooks/replace_etcd_member.yml -e confirm=<cluster name> -e member=<host>
  tests/faults/test_etcd_migration.py::test_without_confirmation_it_says_what_speaks_against_it_and_changes_nothing:
    - ansible-playbook -i <inventory> playbooks/migrate_etcd.yml -e etcd_migrate_name=<cluster name>
  tests/faults/test_etcd_migration.py::test_killed_between_the_old_and_the_new_data_the_next_run_moves_every_key:
    - >-
      ansible-playbook -i <inventory> playbooks/migrate_etcd.yml -e etcd_migrate_name=<cluster name>
      -e confirm=<cluster name>

# Not run by any test: at most one command in ten.
never:
  It measures for many minutes, up to hours:
    - make bench
    - make bench-dns
    - make bench-etcd
    - make bench-ingress
    - make bench-tenancy
    - make bench-volumes
    - make mutants
    - make mutants FILE=quorum.py
    - make reference COMPARE=<commit>
    - make scale
    - make scale NODES=20 PODS=1000
  It needs a server on the Internet:
    - ansible-galaxy collection install awx.awx
    - make pins
    - make sanity
  The lab's hosts do not have the program:
    - setsebool -P haproxy_connect_any 1
    - systemctl stop plainkube-edge-address
    - tcpdump -ni nflog:100
