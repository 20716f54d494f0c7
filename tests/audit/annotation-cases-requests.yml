# More cases, from paths to snippets. annotation-cases.yml explains the keys.

# --- Paths and host names -----------------------------------------------------------------------------------------------
- annotation: temporal-redirect-code
  value: "307"
  notes: {temporal-redirect: "https://new.example.net/"}
  shows: status
  nginx: 307
  source: redirect
- annotation: relative-redirects
  notes: {permanent-redirect: /new}
  shows: location
  nginx: /new
  source: relativeredirects
- annotation: use-port-in-redirects
  notes: {force-ssl-redirect: "true"}
  ask: [/page]
  shows: location
  nginx: https://HOST:443/page
  traefik: https://HOST/page
  source: rootfs/etc/nginx/lua/lua_ingress.lua
- annotation: preserve-trailing-slash
  notes: {force-ssl-redirect: "true"}
  ask: [/page/]
  shows: location
  nginx: https://HOST/page/
  source: preservetrailingslash
- annotation: proxy-redirect-from
  value: http://inner.example.org/
  notes: {proxy-redirect-to: /}
  ask: ["/?status=302&header=Location:http://inner.example.org/new"]
  shows: location
  nginx: http://HOST/new
  traefik: http://inner.example.org/new
  source: proxy
- annotation: proxy-redirect-to
  value: /
  notes: {proxy-redirect-from: "http://inner.example.org/"}
  ask: ["/?status=302&header=Location:http://inner.example.org/new"]
  shows: location
  nginx: http://HOST/new
  traefik: http://inner.example.org/new
  source: proxy
- annotation: proxy-cookie-domain
  value: inner.example.org example.org
  ask: ["/?header=Set-Cookie:a=b%3BDomain=inner.example.org"]
  shows: set-cookie domain
  nginx: example.org
  traefik: inner.example.org
  source: proxy
- annotation: cors-allow-credentials
  value: "false"
  notes: {enable-cors: "true", cors-allow-origin: "https://app.example.net"}
  ask: [{headers: {Origin: "https://app.example.net"}}]
  shows: access-control-allow-credentials
  nginx: null
  source: cors
- annotation: cors-allow-headers
  value: X-Team
  notes: {enable-cors: "true", cors-allow-origin: "https://app.example.net"}
  ask: [{method: OPTIONS, headers: {Origin: "https://app.example.net", Access-Control-Request-Method: PUT}}]
  shows: access-control-allow-headers
  nginx: X-Team
  source: cors
- annotation: cors-allow-methods
  value: GET
  notes: {enable-cors: "true", cors-allow-origin: "https://app.example.net"}
  ask: [{method: OPTIONS, headers: {Origin: "https://app.example.net", Access-Control-Request-Method: PUT}}]
  shows: access-control-allow-methods
  nginx: GET
  source: cors
- annotation: cors-expose-headers
  value: X-Team
  notes: {enable-cors: "true", cors-allow-origin: "https://app.example.net"}
  ask: [{headers: {Origin: "https://app.example.net"}}]
  shows: access-control-expose-headers
  nginx: X-Team
  source: cors
- annotation: cors-max-age
  value: "60"
  notes: {enable-cors: "true", cors-allow-origin: "https://app.example.net"}
  ask: [{method: OPTIONS, headers: {Origin: "https://app.example.net", Access-Control-Request-Method: PUT}}]
  shows: access-control-max-age
  nginx: "60"
  source: cors
# --- Limits and buffers -------------------------------------------------------------------------------------------------
- annotation: limit-rps
  value: "1"
  notes: {limit-burst-multiplier: "1"}
  ask: [{times: 20}]
  shows: status
  nginx: 503
  traefik: 429
  source: docs/user-guide/nginx-configuration/annotations.md
- annotation: limit-connections
  value: "1"
  ask: [{path: "/?wait=1", together: 5}]
  shows: status
  nginx: 503
  traefik: 429
  source: limitconnections
- annotation: limit-allowlist
  value: 127.0.0.0/8
  notes: {limit-rpm: "1", limit-burst-multiplier: "1"}
  ask: [{times: 4}]
  shows: status
  nginx: 200
  traefik: 429
  source: docs/user-guide/nginx-configuration/annotations.md
- annotation: limit-whitelist
  value: 127.0.0.0/8
  notes: {limit-rpm: "1", limit-burst-multiplier: "1"}
  ask: [{times: 4}]
  shows: status
  nginx: 200
  traefik: 429
  source: docs/user-guide/nginx-configuration/annotations.md
- annotation: limit-rate
  value: "1"
  notes: {proxy-buffering: "on"}
  ask: [{path: "/?size=60000", patience: 4}]
  shows: status
  nginx: too slow
  traefik: 200
  source: limitrate
