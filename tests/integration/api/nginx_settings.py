# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Debian's nginx with the ConfigMap of the role ingress_nginx, in the places where F5's controller puts its entries."""

from __future__ import annotations

import re

from ansible_collections.plainkube.cluster.plugins.module_utils._contract.ingress_instances import SENTINEL_HOST
from ingress_processes import Nginx, temporary_folders

# The controller defines the variables of the maps. Current versions of NGINX keep connections to pods by default.
MAIN = """
daemon off;
pid {folder}/nginx.pid;
error_log stderr;
worker_shutdown_timeout {worker-shutdown-timeout};
events {{ worker_connections 1024; }}
http {{
  {temporary}
  {http-snippets}
  map $http_upgrade $connection_upgrade {{ "" close; default upgrade; }}
  map $http_upgrade $vs_connection_header {{ "" ""; default upgrade; }}
  map "" $resource_type {{ }}
  map "" $resource_name {{ }}
  map "" $resource_namespace {{ }}
  map "" $service {{ }}
  log_format main escape={log-format-escaping} '{log-format}';
  access_log {folder}/access.log main;
  keepalive_timeout {keepalive-timeout};
  server_names_hash_bucket_size {server-names-hash-bucket-size};
  upstream pods {{ {pods} keepalive 32; }}
  server {{ listen 127.0.0.1:{http} default_server; return 404; }}
  {servers}
}}
"""
SERVER = """
server {{
  listen 127.0.0.1:{http};
  server_name {name};
  set $resource_type ingress;
  location / {{
    proxy_http_version 1.1;
    {location-snippets}
    proxy_connect_timeout {proxy-connect-timeout};
    proxy_read_timeout {proxy-read-timeout};
    proxy_send_timeout {proxy-send-timeout};
    client_max_body_size {client-max-body-size};
    proxy_buffering {buffering};
    proxy_pass http://pods;
  }}
}}
"""
UPGRADE = "proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection $vs_connection_header;"
# A server for each kind of resource, with the headers that the controller adds.
KINDS = {"ingress": "", "virtualserver": UPGRADE, "virtualserverroute": UPGRADE}
KIND = """
server {{
  listen 127.0.0.1:{http};
  server_name {kind};
  set $resource_type {kind};
  location / {{
    {location-snippets}
    proxy_http_version 1.1;
    {own}
    proxy_pass http://127.0.0.1:{pod};
  }}
}}
"""


class ConfiguredNginx(Nginx):
    def __init__(self, config, port, folder, pod):
        """pod: the port to which the hosts of KINDS lead."""
        self.config, self.port, self.pod = config, port, pod
        super().__init__("nginx with the role's settings", folder, (b"", b""))

    def add_sentinel(self):
        self.add_route(SENTINEL_HOST)

    def _configure(self):
        self.targets = [f"http://127.0.0.1:{self.port}"]
        values = {
            **self.config,
            "folder": self.folder,
            "temporary": temporary_folders(self.folder),
            "http": self.port,
            "pods": " ".join(f"server 127.0.0.1:{port};" for port in self.ports),
            "buffering": {"True": "on", "False": "off"}[self.config.get("proxy-buffering", "True")],
        }
        servers = [SERVER.format(name=name, **values) for name in self.names]
        servers += [KIND.format(kind=kind, own=own, pod=self.pod, **values) for kind, own in KINDS.items()]
        text = MAIN.format(servers="".join(servers), **values)
        # Debian's version is older than this directive.
        (self.folder / "nginx.conf").write_text(re.sub(r"keepalive_min_timeout \w+;", "", text))
