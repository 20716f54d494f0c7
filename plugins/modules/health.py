#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: health
short_description: Wait for named health checks, and explain those that fail
description:
  - Runs health checks on the host, all at once, and repeats each until it passes or the deadline is over.
  - Reports for each failed check what was expected and found, what to do, and the last lines of the journal.
  - Reports problems that do not prevent operation, such as a slow disk, as warnings.
  - In check mode, runs each check once, and reports failed ones without failing the task.
version_added: 0.1.0
author: Plainkube contributors (@plainkube)
options:
  checks:
    description: Names of the checks.
    type: list
    elements: str
    required: true
  deadline:
    description: Seconds within which all checks must pass.
    type: int
    default: 60
  definitions:
    description:
      - Definitions of checks by name, in addition to those in the components' records. By default, the variable
        C(cluster_checks) is used if it is set. Only the definitions of O(checks) are rendered.
      - "C(type) is one of those below, and the other keys depend on it. Every definition can have C(unit) (its journal
        is shown after a failure), C(hint) (what to do about a failure) and C(timeout) (seconds for one attempt, by
        default 3)."
      - "C(http): C(url) answers with C(status) (200) and a body that contains C(contains). C(ca), C(certificate),
        C(key) and C(server_name) are for TLS. C(host) replaces the host name in the request. While the file C(unless)
        exists, the check is not applicable."
      - "C(http) can have C(insecure) for servers on this host, which may have self-signed certificates."
      - "C(http_any): at least one of C(urls) answers, or the list is empty. The check also passes if this host's own
        server, C(own), serves no clients: it refuses connections, is not ready, or its certificate has expired."
      - "C(http), C(tcp) and C(dns) can have C(source), the address of a pod on this host. The check then runs in the
        network namespace of this pod."
      - "C(unfragmented): C(host), a pod, answers a packet of the maximum size, or of C(bytes), that must not be
        fragmented. It is sent from the pod with the address C(source)."
      - "C(proxy_rules): kube-proxy's nftables table contains only rules that belong to Services. Reports their number."
      - "C(not_applicable): there is nothing to check, for the reason C(why)."
      - "C(http_all): all C(requests) are answered as expected. Each has C(url) and optionally C(status) and C(host).
        C(own_address) is an address of this host, whose servers may have any certificate."
      - "C(unit): the unit C(name) is active, or the unit C(former) on a host that does not have C(name) yet.
        If C(former) is a list, the first unit that the host has counts."
      - "C(sysctls): the kernel has the values that the role C(host) requires for Kubernetes."
      - "C(tcp): C(host) accepts connections on C(port)."
      - "C(command): C(argv) succeeds and prints C(contains)."
      - "C(file): C(path) exists."
      - "C(dns): C(server), C(port) (53), resolves C(name), C(record) (A or AAAA), to C(expect) (an address or a list)."
      - >-
        C(dns_chain): the cache at C(server), C(port) (53), resolves C(name) to C(expect), and answers queries for the
        names in C(outside) without an error. If it does not, the name server behind it, at C(behind), C(behind_port)
        (53), is checked too.
      - "C(etcd_members): the etcd members are healthy. C(endpoints) are those of the inventory, with C(ca),
        C(certificate) and C(key). C(expect_healthy) is C(all) for all members in etcd's own list, or C(others_safe) if
        the others must keep a quorum while the member C(own), one of the endpoints, restarts."
      - "C(etcd_rollback): the member C(own), which has failed, can restart once more without costing a quorum.
        C(etcd_older_member): a member runs a minor release before C(version). Both with C(endpoints), C(ca),
        C(certificate), C(key)."
      - "C(etcd_leads): the member at C(endpoint) is the leader; with C(ca), C(certificate), C(key)."
      - "C(etcd_links): each member at C(endpoints) is connected to every other one; with the options for TLS."
      - "C(etcd_backup): the host's last backup has succeeded, and is younger than C(hours) or three
        runs of C(calendar)."
      - "C(etcd_agreement): the members at C(endpoints) have the same data, compared with HashKV at one revision; with
        C(ca), C(certificate), C(key)."
      - "C(etcd_figures): C(endpoint) returns metrics. Warns if the disk of C(member) is slow, its leader changes often,
        or its database is nearly full. With C(seconds), the metrics are read twice to measure the disk now."
      - "C(node_ready): the API server at C(url) reports the node C(name) as ready; with C(ca), C(certificate), C(key).
        C(nodes_ready): the same for all C(names). C(node_reports): the running process of C(unit) has renewed the Lease
        of the node C(name)."
      - "C(changes_finished): no change of a component is waiting to be finished or rolled back."
      - "Two old types keep working with a warning. C(dial): the pod that runs agnhost's netexec at C(via) reaches
        C(target), and the answer contains C(contains). C(etcd_first_start): C(data_dir) has data, or no cluster at
        C(endpoints) remembers that C(member) had some; with C(ca), C(certificate), C(key)."
    type: dict
attributes:
  check_mode:
    support: full
    description: Runs each check once, and does not fail.
  diff_mode:
    support: none
    description: Nothing changes.
"""

EXAMPLES = r"""
- name: Check that the API server answers and that this node is ready
  plainkube.cluster.health:
    checks: [apiserver-ready, node-ready]
    deadline: 60
    definitions:
      apiserver-ready:
        type: http
        url: https://127.0.0.1:6443/readyz
        ca: /etc/kubernetes/pki/ca.crt
        contains: ok
        unit: kube-apiserver.service
        hint: Find the part that is not ready with /readyz?verbose.
      node-ready:
        type: node_ready
        url: https://127.0.0.1:6443
        ca: /etc/kubernetes/pki/ca.crt
        certificate: /var/lib/kubelet/pki/kubelet-client-current.pem
        name: "{{ inventory_hostname }}"
        unit: kubelet.service
"""

RETURN = r"""
healthy:
  description: Whether all checks passed.
  returned: always
  type: bool
  sample: true
results:
  description: The result of the last attempt of each check.
  returned: always
  type: list
  elements: dict
  contains:
    name:
      description: Name of the check.
      type: str
    ok:
      description: Whether it passed, or is not applicable.
      type: bool
    state:
      description: V(passed), V(failed), or V(not applicable) if there was nothing to check.
      type: str
    expected:
      description: What was expected.
      type: str
    seen:
      description: What was seen.
      type: str
    warnings:
      description: Problems that do not prevent operation.
      type: list
      elements: str
failures:
  description: The checks that failed.
  returned: always
  type: list
  elements: dict
  contains:
    name:
      description: Name of the check.
      type: str
    expected:
      description: What was expected.
      type: str
    seen:
      description: What was seen.
      type: str
    hint:
      description: What to do about it, if known.
      type: str
    unit:
      description: The unit of the journal lines.
      type: str
    journal:
      description: The last lines of the unit's journal.
      type: list
      elements: str
"""
