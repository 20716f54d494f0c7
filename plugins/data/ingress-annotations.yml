# What Traefik does with the annotations of Ingresses, according to the source code of the version below. Read by ingress_audit.
#
# The entries under nginx are annotations nginx.ingress.kubernetes.io/<name> with Traefik's provider kubernetesIngressNGINX:
#   traefik   honoured: works as with ingress-nginx
#             partly:   works with a difference, which differs describes
#             changed:  does something else, which differs describes
#             ignored:  has no effect; instead describes what to do
#             unneeded: has no effect, and clients see no difference
#             snippet:  NGINX configuration; Traefik skips the whole Ingress unless the provider allows snippets
#   idle      values without an effect in ingress-nginx (lower case)
#   only      supported values (lower case); all others are ignored, and instead describes what to do
#   cases     different behaviour depending on other annotations (values in lower case, "" for none, {has: text} for a part of the value, {not: [...]}
#             for all other values, {variable_besides: [...]} for an NGINX variable that is neither listed there nor under variables,
#             {variable_besides_groups: true} for any variable but $1 to $9), or on tls: whether the Ingress has a certificate.
#             The first case that matches applies, or else the entry itself
#   correct   annotations that restore the previous behaviour, and have no effect while ingress-nginx serves the Ingress
#   protects  true: without the annotation, an application that relies on it is unprotected
#   source    place in Traefik's source code, by a name under sources
# tests/audit/annotation-cases.yml and tests/audit/old-ingresses.yml have a request for each, which running controllers answer in tests.
traefik: "3.7.10"

sources:
  code: pkg/provider/kubernetes/ingress-nginx/build.go
  middleware: pkg/provider/kubernetes/ingress-nginx/middleware.go
  translator: pkg/provider/kubernetes/ingress-nginx/translator.go
  absent: pkg/provider/kubernetes/ingress-nginx/annotations.go has no such annotation
  page: docs/content/reference/routing-configuration/kubernetes/ingress-nginx.md
  snippets: pkg/middlewares/ingressnginx/snippet/directive_context.go
  ingress: pkg/provider/kubernetes/ingress/annotations.go

