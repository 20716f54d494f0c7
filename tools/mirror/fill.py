# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Builds the artifacts that a mirror lacks, or has the collection download them."""

from __future__ import annotations

import contextlib
import fcntl
import functools
import json
import os
import platform
import re
import shutil
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from typing import BinaryIO

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import ARCHITECTURES, Artifact
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.mirror import FillError, Mirror, download

from mirror import oci, recipes
from mirror.forecast import forecast
from mirror.progress import Progress, size
from mirror.publishers import source_host, unreachable_hosts
from mirror.recipes import Build

HOST_ARCH = ARCHITECTURES.get(platform.machine(), platform.machine())
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "plainkube"
DOWNLOADS = 4  # in parallel; more do not make a connection faster
HEARTBEAT_SECONDS = 30
GO_WANTED = (1, 27)


# Builds


def missing_tools(builds: Sequence[Build], images: Sequence[Artifact] = ()) -> list[str]:
    """Return a message for each missing program or library, for these builds and for pulling these images."""
    faults = []
    if any(build.modules for build in builds):
        faults += _go_faults()
    packages = set()
    for build in builds:
        for need in build.recipe.get("needs", []):
            if not _has(need, build.arch):
                packages.add(recipes.debian_package(need, build.arch, HOST_ARCH))
    if packages:
        needy = ", ".join(build.title for build in builds if build.recipe.get("needs"))
        faults.append(f"to build {needy}: apt-get install {' '.join(sorted(packages))}")
    if images and not shutil.which("skopeo"):
        references = ", ".join(image.reference for image in images)
        faults.append(f"to pull {references}: apt-get install skopeo, or build them with --how go")
    return faults


def _go_faults() -> list[str]:
    wanted = ".".join(map(str, GO_WANTED))
    if not shutil.which("go"):
        return [
            f"Go {wanted} or newer is not installed: download it from https://go.dev/dl/ and put its bin folder on PATH"
        ]
    found = subprocess.run(
        ["go", "env", "GOVERSION", "GOTOOLCHAIN"], capture_output=True, text=True, check=False
    ).stdout.split()
    match = re.match(r"go(\d+)\.(\d+)", found[0] if found else "")
    if (
        match
        and (int(match[1]), int(match[2])) < GO_WANTED
        and (found[1:] == ["local"] or (int(match[1]), int(match[2])) < (1, 21))
    ):
        return [
            f"Go {found[0]} is too old, {wanted} or newer is required: download it from https://go.dev/dl/ and put "
            "its bin folder first on PATH"
        ]
    return []


def _has(need: str, arch: str) -> bool:
    if need == "gcc":
        return shutil.which(recipes.compiler(arch, HOST_ARCH)) is not None
    if need == "libseccomp":
        build = Build(arch, {"cgo": True}, "")
        environment = {**os.environ, **recipes.go_environment(build, HOST_ARCH)}
        return (
            shutil.which("pkg-config") is not None
            and not subprocess.run(["pkg-config", "--exists", need], env=environment, check=False).returncode
        )
    if need == "busybox-static":
        # The package busybox has the same file, which needs the C library.
        program = Path("/bin/busybox")
        return arch == HOST_ARCH and program.exists() and b"ld-linux" not in program.read_bytes()[:4096]
    return shutil.which(need) is not None


