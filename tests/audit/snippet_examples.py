# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Server snippets with which NGINX denies a request for /private with the User-Agent "bad bot"."""

from __future__ import annotations

# By name: the snippet, Traefik's status, and a part of the audit's text.
SNIPPETS = {
    "plain": ("location /private { return 403; }", 403, "no known difference"),
    "exact": ("location = /private { deny all; } # location ^~ /x {\n", 403, "no known difference"),
    "comment": ("deny all; # for now", 404, "ends in a comment"),
    "expression": ("location ~* ^/(private|secret) { deny all; }", 403, "no known difference"),
    "agent": ('if ($http_user_agent ~* "(bad|worse)") { return 403; }', 403, "no known difference"),
    "flag": ('set $no 0; if ($uri = /private) { set $no 1; } if ($no) { return 403 "a; b"; }', 403, "no known"),
    "caret": ("location ^~ /private { return 403; }", 200, "remove ^~"),
    "quoted": ('location ~ "^/private" { return 403; }', 200, "remove the quotes"),
    "quoted-prefix": ('location "/private" { deny all; }', 200, "remove the quotes"),
    "single": ("if ($request_method = 'GET') { return 403; }", 200, "single quotes"),
    "space": ('if ($http_user_agent = "bad bot") { return 403; }', 200, "first space"),
    "variable": ("if ($server_protocol ~ HTTP) { set $no 1; } if ($no) { return 403; }", 200, "$server_protocol"),
    "later": ("if ($uri = /private) { return 403; } return 200;", 200, "also runs the return"),
    "allowed": ("allow all; location /private { deny all; }", 200, "allow before this block"),
    "lookahead": ("location ~ ^/(?!public) { deny all; }", 404, "cannot compile"),
    "nested": ("location / { location /private { deny all; } }", 404, "only accepts a location"),
    "file": ("if (!-f /nothing) { return 403; }", 404, "cannot test files"),
    "parentheses": ("if ($http_user_agent ~* (bad|worse)) { return 403; }", 404, "parentheses"),
    "unknown": ("location /private { internal; deny all; }", 404, "does not know internal"),
}