nginx:
  # --- Access control -------------------------------------------------------------------------------------------------
  auth-type:
    traefik: honoured
    source: code
    protects: true
    cases:
      - when: {auth-type: [basic, digest]}
        traefik: partly
        protects: false
        differs: >-
          the application also gets the Authorization header, and refuses it if it has passwords of its own; without auth-realm, browsers ask for the password
          again
  auth-secret: {traefik: honoured, source: code}
  auth-secret-type: {traefik: honoured, source: code}
  auth-realm: {traefik: honoured, source: code}
  auth-url:
    traefik: partly
    source: page
    differs: >-
      the authentication service gets X-Forwarded-Host and X-Forwarded-Uri instead of X-Original-URL and X-Auth-Request-Redirect, and the rewritten path
      if there is a rewrite; responses are not cached
  auth-signin:
    traefik: partly
    source: page
    differs: a rule without a host redirects back to whatever the request's Host header says; add a host to the rule
  auth-method: {traefik: honoured, source: middleware}
  auth-response-headers: {traefik: honoured, source: middleware}
  enable-global-auth: {traefik: honoured, source: middleware}
  auth-proxy-set-headers:
    {traefik: ignored, source: absent, instead: 'change the authentication service so that it reads X-Forwarded-*, or needs no such headers'}
  auth-cache-key: {traefik: ignored, source: absent, instead: cache in the authentication service; it gets every request}
  auth-cache-duration: {traefik: ignored, source: absent, instead: cache in the authentication service; it gets every request}
  auth-always-set-cookie: {traefik: ignored, source: absent, instead: test whether login still works if the application returns an error}
  auth-signin-redirect-param: {traefik: ignored, source: absent, instead: 'change the authentication service so that it reads the parameter rd'}
  auth-request-redirect: {traefik: ignored, source: absent, instead: change the authentication service so that it reads X-Forwarded-Uri}
  auth-keepalive: {traefik: unneeded, source: absent}
  auth-keepalive-share-vars: {traefik: unneeded, source: absent}
  auth-keepalive-requests: {traefik: unneeded, source: absent}
  auth-keepalive-timeout: {traefik: unneeded, source: absent}
  satisfy:
    traefik: ignored
    source: absent
    protects: true
    idle: [all]
    instead: 'with "any", clients with an allowed address now need a password too; create two Ingresses, or check addresses in the authentication service'
  allowlist-source-range: {traefik: honoured, source: middleware, protects: true}
  whitelist-source-range: {traefik: honoured, source: middleware, protects: true}
  denylist-source-range:
    {traefik: ignored, source: absent, protects: true, instead: 'list the allowed addresses (allowlist-source-range), or block the addresses in a firewall'}
  # --- TLS ------------------------------------------------------------------------------------------------------------
  ssl-redirect: {traefik: honoured, source: middleware}
  force-ssl-redirect: {traefik: honoured, source: middleware}
  ssl-passthrough:
    traefik: partly
    source: page
    idle: ["false"]
    differs: plain HTTP gets a 404 instead of a redirect to HTTPS, and responses for unknown host names differ
  auth-tls-secret:
    traefik: partly
    source: page
    differs: >-
      clients without a valid certificate fail in the TLS handshake instead of getting status 400, and any number of CAs can be between a certificate and the
      trusted one
    cases:
      - when: {auth-tls-pass-certificate-to-upstream: ["", "false"]}
        traefik: changed
        protects: true
        differs: >-
          the application gets the headers ssl-client-subject-dn, ssl-client-issuer-dn and ssl-client-verify as the client sends them, so that one client can
          claim to be another
        correct: {auth-tls-pass-certificate-to-upstream: "true"}
  auth-tls-verify-client: {traefik: honoured, source: code}
  auth-tls-verify-depth: {traefik: unneeded, source: absent}
  auth-tls-pass-certificate-to-upstream: {traefik: honoured, source: middleware}
  auth-tls-error-page:
    {traefik: ignored, source: absent, instead: 'not possible: clients without a valid certificate fail in the TLS handshake, and see no page'}
  auth-tls-match-cn:
    {traefik: ignored, source: absent, protects: true, instead: 'check the name in the application (auth-tls-pass-certificate-to-upstream)'}
  proxy-ssl-secret: {traefik: honoured, source: code}
  proxy-ssl-verify:
    traefik: honoured
    source: code
    cases:
      - when: {proxy-ssl-verify: ["on"], proxy-ssl-secret: [""], backend-protocol: [https, grpcs]}
        traefik: changed
        differs: >-
          ingress-nginx ignores it without proxy-ssl-secret; Traefik refuses certificates that no public CA has issued for the pod, and clients get a 500
        correct: {proxy-ssl-verify: "off"}
  proxy-ssl-name: {traefik: honoured, source: code}
  proxy-ssl-server-name: {traefik: honoured, source: code}
  proxy-ssl-verify-depth: {traefik: unneeded, source: absent}
  proxy-ssl-ciphers: {traefik: unneeded, source: absent}
  proxy-ssl-protocols: {traefik: unneeded, source: absent}
  ssl-ciphers: {traefik: ignored, source: absent, instead: set ingress_traefik_tls_cipher_suites}
  ssl-prefer-server-ciphers: {traefik: unneeded, source: absent}
  # --- Sticky sessions ------------------------------------------------------------------------------------------------
  affinity:
    traefik: honoured
    source: translator
    only: [cookie]
    instead: only cookies are supported
    cases:
      - when: {tls: ["true"], session-cookie-secure: [""], ssl-redirect: ["", "true"]}
        traefik: partly
        differs: over HTTPS, the cookie is no longer marked as secure automatically
        correct: {session-cookie-secure: "true"}
  affinity-mode: {traefik: honoured, source: page, only: [persistent], instead: sessions stay on their pod when pods are added}
  affinity-canary-behavior:
    traefik: honoured
    source: translator
    cases:
      - when: {affinity-canary-behavior: [legacy], canary-weight: {not: ["", "0"]}}
        traefik: ignored
        instead: sessions stay with the version on which they started
  session-cookie-name: {traefik: honoured, source: translator}
  session-cookie-secure: {traefik: honoured, source: translator}
  session-cookie-path: {traefik: honoured, source: translator}
  session-cookie-domain: {traefik: honoured, source: translator}
  session-cookie-samesite:
    traefik: honoured
    source: translator
    cases:
      - when: {session-cookie-samesite: [none], session-cookie-secure: ["", "false"]}
        traefik: changed
        differs: browsers refuse the cookie, because it is not marked as secure automatically
        correct: {session-cookie-secure: "true"}
  session-cookie-max-age: {traefik: honoured, source: translator}
  session-cookie-expires:
    traefik: honoured
    source: translator
    cases:
      - when: {session-cookie-max-age: [""]}
        traefik: changed
        differs: the lifetime starts when Traefik reads the Ingress; after it, every request starts a new session. Set session-cookie-max-age too
  session-cookie-change-on-failure:
    {traefik: ignored, source: absent, instead: test what clients see when their pod fails; they get a new cookie when the pod is gone}
  session-cookie-conditional-samesite-none:
    traefik: unneeded
    source: absent
    idle: ["false"]
    cases:
      - when: {session-cookie-samesite: [none]}
        traefik: partly
        differs: browsers that do not know SameSite=None, such as those of iOS 12, do not send the cookie from other sites
  # --- Behind the ingress ---------------------------------------------------------------------------------------------
  load-balance: {traefik: honoured, source: absent, only: [round_robin], instead: 'only round robin is supported, not ewma or ip_hash'}
  backend-protocol:
    traefik: honoured
    source: code
    only: [http, https, grpc, grpcs]
    instead: 'for FCGI, put a web server in between; for AUTO_HTTP, set HTTP or HTTPS'
  fastcgi-index: {traefik: ignored, source: absent, instead: 'for FCGI, put a web server in between'}
  fastcgi-params-configmap: {traefik: ignored, source: absent, instead: 'for FCGI, put a web server in between'}
  service-upstream: {traefik: honoured, source: code}
  upstream-hash-by:
    traefik: honoured
    source: page
    cases:
      - when: {upstream-hash-by: {variable_besides: []}}
        traefik: changed
        differs: Traefik takes variables that it does not know as text, so that one pod can get all requests
  upstream-hash-by-subset: {traefik: ignored, source: absent, instead: the hash always covers all pods}
  upstream-hash-by-subset-size: {traefik: ignored, source: absent, instead: the hash always covers all pods}
  upstream-vhost:
    traefik: honoured
    source: page
    cases:
      - when: {upstream-vhost: {variable_besides: [namespace, ingress_name, service_name, service_port, location_path]}}
        traefik: changed
        differs: Traefik takes variables that it does not know as text, and the application gets them as the host name
  custom-headers:
    traefik: changed
    source: code
    differs: clients get a 503, unless the provider's globalAllowedResponseHeaders lists every header
  default-backend:
    {traefik: partly, source: code, differs: 'if the Service has no pods, requests arrive there without the header X-Code: 503'}
  custom-http-errors:
    traefik: honoured
    source: middleware
    cases:
      - when: {default-backend: [""]}
        traefik: ignored
        instead: set default-backend to a Service that has the error pages, or the provider's defaultBackendService for all Ingresses
  disable-proxy-intercept-errors:
    {traefik: ignored, source: absent, idle: ["false"], instead: list the status codes to intercept in custom-http-errors}
  proxy-http-version: {traefik: honoured, source: code, only: ["1.1"], instead: HTTP/1.0 is not supported}
  x-forwarded-prefix: {traefik: honoured, source: middleware}
  canary: {traefik: honoured, source: code}
  canary-by-header:
    traefik: honoured
    source: translator
    cases:
      - when: {affinity: [cookie], affinity-canary-behavior: ["", sticky]}
        traefik: partly
        differs: sessions that started on the canary leave it when a request comes without the header
  canary-by-header-value: {traefik: honoured, source: code}
  canary-by-header-pattern: {traefik: honoured, source: code}
  canary-by-cookie:
    traefik: honoured
    source: translator
    cases:
      - when: {affinity: [cookie], affinity-canary-behavior: ["", sticky]}
        traefik: partly
        differs: sessions that started on the canary leave it when a request comes without the cookie
  canary-weight: {traefik: honoured, source: code}
  canary-weight-total: {traefik: honoured, source: code}
  proxy-connect-timeout: {traefik: honoured, source: code}
  proxy-send-timeout: {traefik: honoured, source: code}
  proxy-read-timeout: {traefik: honoured, source: code}
  proxy-next-upstream:
    {traefik: partly, source: page, idle: ["off"], differs: a retry can go to the same pod}
  proxy-next-upstream-tries:
    traefik: honoured
    source: middleware
    cases:
      - when: {proxy-next-upstream-tries: ["0"]}
        traefik: partly
        differs: there are as many attempts as pods instead of any number
  proxy-next-upstream-timeout: {traefik: honoured, source: middleware}
  connection-proxy-header: {traefik: unneeded, source: absent}
  mirror-target: {traefik: ignored, source: absent, instead: 'use a TraefikService with mirroring, or mirror requests in the application'}
  mirror-host: {traefik: unneeded, source: absent}
  mirror-request-body: {traefik: unneeded, source: absent}
  # --- Paths and names ------------------------------------------------------------------------------------------------
  app-root: {traefik: honoured, source: middleware}
  use-regex: {traefik: honoured, source: translator, idle: ["false"]}
  rewrite-target:
    traefik: honoured
    source: middleware
    cases:
      - when: {rewrite-target: {has: "?"}}
        traefik: changed
        differs: 'the ? becomes a part of the path, so that the application gets %3F and no parameters'
      - when: {auth-url: {has: /}}
        traefik: partly
        differs: the authentication service (auth-url) gets the rewritten path
  server-alias:
    traefik: honoured
    source: code
    cases:
      - when: {server-alias: {has: "~"}}
        traefik: ignored
        instead: 'regular expressions match nothing: list the names, or create an Ingress for them'
  from-to-www-redirect: {traefik: honoured, source: middleware}
  permanent-redirect:
    traefik: honoured
    source: middleware
    cases:
      - when: {permanent-redirect: {variable_besides_groups: true}}
        traefik: changed
        differs: NGINX variables other than $1 to $9 are removed, so $request_uri no longer redirects to the requested page
      - when: {permanent-redirect: {has: $}}
        traefik: partly
        differs: groups such as $1 work, but the query is passed on too, and the path is case-sensitive
  permanent-redirect-code: {traefik: honoured, source: middleware}
  temporal-redirect:
    traefik: honoured
    source: middleware
    cases:
      - when: {temporal-redirect: {variable_besides_groups: true}}
        traefik: changed
        differs: NGINX variables other than $1 to $9 are removed, so $request_uri no longer redirects to the requested page
      - when: {temporal-redirect: {has: $}}
        traefik: partly
        differs: groups such as $1 work, but the query is passed on too, and the path is case-sensitive
  temporal-redirect-code: {traefik: honoured, source: middleware}
  relative-redirects: {traefik: unneeded, source: absent}
  use-port-in-redirects:
    {traefik: partly, source: absent, idle: ["false"], differs: redirects to HTTPS do not name the port}
  preserve-trailing-slash: {traefik: unneeded, source: absent}
  proxy-redirect-from:
    traefik: ignored
    source: absent
    idle: ["off"]
    instead: configure the public address in the application; it gets X-Forwarded-Host and X-Forwarded-Proto
  proxy-redirect-to:
    traefik: ignored
    source: absent
    idle: ["off"]
    instead: configure the public address in the application; it gets X-Forwarded-Host and X-Forwarded-Proto
  proxy-cookie-domain: {traefik: ignored, source: absent, idle: ["off"], instead: set the public domain in the application}
  proxy-cookie-path: {traefik: ignored, source: absent, idle: ["off"], instead: set the public path in the application}
  enable-cors:
    traefik: partly
    source: page
    idle: ["false"]
    differs: some headers are sent only with preflight or only with other responses; ingress-nginx always sends all
    cases:
      - when: {auth-type: [basic, digest]}
        traefik: changed
        differs: preflight requests need a password too, so browsers refuse the requests that follow; use auth-url instead
      - when: {cors-allow-origin: ["", "*"], cors-allow-credentials: ["", "true"]}
        traefik: changed
        protects: true
        differs: every website can read responses with its visitors' cookies; ingress-nginx sends "*", which browsers refuse in this case
        correct: {cors-allow-credentials: "false"}
  cors-allow-credentials: {traefik: honoured, source: middleware}
  cors-allow-headers: {traefik: honoured, source: middleware}
  cors-allow-methods: {traefik: honoured, source: middleware}
  cors-allow-origin:
    traefik: honoured
    source: middleware
    cases:
      - when: {cors-allow-origin: {has: "*."}}
        traefik: ignored
        instead: wildcards match nothing; list each origin
  cors-expose-headers: {traefik: honoured, source: middleware}
  cors-max-age: {traefik: honoured, source: middleware}
  # --- Limits and buffers ---------------------------------------------------------------------------------------------
  limit-rps:
    {traefik: partly, source: page, idle: ["0"], differs: 'clients get a 429 instead of a 503, and bursts are passed on instead of queued'}
  limit-rpm:
    {traefik: partly, source: page, idle: ["0"], differs: 'clients get a 429 instead of a 503, and bursts are passed on instead of queued'}
  limit-burst-multiplier: {traefik: honoured, source: middleware}
  limit-connections:
    {traefik: partly, source: page, idle: ["0"], differs: 'counts concurrent requests instead of connections, and clients get a 429'}
  limit-rate: {traefik: ignored, source: absent, idle: ["0"], instead: Traefik does not limit bandwidth; limit it in the application}
  limit-rate-after: {traefik: unneeded, source: absent}
  limit-whitelist:
    traefik: ignored
    source: absent
    instead: these clients are limited like all others; increase the limit, or create another Ingress for them
  limit-allowlist:
    traefik: ignored
    source: absent
    instead: these clients are limited like all others; increase the limit, or create another Ingress for them
  global-rate-limit:
    traefik: ignored
    source: absent
    protects: true
    instead: limit-rps applies to each ingress host separately; divide the limit by their number
  global-rate-limit-window: {traefik: unneeded, source: absent}
  global-rate-limit-key: {traefik: unneeded, source: absent}
  global-rate-limit-ignored-cidrs: {traefik: unneeded, source: absent}
  proxy-body-size:
    traefik: partly
    source: middleware
    protects: true
    idle: ["0", 0m, 0k]
    differs: the limit applies only if requests are buffered; otherwise, bodies of any size are accepted
    correct: {proxy-request-buffering: "on"}
    cases:
      - when: {proxy-request-buffering: ["on"]}
        traefik: honoured
  client-body-buffer-size: {traefik: honoured, source: middleware}
  proxy-request-buffering:
    {traefik: honoured, source: middleware, idle: ["off"]}
  proxy-buffering:
    {traefik: honoured, source: middleware, idle: ["off"]}
  proxy-buffer-size: {traefik: honoured, source: middleware}
  proxy-buffers-number: {traefik: honoured, source: middleware}
  proxy-busy-buffers-size: {traefik: unneeded, source: absent}
  proxy-max-temp-file-size:
    traefik: unneeded
    source: middleware
    cases:
      - when: {proxy-buffering: ["on"]}
        traefik: changed
        differs: larger responses fail with a 500 instead of being streamed
  # --- Monitoring -----------------------------------------------------------------------------------------------------
  enable-access-log: {traefik: honoured, source: middleware}
  enable-rewrite-log: {traefik: unneeded, source: absent}
  enable-opentracing: {traefik: unneeded, source: absent}
  opentracing-trust-incoming-span: {traefik: unneeded, source: absent}
  enable-opentelemetry: {traefik: unneeded, source: absent}
  opentelemetry-trust-incoming-span: {traefik: unneeded, source: absent}
  opentelemetry-operation-name: {traefik: unneeded, source: absent}
  http2-push-preload: {traefik: unneeded, source: absent}
  # --- WAF ------------------------------------------------------------------------------------------------------------
  enable-modsecurity:
    {traefik: ignored, source: page, protects: true, idle: ["false"], instead: run a web application firewall in front of the ingress or in the pod}
  enable-owasp-core-rules:
    {traefik: ignored, source: page, protects: true, idle: ["false"], instead: run a web application firewall in front of the ingress or in the pod}
  modsecurity-snippet: {traefik: ignored, source: page, protects: true, instead: run a web application firewall in front of the ingress or in the pod}
  modsecurity-transaction-id: {traefik: unneeded, source: page}
  # --- Snippets -------------------------------------------------------------------------------------------------------
  configuration-snippet: {traefik: snippet, source: snippets}
  server-snippet: {traefik: snippet, source: snippets}
  auth-snippet: {traefik: snippet, source: snippets}
  stream-snippet: {traefik: ignored, source: absent, instead: 'use a TCPRoute (Gateway API), or the edge load balancer'}

