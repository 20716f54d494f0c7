# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The passphrase of the sealed state: the user's, or else one that the first run writes to the state directory."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Self

from ...module_utils._base.atomic_files import write_atomically
from .._run import jobs
from .sealed_state import SealedDirectory, SealedStateError
from .state_directory import StateDirectory

GENERATED = "passphrase"


@dataclass(frozen=True, repr=False)
class Passphrases:
    """given, former: those of the variables. They are not task arguments, since callbacks could show them."""

    directory: StateDirectory
    given: str
    former: str

    @classmethod
    def of(cls, directory: StateDirectory, task_vars: Mapping[str, Any], templar: Any) -> Self:
        """Return those of a task."""
        names = ("plainkube_state_passphrase", "plainkube_state_former_passphrase")
        return cls(directory, *(str(templar.template(task_vars.get(name, "")) or "") for name in names))

    @property
    def generated(self) -> str:
        """The one in the state directory, empty if there is none."""
        return self.directory.read(GENERATED).decode().strip() if self.directory.exists(GENERATED) else ""

    @property
    def present(self) -> str:
        """The one that encrypts, empty if there is none yet."""
        return self.given or self.generated

    @property
    def every(self) -> list[str]:
        """Those that may decrypt, the present one first."""
        return list(dict.fromkeys(filter(None, (self.given, self.generated, self.former))))

    @property
    def reminder(self) -> str:
        """What each summary says until the user supplies the passphrase."""
        if self.given or not self.generated:
            return ""
        return (
            f"The passphrase of the cluster's keys and backups is only in {self.directory.file(GENERATED)}. Keep a "
            "copy in a password manager, and set plainkube_state_passphrase to it from a vault: docs/state.md."
        )

    def sealing(self, cluster: str) -> SealedDirectory:
        """Return the state directory with these passphrases. There must be one."""
        return SealedDirectory(self.directory, cluster, *self.every)

    def generate(self) -> bool:
        """Write a passphrase unless there is one, and return whether this call has written it."""
        with self.directory.lock():
            if missing := not self.present:
                write_atomically(str(self.directory.file(GENERATED)), f"{secrets.token_hex(32)}\n".encode(), 0o600)
        return missing

    def retire(self) -> None:
        """Stop using the generated passphrase, but keep it."""
        self.directory.file(GENERATED).rename(self.directory.file(f"{GENERATED}.former"))

    def refuse_to_lose(self, task_vars: Mapping[str, Any]) -> None:
        """Raise SealedStateError if a new state would be lost together with the container of an AWX job."""
        path = self.directory.path
        if jobs.is_job(task_vars) and not self.given and Path.home() in path.parents and not path.exists():
            raise SealedStateError(
                f"{path} is removed when this AWX job ends, and with it the only keys of the new cluster. Add a "
                "credential with plainkube_state_passphrase to the job template, so that the hosts keep a sealed copy: "
                "docs/awx.md."
            )
