# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulated hosts that return canned answers to the controller.

A replayed host is healthy and has all packages and artifacts, so no mirror is needed. It records the files,
certificates and units that the controller installs and reports them afterwards, so the next run has nothing to do.
"""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.artifacts import ROOT, title, wanted_links
from ansible_collections.plainkube.cluster.plugins.module_utils._base.text_files import has_header
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.component import Query, unit_plans
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import users
from ansible_collections.plainkube.cluster.plugins.module_utils._host import files, guard, identity
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import CERTIFICATE_MODE
from ansible_collections.plainkube.cluster.plugins.module_utils._host.units import Unit, wanted_units
from ansible_collections.plainkube.cluster.plugins.module_utils._record.options import SETTINGS, TRACES
from ansible_collections.plainkube.cluster.plugins.module_utils._record.record_io import KEPT_SETTINGS, RECORD
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509

Answer = dict[str, Any]
MACHINE = "x86_64"
# Every process started long after the last change of its files.
MOMENT = {"realtime": 1_000_000, "monotonic": 1_000_000}
CLOCK = {"realtime": 9_000_000, "monotonic": 9_000_000}
# Files that identify the cluster a host belongs to.
TELLING = {path for paths in identity.AUTHORITIES.values() for path in paths} | {
    identity.SERVICE_ACCOUNT_PUBLIC_KEY,
    identity.ENCRYPTION,
}


# The preflight_facts values that all hosts share; see the module's documentation.
SOUND: Answer = {
    "first_process": "systemd",
    "systemd_booted": True,
    "systemd_version": 257,
    "kernel": "6.12.0-1-amd64",
    "architecture": MACHINE,
    "distribution": "Debian GNU/Linux 13 (trixie)",
    "family": "debian",
    "product_uuid": "",
    "memory_mib": 8000,
    "swap": [],
    "time_synchronized": True,
    "cgroup_version": 2,
    "cgroup_controllers": ["cpu", "cpuset", "io", "memory", "pids"],
    "package_manager": "apt-get",
    "missing_programs": [],
    "package_sources": {"names": {}, "local": False},
    "kernel_modules": {},
    "folders": [],
    "listeners": [],
    "mounts": [],
    "_address_obstacles": {},
    "sysctls": {"overridden": {}, "locked": []},
    "foreign_files": [],
    "routing": {"interfaces": [], "routes": [], "services": {}, "peers": {}, "controller": ""},
    "selinux_enforcing": False,
    "resolver_file": "/etc/resolv.conf",
    "name_servers": ["192.0.2.53"],
    "_pod_name_servers": ["192.0.2.53"],
    "node_dns_is_ours": True,
    "etcd_peers": [],
    "cluster_nodes": {},
    "stopped_by_restore": False,
    "remnants": [],
    "foreign_networks": [],
    "network": {},
    "firewall_flushed_by": "",
    "link": {"name": "eth0", "mtu": 1500},
    "fsync_p99_milliseconds": None,
}
# Empty, as on a new host, so that the inventory's versions apply.
VERSIONS = {"kubernetes_version": "", "versions": dict.fromkeys(("kubernetes", "etcd", "containerd"), "")}
ETCD_DATA = {
    **dict.fromkeys(("left_in", "unmounted", "open_restore"), ""),
    **dict.fromkeys(("version_2", "proxy"), False),
    **{"path": "/var/lib/etcd", "log": True, "own_unit": True},
}


@dataclass
class Host:
    """A replayed host, and what runs have installed there."""

    name: str
    address: str
    files: dict[str, Answer] = field(default_factory=dict)
    certificates: dict[str, Answer] = field(default_factory=dict)
    keys: dict[str, str] = field(default_factory=dict)
    units: dict[str, Answer] = field(default_factory=dict)
    texts: dict[str, str] = field(default_factory=dict)
    sealed: dict[str, str] = field(default_factory=dict)

    @classmethod
    def load(cls, path: Path) -> Host:
        """Read a host from its file."""
        return cls(**json.loads(path.read_bytes()))

    def save(self, path: Path) -> None:
        """Write a host to its file."""
        temporary = path.with_suffix(".new")
        temporary.write_text(json.dumps(vars(self)))
        temporary.replace(path)

    def answer(self, function: str, arguments: Sequence[Any]) -> Any:
        """Return what a function of module_utils, such as host_facts.gather, would return on this host."""
        functions: dict[str, Callable[..., Any]] = {
            "preflight_io.inspect": self._preflight_facts,
            "record_io.inspect": lambda *_kinds: self._of_cluster(),
            "record_io.write": self._write_record,
            "record_io.keep_settings": self._keep_settings,
            "installed_versions.versions": lambda _control_plane: VERSIONS,
            "directories_io.inspect": lambda _named: {},
            "run_lock.read_lock": dict,
            "run_lock.acquire": lambda _run: None,
            "optional_components.find": self._components,
            "host_facts.gather": self._look,
            "transaction.prepare": self._prepare,
            "transaction.switch": lambda *orders: [unit for order in orders for unit in self._switch(order)],
            "guarded_transaction.guarded_switch": self._guarded_switch,
            "guard.confirm": lambda _component, _run: guard.CONFIRMED,
            "sealed_copies.newest": lambda _folder: {"name": "", **self.sealed},
            "sealed_copies.store": self._store_sealed,
            "condition.inspect": lambda *_schedule: {"fault": "", "is_outdated": False},
            "condition.newest_local": dict,
            "replaced_units.retire": lambda _items: None,
            "restarts.all_pass": lambda _definitions: False,
            "certificates_io.inspect": lambda item: self._certificate(item["certificate"]),
            "certificates_io.make_key": self._make_key,
            "certificates_io.install": self._install_certificate,
            "certificates_io.create_missing_keys": self._create_missing_keys,
            "installed_artifacts.machine": lambda: MACHINE,
            "installed_artifacts.inspect": lambda _root, items: [_artifact(item) for item in items],
            "health.failures_and_warnings": lambda _definitions, _deadline: {"failed": {}, "warnings": {}},
            "health.report": lambda *_checks: {"changed": False, "healthy": True, "failures": [], "results": []},
            "regular_run.read": dict,
            "regular_run.begin": lambda *_when: self.texts.update({"regular run": "began"}),
            "regular_run.succeed": lambda *_when: self.texts.update(
                {"regular run": f"{self.texts['regular run']} succeeded"}
            ),
            "regular_run.forget": lambda _folder: False,
            "reading.read": lambda order: healthy_report(order, self.texts.get("nodes", "").split()),
        }
        if function not in functions:
            raise KeyError(f"replayed hosts have no answer to {function}: add it to {Path(__file__).name}")
        return functions[function](*arguments)

    def _preflight_facts(self, arguments: Mapping[str, Any], _check_mode: bool) -> Answer:
        now, host = time.time(), arguments["host"]
        shown = self._of_cluster()
        facts = {
            **SOUND,
            **shown,
            "hostname": self.name,
            "addresses": ["127.0.0.1", self.address],
            **VERSIONS,
            # Preflight would reject etcd data on a host that has not joined the cluster yet.
            "etcd_data": {**ETCD_DATA, "database": bool(shown["identity"])},
        }
        known = {
            "hostname": self.name,
            "os_family": "Debian",
            "memtotal_mb": SOUND["memory_mib"],
            "etcd_installed_version": "",
            "etcd_has_data": True,
            "etcd_certificate_expired": False,
            "etcd_is_full": False,
            "etcd_inspected_folder": host["etcd_data_dir"] if host["etcd"] else "",
            "resolver_file": SOUND["resolver_file"],
            "name_servers": SOUND["name_servers"],
            "_pod_name_servers": SOUND["_pod_name_servers"],
            "client_authorities": "/etc/kubernetes/pki/client-ca.crt" if host["control_plane"] else "",
            "installed_packages": [name for by_family in arguments["packages"] for name in by_family["Debian"]],
            "_components": self._components(arguments.get("traces", {})),
            "_is_new": not self.files,
            "_is_new_node": False,
            "_interface": SOUND["link"]["name"],
            "existing_users": [user["name"] for user in users()],
        }
        return {
            "facts": facts,
            "inspected": known,
            "artifacts": [_artifact(item) for item in arguments["artifacts"]],
            "began": now,
            "ended": now,
        }

    # The cluster's record

    def _of_cluster(self) -> Answer:
        shown = [
            name
            for name, own in TRACES.items()
            if any(path in self.files and words in self.texts.get(path, "") for path, words in own)
        ]
        return {
            "machine_id": self.name,
            "identity": identity.identity(lambda path: self.texts.get(path, "")),
            "_cluster": {"record": self.texts.get(RECORD, ""), "options": shown, "nodes": {}, "members": []},
        }

    def _write_record(self, text: str) -> bool:
        before, self.texts[RECORD] = self.texts.get(RECORD), text
        return before != text

    def _keep_settings(self) -> bool:
        kept = {f"{KEPT_SETTINGS}{path}": text for path, text in self.texts.items() if path.startswith(SETTINGS)}
        self.texts = {**kept, **self.texts}
        return True

    def _store_sealed(self, _folder: str, name: str, text: str, *_options: Any) -> bool:
        before, self.sealed = self.sealed, {"name": name, "text": text}
        return before.get("name") != name

    # Components

    def _guarded_switch(self, order: Mapping[str, Any], _seconds: int) -> list[Answer]:
        units, self._unconfirmed = self._switch(order), [order["component"]]
        return units

    def _components(self, traces: Mapping[str, Answer]) -> Answer:
        found = {name: [path for path in own["files"] if path in self.files] for name, own in traces.items()}
        return {name: {"files": paths, "runs": True} for name, paths in found.items() if paths}

    def _look(self, order: Mapping[str, Any]) -> Answer:
        paths = [item["certificate"] for item in order["certificates"]]
        return {
            "machine": MACHINE,
            "artifacts": {title(item): _artifact(item) for item in order["artifacts"]},
            "certificates": {path: self._certificate(path) for path in paths},
            "files": {item["path"]: self._file(item["path"]) for item in order["files"]},
            "units": {item["name"]: self._unit(item) for item in order["units"]},
            "pruned": {item["path"]: [] for item in order["pruned"]},
            "replaces": {item["path"]: False for item in order["replaces"]},
            "unfinished": vars(self).pop("_unconfirmed", []),
            "inherited": {},
        }

    def _certificate(self, path: str) -> Answer:
        nothing = dict.fromkeys(("certificate", "certificate_file", "key", "key_file", "new_key"))
        return self.certificates.get(path, {**nothing, "interrupted": False})

    def _file(self, path: str) -> Answer:
        return self.files.get(path) or _file_facts(files.Found(files.ABSENT))

    def _unit(self, item: Mapping[str, Any]) -> Answer:
        unit = self.units.get(item["name"], vars(Unit()))
        return {"unit": unit, "clock": CLOCK, "inputs": dict.fromkeys(item["inputs"]), "own": {}}

    def _prepare(self, order: Mapping[str, Any]) -> list[Answer]:
        return [self._make_key(item) for item in order["keys"]]

    def _switch(self, order: Mapping[str, Any]) -> list[Answer]:
        for item in order["files"]:
            self._install_file(item)
        for item in order["certificates"]:
            self._install_certificate(item)
        wanted = wanted_units(order["units"])
        before = self._look(vars(Query(units=order["units"])))
        plans = unit_plans(wanted, before, [item["path"] for item in order["files"]])
        for unit in wanted:
            up = {"active": "active", "sub": "running", "main_start": MOMENT, "active_enter": MOMENT}
            enabled = {"load": "loaded", "unit_file": "enabled" if unit.enabled else "static"}
            self.units[unit.name] = {**vars(Unit()), **enabled, **(up if unit.state == "started" else {})}
        return [plan.result() for plan in plans]

    # Files and certificates

    def _install_file(self, item: Mapping[str, Any]) -> None:
        path = item["path"]
        self.files.pop(path, None)
        self.texts.pop(path, None)
        if item["state"] == files.ABSENT:
            return
        text = item.get("content") or ""
        content = text.encode("utf-8", "surrogateescape")
        if path in TELLING or path.startswith(SETTINGS):
            self.texts[path] = text
        self.files[path] = _file_facts(
            files.Found(
                kind=item["state"],
                mode=int(item["mode"], 8),
                owner=item["owner"],
                group=item["group"],
                digest=files.digest_of(content) if item["state"] == files.FILE else "",
                size=len(content),
                managed=has_header(content),
            )
        )

    def _make_key(self, item: Mapping[str, Any]) -> Answer:
        key = x509.new_key()
        self.keys[item["certificate"]] = x509.public_digest(key.public_key())
        return {"public_key": x509.public_pem(key).decode()}

    def _create_missing_keys(self, items: list[Answer]) -> None:
        for item in items:
            path = item["certificate"]
            if path not in self.certificates:
                self.certificates[path] = {**self._certificate(path), "new_key": self._make_key(item)["public_key"]}

    def _install_certificate(self, item: Mapping[str, Any]) -> Answer:
        def file(mode: int) -> Answer:
            return {"mode": mode, "owners": [item["owner"]], "groups": [item["group"]]}

        self.certificates[item["certificate"]] = {
            "certificate": item["pem"],
            "certificate_file": file(CERTIFICATE_MODE),
            "key": self.keys[item["certificate"]],
            "key_file": file(item["mode"]),
            "new_key": None,
            "interrupted": False,
        }
        return {}


def healthy_report(order: Mapping[str, Any], nodes: Sequence[str]) -> Answer:
    """Return what the playbook status reads on a host of a healthy cluster with these nodes."""
    versions = {"kubernetes": "1.37.3", "etcd": "3.7.1" if order["etcd"] else "", "containerd": "2.3.0"}
    report = {
        "checks": {"failed": {}, "warnings": []},
        "versions": {"kubernetes_version": "1.37.3", "_patch_upgrade": "", "versions": versions},
        "held": [],
        "certificates": {},
        "unread": {},
    }
    if order["control_plane"]:
        ready = {"fault": "", "cordoned": False, "drained_for": ""}
        report |= {"nodes": dict.fromkeys(nodes, ready), "served_certificates": {}}
    if order["etcd"]:
        etcd = {"voters": 3, "healthy": 3, "quorum": 2, "leader": nodes[0], "alarms": []}
        report |= {"etcd": etcd, "backup_age": 600, "open_restore": "", "regular_run": {}}
    return report


def _artifact(item: dict[str, Any]) -> Answer:
    manifest = {"files": {name: {} for name in item["members"]}, "sha256": "", "built": True}
    links = wanted_links(ROOT, item)
    return {"manifest": manifest, "links": links, "image": True, "damaged": {}, "leftovers": []}


def _file_facts(found: files.Found) -> Answer:
    """Return the facts that host_facts reports for a path."""
    facts = {**vars(found), "leftover": False}
    del facts["content"]
    return facts


def answers(folder: Path, address: str, calls: Sequence[tuple[str, Sequence[Any]]]) -> list[Any]:
    """Return the answers to calls on the host with this address, and save any changes to the host."""
    path = folder / f"{address}.json"
    host = Host.load(path)
    said = [host.answer(function, arguments) for function, arguments in calls]
    host.save(path)
    return said
