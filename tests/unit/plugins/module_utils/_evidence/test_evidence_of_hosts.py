# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter for secrets, the limits of time and size, and what a host refuses to read."""

from __future__ import annotations

import json
import shutil
import threading
import time
from pathlib import Path
from urllib.parse import quote

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._evidence import container_logs, host_evidence
from ansible_collections.plainkube.cluster.plugins.module_utils._evidence.parts import CUT, Collector, LeftOut
from ansible_collections.plainkube.cluster.plugins.module_utils._evidence.redaction import (
    redacted,
    with_lines,
    without_requests,
)

SECRET = "hunter2hunter2"


@pytest.mark.parametrize(
    "text",
    [
        "password=@@ user=me",
        "DB_PASSWORD: @@",
        'msg="{\\"client_secret\\":\\"two words @@\\"}"',
        '{"apiKey": "a \\" @@"}',
        "AWS_SECRET_ACCESS_KEY='a @@'",
        "GET /login?access_token=@@&page=2",
        "--registry-password @@",
        "    auth_pass @@",
        "curl -u me:@@",
        "postgres://me:a@b@@@db/shop".replace("@@@", SECRET + "@"),
        "https://abc@@@git.example.org".replace("@@@", SECRET + "@"),
        "Authorization: Token @@",
        "Cookie: a=b; session=@@",
        "with Bearer @@",
        "eyJhbGciOiJS.eyJhdWQiOl.@@",
        'Environment="A=b" \\\n  "C=@@"',
        "SetCredential=name:@@",
        "container &Container{Name:a,Env:[]EnvVar{EnvVar{Name:A,Value:@@,},},} start failed",
        '"ExecSync cmd from runtime service failed" cmd=["mysql","-p@@"]',
        '"Probe failed" probeType="Readiness" output="@@"',
        '"Probe failed" probeType="Readiness" output=<\n      @@\n    >\n',
        "a: -----BEGIN EC PRIVATE KEY-----\nb: @@\nc: -----END EC PRIVATE KEY-----",
        "MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg@@",
    ],
)
def test_credentials_are_removed(text):
    assert SECRET not in redacted(text.replace("@@", SECRET))


@pytest.mark.parametrize(
    "text",
    [
        "--service-account-key-file=/etc/kubernetes/pki/service-account.pub --tls-private-key-file=%d/a.key",
        'secret "web" not found; invalid bearer token; tokens: 3',
        "LoadCredential=a.key:/etc/pki/a.key --client-cert-auth=true --kubelet-client-key=%d/a.key",
        "sha256:" + "0123456789abcdef" * 4,
        "k8s.io/apiserver/pkg/admission/plugin/policy/generic/ValidatingAdmissionPolicyBindingList",
        '"Probe failed" output="HTTP probe failed with statuscode: 500"',
        "https://10.0.0.1:6443/api registry.example.org:5000/web@sha256:abc",
    ],
)
def test_what_explains_a_fault_stays(text):
    assert redacted(text) == text


def test_known_values_are_removed_in_any_spelling():
    value = 'correct "horse" battery/staple'
    known = with_lines([value, "first line\nTr0ub&dor-4711\n", "etcd", ""])
    texts = [value, f"password={value}", json.dumps(value), quote(value, safe="")]
    assert [text for text in texts if "horse" in redacted(text, known)] == []
    assert redacted(r'{"msg":"got Tr0ub\u0026dor-4711"}', known) == '{"msg":"got <removed>"}'
    assert redacted("etcd", known) == "etcd"


