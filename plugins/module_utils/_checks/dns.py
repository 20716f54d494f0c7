# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks of name servers, and the few parts of DNS packets that they need."""

from __future__ import annotations

import os
import re
import time
from pathlib import Path

from .._base.text_files import text_of
from .._host.facts import RESOLVED_FILE, name_servers, resolver_file
from .results import Definition, Result, attempt_seconds, reason_of

DNS_TYPES = {"A": 1, "AAAA": 28}
DNS_CODES = {1: "FORMERR", 2: "SERVFAIL", 3: "NXDOMAIN", 4: "NOTIMP", 5: "REFUSED"}
ANSWERED = ("NOERROR", "NXDOMAIN")
# As many as a resolver library uses.
UPSTREAMS_ASKED = 3


def encode_query(identifier: int, name: str, kind: str) -> bytes:
    """Return a DNS query packet.

    identifier: 16 bits; kind: a key of DNS_TYPES. Raises ValueError if name is not a DNS name.
    """
    labels = [label.encode("idna") if label else b"" for label in name.rstrip(".").split(".")]
    if not all(0 < len(label) < 64 for label in labels):
        raise ValueError(f"'{name}' is not a DNS name")
    question = b"".join(bytes([len(label)]) + label for label in labels) + b"\0"
    # One question, recursion desired, class IN.
    header = identifier.to_bytes(2, "big") + b"\x01\x00" + b"\x00\x01" + b"\0" * 6
    return header + question + DNS_TYPES[kind].to_bytes(2, "big") + b"\x00\x01"


def _after_name(packet: bytes, at: int) -> int:
    """Return the position after a name, which may end with a pointer to an earlier one."""
    while packet[at]:
        if packet[at] >= 0xC0:
            return at + 2
        at += packet[at] + 1
    return at + 1


def decode_answer(packet: bytes, identifier: int, kind: str) -> tuple[str, list[str]]:
    """Return the response code (NOERROR, NXDOMAIN...) and the addresses of a DNS response.

    Raises ValueError if the packet is not a response to this query.
    """
    import ipaddress

    if len(packet) < 12 or int.from_bytes(packet[:2], "big") != identifier or not packet[2] & 0x80:
        raise ValueError("not a response to this query")
    code = packet[3] & 0x0F
    questions, answers = int.from_bytes(packet[4:6], "big"), int.from_bytes(packet[6:8], "big")
    addresses = []
    try:
        at = 12
        for _question in range(questions):
            at = _after_name(packet, at) + 4
        for _answer in range(answers):
            at = _after_name(packet, at)
            found = int.from_bytes(packet[at : at + 2], "big")
            length = int.from_bytes(packet[at + 8 : at + 10], "big")
            data = packet[at + 10 : at + 10 + length]
            at += 10 + length
            if at > len(packet):
                raise IndexError
            # Other types, such as CNAME, are skipped.
            if found == DNS_TYPES[kind]:
                addresses.append(str(ipaddress.ip_address(data)))
    except (IndexError, ValueError):
        raise ValueError("the response is truncated or damaged") from None
    return ("NOERROR" if code == 0 else DNS_CODES.get(code, f"code {code}")), addresses


def ask_name(server: str, port: int, name: str, kind: str, timeout: float) -> tuple[str, list[str]]:
    """Return the response code and the addresses that a name server returns over UDP. Raises OSError, ValueError."""
    import socket

    identifier = int.from_bytes(os.urandom(2), "big")
    family = socket.AF_INET6 if ":" in server else socket.AF_INET
    with socket.socket(family, socket.SOCK_DGRAM) as channel:
        channel.settimeout(timeout)
        # On a connected socket, a closed port is reported at once and only this server can answer.
        channel.connect((server, port))
        channel.send(encode_query(identifier, name, kind))
        return decode_answer(channel.recv(4096), identifier, kind)


def attempt_dns(definition: Definition) -> Result:
    """Check that server resolves name to at least one address, including those in `expect`.

    With `name_in`, the name is the one in that file that ends with `name`.
    """
    kind = str(definition.get("record") or "A").upper()
    server, port, name = str(definition["server"]), int(definition.get("port") or 53), definition["name"]
    if definition.get("name_in"):
        path = Path(definition["name_in"])
        found = re.search(rf"\S+{re.escape(name)}", path.read_text(encoding="utf-8") if path.exists() else "")
        if not found:
            return Result(False, f"{path} has no such name", f"{path} has a name that ends with {name}")
        name = found[0]
    wanted = definition.get("expect") or []
    wanted = [wanted] if isinstance(wanted, str) else list(wanted)
    expected = f"{server} port {port} resolves {name} {kind} to {', '.join(wanted) if wanted else 'an address'}"
    if kind not in DNS_TYPES:
        return Result(False, f"record '{kind}' is not one of {', '.join(DNS_TYPES)}", expected)
    try:
        code, addresses = ask_name(server, port, name, kind, attempt_seconds(definition))
    except (OSError, ValueError) as error:
        return Result(False, reason_of(error), expected)
    ok = code == "NOERROR" and bool(addresses) and set(wanted) <= set(addresses)
    return Result(ok, f"{code}: {', '.join(addresses) or 'no address'}", expected)


