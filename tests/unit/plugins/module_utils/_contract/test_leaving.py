# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The contract without the hosts that a run removes."""

from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import Fault
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import Inventory
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.leaving import hosts_in, leaving_faults
from sound_inventory import SOUND

GROUPS = {"etcd": ["a"], "control_plane": ["a"], "workers": ["v", "w"]}
INVENTORY = Inventory(GROUPS, dict.fromkeys("avw", SOUND), {})


def problems(text):
    def needs_v(rest):
        return [] if "v" in rest.hosts else [Fault("inventory", "a_variable", "", "needs v", "")]

    return [fault.problem for fault in leaving_faults(INVENTORY, hosts_in(text), needs_v)]


def test_the_whole_contract_must_hold_without_them():
    assert problems("w") == []
    assert problems("v") == ["without this host, a_variable needs v"]
    assert problems("w, v") == ['without this host, group "workers" is empty']


def test_unknown_hosts_and_none_at_all_are_refused():
    assert problems("w,x") == problems("") == ["is not a host of the cluster"]
