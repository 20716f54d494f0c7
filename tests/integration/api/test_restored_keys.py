# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The proof before a restore, with a Secret that a real API server has encrypted."""

import base64

from ansible_collections.plainkube.cluster.plugins.module_utils._etcd import secret_keys
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.client import Connection, Etcdctl
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps.restored_keys import unreadable
from api_servers import ApiServer
from application_runs import thing
from etcd_servers import V3_7, binaries

OURS, THEIRS = (base64.b64encode(letter * 32).decode() for letter in (b"o", b"t"))
ENCRYPTION = f"""
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{{resources: [secrets], providers: [{{secretbox: {{keys: [{{name: key1, secret: "{OURS}"}}]}}}}]}}]
"""


def test_a_key_of_another_cluster_with_the_same_name_opens_nothing(tmp_path):
    (tmp_path / "encryption.yml").write_text(ENCRYPTION)
    server = ApiServer(tmp_path, arguments=[f"--encryption-provider-config={tmp_path}/encryption.yml"])
    try:
        server.apply(thing("Secret", "login", metadata={"name": "login", "namespace": "kube-system"}))
        connection = Connection((server.etcd_url,), etcdctl=str(binaries(V3_7) / "etcdctl"))
        Etcdctl(connection).text("snapshot", "save", f"{tmp_path}/etcd.db", deadline=60)
    finally:
        server.stop()
    samples = secret_keys.samples(f"{tmp_path}/etcd.db")
    assert unreadable(samples, {"key1": OURS}) == []
    assert unreadable(samples, {"key1": THEIRS}) == unreadable(samples, {"key2": OURS}) == ["key1"]
