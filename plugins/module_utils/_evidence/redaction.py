# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Removing secrets from text: values that are known, and whatever looks like a credential."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from .._base.masking import masked

REMOVED = "<removed>"
# A shorter value is part of too many harmless words, and the gaps would give it away.
SHORTEST = 6
# The same for values that are only suspected to be secret, such as all of a container's environment.
SHORTEST_SUSPECT = 8

# The end of a name whose value is secret.
WORDS = (
    r"(?:pass(?:word|wd|phrase)?|[_-]pwd|secret|token|credentials?|[_-]auth|signature"
    r"|(?:api|access|secret|private|client|encryption|account|routing|service|license)[_-]?key(?:[_-]?(?:data|id))?"
    r"|(?:api|webhook)_url)"
)
SECRET_NAME = re.compile(rf"(?:{WORDS}|[_-]key)$", re.IGNORECASE)
# Switches, and the paths of files with secrets.
HARMLESS = re.compile(
    r"""["']?(true|false|null|secrets?|(%d|\$\{\w+\}|/etc|/run|/var|[\w.-]+:/(etc|var))/[\w./-]+)?["']?,?"""
)
# In quotes, which a log may have escaped, or up to the next space.
VALUE = r"""(?P<secret>\\"(?:[^\\\n]|\\[^"\n])*\\"|"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|[^\s&]+)"""
URL_PASSWORD = re.compile(r"://[^\s/:@]*:(?P<secret>[^\s/]+)@")
CREDENTIALS = (
    URL_PASSWORD,
    re.compile(r"://(?P<secret>[^\s/:@]{16,})@"),
    re.compile(r"""(?i)(?:authorization|cookie)\\?["']?[ \t]*[:=][ \t]*(?P<secret>.{8,})"""),
    re.compile(r"\b(?:[Bb]earer|Basic) (?P<secret>(?![a-z]+\b)[\w.~+/=-]{8,})"),
    re.compile(rf"""(?i){WORDS}\\?["']?[ \t]*(?:=>|[:=])[ \t]*{VALUE}"""),
    re.compile(rf"""(?i)(?:(?<![\w-])--[\w-]{{0,40}}{WORDS}|auth_pass|\bpassword(?= ["']))[ \t]+(?!-){VALUE}"""),
    re.compile(r"(?:stats auth|--user| -u) [^\s:]+:(?P<secret>\S+)"),
)
OTHERS = (
    # The kubelet and containerd quote containers, their commands and the output of these.
    re.compile(r"&Container\{(?P<secret>.*)"),
    re.compile(r"(?:\bcmd=|[cC]ommand[= ])\[(?P<secret>.*?(?=\] \w+=)|.*)"),
    re.compile(r'"Probe failed".* output=(?!"(?:Get |HTTP probe |dial ))(?P<secret><\n(?:[ \t].*\n?)*|.*)'),
    # Settings of units that hand data to a process.
    re.compile(
        r"(?m)^[ \t]*(?:Environment|SetCredential\w*|StandardInput(?:Text|Data))[ \t]*=[ \t\"']*(?:\w+[=:](?=.))?"
        r"(?P<secret>(?:.*\\\n)*.+)"
    ),
    re.compile(r"(?P<secret>eyJ(?<![\w-]eyJ)[\w-]{8,}\.[\w-]{8,}\.[\w-]*)"),
    re.compile(r"(?P<secret>(?:AKIA|ASIA)[A-Z0-9]{16}|(?:gh[pousr]_|github_pat_|glpat-|xox[abprs]-|hvs\.)[\w-]{16,})"),
)
PRIVATE_KEY = re.compile(
    r"-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----(?:(?:(?!-----BEGIN)[\s\S]){0,16000}?-----END [A-Z ]+-----|.*)"
)
# A request as HAProxy, NGINX and Traefik log it, and the query of any URL.
REQUEST = re.compile(r'("[A-Z]{3,12} (?=/|https?://)|"RequestPath":"|(?<=[\w/])\?(?=[\w.%-]{1,64}=))[^\s"]+')
BASE64 = re.compile(r"[A-Za-z0-9+/]{40,}={0,2}")


def _hidden(match: re.Match[str]) -> str:
    if HARMLESS.fullmatch(match["secret"]):
        return match[0]
    begin, end = (place - match.start() for place in match.span("secret"))
    return match[0][:begin] + REMOVED + "\n" * match["secret"].endswith("\n") + match[0][end:]


def _unless_words(match: re.Match[str]) -> str:
    """Keep checksums, paths and long names, which have few capitals or nothing else."""
    share = sum(map(str.isupper, match[0])) / len(match[0])
    return REMOVED if share > 0.2 and not match[0].isupper() else match[0]


def with_lines(values: Iterable[str]) -> set[str]:
    """Return secrets whole and by line, because a log may have only some lines, or put a prefix before each."""
    texts = (text.strip() for value in values for text in (value, *value.splitlines()))
    return {text for text in texts if len(text) >= SHORTEST}


def credentials_in(text: str) -> Iterator[str]:
    """Yield the credentials that a text names as such, so that they can be removed where they stand alone."""
    for pattern in CREDENTIALS:
        found = (match["secret"] for match in pattern.finditer(text))
        yield from (value.strip("\\\"'") for value in found if not HARMLESS.fullmatch(value))


def suspects(variables: Iterable[str], words: Iterable[str]) -> set[str]:
    """Return what may be secret in the values of a container's environment and the words of its command."""
    words = list(words)
    values = [word.partition("=")[2] if word.startswith("-") else word for word in words]
    values += variables
    values += [found for text in (" ".join(words), *values) for found in credentials_in(text)]
    return with_lines(value for value in values if len(value) >= SHORTEST_SUSPECT)


def without(text: str, known: Iterable[str]) -> str:
    """Return a text without these values, in any spelling."""
    return masked(text, known, REMOVED, SHORTEST)


def redacted(text: str, known: Iterable[str] = ()) -> str:
    """Return a text without the known values, and without what looks like a credential."""
    # Known values come first, because a pattern could remove half of one.
    text = PRIVATE_KEY.sub(REMOVED, without(text, known))
    for pattern in (*OTHERS, *CREDENTIALS):
        text = pattern.sub(_hidden, text)
    return BASE64.sub(_unless_words, text)


def without_requests(text: str) -> str:
    """Return a text without the paths of requests and the queries of URLs, which can have reset links and codes."""
    return REQUEST.sub(rf"\1{REMOVED}", text)
