# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What Traefik does with the annotations and paths of an Ingress, according to plugins/data/ingress-annotations.yml."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Container, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from .address_lists import are_apart
from .objects import (
    F5,
    NGINX,
    SHORT_BOOLEANS,
    TO_F5,
    TO_TRAEFIK,
    TRAEFIK,
    CheckContext,
    Ingress,
    Instance,
    check,
    check_for,
    once,
    place,
)
from .path_patterns import TooCostlyError, compiled, examples, not_in_go
from .snippets import SnippetFault, faults_in, unknown_variables

# What Traefik's provider for ingress-nginx accepts in a path whose type is not ImplementationSpecific.
STRICT_PATH = re.compile(r"/[A-Za-z0-9._\-/]*")
# A variable other than a group of the path. Go reads $1st as a name, NGINX as $1 and text.
NOT_A_GROUP = re.compile(r"\$(?![1-9](?!\w)|\{[1-9]\})")

DENIED = ("denylist-source-range",)
ALLOWED = ("allowlist-source-range", "whitelist-source-range")


@dataclass(frozen=True)
class Meaning:
    """What Traefik does with an annotation of ingress-nginx."""

    # honoured, partly, changed, ignored, snippet, unneeded or unknown
    support: str
    words: str = ""
    protects: bool = False
    # Annotations that restore the previous behaviour.
    correct: Mapping[str, str] = field(default_factory=dict)


def meaning_of(name: str, ingress: Ingress, annotations: Mapping[str, Any]) -> Meaning:
    """Return what Traefik does with an annotation of ingress-nginx on an Ingress."""
    row = annotations["nginx"].get(name)
    if row is None:
        return Meaning("unknown")
    value = ingress.nginx[name].strip()
    if not value or value.lower() in row.get("idle", ()) or (name in DENIED and denied_anyway(ingress)):
        return Meaning("unneeded")
    protects = row.get("protects", False)
    if "only" in row and value.lower() not in row["only"]:
        return Meaning("ignored", f"{value}: {row['instead']}", protects)
    case = next((case for case in row.get("cases", ()) if fits(case["when"], ingress, annotations)), row)
    words = case.get("differs") or case.get("instead", "")
    return Meaning(case["traefik"], words, case.get("protects", protects), case.get("correct", {}))


def denied_anyway(ingress: Ingress) -> bool:
    """Return whether no denied address is among the allowed ones."""
    return are_apart(*(",".join(ingress.nginx.get(name, "") for name in names) for names in (DENIED, ALLOWED)))


def meaning_for_f5(name: str, ingress: Ingress, annotations: Mapping[str, Any]) -> Meaning:
    """Return what F5's controller offers instead of an annotation of ingress-nginx. It reads none of them."""
    row = annotations["nginx"].get(name)
    if row is None:
        return Meaning("unknown")
    value, own = ingress.nginx[name].strip(), annotations["f5"].get(name, "")
    if not value or value.lower() in row.get("idle", ()) or (row["traefik"] == "unneeded" and not own):
        return Meaning("unneeded")
    service = next((backend["name"] for backend in ingress.backends()), "")
    words = filled(own, service, value) or "F5's controller has no equivalent"
    return Meaning("ignored", words, row.get("protects", False))


def filled(text: str, service: str, value: str) -> str:
    """Return a text of the table for F5's controller without its placeholders."""
    burst = str(5 * int(value)) if re.fullmatch(r"[0-9]{1,9}", value) else ""
    return text.replace("{service}", service).replace("{burst}", burst).replace("{}", value)


def fits(when: Mapping[str, Any], ingress: Ingress, annotations: Mapping[str, Any]) -> bool:
    """Return whether annotations have the values that a case requires."""
    given = {**ingress.nginx, "tls": "true" if ingress.spec.get("tls") else ""}
    return all(_matches(given.get(name, "").strip(), wanted, annotations) for name, wanted in when.items())


