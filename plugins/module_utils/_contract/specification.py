# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks of variables against an argument specification: known names, types and choices."""

from __future__ import annotations

import re
from collections.abc import Container, Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from . import registries
from .booleans import FALSE, TRUE
from .faults import INVENTORY, PREFIX, Fault, Variables, each, nearest, rename_advice, shown, together

# Variables whose values must not appear in messages.
SECRET_VARIABLES = frozenset(
    {
        "kube_router_peers",
        "plainkube_applications",
        "plainkube_backup_environment",
        "plainkube_backup_password",
        "plainkube_bgp_peers",
        # It may contain a password.
        "plainkube_http_proxy",
        "plainkube_state_former_passphrase",
        "plainkube_state_passphrase",
        "plainkube_twin_environment",
        "plainkube_twin_password",
    }
)
TYPES: dict[str, tuple[tuple[type, ...], str]] = {
    "str": ((str, int), "text"),
    "path": ((str,), "a path"),
    "int": ((int,), "a whole number"),
    "float": ((int, float), "a number"),
    "bool": ((bool,), "a boolean (true or false)"),
    "list": ((list, tuple), "a list"),
    "dict": ((dict,), "a mapping of names to values"),
}
# Numbers and booleans in quotes or from an INI file. Templates would treat them as text.
AS_TEXT = {"int": r"-?[0-9]+", "float": r"-?[0-9]+(\.[0-9]+)?"}
EXTRA_VARIABLES = (
    "If it comes from -e or an AWX survey, enable the callback plainkube.cluster.answers (see docs/awx.md)."
)


def role_input_faults(specification: Mapping[str, Any], hosts: Mapping[str, Variables]) -> list[Fault]:
    """Return the role inputs that have a wrong type or choice, and the faults of the registries.

    specification: the options of all roles; their names are unique. hosts: the inputs that are set for each host.
    """
    secret = secret_variables(specification)
    good, wrong = checked_by_type(specification, hosts)
    return [without_secret(fault, secret) for fault in wrong] + list(registries.inventory_faults(good))


def agreement_faults(hosts: Mapping[str, Variables], variables: Iterable[str]) -> Iterator[Fault]:
    """Yield a fault for each of these variables that differs between hosts."""
    for variable in variables:
        values = list(each(hosts, variable))
        if len(values) > 1:
            yield Fault(
                INVENTORY,
                variable,
                " and ".join(f"{shown(value)} on {names}" for names, value in values),
                "must be the same value on all hosts",
                "Set it only in group_vars/all.yml.",
            )


def _unknown(known: Container[str], set_names: Mapping[str, Iterable[str]]) -> list[tuple[str, list[str]]]:
    """Return each unknown name that is set, with the hosts that set it."""
    unknown: dict[str, list[str]] = {}
    for host, names in set_names.items():
        for name in names:
            if name not in known:
                unknown.setdefault(name, []).append(host)
    return sorted(unknown.items())


def unknown_inputs(inputs: Mapping[str, Iterable[str]], set_names: Mapping[str, Iterable[str]]) -> dict[str, str]:
    """Return the unknown variables that have the prefix of a role, each with that role.

    inputs: the names that each role reads. set_names: the names that each host sets. These variables are not faults:
    they may belong to other software (node_exporter_version).
    """
    known = {name for names in inputs.values() for name in names}
    unread = {}
    for name, _hosts in _unknown(known, set_names):
        if role := max((role for role in inputs if name.startswith(f"{role}_")), key=len, default=""):
            unread[name] = role
    return unread


def _variable_of(path: str) -> str:
    """Return the name of the variable in a path such as plainkube_bgp_peers[0].password."""
    return re.split(r"[.\[]", path)[0]


def secret_variables(specification: Mapping[str, Any]) -> frozenset[str]:
    """Return the variables whose values must not appear in messages."""
    return SECRET_VARIABLES | {name for name, option in specification.items() if option.get("no_log")}


def without_secret(fault: Fault, secrets: frozenset[str] = SECRET_VARIABLES) -> Fault:
    """Return the fault, without its value if that is secret."""
    secret = _variable_of(fault.variable) in secrets
    return replace(fault, value="the value (not shown)") if secret and fault.value else fault


def spelling_faults(specification: Mapping[str, Any], set_names: Mapping[str, Iterable[str]]) -> Iterator[Fault]:
    """Yield the unknown variables that have the prefix of the contract."""
    for name, hosts in _unknown(specification, set_names):
        if not name.startswith(PREFIX):
            continue
        near = nearest(name[len(PREFIX) :], [known[len(PREFIX) :] for known in specification])
        near = near and PREFIX + near
        remedy = "Remove it, or use a variable from the README of the role cluster."
        if near and not all(near in set_names[host] for host in hosts):
            remedy = f"Rename it to {near}."
        yield Fault(together(hosts, set_names), name, "", "unknown variable", remedy)


