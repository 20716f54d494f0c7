# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cases in annotation-cases.yml: what each ingress-nginx annotation does, and what Traefik does instead.

Unit tests check them against the audit; tests/integration/api/ingress_audit/test_annotations.py runs them on real
controllers.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml
from ingress_examples import Object, ingress

HERE = Path(__file__).parent
# Annotations that are set only on the canary, not on its main Ingress.
OF_CANARIES = ("canary", "affinity-canary")


@dataclass(frozen=True)
class Case:
    """An annotation, a request, and the expected response from each controller."""

    annotation: str
    source: str
    name: str
    value: str = "true"
    notes: Mapping[str, str] = field(default_factory=dict)
    tls: bool = False
    ask: tuple[Any, ...] = ("/",)
    shows: str = ""
    nginx: Any = None
    traefik: Any = None
    announced: bool = False
    cited: bool = False
    unseen: str = ""
    # The global authentication service.
    global_auth: str = ""

    @property
    def host(self) -> str:
        return f"{self.name}.example.org"

    def things(self, *, without: bool = False) -> Iterator[Object]:
        """Yield the Ingress, plus the main Ingress for a canary. With `without`, use another host and omit the
        annotation."""
        notes = {**self.notes, **({} if without else {self.annotation: self.value})}
        name = f"{'without-' if without else ''}{self.name}"
        tls = [{"hosts": [f"{name}.example.org"], "secretName": "tls"}] if self.tls else None
        kinds = {name: {key: value for key, value in notes.items() if not key.startswith(OF_CANARIES)}}
        if "canary" in notes:
            kinds[f"{name}-canary"] = notes
        for own, given in kinds.items():
            thing = ingress(
                own,
                nginx=given,
                host=f"{name}.example.org",
                service=own,
                port={"name": "http"},
                tls=tls,
            )
            yield {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", **thing}


def cases() -> list[Case]:
    """Return all cases."""
    paths = [HERE / "annotation-cases.yml", HERE / "annotation-cases-requests.yml"]
    return [case_of(entry) for path in paths for entry in yaml.safe_load(path.read_text(encoding="utf-8"))]


def case_of(entry: Object) -> Case:
    defaults = {"name": entry["annotation"], "announced": "traefik" in entry, "traefik": entry.get("nginx")}
    return Case(**{**defaults, **entry, "ask": tuple(entry.get("ask", ("/",)))})
