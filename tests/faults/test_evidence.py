# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""collect_evidence.yml on a real cluster: with planted secrets, a host that does not answer, and no API."""

from __future__ import annotations

import base64
import re
import secrets
import shutil
import tarfile
from contextlib import contextmanager
from pathlib import Path

import yaml
from faults_lab import Lab, api_at, printed_keys, wait_for
from plainkube_lab.access import lab_folder

INVENTORY = SHARED_LAB = "faults-monitoring"
PLAYBOOK = "playbooks/collect_evidence.yml"
NAMESPACE = "evidence"
DROP_IN = "/etc/systemd/system/plainkube-undo.service.d"
# The images have no shell, so pods get that of the host.
SHELL = ("usr", "lib", "lib64")
# Nothing listens on this port of the lab's hosts.
CLOSED = 9


class Planted(dict):
    """A new secret for each name. Lower case and digits, so that no pattern recognises it by itself."""

    def __missing__(self, name):
        return self.setdefault(name, "x" + secrets.token_hex(8))


def collect(lab, folder, *words, **extra):
    """Return the run, and the texts in its archive by name."""
    run = lab.converge(*words, playbook=PLAYBOOK, extra={"evidence_folder": str(folder / "out"), **extra})
    [path] = (folder / "out").iterdir()
    assert not run.changed
    assert path.stat().st_mode & 0o777 == 0o600
    assert path.stat().st_size < 20e6
    with tarfile.open(path) as archive:
        files = {one.name.partition("/")[2]: archive.extractfile(one).read().decode() for one in archive}
    print(f"{run.seconds:.0f} s, {path.stat().st_size} bytes\n{files['summary.txt']}")
    return run, files


def failing_pods(image, planted):
    script = (
        'echo started $0 $1 $PLAIN $FROM_SECRET $FROM_MAP; cat /secret/file; echo; echo "$PLAIN" | base64; '
        "cat /var/run/secrets/kubernetes.io/serviceaccount/token; echo; "
        f"echo {planted['unnamed']}; "
        f"echo login password={planted['log']}; echo $FROM_SECRET > /dev/termination-log; exit 3"
    )
    container = {
        "name": "app",
        "image": image,
        "command": ["sh", "-c", script, planted["argument"], f"--flag={planted['flag']}"],
        "env": [
            {"name": "PATH", "value": "/usr/bin"},
            {"name": "PLAIN", "value": planted["environment"]},
            {"name": "FROM_SECRET", "valueFrom": {"secretKeyRef": {"name": "app", "key": "variable"}}},
            {"name": "FROM_MAP", "valueFrom": {"configMapKeyRef": {"name": "app", "key": "variable"}}},
        ],
        "volumeMounts": [{"name": name, "mountPath": f"/{name}", "readOnly": True} for name in ("secret", *SHELL)],
    }
    probe = {"exec": {"command": ["sh", "-c", f"echo $FROM_SECRET {planted['probe']}; exit 1"]}, "periodSeconds": 1}
    containers = {
        "crashes": container,
        "unready": {**container, "command": ["sleep", "3600"], "readinessProbe": probe},
        "never-starts": {**container, "command": ["/missing", planted["argument"]]},
    }
    volumes = [{"name": "secret", "secret": {"secretName": "app"}}]
    volumes += [{"name": name, "hostPath": {"path": f"/{name}"}} for name in SHELL]
    return [
        {
            "metadata": {"name": name, "annotations": {"note": planted["annotation"]}},
            "spec": {"nodeName": "alpha", "containers": [one], "volumes": volumes, "terminationGracePeriodSeconds": 0},
        }
        for name, one in containers.items()
    ]


