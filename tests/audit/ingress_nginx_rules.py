# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A configuration for plain nginx that serves Ingresses as ingress-nginx 1.15.1 does.

ingress-nginx is retired, and its image is not available to the tests. It is nginx with a generated configuration and
some Lua. This module generates the same servers and locations from the same Ingresses, following
internal/ingress/controller (controller.go, location.go, template/template.go) and rootfs/etc/nginx/template/nginx.tmpl.
The Lua parts are expressed as directives: redirects to HTTPS, session cookies and canaries.
nginx itself therefore evaluates locations, regular expressions, redirects and access rules, but any misreading of the
upstream source here carries over to the tests. This module shares no code with the audit.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from types import MappingProxyType
from typing import Any

from ingress_processes import temporary_folders

Object = dict[str, Any]
PREFIX = "nginx.ingress.kubernetes.io/"
# Annotations whose value the template copies verbatim into a directive.
DIRECTIVES = {
    "configuration-snippet": "{}",
    "limit-rate": "limit_rate {}k;",
    "limit-rate-after": "limit_rate_after {}k;",
    "proxy-body-size": "client_max_body_size {};",
    "proxy-buffer-size": "proxy_buffer_size {0}; proxy_buffers 4 {0};",
    "proxy-buffering": "proxy_buffering {};",
    "proxy-connect-timeout": "proxy_connect_timeout {}s;",
    "proxy-cookie-domain": "proxy_cookie_domain {};",
    "proxy-cookie-path": "proxy_cookie_path {};",
    "proxy-http-version": "proxy_http_version {};",
    "proxy-max-temp-file-size": "proxy_max_temp_file_size {};",
    "proxy-next-upstream": "proxy_next_upstream {};",
    "proxy-next-upstream-timeout": "proxy_next_upstream_timeout {};",
    "proxy-next-upstream-tries": "proxy_next_upstream_tries {};",
    "proxy-read-timeout": "proxy_read_timeout {}s;",
    "proxy-request-buffering": "proxy_request_buffering {};",
    "proxy-send-timeout": "proxy_send_timeout {}s;",
    "satisfy": "satisfy {};",
}
# Directives for annotations that are "true".
SWITCHES = {"relative-redirects": "absolute_redirect off;", "use-port-in-redirects": "port_in_redirect on;"}
# Browsers that do not support SameSite=None (util/same_site.lua); only those that the tests need.
OLD_BROWSERS = "iPhone OS 12"
CORS_HEADERS = {
    "Methods": ("cors-allow-methods", "GET, PUT, POST, DELETE, PATCH, OPTIONS"),
    "Headers": (
        "cors-allow-headers",
        "DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization",
    ),
}
CONFIGURATION = """\
daemon off;
pid {folder}/nginx.pid;
error_log stderr;
{user}worker_processes 2;
events {{ worker_connections 4096; }}
http {{
  access_log off;
{temporary}  server_names_hash_bucket_size 512;
  map $http_upgrade $connection_upgrade {{ default upgrade; "" ""; }}
  ssl_certificate {folder}/tls.crt;
  ssl_certificate_key {folder}/tls.key;
  limit_req_status 503;
  port_in_redirect off;
  proxy_http_version 1.1;
  proxy_buffering off;
{zones}{servers}}}
"""


@dataclass
class Location:
    """An nginx location block. service: NAMESPACE/NAME, or empty for the controller's default backend."""

    path: str
    exact: bool
    ingress: Object
    service: str
    is_default: bool = False
    # The path as written in the Ingress, if it differs.
    written: str = ""

    def note(self, name: str, default: str = "") -> str:
        return note(self.ingress, name, default)

    @property
    def rewrites(self) -> bool:
        return self.note("rewrite-target") not in ("", self.path)


@dataclass
class Server:
    """The nginx server block for a host."""

    locations: list[Location]
    aliases: list[str] = field(default_factory=list)
    has_certificate: bool = False


