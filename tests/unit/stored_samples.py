# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The samples that tools/stored-samples has written with the code of each release."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

RELEASED = Path(os.environ.get("PLAINKUBE_RELEASED") or Path(__file__).resolve().parents[1] / "released")
RELEASES = sorted(path.parent.name for path in RELEASED.glob("*/stored"))
# It has no sealed state, undo journal or local backups.
FIRST = "503e27b5"
LATER = [release for release in RELEASES if release != FIRST]


def having(name: str) -> list[str]:
    """Return the releases that have this sample."""
    return sorted(path.parents[1].name for path in RELEASED.glob(f"*/stored/{name}"))


ROTATING = having("rotating-state")


class Samples:
    """A copy of a release's samples that a test may change. now: a time at which their certificates are new."""

    def __init__(self, release: str, folder: Path) -> None:
        self.release, self.path = release, folder / "stored"
        shutil.copytree(RELEASED / release / "stored", self.path)
        # Git keeps no modes.
        for path in self.path.rglob("*"):
            path.chmod(0o700 if path.is_dir() else 0o600)
        about = self.json("about.json")
        self.now = datetime.fromisoformat(about["written"]) + timedelta(hours=1)
        self.password, self.origin = about["password"], about["folder"]

    def json(self, name: str) -> Any:
        return json.loads((self.path / name).read_text())

    def change(self, name: str, **values: Any) -> str:
        """Set keys in a JSON file, and return its path."""
        (self.path / name).write_text(json.dumps({**self.json(name), **values}))
        return str(self.path / name)

    def unpacked(self, name: str) -> Path:
        (self.path / name).mkdir()
        subprocess.run(["tar", "-xf", f"{self.path / name}.tar", "--no-same-owner", "-C", self.path / name], check=True)
        return self.path / name

    def on_host(self, path: str) -> str:
        """Return the text of a file of the host, empty if there is none."""
        file = self.path / "host" / path.lstrip("/")
        return file.read_text() if file.exists() else ""

    def files(self, name: str) -> dict[str, bytes]:
        folder = self.path / name
        return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}
