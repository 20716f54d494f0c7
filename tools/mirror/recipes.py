# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How to build an artifact from its Go module, as text and arguments. Nothing here runs anything.

A module with replace lines in its go.mod cannot be installed by name. So an empty module requires it and repeats these
lines, and starts with the module's own go.sum, which pins every dependency.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import Artifact


@dataclass
class Build:
    """One run of a compiler, for all artifacts with the same module, version, architecture and settings."""

    arch: str
    recipe: dict[str, Any]  # as in the catalogue, without packages
    module_version: str
    artifacts: list[Artifact] = field(default_factory=list)

    @property
    def title(self) -> str:
        """The name of the build in progress lines."""
        names = ", ".join(artifact.name for artifact in self.artifacts)
        versions = ", ".join(sorted({artifact.version for artifact in self.artifacts}))
        return f"{names} {versions} {self.arch}"

    @property
    def folder(self) -> str:
        """The name of the build's work folder."""
        return "-".join([self.artifacts[0].name, self.artifacts[0].version, self.arch])

    @property
    def packages(self) -> dict[str, str]:
        """The Go package of each executable, for all artifacts."""
        return {
            name: package for artifact in self.artifacts for name, package in artifact.build.get("packages", {}).items()
        }

    @property
    def modules(self) -> list[str]:
        """The required modules. The first one provides the replace lines and go.sum."""
        return [] if "copy" in self.recipe else [self.recipe["module"], *self.recipe.get("also", [])]


def group_builds(artifacts: Iterable[Artifact]) -> list[Build]:
    """Return as few builds as possible, in the order of their first artifact."""
    builds: dict[str, Build] = {}
    for artifact in artifacts:
        recipe = {key: value for key, value in artifact.build.items() if key != "packages"}
        version = recipe.get("module_version", f"v{artifact.version}")
        key = json.dumps([artifact.arch, version, recipe], sort_keys=True)
        builds.setdefault(key, Build(artifact.arch, recipe, version)).artifacts.append(artifact)
    return list(builds.values())


def _directives(go_mod: str, verb: str) -> list[str]:
    """Return the arguments of each `verb ...` line, including those in `verb ( ... )` blocks, without comments."""
    found, inside = [], False
    for raw in go_mod.splitlines():
        line = raw.split("//")[0].strip()
        if inside:
            if line == ")":
                inside = False
            elif line:
                found.append(line)
        elif re.match(rf"{verb}\s*\($", line):
            inside = True
        elif line.startswith(verb + " "):
            found.append(line[len(verb) :].strip())
    return found


def wrapper_go_mod(
    go_mod: str,
    modules: list[str],
    version: str,
    replace_folders_by: str = "",
    replace: Mapping[str, str] | None = None,
    stubs: Iterable[str] = (),
) -> str:
    """Return the go.mod of an empty module that requires modules at a version as their own repository does.

    go_mod: content of the first module's go.mod. A replacement by a folder in that repository becomes one by the
    version replace_folders_by. If that is empty, it is left out, because the required versions are published. A module
    in stubs, which is not published, is replaced by its folder. replace: {module: version} for dependencies whose
    required version is not available.
    """
    replace = replace or {}
    lines = ["module plainkube.invalid/build", "", f"go {_directives(go_mod, 'go')[0]}", ""]
    lines += [f"require {module} {version}" for module in modules]
    lines += [f"replace {module} => {module} {chosen}" for module, chosen in replace.items()]
    replaced = set(replace)
    for directive in _directives(go_mod, "replace"):
        old, new = (side.split() for side in directive.split("=>"))
        if old[0] in replace:
            continue
        if old[0] in stubs:
            lines.append(f"replace {old[0]} => ./{stub_folder(old[0])}")
        elif not new[0].startswith("."):
            lines.append(f"replace {' '.join(old)} => {' '.join(new)}")
        elif replace_folders_by:
            lines.append(f"replace {old[0]} => {old[0]} {replace_folders_by}")
        replaced.add(old[0])
    if replace_folders_by:
        unpublished = {line.split()[0] for line in _directives(go_mod, "require") if line.split()[1] == "v0.0.0"}
        lines += [f"replace {module} => {module} {replace_folders_by}" for module in sorted(unpublished - replaced)]
    lines += [f"exclude {directive}" for directive in _directives(go_mod, "exclude")]
    return "\n".join(lines) + "\n"


def stub_folder(module: str) -> str:
    """Return the folder, inside the build's folder, for a module whose source is in the recipe."""
    return f"stubs/{module}"


def merged_go_sum(texts: Iterable[str]) -> str:
    """Return the lines of several go.sum files without duplicates."""
    return "".join(f"{line}\n" for line in sorted({line for text in texts for line in text.splitlines() if line}))


def joined_yaml(documents: Iterable[bytes]) -> bytes:
    """Return several YAML files as one with several documents."""
    return b"".join(b"---\n" + document.rstrip() + b"\n" for document in documents)