def _matches(value: str, wanted: Any, annotations: Mapping[str, Any]) -> bool:
    """Return whether a value is one that a case names, or has what the case describes."""
    if not isinstance(wanted, Mapping):
        return value.lower() in wanted
    if "has" in wanted:
        return wanted["has"] in value.lower()
    if "not" in wanted:
        return value.lower() not in wanted["not"]
    if "variable_besides_groups" in wanted:
        return bool(NOT_A_GROUP.search(value))
    return bool(unknown_variables(value, [*annotations["variables"], *wanted["variable_besides"]]))


def meanings(ingress: Ingress, given: CheckContext) -> dict[str, Meaning]:
    """Return what Traefik does with each annotation of ingress-nginx on an Ingress that would migrate."""
    if not ingress.moves:
        return {}
    judge = meaning_for_f5 if given.destination == TO_F5 else meaning_of
    return {name: judge(name, ingress, given.annotations) for name in sorted(ingress.nginx)}


def _parts(ingress: Ingress, given: CheckContext, support: Container[str], protects: bool) -> list[str]:
    return [
        f"{name} ({meaning.words})"
        for name, meaning in meanings(ingress, given).items()
        if meaning.support in support and meaning.protects == protects
    ]


@check
def protection_lost(ingress: Ingress, given: CheckContext) -> list[str]:
    # Unless snippets are allowed, Traefik does not serve the Ingress at all.
    snippets = _snippet_faults(ingress, given) if given.allow_snippets else {}
    lost = once(f"{name} ({fault.words})" for name, faults in snippets.items() for fault in faults if fault.protects)
    return _parts(ingress, given, ("ignored", "partly", "changed"), True) + lost


@check_for(TO_TRAEFIK)
def annotation_changed(ingress: Ingress, given: CheckContext) -> list[str]:
    switches = [f'{name} (Traefik reads its value as false; write "true")' for name in switches_misread(ingress, given)]
    return _parts(ingress, given, ("changed",), False) + switches + _rewrites(ingress) + _redirects(ingress, given)


def switches_misread(ingress: Ingress, given: CheckContext) -> list[str]:
    """Return the switches that are on for ingress-nginx and off for Traefik, which only knows the word true."""
    return [
        name
        for name, meaning in meanings(ingress, given).items()
        if meaning.support not in ("ignored", "unneeded", "unknown")
        and ingress.says(name)
        and ingress.annotations[ingress.prefix + name] in SHORT_BOOLEANS
    ]


@check
def annotation_ignored(ingress: Ingress, given: CheckContext) -> list[str]:
    return _parts(ingress, given, ("ignored",), False)


@check
def annotation_differs(ingress: Ingress, given: CheckContext) -> list[str]:
    parts = _parts(ingress, given, ("partly",), False)
    if given.destination == TO_TRAEFIK and redirected_first(ingress):
        parts.append("ssl-redirect (clients are redirected to HTTPS before they are redirected to the new address)")
    return parts


@check_for(TO_TRAEFIK)
def client_address_hidden(ingress: Ingress, given: CheckContext) -> list[str]:
    return _by_address(ingress, given) if given.in_front == "proxy" else []


@check_for(TO_TRAEFIK)
def client_address_unsure(ingress: Ingress, given: CheckContext) -> list[str]:
    return _by_address(ingress, given) if given.in_front == "unknown" else []


def _by_address(ingress: Ingress, given: CheckContext) -> list[str]:
    """Return the annotations that depend on the address from which a connection comes."""
    return [
        name
        for name, meaning in meanings(ingress, given).items()
        if name in given.annotations["by_address"] and meaning.support in ("honoured", "partly")
    ]


def redirected_first(ingress: Ingress) -> bool:
    """Return whether Traefik redirects to HTTPS what ingress-nginx redirects to another address at once."""
    wanted = ingress.spec.get("tls") and ingress.nginx.get("ssl-redirect", "true").strip().lower() != "false"
    return bool(ingress.moves and ingress.redirect and (wanted or ingress.says("force-ssl-redirect")))


