# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The file of checksums beside an inventory, and the releases that need only their number."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts import pins
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import entries, resolve
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.mirror import Mirror
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.proxies import NONE
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import shipped_catalogue

ONE, OTHER = "a" * 64, "b" * 64


def patch(name, number):
    return f"{entries(shipped_catalogue())[name]['versions'][0].rpartition('.')[0]}.{number}"


NEW = patch("kubelet", 99)
KUBELET = f"kubelet/{NEW}/linux/arm64/kubelet"


def test_a_number_adds_only_newer_patch_releases_of_programs():
    asked = {name: patch(name, 99) for name in ("runc", "traefik", "coredns")}
    asked |= {"containerd": patch("containerd", 0), "etcd": "3.99.1", "crictl": 1.5, "other": "1.2.3"}
    assert pins.of_inventory({}, NEW, asked, "", []) == {"runc": {asked["runc"]: {}}, "kube-apiserver": {NEW: {}}}
    for wrong in ("", None, "1.99.1", f"v{NEW}", f"{NEW}/../x", patch("kubelet", 0)):
        assert pins.of_inventory({}, wrong, "text", "", ["a,b"]) == {}


def test_the_file_is_beside_the_first_inventory_and_the_variable_overrides_it(tmp_path):
    (tmp_path / "hosts.yml").touch()
    lines = [
        f"{ONE}  {KUBELET}",
        f"{ONE}  {KUBELET.replace('arm', 'amd')}",
        f"{ONE}  kubelet/1.2.3/linux/amd64/kubelet",
    ]
    (tmp_path / pins.NAME).write_text("\r\n".join(lines))
    for source in (tmp_path, tmp_path / "hosts.yml"):
        found = pins.of_inventory({"kubelet": {NEW: {"amd64": OTHER}}}, "", {}, "", ["host," * 2000, str(source), "/"])
        assert found == {"kubelet": {NEW: {"amd64": OTHER, "arm64": ONE}}}


def test_lines_are_only_added(tmp_path):
    path = tmp_path / "pins"
    path.write_text(f"# Reviewed\n{ONE}  {KUBELET}")
    assert pins.add(str(path), {KUBELET: ONE, "runc/1.4.9/runc.amd64": OTHER}) == ["runc/1.4.9/runc.amd64"]
    text = f"# Reviewed\n{ONE}  {KUBELET}\n{OTHER}  runc/1.4.9/runc.amd64\n"
    with pytest.raises(pins.PinsError, match="Find out who changed it"):
        pins.add(str(path), {"etcd/3.7.9/file": ONE, KUBELET: OTHER})
    assert path.read_text() == text
    with pytest.raises(pins.PinsError, match="set plainkube_checksums_file"):
        pins.add(str(tmp_path / "missing/pins"), {KUBELET: ONE})


@pytest.mark.parametrize("line", ["<<<<<<< HEAD", f"{ONE[1:]}  {KUBELET}", f"{ONE}  kubelet", f"{OTHER}  {KUBELET}"])
def test_a_wrong_line_is_named(tmp_path, line):
    (tmp_path / "pins").write_text(f"{ONE}  {KUBELET}\n{line}\n")
    with pytest.raises(pins.PinsError, match="pins, line 2: "):
        pins.read(str(tmp_path / "pins"))


def test_a_built_file_is_pinned_only_if_hosts_get_it(tmp_path):
    runc = resolve(shipped_catalogue(), "runc", entries(shipped_catalogue())["runc"]["versions"][0], "amd64")
    mirror = Mirror(tmp_path)
    mirror.publish(runc, lambda stream: stream.write(b"built"), "a module")
    found = [pins.checksum_to_pin(runc, source, str(tmp_path), NONE) for source in ("upstream", "file:///srv")]
    assert found == ["", mirror.checksum(runc)]
