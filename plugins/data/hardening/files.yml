---
# The files that controls change. A file whose name has "plainkube" in it is ours as a whole, and exists while a control has lines for it.
# In the others, which belong to the distribution, we keep a marked block, and comment out what contradicts it.
#
#   separator  between key and value, for settings     section   the heading under which settings must stand
#   block      top: the first value wins in this file  until     lines from this one on are not commented out
#   script     no line is commented out                comment   what begins a comment, by default #
#   validate   a command that checks the new file      unit      reads the file, and is reloaded or restarted if it runs
#   then       a command that has to run afterwards    writes    the files that this command changes
#   adds_up    keys that are also commented out in included files, because all their lines count
#   rhel_unit  the name of the unit in the RHEL family

/etc/ssh/sshd_config:
  {separator: " ", block: top, until: match, adds_up: [AllowGroups], validate: /usr/sbin/sshd -t -f %s, reload: true,
   unit: ssh.service, rhel_unit: sshd.service}
/etc/sudoers.d/plainkube-hardening: {mode: "0440", validate: /usr/sbin/visudo --check --quiet --file %s}
/etc/logrotate.d/plainkube-sudo: {}

/etc/sysctl.d/90-plainkube-hardening.conf: {separator: " = ", unit: systemd-sysctl.service}
/etc/modprobe.d/plainkube-hardening.conf: {}
/etc/security/limits.d/90-plainkube-hardening.conf: {}
/etc/systemd/coredump.conf.d/plainkube-hardening.conf: {separator: "=", section: Coredump}
/etc/systemd/journald.conf: {separator: "=", section: Journal, unit: systemd-journald.service}

/etc/login.defs: {separator: " "}
/etc/default/useradd: {separator: "="}
/etc/security/faillock.conf: {separator: " = "}
/etc/security/pwquality.conf: {separator: " = "}
/etc/profile: {script: true}
/etc/bash.bashrc: {script: true}
/etc/profile.d/plainkube-hardening.sh: {}
/etc/pam.d/su: {script: true, block: top}
/etc/sysusers.d/plainkube-hardening.conf: {then: [systemd-sysusers]}

/usr/share/pam-configs/plainkube-faillock-check: &pam_profile
  comment: "Comment:"
  then: [env, DEBIAN_FRONTEND=noninteractive, pam-auth-update, --package]
  writes: [/etc/pam.d/common-*, /var/lib/pam/*]
/usr/share/pam-configs/plainkube-faillock-count: *pam_profile
/usr/share/pam-configs/plainkube-pwhistory: *pam_profile

/etc/aide/plainkube.conf: {}
/etc/systemd/system/plainkube-aide.service: {}
/etc/systemd/system/plainkube-aide.timer: {unit: plainkube-aide.timer}