# Large parts of some programs run seldom or never: clients of cloud providers' APIs, and what Kubernetes generates to
# describe its own API. Without inlining, they compile in 40 % less time.
SELDOM_CALLED = (
    "cloud.google.com/go",
    "github.com/Azure",
    "github.com/aws",
    "github.com/go-acme",
    "github.com/sacloud",
    "github.com/softlayer",
    "google.golang.org/api",
    "k8s.io/client-go/applyconfigurations",
    "k8s.io/kubernetes/pkg/generated",
)
# Debug information is not linked, so the compiler does not write any, which saves about 6 % of its time.
COMPILER_FLAGS = [
    "-gcflags=all=-dwarf=false",
    *(f"-gcflags={prefix}/...=-dwarf=false -l" for prefix in SELDOM_CALLED),
]


def go_arguments(recipe: dict[str, Any]) -> list[str]:
    """Return the common flags of `go build` and `go list`."""
    arguments = ["-mod=mod", "-trimpath", "-buildvcs=false"]
    if recipe.get("tags"):
        arguments.append("-tags=" + ",".join(recipe["tags"]))
    return arguments


def linker_flags(recipe: dict[str, Any]) -> str:
    """Return the value of -ldflags: no symbol tables, the version variables, and the recipe's own flags."""
    variables = [f"-X {name}={value}" for name, value in recipe.get("variables", {}).items()]
    return " ".join(["-s", "-w", *variables, *recipe.get("linker", [])])


def go_environment(build: Build, host_arch: str) -> dict[str, str]:
    """Return the environment variables that affect the result of the compiler."""
    environment = {
        "CGO_ENABLED": "1" if build.recipe.get("cgo") else "0",
        "GOOS": "linux",
        "GOARCH": build.arch,
        "GOWORK": "off",
    }
    if build.recipe.get("cgo") and build.arch != host_arch:
        environment["CC"] = compiler(build.arch, host_arch)
        environment["PKG_CONFIG_LIBDIR"] = f"/usr/lib/{_TRIPLETS[build.arch]}/pkgconfig"
    return environment


# The Go settings that users may change, in the environment or with `go env -w`: the sources of modules, and where they
# are stored. All others are ignored, above all those that disable the checksum database, which verifies each module:
# GOSUMDB, GONOSUMDB, GOPRIVATE and GOFLAGS.
GO_SETTINGS = (
    "GOPROXY",
    "GONOPROXY",
    "GOAUTH",
    "GOVCS",
    "GOTOOLCHAIN",
    "GOPATH",
    "GOMODCACHE",
    "GOCACHE",
    "GOTMPDIR",
)
# Both use the same signing key, which Go knows.
CHECKSUM_DATABASES = ("sum.golang.org", "sum.golang.google.cn")


def trusted_environment(environment: Mapping[str, str], settings: Mapping[str, str]) -> dict[str, str]:
    """Return an environment in which Go verifies every module.

    settings: the output of `go env` for GO_SETTINGS and GOSUMDB.
    """
    kept = {name: value for name, value in environment.items() if not name.startswith("GO")}
    chosen = {name: settings[name] for name in GO_SETTINGS if settings.get(name)}
    database = settings.get("GOSUMDB", "")
    if database.partition(" ")[0] not in CHECKSUM_DATABASES:
        database = CHECKSUM_DATABASES[0]
    return {**kept, **chosen, "GOENV": "off", "GOSUMDB": database}


def collector_settings(memory: int, processors: int) -> dict[str, str]:
    """Return the settings of Go's garbage collector for a machine with this memory in bytes.

    Go runs a compiler on each processor. With at least 2 GiB for each of them, the compilers collect no garbage until
    they have used that much, which saves at least a tenth of the processor time. Otherwise, Go's own settings apply. A
    lower limit would be slower: the largest packages need more than 1 GiB.
    """
    return {"GOGC": "off", "GOMEMLIMIT": "2GiB"} if memory >= processors * 2 * 1024**3 else {}


_TRIPLETS = {"amd64": "x86_64-linux-gnu", "arm64": "aarch64-linux-gnu"}


def compiler(arch: str, host_arch: str) -> str:
    """Return the C compiler's name for an architecture."""
    return "gcc" if arch == host_arch else f"{_TRIPLETS[arch]}-gcc"


def c_command(build: Build, source: str, output: str, host_arch: str) -> list[str]:
    """Return the command that compiles a C file into a static executable."""
    defines = [f"-D{name}={value}" for name, value in build.recipe.get("defines", {}).items()]
    return [compiler(build.arch, host_arch), "-Os", "-Wall", "-Werror", "-static", "-s", *defines, "-o", output, source]


def debian_package(need: str, arch: str, host_arch: str) -> str:
    """Return the Debian package that provides a dependency of a recipe."""
    if arch == host_arch:
        return {"libseccomp": "libseccomp-dev"}.get(need, need)
    return {
        "gcc": f"gcc-{_TRIPLETS[arch].replace('_', '-')} libc6-dev-{arch}-cross",
        "libseccomp": f"libseccomp-dev:{arch}",
    }.get(need, need)
