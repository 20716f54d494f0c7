# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The units on the controller that start the regular run."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._host.units_io import show
from ...module_utils._record.regular_run import RUN_SECONDS
from .._text import systemd_text

FOLDER = Path("/etc/systemd/system")
HEADER = "# Managed by plainkube.cluster, role regular_run.\n"
# The options of ansible-playbook that the timer repeats, by their names in its parser.
REPEATED = frozendict(
    inventory="--inventory",
    vault_password_files="--vault-password-file",
    vault_ids="--vault-id",
    become_password_file="--become-password-file",
    connection_password_file="--connection-password-file",
    private_key_file="--private-key",
    remote_user="--user",
)
# Others may have secrets, and a unit is no place for those.
ENVIRONMENT = (
    "PATH",
    "XDG_CACHE_HOME",
    "ANSIBLE_CONFIG",
    "ANSIBLE_HOME",
    "ANSIBLE_COLLECTIONS_PATH",
    "ANSIBLE_INVENTORY",
    "ANSIBLE_VAULT_PASSWORD_FILE",
)


def name_of(cluster: str) -> str:
    """Return the name of both units, without its ending."""
    return f"plainkube-run-{cluster}"


def state(unit: str) -> str:
    """Return the state of a unit, such as "failed". Empty if this controller has none."""
    try:
        return show([unit])[unit].active if (FOLDER / unit).exists() else ""
    except PlainkubeError:
        return ""


def command(program: str, options: Mapping[str, Any]) -> list[str]:
    """Return the command that runs site.yml with the options of this run. Raises PlainkubeError."""
    prompts = [one for one in options.get("vault_ids") or () if one.rpartition("@")[2].startswith("prompt")]
    if options.get("ask_vault_pass") or prompts:
        raise PlainkubeError(
            "A timer cannot ask for the vault's password. Write it to a file that only you can read, and run this "
            "with --vault-password-file FILE."
        )
    if options.get("ask_pass"):
        raise PlainkubeError("A timer cannot ask for the SSH password. Use a key, or --connection-password-file FILE.")
    words = [program, *(["--become"] if options.get("become") else [])]
    for name, flag in REPEATED.items():
        given = options.get(name) or ()
        words += [f"{flag}={value}" for value in ([given] if isinstance(given, str) else given)]
    return [*words, "plainkube.cluster.site"]


def files(
    cluster: str, calendar: str, words: Sequence[str], user: int, folder: str, environment: Mapping[str, str]
) -> dict[str, str]:
    """Return the text of the service and of the timer, by path. Raises Unwritable."""
    variables = {name: environment[name] for name in ENVIRONMENT if name in environment}
    variables |= {"LC_ALL": "C.UTF-8", "PLAINKUBE_REGULAR_RUN": "true"}
    service = [
        "[Unit]",
        f"Description=Regular run of site.yml for the cluster {cluster}",
        "Wants=network-online.target",
        "After=network-online.target",
        "",
        "[Service]",
        "Type=oneshot",
        f"User={user}",
        f"WorkingDirectory={systemd_text.setting(folder, 'The working directory')}",
        *(f"Environment={systemd_text.word(f'{name}={value}', name)}" for name, value in variables.items()),
        "ExecStart=" + " ".join(systemd_text.argument(word, "The command") for word in words),
        f"TimeoutStartSec={RUN_SECONDS}",
        # The connections that ssh keeps open may serve another run of this user by then.
        "KillMode=process",
    ]
    timer = [
        "[Unit]",
        f"Description=Timer for the regular run of the cluster {cluster}",
        "",
        "[Timer]",
        f"OnCalendar={systemd_text.setting(calendar, 'regular_run_calendar')}",
        "Persistent=true",
        "",
        "[Install]",
        "WantedBy=timers.target",
    ]
    texts = {"service": service, "timer": timer}
    return {f"{FOLDER}/{name_of(cluster)}.{kind}": HEADER + "\n".join(lines) + "\n" for kind, lines in texts.items()}
