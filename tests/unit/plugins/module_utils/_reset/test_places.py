# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import records
from ansible_collections.plainkube.cluster.plugins.module_utils._reset.reset import HEADER_PLACES


def test_a_reset_looks_wherever_a_record_puts_a_template():
    folders = [one for record in records().values() for one in record.get("cleanup", {}).get("folders", ())]
    items = [item for record in records().values() for item in record.get("files", ()) if isinstance(item, dict)]
    paths = [f"/{item['template']}" for item in items if "template" in item and "path" not in item]
    assert len(paths) > 50
    assert [path for path in paths if not path.startswith((*HEADER_PLACES, *folders))] == []
