#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: workload_audit
short_description: Audit the workloads of a cluster, or their manifests
description:
  - Reads the cluster once, with one paged list for each kind that a rule needs, and reports every object that breaks a
    rule, grouped by its owner. With O(manifests), it reads files instead.
  - Rules are data. You can change and disable the built-in rules, and add your own. Objects and namespaces can be
    exempted with annotations or O(exemptions), always with a reason and a last day.
  - Fails if a new finding is at least as severe as O(fail_on). Reports are written before that.
  - Also fails if there is nothing to audit, or if one of O(namespaces) does not exist.
  - Changes nothing in the cluster. Runs where the API can be reached, by default on the controller.
version_added: 0.2.0
author:
  - Plainkube contributors (@plainkube)
extends_documentation_fragment:
  - plainkube.cluster.api_access
  - plainkube.cluster.audit_manifests
  - plainkube.cluster.audit_reports
requirements:
  - jmespath (Python)
  - PyYAML (Python), for manifests
  - Jinja2 (Python), for the HTML report
attributes:
  check_mode:
    support: full
    description: Does the same, but writes neither reports nor a baseline.
  diff_mode:
    support: none
    description: It never changes anything.
options:
  rules:
    description:
      - Changes to the built-in rules, and your own rules. C(plugins/data/audit-rules.schema.json) describes them.
      - An entry with the C(id) of a built-in rule only needs the keys that differ. C(settings) are merged key by key.
    type: list
    elements: dict
    default: []
  exemptions:
    description:
      - Exemptions for objects that cannot be annotated. An expired exemption no longer applies, and is a finding.
      - An exemption that matches no finding is a warning. An empty list in an exemption is an error.
    type: list
    elements: dict
    default: []
    suboptions:
      rules:
        description: The rules to disable.
        type: list
        elements: str
        required: true
      until:
        description: The last day of the exemption, as in V(2026-12-31).
        type: str
        required: true
      reason:
        description: The reason.
        type: str
        required: true
      kinds:
        description: Kinds of objects, by default all.
        type: list
        elements: str
      namespaces:
        description: Patterns for their namespaces, by default all.
        type: list
        elements: str
      names:
        description: Patterns for their names, by default all.
        type: list
        elements: str
  namespaces:
    description:
      - Patterns for the namespaces to audit. By default all, and objects without a namespace.
      - If all of them are named without patterns, permissions in these namespaces are enough for most rules.
    type: list
    elements: str
    default: []
  exclude_namespaces:
    description: Patterns for namespaces to exclude. Those of the collection's smoke test are always excluded.
    type: list
    elements: str
    default: []
  fail_on:
    description: The lowest severity of a new finding with which the module fails.
    type: str
    choices: [critical, high, medium, low, never]
    default: high
  baseline:
    description:
      - File with known findings, which do not make the module fail.
      - Built-in rules that are newer than the file only warn.
    type: path
  write_baseline:
    description:
      - Write the current findings to O(baseline) instead of comparing with it. They count as known from then on, and do
        not make the module fail.
    type: bool
    default: false
  shipped_rules:
    description: The built-in rules. By default the collection's own.
    type: list
    elements: dict
"""

EXAMPLES = r"""
- name: Accept the findings that exist today, once
  plainkube.cluster.workload_audit:
    kubeconfig: /home/operator/.plainkube/production/admin.conf
    baseline: audit-baseline.json
    write_baseline: true
  delegate_to: localhost
  vars: {ansible_become: false}

- name: Audit the cluster
  plainkube.cluster.workload_audit:
    kubeconfig: /home/operator/.plainkube/production/admin.conf
    cluster_name: production
    fail_on: high
    baseline: audit-baseline.json
    rules:
      - id: labels-missing
        severity: medium
        settings:
          labels: [app.kubernetes.io/name, example.org/owner]
      - id: root-filesystem-writable
        enabled: false
      - id: image-from-elsewhere
        title: Image that is not from our registry
        why: A public registry removed an image, and a replaced node could not start it.
        severity: medium
        kinds: [Workload]
        expression: "containers[?!starts_with(image, 'registry.example.org/')].join(': ', [name, image])"
        fix: Copy the image into our registry.
    exemptions:
      - rules: [rbac-cluster-admin]
        kinds: [ClusterRoleBinding]
        names: [break-glass]
        until: "2030-12-31"
        reason: Emergency access. Its use raises an alarm.
    reports:
      html: audit.html
      junit: audit.xml
  delegate_to: localhost
  vars: {ansible_become: false}