def attempt_dns_chain(definition: Definition) -> Result:
    """Check that the DNS cache at server resolves name to `expect`, and answers queries for the names in `outside`.

    A failure names the cause: the cache, cluster DNS behind it, or the name servers of the site.
    """
    cache, behind = str(definition["server"]), str(definition["behind"])
    port, behind_port = int(definition.get("port") or 53), int(definition.get("behind_port") or 53)
    name, wanted, timeout = definition["name"], str(definition["expect"]), attempt_seconds(definition)
    outside = [str(item) for item in definition.get("outside") or []]
    expected = f"the DNS cache at {cache} resolves {name} to {wanted}" + "".join(f", and {item}" for item in outside)
    for asked in (name, *outside):
        try:
            code, addresses = ask_name(cache, port, asked, "A", timeout)
        except (OSError, ValueError) as error:
            return Result(False, f"no answer for {asked} from the cache: {reason_of(error)}", expected)
        if asked == name and wanted not in addresses:
            seen = f"the cache answers {code}: {', '.join(addresses) or 'no address'}"
            return Result(False, f"{seen}; {_of_cluster_dns(behind, behind_port, name, timeout)}", expected)
        if asked != name and code in ("SERVFAIL", "REFUSED"):
            seen = f"the cache answers {code} for {asked}: it gets no answer from the name servers of the site"
            return Result(False, seen, expected)
    return Result(True, f"{name} is {wanted}", expected)


def attempt_outside_names(definition: Definition) -> Result:
    """Check that server gets answers for names outside the cluster, if one of `upstreams` gives them.

    upstreams: addresses with an optional port, and resolver files. If all are silent, the check only warns: that is
    no fault of the cluster, and closed networks work without them.
    """
    server, port, timeout = str(definition["server"]), int(definition.get("port") or 53), attempt_seconds(definition)
    expected = f"{server} answers for names outside the cluster"
    given = [str(one) for one in definition["upstreams"]]
    upstreams = [found for one in given for found in (_servers_in(one) if one.startswith("/") else [one])]
    if not upstreams:
        return Result(True, "this host has no name server", expected, applicable=False)
    # A cache would still know an earlier name.
    name = f"check-{int(time.time())}.invalid"
    seen = _code(server, port, name, timeout)
    if seen in (*ANSWERED, "REFUSED"):
        return Result(True, "a name server answers through it", expected)
    codes = {one: _code(*_address_and_port(one), name, timeout) for one in upstreams[:UPSTREAMS_ASKED]}
    if working := [one for one, code in codes.items() if code in ANSWERED]:
        return Result(False, f"{server} gives {seen}, although the name server {working[0]} answers", expected)
    said = ", ".join(f"{one}: {code}" for one, code in codes.items())
    # A server that only knows the site's own names refuses this one.
    if any(code in DNS_CODES.values() for code in codes.values()):
        return Result(True, f"the name servers do not resolve unknown names ({said})", expected, applicable=False)
    warning = f"No name server of this host answers ({said}), so pods cannot resolve names outside the cluster."
    return Result(True, said, expected, applicable=False, warnings=(warning,))


def _servers_in(path: str) -> list[str]:
    return name_servers(text_of(resolver_file(path, text_of(path), text_of(RESOLVED_FILE))))


def _code(server: str, port: int, name: str, timeout: float) -> str:
    """Return the response code of a name server, or why it gave none."""
    try:
        return ask_name(server, port, name, "A", timeout)[0]
    except (OSError, ValueError) as error:
        return f"no answer ({reason_of(error)})"


def _address_and_port(server: str) -> tuple[str, int]:
    found = re.fullmatch(r"\[(.+)\]:(\d+)|([^:]+):(\d+)", server)
    return (found[1] or found[3], int(found[2] or found[4])) if found else (server, 53)


def _of_cluster_dns(server: str, port: int, name: str, timeout: float) -> str:
    try:
        code, addresses = ask_name(server, port, name, "A", timeout)
    except (OSError, ValueError) as error:
        return f"cluster DNS behind it, at {server}, is down: {reason_of(error)}"
    return f"cluster DNS behind it, at {server}, answers {code}: {', '.join(addresses) or 'no address'}"
