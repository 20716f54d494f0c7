---
firewall:
  purpose: the host firewall
  hosts: and_edge
  when: "{{ plainkube_firewall | bool }}"
  option: "`plainkube_firewall`"
  when_off: remove
  verify: [firewall]
  packages: {Debian: [nftables], RedHat: [nftables]}
  files:
    - {template: etc/plainkube/firewall.nft.j2, mode: "0644", validate: nft --check --file %s}
    - {template: etc/systemd/system/plainkube-firewall.service.j2, mode: "0600"}
  units:
    - name: plainkube-firewall.service
      reload: true
      ready: [firewall]
  checks:
    firewall:
      type: command
      argv: [nft, list, chain, inet, plainkube_firewall, input]
      contains: policy drop
      unit: plainkube-firewall.service
      hint: the host firewall is off; start it with systemctl start plainkube-firewall
  cleanup:
    tables: {plainkube_firewall: drops incoming connections that the cluster and the site do not need}
