---
# The controls of the role host_hardening, by topic. They follow the CIS benchmarks for Debian 12 and 13, server level 1.
#
#   does       what is true afterwards                 rules      the rules of the SCAP Security Guide that test it, as patterns
#   settings   keys and values by file (files.yml)     lines      whole lines by file
#   sysctls    settings of the kernel                  modules    kernel modules that may not be loaded
#   packages   to install                              removes    packages to remove
#   modes      the most that paths may allow. A path that ends in / means directories, and ~ the home of each person
#   creates    empty files, if they are missing        drops      words to take out of a file
#   expects    words that a file must have afterwards  reports    packages that only their owner may remove
#   unless     leaves the control out, by a key of `conditions` in exceptions.yml
#   base       every cluster has it, through the role host: it ends no login and no route, and needs no package
#   only       debian: it needs the packages or files of Debian and Ubuntu
#
# A sysctl under conf.default also applies to each interface.
# A value can differ by release, as {12: a, 13: b}. {name} stands for the input host_hardening_<name>.

kernel:
  file-system-modules:
    does: Rare file systems cannot be mounted.
    base: true
    rules: [kernel_module_cramfs_*, kernel_module_freevxfs_*, kernel_module_hfs*, kernel_module_jffs2_*]
    modules: [cramfs, freevxfs, hfs, hfsplus, jffs2]
  device-modules:
    does: USB storage and FireWire do not work.
    rules: [kernel_module_usb-storage_*, kernel_module_firewire-core_*]
    modules: [usb-storage, firewire-core]
  protocol-modules:
    does: Rare network protocols cannot be used.
    base: true
    rules: [kernel_module_atm_*, kernel_module_can_*, kernel_module_dccp_*, kernel_module_rds_*, kernel_module_tipc_*]
    modules: [atm, can, dccp, rds, tipc]
  process-protection:
    does: Processes can only trace their own children, and only root sees the kernel's log and addresses.
    base: true
    rules: [sysctl_kernel_*, sysctl_fs_protected_hardlinks]
    sysctls:
      fs.protected_hardlinks: 1
      kernel.dmesg_restrict: 1
      kernel.kptr_restrict: 1
      kernel.randomize_va_space: 2
      kernel.yama.ptrace_scope: 1
  core-dumps:
    does: Crashes leave no core dumps, which can contain keys.
    base: true
    rules: [sysctl_fs_suid_dumpable, disable_users_coredumps, coredump_disable_*]
    unless: apport
    sysctls: {fs.suid_dumpable: 0}
    settings:
      /etc/systemd/coredump.conf.d/plainkube-hardening.conf: {Storage: none, ProcessSizeMax: 0}
    lines:
      /etc/security/limits.d/90-plainkube-hardening.conf: ["* hard core 0"]
  apparmor:
    does: AppArmor is installed, so that containerd confines containers from its next start on.
    rules: [package_apparmor*, all_apparmor_profiles_*]
    only: debian
    packages: [apparmor, apparmor-utils]

network:
  redirects:
    does: ICMP redirects and source routes are ignored, and no redirects are sent.
    rules: [sysctl_net_*_redirects, sysctl_net_*_accept_source_route]
    sysctls:
      net.ipv4.conf.all.accept_redirects: 0
      net.ipv4.conf.all.accept_source_route: 0
      net.ipv4.conf.all.secure_redirects: 0
      net.ipv4.conf.all.send_redirects: 0
      net.ipv4.conf.default.accept_redirects: 0
      net.ipv4.conf.default.accept_source_route: 0
      net.ipv4.conf.default.secure_redirects: 0
      net.ipv4.conf.default.send_redirects: 0
      net.ipv6.conf.all.accept_redirects: 0
      net.ipv6.conf.all.accept_source_route: 0
      net.ipv6.conf.default.accept_redirects: 0
      net.ipv6.conf.default.accept_source_route: 0
  floods:
    does: Broadcast pings and bogus ICMP errors are ignored, and SYN cookies are on.
    base: true
    rules: [sysctl_net_ipv4_icmp_*, sysctl_net_ipv4_tcp_syncookies]
    sysctls:
      net.ipv4.icmp_echo_ignore_broadcasts: 1
      net.ipv4.icmp_ignore_bogus_error_responses: 1
      net.ipv4.tcp_syncookies: 1
  reverse-path:
    does: Packets that arrive on the wrong interface are dropped. Turn this off on hosts with asymmetric routes.
    rules: [sysctl_net_ipv4_conf_*_rp_filter]
    unless: own_routing
    sysctls: {net.ipv4.conf.all.rp_filter: 1, net.ipv4.conf.default.rp_filter: 1}
  martians:
    does: Packets with impossible addresses are logged.
    rules: [sysctl_net_ipv4_conf_*_log_martians]
    unless: ufw
    sysctls: {net.ipv4.conf.all.log_martians: 1, net.ipv4.conf.default.log_martians: 1}
  router-advertisements:
    does: IPv6 router advertisements are ignored.
    rules: [sysctl_net_ipv6_conf_*_accept_ra]
    unless: advertised_routes
    sysctls: {net.ipv6.conf.all.accept_ra: 0, net.ipv6.conf.default.accept_ra: 0}
  ipv6-forwarding:
    does: IPv6 packets are not forwarded.
    rules: [sysctl_net_ipv6_conf_*_forwarding]
    unless: dual_stack
    sysctls: {net.ipv6.conf.all.forwarding: 0, net.ipv6.conf.default.forwarding: 0}

