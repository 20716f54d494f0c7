# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The command line of tools/artifacts."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Sequence
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import (
    CATALOGUE,
    Artifact,
    entries,
    load,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.mirror import Mirror
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import kubernetes_versions
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError

from mirror.fill import CACHE, HOST_ARCH, alone, fill, out_of_reach
from mirror.planning import select, with_asked
from mirror.progress import size

EXAMPLES = """\
examples:
  tools/artifacts fill                                   artifacts for the newest Kubernetes version
  tools/artifacts fill --kubernetes 1.36.4 --how go      artifacts for 1.36.4, built from Go modules
  tools/artifacts fill --only etcd=3.6.14 --only runc    only these
  tools/artifacts fill --all --arch amd64 --arch arm64   everything, for a closed network
  tools/artifacts list                                   list the catalogue, and what is in the mirror
  tools/artifacts verify                                 compare all files in the mirror with their checksums

The mirror is a plain folder <name>/<version>/<file>, with <file>.sha256 next to each file, and <file>.built next to
files that were built here. Serve it with any web server (plainkube_artifact_source: https://...), copy it to the hosts
(file:///...), or let the controller send it (push). Hosts do not trust a mirror's own checksums: pin them with the
playbook pin_checksums, see docs/closed-network.md."""


def main(arguments: Sequence[str]) -> int:
    """Run the command line. Returns the exit code: 0 for success, 1 if something is not available, 2 for wrong
    arguments."""
    options = _parser().parse_args(arguments)
    try:
        catalogue = with_asked(load(options.catalogue), options.kubernetes, options.only)
        everything = options.all or (options.command != "fill" and not options.kubernetes and not options.only)
        versions = options.kubernetes or kubernetes_versions(catalogue)[:1]
        artifacts = select(catalogue, versions, options.only, options.arch or [HOST_ARCH], everything)
        if options.command == "fill" and not options.only:
            artifacts = [artifact for artifact in artifacts if not entries(catalogue)[artifact.name].get("for_tests")]
        return int(options.run(Mirror(options.mirror), artifacts, options))
    except PlainkubeError as error:
        print(f"tools/artifacts: {error}", file=sys.stderr)
        return 2
    except OSError as error:
        print(f"tools/artifacts: {error}. Fix that, and run it again to continue", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("tools/artifacts: interrupted. Run it again to continue", file=sys.stderr)
        return 130


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="tools/artifacts",
        description=__import__("mirror").__doc__,
        epilog=EXAMPLES,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    commands = parser.add_subparsers(dest="command", required=True, metavar="fill|list|verify")
    for name, run, text in (
        ("fill", _fill, "add missing artifacts to the mirror"),
        ("list", _list, "list the catalogue, and what is in the mirror"),
        ("verify", _verify, "compare every file in the mirror with its checksum"),
    ):
        command = commands.add_parser(name, help=text, description=text)
        command.set_defaults(run=run)
        command.add_argument(
            "--mirror", type=Path, default=CACHE / "mirror", metavar="FOLDER", help="default: %(default)s"
        )
        command.add_argument(
            "--arch", action="append", choices=["amd64", "arm64"], help="can be repeated; default: that of this machine"
        )
        command.add_argument(
            "--only",
            action="append",
            default=[],
            metavar="NAME[=VERSION]",
            help="only these artifacts; can be repeated",
        )
        command.add_argument(
            "--kubernetes",
            action="append",
            default=[],
            metavar="VERSION",
            help="artifacts for this version; can be repeated",
        )
        command.add_argument("--all", action="store_true", help="every version in the catalogue")
        command.add_argument("--catalogue", default=CATALOGUE, metavar="FILE", help="default: the collection's own")
        if name == "fill":
            command.add_argument(
                "--how",
                choices=["download", "go", "auto"],
                default="auto",
                help="download from the publishers, build from Go modules, or use what is possible (default)",
            )
            command.add_argument(
                "--dry-run", action="store_true", help="only say what would be downloaded or built, and for how long"
            )
    return parser


def _fill(mirror: Mirror, artifacts: Sequence[Artifact], options: argparse.Namespace) -> int:
    faults: list[str] = []
    left_out: list[str] = []
    if options.all and not options.only:
        # An optional component that cannot be had must not keep all the others out of the mirror.
        reasons = ["" if mirror.checksum(artifact) else out_of_reach(artifact, options.how) for artifact in artifacts]
        left_out = [
            f"Left out for {artifact.arch}: {reason}"
            for artifact, reason in zip(artifacts, reasons, strict=True)
            if reason
        ]
        artifacts = [artifact for artifact, reason in zip(artifacts, reasons, strict=True) if not reason]
    if options.dry_run:
        faults = fill(mirror, artifacts, options.how, dry_run=True)
    # If nothing is missing, do not wait for another fill.
    elif not all(mirror.checksum(artifact) for artifact in artifacts):
        with alone():
            faults = fill(mirror, artifacts, options.how)
    for fault in faults:
        print(f"tools/artifacts: {fault}", file=sys.stderr)
    if faults:
        return 1
    if not options.dry_run:
        count = f"{len(artifacts)} of {len(artifacts) + len(left_out)}" if left_out else f"All {len(artifacts)}"
        print(f"{count} artifacts are in the mirror {mirror.folder}.")
    for line in left_out:
        print(line)
    return 0


def _list(mirror: Mirror, artifacts: Sequence[Artifact], options: argparse.Namespace) -> int:
    for artifact in artifacts:
        if not mirror.checksum(artifact):
            state = "not in the mirror"
        else:
            built = mirror.built(artifact)
            state = f"{size(mirror.path(artifact).stat().st_size)}, " + (
                f"built from {built}" if built else "downloaded"
            )
        proofs = {"pinned": artifact.sha256, "published": artifact.published, "registry": artifact.reference}
        proof = next((name for name, known in proofs.items() if known), "source")
        print(f"{artifact.name:24} {artifact.version:8} {artifact.arch:6} {artifact.kind:8} {proof:10} {state}")
    return 0


def _verify(mirror: Mirror, artifacts: Sequence[Artifact], options: argparse.Namespace) -> int:
    present = [artifact for artifact in artifacts if mirror.checksum(artifact)]
    faults = [
        f"{mirror.path(artifact)} has another SHA-256 than it should: remove the file and run `tools/artifacts fill`"
        for artifact in present
        if not mirror.is_intact(artifact)
    ]
    for fault in faults:
        print(f"tools/artifacts: {fault}", file=sys.stderr)
    print(f"{len(present) - len(faults)} of {len(present)} files in {mirror.folder} are intact.")
    return 1 if faults else 0
