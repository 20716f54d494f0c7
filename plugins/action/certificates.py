# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action certificates: compares the certificates of a host and signs new ones. Private keys never leave the host."""

from __future__ import annotations

from functools import partial
from typing import Any

from ..module_utils._host.certificates import LEAF_ARGUMENTS, parse_leaves
from ..module_utils._host.certificates_io import inspect, install, make_key, set_attributes
from ..plugin_utils._pki.leaf_certificates import LeafCertificates
from ..plugin_utils._run import facts_cache
from ..plugin_utils._run.base_action import BaseAction
from ..plugin_utils._run.task_arguments import argument_or_variable, validated

ARGUMENTS = {
    "items": {"type": "list", "elements": "dict", "options": LEAF_ARGUMENTS, "required": True},
    "state_dir": {"type": "str"},
}


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = validated(self._task.args, ARGUMENTS)
        wanted = parse_leaves(arguments["items"])
        state_dir = argument_or_variable(
            arguments["state_dir"], "plainkube_state_dir", "state_dir", self._templar, task_vars
        )
        answers = self.call(
            task_vars, *(partial(inspect, {"certificate": leaf.certificate, "key": leaf.key}) for leaf in wanted)
        )
        certificates = LeafCertificates(
            wanted, answers, state_dir, task_vars["inventory_hostname"], self._task.check_mode
        )
        if certificates.changed and not self._task.check_mode:
            self._change(certificates, task_vars)
        answer = {"changed": certificates.changed, "certificates": certificates.report()}
        facts_cache.forget_if_changed(answer, task_vars)
        return {**answer, "diff": certificates.diffs()} if self._task.diff else answer

    def _change(self, certificates: LeafCertificates, task_vars: dict[str, Any]) -> None:
        keys = certificates.missing_keys()
        answers = self.call(
            task_vars,
            *(partial(make_key, item) for item in keys),
            *(partial(set_attributes, item) for item in certificates.attribute_changes()),
        )
        signed = certificates.signed(answers[: len(keys)])
        if signed:
            self.call(task_vars, *(partial(install, item) for item in signed))