def note(thing: Object, name: str, default: str = "") -> str:
    """Return the value of an ingress-nginx annotation."""
    return str((thing.get("metadata", {}).get("annotations") or {}).get(PREFIX + name, default))


def service_of(thing: Object, backend: Object | None) -> str:
    return f"{thing['metadata']['namespace']}/{backend['service']['name']}" if backend else ""


def paths_of(thing: Object) -> Iterator[tuple[str, Object]]:
    for rule in thing["spec"].get("rules") or ():
        for path in (rule.get("http") or {}).get("paths") or ():
            yield rule.get("host", ""), path


def servers_of(ingresses: Iterable[Object]) -> dict[str, Server]:
    """Return the server block for each host. The empty host is the catch-all."""
    # The oldest first, then by name in reverse.
    ordered = sorted(ingresses, key=lambda thing: "{namespace}/{name}".format(**thing["metadata"]), reverse=True)
    ordered.sort(key=lambda thing: str(thing["metadata"].get("creationTimestamp", "")))
    main = [thing for thing in ordered if note(thing, "canary") != "true"]
    servers = {"": Server([Location("/", False, {}, "", is_default=True)])}
    for thing in main:
        default = service_of(thing, thing["spec"].get("defaultBackend"))
        if default and not thing["spec"].get("rules") and servers[""].locations[0].is_default:
            servers[""].locations[0] = Location("/", False, thing, default)
        for rule in thing["spec"].get("rules") or ():
            servers.setdefault(rule.get("host", ""), Server([Location("/", False, thing, default, is_default=True)]))
    for thing in main:
        for rule in thing["spec"].get("rules") or ():
            host = rule.get("host", "")
            names = [name.strip() for name in note(thing, "server-alias").split(",") if name.strip()]
            servers[host].aliases = servers[host].aliases or [name for name in names if name not in servers]
            entries = thing["spec"].get("tls") or ()
            servers[host].has_certificate |= any(host in entry.get("hosts", ()) for entry in entries)
        for host, path in paths_of(thing):
            _add(servers[host].locations, thing, path)
    for server in servers.values():
        server.locations = _with_exact(server.locations)
    return servers


def _add(locations: list[Location], thing: Object, path: Object) -> None:
    """Add a path unless the server already has it (getBackendServers)."""
    exact = path["pathType"] == "Exact"
    added = Location(path.get("path") or "/", exact, thing, service_of(thing, path["backend"]))
    there = next((number for number, item in enumerate(locations) if item.path == added.path), None)
    if there is None or locations[there].exact != exact:
        locations.append(added)
    elif locations[there].is_default:
        locations[there] = added


def _with_exact(locations: list[Location]) -> list[Location]:
    """Return sorted locations, with each prefix split into "path/" and an exact match (updateServerLocations)."""
    ordered = sorted(locations, key=lambda item: item.path, reverse=True)
    ordered.sort(key=lambda item: len(item.path), reverse=True)
    exact = {item.path for item in ordered if item.exact}
    found = []
    for item in ordered:
        if item.path == "/" or item.exact or item.rewrites or item.note("use-regex") == "true":
            found.append(item)
            continue
        folder = item.path if item.path.endswith("/") else f"{item.path}/"
        found.append(Location(folder, False, item.ingress, item.service, written=item.path))
        if item.path not in exact:
            found.append(Location(item.path, True, item.ingress, item.service))
    return found


