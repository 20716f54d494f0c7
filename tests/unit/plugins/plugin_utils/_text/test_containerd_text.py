# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Drop-ins of containerd."""

import tomllib

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.syntaxes import SYNTAXES
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.containerd_text import drop_ins

TEXT = "[debug]\nlevel = 'warn'\n"


@pytest.mark.parametrize("text", [TEXT.replace("\n", "\r\n"), f"\n\n{TEXT}  ", f"version = 3\n{TEXT}"])
def test_other_spellings_give_the_same_file(text):
    [file] = drop_ins({"a": text})
    assert [file] == drop_ins({"a": TEXT})
    assert tomllib.loads(file["content"]) == {"version": 3, "debug": {"level": "warn"}}


def test_text_that_yaml_has_folded_and_names_with_a_path_are_refused():
    (is_toml, *_words), (is_name, *_more) = SYNTAXES["toml"], SYNTAXES["file_name"]
    assert (is_toml(TEXT), is_toml(TEXT.replace("\n", " "))) == (True, False)
    assert (bool(is_name("10-gvisor")), bool(is_name("../config"))) == (True, False)
