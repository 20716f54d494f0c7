# What each ingress-nginx annotation does for clients and applications, and whether Traefik behaves differently. Read by annotation_cases.py.
# Annotations in tests/audit/old-ingresses.yml are repeated here only if no request there shows their effect.
#   annotation  its name; name: the case's name, if the annotation has several; value: defaults to "true"; notes: other annotations. AUTH is the address
#               of a helper service, and team/headers is a ConfigMap
#   tls         whether the Ingress has a certificate; global_auth: the global authentication service
#   ask         requests, sent in order with a shared cookie jar: a path, or a mapping with path, method, headers, size (of the body), tls, certificate
#               (whether the client has one), chain (number of intermediate CAs), ciphers, times, together (number of concurrent requests), fresh (no
#               cookies) and patience (timeout in seconds). witness.py describes the query parameters that control the response
#   shows       the part of the last response to compare: the status, a header, or something the backend received. With the prefix "different", the
#               number of distinct values across all responses
#   nginx       the expected value with ingress-nginx; traefik: the value with Traefik if it differs, in which case the audit must report the annotation
#   cited       the nginx used in tests cannot reproduce the behaviour, so only Traefik is tested
#   unseen      why no request can show the effect; announced: whether the audit must report the annotation anyway
#   source      the reference in ingress-nginx 1.15.1: test/e2e/annotations/NAME.go, or another path

# --- Access control -----------------------------------------------------------------------------------------------------
- annotation: auth-secret-type
  value: auth-map
  notes: {auth-type: basic, auth-secret: people}
  ask: [{headers: {Authorization: Basic am9lOnNlY3JldA==}}]
  shows: status
  nginx: 200
  source: auth
- annotation: auth-method
  value: POST
  notes: {auth-url: "http://AUTH/?header=X-User:@method", auth-response-headers: X-User}
  shows: x-user
  nginx: POST
  source: auth
- annotation: enable-global-auth
  value: "false"
  global_auth: "http://AUTH/?status=401"
  shows: status
  nginx: 200
  source: test/e2e/settings/global_external_auth.go
- annotation: auth-proxy-set-headers
  value: team/headers
  notes: {auth-url: "http://AUTH/?header=X-User:@x-team", auth-response-headers: X-User}
  shows: x-user
  nginx: shop
  traefik: ""
  source: auth
- annotation: auth-cache-key
  value: $host
  notes: {auth-url: "http://AUTH/?status=@x-wanted"}
  ask: [{headers: {X-Wanted: "200"}}, {headers: {X-Wanted: "401"}}]
  shows: status
  nginx: 200
  traefik: 401
  source: auth
- annotation: auth-cache-duration
  value: 403 5m
  notes: {auth-url: "http://AUTH/?status=@x-wanted", auth-cache-key: $host}
  ask: [{headers: {X-Wanted: "403"}}, {headers: {X-Wanted: "200"}}]
  shows: status
  nginx: 403
  traefik: 200
  source: auth
- annotation: auth-always-set-cookie
  notes: {auth-url: "http://AUTH/?header=Set-Cookie:login=1"}
  ask: ["/?status=500"]
  shows: set-cookie
  nginx: login=1
  traefik: null
  source: auth
- annotation: auth-signin-redirect-param
  value: back
  notes: {auth-url: "http://AUTH/?status=401", auth-signin: "https://login.example.net/"}
  shows: location
  nginx: "https://login.example.net/?back=http://HOST/"
  traefik: "https://login.example.net/?rd=http://HOST/"
  source: auth
- annotation: auth-request-redirect
  value: /start
  notes: {auth-url: "http://AUTH/?header=X-User:@x-auth-request-redirect", auth-response-headers: X-User}
  shows: x-user
  nginx: /start
  traefik: ""
  source: auth
