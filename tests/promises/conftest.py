# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tests of the README's promises that need whole playbook runs. They change the lab that LAB_INVENTORY names.

Each file is a step of one Molecule scenario: see molecule/shared/promises.yml. tests/faults has longer variants.
"""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from faults_lab import Lab


@pytest.fixture(scope="session")
def lab() -> Lab:
    """Return the scenario's lab, whose hosts are running."""
    return Lab(Path(os.environ["LAB_INVENTORY"]).resolve())
