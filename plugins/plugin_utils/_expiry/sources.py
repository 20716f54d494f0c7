# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where the inventory says that certificates are: the TLS ports of a host, and the third parties that it uses."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any
from urllib.parse import urlsplit

from ...module_utils._artifacts.proxies import NONE, Proxy
from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.plain_text import at
from ...module_utils._components.records import records
from ...module_utils._contract.registries import MIRRORS, REGISTRIES, SERVERS
from ...module_utils._host.certificate_survey import in_file, in_text
from .._components.tls_ports import TlsPort

# Returns a variable of the host, or the default that follows its name.
type Variable = Callable[..., Any]
type Endpoint = dict[str, Any]
FURTHER = "certificate_list_endpoints"
OIDC = "plainkube_oidc_providers"


def kubelet_port() -> int:
    """Return the port of the kubelet's API. It has no name in the record, because no template can move it."""
    return int(next(entry["port"] for entry in records()["kubelet"]["ports"] if "from" in entry))


def ports(variable: Variable, of_records: Iterable[TlsPort]) -> Iterator[Endpoint]:
    """Yield the TLS ports of a host, as endpoints of the module certificate_info."""
    kinds, own = variable("cluster_kinds"), variable("plainkube_address")

    def port(name: str, address: str, number: int, **more: Any) -> Endpoint:
        return {"name": f"port {number} ({name})", "address": address, "port": number, **more}

    for known in of_records:
        served = {"files": [known.certificate]} if known.certificate else {"self_signed": True}
        yield port(known.name, known.address, known.number, **served)
    is_nginx = variable("plainkube_ingress") == "nginx"
    for instance in variable("cluster_facts")["ingress_instances"]:
        # Without a default certificate, NGINX refuses a handshake for an unknown name, and Traefik makes one up.
        if variable("inventory_hostname") in instance["host_names"] and (instance["certificate"] or not is_nginx):
            yield port(
                f"ingress {instance['name']}",
                own,
                instance["https_port"],
                certificate="\n".join(in_file(instance["certificate"])["pems"]) if instance["certificate"] else "",
                self_signed=not instance["certificate"],
                proxy_protocol=is_nginx and bool(instance["proxy_protocol"]),
            )
    for service in variable("edge_services", variable("cluster_edge_services")) if "edge" in kinds else ():
        if files := [pair["path"] for pair in service["certificates"]]:
            address = {"0.0.0.0": own, "::": "::1"}.get(service["address"], service["address"])
            yield port(f"edge {service['name']}", address, service["port"], files=files)


def texts(variable: Variable) -> dict[str, str]:
    """Return the certificates that a host's variables contain, by name, without any keys next to them."""
    kinds, given = variable("cluster_kinds"), {}
    for registry in variable(REGISTRIES, []) if "nodes" in kinds else ():
        given[f"CA of registry {registry['name']}"] = registry.get("ca")
        given[f"client of registry {registry['name']}"] = registry.get("client_certificate")
    for provider in variable(OIDC, []) if "control_plane" in kinds else ():
        given[f"CA of OpenID provider {urlsplit(provider['issuer_url']).hostname}"] = provider.get("ca")
    # Text that was copied from JSON has \n for its line breaks.
    unescaped = {name: text.replace("\\n", "\n").replace("\\r", "") for name, text in given.items() if text}
    return {name: "\n".join(in_text(text.encode())["pems"]) for name, text in unescaped.items()}


def third_parties(variable: Variable) -> list[Endpoint]:
    """Return the TLS servers that the inventory names for a host, each once. Raises PlainkubeError."""
    found: dict[str, Endpoint] = {}
    for what, name, url, proxy in _urls(variable):
        if url.lower().startswith("https://"):
            address, port = _address_in(url, name)
            place = at(address, port)
            endpoint = {"name": f"{what} {place}", "address": address, "port": port, "proxy": proxy.of(url)}
            found.setdefault(place, endpoint)
    return list(found.values())


def _address_in(url: str, name: str) -> tuple[str, int]:
    try:
        parts = urlsplit(url)
        if parts.hostname and not any(character.isspace() for character in parts.hostname):
            return parts.hostname, parts.port or 443
    except ValueError:
        # Its message may quote a password.
        pass
    raise PlainkubeError(f"{name} has no valid host and port. Write it like https://example.org:8443")


def registries(variable: Variable) -> Iterator[tuple[str, str, str]]:
    """Yield the registries and mirrors that a node's variables name, each as its kind, its variable and its URL."""
    # A registry that only has mirrors is not asked: a closed network cannot reach it.
    mirrors = [url for urls in variable(MIRRORS, {}).values() for url in urls]
    yield from (("registry mirror", MIRRORS, url) for url in mirrors)
    plain = {urlsplit(url).netloc.rpartition("@")[2].lower() for url in mirrors if url.startswith("http://")}
    for name in (registry["name"] for registry in variable(REGISTRIES, [])):
        if name not in plain:
            yield "registry", REGISTRIES, SERVERS.get(name, f"https://{name}")


def _urls(variable: Variable) -> Iterator[tuple[str, str, str, Proxy]]:
    """Yield the kind of each third party, its variable, its URL, and the proxy with which the host reaches it."""
    kinds = variable("cluster_kinds")
    proxy = Proxy(variable("plainkube_http_proxy"), tuple(variable("cluster_facts")["no_proxy"]))
    if "nodes" in kinds:
        yield from ((*registry, proxy) for registry in registries(variable))
    if "nodes" in kinds or "etcd" in kinds:
        yield "artifact mirror", "plainkube_artifact_source", variable("plainkube_artifact_source"), proxy
    if "etcd" in kinds:
        repository = variable("etcd_backup_repository", variable("plainkube_backup_repository"))
        environment = variable("etcd_backup_environment", variable("plainkube_backup_environment"))
        yield "backup repository", "plainkube_backup_repository", _url_of(repository), _proxy_in(environment)
    for provider in variable(OIDC, []) if "control_plane" in kinds else ():
        # API servers use no proxy.
        yield "OpenID provider", OIDC, provider["issuer_url"], NONE
    if log_server := variable("plainkube_log_server", "").partition("+tls://")[2]:
        yield "log server", "plainkube_log_server", f"https://{log_server}", NONE
    for number, given in enumerate(map(str, variable(FURTHER, []))):
        if "://" in given and not given.lower().startswith("https://"):
            raise PlainkubeError(f"{FURTHER}[{number}] is not an https URL. For other protocols, write host:port")
        yield "endpoint", f"{FURTHER}[{number}]", given if "://" in given else f"https://{given}", proxy


def _url_of(repository: str) -> str:
    """Return the URL of a restic repository, empty if it names no web server."""
    backend, _colon, rest = repository.partition(":")
    if backend == "s3" and not rest.startswith(("http://", "https://")):
        return "https://" + rest.removeprefix("//")
    return rest if backend in ("s3", "rest") else ""


def _proxy_in(environment: Mapping[str, Any]) -> Proxy:
    """Return the proxy of restic, which does not use plainkube_http_proxy."""
    url, exceptions = (
        str(environment.get(name) or environment.get(name.lower()) or "") for name in ("HTTPS_PROXY", "NO_PROXY")
    )
    excepted = ["localhost", "127.0.0.0/8", "::1", *exceptions.replace(",", " ").split()]
    return Proxy(url if "://" in url or not url else f"http://{url}", tuple(excepted))
