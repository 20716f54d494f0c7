# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds what is wrong with a cluster's Ingresses, and what Traefik would do differently from their controller.

Pure: no I/O. plugins/data/ingress-rules.yml describes the checks under the names of the functions here and in
annotation_checks, serving, shared_hosts and path_types. plugins/data/ingress-annotations.yml lists what Traefik does
with annotations.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from fnmatch import fnmatchcase
from types import MappingProxyType
from typing import Any

from ..._base.clock_skew import not_valid_yet
from ..._ingress.precedence import notes_of
from ..._kubernetes.metadata import CLASS_ANNOTATION
from ..audit import reports
from ..audit.audits import Audit, Finding, Skipped, breaches
from ..audit.errors import AuditError
from ..audit.rules import SEVERITIES, Rule
from . import annotation_checks, serving  # noqa: F401 - it registers its checks
from .corrections import changes_for, command_for, diff_of
from .objects import (
    CHECKS,
    INGRESS_NGINX,
    NAMED,
    TO_TRAEFIK,
    Certificate,
    CheckContext,
    Found,
    Ingress,
    Instance,
    Key,
    Object,
    check,
    default_classes,
    ingress_of,
    once,
    others,
    place,
)
from .path_types import path_findings
from .shared_hosts import answered_otherwise

# From worst to best: the outcome of migrating an Ingress unchanged.
CHANGE, CHECK, READY = "change", "check", "ready"
VERDICTS = (CHANGE, CHECK, READY)
# Findings about a controller or its class that concern the clients of all its Ingresses.
FOR_ALL = ("class-of-second-instance", "option-protects", "option-differs", "defaults-differ")
CERTIFICATE_RULES = (
    "certificate-not-valid",
    "certificate-expired",
    "certificate-expires",
    "certificate-for-other-hosts",
)


# --- Controllers ------------------------------------------------------------------------------------------------------


@check
def class_unknown(ingress: Ingress, given: CheckContext) -> list[str]:
    if not ingress.class_name or ingress.class_name in given.found.classes or ingress.controller:
        return []
    there = ", ".join(sorted(given.found.classes)) or "none"
    return [f"{ingress.class_name} (existing classes: {there})"]


@check
def class_missing(ingress: Ingress, given: CheckContext) -> list[str]:
    if ingress.class_name:
        return []
    defaults = default_classes(given.found.classes)
    return [f"new ones get {defaults[0]} by default" if len(defaults) == 1 else "there is no default class either"]


@check
def class_annotation(ingress: Ingress, _given: CheckContext) -> list[str]:
    old = ingress.annotations.get(CLASS_ANNOTATION)
    if old is None:
        return []
    new = ingress.spec.get("ingressClassName")
    return [f"{old}, while spec.ingressClassName is {new}" if new and new != old else old]


# --- Services and certificates ----------------------------------------------------------------------------------------


@check
def service_missing(ingress: Ingress, given: CheckContext) -> list[str]:
    parts = []
    for backend in ingress.backends():
        service = given.found.services.get((ingress.namespace, backend["name"]))
        port = backend.get("port") or {}
        wanted = port.get("name") or port.get("number")
        if service is None:
            parts.append(f"Service {backend['name']}")
        elif service["external"] and ingress.controller != "traefik":
            continue
        elif wanted is not None and wanted not in service["ports"]:
            there = ", ".join(str(number) for number in service["ports"]) or "none"
            parts.append(f"port {wanted} of Service {backend['name']} (it has {there})")
    return once(parts)


def secrets_named(ingress: Ingress) -> Iterator[tuple[str, Key]]:
    """Yield the secrets in tls entries, each with its text for reports."""
    for entry in ingress.spec.get("tls") or ():
        if entry.get("secretName"):
            yield entry["secretName"], (ingress.namespace, entry["secretName"])


@check
def secret_missing(ingress: Ingress, given: CheckContext) -> list[str]:
    if given.found.secrets is None:
        return []
    return once(words for words, key in secrets_named(ingress) if key not in given.found.secrets)


def certificates_named(ingress: Ingress, given: CheckContext) -> Iterator[tuple[str, list[str], Certificate]]:
    """Yield secret, hosts and certificate for each tls entry whose secret was read."""
    for entry in ingress.spec.get("tls") or ():
        held = (given.found.certificates or {}).get((ingress.namespace, entry.get("secretName", "")))
        if held is not None:
            yield entry["secretName"], list(entry.get("hosts") or ()), held


