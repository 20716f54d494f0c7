---
# Conditions under which other installers have failed or done harm. tests/molecule/test_awkward_host.py looks at the result.
- name: Give a worker and the edge host an HAProxy of their own
  hosts: ingress:edge
  gather_facts: false
  tasks:
    - name: Install HAProxy
      plainkube.cluster._step:
        do: packages
        packages: [{Debian: [haproxy, iproute2]}]
    - name: Write its configuration
      ansible.builtin.copy:
        dest: /etc/haproxy/haproxy.cfg
        mode: "0644"
        content: |
          frontend theirs
              bind 127.0.0.1:8999
              mode http
              timeout client 5s
              http-request return status 200 content-type text/plain string theirs
    - name: Start it
      ansible.builtin.systemd_service: {name: haproxy, state: started, enabled: true}

- name: Make the worker awkward in further ways
  hosts: ingress
  gather_facts: false
  tasks:
    - name: Switch off forwarding in /etc/sysctl.conf
      ansible.builtin.lineinfile: {path: /etc/sysctl.conf, line: net.ipv4.ip_forward=0, create: true, mode: "0644"}
    - name: Add a second network
      ansible.builtin.command:
        argv: [sh, -euc, ip link add storage type bridge; ip address add 198.51.100.12/24 dev storage; ip link set storage up]
        creates: /sys/class/net/storage
