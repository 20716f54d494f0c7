# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Warning filters of a checkout's virtual environment. Its Python calls set_filters when it starts."""

import os
import warnings


def set_filters() -> None:
    """Hide the one warning that ansible-core prints at each command. In tests, turn the collection's into errors."""
    warnings.filterwarnings("ignore", "DSA is deprecated", module=r"ansible\._internal\._ssh\._ssh_agent$")
    if os.environ.get("PLAINKUBE_STRICT_WARNINGS"):
        # The deprecations of cryptography are UserWarnings.
        for category in (DeprecationWarning, PendingDeprecationWarning, FutureWarning, UserWarning):
            warnings.filterwarnings("error", category=category, module=r"ansible_collections\.plainkube\.")
