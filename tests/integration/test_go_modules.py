# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""tools/artifacts builds only from modules in Go's checksum database, regardless of environment variables."""

from __future__ import annotations

import io
import json
import sys
import zipfile
from pathlib import Path
from typing import Any

import pytest

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools"))

from mirror import fill
from mirror.recipes import Build

MODULE, VERSION = "example.org/plainkube/tampered", "v1.0.0"


def test_a_proxy_cannot_serve_a_module_that_the_checksum_database_does_not_know(
    web: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    archive = io.BytesIO()
    with zipfile.ZipFile(archive, "w") as files:
        files.writestr(f"{MODULE}@{VERSION}/go.mod", f"module {MODULE}\n")
    web.files = {
        f"/{MODULE}/@v/{VERSION}.info": json.dumps({"Version": VERSION}).encode(),
        f"/{MODULE}/@v/{VERSION}.mod": f"module {MODULE}\n".encode(),
        f"/{MODULE}/@v/{VERSION}.zip": archive.getvalue(),
    }
    settings = {"GOPROXY": web.url, "GOSUMDB": "off", "GONOSUMDB": "*", "GOPRIVATE": "*", "GONOPROXY": "none"}
    for name, value in {**settings, "GOFLAGS": "-modcacherw", "GOMODCACHE": str(tmp_path / "modules")}.items():
        monkeypatch.setenv(name, value)
    monkeypatch.setattr(fill, "CACHE", tmp_path)
    build = Build("amd64", {"module": MODULE}, VERSION, [])
    monkeypatch.setattr(Build, "folder", "build")
    (tmp_path / "build" / "build").mkdir(parents=True)
    builder = fill.Builder(fill.Mirror(tmp_path / "mirror"), fill.Progress(1))
    with pytest.raises(fill.FillError, match="verifying"):
        builder._module_folder(build, MODULE)
    assert f"/{MODULE}/@v/{VERSION}.mod" in web.asked