def checked_by_type(
    specification: Mapping[str, Any], hosts: Mapping[str, Variables]
) -> tuple[dict[str, dict[str, Any]], list[Fault]]:
    """Return each host's values that have the specified type and choice, and faults for the others."""
    faults = []
    good: dict[str, dict[str, Any]] = {host: {} for host in hosts}
    for variable, option in specification.items():
        for names, value in each(hosts, variable):
            faults += [Fault(names, *words) for words in type_faults(variable, value, option)]
        for host, variables in hosts.items():
            if variable in variables and not list(type_faults(variable, variables[variable], option)):
                good[host][variable] = _converted(variables[variable], option)
    return good, faults


def _converted(value: Any, option: Mapping[str, Any]) -> Any:
    """Return the value, as text if text is expected and YAML read a number."""
    return str(value) if option.get("type", "str") == "str" else value


def type_faults(path: str, value: Any, option: Mapping[str, Any]) -> Iterator[tuple[str, str, str, str]]:
    """Yield the path, the value, the problem and the remedy for each part that does not fit its specification."""
    wanted_type = option.get("type", "str")
    classes, words = TYPES[wanted_type]
    fits = isinstance(value, classes) and (wanted_type == "bool" or not isinstance(value, bool))
    if not fits and isinstance(value, str) and (advice := _advice_for_text(value.strip(), option)):
        yield path, shown(value), f"is text, not {words}", f"{advice} {EXTRA_VARIABLES}"
        return
    if value is None:
        yield path, "null", f"is not {words}", f"Remove it to use the default. {EXTRA_VARIABLES}"
        return
    if fits and isinstance(value, int) and wanted_type == "str" and _variable_of(path) in SECRET_VARIABLES:
        yield path, "", "must be text in quotes", "As a number it may have lost digits, and would be another secret."
        return
    if not fits:
        yield path, shown(value), f"is not {words}", _advice_for_type(path, value, wanted_type)
        return
    if wanted_type == "dict" and len({isinstance(key, str) for key in value}) > 1:
        keys = ", ".join(str(key) for key in value if not isinstance(key, str))
        yield path, "", f"YAML does not read the key {keys} as text", "Put it in quotes."
        return
    if "choices" in option and wanted_type != "list" and value not in option["choices"]:
        near = nearest(str(value), option["choices"])
        remedy = f"Did you mean {near}?" if near else "Choose one of them."
        yield path, shown(value), "is not one of " + ", ".join(option["choices"]), remedy
    if wanted_type == "list" and "elements" in option:
        element: dict[str, Any] = {
            "type": option["elements"],
            **{key: option[key] for key in ("options", "choices") if key in option},
        }
        for number, item in enumerate(value):
            yield from type_faults(f"{path}[{number}]", item, element)
    if wanted_type == "dict" and "options" in option:
        for key, inner in option["options"].items():
            if key in value:
                yield from type_faults(f"{path}.{key}", value[key], inner)
            elif inner.get("required"):
                about = inner["description"]
                yield f"{path}.{key}", "", "missing", f"Add it: {about if isinstance(about, str) else about[0]}"
        for key in value:
            if key not in option["options"]:
                # A switch such as create_namespace is not meant as a name.
                is_switch = isinstance(value[key], bool)
                known = [name for name, one in option["options"].items() if not is_switch or one.get("type") == "bool"]
                remedy = rename_advice(key, known, value) or "Use one of them, or remove it."
                yield f"{path}.{key}", "", f"unknown key, not one of {', '.join(option['options'])}", remedy


def _advice_for_text(text: str, option: Mapping[str, Any]) -> str:
    """Return how to write what a text clearly means, in YAML and in INI. Empty if that is not clear."""
    wanted = option.get("type", "str")
    if wanted == "bool" and text.lower() in TRUE | FALSE:
        return f"Write {str(text.lower() in TRUE).lower()} without quotes."
    if re.fullmatch(AS_TEXT.get(wanted, "(?!)"), text):
        return f"Write {re.sub(r'^0+(?=[0-9])', '', text)} without quotes."
    if wanted == "list" and option.get("elements") in ("str", "path") and not option.get("no_log"):
        items = shown(re.findall(r"""[^\s,\[\]"']+""", text))
        return f"Write {items}. On a host's line in an INI file, put that into single quotes."
    return ""


def _advice_for_type(path: str, value: Any, wanted: str) -> str:
    """Return what to do about a value of another type."""
    if isinstance(value, float) and path.endswith("_version"):
        return "Add the patch number: a release has three numbers."
    if wanted in ("str", "path") and not isinstance(value, (list, tuple, dict)):
        return """Put it in quotes. On a host's line in an INI file, it needs both kinds: "'text'"."""
    if wanted in ("list", "dict") and isinstance(value, str):
        return "Write it in YAML, in a file in group_vars or host_vars."
    if wanted == "bool":
        return "Write true or false."
    return "Correct it."