@contextmanager
def planted_in_api(lab, planted):
    api = api_at(lab, "alpha")
    image = next(name for one in api.read_node("alpha").status.images for name in one.names if "agnhost" in name)
    api.create_namespace(
        {"metadata": {"name": NAMESPACE, "labels": {"pod-security.kubernetes.io/enforce": "privileged"}}}
    )
    try:
        data = {"variable": planted["secret variable"], "file": planted["secret file"]}
        api.create_namespaced_secret(NAMESPACE, {"metadata": {"name": "app"}, "stringData": data})
        api.create_namespaced_config_map(NAMESPACE, {"metadata": {"name": "app"}, "data": {"variable": planted["map"]}})
        wait_for("a service account", lambda: bool(api.list_namespaced_service_account(NAMESPACE).items), 60)
        for pod in failing_pods(image, planted):
            api.create_namespaced_pod(NAMESPACE, pod)
        message = f"planted event: token={planted['event']} {planted['backup password']}"
        about = {"kind": "Pod", "name": "crashes", "namespace": NAMESPACE}
        api.create_namespaced_event(
            NAMESPACE, {"metadata": {"name": "one"}, "involvedObject": about, "message": message}
        )

        def all_have_failed():
            events = api.list_namespaced_event(NAMESPACE).items
            seen = {(event.involved_object.name, event.reason) for event in events}
            return seen >= {("crashes", "BackOff"), ("unready", "Unhealthy"), ("never-starts", "Failed")}

        wait_for("three pods that fail", all_have_failed, 60)
        yield
    finally:
        api.delete_namespace(NAMESPACE)


@contextmanager
def planted_on_host(lab, planted):
    state = lab_folder(lab.description.name) / "state"
    known = " ".join(planted[name] for name in ("backup password", "backup variable", "proxy", "registry"))
    lines = [
        f"planted line: {known} Authorization: Bearer {planted['journal']}",
        (state / "secrets/encryption-key").read_text().strip(),
        *(state / "pki/front-proxy.key").read_text().splitlines(),
    ]
    # The journal would keep the real keys, so they are planted with their lines reversed.
    lines[1:] = [line if line.startswith("-----") else line[::-1] for line in lines[1:]]
    planted.update(
        {f"key line {number}": line for number, line in enumerate(lines[1:]) if not line.startswith("-----")}
    )
    entry = "printf 'MESSAGE=%s\\nOBJECT_SYSTEMD_UNIT=kubelet.service\\n'"
    send = f'while read -r line; do {entry} "$line" | logger --journald; done'
    lab.ssh("alpha", send, "\n".join(lines) + "\n")
    drop_in = (
        f"[Service]\nEnvironment=PLANTED={planted['drop-in']}\nExecStartPost=/bin/true --token {planted['option']}\n"
    )
    try:
        lab.ssh("alpha", f"mkdir -p {DROP_IN} && cat > {DROP_IN}/planted.conf", drop_in)
        lab.ssh("alpha", "cat >> /etc/crictl.yaml", f"# planted password: {planted['file']}\n")
        yield
    finally:
        lab.ssh("alpha", f"rm -rf {DROP_IN}; sed -i '/^# planted/d' /etc/crictl.yaml")


def real_secrets(lab):
    """Return each line of each private key of the lab, and the key that encrypts Secrets."""
    state = lab_folder(lab.description.name) / "state"
    texts = [path.read_text() for path in state.rglob("*.key")]
    command = "find /etc /var/lib/kubelet/pki -name '*.key' -o -name 'kubelet-*.pem' | xargs cat"
    texts += lab.each(lab.members("control_plane"), command).values()
    keys = re.findall(r"(?s)BEGIN [A-Z ]*PRIVATE KEY-----\n(.*?)\n-----END", "".join(texts))
    assert len(keys) > 30
    user = yaml.safe_load((state / "admin.conf").read_text())["users"][0]["user"]
    others = [user["client-key-data"][60:120], (state / "secrets/encryption-key").read_text().strip()]
    return [*others, *(line for key in keys for line in key.splitlines() if len(line) > 16)]


