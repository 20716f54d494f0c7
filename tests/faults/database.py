# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A PostgreSQL from Debian's packages in a lab, and a client that commits numbered rows."""

from __future__ import annotations

import io
import itertools
import re
import subprocess
from pathlib import Path

from faults_lab import FOLDER, wait_for
from mirror.fill import HOST_ARCH
from mirror.oci import write_image

KUBECTL = "kubectl --kubeconfig=/etc/kubernetes/admin.conf"
IMAGE = "localhost/shell:1"
CLAIM = "bank/data-db-0"
# It prints each row whose commit was acknowledged, with the time.
CLIENT = """n=0; while sleep 0.1; do n=$((n + 1))
PGCONNECT_TIMEOUT=2 psql -q -h db.bank -c "insert into rows values ($n)" 2>/dev/null && echo $n $(date +%s); done"""


def image():
    """Return an archive with this machine's PostgreSQL and busybox."""
    installed = sorted(Path("/usr/lib/postgresql").glob("*/bin/initdb"))
    assert installed, "This test needs Debian's package postgresql."
    home = installed[-1].parents[1]
    programs = [home / "bin" / name for name in ("initdb", "pg_ctl", "pg_dump", "postgres", "psql")]
    modules = [home / "lib" / f"{name}.so" for name in ("plpgsql", "dict_snowball")]
    libraries = re.findall(r"(\S+)(?: => (\S+))? \(0x", subprocess.check_output(["ldd", *programs], text=True))
    data = [path for path in Path("/usr/share/postgresql", home.name).rglob("*") if path.is_file()]
    files = {str(path): Path(path).read_bytes() for path in (*programs, *modules, *data)}
    files |= {
        str(Path("/usr/lib", name)): Path(path or name).read_bytes() for name, path in libraries if "/" in name + path
    }
    files |= {f"/usr/bin/{path.name}": f'#!/bin/sh\nexec {path} "$@"\n'.encode() for path in programs}
    files |= {
        "/etc/passwd": b"postgres:x:999:999::/tmp:/bin/sh\n",
        "/usr/share/zoneinfo/UTC": Path("/usr/share/zoneinfo/UTC").read_bytes(),
    }
    folders = sorted({str(parent) for path in files for parent in Path(path).parents} - {"/"})
    entries = [(path[1:], files.get(path), 0o755) for path in (*folders, *files)]
    stream = io.BytesIO()
    write_image(
        stream, {"reference": IMAGE, "entrypoint": ["/bin/sh"]}, HOST_ARCH, Path("/bin/busybox").read_bytes(), entries
    )
    return stream.getvalue()


class Database:
    """host: the control-plane host of its cluster."""

    def __init__(self, lab, host):
        self.lab, self.host = lab, host

    def kubectl(self, words, text="", **options):
        return self.lab.ssh(self.host, f"{KUBECTL} {words}", text, timeout=300, **options)

    def import_image(self):
        archive = image()
        for host in self.lab.nodes:
            self.lab.send(host, archive, "/root/image.tar")
        self.lab.each([*self.lab.nodes], "ctr -n k8s.io images import /root/image.tar")

    def apply(self):
        self.kubectl("apply -f -", (FOLDER / "manifests/postgres.yml").read_text())

    def start_client(self):
        overrides = f'{{"spec": {{"nodeName": "{self.host}", "securityContext": {{"runAsUser": 999}}}}}}'
        self.kubectl(f"run client --image={IMAGE} --overrides='{overrides}' --command -- sh -c \"$(cat)\"", CLIENT)

    def commits(self):
        """Return the time of each acknowledged row."""
        return dict(map(int, line.split()) for line in self.kubectl("logs client", fatal=False).splitlines())

    def rows(self):
        return set(map(int, self.kubectl("-n bank exec db-0 -c db -- psql -Atc 'select n from rows'").split()))

    def node(self):
        return self.kubectl("-n bank get pod db-0 -o jsonpath={.spec.nodeName}", fatal=False)

    def await_commits(self):
        """Wait until the client commits again, and return all commits."""
        before = len(self.commits())
        wait_for("new commits", lambda: len(self.commits()) > before + 3, 120)
        return self.commits()

    def longest_pause(self, after):
        """Return the longest time without a commit since a row, in seconds."""
        times = [time for row, time in self.await_commits().items() if row >= after]
        return max(second - first for first, second in itertools.pairwise(times))
