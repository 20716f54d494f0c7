---
# The rules of the SCAP Security Guide's profile for CIS server level 1 that a hardened host does not pass, as patterns.
#
#   for   kubernetes: the rule contradicts it. site: yours to decide. scanner: the control is met in another way than the rule tests.

exceptions:
  - for: kubernetes
    reason: Nodes forward IPv4 packets, to and from their pods.
    rules: [sysctl_net_ipv4_ip_forward, sysctl_net_ipv4_conf_all_forwarding, sysctl_net_ipv4_conf_default_forwarding]
  - for: kubernetes
    reason: Services and pods can use SCTP.
    rules: [kernel_module_sctp_disabled]
  - for: kubernetes
    reason: Files of images and volumes belong to users of containers, and the kubelet makes some writable for all of them.
    rules: [no_files_unowned_by_user, file_permissions_ungroupowned, file_permissions_unauthorized_world_writable]
  - for: kubernetes
    reason: The audit log belongs to the API server, which does not run as root.
    rules: [file_ownerships_var_log, file_groupownerships_var_log]
  - for: kubernetes
    reason: nftables.service deletes the rules of Services when it stops. plainkube_firewall has a unit of its own.
    rules: [service_nftables_enabled, firewall_single_service_active]

  - for: site
    reason: Partitions and their mount options.
    rules: [partition_for_*, mount_option_*]
  - for: site
    reason: Login banners.
    rules: [banner_etc_*, sshd_enable_warning_banner_net]
  - for: site
    reason: Mail.
    rules: [has_nonlocal_mta, postfix_network_listening_disabled]
  - for: site
    reason: The boot loader's password and kernel arguments. Debian's kernel turns AppArmor on without one.
    rules: [grub2_*]
  - for: site
    reason: Time servers, and the program that asks them.
    rules: [service_timesyncd_configured, package_chrony_installed, chronyd_*, service_chronyd_*]
  - for: site
    reason: Where logs are sent, and by which program.
    rules: [journald_*forward_to_syslog, "*rsyslog*", systemd_journal_upload_*, "*_systemd-journal-remote_*", service_systemd-journal-upload_enabled]
  - for: site
    reason: Existing passwords do not begin to expire, because that would also end logins with SSH keys.
    rules: [accounts_password_set_max_life_existing, accounts_set_post_pw_existing]

  - for: scanner
    reason: The benchmark accepts any one firewall. These rules ask for ufw or iptables.
    rules: ["*ufw*", package_iptables*]
  - for: scanner
    reason: The rules look for AIDE's files under names that its Debian package no longer uses.
    rules: [aide_build_database, aide_periodic_checking_systemd_timer]
  - for: scanner
    reason: Timers of systemd run the jobs, so cron is not installed for its own sake.
    rules: [package_cron_installed, service_cron_enabled]
  - for: scanner
    reason: udev applies the sysctls to each new interface, without the unit that the rule looks for.
    rules: [sysctl_reapply_after_network]
  - for: scanner
    reason: The benchmark lets everybody read wtmp, lastlog and the logs of apt. This rule allows no such file.
    rules: [permissions_local_var_log]

# Why a control with `unless` is left out on a host. Its rules are then exceptions too.
conditions:
  dual_stack: {for: kubernetes, reason: "Nodes of a dual-stack cluster forward IPv6 packets, to and from their pods."}
  own_routing: {for: kubernetes, reason: "With kube-router or a pod network of your own, replies can take another way than requests."}
  advertised_routes: {for: site, reason: This host gets its IPv6 routes from router advertisements.}
  other_time_service: {for: site, reason: This host has another time service.}
  no_ssh_groups: {for: site, reason: "Who may log in over SSH: host_hardening_ssh_groups is empty."}
  apport: {for: site, reason: "apport turns core dumps on at each boot, until you disable apport.service."}
  sudo_rs: {for: site, reason: sudo-rs has no log file of its own. It logs to the journal.}
  ufw: {for: site, reason: "ufw decides whether packets with impossible addresses are logged, in /etc/ufw/sysctl.conf."}
  other_family:
    for: site
    reason: "In the RHEL family: passwords, the umask, the algorithms of SSH, SELinux, file integrity, the time service and unneeded packages."