def _rewrites(ingress: Ingress) -> list[str]:
    """Return the paths where Traefik keeps a rest of the path that ingress-nginx removes with a rewrite."""
    target = ingress.nginx.get("rewrite-target", "")
    if not ingress.moves or not target or "://" in target:
        return []
    return once(
        f"rewrite-target {target} (the text after {expression} stays in the path, and // results in "
        f"status 400; write the path as {expression}.* with pathType ImplementationSpecific)"
        for _host, expression in _with_rest(ingress)
        if expression != target
    )


def _redirects(ingress: Ingress, given: CheckContext) -> list[str]:
    """Return the paths where Traefik appends the rest of the path to a redirect: on hosts with expressions."""
    return once(
        f"redirect to {ingress.redirect} (the text after {expression} is appended; write the path as {expression}.* "
        "with pathType ImplementationSpecific)"
        for host, expression in (_with_rest(ingress) if ingress.moves and ingress.redirect else ())
        if given.hosts[ingress.served_by, host].is_expressive
    )


def _with_rest(ingress: Ingress) -> Iterator[tuple[str, str]]:
    """Yield the paths that match a part of longer ones, each with its host."""
    for host, path in ingress.paths():
        expression = path.get("path") or "/"
        if path.get("pathType") != "Exact":
            with contextlib.suppress(TooCostlyError):
                if any(
                    (match := compiled(expression, example).match(example)) and match.end() < len(example)
                    for example in examples(expression)
                ):
                    yield host, expression


@check_for(TO_TRAEFIK)
def annotation_prefix(ingress: Ingress, _given: CheckContext) -> list[str]:
    """Annotations that this ingress-nginx reads and Traefik does not, and the other way round."""
    if ingress.prefix == NGINX:
        return []
    unread = [f"{ingress.prefix}{name} (Traefik reads {NGINX}{name})" for name in sorted(ingress.nginx)]
    return unread + [
        f"{key} (ingress-nginx does not read it here, Traefik would)"
        for key in sorted(ingress.annotations)
        if key.startswith(NGINX) and key[len(NGINX) :] not in ingress.nginx
    ]


@check_for(TO_F5)
def class_to_change(ingress: Ingress, _given: CheckContext) -> list[str]:
    return [ingress.class_name or "no class"]


@check
def annotation_unknown(ingress: Ingress, given: CheckContext) -> list[str]:
    unknown = [
        ingress.prefix + name for name, meaning in meanings(ingress, given).items() if meaning.support == "unknown"
    ]
    if ingress.controller == "traefik":
        unknown += [
            key
            for key in sorted(ingress.annotations)
            if key.startswith(TRAEFIK) and not is_of_traefik(key[len(TRAEFIK) :], given.annotations)
        ]
    return unknown


def is_of_traefik(name: str, annotations: Mapping[str, Any]) -> bool:
    """Return whether Traefik has an annotation of its own with this name for Ingresses."""
    return any(
        name.startswith(known) if known.endswith(".") else name == known for known in annotations["traefik_ingress"]
    )


@check
def annotation_of_another_controller(ingress: Ingress, _given: CheckContext) -> list[str]:
    foreign: tuple[str, ...] = ()
    if ingress.controller == "traefik":
        foreign = (NGINX, *F5)
    elif ingress.controller == "f5-nginx":
        foreign = (NGINX, TRAEFIK)
    elif ingress.moves:
        foreign = (TRAEFIK, *F5)
    return sorted(key for key in ingress.annotations if key.startswith(foreign)) if foreign else []


@check
def annotation_of_f5(ingress: Ingress, _given: CheckContext) -> list[str]:
    return sorted(key for key in ingress.annotations if ingress.controller == "f5-nginx" and key.startswith(F5))


@check
def snippet(ingress: Ingress, given: CheckContext) -> list[str]:
    parts = [
        f"{name} ({'; '.join(once(fault.words for fault in faults)) or 'no known difference in Traefik'})"
        for name, faults in _snippet_faults(ingress, given).items()
    ]
    parts += [
        key for key in sorted(ingress.annotations) if key.startswith(F5) and key.endswith(("-snippets", "-snippet"))
    ]
    return parts


