# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The one reader of users' files with certificates and keys, both for validation and for writing."""

from __future__ import annotations

import os
from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils._base.file_nodes import FileError, FileFault
from .._run.controller_files import content_of


def read(part: Callable[[bytes | str, str], str], path: str, loader: Any) -> str:
    """Return pem.certificates or pem.key of a file, which may be encrypted with Ansible Vault. Raises FileError."""
    # The loader would look for a relative path next to the playbook. Path raises for an unknown user.
    absolute = os.path.abspath(os.path.expanduser(path))  # noqa: PTH100, PTH111
    try:
        return part(content_of(loader, absolute, path), path)
    except AnsibleError:
        remedy = "Give its password, for example with --ask-vault-pass."
        raise FileError(path, FileFault("", "Ansible Vault cannot decrypt it", remedy)) from None
