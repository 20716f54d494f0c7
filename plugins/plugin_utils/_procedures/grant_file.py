# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The kubeconfig of a grant, as a file on the controller."""

from __future__ import annotations

import base64
import hashlib
import os
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ...module_utils._access.grants import Grant
from ...module_utils._base import pem
from ...module_utils._base.atomic_files import write_atomically
from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.user_files import read_bytes
from ...module_utils._kubernetes import user_kubeconfig
from .._run import git_ignore
from .._text.yaml_text import document

# kubectl drops comments when it changes a file, which then is the user's.
HEADER = "# Managed by plainkube.cluster, role grant_access. Cluster {cluster}, grant {grant}, server {server}\n"
WRITTEN = re.compile(re.sub(r"\{(\w+)\}", r"(?P<\1>\\S+)", HEADER))
LONGEST_HEADER = 4096
CA = "certificate-authority-data"


class GrantFile:
    """A place for a kubeconfig. grant: the one of this cluster for which the present file was written, if any."""

    def __init__(self, path: str, admin_kubeconfig: str, server: str, cluster_name: str) -> None:
        """server: the URL for the person; if empty, that of the admin kubeconfig. Raises PlainkubeError."""
        self.path = Path(os.path.expanduser(path)).absolute()  # noqa: PTH111 - Path raises for an unknown user
        self._name = cluster_name
        self._cluster = _cluster_of(admin_kubeconfig)
        self._digest = hashlib.sha256(self._cluster.get(CA, self._cluster["server"]).encode()).hexdigest()[:16]
        if CA in self._cluster:
            # The administrator's file may have a key next to the CA's certificate.
            trusted = pem.certificates(base64.b64decode(self._cluster[CA]), f"The CA of {admin_kubeconfig}")
            self._cluster[CA] = base64.b64encode(trusted.encode()).decode()
        if server:
            self._cluster = {"server": server, **({CA: self._cluster[CA]} if CA in self._cluster else {})}
        header = WRITTEN.match(self._first_line())
        self.grant = header["grant"] if header and header["cluster"] == self._digest else ""
        self.has_this_server = header is not None and header["server"] == self._cluster["server"]

    def _first_line(self) -> str:
        try:
            if self.path.is_symlink() or not self.path.is_file():
                return ""
            with self.path.open(encoding="utf-8", errors="replace") as stream:
                return stream.readline(LONGEST_HEADER)
        except OSError:
            return ""

    def faults(self) -> Iterator[str]:
        """Yield the reasons why no kubeconfig can be written here."""
        server = user_kubeconfig.SERVER.fullmatch(self._cluster["server"])
        if not server or server[1] != "https" or "@" in server[2]:
            yield "grant_access_server: the URL of the API must be like https://api.example.org:PORT. Set it."
        if os.path.lexists(self.path) and not self.grant:
            yield f"grant_access_file: {self.path} exists, and is not replaced. Remove it, or choose another file."
        elif not os.access(f"{self.path.parent}/", os.W_OK | os.X_OK):
            yield f"grant_access_file: folder {self.path.parent} is missing or not writable. Choose another one."

    def write(self, grant: Grant, token: str) -> None:
        """Write the kubeconfig, for its owner alone. Raises PlainkubeError."""
        context = {"cluster": self._name, "user": grant.name}
        if grant.terms.namespaces:
            context["namespace"] = grant.terms.namespaces[0]
        content = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": self._name, "cluster": self._cluster}],
            "users": [{"name": grant.name, "user": {"token": token}}],
            "contexts": [{"name": f"{grant.name}@{self._name}", "context": context}],
            "current-context": f"{grant.name}@{self._name}",
        }
        header = HEADER.format(cluster=self._digest, grant=grant.name, server=self._cluster["server"])
        git_ignore.ignore_file(self.path)
        try:
            write_atomically(str(self.path), f"{header}# {grant.words}\n{document(content)}".encode(), 0o600)
        except OSError as error:
            raise PlainkubeError(f"Cannot write {self.path}: {error.strerror}") from error


def _cluster_of(kubeconfig: str) -> dict[str, Any]:
    """Return the server of a kubeconfig and what identifies it, and nothing else of that file."""
    source = user_kubeconfig.from_file(str(Path(kubeconfig).expanduser()))
    settings = user_kubeconfig.in_use([source], None, True)[0]["clusters"][0]["cluster"]
    cluster = {key: settings[key] for key in ("server", "tls-server-name", CA) if key in settings}
    if CA not in cluster and (path := settings.get("certificate-authority")):
        cluster[CA] = base64.b64encode(read_bytes(path, f"CA file {path}")).decode()
    return cluster
