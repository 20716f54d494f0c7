# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs as root on a host whose kernel has project quotas, and puts its unit volume-sizes through real file systems.

Usage: quota_cases.py ext4|xfs. It plays the API at API_PORT, the kubelet's mounts, and a pod's root.
"""

from __future__ import annotations

import errno
import json
import os
import subprocess
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

API_PORT, UNIT, MIB = 16443, "plainkube-volume-sizes", 1 << 20
DISK, MOUNTS = Path("/home/my disk"), Path("/var/lib/kubelet/pods/1/volumes/kubernetes.io~local-volume")
FORMAT = {"ext4": "mkfs.ext4 -q -O quota,project", "xfs": "mkfs.xfs -q"}
sizes: dict[str, str] = {}


class Api(BaseHTTPRequestHandler):
    def do_GET(self):
        name = self.path.rpartition("/")[2]
        spec = {"storageClassName": "local", "claimRef": {"namespace": "shop", "name": name}}
        spec |= {"local": {"path": str(directory(name))}, "capacity": {"storage": sizes[name]}}
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"spec": spec}).encode())

    def log_message(self, *_arguments):
        """Keep the output clean."""


def shell(command):
    return subprocess.run(command, shell=True, check=True, stdout=subprocess.PIPE, text=True).stdout


def directory(name):
    return DISK / f"pvc-1_shop_{name}"


def grows_to(name):
    """Return the MiB that a pod's root can add to a volume, at most 100."""
    file = MOUNTS / name / "added"
    shell(f"setpriv --bounding-set=-sys_resource dd if=/dev/zero of={file} bs=1M count=100 status=none 2>&1; true")
    size = file.stat().st_size
    file.unlink()
    os.sync()
    return round(size / MIB)


def limit_of(name):
    """Return the MiB that df shows in a pod."""
    space = os.statvfs(MOUNTS / name)
    return round(space.f_blocks * space.f_frsize / MIB)


def until(what, condition, seconds=90):
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end, f"{what}: {shell(f'journalctl -n 20 -u {UNIT}')}"
        time.sleep(0.1)


def mount(name, size):
    sizes[name] = size
    directory(name).mkdir(exist_ok=True)
    shell(f"mkdir -p {MOUNTS}/{name} && mount --bind '{directory(name)}' {MOUNTS}/{name}")


def cases():
    # A volume of an earlier release: over its size, private to its user, and with a file that is being written.
    old = directory("old")
    (old / "rows").mkdir(parents=True)
    (old / "rows/1").write_bytes(b"x" * 20 * MIB)
    (old / "outside").symlink_to(DISK / "outside")
    (DISK / "outside").write_bytes(b"x" * 5 * MIB)
    os.mkfifo(old / "pipe")
    shell(f"chown -R 999 '{old}' && chmod -R go= '{old}'")
    mount("old", "10Mi")
    with (old / "log").open("wb", buffering=0) as log:
        shell(f"systemctl start {UNIT}")
        until("room for the old volume", lambda: limit_of("old") == 40)
        log.write(b"x" * MIB)
    (old / "rows/1").rename(old / "1")
    assert (old / "1").read_bytes() == b"x" * 20 * MIB
    assert grows_to("old") in (18, 19)

    mount("new", "10Mi")
    until("the limit of a new volume", lambda: limit_of("new") == 10, 10)
    assert grows_to("new") in (9, 10)
    # A pod that makes empty files.
    flood = f"import itertools\nfor n in itertools.islice(itertools.count(), 5000): open(f'{MOUNTS}/new/{{n}}', 'w')"
    command = ["setpriv", "--bounding-set=-sys_resource", sys.executable, "-c", flood]
    failure = subprocess.run(command, capture_output=True, text=True, check=False).stderr
    assert any(os.strerror(code) in failure for code in (errno.EDQUOT, errno.ENOSPC)), failure
    shell(f"rm {MOUNTS}/new/*")

    # Somebody has given this one a project.
    directory("foreign").mkdir()
    shell(f"chattr +P -p 7 '{directory('foreign')}'")
    mount("foreign", "1Mi")
    metrics = Path(f"/run/{UNIT}/metrics")
    until("the metrics", lambda: metrics.exists() and metrics.read_text().count("shop") == 9)
    assert grows_to("foreign") == 100

    sizes["new"] = "30Mi"
    (old / "1").unlink()
    os.sync()
    shell(f"systemctl restart {UNIT}")
    until("the changed limits", lambda: (limit_of("new"), limit_of("old")) == (30, 10))

    shell(f"systemctl stop {UNIT} && sed -i 's/ enforce$/ measure/' /etc/systemd/system/{UNIT}.service")
    shell(f"systemctl daemon-reload && systemctl start {UNIT}")
    until("the end of the limits", lambda: min(limit_of("new"), limit_of("old")) > 100)
    assert grows_to("new") == 100


def main(kind):
    threading.Thread(target=HTTPServer(("127.0.0.1", API_PORT), Api).serve_forever, daemon=True).start()
    shell(f"mkdir -p '{DISK}' && truncate -s 400M /var/tmp/disk && {FORMAT[kind]} /var/tmp/disk")
    shell(f"mount -o loop,prjquota /var/tmp/disk '{DISK}'")
    try:
        cases()
    finally:
        shell(f"systemctl stop {UNIT}; umount {MOUNTS}/* '{DISK}'; rm -r /var/tmp/disk /var/lib/kubelet/pods/1")
    print("passed")


if __name__ == "__main__":
    main(sys.argv[1])
