# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check mode writes nothing, and no run prints a secret. The tests start with empty hosts, and run in order."""

from __future__ import annotations

import base64
import re

import pytest
from faults_lab import SECOND_CHECK, WITHOUT_PROCESS, Lab, printed_keys
from plainkube_lab.access import lab_folder

# Every file with its change time, except for those that systemd's timers and Python's imports write by themselves.
HOST_STATE = """set -e
find /etc /opt /usr /var/lib -xdev -name __pycache__ -prune -o -path /var/lib/systemd -prune \\
    -o -type d -printf '%p %m %u\\n' -o -printf '%p %C@\\n'
ls /sys/class/net
cat /proc/sys/net/ipv4/ip_forward
"""


def secrets_of(text: str) -> set[str]:
    """Return the lines of a file's private keys, including keys in a kubeconfig. These must never be printed."""
    encoded = re.findall(r"client-key-data: *(\S+)", text)
    whole = "\n".join([text, *(base64.b64decode(key).decode() for key in encoded)])
    keys = re.findall(r"-BEGIN [A-Z ]*PRIVATE KEY-+\n(.+?)\n-+END", whole, re.DOTALL)
    # A key's last line may contain only the public key, which also appears in certificates and CSRs.
    return {line for key in keys for line in key.splitlines()[:-1]}.union(encoded)


def state_of_hosts(lab: Lab) -> set[str]:
    """Return a line for each file and network interface of each host."""
    return {f"{host}: {line}" for host, text in lab.each([*lab.nodes], HOST_STATE).items() for line in text.split("\n")}


def test_check_mode_writes_nothing_on_empty_hosts(lab: Lab) -> None:
    before = state_of_hosts(lab)
    run = lab.converge("--check", "--diff", "-vvv")
    assert run.changed == set(lab.nodes)
    assert sorted(state_of_hosts(lab) ^ before) == []
    assert not (lab_folder(lab.description.name) / "state").exists()
    assert printed_keys(run) == []


@pytest.mark.long
def test_the_diff_of_a_first_run_names_configuration_and_fits_into_awx(lab: Lab) -> None:
    output = lab.converge("--check", "--diff").output
    assert "authorization.yml" in output
    assert "--authorization-config=" not in output
    assert "from __future__ import" not in output
    assert "openAPIV3Schema" not in output
    assert len(output.encode()) < 2**20


def test_a_verbose_first_run_prints_no_secret(lab: Lab) -> None:
    run = lab.converge("--diff", "-vvv")
    assert run.changed == set(lab.nodes)
    state = lab_folder(lab.description.name) / "state"
    texts = [path.read_text() for path in state.rglob("*") if path.is_file()]
    with_keys = "grep -rlsE 'PRIVATE KEY-|client-key-data' /etc /var/lib/kubelet | xargs cat"
    texts += lab.each([*lab.nodes], with_keys).values()
    secrets = {(state / "secrets" / "encryption-key").read_text().strip()}.union(*map(secrets_of, texts))
    assert len(secrets) > 20
    assert [secret for secret in secrets if secret in run.output] == []
    assert printed_keys(run) == []


def test_a_converged_worker_enters_two_tasks(lab: Lab) -> None:
    """A new feature must not add to these. Put what it does on a host into a record."""
    run = lab.converge()
    assert run.changed == set()
    # As the first host by name, this worker also enters the tasks that run once for all.
    once = [
        "Note the regular run",
        "Validate the inventory and variables",
        "Group the hosts by their role",
        "Check the files of the applications",
        "Read the versions of the etcd and control-plane hosts that --limit leaves out",
        "Check the host's requirements",
        "Keep the hosts that the inventory lacks as peers",
        "Keep a copy of the settings that a missing variable removes",
        "Check that every artifact is available",
        "Check the tenants document",
        "Read who is connected to the pods",
        "Check that no new safeguard cuts something in use",
        "Try the network to new hosts",
        "Tell the API server which hosts are members of the cluster",
        "Check every component of the host",
        "Check connections, NetworkPolicies, logs and exec",
        "Remove the workload of a failed smoke test",
        "Write the cluster's record",
        "Limit the trust in replaced signers",
        "Store that limit on the etcd hosts",
        "Fail if the cluster differs from its inventory",
    ]
    once += WITHOUT_PROCESS
    assert [task for task in run.entered_tasks(lab.worker) if task not in (*once, SECOND_CHECK)] == [
        "Inspect the host",
        "Compare the host with all its components",
    ]