# NGINX variables that Traefik knows (pkg/middlewares/ingressnginx/interpolation.go). A name that ends in _ includes all names that start with it.
variables:
  - arg_
  - args
  - best_http_host
  - content_length
  - content_type
  - cookie_
  - document_uri
  - escaped_request_uri
  - host
  - hostname
  - http_
  - is_args
  - proxy_add_x_forwarded_for
  - query_string
  - remote_addr
  - request_method
  - request_uri
  - scheme
  - server_name
  - server_port
  - upstream_http_
  - uri

# Equivalents in F5's NGINX Ingress Controller, which ignores annotations of ingress-nginx. {} is the value, {service} the Service of the Ingress.
# {burst} is five times the value, as in ingress-nginx. A row that has only annotations is offered as a correction, which
# tests/faults/nginx_corrections.py sends through the controller.
f5:
  app-root: 'nginx.org/app-root: "{}"'
  affinity: 'nginx.org/sticky-cookie-services: "serviceName={service} INGRESSCOOKIE path=/"'
  auth-realm: 'nginx.org/basic-auth-realm: "{}", next to nginx.org/basic-auth-secret'
  auth-secret: 'nginx.org/basic-auth-secret: "{}", and change the type of the Secret to nginx.org/htpasswd'
  backend-protocol: 'nginx.org/ssl-services or nginx.org/grpc-services: "{service}"'
  client-body-buffer-size: 'nginx.org/client-body-buffer-size: "{}"'
  force-ssl-redirect: spec.tls, which redirects by default. nginx.org/redirect-to-https only works behind a proxy that sets X-Forwarded-Proto
  limit-rps: 'nginx.org/limit-req-rate: "{}r/s" with nginx.org/limit-req-burst: "{burst}" with nginx.org/limit-req-no-delay: "true"'
  limit-rpm: 'nginx.org/limit-req-rate: "{}r/m" with nginx.org/limit-req-burst: "{burst}" with nginx.org/limit-req-no-delay: "true"'
  proxy-body-size: 'nginx.org/client-max-body-size: "{}"'
  proxy-buffer-size: 'nginx.org/proxy-buffer-size: "{}" with nginx.org/proxy-buffers: "4 {}"'
  proxy-buffering: 'nginx.org/proxy-buffering: "true"'
  proxy-busy-buffers-size: 'nginx.org/proxy-busy-buffers-size: "{}", and enough nginx.org/proxy-buffers for that'
  proxy-connect-timeout: 'nginx.org/proxy-connect-timeout: "{}s"'
  proxy-max-temp-file-size: 'nginx.org/proxy-max-temp-file-size: "{}"'
  proxy-next-upstream: 'nginx.org/proxy-next-upstream: "{}"'
  proxy-next-upstream-timeout: 'nginx.org/proxy-next-upstream-timeout: "{}s"'
  proxy-next-upstream-tries: 'nginx.org/proxy-next-upstream-tries: "{}"'
  proxy-read-timeout: 'nginx.org/proxy-read-timeout: "{}s"'
  proxy-redirect-from: 'nginx.org/proxy-redirect-from: "{}"'
  proxy-redirect-to: 'nginx.org/proxy-redirect-to: "{}"'
  proxy-send-timeout: 'nginx.org/proxy-send-timeout: "{}s"'
  rewrite-target: 'nginx.org/rewrite-target: "{}" with nginx.org/path-regex: "case_insensitive"'
  ssl-ciphers: 'nginx.org/ssl-ciphers: "{}"'
  ssl-prefer-server-ciphers: 'nginx.org/ssl-prefer-server-ciphers: "{}"'
  ssl-redirect: 'nginx.org/ssl-redirect: "{}"'
  use-regex: 'nginx.org/path-regex: "case_insensitive"'
  allowlist-source-range: a Policy with accessControl.allow, referenced in nginx.org/policies
  whitelist-source-range: a Policy with accessControl.allow, referenced in nginx.org/policies
  denylist-source-range: a Policy with accessControl.deny, referenced in nginx.org/policies

