# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What an audit lists in the output of a run."""

from __future__ import annotations

from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.finding_lines import finding_lines

FINDING = {"severity": "high", "kind": "Pod", "namespace": "shop", "name": "web", "rule": "root", "parts": ["a", "b"]}


def test_only_new_findings_are_listed() -> None:
    findings = [{**FINDING, "state": state} for state in ("known", "new", "exempt")]
    findings.append({**FINDING, "kind": "Node", "namespace": "", "parts": []})
    assert finding_lines(findings) == ["high: Pod shop/web: root (a; b)", "high: Node web: root"]


def test_the_list_is_short_and_safe_for_a_terminal() -> None:
    lines = finding_lines([{**FINDING, "parts": ["\x1b[2J\n" * 5000]}] * 5000)
    assert len(lines) == 51
    assert lines[-1].startswith("4950 more")
    assert all(line.isprintable() and len(line) < 700 for line in lines)
