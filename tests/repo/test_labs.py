# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""All labs in this checkout can exist at the same time, and have what their hosts need."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

import playbook_output
import pytest
import yaml
from ansible_collections.plainkube.cluster.extensions.lab.plainkube_lab import kernel
from ansible_collections.plainkube.cluster.extensions.lab.plainkube_lab.cli import read_inventory

CHECKOUT = Path(__file__).resolve().parents[2]


def test_labs_have_names_and_networks_of_their_own() -> None:
    scenarios = sorted(CHECKOUT.glob("molecule/*/inventory"))
    others = [*sorted(CHECKOUT.glob("tests/faults/inventories/*")), CHECKOUT / "inventories" / "lab"]
    labs = [read_inventory(path) for path in [*scenarios, *others]]
    assert [lab.name for lab in labs] == [*(path.parent.name for path in scenarios), *(path.name for path in others)]
    networks = [lab.subnet for lab in labs]
    assert len(networks) == len(set(networks))


@pytest.mark.parametrize(("swap", "cgroup_v1"), [(True, False), (False, True)])
def test_the_overrides_follow_the_machine(swap: bool, cgroup_v1: bool, tmp_path: Path) -> None:
    (tmp_path / "swaps").write_text("Filename Type Size Used Priority\n" + "/dev/sda3 partition 8 0 -2\n" * swap)
    if not cgroup_v1:
        (tmp_path / "cgroup.controllers").touch()
    text = (CHECKOUT / "inventories/lab/group_vars/all/overrides.yml").read_text()
    (tmp_path / "overrides.yml").write_text(re.sub("/proc/|/sys/fs/cgroup/", f"{tmp_path}/", text))
    that = f"preflight_allow_swap is sameas {swap} and preflight_allow_cgroup_v1 is sameas {cgroup_v1}"
    command = [Path(sys.executable).with_name("ansible"), "localhost", "-i,", f"-e@{tmp_path}/overrides.yml"]
    done = subprocess.run(
        [*command, "-m", "assert", "-a", f"that='{that}'"], capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr


def test_the_lab_loads_the_modules_that_a_host_would() -> None:
    default = yaml.safe_load((CHECKOUT / "roles/host/defaults/main.yml").read_text())["host_kernel_modules"]
    always, _plus, _of_options = default.partition("+")
    assert set(kernel.inspect().modules) == set(re.findall(r"'(\w+)'", always))


def description(inventory: str, *options: str) -> dict:
    """Return what playbooks/describe_cluster.yml says about an inventory."""
    return playbook_output.description(f"inventories/{inventory}", *options)


def artifacts_of(inventory: str, *options: str) -> set[str]:
    return {artifact.partition("=")[0] for artifact in description(inventory, *options)["artifacts"]}


def test_make_cluster_knows_all_shared_addresses_without_the_validation():
    first = {kind: addresses[0] for kind, addresses in description("lab")["shared_addresses"].items()}
    assert first == {"api": "10.89.77.100", "ingress": "10.89.77.101", "pool": "10.89.77.110"}


def test_make_cluster_fetches_what_its_hosts_install_and_nothing_else() -> None:
    """Never kube-bench or flannel, and no Traefik or Gateway API with plainkube_ingress: none."""
    binaries = {"cni-plugins", "containerd", "coredns-binary", "crictl", "etcd", "kube-router", "kubectl", "runc"}
    binaries |= {"kube-apiserver", "kube-controller-manager", "kube-proxy", "kube-scheduler", "kubelet"}
    images = {"agnhost", "coredns", "pause"}
    assert artifacts_of("lab", "-e", "plainkube_ingress=none") == binaries | images
    assert artifacts_of("lab") == binaries | images | {"gateway-api", "traefik"}
    # Its hosts pull images.
    assert artifacts_of("ha") == binaries
