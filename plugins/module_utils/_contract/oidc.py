# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""OpenID providers: their faults, and what the API server gets for them. Runs only on the controller."""

from __future__ import annotations

import itertools
import json
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .._base import pem
from . import names
from .faults import INVENTORY, Fault, shown

VARIABLE = "plainkube_oidc_providers"
DEFAULTS: dict[str, Any] = {
    "ca": "",
    "username_claim": "sub",
    "username_prefix": "oidc:",
    "groups_claim": "groups",
    "groups_prefix": "oidc:",
    "required_claims": {},
    "cluster_roles": {},
    "user_cluster_roles": {},
}
# The users and groups of Kubernetes itself, and those of this collection.
RESERVED = ("system:", "plainkube:")
# The API server's limit.
MOST_PROVIDERS = 64
ISSUER = re.compile(
    r"https://(?P<host>[\w.-]+|\[[0-9A-Fa-f:.]+\])(:(?P<port>[0-9]{1,5}))?(/([\w.~!$&'()*+,;=:@/-]|%[0-9A-Fa-f]{2})*)?",
    re.ASCII,
)
DISCOVERY = "/.well-known/openid-configuration"
# A URL, as some providers name their claims, is no path.
NESTED_CLAIM = re.compile(r"[\w-]+(\.[\w-]+)+", re.ASCII)
# The keys that give ClusterRoles, each with the kind of its subjects and the key of their prefix.
BINDINGS = {"cluster_roles": ("Group", "groups_prefix"), "user_cluster_roles": ("User", "username_prefix")}
ROLE_NAME = re.compile(r"[^\s/%]*[^\s/%.][^\s/%]*")

Provider = Mapping[str, Any]
# The key, its value, what is wrong with it, what to do.
Words = tuple[str, str, str, str]


def authenticators(providers: Sequence[Provider]) -> list[dict[str, Any]]:
    """Return the list jwt of an AuthenticationConfiguration, for providers without faults."""
    return [_authenticator({**DEFAULTS, **provider}) for provider in providers]


def _authenticator(provider: Provider) -> dict[str, Any]:
    issuer = {
        "url": str(provider["issuer_url"]),
        "audiences": sorted({str(audience) for audience in provider["audiences"]}),
        "audienceMatchPolicy": "MatchAny",
    }
    if provider["ca"]:
        issuer["certificateAuthority"] = pem.certificates(str(provider["ca"]), VARIABLE)
    mappings = {
        part: {"claim": str(provider[f"{part}_claim"]), "prefix": str(provider[f"{part}_prefix"])}
        for part in ("username", "groups")
        if provider[f"{part}_claim"] != ""
    }
    if NESTED_CLAIM.fullmatch(str(provider["groups_claim"])):
        mappings["groups"] = {"expression": _nested_groups(**mappings["groups"])}
    required = sorted(provider["required_claims"].items())
    return {
        "issuer": issuer,
        "claimMappings": mappings,
        "claimValidationRules": [{"claim": str(claim), "requiredValue": str(value)} for claim, value in required],
        "userValidationRules": [
            {
                "expression": f"!user.username.startsWith('{start}') "
                f"&& !user.groups.exists(g, g.startsWith('{start}'))",
                "message": f"users and groups that begin with {start} are reserved",
            }
            for start in RESERVED
        ],
    }


def _nested_groups(claim: str, prefix: str) -> str:
    """Return CEL for the groups in a claim with dots in its name, or else at this path. It has a list or one text."""
    nested = "".join(f'[?"{key}"]' for key in claim.split("."))
    found = f'dyn(claims[?"{claim}"].or(claims{nested}).orValue([]))'
    return f"dyn(type({found}) == string ? [{found}] : {found}).map(g, {json.dumps(prefix, ensure_ascii=False)} + g)"


def subjects_by_role(providers: Sequence[Provider]) -> dict[str, list[list[str]]]:
    """Return the kind and the name of those who have each ClusterRole, as the API server names them."""
    found: dict[str, set[tuple[str, str]]] = {}
    for given, (key, (kind, prefix)) in itertools.product(providers, BINDINGS.items()):
        provider = {**DEFAULTS, **given}
        for role, members in provider[key].items():
            for member in members:
                found.setdefault(str(role), set()).add((kind, f"{provider[prefix]}{member}"))
    return {role: sorted(map(list, subjects)) for role, subjects in sorted(found.items())}


