# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A rotation of the keys that no pod has to wait for. test_rotation.py replaces all of them."""

from __future__ import annotations

from faults_lab import Lab, printed_keys
from plainkube_lab.access import lab_folder

INVENTORY = "faults-single"
PLAYBOOK = "playbooks/rotate_keys.yml"
KEYS = {"rotate_keys_only": ["etcd", "front-proxy", "signer", "encryption"], "verify_workload": False}
FILES = ("pki/etcd.key", "pki/front-proxy.key", "pki/signer.key", "secrets/encryption-key")


def test_keys_are_replaced_once_and_never_printed(lab: Lab) -> None:
    state, confirmed = lab_folder(lab.description.name) / "state", {**KEYS, "confirm": lab.description.name}
    old = [(state / name).read_text() for name in FILES]
    refused = lab.site(extra=KEYS, playbook=PLAYBOOK)
    assert (refused.code, refused.changed) == (2, set())

    run = lab.converge("--diff", "-vvv", extra=confirmed, playbook=PLAYBOOK)
    new = [(state / name).read_text() for name in FILES]
    assert set(new).isdisjoint(old)
    assert printed_keys(run) + [key for key in (old[-1], new[-1]) if key in run.output] == []
    configuration = lab.ssh("alone", "cat /etc/kubernetes/encryption.yml")
    assert (old[-1] in configuration, new[-1] in configuration) == (False, True)
    assert lab.converge(extra=confirmed, playbook=PLAYBOOK).changed == set()
    assert lab.converge(extra=KEYS).changed == set()