ssh:
  ssh-root-login:
    does: root cannot log in over SSH.
    rules: [sshd_disable_root_login]
    settings:
      /etc/ssh/sshd_config: {PermitRootLogin: "no"}
  ssh-groups:
    does: Only members of `host_hardening_ssh_groups` can log in.
    rules: [sshd_limit_user_access]
    unless: no_ssh_groups
    settings:
      /etc/ssh/sshd_config: {AllowGroups: "{ssh_groups}"}
  ssh-authentication:
    does: SSH trusts no other host, no empty password and no environment of a user, and logs each key.
    rules: [disable_host_auth, sshd_disable_empty_passwords, sshd_disable_rhosts, sshd_do_not_permit_user_env, sshd_enable_pam, sshd_set_loglevel_info]
    settings:
      /etc/ssh/sshd_config:
        HostbasedAuthentication: "no"
        IgnoreRhosts: "yes"
        LogLevel: INFO
        PermitEmptyPasswords: "no"
        PermitUserEnvironment: "no"
        UsePAM: "yes"
  ssh-limits:
    does: A login gets 4 tries and 60 seconds, and dead connections end after 15 minutes.
    rules: [sshd_set_idle_timeout, sshd_set_keepalive, sshd_set_login_grace_time, sshd_set_max*]
    settings:
      /etc/ssh/sshd_config: {ClientAliveCountMax: 3, ClientAliveInterval: 300, LoginGraceTime: 60, MaxAuthTries: 4, MaxSessions: 10, MaxStartups: "10:30:60"}
  ssh-algorithms:
    does: SSH uses neither SHA-1 nor short MACs.
    rules: [sshd_use_strong_*]
    only: debian
    settings:
      /etc/ssh/sshd_config:
        Ciphers: chacha20-poly1305@openssh.com,aes256-gcm@openssh.com,aes128-gcm@openssh.com,aes256-ctr,aes192-ctr,aes128-ctr
        MACs: hmac-sha2-512-etm@openssh.com,hmac-sha2-256-etm@openssh.com,hmac-sha2-512,hmac-sha2-256
        KexAlgorithms:
          12: sntrup761x25519-sha512@openssh.com,curve25519-sha256,curve25519-sha256@libssh.org,ecdh-sha2-nistp256,diffie-hellman-group16-sha512
          13: mlkem768x25519-sha256,sntrup761x25519-sha512@openssh.com,curve25519-sha256,ecdh-sha2-nistp256,diffie-hellman-group16-sha512

privileges:
  sudo:
    does: sudo uses a terminal of its own, asks again after 15 minutes, and logs to `/var/log/sudo.log`.
    rules: [sudo_*, package_sudo_installed]
    unless: sudo_rs
    packages: [sudo, logrotate]
    lines:
      /etc/sudoers.d/plainkube-hardening: [Defaults use_pty, Defaults timestamp_timeout=15, Defaults logfile=/var/log/sudo.log]
      /etc/logrotate.d/plainkube-sudo: ["/var/log/sudo.log {", "  weekly", "  rotate 13", "  compress", "  missingok", "}"]
  su:
    does: Only root can use `su`, so that all others go through sudo and its log.
    rules: [use_pam_wheel_group_for_su, ensure_pam_wheel_group_empty]
    lines:
      /etc/sysusers.d/plainkube-hardening.conf: [g sugroup -]
      /etc/pam.d/su: [auth sufficient pam_rootok.so, auth required pam_wheel.so use_uid group=sugroup]