@check
def certificate_not_valid(ingress: Ingress, given: CheckContext) -> list[str]:
    return once(
        f"{name}: {held.fault or 'not valid yet'}"
        for name, _hosts, held in certificates_named(ingress, given)
        if held.fault or (held.not_before and not_valid_yet(held.not_before, given.now))
    )


@check
def certificate_expired(ingress: Ingress, given: CheckContext) -> list[str]:
    return once(
        f"{name} (since {held.not_after:%Y-%m-%d})"
        for name, _hosts, held in certificates_named(ingress, given)
        if held.not_after and held.not_after <= given.now
    )


@check
def certificate_expires(ingress: Ingress, given: CheckContext) -> list[str]:
    return once(
        f"{name} (on {held.not_after:%Y-%m-%d})"
        for name, _hosts, held in certificates_named(ingress, given)
        if held.not_after and given.now < held.not_after <= given.now + given.expiry
    )


@check
def certificate_for_other_hosts(ingress: Ingress, given: CheckContext) -> list[str]:
    return once(
        f"{host}: {name} is for {', '.join(held.names[:NAMED]) or 'no host'}{' and more' * (len(held.names) > NAMED)}"
        for name, hosts, held in certificates_named(ingress, given)
        for host in hosts
        if not held.fault and not held.covers(host)
    )


@check
def host_and_path_twice(ingress: Ingress, given: CheckContext) -> list[str]:
    if ingress.is_canary:
        return []

    def rivals(host: str, path: Object) -> Iterator[Ingress]:
        own = ingress.effect_of(path)
        for effect, alike in given.places[place(ingress, host, path)].items():
            yield from alike if effect != own else ()

    return once(
        f"{host or '*'}{path.get('path', '')}: also {other}"
        for host, path in ingress.paths()
        for other in others(ingress, rivals(host, path))
    )


# --- Audit ------------------------------------------------------------------------------------------------------------


def rules_of(entries: Iterable[Mapping[str, Any]]) -> dict[str, Rule]:
    """Return the rules by name, in the form for reports."""
    return {entry["id"]: Rule(**{**entry, "kinds": tuple(entry["kinds"])}) for entry in entries}


def check_context(
    found: Found,
    annotations: Mapping[str, Any],
    now: datetime,
    *,
    expiry_days: int = 21,
    allow_snippets: bool = False,
    allow_cross_namespace: bool = False,
    in_front: str = "unknown",
    destination: str = TO_TRAEFIK,
    configured_options: Collection[str] = (),
    controllers: Collection[str] = (INGRESS_NGINX,),
) -> CheckContext:
    """Return the context for all checks. Raises AuditError for options that the audit does not know."""
    unknown = [
        name
        for name in configured_options
        if name not in annotations["options"] and name not in annotations["defaults"]
    ]
    if unknown:
        raise AuditError(
            f"Configured options that the audit does not know: {', '.join(unknown)}. Remove them, or correct the "
            "spelling; docs/ingress-annotations.md lists all options of ingress-nginx that it checks"
        )
    listed = [ingress_of(thing, found.classes, found.instances) for thing in found.ingresses]
    expiry = timedelta(days=expiry_days)
    given = CheckContext(
        found,
        listed,
        annotations,
        now,
        expiry,
        allow_snippets,
        allow_cross_namespace,
        in_front,
        configured_options=configured_options,
        controllers=controllers,
    )
    return moved_to(destination, replace(given, path_findings=path_findings(given)))


def moved_to(destination: str, given: CheckContext) -> CheckContext:
    """Return the same context for a migration to another controller."""
    found = replace(given, destination=destination, answers={})
    return replace(found, answers=answered_otherwise(found)) if destination == TO_TRAEFIK else found


@dataclass
class IngressAudit(Audit):
    """An audit that also has the findings that concern all Ingresses of a controller, by its name."""

    for_all: dict[str, list[Finding]] = field(default_factory=dict)


