# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks of plainkube_applications that need neither their files nor the API."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .faults import Words, shown
from .names import DNS_LABEL

SOURCES = ("manifests", "kustomize", "chart")
OF_DOWNLOADS = ("repository", "version", "username", "password", "ca_file", "plain_http")
OF_CHARTS = (*OF_DOWNLOADS, "values", "values_files", "helm_release", "rollback", "skip_crds", "skip_hooks")
# Helm's limit for a release. It also leaves room for a prefix in a label.
LONGEST_NAME = 53


def is_remote(application: Mapping[str, Any]) -> bool:
    """Return whether Helm fetches the application's chart."""
    return "repository" in application or str(application.get("chart")).startswith("oci://") or is_url(application)


def is_url(application: Mapping[str, Any]) -> bool:
    """Return whether the application's chart is the URL of an archive."""
    return "repository" not in application and str(application.get("chart")).startswith(("http://", "https://"))


def faults(applications: Sequence[Mapping[str, Any]]) -> Iterator[Words]:
    """Yield what is wrong with the applications. No message has a chart's values."""
    names = [str(application["name"]) for application in applications]
    for number, (name, application) in enumerate(zip(names, applications)):
        if not DNS_LABEL.fullmatch(name) or len(name) > LONGEST_NAME:
            yield (
                "",
                f"{shown(name)} is not a valid name",
                f"Use up to {LONGEST_NAME} lower-case letters, digits and -.",
            )
        if name in names[:number]:
            yield "", f"{shown(name)} is the name of two applications", "Rename one."
        yield from (("", f"{name} {problem}", remedy) for problem, remedy in _faults_of(application))


def _faults_of(application: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    if not DNS_LABEL.fullmatch(str(application.get("namespace", "default"))):
        yield "has no valid namespace", "Use lower-case letters, digits and -."
    is_absent = application.get("state") == "absent"
    if application.get("delete_data") and not is_absent:
        yield "has delete_data, but is not being removed", "Add state: absent, or remove delete_data."
    if is_absent:
        if application.get("unmanaged"):
            yield "has both unmanaged and state: absent", "Remove one."
    elif application.get("unmanaged"):
        if application.get("take_over"):
            yield "has both unmanaged and take_over", "Remove one."
    elif len([source for source in SOURCES if application.get(source)]) != 1:
        yield f"needs exactly one of {', '.join(SOURCES)}", "For several, list several applications."
    elif not application.get("chart") and (keys := [key for key in OF_CHARTS if key in application]):
        yield f"has {' and '.join(keys)}, but no chart", "Remove that."
    elif is_remote(application) and not is_url(application) and not application.get("version"):
        yield "has no version, so any run could install another one", "Add the chart's version."
    if not isinstance(application.get("version", ""), str):
        yield "has a number as its version, which may have lost digits", "Put it in quotes."
    if "@" in str(application.get("repository")):
        yield "has credentials in its repository", "Move them to username and password."
    if is_url(application) and "@" in str(application["chart"]).split("/")[2]:
        yield "has credentials in the URL of its chart", "Move them to username and password."
    if bool(application.get("username")) != bool(application.get("password")):
        yield "has only one of username and password", "Add the other."
    if application.get("rollback") and application.get("helm_release") is False:
        yield "cannot roll back, because it is no Helm release", "Remove rollback or helm_release."
    if application.get("pod_security") and application.get("namespace", "default") == "default":
        yield "would set the Pod Security level of the namespace default", "Give it a namespace of its own."
    if application.get("deadline", 0) < 0:
        yield "has a negative deadline", "Use 0 if the run should not wait."
