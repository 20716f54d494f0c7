# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A state folder that goes through a rotation as the roles take it, and the files that a host gets from it."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import jinja2
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES
from ansible_collections.plainkube.cluster.plugins.module_utils._host import identity
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.rotation import AUTHORITIES, KEYS
from ansible_collections.plainkube.cluster.plugins.plugin_utils._lookups.keys import value_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import cluster_identity, key_store, lost_keys
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.authorities import (
    AdminSpec,
    AuthoritySpec,
    StateMaker,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.signer import ControlPlane, make_signer
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import (
    TRUSTED_CLIENTS,
    StateDirectory,
)

ENCRYPTION = jinja2.Template(
    (ROLES / "control_plane/templates/etc/kubernetes/encryption.yml.j2").read_text(), trim_blocks=True
)


def now():
    return datetime.now(UTC)


class State:
    def __init__(self, path, parent=False):
        self.path, self.parent = path, parent

    @property
    def folder(self):
        return StateDirectory(str(self.path))

    def specs(self):
        return {
            name: AuthoritySpec(name, f"lab {name}", timedelta(days=3650), self.parent and name == "cluster")
            for name in (*AUTHORITIES, "signer")
        }

    def files(self):
        return {str(path.relative_to(self.path)): path.read_text() for path in self.path.rglob("*") if path.is_file()}

    def converge(self):
        """Do what the role authorities does."""
        maker, specs = StateMaker(self.folder, now(), False), self.specs()
        maker.make_directory()
        maker.name_cluster("lab")
        maker.make_parts()
        maker.record_format()
        maker.make_authorities([specs[name] for name in AUTHORITIES])
        make_signer(maker, specs["signer"], [], ControlPlane(), complete=True)
        maker.make_service_account_key()
        maker.make_encryption_key()
        admin = AdminSpec(str(self.path / "admin.conf"), "https://192.0.2.1", "admin", (), timedelta(days=9), "cluster")
        maker.make_admin_kubeconfig("lab", admin)
        return self

    def begin(self, kinds=KEYS):
        folder = self.folder
        key_store.begin(folder, folder.generations, key_store.present_keys(folder, kinds), self.specs(), now())
        return self.through("trust")

    def begin_from(self, servers):
        """Begin with what these control-plane hosts have."""
        self.path.mkdir(exist_ok=True)
        before, old = lost_keys.recovered(self.folder.generations, [host_with(files) for files in servers], servers)
        key_store.begin(self.folder, before, old, self.specs(), now())
        return self.through("trust")

    def through(self, *stages):
        for stage in stages:
            folder = self.folder
            folder.save(folder.generations.entered(stage))
            self.converge()
            folder.save(folder.generations.proven(folder.generations.number, "2026-01-01T00:00:00Z"))
        return self

    def end(self):
        key_store.end(self.folder, now())
        return self.converge()

    def rotate(self, kinds=KEYS):
        return self.begin(kinds).through("issue", "drop").end()

    def on_a_host(self):
        """Return the files of a control-plane host."""
        folder = self.folder
        copies = {
            identity.TRUSTED_CLIENTS[0]: TRUSTED_CLIENTS,
            identity.SIGNER: "pki/signer.crt",
            identity.SIGNER_KEY: "pki/signer.key",
            identity.SERVICE_ACCOUNT_KEY: "secrets/service-account.key",
        }
        bundles = {**lost_keys.BUNDLES, "service-account": identity.SERVICE_ACCOUNT_PUBLIC_KEY}
        return {
            **{path: folder.read(name).decode() for path, name in copies.items()},
            **{path: value_of(folder, kind, False) for kind, path in bundles.items()},
            identity.ENCRYPTION: ENCRYPTION.render(
                lookup=lambda _plugin, _function, term: value_of(folder, term, False)
            ),
            identity.GENERATION: f"{folder.generations.number}\n",
        }

    def faults_with(self, *servers):
        """Return why preflight refuses hosts with these files."""
        return cluster_identity.compare(self.folder, "lab", [host_with(files) for files in servers], []).faults


def host_with(files, name="n1"):
    return cluster_identity.read_host(name, identity.identity(lambda path: files.get(path, "")))
