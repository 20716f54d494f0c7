# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a fill will download and build, and roughly how long that takes."""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import Artifact

from mirror.recipes import Build

# The least and the most minutes on two cores, with empty Go caches.
KUBERNETES_MINUTES = (7, 15)
OTHER_MINUTES = (1, 2)


def forecast(downloads: Sequence[Artifact], builds: Sequence[Build]) -> list[str]:
    """Return a line for the downloads and one for the builds, or one that says that there are none."""
    lines = []
    if downloads:
        lines.append(f"Will download {_names(downloads)}. This takes a few minutes, depending on your connection.")
    if builds:
        least, most = map(sum, zip(*map(_minutes, builds), strict=True))
        names = _names([artifact for build in builds for artifact in build.artifacts])
        lines.append(
            f"Will build {names} from source. This takes about {least} to {most} minutes on two cores, and has no "
            "time limit."
        )
    return lines or ["Nothing to download or build: all artifacts are in the mirror."]


def _minutes(build: Build) -> tuple[int, int]:
    # Small test programs come from the same module.
    large = build.recipe.get("module") == "k8s.io/kubernetes" and any(
        name.startswith("kube") for name in build.packages
    )
    return KUBERNETES_MINUTES if large else OTHER_MINUTES


def _names(artifacts: Sequence[Artifact]) -> str:
    return ", ".join(dict.fromkeys(artifact.name for artifact in artifacts))
