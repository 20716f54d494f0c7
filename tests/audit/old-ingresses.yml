# A variety of ingress-nginx Ingresses, and the requests sent to them before and after a migration to Traefik. Read by leaving_ingress_nginx.py.
#   host       defaults to NAME.example.org; "" matches every host
#   paths      each with its type (default Prefix); defaults to "/"
#   service    defaults to the name of the Ingress; default: the Service of its default backend
#   notes      ingress-nginx annotations, without their prefix; AUTH is the address of the Service "members"
#   ask        extra requests (each literal path, a subpath and an unknown path are always requested): a path, or a mapping with path, host,
#              method, headers, size (of the body), tls and times (number of requests; only the last response is compared)
#   announced  the audit findings that remain after its fixes are applied: rule and part of the message. If absent, no response may differ;
#              if present, at least one must

# --- Hosts and paths ----------------------------------------------------------------------------------------------------
- {name: plain, ask: [{host: PLAIN.example.org, path: /}, /a%20b, /a%2Fb, {path: /, method: HEAD}]}
- {name: paths, paths: [/shop, /shop/cart, /help Exact], ask: [/help/]}
- {name: login, host: web.example.org, paths: [/login Exact]}
- {name: web, host: web.example.org}
- name: everywhere
  host: ""
  paths: [/hello]
  ask: [{host: paths.example.org, path: /hello}]
  announced: {answered-by-another: "paths.example.org/hello: today 404"}
- {name: short, host: s.example.org, ask: [/hello]}
- {name: wide, host: "*.wide.example.org", paths: [/longer]}
- {name: narrow, host: one.wide.example.org, ask: [/longer]}
- {name: apps, host: "*.apps.example.org", ask: [{host: two.labels.apps.example.org, path: /}]}
- {name: slash, paths: [/docs/], ask: [/docs], announced: {slash-not-appended: "/docs"}}
- {name: specific, paths: [/api ImplementationSpecific], ask: [/api-docs]}
- {name: rest, paths: [/part], default: plain, ask: [/hello], announced: {answered-by-another: "/hello: today old-sites/plain"}}
- {name: alias, notes: {server-alias: "alias.example.net, other.example.net"}, ask: [{host: alias.example.net, path: /}]}
- {name: www, notes: {from-to-www-redirect: "true"}, ask: [{host: example.org, path: /page}]}
- {name: empty, service: no-pods}
- {name: fallback, service: no-pods, notes: {default-backend: errors}, announced: {annotation-differs: X-Code}}
# --- Regular expressions and rewrites -----------------------------------------------------------------------------------
- {name: regex, paths: ["/users/[0-9]+ ImplementationSpecific"], notes: {use-regex: "true"}, ask: [/users/12, /users/12/more, /users/joe, /USERS/12]}
- {name: page-end, paths: ["/page$ ImplementationSpecific"], notes: {use-regex: "true"}, ask: [/page, /page/, /pages]}
- name: rewrite
  paths: ["/api(/|$)(.*) ImplementationSpecific"]
  notes: {rewrite-target: /$2, x-forwarded-prefix: /api}
  ask: [/api, "/api/v1?a=b", /apis, /API/v1]
- {name: rewrite-root, paths: [/old], notes: {rewrite-target: /}, announced: {annotation-changed: results in status 400}}
- {name: rewrite-static, paths: [/a, /b], notes: {rewrite-target: /b}, announced: {annotation-changed: the text after /a stays}}
- {name: rewrite-away, paths: ["/old/(.*) ImplementationSpecific"], notes: {rewrite-target: "https://new.example.net/$1"}, ask: [/old/page]}
- name: rewrite-query
  paths: ["/item/(.*) ImplementationSpecific"]
  notes: {rewrite-target: "/index.php?item=$1"}
  ask: [/item/7, "/item/7?a=b"]
  announced: {annotation-changed: becomes a part of the path}
- name: rewrite-exact
  paths: [/login Exact]
  notes: {rewrite-target: /session/new}
  announced: {answered-by-another: "/login/: today old-sites/rewrite-exact"}
- {name: lookahead, paths: ["/(?!api).* ImplementationSpecific"], notes: {use-regex: "true"}, ask: [/page, /api], announced: {left-out: lookahead}}
- {name: mixed-regex, host: mixed-regex.example.org, paths: ["/item/.* ImplementationSpecific"], notes: {use-regex: "true"}, ask: [/item/1]}
- {name: mixed-exact, host: mixed-regex.example.org, paths: [/list Exact], announced: {answered-by-another: "/list/: today old-sites/mixed-exact"}}
# --- Redirects ----------------------------------------------------------------------------------------------------------
- {name: app-root, notes: {app-root: /start}, ask: [/start]}
- {name: app-root-path, paths: [/app], notes: {app-root: /app}, ask: [/]}
- {name: moved, notes: {permanent-redirect: "https://new.example.net/site", permanent-redirect-code: "308"}}
- {name: moved-path, paths: [/old], notes: {permanent-redirect: "https://new.example.net/site"}}
- name: moved-page
  notes: {permanent-redirect: "https://new.example.net$request_uri"}
  announced: {annotation-changed: no longer redirects to the requested page}
- name: moved-regex
  paths: ["/old ImplementationSpecific"]
  notes: {permanent-redirect: "https://new.example.net/site", use-regex: "true"}
  announced: {annotation-changed: the text after /old is appended, redirects-fewer-requests: all other paths}