accounts:
  failed-logins:
    does: After 4 wrong passwords, an account's password is refused for 15 minutes. root and SSH keys still work.
    rules: [accounts_passwords_pam_faillock_*]
    only: debian
    settings:
      /etc/security/faillock.conf: {deny: 4, unlock_time: 900}
    lines:
      /usr/share/pam-configs/plainkube-faillock-check:
        - "Name: Refuse passwords after failed logins"
        - "Default: yes"
        - "Priority: 1025"
        - "Auth-Type: Primary"
        - "Auth:"
        - "  required pam_faillock.so preauth"
        - "Account-Type: Additional"
        - "Account:"
        - "  required pam_faillock.so"
      /usr/share/pam-configs/plainkube-faillock-count:
        - "Name: Count failed logins"
        - "Default: yes"
        - "Priority: 0"
        - "Auth-Type: Primary"
        - "Auth:"
        - "  [default=die] pam_faillock.so authfail"
        - "  sufficient pam_faillock.so authsucc"
    expects: {/etc/pam.d/common-auth: pam_faillock.so}
  empty-passwords:
    does: Empty passwords are refused.
    rules: [no_empty_passwords_unix]
    only: debian
    drops: {/etc/pam.d/common-auth: nullok}
  password-quality:
    does: New passwords need 14 characters of all four kinds.
    rules: [package_pam_pwquality_installed, "accounts_password_pam_?credit", accounts_password_pam_di*, accounts_password_pam_enf*, accounts_password_pam_m*]
    only: debian
    packages: [libpam-pwquality, cracklib-runtime]
    settings:
      /etc/security/pwquality.conf:
        {minlen: 14, minclass: 4, dcredit: -1, lcredit: -1, ocredit: -1, ucredit: -1, difok: 2, maxrepeat: 3, maxsequence: 3, dictcheck: 1, enforcing: 1}
    lines:
      /etc/security/pwquality.conf: [enforce_for_root]
  password-history:
    does: The last 24 passwords cannot be used again.
    rules: [accounts_password_pam_pwhistory_*, accounts_password_pam_unix_authtok]
    only: debian
    lines:
      /usr/share/pam-configs/plainkube-pwhistory:
        - "Name: Refuse former passwords"
        - "Default: yes"
        - "Priority: 1023"
        - "Password-Type: Primary"
        - "Password:"
        - "  requisite pam_pwhistory.so remember=24 enforce_for_root use_authtok"
        - "Password-Initial:"
        - "  requisite pam_pwhistory.so remember=24 enforce_for_root"
    expects: {/etc/pam.d/common-password: pam_pwhistory.so}
  password-expiry:
    does: The passwords of new accounts expire after a year, and cannot be renewed 45 days later. SSH keys still work.
    rules: [accounts_maximum_age_login_defs, accounts_password_warn_age_login_defs, account_disable_post_pw_expiration]
    only: debian
    settings:
      /etc/login.defs: {PASS_MAX_DAYS: 365, PASS_WARN_AGE: 7}
      /etc/default/useradd: {INACTIVE: 45}
  password-hashes:
    does: New passwords are hashed with yescrypt.
    rules: [set_password_hashing_algorithm_*]
    only: debian
    settings:
      /etc/login.defs: {ENCRYPT_METHOD: YESCRYPT}
  umask:
    does: What people create is not readable for everybody.
    rules: [accounts_umask_*]
    only: debian
    settings:
      /etc/login.defs: {UMASK: "027"}
    lines:
      /etc/profile: [umask 027]
      /etc/bash.bashrc: [umask 027]
  idle-shells:
    does: An idle shell ends after 15 minutes.
    rules: [accounts_tmout]
    lines:
      /etc/profile.d/plainkube-hardening.sh: ['if [ -n "${BASH_VERSION-}" ] && [ -z "${TMOUT-}" ]; then', "  typeset -xr TMOUT=900", fi]