# Annotations that use the source address of a connection, and ignore headers.
by_address: [allowlist-source-range, whitelist-source-range, limit-rps, limit-rpm, limit-connections]

# Options in the ConfigMap of ingress-nginx with an effect that Traefik does not have by default. idle: values without an effect, mostly the defaults.
# instead: how to get the same with Traefik. Options that are not listed concern only NGINX itself, or have no effect on clients.
options:
  # --- Those that protect ---------------------------------------------------------------------------------------------
  global-auth-url: {protects: true, instead: 'globalAuthURL in ingress_traefik_ingress_nginx_options'}
  global-auth-signin: {protects: true, instead: auth-url and auth-signin on each Ingress}
  global-auth-method: {protects: true, instead: auth-url and auth-method on each Ingress}
  global-auth-response-headers: {protects: true, instead: auth-url and auth-response-headers on each Ingress}
  global-auth-snippet: {protects: true, instead: change the authentication service so that it is not needed}
  no-auth-locations:
    {idle: [/.well-known/acme-challenge], instead: 'enable-global-auth: "false" on separate Ingresses for these paths'}
  block-cidrs: {protects: true, instead: 'an ipAllowList of all other networks in ingress_traefik_every_request, or a firewall in front'}
  denylist-source-range: {protects: true, instead: 'an ipAllowList of all other networks in ingress_traefik_every_request, or a firewall in front'}
  whitelist-source-range: {protects: true, instead: an ipAllowList in ingress_traefik_every_request}
  block-user-agents: {protects: true, instead: a web application firewall in front of the ingress}
  block-referers: {protects: true, instead: a web application firewall in front of the ingress}
  enable-modsecurity: {protects: true, idle: ["false"], instead: a web application firewall in front of the ingress}
  enable-owasp-modsecurity-crs: {protects: true, idle: ["false"], instead: a web application firewall in front of the ingress}
  modsecurity-snippet: {protects: true, instead: a web application firewall in front of the ingress}
  force-ssl-redirect: {protects: true, idle: ["false"], instead: 'force-ssl-redirect: "true" on each Ingress'}
  main-snippet: {protects: true, instead: 'Traefik does not read it: find out what it is for'}
  http-snippet: {protects: true, instead: 'Traefik does not read it: find out what it is for'}
  server-snippet: {protects: true, instead: 'Traefik does not read it: find out what it is for'}
  location-snippet: {protects: true, instead: 'Traefik does not read it: find out what it is for'}
  stream-snippet: {protects: true, instead: 'Traefik does not read it: find out what it is for'}
  proxy-body-size: {protects: true, idle: ["0"], instead: proxyRequestBuffering and proxyBodySize (in bytes) in ingress_traefik_ingress_nginx_options}
  ssl-protocols: {protects: true, idle: [tlsv1.2 tlsv1.3, tlsv1.3 tlsv1.2], instead: ingress_traefik_tls_minimum_version}
  ssl-ciphers: {protects: true, instead: ingress_traefik_tls_cipher_suites}
  ssl-reject-handshake: {protects: true, idle: ["false"], instead: 'not possible: host names without a certificate get the default one'}
  hide-headers: {protects: true, instead: a headers middleware with empty values in ingress_traefik_every_request}
  hsts: {idle: ["false"], instead: a headers middleware with stsSeconds in ingress_traefik_every_request}
  hsts-max-age: {idle: ["31536000"], instead: a headers middleware with stsSeconds in ingress_traefik_every_request}
  hsts-include-subdomains: {idle: ["true"], instead: a headers middleware without stsIncludeSubdomains in ingress_traefik_every_request}
  hsts-preload: {idle: ["false"], instead: a headers middleware with stsPreload in ingress_traefik_every_request}
  # --- What clients and applications see ------------------------------------------------------------------------------
  ssl-redirect: {idle: ["true"], instead: 'ssl-redirect: "false" on each Ingress that has tls'}
  no-tls-redirect-locations: {idle: [/.well-known/acme-challenge], instead: 'ssl-redirect: "false" on separate Ingresses for these paths'}
  http-redirect-code: {idle: ["308"], instead: 'not possible: redirects to HTTPS have status 308'}
  use-proxy-protocol: {idle: ["false"], instead: proxy_protocol of the instance}
  use-forwarded-headers: {idle: ["false"], instead: trusted_proxies of the instance}
  enable-real-ip: {idle: ["false"], instead: trusted_proxies of the instance}
  proxy-real-ip-cidr: {idle: [0.0.0.0/0], instead: trusted_proxies of the instance}
  forwarded-for-header: {idle: [x-forwarded-for], instead: let the proxy in front set X-Forwarded-For}
  add-headers: {instead: a headers middleware in ingress_traefik_every_request}
  proxy-set-headers: {instead: a headers middleware in ingress_traefik_every_request}
  proxy-add-original-uri-header: {idle: ["false"], instead: change applications so that they do not need X-Original-URI}
  global-allowed-response-headers: {instead: 'globalAllowedResponseHeaders in ingress_traefik_ingress_nginx_options, or requests with custom-headers fail'}
  custom-http-errors: {instead: customHTTPErrors and defaultBackendService in ingress_traefik_ingress_nginx_options}
  proxy-connect-timeout: {instead: proxyConnectTimeout in ingress_traefik_ingress_nginx_options}
  proxy-read-timeout: {idle: ["60"], instead: proxyReadTimeout in ingress_traefik_ingress_nginx_options}
  proxy-send-timeout: {idle: ["60"], instead: proxySendTimeout in ingress_traefik_ingress_nginx_options}
  proxy-next-upstream: {idle: [error timeout], instead: proxyNextUpstream in ingress_traefik_ingress_nginx_options}
  proxy-next-upstream-tries: {idle: ["3"], instead: proxyNextUpstreamTries in ingress_traefik_ingress_nginx_options}
  proxy-next-upstream-timeout: {idle: ["0"], instead: proxyNextUpstreamTimeout in ingress_traefik_ingress_nginx_options}
  retry-non-idempotent: {idle: ["false"], instead: non_idempotent in proxyNextUpstream in ingress_traefik_ingress_nginx_options}
  proxy-cookie-domain: {idle: ["off"], instead: set the public domain in the application}
  proxy-cookie-path: {idle: ["off"], instead: set the public path in the application}
  proxy-redirect-from: {idle: ["off"], instead: configure the public address in the application}
  limit-rate: {idle: ["0"], instead: Traefik does not limit bandwidth; limit it in the application}
  limit-req-status-code: {idle: ["429", "503"], instead: 'not possible: clients over a limit get a 429'}
  limit-conn-status-code: {idle: ["429", "503"], instead: 'not possible: clients over a limit get a 429'}
  service-upstream: {idle: ["false"], instead: 'service-upstream: "true" on each Ingress'}
  load-balance: {idle: [round_robin], instead: 'not possible: only round robin is supported'}
  use-gzip: {idle: ["false"], instead: a compress middleware in ingress_traefik_every_request}
  enable-brotli: {idle: ["false"], instead: a compress middleware in ingress_traefik_every_request}
  enable-underscores-in-headers: {idle: ["false"], instead: 'not needed: Traefik passes such headers on'}
  generate-request-id: {idle: ["false"], instead: let applications make their own X-Request-ID}
  allow-backend-server-header: {idle: ["true"], instead: a headers middleware with an empty Server in ingress_traefik_every_request}
  use-geoip2: {idle: ["false"], instead: look up addresses in the application or in front of the ingress}

