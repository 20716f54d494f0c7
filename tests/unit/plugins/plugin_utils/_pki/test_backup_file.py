# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
import json
import random
import zipfile

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import backup_file

NOTE = {"id": "0a1b2c3d" * 8, "time": "2027-01-01T00:00:00Z", "tags": ["proven", "format=2"]}
PARTS = [b"a ConfigMap " * 9000, random.Random(1).randbytes(200_000), b""]


def written(folder, parts=PARTS, **note):
    files = {"stored.json": json.dumps(NOTE | note), "etcd.db.json": "{}"}
    backup_file.write(folder / "backup.zip", files, parts, "right")
    return folder / "backup.zip"


def test_only_the_passphrase_gives_the_snapshot_back(tmp_path):
    path = written(tmp_path)
    assert (path.stat().st_mode & 0o777, b"ConfigMap" in path.read_bytes()) == (0o600, False)
    assert backup_file.unpack(path, tmp_path, ["new", "right"]).read_bytes() == b"".join(PARTS)
    with pytest.raises(PlainkubeError, match="cannot be decrypted"):
        backup_file.unpack(path, tmp_path, ["wrong"])


@pytest.mark.parametrize("change", [lambda data: data[:-20], lambda data: data[:99] + b"xx" + data[101:]])
def test_a_changed_database_is_refused(change, tmp_path):
    with zipfile.ZipFile(written(tmp_path)) as whole, zipfile.ZipFile(tmp_path / "changed.zip", "w") as changed:
        for name in whole.namelist():
            changed.writestr(name, change(whole.read(name)) if name == backup_file.DATABASE else whole.read(name))
    with pytest.raises(PlainkubeError, match="is damaged"):
        backup_file.unpack(tmp_path / "changed.zip", tmp_path, ["right"])


def test_unfinished_newer_and_foreign_files_are_not_listed(tmp_path):
    def interrupted():
        yield b"part"
        raise PlainkubeError("lost")

    with pytest.raises(PlainkubeError, match="lost"):
        written(tmp_path, interrupted())
    (tmp_path / "notes.zip").write_text("mine")
    assert backup_file.listed(tmp_path) == {}
    with pytest.raises(PlainkubeError, match="Upgrade the collection"):
        backup_file.described(written(tmp_path, tags=["format=99"]))
    assert backup_file.listed(tmp_path) == {}
    assert [*backup_file.listed(written(tmp_path).parent).values()] == [tmp_path / "backup.zip"]
