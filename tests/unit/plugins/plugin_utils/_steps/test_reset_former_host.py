# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""site.yml only clears a former monitoring host that is proven to be nothing else."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.cluster_identity import HostIdentity
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps.reset_former_host import doubt
from cryptography.hazmat.primitives.asymmetric import ec

PRESENT, FORMER, FOREIGN = (ec.generate_private_key(ec.SECP256R1()) for _each in range(3))
FOLDER = SimpleNamespace(
    certificates=lambda _name, trusted: [PRESENT],
    generations=SimpleNamespace(former=[x509.public_digest(FORMER.public_key())]),
)
HOST, COMPONENTS = HostIdentity("watch", {"cluster": PRESENT}), ["firewall", "metrics-proxy", "prometheus"]


@pytest.mark.parametrize("authority", [PRESENT, FORMER])
def test_a_monitoring_host_of_this_cluster_is_cleared(authority):
    assert doubt(FOLDER, HostIdentity("watch", {"cluster": authority}), COMPONENTS) == ""


@pytest.mark.parametrize(
    ("host", "more", "words"),
    [
        (HostIdentity("watch", {"cluster": FOREIGN}), [], "another cluster"),
        (HostIdentity("watch"), [], "no CA"),
        (replace(HOST, format="99"), [], "Upgrade the collection"),
        *((HOST, [name], f"also has {name}") for name in ("edge", "etcd", "kube-apiserver", "kubelet")),
    ],
)
def test_any_other_is_left_alone(host, more, words):
    assert words in doubt(FOLDER, host, [*COMPONENTS, *more])
