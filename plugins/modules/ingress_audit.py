#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: ingress_audit
short_description: List a cluster's Ingresses, what is wrong with them, and what changes when Traefik serves them
description:
  - Reads the cluster once, with one paged list for each kind. For every Ingress, returns its controller, its problems
    (class, services, secrets, certificates, paths that another Ingress also has), and which of its annotations Traefik
    supports, treats differently or ignores, with what to do instead.
  - Describes the annotations of ingress-nginx in Traefik's provider C(kubernetesIngressNGINX). The sources for each are
    in C(plugins/data/ingress-annotations.yml).
  - Fails if a finding is as severe as O(fail_on). Reports are written before that.
  - Also fails if one of O(namespaces) does not exist, and with O(fail_on) or O(manifests) if there is no Ingress.
  - With O(manifests), it reads files instead of a cluster.
  - Changes nothing in the cluster. Runs where the API can be reached, by default on the controller.
version_added: 0.3.0
author:
  - Plainkube contributors (@plainkube)
extends_documentation_fragment:
  - plainkube.cluster.api_access
  - plainkube.cluster.audit_manifests
  - plainkube.cluster.audit_reports
requirements:
  - cryptography (Python), to read certificates
  - PyYAML (Python), for manifests
  - Jinja2 (Python), for the HTML report
attributes:
  check_mode:
    support: full
    description: Does the same, but writes no reports.
  diff_mode:
    support: none
    description: It never changes anything.
options:
  namespaces:
    description:
      - Patterns for the namespaces whose Ingresses are audited. By default all.
      - The whole cluster is read in any case, because other Ingresses can have the same host and path.
    type: list
    elements: str
    default: []
  secrets:
    description:
      - V(certificates) reads the certificates in TLS secrets, V(names) only checks whether secrets exist, V(nothing)
        skips them. Each needs fewer permissions than the previous one.
      - Keys and certificates are never shown.
    type: str
    choices: [nothing, names, certificates]
    default: certificates
  expiry_days:
    description: A certificate that expires within this number of days is a finding.
    type: int
    default: 21
  allow_snippets:
    description: Whether Traefik's provider will allow snippets.
    type: bool
    default: false
  allow_cross_namespace:
    description: Whether Traefik's provider will allow secrets from other namespaces.
    type: bool
    default: false
  destination:
    description: The controller that replaces ingress-nginx, V(traefik) or V(nginx) for F5's NGINX Ingress Controller.
    type: str
    choices: [traefik, nginx]
    default: traefik
  compare:
    description:
      - Whether to judge the other controller of O(destination) too, and to report both verdicts for each Ingress.
      - Findings and corrections are those for O(destination).
    type: bool
    default: false
  in_front:
    description:
      - What is between clients and Traefik. Address lists and rate limits depend on the source address of connections.
      - V(nothing) if that address is preserved, V(proxy) for a proxy that replaces it with its own,
        V(proxy_protocol) for one that sends the PROXY protocol.
    type: str
    choices: [unknown, nothing, proxy, proxy_protocol]
    default: unknown
  configured_options:
    description:
      - Options of ingress-nginx whose equivalent is configured in Traefik, or not needed, for example V(hsts). They are
        no longer findings.
      - The names are in C(docs/ingress-annotations.md).
    type: list
    elements: str
    default: []
  controllers:
    description: The controllers in IngressClasses of ingress-nginx that Traefik will serve.
    type: list
    elements: str
    default: [k8s.io/ingress-nginx]
  fail_on:
    description: The lowest severity of a finding with which the module fails.
    type: str
    choices: [critical, high, medium, low, never]
    default: never
  shipped_rules:
    description: Descriptions of the checks. By default the collection's own.
    type: list
    elements: dict
  annotations:
    description: What Traefik does with annotations. By default the collection's own list.
    type: dict
  report_folder:
    description:
      - Folder for an HTML page about each namespace, for its team. It is created if needed.
      - Pages of namespaces that no longer have Ingresses are kept.
    type: path
"""

EXAMPLES = r"""
- name: Check what a migration to Traefik changes
  plainkube.cluster.ingress_audit:
    kubeconfig: /home/operator/.plainkube/production/admin.conf
    cluster_name: production
    reports:
      html: ingresses.html
      json: ingresses.json
  delegate_to: localhost
  vars: {ansible_become: false}

- name: Fail if a certificate of one team has expired
  plainkube.cluster.ingress_audit:
    kubeconfig: /home/operator/.plainkube/production/admin.conf
    namespaces: [shop-*]
    fail_on: critical
  delegate_to: localhost
  vars: {ansible_become: false}