- {annotation: auth-keepalive, value: "10", unseen: keeps connections to the authentication service open, source: auth}
- {annotation: auth-keepalive-share-vars, unseen: is about variables of NGINX, source: auth}
- {annotation: auth-keepalive-requests, value: "10", unseen: limits the requests of a connection to the authentication service, source: auth}
- {annotation: auth-keepalive-timeout, value: "10", unseen: closes idle connections to the authentication service, source: auth}
- annotation: denylist-source-range
  value: 127.0.0.0/8
  shows: status
  nginx: 403
  traefik: 200
  source: ipdenylist
# --- TLS ----------------------------------------------------------------------------------------------------------------
- annotation: ssl-passthrough
  cited: true
  tls: true
  shows: status
  nginx: 308
  traefik: 404
  source: test/e2e/settings/ssl_passthrough.go
- annotation: auth-tls-secret
  value: team/ca
  tls: true
  ask: [{tls: true, certificate: true, headers: {ssl-client-subject-dn: CN=admin}}]
  shows: ssl-client-subject-dn
  nginx: CN=sites
  traefik: CN=admin
  source: authtls
- annotation: auth-tls-verify-client
  value: optional
  notes: {auth-tls-secret: team/ca}
  tls: true
  ask: [{tls: true}]
  shows: status
  nginx: 200
  source: authtls
- annotation: auth-tls-verify-depth
  value: "2"
  notes: {auth-tls-secret: team/ca}
  tls: true
  ask: [{tls: true, certificate: true, chain: 2}]
  shows: status
  nginx: 200
  source: authtls
- annotation: auth-tls-pass-certificate-to-upstream
  notes: {auth-tls-secret: team/ca}
  tls: true
  ask: [{tls: true, certificate: true}]
  shows: ssl-client-cert
  nginx: CERTIFICATE
  source: authtls
- annotation: auth-tls-error-page
  value: https://help.example.net/
  notes: {auth-tls-secret: team/ca}
  tls: true
  ask: [{tls: true}]
  shows: location
  nginx: https://help.example.net/
  traefik: null
  source: authtls
- annotation: auth-tls-match-cn
  value: CN=somebody
  notes: {auth-tls-secret: team/ca}
  tls: true
  ask: [{tls: true, certificate: true}]
  shows: status
  nginx: 403
  traefik: 200
  source: authtls
- annotation: proxy-ssl-secret
  value: team/ca
  notes: {backend-protocol: HTTPS}
  shows: certificate
  nginx: sites
  source: proxyssl
- annotation: proxy-ssl-verify
  value: "on"
  notes: {backend-protocol: HTTPS, proxy-ssl-secret: team/ca, proxy-ssl-name: other.example.net}
  shows: service
  nginx: null
  source: proxyssl
# Without a Secret, ingress-nginx ignores the other proxy-ssl annotations (internal/ingress/annotations/proxyssl/main.go).
- annotation: proxy-ssl-verify
  name: unverified
  value: "on"
  notes: {backend-protocol: HTTPS}
  shows: status
  nginx: 200
  traefik: 500
  source: proxyssl
- annotation: proxy-ssl-name
  value: inner.example.org
  notes: {backend-protocol: HTTPS, proxy-ssl-secret: team/ca, proxy-ssl-verify: "on"}
  shows: status
  nginx: 200
  source: proxyssl
- annotation: proxy-ssl-server-name
  value: "on"
  notes: {backend-protocol: HTTPS, proxy-ssl-secret: team/ca, proxy-ssl-name: inner.example.org}
  shows: server-name
  nginx: inner.example.org
  source: proxyssl
- annotation: proxy-ssl-verify-depth
  value: "2"
  notes: {backend-protocol: HTTPS, proxy-ssl-secret: team/ca}
  unseen: allows more CAs between the certificate of a Service and the trusted one, and Traefik allows any number
  source: proxyssl
