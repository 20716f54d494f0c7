# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From where the step etcd.first_start knows which members have data."""

from __future__ import annotations

from unittest.mock import Mock

from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps.etcd import first_start


def found(has_data, folder="/var/lib/etcd"):
    return {"etcd_has_data": has_data, "etcd_inspected_folder": folder}


def told(**hosts):
    """Return with_data and unseen, as the host gets them. The member e is outside the limit."""
    variables = {"hostvars": hosts, "ansible_play_hosts_all": list("abcd")}
    task = Mock(variables=variables, call=lambda function: [function.args[0]])
    names = {"facts": "__preflight_facts", "looked_variable": "__etcd_looked"}
    given = first_start(task, connection={}, cluster="lab", name="a", members=dict.fromkeys(hosts, ""), **names)
    return given["with_data"], given["unseen"]


def test_the_role_counts_only_what_this_run_has_seen():
    assert told(
        a={"ansible_facts": found(True)},
        b={"__preflight_facts": {"inspected": found(True)}, "__etcd_looked": found(False)},
        c={"__preflight_facts": {"inspected": found(False)}, "__etcd_looked": found(True, "/srv/etcd")},
        d={"__preflight_facts": {"unreachable": True}, "ansible_facts": found(False)},
        e={"__etcd_looked": found(False)},
    ) == (["b", "c"], ["a", "d", "e"])
