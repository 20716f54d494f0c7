# The findings of ingress_audit, and their texts in reports. plugins/module_utils/_extras/ingress_audit/ingresses.py detects them, under the same names.
# kinds: the kinds of the objects that a finding names.
rules:
  # --- No controller serves it ----------------------------------------------------------------------------------------
  - id: class-unknown
    title: IngressClass that does not exist
    severity: high
    kinds: [Ingress]
    why: A class was misspelt. No controller served the Ingress or reported an error, so its host name returned 404 from the first day.
    fix: Set spec.ingressClassName to the name of an IngressClass (kubectl get ingressclass).

  - id: class-missing
    title: No IngressClass
    severity: medium
    kinds: [Ingress]
    why: The old controller served every Ingress, the new one only those of its class. A few without a class were offline after the migration.
    leaves_alone: Ingresses with the old annotation kubernetes.io/ingress.class.
    fix: Set spec.ingressClassName. The default class is applied only to new Ingresses.

  - id: class-defaults
    title: More than one default IngressClass
    severity: medium
    kinds: [IngressClass]
    why: Two controllers were installed, both as the default. Ingresses without a class went to whichever was installed last.
    fix: Keep the annotation ingressclass.kubernetes.io/is-default-class on only one of them.

  - id: class-annotation
    title: Class in the deprecated annotation
    severity: low
    kinds: [Ingress]
    why: The annotation has been deprecated since Kubernetes 1.18. Controllers interpret it differently, especially if spec.ingressClassName is set too.
    fix: Set spec.ingressClassName and remove the annotation.

  - id: class-of-second-instance
    title: Class of a second ingress-nginx
    severity: high
    kinds: [IngressClass]
    why: Traefik's provider serves the classes of one controller name. The Ingresses of the other one returned 404 after the migration.
    leaves_alone: classes whose controller is k8s.io/ingress-nginx.
    fix: Set ingress_nginx_controller to this controller, in the instance that will serve the class.

  # --- Broken references ----------------------------------------------------------------------------------------------
  - id: service-missing
    title: Service or port that does not exist
    severity: high
    kinds: [Ingress]
    why: A Service was renamed, but not in its Ingress. Every request got a 503 until somebody noticed.
    leaves_alone: ports of ExternalName Services, which only Traefik's own class needs.
    fix: Correct the backend's name or port, or remove the path.

  - id: not-served
    title: Ingress or path that its controller does not serve
    severity: high
    kinds: [Ingress]
    why: An Ingress named a middleware of Traefik's CRDs, and another one a Service of the type ExternalName. Both returned 404, and only a log said why.
    leaves_alone: other controllers than Traefik and NGINX.
    fix: Follow the advice for each of them.

  - id: reference-unsure
    title: Reference that depends on Traefik's configuration
    severity: low
    kinds: [Ingress]
    why: Traefik drops a route whose middleware does not exist. The audit only knows the configuration of a Traefik that this collection has installed.
    fix: Check that Traefik has it. In an audit of manifests, add the instance's ConfigMap from the namespace plainkube-ingress.

  - id: secret-missing
    title: TLS Secret that does not exist
    severity: high
    kinds: [Ingress]
    why: The controller served its own default certificate instead of failing, and browsers refused it.
    leaves_alone: an entry under tls without a Secret, which uses the default certificate.
    fix: Create the Secret (kubectl create secret tls). If a program such as cert-manager should have created it, look at its log.

  - id: certificate-not-valid
    title: TLS Secret without a valid certificate
    severity: high
    kinds: [Ingress]
    why: A Secret of type Opaque had the certificate under another key, so clients got the default certificate.
    fix: Store a certificate that is valid now and its key under tls.crt and tls.key.

  - id: certificate-expired
    title: Certificate that has expired
    severity: critical
    kinds: [Ingress]
    why: A certificate expired, and a mobile network was down for a day.
    fix: Renew it now, and find out why nobody was warned.

  - id: certificate-expires
    title: Certificate that expires soon
    severity: medium
    kinds: [Ingress]
    why: Renewal had failed for weeks, and nobody had noticed.
    fix: Renew it. If a program should have renewed it, look at its log.

  - id: certificate-for-other-hosts
    title: Certificate that does not cover the host
    severity: high
    kinds: [Ingress]
    why: A host was added to an Ingress, but not to its certificate. Browsers refused it, while monitoring by IP address succeeded.
    leaves_alone: hosts that a wildcard of the certificate covers.
    fix: Issue a certificate that includes the host name.

  - id: host-and-path-twice
    title: Host and path that another Ingress has too
    severity: high
    kinds: [Ingress]
    why: Two teams used the same path. Which application answered depended on the age of the objects, and on the controller.
    leaves_alone: canaries, the same path with another type or another controller, and identical Ingresses in one namespace.
    fix: Keep it in one Ingress, and give the other one its own host or path.

  # --- Paths of Traefik's own class -----------------------------------------------------------------------------------
  - id: exact-path-loses
    title: Exact path that loses to another path
    severity: medium
    kinds: [Ingress]
    why: Kubernetes prefers an Exact path, but Traefik selects the longest rule. Requests for the Exact path /login go to the Service of the Prefix /.
    leaves_alone: paths with the same Service and middlewares, and classes that this collection did not install.
    fix: Follow the advice for each request.

  - id: strict-paths-change
    title: Requests that strict path matching would change
    severity: medium
    kinds: [Ingress]
    why: >-
      The Traefik instance compares prefixes character by character, so the Prefix /api also gets /apiary. With strict matching, it compares whole path
      elements, and more Exact paths lose to a Prefix.
    leaves_alone: paths with the same Service and middlewares, strict instances, and classes that this collection did not install.
    fix: Add a path or a priority for each request that must keep its Service. Then set ingress_traefik_path_matching to strict, and run site.yml.

  # --- What changes with the controller -------------------------------------------------------------------------------
  - id: class-to-change
    title: Class that F5's controller does not serve
    severity: medium
    kinds: [Ingress]
    why: F5's controller serves only Ingresses of its own classes. Those of ingress-nginx returned 404.
    fix: Create a second Ingress with the class of F5's controller, and delete the old one when the new one answers.

  - id: host-taken
    title: Host that F5's controller gives to another Ingress
    severity: high
    kinds: [Ingress]
    why: F5's controller serves only the oldest Ingress of a host. The paths of all others returned 404.
    leaves_alone: Ingresses with nginx.org/mergeable-ingress-type.
    fix: Put all paths of the host into one Ingress, or make one the master and the others minions (nginx.org/mergeable-ingress-type).

  - id: protection-lost
    title: Protection that the new controller does not provide
    severity: high
    kinds: [Ingress]
    why: A list of blocked addresses was in an annotation that the new controller did not know. There was no warning, and everybody had access.
    fix: Follow the advice for each of them before you migrate traffic.

  - id: client-certificate-not-asked
    title: Host that no longer asks for client certificates
    severity: critical
    kinds: [Ingress]
    why: >-
      ingress-nginx requests a certificate for the whole host. Traefik uses the TLS options of each Ingress. If two Ingresses of a host have different ones,
      it uses neither: everybody has access, and only its log says so.
    leaves_alone: hosts that only one Ingress uses.
    fix: Put all paths of the host into the one Ingress that has auth-tls-secret.

  - id: client-address-hidden
    title: Address list or limit behind a proxy
    severity: high
    kinds: [Ingress]
    why: >-
      Traefik uses the address from which a connection comes. Behind a proxy, this is the address of the proxy: an address list accepts everybody or nobody,
      and a limit treats all clients as one.
    fix: >-
      Configure the proxy to send the PROXY protocol, and list its addresses in proxy_protocol of the instance. Where HTTPS ends at the proxy, use
      trusted_proxies and the provider's ipAllowListStrategy for address lists (docs/ingress-migration.md), and set limits in the proxy.

  - id: client-address-unsure
    title: Address list or limit that needs the clients' addresses
    severity: low
    kinds: [Ingress]
    why: Traefik uses the address from which a connection comes. The audit does not know whether there is a proxy in front of it.
    fix: Set ingress_audit_in_front. For a proxy, see docs/ingress-migration.md.

  - id: answered-by-another
    title: Requests that another Ingress answers
    severity: high
    kinds: [Ingress]
    why: >-
      ingress-nginx selects the host first, then an exact path, then the longest one. Traefik selects the longest of all rules that match. The Exact path
      /login loses to the Prefix / of its host, and an Ingress without a host takes over its paths on other hosts.
    leaves_alone: Ingresses with the same Service and the same annotations.
    fix: Follow the advice for each request, and send it to both controllers before you migrate traffic.

  - id: name-taken
    title: Ingress whose routes another one overwrites
    severity: high
    kinds: [Ingress]
    why: >-
      In Traefik, the Ingress web in namespace team-a and the Ingress a-web in namespace team have the same name. One of them returns 404, and after a change
      it can be the other one.
    fix: Give one of them another name.

  - id: plain-http-served
    title: Plain HTTP that is no longer redirected
    severity: high
    kinds: [Ingress]
    why: ingress-nginx redirects to HTTPS if the host has a certificate, Traefik only if the Ingress itself has tls. Passwords are then sent unencrypted.
    leaves_alone: Ingresses with ssl-redirect "false".
    fix: Add the annotation force-ssl-redirect "true", or the tls entry of the host's other Ingresses.

  - id: redirects-fewer-requests
    title: Redirect that covers fewer requests
    severity: medium
    kinds: [Ingress]
    why: >-
      An Ingress had app-root "/app" and only the path /app. ingress-nginx redirected visitors of the bare host name, Traefik answered them with 404. The same
      happens with permanent-redirect and temporal-redirect to all paths that no Ingress of the host has.
    leaves_alone: Ingresses that have the path /.
    fix: Add the path / to the Ingress, for app-root with pathType Exact.

  - id: slash-not-appended
    title: Path that is no longer redirected to the same path with a slash
    severity: low
    kinds: [Ingress]
    why: ingress-nginx redirected /docs to the path /docs/. With Traefik, the application answered at /docs, and relative links on its start page were broken.
    leaves_alone: paths without a slash at the end.
    fix: Request the path without the slash from Traefik. If links are broken, let the application redirect.

  - id: session-cookie-shared
    title: Session cookie that two applications overwrite
    severity: medium
    kinds: [Ingress]
    why: >-
      ingress-nginx sets the cookie for the path of the Ingress, Traefik for the whole host. Users of both applications get a new session each time that they
      change between them.
    fix: Set a different session-cookie-name for each.

  - id: annotation-prefix
    title: Annotations with a prefix that Traefik does not read
    severity: high
    kinds: [Ingress]
    why: >-
      ingress-nginx was configured to read annotations with another prefix (--annotations-prefix). Traefik reads only nginx.ingress.kubernetes.io/, so none of
      them has any effect.
    fix: Add each of them again with the prefix nginx.ingress.kubernetes.io/. ingress-nginx ignores these copies.

  - id: annotation-changed
    title: Annotation that does something else
    severity: high
    kinds: [Ingress]
    why: A redirect used to lead to the requested page, and now leads to the start page.
    fix: Follow the advice for each of them before you migrate traffic.

  - id: annotation-ignored
    title: Annotation that the new controller ignores
    severity: medium
    kinds: [Ingress]
    why: An application relied on many annotations of the old controller.
    fix: Follow the advice for each of them.

  - id: annotation-differs
    title: Annotation that works differently
    severity: low
    kinds: [Ingress]
    why: The new controller interprets the annotation slightly differently.
    fix: Read the difference, and test the application with Traefik before you migrate traffic.

  - id: annotation-unknown
    title: Annotation that neither controller knows
    severity: low
    kinds: [Ingress]
    why: A misspelt annotation never had any effect.
    fix: Correct the spelling, or remove it.

  - id: annotation-of-another-controller
    title: Annotation for a controller that does not serve the Ingress
    severity: medium
    kinds: [Ingress]
    why: The class of an Ingress was changed, but not its annotations, so they no longer had any effect.
    fix: >-
      Use annotations of the controller that serves the class. Traefik reads nginx.ingress.kubernetes.io only on Ingresses with the class of ingress-nginx
      (provider kubernetesIngressNGINX), and its own annotations only on the others.

  - id: annotation-of-f5
    title: Annotation that only F5's controller reads
    severity: low
    kinds: [Ingress]
    why: Annotations that start with nginx.org are for F5's controller, not for ingress-nginx, and Traefik does not read them.
    fix: Keep F5's controller for this Ingress, or create a Traefik middleware for the same purpose.

  - id: snippet
    title: Snippet of NGINX configuration
    severity: high
    kinds: [Ingress]
    why: Anybody who may write an Ingress could read every Secret of the cluster with a snippet (CVE-2021-25742).
    fix: >-
      Find out what it is for, and use annotations or a middleware instead. Traefik skips an Ingress with snippets, unless you allow them for its provider. It
      then supports a few directives.

  - id: left-out
    title: Ingress that Traefik skips
    severity: high
    kinds: [Ingress]
    why: Because of one mistake in an Ingress, the provider skips all of it, and reports that only in its log.
    fix: Correct the mistake, then check that Traefik has a router for the Ingress.

  - id: option-protects
    title: Protection in the ConfigMap of ingress-nginx
    severity: high
    kinds: [ConfigMap]
    why: >-
      The ConfigMap of the controller had a list of blocked networks for all Ingresses. No Ingress mentioned it, and nobody noticed after the migration that it
      was gone.
    leaves_alone: options with their default value.
    fix: Follow the advice for each of them before you migrate traffic.

  - id: option-differs
    title: Option in the ConfigMap of ingress-nginx
    severity: medium
    kinds: [ConfigMap]
    why: Uploads could take an hour in all applications, and were cut after a minute with the new controller.
    leaves_alone: options with their default value, and those without an effect on clients.
    fix: Set the equivalent of each of them for Traefik.

  - id: defaults-differ
    title: What ingress-nginx does for all Ingresses, and Traefik does not
    severity: medium
    kinds: [Deployment, DaemonSet]
    why: No annotation asked for it, so no Ingress was suspicious. After the migration, browsers were no longer told to use HTTPS only.
    leaves_alone: what an option in the ConfigMap of ingress-nginx has changed.
    fix: Decide for each of them whether your applications need it.

  - id: ingress-nginx-runs
    title: ingress-nginx is retired, but still runs here
    severity: high
    kinds: [Deployment, DaemonSet]
    why: The project was retired in March 2026. Vulnerabilities that were found since then are not fixed.
    fix: Migrate to another controller. docs/ingress-migration.md shows how to do that while both run.
