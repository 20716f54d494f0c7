# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""tools/website: converting pages written for GitHub into input for the site generator."""

from __future__ import annotations

import pytest
from website.build import python_markdown, with_links_to

INCLUDED = {"docs/dns.md", "docs/images/report.png", "roles/dns/README.md"}


@pytest.mark.parametrize(
    ("link", "shown"),
    [
        ("dns.md#zones", "dns.md#zones"),
        ("../roles/dns/README.md", "../roles/dns/README.md"),
        ("images/report.png", "images/report.png"),
        ("#here", "#here"),
        ("https://example.org/a", "https://example.org/a"),
        ("../SECURITY.md", "https://example.org/repository/blob/main/SECURITY.md"),
        ("../inventories", "https://example.org/repository/tree/main/inventories"),
    ],
)
def test_links_to_what_the_site_does_not_have_lead_to_the_repository(link: str, shown: str) -> None:
    text = "See [this]({}), but not `[this](../SECURITY.md)`.\n"
    found = with_links_to("https://example.org/repository", "docs/etcd.md", text.format(link), INCLUDED)
    assert found == text.format(shown)


def test_the_content_of_list_items_is_indented_by_four_spaces() -> None:
    text = """\
1. one

   ```yaml
   a:
     b: c
   ```

2. two
   - three
     more
"""
    assert (
        python_markdown(text)
        == """\
1. one

    ```yaml
    a:
      b: c
    ```

2. two
    - three
        more
"""
    )
