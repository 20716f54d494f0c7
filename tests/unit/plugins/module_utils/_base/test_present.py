# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Values that must not be None."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.present import present


def test_only_none_is_missing() -> None:
    # 0 is a valid value, for example root's user ID.
    assert present(0) == 0
    with pytest.raises(RuntimeError, match="please report it"):
        present(None)