@pytest.mark.parametrize("piece", ["a", "://", "-", "--a", "cmd=[", 'token="', "eyJ", "-----BEGIN PRIVATE KEY-----\n"])
def test_a_log_cannot_stall_the_filter(piece):
    begin = time.process_time()
    redacted(piece * (100_000 // len(piece)))
    assert time.process_time() - begin < 3


def test_parts_that_fail_or_hang_do_not_stop_the_others():
    collector, never = Collector(), threading.Event()
    jobs = {
        "hangs": never.wait,
        "fails": lambda: 1 / 0,
        "missing": lambda: host_evidence.printed(["no-such-program"], 1),
    }
    assert collector.gather({**jobs, "works": lambda: "text"}, 0.5) == {"works": "text"}
    never.set()
    assert [line[:2] for line in collector.log] == [("failed", "hangs"), ("failed", "fails"), ("left out", "missing")]


def test_large_files_lose_their_oldest_lines():
    collector = Collector()
    files = collector.fitted({"large": "".join(f"zeile ä {n}\n" for n in range(999)), "small": "all\n"}, 200)
    assert files["small"] == "all\n"
    assert files["large"].startswith(f"{CUT}zeile ä ")
    assert files["large"].endswith(" 998\n")
    assert len("".join(files.values()).encode()) <= 200
    assert [line[:2] for line in collector.log] == [("cut", "large")]


def test_keys_kubeconfigs_and_links_are_not_read(tmp_path):
    texts = {
        "key": "-----BEGIN PRIVATE KEY-----",
        "kubeconfig": "current-context: a",
        "unit": "--proxy-client-key-file=a",
    }
    for name, text in texts.items():
        (tmp_path / name).write_text(text)
    (tmp_path / "link").symlink_to("unit")
    assert host_evidence.configuration(str(tmp_path / "unit")) == texts["unit"]
    for name in ("key", "kubeconfig", "link"):
        with pytest.raises(LeftOut):
            host_evidence.configuration(str(tmp_path / name))


@pytest.fixture
def volume(tmp_path):
    found = tmp_path / "volumes/kubernetes.io~secret/app"
    (found / "..now").mkdir(parents=True)
    (found / "..data").symlink_to("..now")
    (found / "..now/settings").write_text("[db]\n" + "#\n" * 40_000 + "password = from-a-file\n")
    return found


@pytest.fixture
def log_of(tmp_path, monkeypatch):
    """Return a function that gives the log of a failed container, or why there is none. Its init container mounts."""
    log = "T stdout P web from-a-file from-a-flag from-a-url from-a-v\nT stdout F ariable /usr/bin:/bin\n"
    (tmp_path / "log").write_text(log)
    environment = ["PATH=/usr/bin:/bin", "NAME=web", "URL=https://me:from-a-url@db"]
    processes = {
        "init": {"args": ["/setup"], "env": ["ANY=from-a-variable"]},
        "app": {"args": ["/server", "--any=from-a-flag"], "env": environment},
    }

    def collect(mount, namespace="shop", applications=True, created=2**62):
        common = {
            "labels": {"io.kubernetes.pod.namespace": namespace},
            "state": "CONTAINER_EXITED",
            "createdAt": created,
        }
        listed = [{**common, "id": name, "metadata": {"name": name, "attempt": 0}} for name in processes]

        def crictl(_seconds, verb, name, *_more):
            status = {"logPath": str(tmp_path / "log"), "mounts": [{"hostPath": str(mount)}] * (name == "init")}
            inspected = {"status": status, "info": {"runtimeSpec": {"process": processes.get(name)}}}
            return {"containers": listed} if verb == "ps" else inspected

        monkeypatch.setattr(container_logs, "_crictl", crictl)
        collector = Collector()
        logs = container_logs.container_logs(collector, [], applications, 30)
        return logs.get(f"pods/{namespace}//app.0.log") or ": ".join(collector.log[0][::2])

    return collect


def test_a_log_loses_what_any_container_of_its_pod_was_given(log_of, volume, tmp_path):
    (part := tmp_path / "volume-subpaths/app/init/0").mkdir(parents=True)
    assert log_of(volume) == log_of(part) == "T stdout F web <removed> <removed> <removed> <removed> /usr/bin:/bin\n"


def test_a_log_that_cannot_be_cleaned_is_left_out(log_of, volume, tmp_path):
    assert log_of(volume, created=1).startswith("left out: a Secret of its pod has changed")
    shutil.rmtree(volume / "..now")
    for gone in (volume, "volume-subpaths/app/init/0", "volumes/kubernetes.io~csi/a/mount"):
        assert log_of(tmp_path / gone).startswith("left out: the Secrets of its pod are no longer on the node")
    assert log_of(tmp_path / "volumes/kubernetes.io~projected/kube-api-access-a1b2c").startswith("T stdout")


def test_by_default_only_the_logs_of_the_cluster_itself_are_collected(log_of, volume):
    defaults = (Path(container_logs.__file__).parents[3] / "roles/evidence/defaults/main.yml").read_text()
    default = "\nevidence_application_logs: false\n" not in defaults
    assert log_of(volume, "shop", default) == f"left out: {container_logs.NOT_ASKED}"
    assert log_of(volume, "kube-system", default).startswith("T stdout")


def test_requests_count_as_logs_of_applications(log_of, volume):
    assert log_of(volume, "plainkube-ingress").startswith("T stdout")
    assert log_of(volume, "plainkube-ingress", False) == f"left out: {container_logs.NOT_ASKED}"
    for line in (
        '0/0 "GET /reset/@@ HTTP/1.1"',
        '"PUT https://a/@@',
        '{"RequestPath":"/@@"}',
        'Get "http://a/?code=@@"',
    ):
        assert SECRET not in without_requests(line.replace("@@", SECRET))


def test_only_logs_of_the_cluster_and_of_pods_in_trouble_are_chosen():
    def container(namespace, pod, attempt=0):
        labels = {
            f"io.kubernetes.pod.{key}": text for key, text in {"namespace": namespace, "name": pod, "uid": pod}.items()
        }
        return {
            "labels": labels,
            "metadata": {"name": "c", "attempt": attempt},
            "state": "CONTAINER_RUNNING",
            "createdAt": "1",
        }

    containers = [
        container("kube-system", "dns"),
        container("a", "fine"),
        container("a", "again", 2),
        container("a", "slow"),
    ]
    chosen = ["pods/a/slow/c.0.log", "pods/a/again/c.2.log", "pods/kube-system/dns/c.0.log"]
    assert list(container_logs.chosen(containers, ["slow"])) == chosen
