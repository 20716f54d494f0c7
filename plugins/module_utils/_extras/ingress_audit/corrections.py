# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Changes to an Ingress, or additional objects, that keep everything the same for clients after the migration.

None of them has an effect while ingress-nginx serves the Ingress.
"""

from __future__ import annotations

import difflib
import json
import re
from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import Any

from ..._kubernetes.metadata import CLASS_ANNOTATION
from .address_lists import all_but
from .annotation_checks import filled, meanings, redirected_first, switches_misread
from .f5_limits import works_with_f5
from .objects import NGINX, TO_F5, CheckContext, Ingress, Object, controller_of
from .routes import Site
from .shared_hosts import host_taken, plain_http_served, redirects_lost, session_cookie_shared, site_of

try:
    import yaml

    # Much faster, if PyYAML was built with it.
    Dumper: Any = getattr(yaml, "CSafeDumper", yaml.SafeDumper)
except ImportError:
    pass

# The annotation that kubectl writes describes the original Ingress.
LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
# How the table for F5's controller names the annotations to write.
OWN_ANNOTATION = re.compile(r'(nginx\.org/[a-z-]+): "([^"]*)"')
# Address lists, and their fields in a Policy for F5's controller.
POLICIES = {"allowlist-source-range": "allow", "whitelist-source-range": "allow", "denylist-source-range": "deny"}
# Lines are not wrapped, so that a diff shows whole values.
WIDTH = 1 << 20
# Linux allows 128 KiB for an argument, and Kubernetes 256 KiB for all annotations. Both leave room for small additions.
LONGEST_ARGUMENT, ALL_ANNOTATIONS = 120 << 10, 250 << 10
LONGEST_NAME = 253
# Valid names of API objects. Names are used in commands and file paths.
NAME = re.compile(r"[a-z0-9]([a-z0-9.-]*[a-z0-9])?")
# Characters with a special meaning for a shell or terminal into which text is pasted.
UNSAFE = re.compile("['!\x7f]")


@dataclass(frozen=True)
class Change:
    """An object before (None for a new one) and after a change."""

    before: Object | None
    after: Object


def changes_for(ingress: Ingress, given: CheckContext) -> list[Change]:
    """Return the changes that preserve an Ingress's behaviour, empty if nothing can be corrected in this way."""
    changes = _changes(ingress, given)
    # One without the others could open what they protect.
    return changes if all(map(_fits, changes)) else []


def _fits(change: Change) -> bool:
    """Return whether a shell and the API accept a change. kubectl apply copies a new object into an annotation."""
    metadata = change.after["metadata"]
    size = len(json.dumps(metadata.get("annotations", {})))
    if change.before is None:
        return size + len(json.dumps(change.after)) <= ALL_ANNOTATIONS and len(metadata["name"]) <= LONGEST_NAME
    return size <= ALL_ANNOTATIONS and len(command_for(change)) < 128 << 10


def _changes(ingress: Ingress, given: CheckContext) -> list[Change]:
    if not ingress.moves or not all(NAME.fullmatch(name) for name in ingress.key):
        return []
    if given.destination == TO_F5:
        return [Change(None, thing) for thing in for_f5(ingress, given)]
    annotations = {key: value for key, value in ingress.annotations.items() if key != LAST_APPLIED}
    corrected = {**annotations, **annotations_for(ingress, given)}
    changes = []
    if corrected != annotations:
        changes.append(Change(_ingress(ingress, annotations), _ingress(ingress, corrected)))
    cures = [item.cure for item in given.answers.get(ingress.key, ()) if item.cure]
    return changes + [Change(None, manifest(cure, ingress, corrected)) for cure in cures + root_paths(ingress, given)]


def _ingress(like: Ingress, annotations: dict[str, str], name: str = "", **spec: Any) -> Object:
    """Return a copy of an Ingress with other annotations."""
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": {
            "name": name or like.name,
            "namespace": like.namespace,
            "annotations": dict(sorted(annotations.items())),
        },
        "spec": {**like.spec, **spec},
    }


def diff_of(changes: Iterable[Change]) -> str:
    """Return changes as a diff for patch and git apply, with files named NAMESPACE/NAME.yaml."""
    lines: list[str] = []
    for change in changes:
        metadata = change.after["metadata"]
        kind = "" if change.after["kind"] == "Ingress" else f"-{change.after['kind'].lower()}"
        name = f"{metadata['namespace']}/{metadata['name']}{kind}.yaml"
        before = _yaml_lines(change.before) if change.before else []
        origin = f"a/{name}" if change.before else "/dev/null"
        lines += difflib.unified_diff(before, _yaml_lines(change.after), origin, f"b/{name}")
    return "".join(lines)


def _yaml_lines(thing: Object) -> list[str]:
    """Return an object as YAML. Non-ASCII characters are escaped, so that no text can imitate another."""
    return str(yaml.dump(thing, Dumper=Dumper, sort_keys=False, width=WIDTH)).splitlines(keepends=True)


def command_for(change: Change) -> str:
    """Return the command that makes a change in the cluster. It is safe to paste, whatever texts the cluster
    contains."""
    metadata = change.after["metadata"]
    if change.before is None:
        # No line can end the here-document early, because JSON has no line breaks in texts.
        return f"kubectl apply -f - <<'EOF'\n{_pasted(change.after, indent=1)}\nEOF"
    old = change.before["metadata"]["annotations"]
    new = {key: value for key, value in metadata["annotations"].items() if old.get(key) != value}
    patch = _pasted({"metadata": {"annotations": new}})
    return f"kubectl -n {metadata['namespace']} patch ingress {metadata['name']} --type merge -p '{patch}'"


