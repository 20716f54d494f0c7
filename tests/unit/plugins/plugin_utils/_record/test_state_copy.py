# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state directory tells whether its keys are in use elsewhere."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._record.record import Record
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import StateDirectory
from ansible_collections.plainkube.cluster.plugins.plugin_utils._record import state_copy
from tls_servers import made, pem, serving, tls, with_key

PARENT = made("parent", 900, 1000)


@pytest.mark.parametrize("parent", [None, PARENT], ids=["own CA", "below a parent CA"])
@pytest.mark.parametrize("same", [True, False], ids=["our CA", "another CA with its name"])
def test_only_a_server_with_a_certificate_of_our_ca_is_our_cluster(tmp_path, parent, same):
    ours, other = (made("prod cluster", 300, issuer=parent) for _each in range(2))
    (tmp_path / "pki").mkdir()
    (tmp_path / "pki/cluster.crt").write_text(pem(ours))
    issuer = ours if same else other
    with serving(tls(with_key(tmp_path / "server.pem", made("api", 30, issuer=issuer), issuer))) as port:
        found = state_copy.answering(StateDirectory(str(tmp_path)), port, ["127.0.0.2", "127.0.0.1"])
    assert found == ("127.0.0.1" if same else "")


@pytest.mark.parametrize(
    ("former", "present", "other"),
    [
        ("production", "staging", True),
        ("production/hosts.yml", "production/staging.yml", True),
        ("production", "production/hosts.yml", False),
        ("production/hosts.yml", "staging/../production", False),
        ("moved-away", "staging", False),
    ],
)
def test_another_inventory_counts_while_it_exists(tmp_path, former, present, other):
    (tmp_path / "production").mkdir()
    (tmp_path / "production/hosts.yml").touch()
    folder = StateDirectory(str(tmp_path))
    state_copy.write(folder, Record("plainkube"), [str(tmp_path / former)])
    assert bool(state_copy.keys_in(folder, True, [str(tmp_path / present)]).other_inventory) == other
    assert not state_copy.keys_in(folder, False, [str(tmp_path / present)]).other_inventory


def test_a_damaged_copy_counts_as_none(tmp_path):
    (tmp_path / "cluster.json").write_bytes(b"\xff{")
    assert state_copy.read(StateDirectory(str(tmp_path))) is None
