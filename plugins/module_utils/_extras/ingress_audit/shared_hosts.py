# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Changes for an Ingress that other Ingresses cause: ingress-nginx creates a server for each host, Traefik a route for
each path.

Each of these was tested with a running Traefik: tests/integration/api/ingress_audit/test_moved_ingresses.py.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from .annotation_checks import skipped
from .differences import Difference, answer_words, differences
from .objects import TO_F5, TO_TRAEFIK, CheckContext, Ingress, Key, check_for, once, others, route_name
from .routes import Path, Site


@check_for(TO_TRAEFIK)
def client_certificate_not_asked(ingress: Ingress, given: CheckContext) -> list[str]:
    """Traefik has TLS options for each Ingress. If two on a host differ, its default applies to all of them."""
    if not ingress.moves or not ingress.nginx.get("auth-tls-secret"):
        return []
    return once(
        f"{host or '*'}: also {other}"
        for host in ingress.hosts
        for other in others(ingress, given.hosts[ingress.served_by, host].main)
    )


@check_for(TO_TRAEFIK)
def plain_http_served(ingress: Ingress, given: CheckContext) -> list[str]:
    """ingress-nginx redirects a whole host that has a certificate, Traefik only Ingresses that name one themselves."""
    if not ingress.moves or ingress.is_canary or ingress.spec.get("tls") or ingress.says("force-ssl-redirect"):
        return []
    # Redirects to other addresses come first.
    if ingress.redirect:
        return []
    if ingress.nginx.get("ssl-redirect", "true").strip().lower() == "false":
        return []
    return once(
        f"{host}: its certificate comes from {other}"
        for host in ingress.hosts
        for other in others(ingress, given.hosts[ingress.served_by, host].with_certificate)
        if host
    )


@check_for(TO_TRAEFIK)
def redirects_fewer_requests(ingress: Ingress, given: CheckContext) -> list[str]:
    """ingress-nginx redirects also requests for paths that no Ingress has, Traefik only those of the Ingress."""
    return [
        f"{path.host}{path.path if path.exact else ', all other paths'}: today redirected to {target}, then not"
        for path, target in redirects_lost(ingress, given)
    ]


def redirects_lost(ingress: Ingress, given: CheckContext) -> list[tuple[Path, str]]:
    """Return what an Ingress redirects today without a path for it, each with the target.

    app-root counts for the server of the host, and the first Ingress of a host configures what no other path matches.
    """
    found = []
    root = ingress.nginx.get("app-root", "")
    for host in ingress.hosts if (root or ingress.redirect) and not ingress.is_canary else ():
        there = given.hosts[ingress.served_by, host]
        roots = there.roots
        if root and not any(other.nginx.get("app-root") == root for other, _path in roots):
            found.append((Path(host, "/", True, ingress.key, ""), root))
        is_first = there.first is ingress and host and not ingress.spec.get("defaultBackend")
        if ingress.redirect and is_first and all(path.get("pathType") == "Exact" for _other, path in roots):
            found.append((Path(host, "/", False, ingress.key, ""), ingress.redirect))
    return found


@check_for(TO_TRAEFIK)
def slash_not_appended(ingress: Ingress, given: CheckContext) -> list[str]:
    """NGINX redirects /docs to the path /docs/, unless another path takes it. Traefik sends it to the application."""
    parts = []
    for host, path in () if ingress.is_canary else ingress.paths():
        without = (path.get("path") or "/")[:-1]
        there = given.hosts[ingress.served_by, host]
        if (
            without
            and path["path"].endswith("/")
            and path.get("pathType") != "Exact"
            and not there.is_expressive
            and without not in there.paths
        ):
            parts.append(f"{host}{without}")
    return once(parts)