def evaluate(
    given: CheckContext, rules: Mapping[str, Rule], namespaces: Iterable[str] = ()
) -> tuple[IngressAudit, list[Object]]:
    """Return the findings, and a row for each Ingress.

    namespaces: patterns for the namespaces to include, by default all.
    """
    patterns = list(namespaces)
    skipped = {rule: Skipped(reason) for rule, reason in given.found.skipped.items() if rule in rules}
    audit = IngressAudit(checked={rule: 0 for rule in rules if rule not in skipped}, skipped=skipped)
    rows = []

    def note(rule: str, kind: str, namespace: str, name: str, parts: list[str]) -> None:
        if rule in given.found.skipped:
            return
        reason, keys = given.found.skipped_for.get(rule, ("", ()))
        if (namespace, name) in keys and (not parts or rule not in CERTIFICATE_RULES):
            audit.skip(rule, reason, kind, namespace, name)
            return
        audit.checked[rule] += 1
        if parts:
            audit.findings.append(Finding(rule, rules[rule].severity, kind, namespace, name, parts))

    defaults = default_classes(given.found.classes)
    for name in sorted(set(given.found.classes) - given.found.assumed_classes):
        rest = [other for other in defaults if other != name]
        beside = [f"in addition to {', '.join(rest)}"] if name in defaults and rest else []
        note("class-defaults", "IngressClass", "", name, beside)
        named = str((given.found.classes[name].get("spec") or {}).get("controller", ""))
        if given.destination == TO_TRAEFIK:
            second = any(item.class_name == name and item.controller == "ingress-nginx" for item in given.ingresses)
            other = [named] if second and named not in given.controllers else []
            note("class-of-second-instance", "IngressClass", "", name, other)
    for running in given.found.instances:
        if running.config_map and given.destination == TO_TRAEFIK:
            for rule, protects in (("option-protects", True), ("option-differs", False)):
                note(rule, "ConfigMap", *running.config_map, annotation_checks.options_of(running, given, protects))
        if given.destination == TO_TRAEFIK:
            settled = {*running.options, *given.configured_options}
            own = [words for name, words in given.annotations["defaults"].items() if name not in settled]
            note("defaults-differ", running.kind, running.namespace, running.name, own)
        note("ingress-nginx-runs", running.kind, running.namespace, running.name, [f"version {running.version}"])
    audit.for_all = findings_for_all(audit.findings, given)
    for ingress in given.ingresses:
        if patterns and not any(fnmatchcase(ingress.namespace, pattern) for pattern in patterns):
            continue
        before = len(audit.findings)
        for rule, function in CHECKS.items():
            note(rule, "Ingress", ingress.namespace, ingress.name, function(ingress, given))
        rows.append(row_of(ingress, given, audit.findings[before:], audit.for_all[ingress.served_by]))
    audit.findings.sort(key=lambda item: (SEVERITIES.index(item.severity), item.rule, item.namespace, item.name))
    rows.sort(key=lambda row: (row["namespace"], row["name"]))
    return audit, rows


def findings_for_all(findings: Iterable[Finding], given: CheckContext) -> dict[str, list[Finding]]:
    """Return the findings that concern all Ingresses of a controller, by the name of the controller."""
    objects: dict[str, set[tuple[str, str, str]]] = {ingress.served_by: set() for ingress in given.ingresses}
    for name, thing in given.found.classes.items():
        named = str((thing.get("spec") or {}).get("controller", ""))
        objects.setdefault(named, set()).add(("IngressClass", "", name))
    for running in given.found.instances:
        own = objects.setdefault(running.controller, set())
        own.add((running.kind, running.namespace, running.name))
        if running.config_map:
            own.add(("ConfigMap", *running.config_map))
    listed = [finding for finding in findings if finding.rule in FOR_ALL]
    return {name: [finding for finding in listed if finding.object[1:] in own] for name, own in objects.items()}


def row_of(ingress: Ingress, given: CheckContext, own: Iterable[Finding], shared: Iterable[Finding]) -> Object:
    """Return an Ingress as a row for the list of all Ingresses.

    own: its findings. shared: those for all Ingresses of its controller. The severe ones count for its verdict, the
    others are only named once, because nearly every cluster has some.
    """
    by_support: dict[str, list[str]] = {}
    for name, meaning in annotation_checks.meanings(ingress, given).items():
        by_support.setdefault(meaning.support, []).append(name)
    findings = [*own, *breaches(shared, "high")]
    severities = {finding.severity for finding in findings}
    changes = changes_for(ingress, given)
    verdict = READY if not severities else CHECK if severities == {"low"} else CHANGE
    return {
        "namespace": ingress.namespace,
        "name": ingress.name,
        "class": ingress.class_name,
        "controller": ingress.controller,
        "hosts": ingress.hosts,
        "verdict": verdict,
        "annotations": dict(sorted(by_support.items())),
        "findings": once(finding.rule for finding in findings),
        "diff": diff_of(changes),
        "corrections": [command_for(change) for change in changes],
    }


