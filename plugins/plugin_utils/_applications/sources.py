# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An application's files on the controller, and the programs that read them."""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any, NamedTuple

from ...module_utils._base import commands
from ...module_utils._base.errors import PlainkubeError

type Application = Mapping[str, Any]
# To download or to render.
SECONDS = 300


class Capabilities(NamedTuple):
    """What a chart may ask about the cluster. apis: group/version, and group/version/Kind."""

    kubernetes: str
    apis: frozenset[str]


class Files(NamedTuple):
    """The user's files. bases: where relative paths begin, in order. read: returns a file's content, decrypted."""

    bases: Sequence[str]
    read: Callable[[str], bytes | str]

    def find(self, given: str) -> Path:
        """Return the path of a file or directory. Raises PlainkubeError."""
        places = list(dict.fromkeys(Path(base, Path(given).expanduser()).absolute() for base in self.bases))
        for place in places:
            if place.exists():
                return place
        raise PlainkubeError(f"{' or '.join(map(str, places))} does not exist on the controller")


def is_managed(application: Application) -> bool:
    """Return whether an entry is applied, rather than removed or let go."""
    return not application.get("unmanaged") and application.get("state") != "absent"


def is_installed(program: str) -> bool:
    """Return whether the controller has a program."""
    return shutil.which(program, path=commands.search_path()) is not None


@contextmanager
def about(name: str) -> Iterator[None]:
    """Name an application in errors."""
    try:
        yield
    except PlainkubeError as error:
        raise PlainkubeError(f"Application {name}: {error}") from error