class Builder:
    """Runs one build at a time, because the compiler uses all cores, while the modules of the next one are
    downloaded."""

    def __init__(self, mirror: Mirror, progress: Progress) -> None:
        """Store the mirror for the results and the progress output."""
        self.mirror = mirror
        self.progress = progress

    def run(self, builds: Sequence[Build]) -> list[str]:
        """Run all builds, even if one fails. Returns the errors."""
        faults = []
        fetcher = ThreadPoolExecutor(1)
        try:
            prepared: list[Future[Path]] = [fetcher.submit(self._prepare, build) for build in builds]
            for build, future in zip(builds, prepared, strict=True):
                started = time.monotonic()
                self.progress.say(f"{build.title}: building")
                try:
                    self._compile(build, future.result())
                    lengths = [self._publish(build, artifact) for artifact in build.artifacts]
                except FillError as error:
                    faults.append(f"{build.title}: {error}")
                    self.progress.say(f"{build.title}: FAILED")
                else:
                    self.progress.say(
                        f"{build.title}: built in {time.monotonic() - started:.0f} s, {size(sum(lengths))}",
                        len(lengths),
                    )
                    shutil.rmtree(self._folder(build), ignore_errors=True)
        finally:
            fetcher.shutdown(cancel_futures=True)
        return faults

    def _folder(self, build: Build) -> Path:
        return CACHE / "build" / build.folder

    @functools.cached_property
    def _environment(self) -> dict[str, str]:
        """The environment of every build, without any user settings that disable Go's checksum verification."""
        command = ["go", "env", "-json", "GOSUMDB", *recipes.GO_SETTINGS]
        settings = subprocess.run(command, capture_output=True, text=True, check=True).stdout
        memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES")
        return {
            **recipes.trusted_environment(os.environ, json.loads(settings)),
            **recipes.collector_settings(memory, os.cpu_count() or 1),
        }

    def _go(self, build: Build, arguments: Sequence[str], on_line: Callable[[str], None] = lambda line: None) -> str:
        """Run go in the build's folder and return its output. Raises FillError with the end of the output."""
        environment = {**self._environment, **recipes.go_environment(build, HOST_ARCH)}
        with (
            tempfile.TemporaryFile("w+") as output,
            subprocess.Popen(
                ["go", *arguments],
                cwd=self._folder(build),
                env=environment,
                stdout=output,
                stderr=subprocess.PIPE,
                text=True,
            ) as process,
        ):
            tail: list[str] = []
            assert process.stderr
            for line in process.stderr:
                on_line(line.strip())
                tail = [*tail, line.rstrip()][-12:]
            process.wait()
            output.seek(0)
            text = output.read()
        if process.returncode:
            raise FillError(
                "go " + " ".join(arguments[:2]) + " failed:\n    " + "\n    ".join(tail or text.splitlines()[-12:])
            )
        return text

    def _module_folder(self, build: Build, module: str) -> Path:
        answer = json.loads(self._go(build, ["mod", "download", "-json", f"{module}@{build.module_version}"]))
        return Path(answer["Dir"])

    def _prepare(self, build: Build) -> Path:
        """Write the wrapper module and fetch all that the packages need. Returns the main module's source folder."""
        folder = self._folder(build)
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        sources = [self._module_folder(build, module) for module in build.modules]
        if not build.packages:
            return sources[0] if sources else folder
        go_mod = (sources[0] / "go.mod").read_text()
        stubs: dict[str, dict[str, str]] = build.recipe.get("stubs", {})
        wrapper = recipes.wrapper_go_mod(
            go_mod,
            build.modules,
            build.module_version,
            build.recipe.get("replace_folders_by", ""),
            build.recipe.get("replace"),
            stubs,
        )
        for module, files in stubs.items():
            stub = folder / recipes.stub_folder(module)
            stub.mkdir(parents=True)
            (stub / "go.mod").write_text(f"module {module}\n")
            for name, text in files.items():
                (stub / name).write_text(text)
        (folder / "go.mod").write_text(wrapper)
        (folder / "go.sum").write_text(recipes.merged_go_sum((source / "go.sum").read_text() for source in sources))
        self._go(
            build,
            ["list", "-deps", "-f", "{{.ImportPath}}", *recipes.go_arguments(build.recipe), *build.packages.values()],
        )
        return sources[0]

    def _compile(self, build: Build, source: Path) -> None:
        out = self._folder(build) / "out"
        out.mkdir()
        if "copy" in build.recipe:
            shutil.copy(build.recipe["copy"], out / build.artifacts[0].name)
            return
        if "join" in build.recipe:
            joined = recipes.joined_yaml(path.read_bytes() for path in sorted(source.glob(build.recipe["join"])))
            (out / build.artifacts[0].name).write_bytes(joined)
            return
        if "c" in build.recipe:
            command = recipes.c_command(
                build, str(source / build.recipe["c"]), str(out / build.artifacts[0].name), HOST_ARCH
            )
            result = subprocess.run(command, capture_output=True, text=True, check=False)
            if result.returncode:
                raise FillError(f"{' '.join(command)} failed: {result.stderr.strip()[-800:]}")
            return
        flags = [*recipes.COMPILER_FLAGS, f"-ldflags={recipes.linker_flags(build.recipe)}"]
        shared = [*recipes.go_arguments(build.recipe), *flags]
        with self._heartbeat(build) as count:
            # go names executables after their packages. Those that need a different name are renamed below.
            self._go(build, ["build", "-v", *shared, "-o", f"{out}/", *build.packages.values()], count)
        for name, package in build.packages.items():
            default = _default_name(package)
            if default != name:
                (out / default).rename(out / name)

    @contextlib.contextmanager
    def _heartbeat(self, build: Build) -> Iterator[Callable[[str], None]]:
        """Periodically report how many packages a long build has compiled."""
        compiled = [0]
        stop = threading.Event()
        started = time.monotonic()

        def beat() -> None:
            while not stop.wait(HEARTBEAT_SECONDS):
                self.progress.say(
                    f"{build.title}: {compiled[0]} packages compiled in {time.monotonic() - started:.0f} s"
                )

        def count(_line: str) -> None:
            compiled[0] += 1

        thread = threading.Thread(target=beat, daemon=True)
        thread.start()
        try:
            yield count
        finally:
            stop.set()
            thread.join()

    def _publish(self, build: Build, artifact: Artifact) -> int:
        out = self._folder(build) / "out"
        built = build.recipe.get("copy") or f"{build.recipe['module']} {build.module_version}"

        def write(stream: BinaryIO) -> None:
            if artifact.kind == "file":
                stream.write((out / artifact.name).read_bytes())
            elif artifact.kind == "image":
                oci.write_image(stream, artifact.image, artifact.arch, (out / artifact.name).read_bytes())
            else:
                oci.write_tar_gz(stream, self._archive_entries(build, artifact, out))

        return self.mirror.publish(artifact, write, built)

    def _archive_entries(self, build: Build, artifact: Artifact, out: Path) -> Iterator[oci.Entry]:
        for name in artifact.build["packages"]:
            yield artifact.members_in + name, (out / name).read_bytes(), 0o755
        for folder in build.recipe.get("folders", []):
            source = self._module_folder(build, build.recipe["module"])
            for path in sorted((source / folder).rglob("*")):
                name = artifact.members_in + path.relative_to(source).as_posix()
                yield (name, None, 0o755) if path.is_dir() else (name, path.read_bytes(), 0o644)


