# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Instances of the ingress controller: checks of the inventory, defaults, and the requests that test them.

An instance is one IngressClass, with the hosts and ports that serve it.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .names import is_address, is_network

TRAEFIK, F5_NGINX = "traefik", "nginx"
HTTP_PORT = 80
HTTPS_PORT = 443
PING_PORT = 8082
CONTROLLERS = (TRAEFIK, F5_NGINX)
# The path on the ping port that answers 200 until a pod begins to shut down.
PING_PATH = "/ping"
# NGINX answers this one with 200 if both the ping and the sentinel pass. The pods of release 1.1 know no other.
NGINX_PATH = "/nginx-ready"
PORTS = {"http_port": HTTP_PORT, "https_port": HTTPS_PORT, "ping_port": PING_PORT}
# Every instance answers on this host name alone whether its routes are loaded.
SENTINEL_HOST = "ready.ingress.plainkube.internal"
SENTINEL_PATH = "/ready"
# Names of objects start with the instance's name, and some may have at most 63 characters.
LONGEST_NAME = 40
NAME = re.compile(r"[a-z0-9]([a-z0-9-]*[a-z0-9])?")
CLASS = re.compile(r"[a-z0-9]([a-z0-9.-]*[a-z0-9])?")

Instance = Mapping[str, Any]
Host = Mapping[str, str]
# A fault: its place in the list of instances, the value, what is wrong with it, what to do.
Words = tuple[str, str, str, str]


def with_defaults(controller: str, instances: Sequence[Instance]) -> list[dict[str, Any]]:
    """Return the instances with defaults filled in. Without instances, there is one named after the controller."""
    return [
        {
            "class": instance["name"],
            "namespaces": [],
            "hosts": [],
            **PORTS,
            "certificate": "",
            "certificate_key": "",
            "trusted_proxies": [],
            "proxy_protocol": [],
            "gateway": True,
            "ingress_nginx": False,
            "ingress_nginx_controller": "k8s.io/ingress-nginx",
            "status_address": "",
            **instance,
        }
        for instance in instances or [{"name": controller}]
    ]


def resolved(
    controller: str, instances: Sequence[Instance], default_class: str, ingress_hosts: Sequence[Host], address: str = ""
) -> list[dict[str, Any]]:
    """Return the instances with the name, address and zone of their hosts, and whether their class is the default.

    The class of a single instance is the default unless default_class names another. Without a controller there are no
    instances. address: the one that the hosts of the first instance share.
    """
    if controller == "none":
        return []
    meant = with_defaults(controller, instances)
    meant[0]["status_address"] = meant[0]["status_address"] or address
    default = default_class or (meant[0]["class"] if len(meant) == 1 else "")
    found = []
    for instance in meant:
        hosts = [host for host in ingress_hosts if not instance["hosts"] or host["name"] in instance["hosts"]]
        found.append(
            {
                **instance,
                "hosts": hosts,
                "host_names": [host["name"] for host in hosts],
                "every_host": len(hosts) == len(ingress_hosts),
                "default": instance["class"] == default,
                "status_address": instance["status_address"] or (hosts[0]["address"] if hosts else ""),
            }
        )
    return found


def requests(instances: Sequence[Instance], host: Host, controller: str = TRAEFIK) -> list[dict[str, Any]]:
    """Return the requests that check a host's instances: they are alive, and serve their routes."""
    found: list[dict[str, Any]] = []
    for instance in instances:
        if host["name"] not in instance["host_names"]:
            continue
        if controller == F5_NGINX:
            found.append({"url": _url("http", host, instance["ping_port"], NGINX_PATH), "status": 200})
            continue
        sentinel = {"status": 302, "host": SENTINEL_HOST}
        found += [
            {"url": _url("http", host, instance["ping_port"], PING_PATH), "status": 200},
            {"url": _url("http", host, instance["http_port"], SENTINEL_PATH), **sentinel},
            {"url": _url("https", host, instance["https_port"], SENTINEL_PATH), **sentinel},
        ]
    return found


def address_check(instances: Sequence[Instance], address: str) -> str:
    """Return the arguments of address-check for the ingress. Both controllers pass it, so it holds during a switch."""
    if not instances:
        return ""
    ping, public = instances[0]["ping_port"], instances[0]["http_port"]
    # Then NGINX expects that protocol from every client of the public port.
    sentinel = ping if instances[0]["proxy_protocol"] else public
    return f"http://{address}:{ping}{PING_PATH} http://{address}:{sentinel}{SENTINEL_PATH} {SENTINEL_HOST}"


def _url(scheme: str, host: Host, port: int, path: str) -> str:
    return f"{scheme}://{host['address']}:{port}{path}"


# Faults of the inventory


