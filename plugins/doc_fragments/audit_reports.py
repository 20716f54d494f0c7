# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Options for the reports of audits."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  reports:
    description: Report files to write, on the host where the module runs. They are not reported as a change.
    type: dict
    suboptions:
      json:
        description: JSON report, for programs.
        type: path
      junit:
        description: JUnit XML report, for CI. Findings are failed test cases.
        type: path
      sarif:
        description: SARIF 2.1.0 report, for code scanning and editors.
        type: path
        version_added: 1.0.0
      html:
        description: HTML report, a self-contained page.
        type: path
  cluster_name:
    description: Name of the cluster in reports.
    type: str
    default: Kubernetes cluster
  report_template:
    description: Jinja2 template of the HTML report. By default the collection's own.
    type: str
"""
