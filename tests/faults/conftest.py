# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lab fixtures for fault tests. Each module's lab is created before its first test and destroyed after its last.

Set LAB_INVENTORY to use another lab for the cluster and keep it afterwards. KEEP keeps a lab whose setup has failed.
FAULTS=all runs every case, as make faults does. That command sets LAB_HANDOVER for files that name a SHARED_LAB.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest
import watched
from failures import pytest_runtest_makereport  # noqa: F401
from faults_lab import (
    ALL,
    CREATED,
    FOLDER,
    RUN_AT_MOST,
    Lab,
    api_at,
    fill_mirror,
    hand_on,
    take_over,
    wait_for,
)
from kubernetes import client
from plainkube_lab.access import installing


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Deselect long tests unless FAULTS=all is set."""
    if ALL:
        return
    long = [item for item in items if item.get_closest_marker("long")]
    if long:
        config.hook.pytest_deselected(items=long)
        items[:] = [item for item in items if item not in long]


@pytest.fixture(scope="module", autouse=True)
def no_lab_is_left() -> Iterator[None]:
    """Destroy the labs that remain at the end of a file: pytest does not clean up after a fixture whose setup fails."""
    yield
    if os.environ.get("LAB_INVENTORY") or os.environ.get("KEEP"):
        return
    with ExitStack() as even_after_errors:
        for left in CREATED.values():
            even_after_errors.callback(left.lab, "destroy")


@pytest.fixture(scope="module")
def lab(request: pytest.FixtureRequest) -> Iterator[Lab]:
    """A running, verified cluster: three hosts with all roles plus a worker, or the module's INVENTORY."""
    given = os.environ.get("LAB_INVENTORY")
    name = getattr(request.module, "INVENTORY", "faults")
    found = Lab(Path(given).resolve() if given else FOLDER / "inventories" / name)
    fill_mirror(*getattr(request.module, "NEEDED_IMAGES", ()))
    take_over(found, kept=bool(given))
    if "monitoring" in found.groups:
        watched.prepare(found)
    found.converge()
    # On an emulated machine, apt takes minutes.
    found.each([*found.nodes], installing("curl"), timeout=RUN_AT_MOST)
    yield found
    if not (hand_on(found, request.session) or given):
        found.lab("destroy")


@pytest.fixture(scope="module")
def single() -> Iterator[Lab]:
    """A host with nothing on it."""
    found = Lab(FOLDER / "inventories/faults-single")
    found.renew()
    yield found
    found.lab("destroy")


@pytest.fixture(scope="module")
def web_service(lab: Lab) -> Iterator[str]:
    """Yield the address of a Service with a pod on every host."""
    first = lab.members("control_plane")[0]
    core = api_at(lab, first)
    apps = client.AppsV1Api(core.api_client)
    namespace, labels = "lost-host", {"app": "web"}
    images = core.list_node().items[0].status.images or []
    (image, *_others) = (name for entry in images for name in entry.names or [] if "agnhost" in name)
    core.create_namespace({"metadata": {"name": namespace}})
    ports = [{"port": 80, "targetPort": 8080}]
    service = core.create_namespaced_service(
        namespace, {"metadata": {"name": "web"}, "spec": {"selector": labels, "ports": ports}}
    )
    probe = {"httpGet": {"path": "/hostname", "port": 8080}, "periodSeconds": 2}
    container = {"name": "web", "image": image, "args": ["netexec"], "readinessProbe": probe}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [container]}}
    apps.create_namespaced_daemon_set(
        namespace,
        {"metadata": {"name": "web"}, "spec": {"selector": {"matchLabels": labels}, "template": template}},
    )

    def all_ready() -> bool:
        status = apps.read_namespaced_daemon_set("web", namespace).status
        return bool(status.number_ready == len(lab.nodes))

    wait_for("a web server on every host", all_ready, 120)
    yield f"http://{service.spec.cluster_ip}/hostname"
    api_at(lab, first).delete_namespace(namespace)