- {name: moved-secure, tls: true, notes: {permanent-redirect: "https://new.example.net/site"}}
- {name: away, notes: {temporal-redirect: "https://status.example.net"}}
- {name: secure, tls: true, ask: [{path: /page, tls: true}]}
- {name: wide-secure, host: "*.secure.example.org", tls: true}
- {name: alias-secure, tls: true, notes: {server-alias: alias-secure.example.net}, ask: [{host: alias-secure.example.net, path: /}]}
- {name: forced, notes: {force-ssl-redirect: "true"}}
- {name: unforced, tls: true, notes: {ssl-redirect: "false"}}
- {name: half-secure, host: half.example.org, tls: true}
- {name: half-plain, host: half.example.org, paths: [/two]}
# --- Access control -----------------------------------------------------------------------------------------------------
- {name: allowed, notes: {whitelist-source-range: "10.0.0.0/8,127.0.0.0/8,172.16.0.0/12,192.168.0.0/16"}}
- {name: refused, notes: {allowlist-source-range: 198.51.100.0/24}}
- {name: denied, notes: {denylist-source-range: "10.0.0.0/8,127.0.0.0/8,172.16.0.0/12,192.168.0.0/16"}}
- name: password
  notes: {auth-type: basic, auth-secret: users, auth-realm: Members}
  ask: [{path: /, headers: {Authorization: Basic am9lOnNlY3JldA==}}, {path: /, headers: {Authorization: Basic am9lOndyb25n}}]
  announced: {annotation-differs: Authorization}
- {name: password-realm, notes: {auth-type: basic, auth-secret: users}, announced: {annotation-differs: auth-realm}}
- name: either
  notes: {auth-type: basic, auth-secret: users, auth-realm: Members, satisfy: any, whitelist-source-range: "10.0.0.0/8,127.0.0.0/8"}
  announced: {protection-lost: satisfy, annotation-differs: auth-type}
- name: auth
  notes: {auth-url: "http://AUTH/?header=X-User:joe", auth-response-headers: X-User}
  ask: [{path: /, headers: {Answer-Status: "401"}}]
  announced: {annotation-differs: auth-url}
- name: auth-signin
  notes: {auth-url: "http://AUTH/", auth-signin: "https://login.example.net/start"}
  ask: [{path: "/page?a=b", headers: {Answer-Status: "401"}}, {path: /, headers: {Answer-Status: "403"}}]
  announced: {annotation-differs: auth-url}
- {name: certificate, tls: true, notes: {auth-tls-secret: old-sites/clients}, ask: [{path: /, tls: true}], announced: {annotation-differs: TLS handshake}}
- {name: limited, notes: {limit-rpm: "1", limit-burst-multiplier: "1"}, ask: [{path: /, times: 4}], announced: {annotation-differs: "429"}}
- {name: body, notes: {proxy-body-size: 1k}, ask: [{path: /, method: POST, size: 4000}, {path: /, method: POST, size: 900}]}
# --- Browsers -----------------------------------------------------------------------------------------------------------
- {name: cors, notes: {enable-cors: "true"}, ask: [{path: /, headers: {Origin: "https://app.example.net"}}], announced: {annotation-differs: enable-cors}}
- name: cors-origin
  notes: {enable-cors: "true", cors-allow-origin: "https://app.example.net"}
  ask:
    - {path: /, headers: {Origin: "https://app.example.net"}}
    - {path: /, headers: {Origin: "https://elsewhere.example.net"}}
    - {path: /, method: OPTIONS, headers: {Origin: "https://app.example.net", Access-Control-Request-Method: PUT}}
  announced: {annotation-differs: enable-cors}
- {name: sticky, notes: {affinity: cookie, session-cookie-name: pod, session-cookie-max-age: "600"}}
- {name: sticky-secure, notes: {affinity: cookie, session-cookie-samesite: Strict, session-cookie-path: /shop}}
- {name: sticky-one, host: sticky-two.example.org, paths: [/one], notes: {affinity: cookie}}
- {name: sticky-two, paths: [/two], notes: {affinity: cookie}}
- {name: cookie-path, notes: {proxy-cookie-path: /app/ /}, ask: ["/?header=Set-Cookie:a=b%3BPath=/app/"], announced: {annotation-ignored: proxy-cookie-path}}
# --- Backends -----------------------------------------------------------------------------------------------------------
- {name: prefix, notes: {x-forwarded-prefix: /shop}}
- {name: vhost, notes: {upstream-vhost: inner.example.net, proxy-read-timeout: "120"}}
- name: pages
  notes: {custom-http-errors: "503", default-backend: errors}
  ask: [{path: /, headers: {Answer-Status: "503"}}, {path: /, headers: {Answer-Status: "500"}}]
  announced: {annotation-differs: default-backend}
- name: errors-404
  paths: [/app]
  notes: {custom-http-errors: "404", default-backend: errors}
  ask: [{path: /app, headers: {Answer-Status: "404"}}]
  announced: {annotation-differs: default-backend}
- {name: canary-main, host: canary.example.org, ask: [{path: /, headers: {X-New: always}}, {path: /, headers: {X-New: never}}]}
- {name: canary, host: canary.example.org, notes: {canary: "true", canary-by-header: X-New}}
- {name: buffered, notes: {proxy-buffering: "on"}, ask: ["/?size=200000"]}
- {name: snippet, notes: {configuration-snippet: "add_header X-Team shop;"}, announced: {left-out: snippets, snippet: configuration-snippet}}
