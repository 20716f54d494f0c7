# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""When the ageing of passwords and accounts will end a login."""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import date, timedelta
from typing import NamedTuple

SHADOW, PAM_ACCOUNT = "/etc/shadow", "/etc/pam.d/common-account"
# With this option, the age of a password only counts in a login that has used it.
OPTION = "no_pass_expiry"
WITHOUT_OPTION = re.compile(rf"(?m)^([^#\n]*\bpam_unix\.so)(?![^#\n]*\b{OPTION}\b)")
# The days until a password expires and until its account does, as the control password-expiry sets them.
HARDENED = ["365", "45"]
NOTICE = timedelta(days=30)


class Account(NamedTuple):
    """A line of /etc/shadow. is_hardened: it was created under the control password-expiry."""

    name: str
    has_password: bool
    is_hardened: bool
    password_ends: date
    ends: date


def accounts(shadow: str) -> Iterator[Account]:
    """Yield the accounts in the text of /etc/shadow."""
    for fields in (line.split(":") for line in shadow.splitlines() if line.count(":") == 8):
        name, hashed, changed, _least, most, _warning, inactive, ends, _reserved = fields
        yield Account(name, hashed[:1] not in "!*", [most, inactive] == HARDENED, _day(changed, most), _day(ends))


def _day(*numbers: str) -> date:
    is_set = all(number.isdecimal() and len(number) < 6 for number in numbers)
    return date(1970, 1, 1) + timedelta(days=sum(map(int, numbers))) if is_set else date.max


def exempt_key_logins(pam: str) -> str:
    """Return the text of common-account with which an old password does not stop a login with a key."""
    return WITHOUT_OPTION.sub(rf"\1 {OPTION}", pam)


def coming_lockouts(shadow: str, pam: str, user: str, today: date) -> Iterator[str]:
    """Yield what will lock out Ansible's user soon, or any account because of the hardening."""
    spares_keys = bool(pam) and not WITHOUT_OPTION.search(pam)
    for name, has_password, is_hardened, password_ends, ends in accounts(shadow):
        if name == user and ends <= today + NOTICE:
            yield f"Ansible's account {name} expires on {ends}. Extend it with chage --expiredate."
        elif pam and is_hardened and not (spares_keys or has_password):
            remedy = "Run plainkube.cluster.harden_hosts again."
            yield f"The key of the account {name} stops working on {password_ends}. {remedy}"
        elif name == user and password_ends <= today + NOTICE and (has_password or not spares_keys):
            yield f"The password of Ansible's account {name} expires on {password_ends}. Change it, or see chage."