def _pasted(thing: Object, indent: int | None = None) -> str:
    return UNSAFE.sub(lambda found: f"\\u{ord(found[0]):04x}", json.dumps(thing, indent=indent))


# --- F5's NGINX Ingress Controller ------------------------------------------------------------------------------------


def for_f5(ingress: Ingress, given: CheckContext) -> list[Object]:
    """Return a second Ingress for F5's controller, with the Policy that it needs.

    Empty if the cluster has no IngressClass for it, or if something in the Ingress cannot be expressed.
    """
    if ingress.is_canary or host_taken(ingress, given):
        return []
    classes = [name for name, thing in given.found.classes.items() if controller_of(thing) == "f5-nginx"]
    class_name = next(filter(NAME.fullmatch, classes), "")
    name = f"{ingress.name}-{class_name}"
    # The API refuses new Ingresses that name their class twice.
    left = (ingress.prefix, LAST_APPLIED, CLASS_ANNOTATION)
    annotations = {key: value for key, value in ingress.annotations.items() if not key.startswith(left)}
    access: dict[str, list[str]] = {}
    for asked, meaning in meanings(ingress, given).items():
        if meaning.support in ("unneeded", "unknown"):
            continue
        if asked in POLICIES:
            listed = [network.strip() for network in ingress.nginx[asked].split(",") if network.strip()]
            access.setdefault(POLICIES[asked], []).extend(listed)
        else:
            own = _own_annotations(given.annotations["f5"].get(asked, ""), ingress, ingress.nginx[asked].strip())
            # Such as two rate limits.
            if not own or any(annotations.get(key, value) != value for key, value in own.items()):
                return []
            annotations.update(own)
    # A Policy can either allow or deny.
    if not class_name or len(access) > 1 or not works_with_f5(ingress, annotations):
        return []
    things = []
    if access:
        annotations["nginx.org/policies"] = name
        things.append(
            {
                "apiVersion": "k8s.nginx.org/v1",
                "kind": "Policy",
                "metadata": {"name": name, "namespace": ingress.namespace},
                "spec": {"ingressClassName": class_name, "accessControl": access},
            }
        )
    return [*things, _ingress(ingress, annotations, name, ingressClassName=class_name)]


def _own_annotations(row: str, ingress: Ingress, value: str) -> dict[str, str]:
    """Return the annotations in a table row for F5's controller, empty if the row needs more than annotations."""
    services = {backend["name"] for backend in ingress.backends()}
    own = [OWN_ANNOTATION.fullmatch(part) for part in row.split(" with ")]
    if not all(own) or ("{service}" in row and len(services) != 1):
        return {}
    return {match[1]: filled(match[2], min(services, default=""), value) for match in own if match}


# --- Traefik ----------------------------------------------------------------------------------------------------------


def annotations_for(ingress: Ingress, given: CheckContext) -> dict[str, str]:
    """Return the annotations that preserve an Ingress's behaviour."""
    found = dict.fromkeys(switches_misread(ingress, given), "true")
    for meaning in meanings(ingress, given).values():
        found.update(meaning.correct)
    denied = ingress.nginx.get("denylist-source-range", "")
    if denied and not any(ingress.nginx.get(f"{word}list-source-range") for word in ("allow", "white")):
        others = all_but(denied, LONGEST_ARGUMENT - len(json.dumps([ingress.annotations, ingress.spec])))
        found.update({"allowlist-source-range": others} if others else {})
    if redirected_first(ingress):
        found["ssl-redirect"] = "false"
        found.update({"force-ssl-redirect": "false"} if ingress.says("force-ssl-redirect") else {})
    if plain_http_served(ingress, given):
        found["force-ssl-redirect"] = "true"
    paths = {path.get("path") or "/" for _host, path in ingress.paths()}
    if session_cookie_shared(ingress, given) and len(paths) == 1 and not ingress.says("use-regex"):
        found["session-cookie-path"] = paths.pop()
    if ingress.prefix != NGINX:
        return {**{NGINX + name: value for name, value in ingress.nginx.items()}, **_prefixed(found, NGINX)}
    return _prefixed(found, NGINX)


def _prefixed(annotations: dict[str, str], prefix: str) -> dict[str, str]:
    return {prefix + name: value for name, value in sorted(annotations.items())}


def manifest(cure: Site, like: Ingress, annotations: dict[str, str]) -> Object:
    """Return an Ingress with one path that is otherwise like the one whose requests it keeps."""
    (path,) = cure.paths
    backend = like.by_service.get(path.service, like.spec.get("defaultBackend"))
    one = {"path": path.path, "pathType": "Exact" if path.exact else "Prefix", "backend": backend}
    if cure.aliases:
        annotations = {**annotations, f"{like.prefix}server-alias": ",".join(cure.aliases)}
    thing = _ingress(like, annotations, cure.key[1], rules=[{"host": path.host, "http": {"paths": [one]}}])
    thing["spec"].pop("defaultBackend", None)
    if path.host in like.tls_by_host:
        thing["spec"]["tls"] = [{**like.tls_by_host[path.host], "hosts": [path.host]}]
    return thing


def root_paths(ingress: Ingress, given: CheckContext) -> list[Site]:
    """Return additional Ingresses for what an Ingress redirects today without a path for it.

    None on hosts with expressions, where / matches everything, or with client certificates.
    """
    lost = redirects_lost(ingress, given)
    services = {item.host: item.service for item in reversed(site_of(ingress, given).paths)} if lost else {}
    return [
        Site((ingress.namespace, f"{ingress.name}-root-{number}"), (replace(path, service=services[path.host]),))
        for number, (path, _target) in enumerate(lost, 1)
        for there in [given.hosts[ingress.served_by, path.host]]
        if path.host in services and not there.is_expressive and not there.asks_for_certificates
    ]
