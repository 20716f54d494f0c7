# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter _oidc: what the API server gets for OpenID providers."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Callable

from ansible_collections.plainkube.cluster.plugins.module_utils._contract.oidc import (
    Provider,
    authenticators,
    groups_by_role,
)

DOCUMENTATION = r"""
name: _oidc
short_description: "[INTERNAL] What the API server gets for OpenID providers"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Adds the defaults of each provider, and the rules that keep tokens away from the cluster's own users and groups.
options:
  _input:
    description: The validated value of C(plainkube_oidc_providers).
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the groups of each ClusterRole
  ansible.builtin.debug:
    msg: "{{ (plainkube_oidc_providers | plainkube.cluster._oidc).groups_by_role }}"
"""

RETURN = r"""
_value:
  description: C(authenticators) for an AuthenticationConfiguration, and C(groups_by_role) with their prefixes.
  type: dict
"""


def oidc(providers: Sequence[Provider]) -> dict[str, Any]:
    return {"authenticators": authenticators(providers), "groups_by_role": groups_by_role(providers)}


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_oidc": oidc}