def faults(
    controller: str,
    instances: Sequence[Instance],
    default_class: str,
    ingress_hosts: Sequence[str],
    taken_ports: Mapping[int, str],
) -> Iterator[Words]:
    """Yield the faults of instances whose keys have the right types.

    taken_ports: ports that other programs use on nodes, with their names.
    """
    meant = with_defaults(controller, instances)
    for number, instance in enumerate(meant):
        path = f"[{number}]"
        yield from _name_words(path, instance)
        yield from _host_words(path, instance, ingress_hosts)
        yield from _port_words(path, instance, taken_ports)
        yield from _move_words(path, controller, instance)
        yield from _range_words(path, instance)
        for key in ("certificate", "certificate_key"):
            if instance[key] and not instance[key].startswith("/"):
                remedy = "Write the path of a file on the controller that begins with / or {{ inventory_dir }}/."
                yield f"{path}.{key}", _shown(instance[key]), "is not an absolute path", remedy
        if bool(instance["certificate"]) != bool(instance["certificate_key"]):
            given = "certificate" if instance["certificate"] else "certificate_key"
            missing = "certificate_key" if instance["certificate"] else "certificate"
            yield f"{path}.{missing}", "", f"missing, but {given} is set", "Set both or neither."
    yield from _overlap_words(meant, ingress_hosts)
    classes = sorted({instance["class"] for instance in meant})
    if default_class and controller != "none" and default_class not in classes:
        remedy = "Name one of them, or add an instance with this class."
        problem = f"is not the class of an instance ({', '.join(classes)})"
        yield "", f"plainkube_ingress_default_class {_shown(default_class)}", problem, remedy


def _shown(value: Any) -> str:
    return json.dumps(value, default=str)


def _name_words(path: str, instance: Instance) -> Iterator[Words]:
    name, ingress_class = str(instance["name"]), str(instance["class"])
    if len(name) > LONGEST_NAME or not NAME.fullmatch(name):
        problem = (
            f"must be at most {LONGEST_NAME} letters a-z, digits and -, beginning and ending with a letter or digit"
        )
        yield f"{path}.name", _shown(name), problem, "Objects are named after it: choose a short one."
    # A class that defaults to a wrong name is not a second fault.
    if ingress_class != name and (len(ingress_class) > 253 or not CLASS.fullmatch(ingress_class)):
        yield (
            f"{path}.class",
            _shown(ingress_class),
            "is not a DNS name in lower case",
            "Ingresses refer to it: choose a short one.",
        )
    for namespace in instance["namespaces"]:
        if len(str(namespace)) > 63 or not NAME.fullmatch(str(namespace)):
            yield f"{path}.namespaces", _shown(namespace), "is not a valid name of a namespace", "Correct it."


def _host_words(path: str, instance: Instance, ingress_hosts: Sequence[str]) -> Iterator[Words]:
    unknown = [str(host) for host in instance["hosts"] if host not in ingress_hosts]
    if unknown:
        problem = f"not in the ingress group: {', '.join(unknown)}"
        members = ", ".join(sorted(ingress_hosts)) or "no hosts"
        yield f"{path}.hosts", "", problem, f"Correct the names, or add the hosts to the group, which has {members}."


def _move_words(path: str, controller: str, instance: Instance) -> Iterator[Words]:
    if instance["ingress_nginx"] and controller != TRAEFIK:
        problem = "requires plainkube_ingress: traefik"
        remedy = "Set it to false: only Traefik reads the annotations of ingress-nginx."
        yield f"{path}.ingress_nginx", "", problem, remedy
    elif instance["ingress_nginx"] and len(instance["namespaces"]) > 1:
        problem = f"does not work with several namespaces ({', '.join(instance['namespaces'])})"
        remedy = "Traefik's provider watches one namespace or all: create an instance for each."
        yield f"{path}.ingress_nginx", "", problem, remedy


def _port_words(path: str, instance: Instance, taken_ports: Mapping[int, str]) -> Iterator[Words]:
    seen: dict[int, str] = {}
    for key in PORTS:
        port = instance[key]
        if not 1 <= port <= 65535:
            yield f"{path}.{key}", str(port), "is not a port from 1 to 65535", "Choose another port."
        elif port in seen:
            yield f"{path}.{key}", str(port), f"is already its {seen[port]}", "Choose another port."
        elif port in taken_ports:
            yield f"{path}.{key}", str(port), f"is already used by {taken_ports[port]}", "Choose another port."
        seen[port] = key


def _range_words(path: str, instance: Instance) -> Iterator[Words]:
    for key in ("trusted_proxies", "proxy_protocol"):
        for value in instance[key]:
            if not is_network(value):
                problem = "is not an address or network such as 192.0.2.10 or 192.0.2.0/24"
                remedy = "List the addresses from which the proxies in front connect."
                yield f"{path}.{key}", _shown(value), problem, remedy
    address = instance["status_address"]
    if address and not is_address(address):
        remedy = "Set it to the address that clients connect to."
        yield f"{path}.status_address", _shown(address), "is not an IP address", remedy


def _overlap_words(instances: Sequence[Instance], ingress_hosts: Sequence[str]) -> Iterator[Words]:
    names: dict[str, int] = {}
    classes: dict[str, str] = {}
    ports: dict[tuple[str, int], str] = {}
    for number, instance in enumerate(instances):
        path = f"[{number}]"
        name = instance["name"]
        if name in names:
            yield f"{path}.name", _shown(name), "is already the name of another instance", "Rename one of them."
            continue
        names[name] = number
        if instance["class"] in classes:
            problem = f"is already the class of instance {classes[instance['class']]}"
            remedy = "Give one of them another class: both would serve the same Ingresses."
            yield f"{path}.class", _shown(instance["class"]), problem, remedy
        classes.setdefault(instance["class"], name)
        clashes: dict[tuple[int, str], list[str]] = {}
        for host in instance["hosts"] or ingress_hosts:
            for key in PORTS:
                other = ports.setdefault((host, instance[key]), name)
                if other != name:
                    clashes.setdefault((instance[key], other), []).append(host)
        for (port, other), hosts in clashes.items():
            problem = f"on {', '.join(sorted(hosts))} is already used by instance {other}"
            yield path, f"port {port}", problem, "Give one of them other ports or other hosts."