def test_planted_secrets_are_not_in_the_evidence(lab, tmp_path):
    planted = Planted()
    variables = {
        "plainkube_backup_repository": "s3:https://backups.invalid/etcd",
        "plainkube_backup_password": planted["backup password"],
        "plainkube_backup_environment": {"ANY_NAME": planted["backup variable"]},
        "plainkube_http_proxy": f"http://user:{planted['proxy']}@proxy.invalid:3128",
        "container_runtime_registries": [
            {"name": "registry.invalid", "username": "me", "password": planted["registry"]}
        ],
    }
    (tmp_path / "secrets.yml").write_text(yaml.safe_dump(variables))
    with planted_in_api(lab, planted), planted_on_host(lab, planted):
        run, files = collect(lab, tmp_path, "-vvv", "-e", f"@{tmp_path}/secrets.yml", evidence_application_logs=True)
        _run, by_default = collect(lab, tmp_path / "default", "-e", f"@{tmp_path}/secrets.yml")

    # No filter recognises this one.
    unnamed = planted.pop("unnamed")
    assert any(unnamed in text for text in files.values())
    assert [name for name, text in by_default.items() if unnamed in text or "/pods/evidence/" in name] == []
    assert "set evidence_application_logs" in by_default["collector.log"]

    texts = {**files, "the output": run.output}
    encoded = {"base64": base64.b64encode(planted["environment"].encode()).decode()[:20]}
    values = {**planted, **encoded, **dict(enumerate(real_secrets(lab)))}
    assert [(what, name) for what, value in values.items() for name, text in texts.items() if value in text] == []
    assert [name for name, text in files.items() if re.search(r"PRIVATE KEY|eyJ[\w-]{20}|current-context", text)] == []
    assert printed_keys(run) == []
    # Each source was collected.
    assert "planted line: <removed>" in files["hosts/alpha/journal/kubelet.service.log"]
    assert "Environment=PLANTED=<removed>" in files[f"hosts/alpha/files{DROP_IN}/planted.conf"]
    assert "# planted password: <removed>" in files["hosts/alpha/files/etc/crictl.yaml"]
    assert "planted event: token=<removed>" in files["cluster/events.yml"]
    started = "started <removed> --flag=<removed> <removed> <removed> <removed>\n"
    assert any(started in text for name, text in files.items() if "/evidence/crashes/" in name)
    assert "Pod evidence/crashes on alpha is not ready" in files["summary.txt"]
    assert "hosts/beta/files/etc/systemd/system/kube-apiserver.service" in files
    assert ": failed: " not in files["collector.log"]


def test_a_host_that_does_not_answer_is_the_first_finding(lab, tmp_path):
    inventory = Path(shutil.copytree(lab.inventory, tmp_path / "inventory"))
    (inventory / "host_vars").mkdir(exist_ok=True)
    (inventory / "host_vars/alpha.yml").write_text(f"ansible_port: {CLOSED}\n")
    run, files = collect(Lab(inventory), tmp_path)
    assert "CRITICAL\n  - alpha: The host does not answer" in files["summary.txt"]
    assert "alpha: The host does not answer" in run.output
    assert {"cluster/nodes.yml", "hosts/beta/journal/etcd.service.log", "hosts/gamma/etcd/status.txt"} <= set(files)


def test_hosts_are_collected_without_the_api(lab, tmp_path):
    state = shutil.copytree(lab_folder(lab.description.name) / "state", tmp_path / "state")
    (state / "admin.conf").write_text((state / "admin.conf").read_text().replace(":6443", ":6449"))
    _run, files = collect(lab, tmp_path, plainkube_state_dir=str(state), plainkube_api_port=6449)
    assert "but not from the API" in files["summary.txt"]
    assert "Cannot read from the API" in files["summary.txt"]
    assert any("/pods/kube-system/coredns" in name for name in files)


def test_check_mode_writes_nothing(lab, tmp_path):
    run = lab.converge("--check", playbook=PLAYBOOK, extra={"evidence_folder": str(tmp_path / "out")})
    assert "Collected from" in run.output
    assert not (tmp_path / "out").exists()