"""

RETURN = r"""
summary:
  description: Number of Ingresses by outcome of the migration.
  returned: always
  type: dict
  contains:
    ingresses: {description: Number of audited Ingresses., type: int}
    ready:
      description: Ingresses whose clients notice no difference, except for what RV(summary.for_all) names.
      type: int
    check: {description: Ingresses with small differences., type: int}
    change:
      description: Ingresses that need a change before the migration, of their own or in Traefik's settings.
      type: int
    destinations:
      description: With O(compare), the number of Ingresses by outcome for each controller.
      type: dict
    for_all: {description: "What changes for all Ingresses of an ingress-nginx, by rule.", type: dict}
    by_controller: {description: Number of Ingresses by controller., type: dict}
    ingress_nginx: {description: The running ingress-nginx controllers with their versions., type: list}
    by_rule: {description: Number of findings by rule., type: dict}
findings:
  description: The findings, most severe first.
  returned: success
  type: list
  elements: dict
  contains:
    rule: {description: The name of the check., type: str}
    severity: {description: Its severity., type: str}
    kind: {description: Kind of the object., type: str}
    namespace: {description: Its namespace. Empty for cluster-wide objects., type: str}
    name: {description: Its name., type: str}
    parts: {description: The details with what to do., type: list}
    file: {description: The manifest with the object. Empty for a cluster., type: str}
    line: {description: The line at which the object begins. Null for a cluster., type: int}
    source: {description: The template of the object according to Helm or kustomize., type: str}
ingresses:
  description: Every Ingress.
  returned: success
  type: list
  elements: dict
  contains:
    namespace: {description: Its namespace., type: str}
    name: {description: Its name., type: str}
    class: {description: Its class. Empty if it has none., type: str}
    controller: {description: "V(ingress-nginx), V(f5-nginx), V(traefik) or the controller of its class.", type: str}
    hosts: {description: The hosts of its rules., type: list}
    verdict: {description: "V(ready), V(check) or V(change).", type: str}
    destinations:
      description: With O(compare), its C(verdict) and C(findings) for each controller.
      returned: if compare is set
      type: dict
    annotations: {description: Its ingress-nginx annotations by what Traefik does with them., type: dict}
    findings: {description: The rules with findings., type: list}
    diff:
      description:
        - The corrected manifest as a unified diff, for files named C(NAMESPACE/NAME.yaml). Empty if there is nothing to
          correct.
        - With these changes, clients notice no difference after the migration. They have no effect before.
      type: str
    corrections: {description: Commands that make the same changes in the cluster., type: list}
skipped_rules:
  description: Skipped rules, each with C(rule), C(reason) and C(objects), which is empty if it applies to all.
  returned: success
  type: list
  elements: dict
  version_added: 1.0.0
requests:
  description: Number of requests to the API.
  returned: always
  type: int
