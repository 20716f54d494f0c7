# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Users' files on the controller that may be encrypted with Ansible Vault."""

from __future__ import annotations

from typing import Any

from ...module_utils._base.user_files import read_bytes


def content_of(loader: Any, path: str, source: str) -> bytes | str:
    """Return the content of a file, decrypted if necessary. Raises FileError, and AnsibleError for a wrong password."""
    content = read_bytes(path, source)
    return str(loader.get_text_file_contents(path)) if content.startswith(b"$ANSIBLE_VAULT;") else content
