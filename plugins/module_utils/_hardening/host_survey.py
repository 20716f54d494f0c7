# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compares a host with its controls. Read-only.

An order has: controls (those that are turned on), files (their formats), conditions (those that the inventory
decides), and inputs.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import partial
from pathlib import Path
from typing import Any

from .._base.errors import PlainkubeError
from .._base.text_files import text_of
from .._host import accounts, distribution_habits, facts, files, files_io, guard, sshd_config, undo, units_io
from .._packages import package_database
from .._packages.installing import missing_packages
from . import edits, effects, file_modes
from .controls import RELEASES, SYSCTLS, Needs, needs_of

COMPONENT = "hardening"
OTHER_TIME_SERVICES = ("chrony", "ntp", "ntpsec", "openntpd")
# RTF_ADDRCONF in /proc/net/ipv6_route: the kernel has learned the route from a router.
ADVERTISED = 0x40000

Order = Mapping[str, Any]


class HardeningError(PlainkubeError):
    """The host cannot be hardened as it is."""


class Survey:
    """What differs between a host and its controls."""

    def __init__(self, order: Order) -> None:
        """Read the host. Raises HardeningError."""
        self.family, release, self.has_benchmark = _system()
        held = {*order["conditions"], *_conditions()}
        self.left_out = {
            name: control["unless"] for name, control in order["controls"].items() if control.get("unless") in held
        }
        if self.family != "debian":
            of_debian = (name for name, control in order["controls"].items() if control.get("only") == "debian")
            self.left_out.update(dict.fromkeys(of_debian, "other_family"))
        self.controls = {name: control for name, control in order["controls"].items() if name not in self.left_out}
        self.needs = needs = needs_of(self.controls, release, order["inputs"])
        installed = package_database.installed(self.family, [*needs.of("removes"), *needs.of("reports")])
        self.to_install = missing_packages(self.family, [*needs.of("packages")])
        self.to_remove = [name for name in needs.of("removes") if name in installed]
        self.unwanted = [name for name in needs.of("reports") if name in installed]
        self.included = list(_included_by_sshd(needs, order["files"][sshd_config.CONFIGURATION]))
        self.items = [*_items(needs, order["files"]), *self.included]
        if self.family == "debian":
            self.items += _key_logins("password-expiry" in self.controls)
        changes = files_io.plan_changes(self.items, check_mode=True)
        self.files = [change for change in changes if change.reasons or change.leftover]
        self.lacking = lacking(needs)
        self.modes = file_modes.too_open(needs.of("modes"))
        self.kernel, self.overridden = effects.kernel_differences(needs.settings.get(SYSCTLS, {}))
        self.groups = effects.unreadable_lists()
        units = [form["unit"] for path, form in order["files"].items() if "unit" in form and path in needs.lines]
        self.stopped = [name for name, unit in (units_io.show(units) if units else {}).items() if not unit.running]
        self.unfinished = COMPONENT in undo.unfinished()

    def changes(self) -> Iterator[tuple[str, list[str]]]:
        """Yield what has to change, each with its reasons."""
        owners = self.needs.owners
        for name in self.to_install:
            yield f"package {name}", [f"new, for {owners[name][0]}"]
        for change in self.files:
            yield change.wanted.path, change.reasons or ["leftover temporary file"]
        for path in self.lacking:
            yield path, [f"lacks {self.needs.expects[path]}"]
        for name in self.to_remove:
            yield f"package {name}", [f"removed, for {owners[name][0]}"]
        if self.kernel and SYSCTLS not in [change.wanted.path for change in self.files]:
            yield "kernel settings", [f"{path} is {live}, not {value}" for path, (live, value) in self.kernel.items()]
        for path in self.groups:
            yield path, [f"its group, so that {effects.READERS[path]} can read it"]
        for name in self.stopped:
            yield name, ["not running"]
        for path, (before, after) in self.modes.items():
            yield path, [f"mode {before:04o} -> {after:04o}"]

    def findings(self) -> Iterator[str]:
        """Yield what does not meet a control, and is left to the host's owner."""
        if self.unwanted:
            names = " ".join(self.unwanted)
            yield f"The benchmark does not allow these packages. If nothing needs them: apt-get remove {names}"
        yield from self.overridden
        yield from effects.loaded_modules(self.needs.of("modules"))
        if sshd_config.CONFIGURATION in self.needs.settings and not self.files:
            yield from effects.sshd_differences(self.needs.settings[sshd_config.CONFIGURATION])


def survey(order: Order, with_diff: bool) -> dict[str, Any]:
    """Return changes, diff, findings, left_out (conditions by control), and what kinds of work there are."""
    found = Survey(order)
    _refuse_lockout(found)
    return {
        "changes": [{"what": what, "reasons": reasons} for what, reasons in found.changes()],
        "diff": [files.diff(change.wanted, change.found) for change in found.files if with_diff],
        "findings": list(found.findings()),
        "left_out": found.left_out,
        "has_benchmark": found.has_benchmark,
        "packages": found.to_install,
        "needs_switch": bool(found.files or found.lacking or found.stopped or found.unfinished),
        "too_open": list(found.modes),
    }