def side_by_side(by_destination: Mapping[str, list[Object]]) -> list[Object]:
    """Return the rows for the first destination, each with the verdicts and findings for all of them."""
    judged = {
        name: {(row["namespace"], row["name"]): {key: row[key] for key in ("verdict", "findings")} for row in rows}
        for name, rows in by_destination.items()
    }
    return [
        {**row, "destinations": {name: rows[row["namespace"], row["name"]] for name, rows in judged.items()}}
        for row in next(iter(by_destination.values()))
    ]


def summary_of(
    rows: Iterable[Mapping[str, Any]], instances: Iterable[Instance], findings: Iterable[Finding] = ()
) -> Object:
    """Return the number of Ingresses, by outcome and by controller, and what changes for all of them."""
    for_all: dict[str, list[str]] = {}
    for finding in findings:
        if finding.rule in FOR_ALL:
            for_all[finding.rule] = once([*for_all.get(finding.rule, ()), *finding.parts])
    verdicts = dict.fromkeys(VERDICTS, 0)
    by_controller: dict[str, int] = {}
    destinations: dict[str, dict[str, int]] = {}
    for row in rows:
        for name, judged in row.get("destinations", {}).items():
            destinations.setdefault(name, dict.fromkeys(VERDICTS, 0))[judged["verdict"]] += 1
        verdicts[row["verdict"]] += 1
        name = row["controller"] or "unknown"
        by_controller[name] = by_controller.get(name, 0) + 1
    return {
        "ingresses": sum(verdicts.values()),
        **verdicts,
        "destinations": destinations,
        "for_all": for_all,
        "by_controller": dict(sorted(by_controller.items())),
        "ingress_nginx": [f"{item.namespace}/{item.name} {item.version}" for item in instances],
    }


def report_of(
    name: str,
    audit: Audit,
    rules: Mapping[str, Rule],
    rows: list[Object],
    instances: Iterable[Instance] = (),
    kinds: Mapping[str, int] = MappingProxyType({}),
    *,
    now: datetime,
    fail_on: str,
) -> Object:
    """Return everything for a report about Ingresses. kinds: the number of other objects that were read."""
    looked_at = {"Ingress": len(rows), **kinds}
    report = reports.report_of(audit, rules, cluster=name, now=now, looked_at=looked_at, fail_on=fail_on)
    return {**report, "ingresses": rows, "moves": summary_of(rows, instances, audit.findings)}


def by_namespace(
    audit: IngressAudit, rows: Iterable[Object], given: CheckContext
) -> Iterator[tuple[str, Audit, list[Object]]]:
    """Yield each namespace with the rows of its Ingresses, their findings, and those about their controllers."""
    listed: dict[str, list[Object]] = {}
    findings: dict[str, list[Finding]] = {}
    controllers: dict[str, set[str]] = {}
    for row in rows:
        listed.setdefault(row["namespace"], []).append(row)
    for finding in audit.findings:
        if finding.kind == "Ingress":
            findings.setdefault(finding.namespace, []).append(finding)
    for ingress in given.ingresses:
        controllers.setdefault(ingress.namespace, set()).add(ingress.served_by)
    unchecked: dict[tuple[str, str], list[str]] = {}
    for rule, entry in audit.skipped.items():
        for name in entry.objects:
            unchecked.setdefault((rule, name.partition("/")[0]), []).append(name)
    for namespace, own in listed.items():
        rules = [rule for rule in (*CHECKS, *FOR_ALL) if rule in audit.checked]
        checked = {rule: len(own) if rule in CHECKS else audit.checked[rule] for rule in rules}
        # A page names no Ingresses of other teams.
        skipped = {
            rule: Skipped(entry.reason, names)
            for rule, entry in audit.skipped.items()
            if (names := unchecked.get((rule, f"Ingress {namespace}"), [])) or not entry.objects
        }
        about = [finding for name in sorted(controllers[namespace]) for finding in audit.for_all[name]]
        yield namespace, Audit([*about, *findings.get(namespace, [])], checked=checked, skipped=skipped), own


def service_kept(thing: Mapping[str, Any]) -> Object:
    """Return what is needed from a Service: its ports by number and by name, and what Traefik reads."""
    ports = thing["spec"].get("ports") or ()
    names: list[Any] = [port["port"] for port in ports]
    names += [port["name"] for port in ports if port.get("name")]
    return {
        "external": thing["spec"].get("type") == "ExternalName",
        "headless": thing["spec"].get("clusterIP") == "None",
        "ports": names,
        "notes": notes_of(thing["metadata"].get("annotations") or {}),
    }
