# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A rotation of keys runs every role that has a key or reads one. A role that it missed would be cut off."""

from __future__ import annotations

import re
from pathlib import Path

import yaml

ROLES = Path(__file__).resolve().parents[2] / "roles"
HAS_KEYS = re.compile(r"^  certificates:|cluster\._keys|cluster\.state_file|/pki/", re.MULTILINE)


def test_every_role_with_keys_is_rotated():
    rotated = yaml.safe_load((ROLES / "rotate_keys/vars/main.yml").read_text())["__rotate_keys_roles"]
    with_keys = {path.parent.name for path in ROLES.glob("*/component.yml") if HAS_KEYS.search(path.read_text())}
    # The role host notes the stage. The roles network and network_policy run kube_router.
    # The role local_storage replaces its pod.
    assert with_keys - {"kube_router"} == set(rotated) - {"host", "local_storage", "network_policy"}
