# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Labs: nodes on one machine, as containers or virtual machines, that behave like hosts reached over SSH."""

from __future__ import annotations

import sys
from pathlib import Path

# The lab inspects this machine with the code with which preflight inspects hosts.
sys.path.append(str(Path(__file__).resolve().parents[3] / "collections"))