- {annotation: proxy-ssl-ciphers, value: HIGH, unseen: is about the connection to the pod, source: proxyssl}
- {annotation: proxy-ssl-protocols, value: TLSv1.3, unseen: is about the connection to the pod, source: proxyssl}
- annotation: ssl-ciphers
  value: ECDHE-ECDSA-AES256-GCM-SHA384
  tls: true
  ask: [{tls: true, ciphers: ECDHE-ECDSA-AES128-GCM-SHA256}]
  shows: status
  nginx: refused
  traefik: 200
  source: sslciphers
- {annotation: ssl-prefer-server-ciphers, unseen: chooses between ciphers that both sides accept, source: sslciphers}
# --- Sticky sessions ----------------------------------------------------------------------------------------------------
- annotation: affinity
  value: cookie
  tls: true
  ask: [{tls: true}]
  shows: set-cookie secure
  nginx: true
  traefik: null
  source: rootfs/etc/nginx/lua/balancer/sticky.lua
- annotation: affinity-mode
  value: balanced
  notes: {affinity: cookie}
  unseen: counts when pods are added
  announced: true
  source: affinitymode
# A session that begins on the canary (rootfs/etc/nginx/lua/balancer.lua and balancer/sticky.lua).
- annotation: affinity-canary-behavior
  value: legacy
  notes: {affinity: cookie, canary: "true", canary-by-header: X-New}
  ask: [{headers: {X-New: always}}, /]
  shows: canary
  nginx: false
  source: canary
- annotation: affinity-canary-behavior
  name: legacy-weight
  value: legacy
  notes: {affinity: cookie, canary: "true", canary-weight: "50"}
  ask: [{times: 25}]
  shows: different canary
  nginx: 2
  traefik: 1
  source: canary
- annotation: canary-by-header
  value: X-New
  notes: {affinity: cookie, canary: "true"}
  ask: [{headers: {X-New: always}}, /]
  shows: canary
  nginx: true
  traefik: false
  source: canary
- annotation: canary-by-cookie
  name: session-by-cookie
  value: new
  notes: {affinity: cookie, canary: "true"}
  ask: [{headers: {Cookie: new=always}}, /]
  shows: canary
  nginx: true
  traefik: false
  source: canary
- annotation: session-cookie-secure
  notes: {affinity: cookie}
  shows: set-cookie secure
  nginx: true
  source: affinity
- annotation: session-cookie-domain
  value: example.org
  notes: {affinity: cookie}
  shows: set-cookie domain
  nginx: example.org
  source: affinity
- annotation: session-cookie-expires
  value: "600"
  notes: {affinity: cookie}
  cited: true
  ask: [/, {path: "/?wait=1.1", fresh: true}]
  shows: different set-cookie expires
  nginx: 2
  traefik: 1
  source: affinity
- annotation: session-cookie-change-on-failure
  notes: {affinity: cookie}
  unseen: counts when a pod fails
  announced: true
  source: affinity
- annotation: session-cookie-conditional-samesite-none
  notes: {affinity: cookie, session-cookie-samesite: None, session-cookie-secure: "true"}
  ask: [{headers: {User-Agent: "Mozilla/5.0 (iPhone; CPU iPhone OS 12_4 like Mac OS X)"}}]
  shows: set-cookie samesite
  nginx: null
  traefik: none
  source: affinity
# --- Backends -----------------------------------------------------------------------------------------------------------
- {annotation: load-balance, value: ewma, unseen: prefers pods that answer quickly, announced: true, source: test/e2e/loadbalance/ewma.go}
- annotation: backend-protocol
  value: HTTPS
  shows: protocol
  nginx: HTTP/1.1 over TLS
  source: backendprotocol
- {annotation: fastcgi-index, value: index.php, unseen: needs an application that speaks FastCGI, announced: true, source: fastcgi}
- {annotation: fastcgi-params-configmap, value: team/headers, unseen: needs an application that speaks FastCGI, announced: true, source: fastcgi}
- annotation: service-upstream
  ask: [{times: 6}]
  shows: different pod
  nginx: 1
  source: serviceupstream
