# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A reset leaves the state directory's record true."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import StateDirectory
from ansible_collections.plainkube.cluster.plugins.plugin_utils._record import state_copy
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps.record import forget_in_state
from recorded_cluster import cluster, installed

PROD = cluster("prod", "198.51.100")
ALL = sorted(PROD.addresses)


@pytest.mark.parametrize(
    ("hosts", "everything", "check_mode", "left", "warns"),
    [
        (PROD.addresses, True, False, [], False),
        (PROD.addresses, True, True, ALL, False),
        ({"watch": PROD.addresses["watch"]}, False, False, [name for name in ALL if name != "watch"], False),
        (PROD.without("worker-3").addresses, True, False, [], True),
        (cluster("prod", "203.0.113").addresses, True, False, ALL, True),
    ],
    ids=["all", "a dry run", "one host", "a host is missing", "the empty hosts of a copied inventory"],
)
def test_only_what_was_reset_is_forgotten(tmp_path, hosts, everything, check_mode, left, warns):
    folder = StateDirectory(str(tmp_path))
    state_copy.write(folder, installed(PROD).compare(PROD).record, ["/production"])
    task = SimpleNamespace(check_mode=check_mode)
    result = forget_in_state(task, hosts=hosts, state_dir=str(tmp_path), everything=everything)
    copy = state_copy.read(folder)
    assert (sorted(copy.hosts), bool(result["warnings"])) == (left, warns)
