# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each ingress-nginx annotation has a test case. The audit reports those that differ for clients or applications.

tests/integration/api/ingress_audit/test_annotations.py tries the same cases with running controllers.
"""

from __future__ import annotations

import pytest
from annotation_cases import Case, cases
from ingress_examples import ANNOTATIONS, found, looked_at
from leaving_ingress_nginx import entries


def test_every_annotation_has_a_case() -> None:
    tried = {case.annotation for case in cases()}
    moved = {name for entry in entries() for name in entry.get("notes", {})}
    assert tried | moved == set(ANNOTATIONS["nginx"])


@pytest.mark.parametrize("case", cases(), ids=lambda case: case.name)
def test_the_audit_names_what_is_different(case: Case) -> None:
    audit, _rows = looked_at(found(*case.things()))
    parts = [part for finding in audit.findings for part in finding.parts]
    assert any(part.startswith(f"{case.annotation} (") for part in parts) == case.announced
    # A case either has a request that shows the effect, or explains why it has none.
    assert bool(case.shows) != bool(case.unseen)
