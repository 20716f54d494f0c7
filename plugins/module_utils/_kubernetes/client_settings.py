# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gives a checked kubeconfig to the official client, and takes the credentials for requests from it."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._base.errors import PlainkubeError, shortened
from .._base.http_client import Tls
from . import user_kubeconfig

with contextlib.suppress(ImportError):
    from kubernetes import client
    from kubernetes.config import ConfigException, load_incluster_config
    from kubernetes.config.kube_config import KubeConfigLoader

DEFAULT = "~/.kube/config"


def load_kubeconfig(configuration: Any, kubeconfig: Any, context: str | None, other_credentials: bool) -> None:
    """Configure the client from a mapping, a file or the default places, else with the pod's service account."""
    listed = os.environ.get("KUBECONFIG", "")
    if isinstance(kubeconfig, Mapping):
        sources = [user_kubeconfig.from_data(kubeconfig)]
    else:
        places = [str(kubeconfig)] if kubeconfig else (listed or DEFAULT).split(os.pathsep)
        paths = [str(path) for place in places if place and (path := Path(place).expanduser()).exists()]
        sources = [user_kubeconfig.from_file(path) for path in paths]
    name = ", ".join(source.document.source for source in sources) or f"kubeconfig {listed or DEFAULT}"
    try:
        if sources:
            data, directory = user_kubeconfig.in_use(sources, context, other_credentials)
            KubeConfigLoader(data, config_base_path=directory).load_and_set(configuration)
        elif "KUBERNETES_SERVICE_HOST" in os.environ and not listed:
            load_incluster_config(client_configuration=configuration)
        else:
            raise PlainkubeError(f"{name}: the file does not exist. Set the option kubeconfig")
    except (ConfigException, OSError, KeyError, TypeError, ValueError, AttributeError) as error:
        raise PlainkubeError(f"{name}: cannot connect to the API with it: {shortened(str(error))}") from error


def api_client(configuration: Any) -> Any:
    """Return the official client with our TLS context. It needs no file afterwards. Raises PlainkubeError."""
    if not configuration.host.lower().startswith("https:"):
        return client.ApiClient(configuration)
    ca = configuration.ssl_ca_cert if configuration.verify_ssl else None
    try:
        context = Tls(
            ca, configuration.cert_file, configuration.key_file, insecure=not configuration.verify_ssl
        ).context()
    except (OSError, ValueError) as error:
        raise PlainkubeError(
            f"Cannot load the CA, the client certificate or its key for {configuration.host}: {error}. Check that "
            "they are in PEM format, and that the key belongs to the certificate and has no passphrase"
        ) from error
    if str(configuration.proxy).lower().startswith("https:"):
        configuration.proxy_ssl_context = context
    made = client.ApiClient(configuration)
    files = dict.fromkeys(("ca_certs", "cert_file", "key_file"))
    made.rest_client.pool_manager.connection_pool_kw.update(files, ssl_context=context)
    return made


def credentials(configuration: Any) -> dict[str, str]:
    """Return the authentication headers; the client renews expiring tokens. Raises PlainkubeError."""
    settings = configuration.auth_settings().values()
    # The line break at the end of a token's file is not part of it. An invalid header's error would show the token.
    headers = {entry["key"]: (entry["value"] or "").strip() for entry in settings if entry.get("in") == "header"}
    if not all(value.isascii() and value.isprintable() for value in headers.values()):
        raise PlainkubeError("The token for the API has a line break or another invalid character. Put it on one line")
    return headers
