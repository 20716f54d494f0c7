# Ingresses from the ingress-nginx documentation and tests, reduced to the fields that affect routing and responses. Read by ingress_nginx_examples.py.
# Keyed by source file in ingress-nginx 1.15.1. Each item lists the Ingresses that a test or page uses together, and gets its own host.
#   host   only if there are several ("" matches every host); paths: each with its type (default Prefix); defaults to "/"
#   tls    whether it has a certificate; default: whether it has a default backend
#   notes  annotations, without their prefix
#   gets   requests that it serves, according to that test or page
test/e2e/annotations/affinity.go:
  - [{notes: {affinity: cookie, session-cookie-name: shop}}]
  - [{paths: [/something], notes: {affinity: cookie, session-cookie-name: shop}}]
  - [{notes: {affinity: cookie, session-cookie-expires: "600", session-cookie-max-age: "600", session-cookie-name: shop}}]
  - [{notes: {affinity: cookie, session-cookie-domain: foo.bar, session-cookie-name: shop}}]
  - [{notes: {affinity: cookie, session-cookie-name: shop}}]
  - [{paths: ["/foo/.*"], notes: {affinity: cookie, session-cookie-name: shop, session-cookie-path: /foo/bar, use-regex: "true"}}]
  - [{paths: ["/foo/.*"], notes: {affinity: cookie, session-cookie-name: shop, use-regex: "true"}}]
  - - {paths: [/foo/bar], notes: {affinity: cookie}}
    - {paths: [/foo]}
  - [{paths: [/bar], notes: {affinity: cookie, session-cookie-name: shop}}]
  - [{paths: [/bar], notes: {affinity: cookie, session-cookie-name: shop, session-cookie-secure: "true"}}]
  - [{paths: [/bar], notes: {affinity: cookie, session-cookie-name: shop, session-cookie-secure: "false"}}]
  - [{tls: true, notes: {affinity: cookie, session-cookie-name: shop, session-cookie-secure: "false"}}]
test/e2e/annotations/affinitymode.go:
  - - {notes: {affinity: cookie, affinity-mode: balanced, session-cookie-max-age: "600", session-cookie-name: shop, ssl-redirect: "false"}}
  - - {notes: {affinity: cookie, affinity-mode: persistent, session-cookie-max-age: "600", session-cookie-name: shop, ssl-redirect: "false"}}
test/e2e/annotations/alias.go:
  - [{}]
  - [{notes: {server-alias: bar}}]
  - - {paths: [/app-a]}
    - {paths: [/app-b], notes: {server-alias: bar}}
test/e2e/annotations/approot.go:
  - [{notes: {app-root: /foo}}]
