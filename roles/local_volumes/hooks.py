# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the validation says about local volumes."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import Fault, Variables
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import Inventory, members_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.host_groups import host_list

REPOSITORY = "local_volumes_repository"
URL_WITH_PASSWORD = re.compile(r"://[^/]*:[^/]*@")


def _has_backups(shared: Variables, own: Variables) -> bool:
    return bool(shared.get("plainkube_backup_repository") and own.get(REPOSITORY, True))


def one_copy(shared: Variables, inputs: Mapping[str, Variables]) -> Iterator[str]:
    """Yield that nothing backs up the volumes."""
    if shared.get("plainkube_storage") is True and not all(_has_backups(shared, own) for own in inputs.values()):
        missing = REPOSITORY if shared.get("plainkube_backup_repository") else "plainkube_backup_repository"
        yield f"Local volumes have one copy, and are lost with their node. Set {missing}."


def _inherited_secrets(contract: Variables, own: Variables) -> Iterator[tuple[str, str]]:
    """Yield each input whose default is a credential of etcd's repository, with the variable that has it."""
    for part in ("repository", "environment", "sftp_key"):
        source = f"etcd_backup_{part}" if f"etcd_backup_{part}" in own else f"plainkube_backup_{part}"
        value = own.get(source, contract.get(source))
        is_secret = URL_WITH_PASSWORD.search(str(value)) if part == "repository" else value
        if is_secret and f"local_volumes_{part}" not in own:
            yield f"local_volumes_{part}", source


def shared_account(
    inventory: Inventory, shared: Variables, hosts: Mapping[str, Variables], inputs: Mapping[str, Variables]
) -> Iterator[Fault]:
    """Yield the credentials of etcd's repository that a host without etcd would get, unless the user has said so."""
    if shared.get("plainkube_storage") is not True:
        return
    others = set(members_of(inventory, shared, "control_plane", "workers")) - {*members_of(inventory, shared, "etcd")}
    found: dict[tuple[str, str], list[str]] = {}
    for host in sorted(others & inputs.keys()):
        if _has_backups(shared, inputs[host]):
            for pair in _inherited_secrets(hosts[host], inputs[host]):
                found.setdefault(pair, []).append(host)
    for (name, source), names in found.items():
        problem = (
            f"is not set, so these nodes would get {source}, with which their root could delete the backups of etcd"
        )
        remedy = (
            f'Set it to an account that cannot, or to "{{{{ {source} }}}}" if that only appends. '
            f'{REPOSITORY}: "" turns backups of volumes off. See docs/volumes.md.'
        )
        yield Fault(host_list(names), name, "", problem, remedy)
