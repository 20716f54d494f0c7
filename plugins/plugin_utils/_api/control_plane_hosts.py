# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Logging in to control-plane hosts as Ansible does, to find one that reaches the API."""

from __future__ import annotations

import base64
import os
import shlex
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ansible import constants as C
from ansible import context as command_line
from ansible.errors import AnsibleError
from ansible.playbook.play_context import PlayContext
from ansible.plugins.loader import connection_loader

from .._run.silent_hosts import ONLY_READS, require_answer
from .tunnel import CONNECTED, RELAY

UNIT = "/etc/systemd/system/kube-apiserver.service"


@dataclass(frozen=True)
class RelayFailure:
    """Why the API cannot be reached through a host."""

    words: str
    has_no_server: bool = False


class Login:
    """The control-plane hosts of a task's inventory."""

    def __init__(self, templar: Any, variables: Mapping[str, Any], **keywords: object) -> None:
        """Take the task's keywords for connections, such as remote_user. Lookups do not know them."""
        self._templar = templar
        self._variables = variables
        self._keywords = {name: value for name, value in keywords.items() if value}
        self.only_reads = bool(variables.get(ONLY_READS))

    def _value(self, name: str) -> Any:
        """Return a variable, or None where a role runs without the inventory of a cluster."""
        try:
            return self._templar.template(self._variables.get(name))
        except AnsibleError:
            return None

    def is_for(self, kubeconfig: object) -> bool:
        """Return whether this is the admin kubeconfig of the inventory's cluster. Others can be for any cluster."""
        own = self._value("cluster_admin_kubeconfig")
        if not (isinstance(own, str) and isinstance(kubeconfig, str)):
            return False
        return Path(own).expanduser().resolve() == Path(kubeconfig).expanduser().resolve()

    def api_servers(self) -> dict[str, str]:
        """Return the URL of each control-plane host's API server."""
        facts = self._value("cluster_facts") or {}
        members = facts.get("topology", {}).get("control_plane", [])
        return {
            str(member["name"]): str(url) for member, url in zip(members, facts.get("api_servers", ()), strict=False)
        }

    def is_shared(self, url: str) -> bool:
        """Return whether a URL has the address that moves between the control-plane hosts."""
        return bool(urlsplit(url).hostname == self._value("plainkube_api_address"))

    def relay_to(self, url: str, only: str = "") -> tuple[str, list[str], list[RelayFailure]]:
        """Return the first host that reaches the API, the command that runs a relay on it, and why others failed."""
        members = (self._value("cluster_facts") or {}).get("topology", {}).get("control_plane", [])
        addresses = {str(member["name"]): str(member["address"]) for member in members}
        server = urlsplit(url)
        misses = []
        for host in [only] if only in addresses else addresses:
            # Every API server has the API's other names in its certificate, and hosts may not resolve or reach them.
            targets = [str(server.hostname), *([] if server.hostname in addresses.values() else [addresses[host]])]
            try:
                found = self._try(host, url, [str(server.port or 443), *targets])
            except AnsibleError as error:
                found = RelayFailure(f"The controller cannot log in to {host}: {' '.join(str(error).split())}")
            if not isinstance(found, RelayFailure):
                return host, found, []
            misses.append(found)
        return "", [], misses

    def python_on(self, host: str) -> list[str]:
        """Return a command that runs its input in Python on any host, without become. Empty if there can be none."""
        variables = self._variables["hostvars"][host]
        connection, python = self._connection(variables), f"{_python(variables)} -I -"
        if connection.transport == "local":
            return shlex.split(python)
        return _ssh_command(connection, python) if connection.transport == "ssh" else []

    def _try(self, host: str, url: str, arguments: list[str]) -> list[str] | RelayFailure:
        """Run the relay once on a host. With ControlPersist, this also logs in for later ones. Raises AnsibleError."""
        variables = self._variables["hostvars"][host]
        # One line without quotes of its own, which every login shell passes on as it is.
        program = "import base64,sys;exec(base64.b64decode(sys.argv.pop(1)))"
        relay = shlex.join(["-I", "-S", "-c", program, base64.b64encode(RELAY.encode()).decode(), *arguments])
        relay = f"{_python(variables)} {relay}"
        connection = self._connection(variables)
        require_answer(host, connection, self._variables)
        _code, output, errors = connection.exec_command(f"{relay} </dev/null", sudoable=False)
        if CONNECTED not in output:
            reason = (errors.decode(errors="replace").strip().splitlines() or ["no answer"])[-1]
            if connection.exec_command(f"test -e {UNIT}", sudoable=False)[0] == 1:
                return RelayFailure(f"{host} has no API server yet", has_no_server=True)
            return RelayFailure(f"{host} cannot connect to {url} either: {reason}")
        if connection.transport != "ssh":
            return RelayFailure(f"{host} reaches it, but its connection, {connection.transport}, cannot carry a tunnel")
        return _ssh_command(connection, relay)

    def _connection(self, variables: Mapping[str, Any]) -> Any:
        """Return a connection plugin with the options that Ansible gives it for a task on this host."""
        name = str(variables.get("ansible_connection") or command_line.CLIARGS.get("connection") or C.DEFAULT_TRANSPORT)
        connection = connection_loader.get(name, PlayContext())
        if connection is None:
            raise AnsibleError(f"the connection plugin {name} was not found")
        names = C.config.get_plugin_vars("connection", name.removeprefix("ansible.builtin."))
        options = {key: variables[key] for key in names if key in variables}
        connection.set_options(task_keys=self._keywords, var_options=options)
        return connection


def _python(variables: Mapping[str, Any]) -> str:
    """Return the command for Python on a host."""
    chosen = str(C.config.get_config_value("INTERPRETER_PYTHON", variables=variables))
    if chosen.startswith("auto"):
        return str(variables.get("ansible_facts", {}).get("discovered_interpreter_python", "python3"))
    return chosen


def _ssh_command(connection: Any, command: str) -> list[str]:
    """Return the command line with which the connection would run a command, and leave the connection unusable.

    A connection cannot stream. So it runs printf in place of ssh, which yields all options that are in effect: user,
    port, keys, jump hosts, and the socket of the session that is logged in already.
    """
    ssh = str(connection.get_option("ssh_executable"))
    connection.set_option("ssh_executable", "printf")
    connection.set_option("verbosity", 0)
    connection.set_option("ssh_args", rf"'%s\000' {connection.get_option('ssh_args') or ''}")
    _code, output, _errors = connection.exec_command(command, sudoable=False)
    *options, host, _command, _end = os.fsdecode(output).split("\0")
    # A terminal would change the bytes, and nobody could answer a question.
    return [ssh, "-o", "BatchMode=yes", *options, "-T", host, command]