files:
  account-files:
    does: Only root can change accounts, or read hashes of passwords.
    rules: [file_permissions_*etc_*]
    modes:
      - {at_most: "0644", paths: [/etc/passwd, /etc/passwd-, /etc/group, /etc/group-, /etc/shells, /etc/issue, /etc/issue.net, /etc/motd]}
      - {at_most: "0640", paths: [/etc/shadow, /etc/shadow-, /etc/gshadow, /etc/gshadow-]}
      - {at_most: "0600", paths: [/etc/security/opasswd, /etc/security/opasswd.old]}
  system-files:
    does: Only root can read the configuration and keys of sshd, and the boot menu.
    rules: [file_permissions_sshd_*, file_permissions_grub2_cfg]
    modes:
      - {at_most: "0600", paths: [/etc/ssh/sshd_config, /etc/ssh/*_key, /boot/grub/grub.cfg]}
      - {at_most: "0644", paths: [/etc/ssh/*.pub]}
  homes:
    does: Others cannot read home directories.
    rules: [file_permissions_home_directories, file_permission_user_*]
    modes:
      - {at_most: "0750", paths: ["~/"]}
      - {at_most: "0740", paths: ["~/.*"]}
      - {at_most: "0600", paths: ["~/.bash_history", "~/.netrc"]}
  scheduled-jobs:
    does: Only root, and those in `cron.allow` and `at.allow`, can schedule jobs.
    rules: [file_permissions_cron*, file_permissions_at_*, file_cron_allow_exists, file_at_allow_exists]
    creates: [/etc/cron.allow, /etc/at.allow]
    modes:
      - {at_most: "0700", paths: [/etc/cron.*/]}
      - {at_most: "0600", paths: [/etc/crontab]}
      - {at_most: "0640", paths: [/etc/cron.allow, /etc/at.allow, /etc/at.deny]}
  file-integrity:
    does: Each day, AIDE logs which programs and configuration files have changed, in `journalctl -u plainkube-aide`.
    rules: [package_aide_installed]
    only: debian
    packages: [aide]
    lines:
      /etc/aide/plainkube.conf:
        - database_in=file:/var/lib/plainkube-aide/aide.db
        - database_out=file:/var/lib/plainkube-aide/aide.db.new
        - report_url=stdout
        - Content = p+u+g+l+ftype+sha256
        - /(boot|etc|opt|usr)/ Content
      /etc/systemd/system/plainkube-aide.service:
        - "[Unit]"
        - Description=Log which programs and configuration files have changed since the last check
        - "[Service]"
        - Type=oneshot
        - StateDirectory=plainkube-aide
        - WorkingDirectory=/var/lib/plainkube-aide
        - ExecStart=/bin/sh -c 'if test -e aide.db; then mode=update; else mode=init; fi; exec aide --config=/etc/aide/plainkube.conf --$$mode'
        - ExecStartPost=/bin/mv aide.db.new aide.db
        - "# These mean that files were added, removed or changed."
        - SuccessExitStatus=1 2 3 4 5 6 7
        - Nice=19
        - IOSchedulingClass=idle
        - PrivateNetwork=true
        - ProtectSystem=strict
      /etc/systemd/system/plainkube-aide.timer:
        - "[Unit]"
        - Description=Check the integrity of files each day
        - "[Timer]"
        - OnCalendar=daily
        - RandomizedDelaySec=6h
        - "[Install]"
        - WantedBy=timers.target

logs:
  journal:
    does: The journal is compressed, and survives a reboot.
    base: true
    rules: [journald_compress, journald_storage]
    settings:
      /etc/systemd/journald.conf: {Compress: "yes", Storage: persistent}
  log-files:
    does: Only root and the groups of the logs can read those in `/var/log`.
    rules: [file_permissions_var_log_*]
    modes:
      - {at_most: "0640", paths: [/var/log/*], except: ["/var/log/[bw]tmp*", /var/log/lastlog*]}
      - {at_most: "0664", paths: ["/var/log/[bw]tmp*", /var/log/lastlog*]}
      - {at_most: "0644", paths: [/var/log/apt/*]}

software:
  time-service:
    does: systemd-timesyncd keeps the clock right.
    rules: [package_timesyncd_installed, service_timesyncd_enabled, ntp_single_service_active]
    only: debian
    unless: other_time_service
    packages: [systemd-timesyncd]
  plain-text-clients:
    does: Clients that send passwords in plain text are not installed.
    rules: [package_*telnet_removed, package_*ftp_removed, package_nis_removed, package_rsh_removed, package_talk_removed]
    only: debian
    removes: [telnet, inetutils-telnet, ftp, tnftp, rsh-client, talk]
  unneeded-software:
    does: The run names servers and tools that the benchmark does not allow. It does not remove them, because something may depend on them.
    rules: [package_*_removed, service_*_disabled]
    only: debian
    reports: [
      apache2, autofs, avahi-daemon, bind9, bluez, cups, dnsmasq, dovecot-core, inetutils-telnetd, isc-dhcp-server, kea, ldap-utils, nfs-kernel-server,
      nginx, nis, prelink, rpcbind, rsync, samba, slapd, snmpd, squid, telnetd, tftpd-hpa, vsftpd, xinetd, ypserv]