@check_for(TO_TRAEFIK)
def session_cookie_shared(ingress: Ingress, given: CheckContext) -> list[str]:
    """ingress-nginx limits a session cookie to the path of its Ingress, Traefik sets it for the whole host."""
    if not ingress.moves or ingress.nginx.get("affinity") != "cookie":
        return []
    return once(
        f"{host or '*'}: {ingress.cookie[0]}, also set by {other}"
        for host in ingress.hosts
        for other in others(ingress, given.hosts[ingress.served_by, host].by_cookie.get(ingress.cookie, ()))
    )


@check_for(TO_TRAEFIK)
def name_taken(ingress: Ingress, given: CheckContext) -> list[str]:
    """Two Ingresses whose namespace and name are the same when joined with a hyphen: Traefik serves only one of
    them."""
    if not ingress.moves:
        return []
    return [
        f"{other[0]}/{other[1]} also becomes {route_name(other)}"
        for other in given.names.get(route_name(ingress.key), ())
        if other != ingress.key
    ]


@check_for(TO_F5)
def host_taken(ingress: Ingress, given: CheckContext) -> list[str]:
    """F5's controller assigns a host to the oldest Ingress, and only records an event on the others."""
    return once(
        f"{host or '*'}: also {other}"
        for host in ingress.hosts
        for other in others(ingress, given.hosts[ingress.served_by, host].unmerged)
    )


# --- Who answers ------------------------------------------------------------------------------------------------------


def site_of(ingress: Ingress, given: CheckContext) -> Site:
    """Return what matters about an Ingress for the question who answers a request."""
    service = ingress.service_of
    paths = tuple(
        Path(
            host.lower(), path.get("path") or "", path.get("pathType") == "Exact", ingress.key, service(path["backend"])
        )
        for host, path in ingress.paths()
        if service(path["backend"])
    )
    default = service(ingress.spec.get("defaultBackend") or {})
    return Site(
        ingress.key,
        paths,
        Path("", "", False, ingress.key, default) if default else None,
        tuple(name.strip().lower() for name in ingress.nginx.get("server-alias", "").split(",") if name.strip()),
        ingress.says("use-regex"),
        ingress.nginx.get("rewrite-target", ""),
        ingress.created,
        bool(skipped(ingress, given)),
    )


def answered_otherwise(given: CheckContext) -> dict[Key, list[Difference]]:
    """Return the requests that another Ingress answers after the migration, by the Ingress that answers today.

    Requests that nobody answers today are listed under the future Ingress.
    """
    by_controller: dict[str, list[Ingress]] = {}
    for ingress in given.ingresses:
        if ingress.moves and not ingress.is_canary:
            by_controller.setdefault(ingress.served_by, []).append(ingress)
    found: dict[Key, list[Difference]] = {}
    for group in by_controller.values():
        asks = {ingress.key: ingress.asks for ingress in group}
        # A second Ingress on such a host would open it to all clients: see client_certificate_not_asked.
        closed = {host for ingress in group if ingress.nginx.get("auth-tls-secret") for host in ingress.hosts}

        def same(one: Key, other: Key, asks: Mapping[Key, object] = asks) -> bool:
            return asks[one] == asks[other]

        for item in differences([site_of(ingress, given) for ingress in group], same):
            kept = replace(item, cure=None) if item.today and item.today.host in closed else item
            found.setdefault(item.today.owner if item.today else item.then[0].owner, []).append(kept)
    return found


@check_for(TO_TRAEFIK)
def answered_by_another(ingress: Ingress, given: CheckContext) -> list[str]:
    return [words_of(item) for item in given.answers.get(ingress.key, ())]


def words_of(item: Difference) -> str:
    """Return a difference as text for reports."""
    then = " or ".join(answer_words(path) for path in item.then) or "404"
    words = f"http://{item.host}{item.path}: today {answer_words(item.today) if item.today else '404'}, then {then}"
    if not item.cure:
        return words
    (path,) = item.cure.paths
    kind = "Exact" if path.exact else "Prefix"
    alias = f" and server-alias {item.cure.aliases[0]}" if item.cure.aliases else ""
    return f"{words}; to keep this, add an Ingress like the first one with only the {kind} path {path.path}{alias}"