def lacking(needs: Needs) -> list[str]:
    """Return the files that do not have the word that a control expects."""
    return [path for path, word in needs.expects.items() if not edits.has_word(text_of(path), word)]


def _refuse_lockout(found: Survey) -> None:
    """Refuse what is certain to end Ansible's access. The guard would undo it too, but only after a while."""
    process = guard.ssh_process()
    if "ssh-root-login" in found.controls and process and "\nUid:\t0\t" in text_of(f"/proc/{process.pid}/status"):
        raise HardeningError(
            "Ansible logs in as root, which the control ssh-root-login would forbid. Nothing was changed. Use "
            "another ansible_user with sudo, or add ssh-root-login to host_hardening_skip."
        )


def _system() -> tuple[str, str, bool]:
    """Return the family, the release of Debian whose values fit the host, and whether the host is that release."""
    system = facts.os_release(text_of("/etc/os-release"))
    family = facts.family(system)
    if family not in package_database.FAMILIES:
        raise HardeningError(
            "The controls are for Debian, Ubuntu and the RHEL family, but this host has "
            f"{system.get('PRETTY_NAME', 'another system')}. Nothing was changed. Harden it in another way."
        )
    if system.get("ID") == "debian" and system.get("VERSION_ID") in RELEASES:
        return family, system["VERSION_ID"], True
    # Only the algorithms of SSH differ.
    return family, "13" if "mlkem768" in sshd_config.effective().get("kexalgorithms", "") else "12", False


def _conditions() -> Iterator[str]:
    yield from distribution_habits.habits()
    if package_database.installed("debian", OTHER_TIME_SERVICES):
        yield "other_time_service"
    if any(int(line.split()[8], 16) & ADVERTISED for line in text_of("/proc/net/ipv6_route").splitlines()):
        yield "advertised_routes"


def _items(needs: Needs, formats: Mapping[str, edits.Format]) -> Iterator[dict[str, Any]]:
    """Yield the files as they should be."""
    for path, form in formats.items():
        settings, lines = needs.settings.get(path, {}), needs.lines.get(path, [])
        if not edits.is_ours(path):
            yield from _edited(path, form, partial(edits.edited, form=form, settings=settings, lines=lines))
        elif settings or lines:
            yield _file(path, edits.own_text(form, settings, lines), form)
        else:
            yield {"path": path, "state": files.ABSENT}
    for path, word in needs.drops.items():
        yield from _edited(path, {}, partial(edits.without_word, word=word))
    for path in needs.of("creates"):
        if not Path(path).exists():
            yield _file(path, "", {"mode": f"{effects.LIST_MODE:04o}"})


def _included_by_sshd(needs: Needs, form: edits.Format) -> Iterator[dict[str, Any]]:
    """Yield the files that would add to a list in our block. For other settings, its value is the first and wins."""
    keys = {key.lower() for key in form["adds_up"] if key in needs.settings.get(sshd_config.CONFIGURATION, ())}
    for path in sorted({line.path for line in sshd_config.lines() if not line.match} - {sshd_config.CONFIGURATION}):
        yield from _edited(path, {}, partial(edits.silenced, keys=keys, until=form["until"]))


def _key_logins(is_on: bool) -> Iterator[dict[str, Any]]:
    """Yield what spares logins with a key. Accounts go on ageing after the control that created them is turned off."""
    if is_on or any(account.is_hardened for account in accounts.accounts(text_of(accounts.SHADOW))):
        yield from _edited(accounts.PAM_ACCOUNT, {}, accounts.exempt_key_logins)


def _file(path: str, content: str, form: edits.Format) -> dict[str, Any]:
    attributes = {"owner": "root", "group": "root", "mode": "0644", "validate": ""}
    return {
        "path": path,
        "state": files.FILE,
        "content": content,
        **{key: form.get(key, attributes[key]) for key in attributes},
    }


def _edited(path: str, form: edits.Format, edit: Callable[[str], str]) -> Iterator[dict[str, Any]]:
    """Yield a file of the distribution if an edit changes it, with the owner and mode that it has."""
    # Configuration management may have made it a link, which stays.
    real = Path(path).resolve()
    text = real.read_bytes().decode("utf-8", "surrogateescape") if real.exists() else ""
    if edit(text) != text:
        status = real.stat() if real.exists() else None
        kept = (
            {"owner": str(status.st_uid), "group": str(status.st_gid), "mode": f"{status.st_mode & 0o7777:04o}"}
            if status
            else {}
        )
        yield _file(str(real), edit(text), {**form, **kept})
