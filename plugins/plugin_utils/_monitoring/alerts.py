# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The alerting rules of plugins/data/alerts, and the page that says what to do about each."""

from __future__ import annotations

import html
import json
import re
from collections.abc import Collection, Iterable, Mapping
from pathlib import Path
from typing import Any

from ...module_utils._base.own_yaml import load_yaml

DIRECTORY = Path(__file__).resolve().parents[2] / "data" / "alerts"
# The label of our alerts. An Alertmanager may get others with the same names.
OURS = {"managed_by": "plainkube"}
# Without these jobs, as far as the cluster has them, monitoring is blind.
NEEDED_JOBS = {
    *("apiserver", "etcd", "kube-controller-manager", "kube-dns", "kube-proxy", "kube-scheduler"),
    *("kube-state-metrics", "kubelet", "node-exporter"),
}
# The parts of the PromQL in our rules: texts, ranges, lists of labels, operators, numbers, functions, and selectors.
TOKEN = re.compile(
    r"""
    "[^"]*" | \[[^]]*\] | \b(?:by|without|on|ignoring)\ *\([^)]*\) | \b(?:and|or|unless|offset|bool|\d[\w.]*)\b
    | \w+\ *(?=\(|by\b|without\b)
    | (?P<selector> \w*\{[^}]*\} | \w+ )
    """,
    re.VERBOSE,
)
HEAD = """<!DOCTYPE html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Alerts</title>
<style>
:root { color-scheme: light dark }
body { font: 1rem/1.5 system-ui, sans-serif; max-width: 46rem; margin: auto; padding: 1rem; overflow-wrap: anywhere }
section { border-left: .3rem solid #d90; margin: 1.5rem 0; padding: .1rem .8rem }
section.critical { border-color: #d33 }
section:target, code { background: #8882 }
h3 { margin: .4rem 0 }
pre { white-space: pre-wrap }
</style>
<h1>Alerts</h1>"""


def groups() -> list[dict[str, Any]]:
    """Return the groups of all rule files."""
    return [group for path in sorted(DIRECTORY.glob("*.yml")) for group in load_yaml(path.read_bytes())["groups"]]


def of_cluster(matcher: str, jobs: Collection[str], of_roles: Iterable[Any] = ()) -> list[dict[str, Any]]:
    """Return the groups for the series with a matcher such as cluster="a". of_roles: groups that have it already.

    In a rule, $jobs stands for a pattern of the cluster's jobs, and $needed_jobs for one series of each needed one.
    """
    needed = [
        f'label_replace(group by (cluster) (up), "job", "{job}", "", "")' for job in sorted(NEEDED_JOBS & {*jobs})
    ]

    def narrowed(token: re.Match[str]) -> str:
        name, brace, labels = token[0].partition("{")
        return f"{name}{{{matcher}{', ' + labels if brace else '}'}" if token["selector"] else token[0]

    own = groups()
    for rule in (rule for group in own for rule in group["rules"]):
        filled = rule["expr"].replace("$needed_jobs", "\nor ".join(needed)).replace("$jobs", "|".join(sorted(jobs)))
        rule["expr"] = TOKEN.sub(narrowed, filled)
    return [{**group, "rules": _marked(group["rules"], jobs)} for group in (*own, *of_roles)]


def _marked(rules: Iterable[Mapping[str, Any]], jobs: Collection[str]) -> list[dict[str, Any]]:
    """Return rules with our label. The metrics in the hosts' files cannot be missed if nothing serves them."""
    kept = [rule for rule in rules if "node-exporter" in jobs or "absent(plainkube_" not in rule["expr"]]
    return [{**rule, "labels": {**rule.get("labels", {}), **OURS}} for rule in kept]


def inhibitions() -> list[dict[str, Any]]:
    """Return inhibit_rules for Alertmanager, which hold back the consequences of one of our alerts."""
    rules: list[dict[str, Any]] = load_yaml((DIRECTORY / "inhibitions.yaml").read_bytes())["inhibit_rules"]
    ours = [f"{label}={json.dumps(value)}" for label, value in OURS.items()]
    for rule in rules:
        # A label that both alerts lack would count as equal.
        rule["source_matchers"] += [*ours, *(f'{label}=~".+"' for label in rule["equal"])]
        rule["target_matchers"] += ours
    return rules


def with_runbook(groups: Iterable[Mapping[str, Any]], base: str) -> list[dict[str, Any]]:
    """Return the groups with a link from each alert to its section of the page at this address."""

    def linked(rule: Mapping[str, Any]) -> Mapping[str, Any]:
        if "alert" not in rule:
            return rule
        return {
            **rule,
            "annotations": {**rule.get("annotations", {}), "runbook_url": f"{base}#{rule['alert'].lower()}"},
        }

    return [{**group, "rules": [linked(rule) for rule in group["rules"]]} for group in groups]


def page(groups: Iterable[Mapping[str, Any]]) -> str:
    """Return an HTML page with a section for each alert."""
    lines = [HEAD]
    for group in groups:
        lines.append(f"<h2>{html.escape(group['name'])}</h2>")
        lines += [_section(rule) for rule in group["rules"] if "alert" in rule]
    return "\n".join([*lines, "</html>", ""])


def with_placeholders(text: str) -> str:
    """Return an annotation with a word such as <node> in place of each template."""
    text = re.sub(r"\{\{-?\s*\$labels\.(\w+).*?\}\}", r"<\1>", text)
    return re.sub(r"\{\{.*?\}\}", "<value>", text)


def _section(rule: Mapping[str, Any]) -> str:
    name, severity = html.escape(rule["alert"]), html.escape(rule.get("labels", {}).get("severity", ""))
    lines = [f'<section id="{name.lower()}" class="{severity}">', f"<h3>{name}</h3>"]
    for key, title in (("summary", severity.capitalize()), ("description", "Effect"), ("action", "What to do")):
        if text := rule.get("annotations", {}).get(key):
            marked = re.sub(r"`([^`]+)`", r"<code>\1</code>", html.escape(with_placeholders(text)))
            lines.append(f"<p><b>{title}:</b> {marked}</p>")
    condition = f"Condition, for {rule['for']}" if "for" in rule else "Condition"
    lines.append(
        f"<details><summary>{html.escape(condition)}</summary><pre>{html.escape(rule['expr'])}</pre></details>"
    )
    return "\n".join([*lines, "</section>"])
