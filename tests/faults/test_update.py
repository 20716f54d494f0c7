# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cluster of the previous release with default settings is updated."""

import in_use
import pytest
from updates import PREVIOUS, RESTARTED, add_to_inventory, built_by, keeps_secrets_containers_and_backups


@pytest.fixture(scope="module", params=[PREVIOUS])
def release(request):
    return request.param


@pytest.fixture(scope="module")
def lab(release, tmp_path_factory):
    yield from built_by(release, tmp_path_factory, defaults=True)


@pytest.fixture(scope="module")
def urls(lab):
    return in_use.create(lab, lab.groups["_meta"]["hostvars"][lab.worker]["plainkube_ingress_address"])


def test_the_first_run_stops_with_the_lines_that_keep_what_is_in_use(lab, urls):
    run = lab.site()
    assert (run.code != 0, run.changed) == (True, set()), run.output[-6000:]
    lines = in_use.lines_in(run.output)
    assert len(lines) == 2, run.output[-6000:]
    assert {entry["port"] for entry in lines["host_firewall_ports"]} == {in_use.LISTENER, in_use.HOST_PORT}
    add_to_inventory(lab.inventory, **lines)


def test_an_update_keeps_secrets_containers_and_backups(release, lab, urls, web_service, tmp_path, monkeypatch):
    clients = in_use.no_request_is_lost(urls)
    changed = keeps_secrets_containers_and_backups(release, lab, web_service, tmp_path, monkeypatch, clients)
    assert changed == (RESTARTED, {"kube-system", "plainkube-ingress"})
