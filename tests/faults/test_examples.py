# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The examples that need systemd run as printed. tests/integration/test_examples.py runs the others."""

import json

from plugin_examples import examples


def test_units_starts_its_service_and_restarts_it_only_after_a_change(single, tmp_path):
    def process_after_run():
        single.converge(playbook=str(tmp_path / "play.yml"))
        return int(single.ssh("alone", "systemctl show --value --property=MainPID agent.service"))

    play = {"hosts": "all", "gather_facts": False, "tasks": examples("modules/units")}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    first = process_after_run()
    assert process_after_run() == first != 0
    single.ssh("alone", "echo level=debug > /etc/agent.conf")
    assert process_after_run() not in (first, 0)