def _snippet_faults(ingress: Ingress, given: CheckContext) -> dict[str, list[SnippetFault]]:
    """Return what Traefik would do differently with each snippet of an Ingress, if snippets are allowed."""
    known = given.annotations["snippet_directives"], given.annotations["variables"]
    return {
        name: faults_in(ingress.nginx[name], name == "server-snippet", *known)
        for name, meaning in meanings(ingress, given).items()
        if meaning.support == "snippet"
    }


@check_for(TO_TRAEFIK)
def left_out(ingress: Ingress, given: CheckContext) -> list[str]:
    """Return why Traefik's provider skips an Ingress, or one of its paths."""
    if not ingress.moves:
        return []
    parts = skipped(ingress, given) + _canary_faults(ingress, given)
    if ingress.says("use-regex") or ingress.nginx.get("rewrite-target"):
        parts += [
            f"path {path['path']}: Traefik cannot compile {missing}, so the route is missing"
            for _host, path in ingress.paths()
            if (missing := not_in_go(path.get("path") or ""))
        ]
    return once(parts)


def skipped(ingress: Ingress, given: CheckContext) -> list[str]:
    """Return why Traefik's provider skips a whole Ingress, in the order in which it checks."""
    parts = []
    snippets = [name for name, meaning in meanings(ingress, given).items() if meaning.support == "snippet"]
    if snippets and not given.allow_snippets:
        parts.append(f"{', '.join(snippets)}: the provider does not allow snippets")
    parts += [
        f"path {path['path']}: regular expressions do not work with pathType {path['pathType']}; use "
        "ImplementationSpecific"
        for _host, path in ingress.paths()
        if path.get("path")
        and path.get("pathType") != "ImplementationSpecific"
        and not STRICT_PATH.fullmatch(path["path"])
    ]
    for annotation, relation in _secret_annotations(ingress):
        parts += _secret_faults(annotation, relation, ingress, given)
    if "auth-type" in ingress.nginx and ingress.nginx["auth-type"] not in ("basic", "digest"):
        parts.append(f"auth-type {ingress.nginx['auth-type']}: must be basic or digest")
    return parts


def _canary_faults(ingress: Ingress, given: CheckContext) -> list[str]:
    if not ingress.is_canary:
        return []
    return [
        f"{host or '*'}{path.get('path', '')}: a canary without a main Ingress in its namespace"
        for host, path in ingress.paths()
        if not any(effect[0] == ingress.namespace for effect in given.places.get(place(ingress, host, path), ()))
    ]


def _secret_annotations(ingress: Ingress) -> Iterator[tuple[str, bool]]:
    """Yield the annotations that name required secrets, and whether they must include the namespace."""
    if "auth-type" in ingress.nginx:
        yield "auth-secret", False
    if "auth-tls-secret" in ingress.nginx:
        yield "auth-tls-secret", True
    if ingress.nginx.get("backend-protocol", "").upper() in ("HTTPS", "GRPCS") and ingress.nginx.get(
        "proxy-ssl-secret"
    ):
        yield "proxy-ssl-secret", True


def _secret_faults(annotation: str, with_namespace: bool, ingress: Ingress, given: CheckContext) -> list[str]:
    value = ingress.nginx.get(annotation, "")
    first, slash, second = value.partition("/")
    if not value or (with_namespace and not (first and second)) or "/" in second:
        return [f"{annotation} {value!r}: must be {'namespace/name' if with_namespace else 'the name of a secret'}"]
    key = (first, second) if slash else (ingress.namespace, first)
    if key[0] != ingress.namespace and not given.allow_cross_namespace:
        return [f"{annotation} {value}: the provider does not allow secrets of other namespaces"]
    if given.found.secrets is not None and key not in given.found.secrets:
        return [f"{annotation} {value}: the secret does not exist"]
    return []


def options_of(instance: Instance, given: CheckContext, protects: bool) -> list[str]:
    """Return the options of an ingress-nginx that are set differently in Traefik."""
    return [
        f"{name} ({row['instead']})"
        for name, row in given.annotations["options"].items()
        if row.get("protects", False) == protects
        and name not in given.configured_options
        and (value := instance.options.get(name, "").strip().lower())
        and value not in row.get("idle", ())
    ]
