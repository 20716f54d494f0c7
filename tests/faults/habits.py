# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Scripts that give a Debian 13 container the habits of another distribution, and a router between it and the other."""

from __future__ import annotations

# The devices belong to the lab's machine. With a read-only /sys, a network manager does not wait for udev.
PREPARE = """set -e
systemctl mask systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket
mkdir -p /etc/systemd/system/{manager}.service.d
printf '[Service]\\nBindReadOnlyPaths=/sys\\n' >/etc/systemd/system/{manager}.service.d/lab.conf
for name in all eth0; do echo 0 >/proc/sys/net/ipv4/conf/$name/accept_redirects; done
printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod 755 /usr/sbin/policy-rc.d
apt-get update
DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends dbus iproute2 {packages}
rm /usr/sbin/policy-rc.d
systemctl daemon-reload; systemctl start dbus
"""
UBUNTU = (
    PREPARE.format(manager="systemd-networkd", packages="needrestart netplan-generator sudo-rs ufw")
    + """
rm /etc/os-release
printf 'PRETTY_NAME="Ubuntu 26.04 LTS"\\nID=ubuntu\\nID_LIKE=debian\\nVERSION_ID="26.04"\\n' >/etc/os-release
ln -sf sudo-rs /usr/bin/sudo; ln -sf /usr/bin/visudo-rs /usr/sbin/visudo
printf 'root ALL=(ALL:ALL) ALL\\n@includedir /etc/sudoers.d\\n' >/etc/sudoers
install -D --mode=600 /dev/stdin /etc/netplan/lab.yaml <<END
network:
  ethernets:
    eth0:
      addresses: [10.89.99.140/25]
      routes: [{to: default, via: 10.89.99.1, on-link: true}]
END
systemctl daemon-reload; systemctl restart systemd-networkd
systemctl disable --now ssh.service; systemctl enable --now ssh.socket
ufw logging off; ufw allow 22/tcp; ufw --force enable; systemctl start ufw
"""
)
RHEL = (
    PREPARE.format(manager="NetworkManager", packages="firewalld network-manager")
    + """
printf '[main]\\ndns=none\\n' >/etc/NetworkManager/conf.d/lab.conf
systemctl start NetworkManager firewalld
nmcli connection add type ethernet con-name lab ifname eth0 ip4 10.89.99.12/25 gw4 10.89.99.1 ipv6.method ignore
nmcli connection up lab
"""
)
