# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which volumes the program volume-sizes finds, and their limits. tests/faults/quota_cases.py has real quotas."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host import unit_metrics, volume_sizes
from ansible_collections.plainkube.cluster.plugins.module_utils._host.project_quotas import Quota

MIB = 1 << 20


def volume(path, claim="data", storage_class="local"):
    spec = {"local": {"path": str(path)}, "capacity": {"storage": "1Mi"}, "storageClassName": storage_class}
    return {"spec": {**spec, "claimRef": {"namespace": "shop", "name": claim}}}


def mountinfo(*names):
    place = "/var/lib/kubelet/pods/1/volumes/kubernetes.io~local-volume"
    return "".join(f"1 1 8:1 /x {place}/{name} rw shared:1 - ext4 /dev/sda1 rw\n" for name in names)


@pytest.mark.parametrize(
    ("quota", "limit"),
    [
        (Quota(0, 0, 1), 100),
        (Quota(100 * MIB, 100 * MIB, 9), 100),
        # Found almost full or over its size, by its bytes or its files.
        (Quota(0, 95 * MIB, 9), 190),
        (Quota(0, 300 * MIB, 9), 600),
        (Quota(0, MIB, 256 * 300), 600),
        # That is granted once, and ends when the data fits again.
        (Quota(600 * MIB, 590 * MIB, 9), 600),
        (Quota(600 * MIB, 80 * MIB, 9), 100),
        # Somebody has raised the size.
        (Quota(95 * MIB, 95 * MIB, 9), 100),
    ],
)
def test_a_new_limit_leaves_room_for_the_next_write(quota, limit):
    assert volume_sizes.limit_for(100 * MIB, quota) == limit * MIB


def test_volumes_are_measured_also_without_their_pod_and_other_directories_are_not(tmp_path):
    (tmp_path / "pvc-1_shop_data").mkdir()
    (tmp_path / "pvc-1_shop_data/rows").write_bytes(b"x" * 2 * MIB)
    objects = {
        "any-name": volume(tmp_path / "pvc-1_shop_data"),
        "gone": volume(tmp_path / "pvc-2_shop_gone", "gone"),
        "by-hand": volume(tmp_path, "by-hand"),
        "other-class": volume(tmp_path / "pvc-1_shop_data", "other", "fast"),
    }
    node = volume_sizes.Node(objects.__getitem__, enforce=True)
    node.look(mountinfo(*objects), 0)
    node.look("", 1)
    (tmp_path / "plainkube-volume-sizes").mkdir()
    (tmp_path / "plainkube-volume-sizes/metrics").write_text(volume_sizes.metrics_text(node.volumes))
    lines = unit_metrics.metrics_text({}, 0, tmp_path).splitlines()
    used, size, limit = (line.split() for line in lines if line.startswith("plainkube_volume_"))
    labels = '{namespace="shop",persistentvolumeclaim="data"}'
    assert (size, limit[1]) == ([f"plainkube_volume_size_bytes{labels}", str(MIB)], "0")
    assert 2 * MIB <= int(used[1]) < 3 * MIB


def test_a_volume_that_the_api_does_not_show_is_asked_for_again_soon_and_the_others_each_minute(tmp_path, capsys):
    asked = []

    def read(name):
        asked.append(name)
        if asked == ["a"]:
            raise OSError("the API answers 403")
        return volume(tmp_path / f"pvc-{name}", name)

    node = volume_sizes.Node(read, enforce=True)
    assert [node.look(mountinfo("a", "b"), now) for now in (0, 1, 30, 60)] == [1, 59, 30, 1]
    assert asked == ["a", "b", "a", "b"]
    assert capsys.readouterr().err == "Cannot limit the volume a: the API answers 403\n"