def provider_faults(given: Sequence[Provider], cluster_domain: str) -> Iterator[Fault]:
    """Yield what the API server would refuse, and what would give rights to the wrong people or to nobody.

    The providers have the types of the argument specification.
    """
    providers = [{**DEFAULTS, **provider} for provider in given]
    if len(providers) > MOST_PROVIDERS:
        yield Fault(INVENTORY, VARIABLE, "", f"the API server takes at most {MOST_PROVIDERS}", "Remove some.")
        return
    for number, provider in enumerate(providers):
        for key, *words in itertools.chain(
            _issuer_faults(str(provider["issuer_url"]), cluster_domain),
            _ca_faults(str(provider["ca"])),
            _claim_faults(provider),
            _role_faults(provider),
            *(_overlaps(provider, other, place) for place, other in enumerate(providers[:number])),
        ):
            yield Fault(INVENTORY, f"{VARIABLE}[{number}].{key}", *words)


def _issuer_faults(url: str, cluster_domain: str) -> Iterator[Words]:
    found = ISSUER.fullmatch(url)
    host = found["host"] if found else ""
    if not found or int(found["port"] or 0) > 65535 or (host[0] == "[" and not names.is_address(host[1:-1])):
        problem = "is not a URL with https:// and without user, query and fragment"
        remedy = "Copy the value of issuer from the provider's discovery document."
        # It may contain a password.
        yield "issuer_url", "the value" if "@" in url else shown(url), problem, remedy
    elif url.rstrip("/").endswith(DISCOVERY):
        yield "issuer_url", shown(url), "is the discovery document", "Copy the value of issuer from that document."
    elif url == f"https://kubernetes.default.svc.{cluster_domain}":
        yield "issuer_url", shown(url), "is the issuer of the cluster's own service accounts", "Remove this provider."


def _ca_faults(text: str) -> Iterator[Words]:
    if text and (fault := pem.text_fault(pem.certificates, text)):
        yield "ca", "", *fault


def _is_name(value: Any) -> bool:
    return isinstance(value, str) and bool(value.strip()) and value.isprintable()


def _claim_faults(provider: Provider) -> Iterator[Words]:
    if not provider["audiences"] or not all(_is_name(str(audience)) for audience in provider["audiences"]):
        remedy = "List the client IDs that the cluster has at the provider."
        yield "audiences", shown(provider["audiences"]), "is empty, or has an item that is no client ID", remedy
    if not _is_name(str(provider["username_claim"])):
        yield "username_claim", shown(provider["username_claim"]), "is not the name of a claim", "Use sub or email."
    for key in ("username_prefix", "groups_prefix"):
        if str(provider[key]).startswith(RESERVED):
            yield key, shown(provider[key]), "is reserved for the cluster itself", "Use another one, such as oidc:."
    for claim, value in provider["required_claims"].items():
        if not _is_name(claim) or not isinstance(value, str):
            remedy = "Put both in quotes. The API server can only require claims whose value is text."
            yield "required_claims", shown({claim: value}), "is not a name with a text", remedy


def _role_faults(provider: Provider) -> Iterator[Words]:
    if provider["cluster_roles"] and provider["groups_claim"] == "":
        yield "groups_claim", "", "empty, but cluster_roles needs groups", "Name the claim that lists a user's groups."
    for key, (kind, prefix) in BINDINGS.items():
        for role, members in provider[key].items():
            if not _is_name(role) or not ROLE_NAME.fullmatch(role):
                yield key, shown(role), "is not the name of a ClusterRole", "Use one such as view."
            yield from _member_faults(f"{key}.{role}", members, kind, str(provider[prefix]))


def _member_faults(key: str, members: Any, kind: str, prefix: str) -> Iterator[Words]:
    if not isinstance(members, (list, tuple)) or not all(map(_is_name, members)):
        remedy = "Write it like [developers], with numbers in quotes."
        yield key, shown(members), f"is not a list of {kind.lower()}s", remedy
        return
    for member in members:
        if f"{prefix}{member}".startswith(RESERVED):
            yield key, shown(member), "is reserved for the cluster itself", "Remove it."
        elif prefix.endswith(":") and member.startswith(prefix):
            yield key, shown(member), f"would become {prefix}{member}", "Leave out the prefix: the cluster adds it."


def _overlaps(provider: Provider, other: Provider, place: int) -> Iterator[Words]:
    """Yield what lets one of two providers pass for the other."""
    if provider["issuer_url"] == other["issuer_url"]:
        yield "issuer_url", "", f"is also that of {VARIABLE}[{place}]", "Use one entry with the audiences of both."
        return
    for part in ("username", "groups"):
        key = f"{part}_prefix"
        shorter, longer = sorted((str(provider[key]), str(other[key])), key=len)
        if longer.startswith(shorter) and "" not in (provider[f"{part}_claim"], other[f"{part}_claim"]):
            problem = f"overlaps with {shown(other[key])} of {VARIABLE}[{place}], so one could use the other's rights"
            yield key, shown(provider[key]), problem, "Give each provider its own prefix, such as staff: and ci:."