- annotation: limit-rate-after
  value: "100"
  notes: {limit-rate: "1", proxy-buffering: "on"}
  ask: [{path: "/?size=60000", patience: 4}]
  shows: status
  nginx: 200
  source: limitrate
- {annotation: client-body-buffer-size, value: 1m, unseen: decides whether a body waits in memory or in a file, source: clientbodybuffersize}
- annotation: proxy-buffer-size
  value: 16k
  ask: ["/?long=7000"]
  shows: status
  nginx: 200
  source: proxy
- {annotation: proxy-buffers-number, value: "8", unseen: decides whether an answer waits in memory or in a file, source: proxy}
- {annotation: proxy-busy-buffers-size, value: 16k, unseen: is about memory of NGINX, source: proxy}
- annotation: proxy-max-temp-file-size
  value: "0"
  notes: {proxy-buffering: "on"}
  ask: ["/?size=200000"]
  shows: status
  nginx: 200
  traefik: 500
  source: proxy
- annotation: proxy-request-buffering
  value: "on"
  unseen: decides whether the application gets a request while its body still arrives
  source: proxy
# --- Monitoring ---------------------------------------------------------------------------------------------------------
- {annotation: enable-access-log, value: "false", unseen: is about the controller's log, source: disableaccesslog}
- {annotation: enable-rewrite-log, unseen: is about the controller's log, source: log}
- {annotation: enable-opentelemetry, unseen: is about traces of the controller itself, source: test/e2e/settings/opentelemetry.go}
- {annotation: opentelemetry-trust-incoming-span, unseen: is about traces of the controller itself, source: test/e2e/settings/opentelemetry.go}
- {annotation: opentelemetry-operation-name, value: shop, unseen: is about traces of the controller itself, source: test/e2e/settings/opentelemetry.go}
- {annotation: http2-push-preload, unseen: no browser accepts pushed answers any more, source: http2pushpreload}
# --- WAF ----------------------------------------------------------------------------------------------------------------
- annotation: enable-modsecurity
  cited: true
  notes: {modsecurity-snippet: 'SecRuleEngine On SecRule REQUEST_URI "@contains attack" "id:1,deny"'}
  ask: [/attack]
  shows: status
  nginx: 403
  traefik: 200
  source: modsecurity/modsecurity
- annotation: enable-owasp-core-rules
  cited: true
  notes: {enable-modsecurity: "true", modsecurity-snippet: SecRuleEngine On}
  ask: ["/?file=/etc/passwd"]
  shows: status
  nginx: 403
  traefik: 200
  source: modsecurity/modsecurity
- annotation: modsecurity-snippet
  cited: true
  value: 'SecRuleEngine On SecRule REQUEST_URI "@contains attack" "id:1,deny"'
  notes: {enable-modsecurity: "true"}
  ask: [/attack]
  shows: status
  nginx: 403
  traefik: 200
  source: modsecurity/modsecurity
- {annotation: modsecurity-transaction-id, value: $request_id, unseen: is about the controller's log, source: modsecurity/modsecurity}
# --- Snippets -----------------------------------------------------------------------------------------------------------
- annotation: server-snippet
  value: "if ($http_x_team) { return 418; }"
  ask: [{headers: {X-Team: shop}}]
  shows: status
  nginx: 418
  traefik: 404
  source: serversnippet
- annotation: auth-snippet
  value: proxy_set_header X-Team shop;
  notes: {auth-url: "http://AUTH/?header=X-User:@x-team", auth-response-headers: X-User}
  shows: x-user
  nginx: shop
  traefik: null
  source: auth
- annotation: stream-snippet
  value: "server { listen 8000; proxy_pass 192.0.2.1:80; }"
  unseen: opens a port of its own, not for the Ingress
  announced: true
  source: streamsnippet
# --- From older releases ------------------------------------------------------------------------------------------------
- {annotation: enable-opentracing, unseen: is about traces of the controller itself, source: Changelog.md}
- {annotation: opentracing-trust-incoming-span, unseen: is about traces of the controller itself, source: Changelog.md}
- {annotation: global-rate-limit, value: "100", unseen: needs memcached; 1.15.1 no longer has it, announced: true, source: Changelog.md}
- {annotation: global-rate-limit-window, value: 1m, unseen: only means something with global-rate-limit, source: Changelog.md}
- {annotation: global-rate-limit-key, value: $remote_addr, unseen: only means something with global-rate-limit, source: Changelog.md}
- {annotation: global-rate-limit-ignored-cidrs, value: 192.0.2.0/24, unseen: only means something with global-rate-limit, source: Changelog.md}
