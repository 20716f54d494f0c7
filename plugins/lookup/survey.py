# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lookup survey: returns an AWX survey for inputs of roles."""

from __future__ import annotations

DOCUMENTATION = r"""
name: survey
short_description: An AWX survey for inputs of roles
version_added: 1.0.0
description:
  - Returns a survey for a job template or workflow of AWX. The questions, types and choices come from the roles'
    argument specifications.
  - Questions have no defaults. With an empty answer, the value of the inventory or the role's default applies.
author:
  - Plainkube contributors (@plainkube)
options:
  _terms:
    description: Names of the inputs in the survey.
    required: true
  required:
    description: Names of the inputs that must be answered.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Audit the workloads from AWX
  awx.awx.job_template:
    name: Audit
    project: Clusters
    inventory: Production
    playbook: playbooks/audit_workloads.yml
    survey_enabled: true
    survey_spec: "{{ lookup('plainkube.cluster.survey', 'workload_audit_fail_on', 'workload_audit_namespaces') }}"
"""

RETURN = r"""
_raw:
  description: One survey for C(survey_spec) of M(awx.awx.job_template).
  type: list
  elements: dict
"""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..module_utils._base.errors import PlainkubeError
from ..plugin_utils._inputs.role_inputs import option_of
from ..plugin_utils._inputs.surveys import survey_of


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        """Return the survey."""
        self.set_options(var_options=variables, direct=kwargs)
        try:
            return [survey_of(terms, self.get_option("required"), option_of)]
        except PlainkubeError as error:
            raise AnsibleLookupError(f"survey: {error}") from error