class Rules:
    """Renders the nginx configuration.

    addresses: space-separated pod addresses by Service, omitting Services without pods; a key that ends in /service
    gives the address of the Service itself. config_maps: ConfigMap data by namespace/name. global_auth: the
    global-auth-url option.
    """

    def __init__(
        self,
        ingresses: Iterable[Object],
        addresses: Mapping[str, str],
        folder: Path,
        config_maps: Mapping[str, Mapping[str, str]] = MappingProxyType({}),
        global_auth: str = "",
    ) -> None:
        self.ingresses = list(ingresses)
        self.addresses = addresses
        self.folder = folder
        self.config_maps = config_maps
        self.global_auth = global_auth
        # Directives that go outside the server blocks, by name.
        self.zones: dict[str, str] = {}

    def render(self, http: int, https: int, user: str = "") -> str:
        """Return the configuration for the given HTTP and HTTPS ports."""
        servers = servers_of(self.ingresses)
        text = ""
        for host, server in servers.items():
            text += self._server(host, server, f"listen {http}{{0}}; listen {https} ssl{{0}};")
            if any(item.note("from-to-www-redirect") == "true" for item in server.locations):
                other = host[4:] if host.startswith("www.") else f"www.{host}"
                target = f"return 308 $scheme://{host}$request_uri;"
                text += f"  server {{ listen {http}; listen {https} ssl; server_name {other}; {target} }}\n"
        user = f"user {user};\n" if user else ""
        zones = "".join(f"  {zone}\n" for zone in self.zones.values())
        temporary = temporary_folders(self.folder)
        return CONFIGURATION.format(folder=self.folder, temporary=temporary, user=user, zones=zones, servers=text)

    def _server(self, host: str, server: Server, listen: str) -> str:
        name = host or "_"
        if host.startswith("*."):
            name = r"~^(?<subdomain>[\w-]+)\." + re.escape(host[2:]) + "$"
        lines = [listen.format("" if host else " default_server"), f'server_name "{name}" {" ".join(server.aliases)};']
        lines += self._tls(server)
        for root in dict.fromkeys(item.note("app-root") for item in server.locations):
            lines += [f"if ($uri = /) {{ return 302 $scheme://$http_host{root}; }}"] if root else []
        expressive = any(item.rewrites or item.note("use-regex") == "true" for item in server.locations)
        for number, item in enumerate(server.locations):
            match = '~* "^' if expressive else '= "' if item.exact else '"'
            lines += self._authentication(item, number)
            lines += [f'location {match}{item.path}" {{']
            lines += [f"  {line}" for line in self._location(item, number, server)] + ["}"]
            lines += self._error_pages(item, number)
        return "  server {\n" + "".join(f"    {line}\n" for line in lines) + "  }\n"

    def _tls(self, server: Server) -> Iterator[str]:
        """Yield the server-level directives that Ingresses set for their host."""
        for item in server.locations:
            if item.note("ssl-ciphers"):
                yield f"ssl_ciphers {item.note('ssl-ciphers')};"
            yield item.note("server-snippet")
        asking = next((item for item in server.locations if item.note("auth-tls-secret")), None)
        if asking:
            yield f"ssl_client_certificate {self.folder}/ca.crt;"
            yield f"ssl_verify_client {asking.note('auth-tls-verify-client', 'on')};"
            yield f"ssl_verify_depth {asking.note('auth-tls-verify-depth', '1')};"
            if asking.note("auth-tls-error-page"):
                yield f"error_page 495 496 = {asking.note('auth-tls-error-page')};"
            if asking.note("auth-tls-match-cn"):
                yield f'if ($ssl_client_s_dn !~ "{asking.note("auth-tls-match-cn")}") {{ return 403; }}'

    def _location(self, item: Location, number: int, server: Server) -> Iterator[str]:
        """Yield the directives of a location, in the template's order."""
        for action in ("deny", "allow"):
            names = (f"{action}list-source-range", *(("whitelist-source-range",) if action == "allow" else ()))
            networks = [network.strip() for name in names for network in item.note(name).split(",") if network.strip()]
            yield from (f"{action} {network};" for network in networks)
            if action == "allow" and networks:
                yield "deny all;"
        if item.note("enable-cors") == "true":
            yield from self._cors(item)
        if self._auth_url(item):
            yield f"auth_request /_external-auth-{number};"
            yield "auth_request_set $auth_cookie $upstream_http_set_cookie;"
            always = "always" if item.note("auth-always-set-cookie") == "true" else ""
            yield f"add_header Set-Cookie $auth_cookie {always};"
            if item.note("auth-signin"):
                yield f"error_page 401 = @signin-{number};"
            for name in filter(None, item.note("auth-response-headers").split(",")):
                variable = f"$auth_{name.lower().replace('-', '_')}"
                yield f"auth_request_set {variable} $upstream_http_{name.lower().replace('-', '_')};"
                yield f"proxy_set_header {name} {variable};"
        if item.note("auth-type") == "basic":
            yield f'auth_basic "{item.note("auth-realm")}";'
            kind = ".map" if item.note("auth-secret-type") == "auth-map" else ""
            yield f"auth_basic_user_file {self.folder}/{item.note('auth-secret')}{kind};"
            yield 'proxy_set_header Authorization "";'
        yield from self._limit(item)
        yield f'proxy_set_header Host "{item.note("upstream-vhost", "$http_host")}";'
        yield "proxy_set_header Upgrade $http_upgrade;"
        yield "proxy_set_header Connection $connection_upgrade;"
        yield "proxy_set_header X-Real-IP $remote_addr;"
        yield "proxy_set_header X-Forwarded-For $remote_addr;"
        yield "proxy_set_header X-Forwarded-Host $http_host;"
        yield "proxy_set_header X-Forwarded-Proto $scheme;"
        if any(other.note("auth-tls-secret") for other in server.locations):
            yield "proxy_set_header ssl-client-verify $ssl_client_verify;"
            yield "proxy_set_header ssl-client-subject-dn $ssl_client_s_dn;"
            if any(other.note("auth-tls-pass-certificate-to-upstream") == "true" for other in server.locations):
                yield "proxy_set_header ssl-client-cert $ssl_client_escaped_cert;"
        yield from (text.format(item.note(name)) for name, text in DIRECTIVES.items() if item.note(name))
        yield from (text for name, text in SWITCHES.items() if item.note(name) == "true")
        if item.note("proxy-redirect-from", "off") != "off" and item.note("proxy-redirect-to", "off") != "off":
            yield f"proxy_redirect {item.note('proxy-redirect-from')} {item.note('proxy-redirect-to')};"
        for name, value in self.config_maps.get(item.note("custom-headers"), {}).items():
            yield f'add_header {name} "{value}" always;'
        if item.note("mirror-target"):
            yield f"mirror /_mirror-{number};"
        yield from self._backend(item, number, server)

    def _backend(self, item: Location, number: int, server: Server) -> Iterator[str]:
        """Yield the directives that redirect or proxy requests."""
        for code in self._intercepted(item):
            intercepts = "off" if item.note("disable-proxy-intercept-errors") == "true" else "on"
            yield f"proxy_intercept_errors {intercepts}; error_page {code} = @custom_{number}_{code};"
        for name, code in (("permanent-redirect", "301"), ("temporal-redirect", "302")):
            if item.note(name):
                yield f"return {item.note(f'{name}-code', code)} {item.note(name)};"
        if self._to_https(item, server):
            yield "set $asked $request_uri;"
            if item.note("preserve-trailing-slash") != "true":
                yield "if ($request_uri ~ ^(.*)/$) { set $asked $1; }"
            port = ":443" if item.note("use-port-in-redirects") == "true" else ""
            yield f"if ($scheme = http) {{ return 308 https://$host{port}$asked; }}"
        address = self.addresses.get(f"{item.service}{'/service' if item.note('service-upstream') == 'true' else ''}")
        if item.service and not address and item.note("default-backend"):
            address = self.addresses[f"{item.ingress['metadata']['namespace']}/{item.note('default-backend')}"]
            yield "proxy_set_header X-Code 503;"
        if not address:
            yield "return 503;" if item.service else "return 404;"
            return
        yield f"set $upstream {self._upstream(address, item)};"
        yield from self._canaries(item, address)
        if item.note("affinity") == "cookie":
            yield from self._session_cookie(item)
        if item.rewrites:
            if item.note("x-forwarded-prefix"):
                yield f'proxy_set_header X-Forwarded-Prefix "{item.note("x-forwarded-prefix")}";'
            yield f'rewrite "(?i){item.path}" {item.note("rewrite-target")} break;'
        secure = item.note("backend-protocol").upper() == "HTTPS"
        if secure:
            yield from self._proxy_ssl(item)
        yield f"proxy_pass {'https' if secure else 'http'}://$upstream;"

    def _upstream(self, addresses: str, item: Location) -> str:
        """Return a single address, or the name of an upstream block if there are several."""
        key = item.note("upstream-hash-by")
        if " " not in addresses:
            return addresses
        name = f"pods_{len(self.zones)}"
        known = f"{addresses} {key}"
        if known not in self.zones:
            servers = "".join(f" server {address} max_fails=0;" for address in addresses.split())
            balance = f'hash "{key}" consistent;' if key and item.note("upstream-hash-by-subset") != "true" else ""
            self.zones[known] = f"upstream {name} {{ zone {name} 64k; {balance}{servers} }}"
        return self.zones[known].split()[1]

    def _proxy_ssl(self, item: Location) -> Iterator[str]:
        """Yield the backend TLS directives. The annotations are ignored without proxy-ssl-secret (Parse)."""
        if item.note("proxy-ssl-secret"):
            yield f"proxy_ssl_trusted_certificate {self.folder}/ca.crt;"
            yield f"proxy_ssl_certificate {self.folder}/tls.crt; proxy_ssl_certificate_key {self.folder}/tls.key;"
            yield f"proxy_ssl_verify {item.note('proxy-ssl-verify', 'off')};"
            yield f"proxy_ssl_verify_depth {item.note('proxy-ssl-verify-depth', '1')};"
            yield f"proxy_ssl_server_name {item.note('proxy-ssl-server-name', 'off')};"
            if item.note("proxy-ssl-name"):
                yield f"proxy_ssl_name {item.note('proxy-ssl-name')};"

    @staticmethod
    def _to_https(item: Location, server: Server) -> bool:
        """Return whether plain HTTP is redirected (redirect_to_https in lua_ingress.lua)."""
        wanted = server.has_certificate and item.note("ssl-redirect", "true") == "true"
        return wanted or item.note("force-ssl-redirect") == "true"

    def _canaries(self, item: Location, main: str) -> Iterator[str]:
        """Yield the directives that route requests to a location's canary (balancer.lua). Later ones win."""
        hosts = {name for name, _path in paths_of(item.ingress)}
        for thing in self.ingresses:
            for host, path in paths_of(thing) if note(thing, "canary") == "true" else ():
                if host in hosts and path["path"] == item.path:
                    canary = self._upstream(self.addresses[service_of(thing, path["backend"])], item)
                    yield from self._shares(thing, canary, self._upstream(main, item))
                    if item.note("affinity") == "cookie" and note(thing, "affinity-canary-behavior") != "legacy":
                        session = f"$cookie_{item.note('session-cookie-name', 'INGRESSCOOKIE')}"
                        for name in (canary, self._upstream(main, item)):
                            yield f'if ({session} ~ "{name}$") {{ set $upstream {name}; }}'

    def _shares(self, thing: Object, canary: str, main: str) -> Iterator[str]:
        """Yield the directives that select requests for a canary: by weight, cookie and header."""
        there, here = f"{{ set $upstream {canary}; }}", f"{{ set $upstream {main}; }}"
        share = 100 * int(note(thing, "canary-weight", "0")) / max(100, int(note(thing, "canary-weight-total", "0")))
        if share:
            name = f"share_{len(self.zones)}"
            # 100% would leave nothing for *, which nginx refuses.
            self.zones[name] = f'split_clients $request_id ${name} {{ {share - 0.01:.2f}% yes; * ""; }}'
            yield f"if (${name}) {there}"
        if note(thing, "canary-by-cookie"):
            cookie = f"$cookie_{note(thing, 'canary-by-cookie')}"
            yield f"if ({cookie} = always) {there} if ({cookie} = never) {here}"
        if note(thing, "canary-by-header"):
            header = f"$http_{note(thing, 'canary-by-header').lower().replace('-', '_')}"
            value, pattern = note(thing, "canary-by-header-value"), note(thing, "canary-by-header-pattern")
            if value or pattern:
                yield f'if ({header} {"=" if value else "~"} "{value or pattern}") {there}'
            else:
                yield f"if ({header} = always) {there} if ({header} = never) {here}"

    def _limit(self, item: Location) -> Iterator[str]:
        """Yield a location's rate limits; clients in limit-allowlist are exempt (buildRateLimitZones)."""
        name = item.ingress.get("metadata", {}).get("name")
        allowed = item.note("limit-allowlist") or item.note("limit-whitelist")
        client = "$binary_remote_addr"
        if allowed:
            client = f"$limited_{len(self.zones)}"
            networks = "".join(f" {network.strip()} 1;" for network in allowed.split(","))
            self.zones[f"{name} allowed"] = (
                f"geo $allowed_{client[1:]} {{ default 0;{networks} }} map $allowed_{client[1:]} {client} "
                '{ 0 $binary_remote_addr; 1 ""; }'
            )
        for annotation, unit in (("limit-rps", "s"), ("limit-rpm", "m")):
            rate = item.note(annotation)
            if rate:
                zone = f"{name}_{annotation}"
                self.zones[zone] = f"limit_req_zone {client} zone={zone}:1m rate={rate}r/{unit};"
                burst = int(rate) * int(item.note("limit-burst-multiplier", "5"))
                yield f"limit_req zone={zone} burst={burst} nodelay;"
        if item.note("limit-connections"):
            self.zones[f"{name} connections"] = f"limit_conn_zone {client} zone={name}_connections:1m;"
            yield f"limit_conn {name}_connections {item.note('limit-connections')};"

    @staticmethod
    def _session_cookie(item: Location) -> Iterator[str]:
        """Yield the directives that set the session cookie (balancer/sticky.lua)."""
        name = item.note("session-cookie-name", "INGRESSCOOKIE")
        value = f"{name}=pod|$upstream; Path={item.note('session-cookie-path', item.written or item.path)}; HttpOnly"
        for annotation, attribute in (("max-age", "Max-Age"), ("domain", "Domain")):
            if item.note(f"session-cookie-{annotation}"):
                value += f"; {attribute}={item.note(f'session-cookie-{annotation}')}"
        samesite = item.note("session-cookie-samesite")
        yield f'set $same_site "{f"; SameSite={samesite}" if samesite else ""}";'
        if samesite == "None" and item.note("session-cookie-conditional-samesite-none") == "true":
            yield f'if ($http_user_agent ~ "{OLD_BROWSERS}") {{ set $same_site ""; }}'
        yield f'set $secure "{"; Secure" if item.note("session-cookie-secure") == "true" else ""}";'
        if not item.note("session-cookie-secure"):
            yield 'if ($https = on) { set $secure "; Secure"; }'
        yield f'set $sticky "{value}$secure$same_site";'
        yield f'if ($cookie_{name}) {{ set $sticky ""; }}'
        yield "add_header Set-Cookie $sticky always;"

    @staticmethod
    def _cors(item: Location) -> Iterator[str]:
        origins = [origin.strip() for origin in item.note("cors-allow-origin", "*").split(",")]
        if origins == ["*"]:
            yield "set $http_origin *; set $cors true;"
        else:
            patterns = "|".join(re.escape(origin).replace("\\*", "[A-Za-z0-9-]+") for origin in origins)
            yield f'set $cors ""; if ($http_origin ~* "({patterns})$") {{ set $cors true; }}'
        yield "if ($request_method = OPTIONS) { set $cors ${cors}options; }"
        headers = "add_header Access-Control-Allow-Origin $http_origin always; "
        if item.note("cors-allow-credentials", "true") == "true":
            headers += "add_header Access-Control-Allow-Credentials true always; "
        for name, (annotation, default) in CORS_HEADERS.items():
            headers += f'add_header Access-Control-Allow-{name} "{item.note(annotation, default)}" always; '
        headers += f"add_header Access-Control-Max-Age {item.note('cors-max-age', '1728000')} always; "
        if item.note("cors-expose-headers"):
            headers += f'add_header Access-Control-Expose-Headers "{item.note("cors-expose-headers")}" always; '
        yield f"if ($cors = true) {{ {headers}}}"
        yield f"if ($cors = trueoptions) {{ {headers}return 204; }}"

    def _auth_url(self, item: Location) -> str:
        """Return the authentication service of a location (shouldApplyGlobalAuth)."""
        return item.note("auth-url") or (self.global_auth if item.note("enable-global-auth", "true") == "true" else "")

    def _authentication(self, item: Location, number: int) -> Iterator[str]:
        """Yield the internal locations for authentication and mirror subrequests."""
        if self._auth_url(item):
            yield f"location = /_external-auth-{number} {{"
            yield '  internal; proxy_pass_request_body off; proxy_set_header Content-Length "";'
            yield "  proxy_set_header X-Original-URL $scheme://$http_host$request_uri;"
            if item.note("auth-method"):
                yield f"  proxy_method {item.note('auth-method')};"
            asked = item.note("auth-request-redirect", "$request_uri")
            yield f"  proxy_set_header X-Auth-Request-Redirect {asked};"
            for name, value in self.config_maps.get(item.note("auth-proxy-set-headers"), {}).items():
                yield f'  proxy_set_header {name} "{value}";'
            yield f"  {item.note('auth-snippet')}"
            if item.note("auth-cache-key"):
                self.zones["auth_cache"] = f"proxy_cache_path {self.folder}/cache keys_zone=auth_cache:1m;"
                kept = item.note("auth-cache-duration", "200 202 401 5m")
                yield f'  proxy_cache auth_cache; proxy_cache_key "$host {number} {item.note("auth-cache-key")}";'
                yield f"  proxy_cache_valid {kept}; proxy_buffering on;"
            yield f"  proxy_pass {self._auth_url(item)};"
            yield "}"
        if item.note("auth-signin"):
            back = "$scheme://$http_host$request_uri"
            parameter = item.note("auth-signin-redirect-param", "rd")
            yield f"location @signin-{number} {{ return 302 {item.note('auth-signin')}?{parameter}={back}; }}"
        if item.note("mirror-target"):
            yield f"location = /_mirror-{number} {{ internal; proxy_pass {item.note('mirror-target')}; }}"

    @staticmethod
    def _intercepted(item: Location) -> list[str]:
        return [code for code in item.note("custom-http-errors").split(",") if code and item.service]

    def _error_pages(self, item: Location, number: int) -> Iterator[str]:
        """Yield the locations that fetch error pages from the default backend (CUSTOM_ERRORS)."""
        for code in self._intercepted(item):
            service = f"{item.ingress['metadata']['namespace']}/{item.note('default-backend')}"
            yield f"location @custom_{number}_{code} {{"
            yield "  proxy_intercept_errors off; proxy_set_header Host $http_host;"
            yield f"  proxy_set_header X-Code {code}; rewrite (.*) / break;"
            address = self.addresses.get(service)
            yield f"  proxy_pass http://{self._upstream(address, item)};" if address else "  return 404;"
            yield "}"
