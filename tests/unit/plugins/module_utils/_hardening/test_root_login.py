# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hardening must not forbid the login that Ansible uses."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.processes import stat_of
from ansible_collections.plainkube.cluster.plugins.module_utils._hardening import host_survey


def test_root_s_login_is_not_forbidden_while_ansible_uses_it(monkeypatch):
    # Process 1 belongs to root, as does the sshd of root's session.
    monkeypatch.setattr(host_survey.guard, "ssh_process", lambda: stat_of(1))
    host_survey._refuse_lockout(SimpleNamespace(controls=[]))
    with pytest.raises(host_survey.HardeningError, match="Ansible logs in as root"):
        host_survey._refuse_lockout(SimpleNamespace(controls=["ssh-root-login"]))
