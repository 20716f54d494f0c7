# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Build an extra vars file like the one that AWX passes to ansible-playbook."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import yaml


class _Unsafe(yaml.SafeDumper):
    """Tags every string, including keys, as !unsafe."""


_Unsafe.add_representer(str, lambda dumper, text: dumper.represent_scalar("!unsafe", text))


def extravars(values: Mapping[str, Any]) -> str:
    """Return the content of the file, with sorted keys."""
    return yaml.dump(dict(values), Dumper=_Unsafe, default_flow_style=False)
