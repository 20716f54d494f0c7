# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From where the action etcd_first_start knows which members have data."""

from __future__ import annotations

from types import SimpleNamespace

from ansible_collections.plainkube.cluster.plugins.action._etcd_first_start import ActionModule


def found(has_data, folder="/var/lib/etcd"):
    return {"etcd_has_data": has_data, "etcd_inspected_folder": folder}


def told(**hosts):
    """Return with_data and unseen, as the module gets them on the host a."""
    action = SimpleNamespace(_task=SimpleNamespace(args={"members": hosts}), on_host=lambda _name, given, _vars: given)
    given = ActionModule.answer(action, {**hosts["a"], "hostvars": hosts, "ansible_play_hosts_all": list(hosts)})
    return given["with_data"], given["unseen"]


def test_the_role_counts_only_what_this_run_has_seen():
    assert told(
        a={"ansible_collection_name": "plainkube.cluster", "ansible_facts": found(True)},
        b={"__preflight_facts": {"inspected": found(True)}, "__etcd_looked": found(False)},
        c={"__preflight_facts": {"inspected": found(False)}, "__etcd_looked": found(True, "/srv/etcd")},
        d={"__preflight_facts": {"unreachable": True}, "ansible_facts": found(False)},
    ) == (["b", "c"], ["a", "d"])


def test_a_playbook_without_the_roles_uses_the_facts_of_preflight_facts():
    assert told(a={"ansible_facts": found(False)}, b={"ansible_facts": found(True)}) == (["b"], [])
