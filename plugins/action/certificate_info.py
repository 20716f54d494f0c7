# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action certificate_info: collects certificates on a host and on the controller, and parses them there."""

from __future__ import annotations

from functools import partial
from typing import Any

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._base.plain_text import at
from ..module_utils._host.certificate_survey import at_endpoints, in_files, in_text
from ..plugin_utils._api.api_action import ApiAction
from ..plugin_utils._api.cluster_api import connect
from ..plugin_utils._expiry import entries
from ..plugin_utils._expiry.entries import Entry
from ..plugin_utils._expiry.in_api import of_api
from ..plugin_utils._run.no_log import without_logging
from ..plugin_utils._run.task_arguments import validated

ENDPOINT = {
    "address": {"type": "str", "required": True},
    "port": {"type": "int", "default": 443},
    "name": {"type": "str", "default": ""},
    "server_name": {"type": "str", "default": ""},
    "proxy": {"type": "str", "default": ""},
    "proxy_protocol": {"type": "bool", "default": False},
    "files": {"type": "list", "elements": "str", "default": []},
    "certificate": {"type": "str", "default": ""},
    "self_signed": {"type": "bool", "default": False},
}
ARGUMENTS = {
    "paths": {"type": "list", "elements": "str"},
    "endpoints": {"type": "list", "elements": "dict", "options": ENDPOINT, "default": []},
    "timeout": {"type": "int", "default": 10},
    "texts": {"type": "dict", "default": {}},
    "state_dir": {"type": "path"},
    "kubeconfig": {"type": "path"},
}


class ActionModule(ApiAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        given = validated(self._task.args, ARGUMENTS)
        found = self._on_host(given, task_vars)
        for name, text in given["texts"].items():
            found += entries.of_bundle(entries.TEXT, name, in_text(str(text).encode()))
        if given["state_dir"]:
            found += entries.of_state(given["state_dir"])
        if given["kubeconfig"]:
            found += self._in_api(given["kubeconfig"], task_vars)
        found.sort(key=lambda entry: (bool(entry["problem"]), entry.get("not_after", "")))
        return {"changed": False, "certificates": found}

    def _on_host(self, given: dict[str, Any], task_vars: dict[str, Any]) -> list[Entry]:
        host, endpoints = str(task_vars["inventory_hostname"]), given["endpoints"]
        own = [path for endpoint in endpoints for path in endpoint["files"]]
        paths = list(dict.fromkeys([*(given["paths"] or ()), *own]))
        for path in paths:
            if not path.startswith("/") or "**" in path or (path in own and "*" in path):
                raise PlainkubeError(
                    f"{path} is not an absolute path. Only the option paths takes patterns, with one *"
                )
        for endpoint in endpoints:
            if not 0 < endpoint["port"] < 65536:
                raise PlainkubeError(f"port {endpoint['port']} of {endpoint['address']} is not from 1 to 65535")
            endpoint["name"] = endpoint["name"] or at(endpoint["address"], endpoint["port"])
        files = self.call(task_vars, partial(in_files, paths))[0] if own or given["paths"] is not None else {}
        found = [entry for path, one in files.items() for entry in entries.of_bundle(entries.FILE, path, one, host)]
        if asked := [named for endpoint in endpoints for named in entries.with_server_names(endpoint, files)]:
            # The URL of a proxy may have a password.
            with without_logging(self._connection):
                chains = self.call(task_vars, partial(at_endpoints, asked, given["timeout"]))[0]
            for endpoint, chain in zip(asked, chains, strict=True):
                found += entries.of_endpoint(endpoint, chain, files, host)
        return found

    def _in_api(self, kubeconfig: str, task_vars: dict[str, Any]) -> list[Entry]:
        try:
            with connect(kubeconfig, False, self.login(task_vars)) as api:
                return of_api(api) if api else []
        except (PlainkubeError, OSError) as error:
            return [entries.unknown(entries.API, "all objects", str(error))]