def _default_name(package: str) -> str:
    """Return go's default executable name for a package: the last path element that is not a major version."""
    last = package.split("/")
    return last[-2] if re.fullmatch(r"v[2-9]\d*", last[-1]) else last[-1]


# Filling the mirror


def wrong_way(artifact: Artifact, how: str) -> str:
    """Return why the catalogue does not offer an artifact in this way, empty if it does."""
    if not source_host(artifact) and not artifact.build:
        return f"{artifact.title} has no url, image or build in the catalogue"
    if how == "download" and not source_host(artifact):
        return f"{artifact.title} can only be built from source: use --how auto"
    if how == "go" and not artifact.build:
        return f"{artifact.title} can only be downloaded: use --how auto"
    return ""


def out_of_reach(artifact: Artifact, how: str) -> str:
    """Return why this machine cannot get an artifact even if every publisher answers, empty if it can."""
    if fault := wrong_way(artifact, how):
        return fault
    lacking = [] if source_host(artifact) else missing_tools(recipes.group_builds([artifact]))
    return f"{artifact.title} can only be built from source: {'; '.join(lacking)}" if lacking else ""


def fill(mirror: Mirror, artifacts: Sequence[Artifact], how: str, dry_run: bool = False) -> list[str]:
    """Add missing artifacts to the mirror. `how` is download, go or auto. Returns all errors.

    dry_run: only print what would be downloaded and built, and check that the programs for it are installed.
    """
    progress = Progress(len(artifacts))
    missing = [artifact for artifact in artifacts if not mirror.checksum(artifact)]
    if len(missing) < len(artifacts):
        progress.say(f"{len(artifacts) - len(missing)} already in {mirror.folder}", len(artifacts) - len(missing))
    if faults := [fault for artifact in missing if (fault := wrong_way(artifact, how))]:
        return list(dict.fromkeys(faults))
    to_download, to_build = _divide(missing, how, progress)
    builds = recipes.group_builds(to_build)
    for line in forecast(to_download, builds):
        progress.say(line)
    faults = missing_tools(builds, [artifact for artifact in to_download if artifact.kind == "image"])
    if faults or dry_run:
        return faults

    def fetch(artifact: Artifact) -> str:
        try:
            told = f"downloaded, {size(download(artifact, mirror))}"
        except FillError as error:
            progress.say(f"{artifact.title} {artifact.arch}: FAILED")
            return str(error)
        progress.say(f"{artifact.title} {artifact.arch}: {told}", 1)
        return ""

    with ThreadPoolExecutor(DOWNLOADS) as pool:
        downloads = [pool.submit(fetch, artifact) for artifact in to_download]
        faults = Builder(mirror, progress).run(builds)
        return [fault for fault in (future.result() for future in downloads) if fault] + faults


@contextlib.contextmanager
def alone() -> Iterator[None]:
    """Wait until no other fill uses the work folders."""
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / "fill.lock").open("w") as stream:
        try:
            fcntl.flock(stream, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print("Another tools/artifacts fill is running: waiting for it", flush=True)
            fcntl.flock(stream, fcntl.LOCK_EX)
        yield


def _divide(missing: Sequence[Artifact], how: str, progress: Progress) -> tuple[list[Artifact], list[Artifact]]:
    """Split the artifacts into those to download and those to build."""
    if how == "download":
        return list(missing), []
    if how == "go":
        return [], list(missing)
    to_build = [artifact for artifact in missing if not source_host(artifact)]
    either = [artifact for artifact in missing if source_host(artifact) and artifact.build]
    images = [artifact for artifact in either if artifact.kind == "image"]
    if images and not shutil.which("skopeo"):
        either = [artifact for artifact in either if artifact not in images]
        # If they cannot be built either, the user is asked for skopeo, which is easier to get than Go.
        if not missing_tools(recipes.group_builds(images)):
            progress.say("skopeo is not installed, so images are built from source instead of pulled")
            to_build += images
    silent = unreachable_hosts(either)
    for host, reason in silent.items():
        progress.say(f"{host} does not answer, so what it serves is built from Go modules instead ({reason})")
    to_build += [artifact for artifact in either if source_host(artifact) in silent]
    return [a for a in missing if a not in to_build], [a for a in missing if a in to_build]
