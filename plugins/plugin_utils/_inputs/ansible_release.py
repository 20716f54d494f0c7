# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether this ansible-core is new enough. The releases that it refuses must be able to import this file."""

from __future__ import annotations

import re
from pathlib import Path

from ansible.errors import AnsibleLookupError

# For this file, Ansible itself only prints a warning.
RUNTIME = Path(__file__).resolve().parents[3] / "meta" / "runtime.yml"


def oldest_ansible() -> str:
    """Return the oldest release of ansible-core that the collection works with."""
    return str(re.findall(r'requires_ansible: ">=([0-9.]+)"', RUNTIME.read_text(encoding="utf-8"))[0])


def refuse_old_ansible(version: str) -> None:
    """Raise an error that Ansible shows as it is, if ansible-core is too old."""
    if _numbers(version) < _numbers(oldest_ansible()):
        raise AnsibleLookupError(
            f"plainkube.cluster needs ansible-core {oldest_ansible()} or newer, but this is {version}."
        )


def _numbers(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"[0-9]+", version)[:3]]