- name: Audit the output of helm template
  plainkube.cluster.workload_audit:
    manifests: [rendered.yaml]
    manifests_namespace: shop
    reports:
      sarif: audit.sarif
  delegate_to: localhost
  vars: {ansible_become: false}
"""

RETURN = r"""
looked_at:
  description: Number of objects by kind.
  returned: always
  type: dict
  sample: {Deployment: 500, Pod: 5000}
summary:
  description: Number of findings. By rule and namespace only on success.
  returned: always
  type: dict
  contains:
    new: {description: Findings that are neither known nor exempt., type: int}
    known: {description: Findings in the baseline and those of rules that only warn., type: int}
    exempt: {description: Findings with an exemption., type: int}
    resolved: {description: Entries in the baseline that no longer exist., type: int}
    by_severity: {description: The first three for each severity., type: dict}
    by_rule: {description: The first three for each rule and the number of objects that were checked., type: list}
    by_namespace: {description: New findings by severity for each namespace and those known and exempt., type: list}
findings:
  description:
    - The findings, most severe first.
    - If the module fails, its message names the first ones, and the reports have all of them.
  returned: success
  type: list
  elements: dict
  contains:
    rule: {description: The rule's id., type: str}
    severity: {description: Its severity., type: str}
    kind: {description: Kind of the object., type: str}
    namespace: {description: Its namespace. Empty for cluster-wide objects., type: str}
    name: {description: Its name., type: str}
    parts: {description: The containers or subjects concerned. Empty for the object as a whole., type: list}
    replicas: {description: Desired number of pods. Null for objects without pods., type: int}
    state: {description: "V(new), V(known) or V(exempt).", type: str}
    until: {description: The last day of an exemption., type: str}
    reason: {description: The reason of an exemption. Also set if the rule only warns., type: str}
    file: {description: The manifest with the object. Empty for a cluster., type: str}
    line: {description: The line at which the object begins. Null for a cluster., type: int}
    source: {description: The template of the object according to Helm or kustomize., type: str}
resolved:
  description: Entries in the baseline that no longer exist.
  returned: success
  type: list
  elements: dict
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

from datetime import datetime, timezone
from typing import Any

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._extras.audit import audits, manifests_io, workload_manifests
from ..module_utils._extras.audit import reports as audit_reports
from ..module_utils._extras.audit.audits_io import (
    hold_baseline,
    read_baseline,
    read_cluster,
    require_replaceable,
    require_template,
    write_reports,
)
from ..module_utils._extras.audit.baselines import baseline_of, compare, only_warn
from ..module_utils._extras.audit.exemptions import idle_waivers, waivers_of
from ..module_utils._extras.audit.expressions import HAS_JMESPATH
from ..module_utils._extras.audit.rules import SEVERITIES, require_enabled, rules_of
from ..module_utils._extras.audit.scopes import scope_of
from ..module_utils._kubernetes.api import ARGUMENTS, HAS_KUBERNETES, Api

# Their pods only live for a minute, and need what some rules forbid.
SMOKE_TEST = ("plainkube-verify", "plainkube-verify-policy")


class Run:
    """One audit. All options are checked before anything is read."""

    def __init__(self, options: dict[str, Any]) -> None:
        """Check the options. Raises PlainkubeError."""
        self.options = options
        self.rules = rules_of(options["shipped_rules"] or [], options["rules"])
        require_enabled(self.rules.values())
        self.waivers = waivers_of(options["exemptions"], self.rules)
        self.scope = scope_of(options["namespaces"], [*options["exclude_namespaces"], *SMOKE_TEST])
        self.baseline = None
        if options["write_baseline"]:
            require_replaceable(options["baseline"])
        elif options["baseline"]:
            self.baseline = read_baseline(options["baseline"])
        self.looked_at: dict[str, int] = {}
        self.not_audited: dict[str, int] = {}
        self.requests = 0

    def of_cluster(self, now: datetime) -> audits.Audit:
        """Read the cluster and check it against the rules."""
        api = Api(self.options)
        cluster = read_cluster(api, self.rules.values(), self.scope)
        self.looked_at, self.requests = cluster.looked_at, api.requests
        warnings = self.scope.require_found(cluster.all_namespaces, "the cluster")
        audits.require_something(cluster.looked_at, self.scope.is_whole_cluster)
        audit = audits.evaluate(cluster.subjects(), self.rules, now, self.waivers, cluster.namespaces)
        audit.warnings += warnings
        return audit

    def of_manifests(self, now: datetime) -> audits.Audit:
        """Read the manifests and check them against the rules."""
        options = self.options
        found = manifests_io.read_manifests(
            options["manifests"], workload_manifests.KINDS, options["manifests_namespace"]
        )
        warnings = found.warnings + self.scope.require_found(found.namespaces, "the manifests")
        audit, self.looked_at = workload_manifests.audit_manifests(found, self.rules, self.scope, now, self.waivers)
        self.not_audited = found.others
        audit.warnings += warnings
        return audit

    def gather(self, now: datetime) -> tuple[audits.Audit, dict[str, Any]]:
        """Return the findings, and everything for the reports."""
        audit = self.of_manifests(now) if self.options["manifests"] else self.of_cluster(now)
        audits.require_checked(audit, self.looked_at, self.not_audited)
        baseline = baseline_of(audit.findings, self.rules) if self.options["write_baseline"] else self.baseline
        if baseline is not None:
            compare(audit, baseline)
        audit.warnings += only_warn(audit, self.rules, baseline)
        audit.warnings += idle_waivers(self.waivers, audit.used, audit.checked, self.scope, now.date())
        report = audit_reports.report_of(
            audit,
            self.rules,
            cluster=self.options["cluster_name"],
            now=now,
            looked_at=self.looked_at,
            fail_on=self.options["fail_on"],
            not_audited=self.not_audited,
        )
        return audit, report


TEXTS = {"type": "list", "elements": "str"}
EXEMPTION = {
    "rules": {**TEXTS, "required": True},
    "until": {"type": "str", "required": True},
    "reason": {"type": "str", "required": True},
    "kinds": TEXTS,
    "namespaces": TEXTS,
    "names": TEXTS,
}
OPTIONS = {
    **ARGUMENTS,
    **audit_reports.ARGUMENTS,
    **manifests_io.ARGUMENTS,
    "rules": {"type": "list", "elements": "dict", "default": []},
    "exemptions": {"type": "list", "elements": "dict", "default": [], "options": EXEMPTION},
    "namespaces": {**TEXTS, "default": []},
    "exclude_namespaces": {**TEXTS, "default": []},
    "fail_on": {"type": "str", "choices": [*SEVERITIES, audits.NEVER], "default": "high"},
    "baseline": {"type": "path"},
    "write_baseline": {"type": "bool", "default": False},
    "shipped_rules": {"type": "list", "elements": "dict"},
}


def main(make_module: type[AnsibleModule] = AnsibleModule) -> None:
    """Run the module. On the controller, its action calls this with a substitute for AnsibleModule."""
    module = make_module(
        argument_spec=OPTIONS, required_if=[("write_baseline", True, ["baseline"])], supports_check_mode=True
    )
    options = module.params
    paths = options["reports"] or {}
    for name, there in (
        ("kubernetes", HAS_KUBERNETES or options["manifests"]),
        ("jmespath", HAS_JMESPATH),
        ("Jinja2", audit_reports.HAS_JINJA2 or not paths.get("html")),
    ):
        if not there:
            module.fail_json(msg=missing_required_lib(name))
    try:
        require_template(paths, options["report_template"])
        run = Run(options)
        audit, report = run.gather(datetime.now(timezone.utc))
        changed = options["write_baseline"] and hold_baseline(
            options["baseline"], baseline_of(audit.findings, run.rules), module.check_mode
        )
        if not module.check_mode:
            write_reports(paths, report, options["report_template"])
    except PlainkubeError as error:
        module.fail_json(msg=str(error))
    for warning in (*audit.warnings, *audit_reports.skipped_warning(report)):
        module.warn(warning)
    summary, severe = report["summary"], audits.breaches(audit.findings, options["fail_on"])
    if severe:
        # Ansible prints the whole result of a failure, so it only contains the message; the reports have the rest.
        module.fail_json(
            msg=audit_reports.failure_message(severe, options["fail_on"]),
            changed=changed,
            requests=run.requests,
            looked_at=report["looked_at"],
            summary={key: value for key, value in summary.items() if not isinstance(value, list)},
        )
    module.exit_json(
        changed=changed,
        requests=run.requests,
        **{key: report[key] for key in ("looked_at", "summary", "findings", "resolved")},
        skipped_rules=report["skipped"],
    )


if __name__ == "__main__":
    main()