- annotation: upstream-hash-by
  value: $request_uri
  ask: [{times: 6}]
  shows: different pod
  nginx: 1
  source: upstreamhashby
- annotation: upstream-hash-by
  name: unknown-variable
  value: $connection
  ask: [{times: 20}]
  shows: different pod
  nginx: 2
  traefik: 1
  source: upstreamhashby
- annotation: upstream-hash-by-subset
  notes: {upstream-hash-by: $request_uri}
  ask: [{times: 6}]
  shows: different pod
  nginx: 2
  traefik: 1
  source: upstreamhashby
- {annotation: upstream-hash-by-subset-size, value: "2", unseen: 'only means something with upstream-hash-by-subset', announced: true, source: upstreamhashby}
- annotation: custom-headers
  value: team/headers
  shows: status
  nginx: 200
  traefik: 503
  source: customheaders
- annotation: disable-proxy-intercept-errors
  notes: {custom-http-errors: "503", default-backend: errors}
  ask: ["/?status=503"]
  shows: x-code
  nginx: null
  traefik: "503"
  source: disableproxyintercepterrors
- annotation: proxy-http-version
  value: "1.0"
  shows: protocol
  nginx: HTTP/1.0
  traefik: HTTP/1.1
  source: proxy
- annotation: canary-by-header-value
  value: "yes"
  notes: {canary: "true", canary-by-header: X-New}
  ask: [{headers: {X-New: "yes"}}]
  shows: canary
  nginx: true
  source: canary
- annotation: canary-by-header-pattern
  value: y.s
  notes: {canary: "true", canary-by-header: X-New}
  ask: [{headers: {X-New: "yes"}}]
  shows: canary
  nginx: true
  source: canary
- annotation: canary-by-cookie
  value: new
  notes: {canary: "true"}
  ask: [{headers: {Cookie: new=always}}]
  shows: canary
  nginx: true
  source: canary
- annotation: canary-weight
  value: "100"
  notes: {canary: "true"}
  shows: canary
  nginx: true
  source: canary
- annotation: canary-weight-total
  value: "200"
  notes: {canary: "true", canary-weight: "100"}
  ask: [{times: 25}]
  shows: different canary
  nginx: 2
  source: canary
- annotation: proxy-read-timeout
  value: "1"
  ask: ["/?wait=3"]
  shows: status
  nginx: 504
  source: proxy
- annotation: proxy-send-timeout
  value: "1"
  notes: {proxy-body-size: 100m}
  ask: [{path: "/?wait=3", method: POST, size: 20000000}]
  shows: status
  nginx: 504
  source: proxy
- annotation: proxy-connect-timeout
  value: "1"
  unseen: counts when a pod does not take connections
  source: proxy
# With many concurrent clients, a retry can hit the same pod again.
- annotation: proxy-next-upstream
  value: http_502
  ask: [{path: "/?status=@failing", times: 6}]
  shows: different status
  nginx: 1
  announced: true
  source: proxy
- annotation: proxy-next-upstream-tries
  value: "1"
  notes: {proxy-next-upstream: http_502}
  ask: [{path: "/?status=@failing", times: 6}]
  shows: different status
  nginx: 2
  source: proxy
- annotation: proxy-next-upstream-timeout
  value: "1"
  notes: {proxy-next-upstream: http_502}
  ask: [{path: "/?status=@failing&wait=1.2", times: 2}]
  shows: different status
  nginx: 2
  source: proxy
- {annotation: connection-proxy-header, value: keep-alive, unseen: is about the connection to the pod, source: connection}
- annotation: mirror-target
  value: http://AUTH/mirrored/NAME
  shows: mirrored
  nginx: true
  traefik: false
  source: mirror
- {annotation: mirror-host, value: test.example.net, unseen: only means something with mirror-target, source: mirror}
- {annotation: mirror-request-body, value: "off", unseen: only means something with mirror-target, source: mirror}
