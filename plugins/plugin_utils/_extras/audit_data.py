# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The data files of the audits, which their actions send to the modules."""

from __future__ import annotations

from typing import Any

from .._run.data_files import DATA, document


def shipped_rules() -> list[dict[str, Any]]:
    """Return the rules of the workload audit."""
    paths = sorted((DATA / "audit-rules").glob("*.yml"))
    return [rule for path in paths for rule in document(f"audit-rules/{path.name}")["rules"]]


def ingress_rules() -> list[dict[str, Any]]:
    """Return the rules of the Ingress audit."""
    rules: list[dict[str, Any]] = document("ingress-rules.yml")["rules"]
    return rules


def ingress_annotations() -> dict[str, Any]:
    """Return how Traefik treats the annotations of Ingresses."""
    return document("ingress-annotations.yml")


def report_template() -> str:
    """Return the Jinja2 template of the HTML report."""
    return (DATA / "audit-report.html.j2").read_text(encoding="utf-8")