test/e2e/annotations/auth.go:
  - [{notes: {auth-realm: "test auth", auth-secret: something, auth-type: basic}}]
  - [{notes: {auth-realm: "test auth", auth-type: basic}}]
  - [{notes: {auth-realm: "test auth", auth-type: basic, enable-cors: "true"}}]
  - [{notes: {auth-realm: "test auth", auth-secret-type: auth-map, auth-type: basic}}]
  - [{notes: {auth-snippet: "add_header X-Team shop;", auth-url: http://login.example.net/}}]
  - [{notes: {auth-snippet: "add_header X-Team shop;"}}]
  - [{notes: {auth-proxy-set-headers: team/auth-headers, auth-url: http://login.example.net/}}]
  - [{notes: {auth-cache-duration: "200 202 401 30m", auth-url: http://login.example.net/}}]
  - - {notes: {auth-signin: http://$host/auth/start}}
    - {paths: [/error], notes: {auth-signin: http://$host/auth/start}}
  - [{notes: {auth-signin: http://$host/auth/start}}]
  - [{notes: {auth-signin: http://$host/auth/start, auth-signin-redirect-param: orig}}]
  - - {paths: [/foo], notes: {auth-cache-duration: "200 201 401 30m", auth-cache-key: fixed, auth-signin: http://$host/auth/start}}
    - {paths: [/bar], notes: {auth-cache-duration: "200 201 401 30m", auth-cache-key: fixed, auth-signin: http://$host/auth/start}}
  - [{paths: [/denied-auth], notes: {auth-url: https://invalid..auth.url}}]
test/e2e/annotations/authtls.go:
  - [{tls: true}]
  - [{tls: true, notes: {auth-tls-verify-client: "off", auth-tls-verify-depth: "2"}}]
  - [{tls: true, notes: {auth-tls-pass-certificate-to-upstream: "true"}}]
  - [{tls: true, notes: {auth-tls-verify-client: "on"}}]
  - [{tls: true, notes: {auth-tls-match-cn: "CN=notgonnamatch", auth-tls-verify-client: "on"}}]
  - [{tls: true, notes: {auth-tls-match-cn: "CN=authtls", auth-tls-verify-client: "on"}}]
  - [{tls: true, notes: {auth-tls-match-cn: "CN=notvalid", auth-tls-verify-client: "on"}}]
  - [{tls: true, notes: {auth-tls-match-cn: "CN=(itwillmatch|withthenextoption|authtls)", auth-tls-verify-client: "on"}}]
test/e2e/annotations/backendprotocol.go:
  - [{notes: {backend-protocol: HTTPS}}]
  - [{notes: {backend-protocol: https}}]
  - [{notes: {backend-protocol: AUTO_HTTP}}]
  - [{notes: {backend-protocol: GRPC}}]
  - [{notes: {backend-protocol: GRPCS}}]
  - [{notes: {backend-protocol: FCGI}}]
test/e2e/annotations/canary.go:
  - - {paths: [/info]}
    - {paths: [/info], notes: {canary: "true", canary-by-header: X-New}}
  - - {paths: [/info], notes: {canary: "true", canary-by-header: X-New}}
    - {paths: [/info]}
  - - {paths: [/info]}
    - {paths: [/info], notes: {canary: "true", canary-by-header: X-New}}
    - {paths: [/info], notes: {canary: "true", canary-by-header: X-New2}}
  - - {paths: [/info]}
    - {paths: [/info], notes: {canary: "true", canary-by-header: X-New, canary-by-header-value: really}}
  - - {paths: [/info]}
    - {paths: [/info], notes: {canary: "true", canary-by-header: X-New, canary-by-header-pattern: "^re[a-z]+y$"}}
  - - {paths: [/info]}
    - {paths: [/info], notes: {canary: "true", canary-by-header: X-New, canary-by-header-pattern: "^re[a-z]+y$", canary-by-header-value: really}}
  - - {paths: [/info]}
    - {paths: [/info], notes: {canary: "true", canary-by-cookie: new, canary-by-header: X-New, canary-by-header-pattern: "[][**da?$&*"}}
  - - {paths: [/info]}
    - {paths: [/info], notes: {canary: "true", canary-by-cookie: new, canary-by-header: X-New, canary-by-header-value: really}}
  - - {paths: [/info]}
    - {paths: [/info], notes: {canary: "true", canary-by-cookie: new}}
  - - {paths: [/info]}
    - {paths: [/info], notes: {canary: "true", canary-weight: "0"}}
  - - {paths: [/info]}
    - {paths: [/info], notes: {canary: "true", canary-weight: "100"}}
  - - {paths: [/info]}
    - {paths: [/info], notes: {canary: "true", canary-weight: "1000", canary-weight-total: "1000"}}
  - - {paths: [/info]}
    - {paths: [/info], notes: {canary: "true", canary-weight: "50"}}
  - - {paths: [/info]}
    - {paths: [/info], notes: {canary: "true", canary-weight: "100", canary-weight-total: "200"}}
  - - {host: "", paths: [], default: true, notes: {canary: "true", canary-by-header: X-New}}
    - {host: "", paths: [], default: true}
  - [{paths: [/info]}]
  - - {paths: [/info], notes: {affinity: cookie, session-cookie-name: shop}}
    - {paths: [/info], notes: {canary: "true", canary-by-header: X-New, canary-by-header-value: "yes", canary-weight: "1"}}
  - - {paths: [/info], notes: {affinity: cookie, session-cookie-name: shop}}
    - {paths: [/info], notes: {affinity-canary-behavior: sticky, canary: "true", canary-by-header: X-New, canary-by-header-value: "yes", canary-weight: "1"}}
  - - {paths: [/info], notes: {affinity: cookie, session-cookie-name: shop}}
    - {paths: [/info], notes: {affinity-canary-behavior: legacy, canary: "true", canary-by-header: X-New, canary-by-header-value: "yes", canary-weight: "50"}}
test/e2e/annotations/clientbodybuffersize.go:
  - [{notes: {client-body-buffer-size: "1000"}}]
  - [{notes: {client-body-buffer-size: "1K"}}]
  - [{notes: {client-body-buffer-size: "1k"}}]
  - [{notes: {client-body-buffer-size: "1m"}}]
  - [{notes: {client-body-buffer-size: "1M"}}]
  - [{notes: {client-body-buffer-size: "1b"}}]
test/e2e/annotations/connection.go:
  - [{notes: {connection-proxy-header: keep-alive}}]
test/e2e/annotations/cors.go:
  - [{notes: {enable-cors: "true"}}]
  - [{notes: {cors-allow-methods: "POST, GET", enable-cors: "true"}}]
  - [{notes: {cors-max-age: "200", enable-cors: "true"}}]
  - [{notes: {cors-allow-credentials: "false", enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: "https://origin.cors.com:8080", enable-cors: "true"}}]
  - [{notes: {cors-allow-headers: "DNT, User-Agent", enable-cors: "true"}}]
  - [{notes: {cors-expose-headers: "X-CustomResponseHeader, X-CustomSecondHeader", enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: "https://origin.cors.com:8080, https://origin2.cors.com", enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: "http://origin2.cors.com, https://origin.com", enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: "origin.cors.com:8080, https://origin2.cors.com, https://origin.com", enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: "*", enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: "*, foo.bar.com", enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: https://foo.bar.com, enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: "http://origin.cors.com:8080, http://origin.com:8080", enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: "https://origin2.cors.com, http://origin.com", enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: "http://*.origin.cors.com, http://*.origin.com:8080", enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: "http://origin.cors.com:8080, http://*.origin.com:8080", enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: "", enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: "https://origin-123.cors.com:8080, ,https://origin-321.cors.com:8080,", enable-cors: "true"}}]
  - [{notes: {cors-allow-origin: "test://localhost, tauri://localhost:3000", enable-cors: "true"}}]
test/e2e/annotations/customheaders.go:
  - [{notes: {custom-headers: team/custom-headers}}]
test/e2e/annotations/customhttperrors.go:
  - - {}
    - {paths: [/else], notes: {custom-http-errors: "404, 503"}}
test/e2e/annotations/disableproxyintercepterrors.go:
  - [{notes: {custom-http-errors: "404", disable-proxy-intercept-errors: "true"}}]
test/e2e/annotations/fastcgi.go:
  - [{paths: [/hello], notes: {backend-protocol: FCGI}}]
  - [{paths: [/hello], notes: {backend-protocol: FCGI, fastcgi-index: index.php}}]
  - [{paths: [/hello], notes: {backend-protocol: FCGI, fastcgi-params-configmap: fastcgi-configmap}}]
test/e2e/annotations/forcesslredirect.go:
  - [{notes: {force-ssl-redirect: "true"}}]
test/e2e/annotations/fromtowwwredirect.go:
  - [{notes: {from-to-www-redirect: "true"}}]
test/e2e/annotations/grpc.go:
  - [{tls: true, notes: {backend-protocol: GRPC}}]
  - [{tls: true, notes: {auth-response-headers: Authorization, backend-protocol: GRPC}}]
  - [{tls: true, notes: {backend-protocol: GRPCS}}]
  - [{notes: {backend-protocol: GRPC, proxy-connect-timeout: "10", proxy-read-timeout: "10", proxy-send-timeout: "10"}}]
test/e2e/annotations/http2pushpreload.go:
  - [{notes: {http2-push-preload: "true"}}]
test/e2e/annotations/ipallowlist.go:
  - [{notes: {allowlist-source-range: "18.0.0.0/8, 56.0.0.0/8"}}]
test/e2e/annotations/ipdenylist.go:
  - [{notes: {denylist-source-range: "18.0.0.0/8, 56.0.0.1"}}]
  - [{notes: {denylist-source-range: "18.1.0.0/16, 56.0.0.0/8", whitelist-source-range: "18.0.0.0/8, 55.0.0.0/8"}}]
test/e2e/annotations/limitrate.go:
  - [{notes: {proxy-buffering: "on"}}]
test/e2e/annotations/log.go:
  - [{notes: {enable-access-log: "false"}}]
  - [{notes: {enable-rewrite-log: "true"}}]
test/e2e/annotations/mirror.go:
  - [{notes: {mirror-target: http://localhost/mirror}}]
  - [{notes: {mirror-target: https://test.example.net/$request_uri}}]
  - [{notes: {mirror-request-body: "off", mirror-target: http://localhost/mirror}}]
test/e2e/annotations/preservetrailingslash.go:
  - [{tls: true, notes: {preserve-trailing-slash: "true", ssl-redirect: "true"}}]
test/e2e/annotations/proxy.go:
  - [{notes: {proxy-redirect-from: "off", proxy-redirect-to: goodbye.com}}]
  - [{notes: {proxy-redirect-from: default, proxy-redirect-to: goodbye.com}}]
  - [{notes: {proxy-redirect-from: hello.com}}]
  - [{notes: {proxy-body-size: "8m"}}]
  - [{notes: {proxy-body-size: "15r"}}]
  - [{notes: {proxy-connect-timeout: "50", proxy-read-timeout: "20", proxy-send-timeout: "20"}}]
  - [{notes: {proxy-connect-timeout: "50k", proxy-read-timeout: "20k", proxy-send-timeout: "20k"}}]
  - [{notes: {proxy-buffer-size: "8k", proxy-buffering: "on", proxy-buffers-number: "8", proxy-busy-buffers-size: "16k"}}]
  - [{notes: {proxy-request-buffering: "off"}}]
  - [{notes: {proxy-next-upstream: "error timeout http_502", proxy-next-upstream-timeout: "999999", proxy-next-upstream-tries: "888888"}}]
  - [{notes: {proxy-cookie-domain: "localhost example.org", proxy-cookie-path: "/one/ /"}}]
  - [{notes: {proxy-http-version: "1.0"}}]
test/e2e/annotations/proxyssl.go:
  - [{tls: true, notes: {proxy-ssl-secret: team/proxyssl.com}}]
  - [{tls: true, notes: {proxy-ssl-secret: team/proxyssl.com, proxy-ssl-server-name: "on", proxy-ssl-verify: "on", proxy-ssl-verify-depth: "2"}}]
  - [{tls: true, notes: {proxy-ssl-ciphers: "HIGH:!AES", proxy-ssl-secret: team/proxyssl.com}}]
  - [{tls: true, notes: {proxy-ssl-protocols: "TLSv1.2 TLSv1.3", proxy-ssl-secret: team/proxyssl.com}}]
  - [{paths: [/bar], tls: true, notes: {backend-protocol: HTTPS, proxy-ssl-secret: team/secretone, proxy-ssl-server-name: "on", proxy-ssl-verify: "on"}}]
test/e2e/annotations/redirect.go:
  - [{paths: [/something], notes: {permanent-redirect: http://new.example.net}}]
test/e2e/annotations/relativeredirects.go:
  - [{notes: {relative-redirects: "true"}}]
  - [{paths: [/something], notes: {permanent-redirect: /new-location, relative-redirects: "false"}}]
  - [{paths: [/something], notes: {permanent-redirect: /new-location, relative-redirects: "true"}}]
test/e2e/annotations/rewrite.go:
  - [{paths: [/something], notes: {enable-rewrite-log: "true", rewrite-target: /}}]
  - - {paths: [/.well-known/acme/challenge], gets: [/.well-known/acme/challenge]}
    - {notes: {rewrite-target: /new/backend}}
  - - {paths: [/foo], gets: [/foo]}
    - {paths: ["/foo.+"], notes: {rewrite-target: /new/backend, use-regex: "true"}, gets: [/foo/bar]}
  - - {paths: [/foo/bar/bar]}
    - {paths: ["/foo/bar/[a-z]{3}"], notes: {rewrite-target: /new/backend, use-regex: "true"}, gets: [/foo/bar/bar]}
  - [{paths: ["/foo/bar/(.+)"], notes: {rewrite-target: "/new/backend/$1", use-regex: "true"}}]
test/e2e/annotations/satisfy.go:
  - [{notes: {auth-realm: "test basic auth", auth-signin: http://$host/auth/start, auth-type: basic, satisfy: any}}]
test/e2e/annotations/serversnippet.go:
  - [{notes: {server-snippet: "add_header X-Team shop;"}}]
test/e2e/annotations/serviceupstream.go:
  - [{notes: {service-upstream: "true"}}]
  - [{notes: {service-upstream: "false"}}]
test/e2e/annotations/snippet.go:
  - [{notes: {configuration-snippet: "add_header X-Team shop;"}}]
test/e2e/annotations/sslciphers.go:
  - [{paths: [/something], notes: {ssl-ciphers: "ALL:!aNULL:!EXPORT56:RC4+RSA:+HIGH:+MEDIUM:+LOW:+SSLv2:+EXP", ssl-prefer-server-ciphers: "false"}}]
  - - {paths: [/something], notes: {ssl-ciphers: "ALL:!aNULL:!EXPORT56:HIGH@SECLEVEL=0", ssl-prefer-server-ciphers: "true"}}
test/e2e/annotations/streamsnippet.go:
  - - {host: one}
    - {host: two}
test/e2e/annotations/upstreamvhost.go:
  - [{notes: {upstream-vhost: upstreamvhost.bar.com}}]
test/e2e/annotations/xforwardedprefix.go:
  - [{notes: {rewrite-target: /foo, x-forwarded-prefix: /test/value}}]
  - [{notes: {rewrite-target: /foo, x-forwarded-prefix: ""}}]
test/e2e/disableleaderelection/disable_leader.go:
  - - {host: one, paths: [/foo]}
    - {host: two, paths: [/ping]}
test/e2e/gracefulshutdown/shutdown.go:
  - [{notes: {proxy-read-timeout: "600", proxy-send-timeout: "600"}}]
test/e2e/ingress/deep_inspection.go:
  - - {paths: ["/bla{alias /var/run/secrets/;}location ~* ^/abcd"]}
    - {paths: [/xpto]}
test/e2e/ingress/multiple_rules.go:
  - [{notes: {configuration-snippet: "add_header X-Team shop;"}}]
test/e2e/ingress/pathtype_exact.go:
  - - {paths: [/exact Exact], gets: [/exact]}
    - {paths: [/exact], gets: [/exact/suffix]}
test/e2e/ingress/pathtype_mixed.go:
  - - {paths: [/ Exact], gets: [/]}
    - {gets: [/bar, /foobar]}
    - {paths: [/foo Exact], gets: [/foo]}
    - {paths: [/foo], gets: [/foo/bar]}
test/e2e/ingress/pathtype_prefix.go:
  - [{paths: [/aaa], gets: [/aaa, /aaa/, /aaa/cccc]}]
  - [{paths: ["/id/[0-9]+ ImplementationSpecific"], notes: {use-regex: "true"}, gets: [/id/1, /id/12, /id/123, /id/123a]}]
  - [{paths: ["/id/[0-9]+$ ImplementationSpecific"], notes: {use-regex: "true"}, gets: [/id/1]}]
  - [{paths: ["/id/[0-9]{3}$ ImplementationSpecific"], notes: {use-regex: "true"}, gets: [/id/123]}]
test/e2e/security/request_smuggling.go:
  - [{notes: {auth-signin: https://login.example.net/start, auth-url: https://login.example.net/}}]
test/e2e/settings/disable_catch_all.go:
  - - {host: "", paths: [], default: true}
    - {}
test/e2e/settings/global_external_auth.go:
  - - {paths: [/foo]}
    - {paths: [/bar]}
  - - {}
    - {paths: [/error]}
test/e2e/settings/ingress_class.go:
  - - {host: one}
    - {host: two}
    - {host: three}
test/e2e/settings/listen_nondefault_ports.go:
  - [{tls: true, notes: {auth-signin: http://$host/auth/start}}]
test/e2e/settings/no_tls_redirect_locations.go:
  - [{paths: [/check-no-tls]}]
test/e2e/settings/proxy_host.go:
  - [{notes: {configuration-snippet: "add_header X-Team shop;"}}]
  - [{notes: {configuration-snippet: "add_header X-Team shop;", upstream-vhost: different.host}}]
test/e2e/settings/server_snippet.go:
  - - {host: one}
    - {host: two, notes: {server-snippet: "add_header X-Team shop;"}}
test/e2e/settings/ssl_passthrough.go:
  - - {host: one, tls: true, notes: {ssl-passthrough: "true"}}
    - {host: two, tls: true}
docs/examples/affinity/cookie/ingress-samesite.yaml:
  - - {notes: {affinity: cookie, session-cookie-secure: "true", session-cookie-samesite: "None", session-cookie-conditional-samesite-none: "true"}}
  - [{notes: {affinity: cookie, session-cookie-name: shop, session-cookie-expires: "600", session-cookie-max-age: "600", session-cookie-samesite: Strict}}]
docs/examples/affinity/cookie/ingress.yaml:
  - [{notes: {affinity: cookie, session-cookie-name: shop, session-cookie-expires: "600", session-cookie-max-age: "600"}}]
docs/examples/auth/client-certs/ingress.yaml:
  - - {tls: true, notes: {auth-tls-secret: default/ca-secret, auth-tls-verify-depth: "1", auth-tls-pass-certificate-to-upstream: "true"}}
docs/examples/auth/external-auth/README.md:
  - [{notes: {auth-url: https://login.example.net/}}]
docs/examples/auth/external-auth/ingress.yaml:
  - [{notes: {auth-url: https://login.example.net/}}]
docs/examples/auth/oauth-external-auth/oauth2-proxy.yaml:
  - - {paths: [/oauth2], tls: true}
    - {notes: {auth-url: https://$host/oauth2/auth, auth-signin: "https://$host/oauth2/start?rd=$escaped_request_uri"}}
docs/examples/auth/oauth-external-auth/vouch-proxy.yaml:
  - - {paths: [/oauth2], tls: true}
    - {notes: {auth-url: https://$host/oauth2/validate, auth-signin: "https://$host/oauth2/login?url=$scheme://$http_host$request_uri"}}
docs/examples/chashsubset/deployment.yaml:
  - [{notes: {upstream-hash-by: "$arg_predictorid", upstream-hash-by-subset: "true", upstream-hash-by-subset-size: "3"}}]
docs/examples/customization/configuration-snippets/ingress.yaml:
  - [{notes: {configuration-snippet: "add_header X-Team shop;"}}]
docs/examples/customization/external-auth-headers/echo-service.yaml:
  - [{notes: {auth-url: "http://login.example.net?code=200", auth-response-headers: "UserID, UserRole"}}]
  - [{notes: {auth-url: http://login.example.net, auth-response-headers: "UserID, UserRole"}}]
docs/examples/docker-registry/ingress-with-tls.yaml:
  - [{tls: true, notes: {proxy-body-size: "0", proxy-read-timeout: "600", proxy-send-timeout: "600"}}]
docs/examples/docker-registry/ingress-without-tls.yaml:
  - [{notes: {proxy-body-size: "0", proxy-read-timeout: "600", proxy-send-timeout: "600"}}]
docs/examples/multi-tls/multi-tls.yaml:
  - [{tls: true}]
  - [{tls: true}]
docs/examples/openpolicyagent/tests/should-allow-ns-except.yaml:
  - [{paths: [/bar ImplementationSpecific]}]
docs/examples/openpolicyagent/tests/should-allow.yaml:
  - [{paths: [/bar Exact]}]
docs/examples/openpolicyagent/tests/should-deny.yaml:
  - [{paths: [/bar ImplementationSpecific]}]
docs/examples/rewrite/README.md:
  - [{paths: ["/something(/|$)(.*) ImplementationSpecific"], notes: {use-regex: "true", rewrite-target: "/$2"}}]
docs/examples/static-ip/nginx-ingress.yaml:
  - [{host: "", tls: true}]
docs/examples/tls-termination/ingress.yaml:
  - [{tls: true}]
docs/user-guide/basic-usage.md:
  - [{}]
  - [{}]
docs/user-guide/fcgi-services.md:
  - [{notes: {backend-protocol: FCGI, fastcgi-index: index.php, fastcgi-params-configmap: example-cm}}]
docs/user-guide/ingress-path-matching.md:
  - [{paths: ["/foo/.* ImplementationSpecific"], notes: {use-regex: "true"}}]
  - - {paths: [/foo/bar, /foo/bar/], gets: [/foo/bar, /foo/bar/]}
    - {paths: ["/foo/bar/(.+) ImplementationSpecific"], notes: {rewrite-target: /$1}, gets: [/foo/bar/1]}
  - - {paths: [/foo/bar/bar]}
    - {paths: ["/foo/bar/[A-Z0-9]{3} ImplementationSpecific"], notes: {use-regex: "true"}, gets: [/foo/bar/bar]}
