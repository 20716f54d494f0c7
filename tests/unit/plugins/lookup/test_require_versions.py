# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
import pytest
from ansible.errors import AnsibleError
from ansible_collections.plainkube.cluster.plugins.lookup._require_versions import refuse_missing, refuse_old


@pytest.mark.parametrize(("python", "ansible"), [("3.14.8", "2.22.1"), ("3.15.1", "2.21.6"), ("3.9.2", "2.9.27")])
def test_an_old_python_or_ansible_is_refused(python, ansible):
    with pytest.raises(AnsibleError, match=f"^Install Python 3.15 and .* Python {python} with ansible-core {ansible}"):
        refuse_old(python, ansible)


@pytest.mark.parametrize(("python", "ansible"), [("3.15.0", "2.22.0rc1"), ("3.16.0a1", "2.100.0"), ("4.0.0", "3.0.0")])
def test_newer_ones_are_accepted(python, ansible):
    assert refuse_old(python, ansible) is None


def test_a_missing_library_is_named():
    with pytest.raises(AnsibleError, match=r"ee-requirements.txt .* has no cryptography.absent and no absent\.$"):
        refuse_missing(("cryptography.absent", "nacl", "absent"))