# What ingress-nginx does for all Ingresses by default, and Traefik does not, by the option that changes it (the last two have none). Not reported if the
# ConfigMap has the option.
defaults:
  hsts: 'over HTTPS, browsers are told to use nothing else (Strict-Transport-Security): set stsSeconds in a headers middleware in ingress_traefik_every_request'
  proxy-body-size: 'bodies over 1 MiB are refused: set proxyRequestBuffering and proxyBodySize (in bytes) in ingress_traefik_ingress_nginx_options'
  generate-request-id: 'applications get an X-Request-ID for each request: let them make their own'
  allow-backend-server-header: >-
    clients do not get the header Server of applications: remove it with a headers middleware in ingress_traefik_every_request
  double-slashes: 'applications get // in a path as it was sent: with Traefik, it arrives as /'
  semicolons: 'applications get a ; in a query as it was sent: with Traefik, it arrives as &'

# Directives that Traefik supports in snippets, if snippets are allowed.
snippet_directives:
  - add_header
  - more_set_headers
  - more_clear_headers
  - proxy_set_header
  - more_set_input_headers
  - more_clear_input_headers
  - if
  - set
  - return
  - rewrite
  - location
  - allow
  - deny
  - proxy_hide_header
  - expires
  - proxy_method
  - auth_request_set

# Annotations traefik.ingress.kubernetes.io/<name> that Traefik's provider kubernetesIngress reads on an Ingress. A name that ends in . includes all names that
# start with it. Those that start with service. belong on Services.
traefik_ingress:
  - router.entrypoints
  - router.middlewares
  - router.priority
  - router.pathmatcher
  - router.rulesyntax
  - router.tls
  - router.tls.
  - router.observability.