"""

from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._extras.audit import audits, manifests_io
from ..module_utils._extras.audit import reports as audit_reports
from ..module_utils._extras.audit.audits_io import require_template, write_pages, write_reports
from ..module_utils._extras.audit.errors import AuditError
from ..module_utils._extras.audit.manifests import Manifests
from ..module_utils._extras.audit.rules import SEVERITIES
from ..module_utils._extras.audit.scopes import Scope, scope_of
from ..module_utils._extras.ingress_audit import ingress_manifests, ingresses, ingresses_io
from ..module_utils._extras.ingress_audit.objects import DESTINATIONS, IN_FRONT, INGRESS_NGINX, Found
from ..module_utils._kubernetes.api import ARGUMENTS, HAS_KUBERNETES, Api

# A namespace, and the content of its page.
Page = tuple[str, dict[str, Any]]
OPTIONS = {
    **ARGUMENTS,
    **audit_reports.ARGUMENTS,
    **manifests_io.ARGUMENTS,
    "namespaces": {"type": "list", "elements": "str", "default": []},
    "secrets": {"type": "str", "choices": list(ingresses_io.SECRETS), "default": ingresses_io.CERTIFICATES},
    "expiry_days": {"type": "int", "default": 21},
    "allow_snippets": {"type": "bool", "default": False},
    "allow_cross_namespace": {"type": "bool", "default": False},
    "destination": {"type": "str", "choices": list(DESTINATIONS), "default": DESTINATIONS[0]},
    "compare": {"type": "bool", "default": False},
    "in_front": {"type": "str", "choices": list(IN_FRONT), "default": IN_FRONT[0]},
    "configured_options": {"type": "list", "elements": "str", "default": []},
    "controllers": {"type": "list", "elements": "str", "default": [INGRESS_NGINX]},
    "fail_on": {"type": "str", "choices": [*SEVERITIES, audits.NEVER], "default": audits.NEVER},
    "shipped_rules": {"type": "list", "elements": "dict"},
    "annotations": {"type": "dict"},
    "report_folder": {"type": "path"},
}


@dataclass
class Source:
    """What was read from a cluster or from manifests."""

    found: Found
    warnings: list[str]
    requests: int = 0
    manifests: Manifests | None = None


def read(options: dict[str, Any], scope: Scope) -> Source:
    """Read the manifests, or else the cluster. Raises PlainkubeError."""
    if options["manifests"]:
        files = manifests_io.read_manifests(
            options["manifests"], ingress_manifests.KINDS, options["manifests_namespace"]
        )
        warnings = files.warnings + scope.require_found(files.namespaces, "the manifests")
        return Source(ingress_manifests.found_in(files, options["secrets"]), warnings, manifests=files)
    api = Api(options)
    found = ingresses_io.read_cluster(api, options["secrets"])
    warnings = ingresses_io.require_namespaces(api, found, scope, options["fail_on"] != audits.NEVER)
    return Source(found, warnings, api.requests)


def gather(
    options: dict[str, Any], source: Source, scope: Scope, now: datetime
) -> tuple[audits.Audit, dict[str, Any], list[Page]]:
    """Check the Ingresses. Returns the findings, everything for the reports, and the same for each namespace.

    Raises PlainkubeError.
    """
    rules, found = ingresses.rules_of(options["shipped_rules"] or []), source.found
    given = ingresses.check_context(
        found,
        options["annotations"] or {},
        now,
        expiry_days=options["expiry_days"],
        allow_snippets=options["allow_snippets"],
        allow_cross_namespace=options["allow_cross_namespace"],
        in_front=options["in_front"],
        destination=options["destination"],
        configured_options=options["configured_options"],
        controllers=options["controllers"],
    )
    audit, rows = ingresses.evaluate(given, rules, scope.namespaces)
    # A report about a cluster may be empty, but a gate must have checked something.
    if not rows and (source.manifests or options["fail_on"] != audits.NEVER):
        where = (
            "the selected namespaces" if scope.namespaces else "the manifests" if source.manifests else "the cluster"
        )
        raise AuditError(f"nothing was audited: there is no Ingress in {where}; check that you audit the right place")
    audit.warnings += source.warnings
    if source.manifests:
        source.manifests.locate(audit.findings)
    if options["compare"]:
        (other,) = set(DESTINATIONS) - {options["destination"]}
        _audit, others = ingresses.evaluate(ingresses.moved_to(other, given), rules, scope.namespaces)
        rows = ingresses.side_by_side({options["destination"]: rows, other: others})

    said = {"now": now, "fail_on": options["fail_on"]}
    name = options["cluster_name"]
    kinds = {"IngressClass": len(found.classes) - len(found.assumed_classes), "Service": len(found.services)}
    pages = [
        (namespace, ingresses.report_of(f"{name}: {namespace}", part, rules, own, **said))
        for namespace, part, own in (ingresses.by_namespace(audit, rows, given) if options["report_folder"] else ())
    ]
    return audit, ingresses.report_of(name, audit, rules, rows, found.instances, kinds, **said), pages


def main(make_module: type[AnsibleModule] = AnsibleModule) -> None:
    """Run the module. On the controller, its action calls this with a substitute for AnsibleModule."""
    module = make_module(argument_spec=OPTIONS, supports_check_mode=True)
    options = module.params
    paths, directory = options["reports"] or {}, options["report_folder"]
    pages_wanted = paths.get("html") or directory
    for name, there in (
        ("kubernetes", HAS_KUBERNETES or options["manifests"]),
        ("cryptography", ingresses_io.HAS_CRYPTOGRAPHY or options["secrets"] != ingresses_io.CERTIFICATES),
        ("Jinja2", audit_reports.HAS_JINJA2 or not pages_wanted),
    ):
        if not there:
            module.fail_json(msg=missing_required_lib(name))
    try:
        require_template({"html": pages_wanted}, options["report_template"])
        scope = scope_of(options["namespaces"])
        source = read(options, scope)
        audit, report, pages = gather(options, source, scope, datetime.now(timezone.utc))
        if not module.check_mode:
            write_reports(paths, report, options["report_template"])
            if directory:
                write_pages(directory, pages, options["report_template"])
    except PlainkubeError as error:
        module.fail_json(msg=str(error))
    for warning in (*audit.warnings, *audit_reports.skipped_warning(report)):
        module.warn(warning)
    counts = {entry["rule"]: entry["new"] for entry in report["summary"]["by_rule"] if entry["new"]}
    said = {"changed": False, "requests": source.requests, "summary": {**report["moves"], "by_rule": counts}}
    severe = audits.breaches(audit.findings, options["fail_on"])
    if severe:
        module.fail_json(msg=audit_reports.failure_message(severe, options["fail_on"]), **said)
    keys = ("rule", "severity", "kind", "namespace", "name", "parts", "file", "line", "source")
    findings = [{key: finding[key] for key in keys} for finding in report["findings"]]
    module.exit_json(findings=findings, ingresses=report["ingresses"], skipped_rules=report["skipped"], **said)


if __name__ == "__main__":
    main()
