# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""tools/website: converting pages written for GitHub into input for the site generator."""

from __future__ import annotations

import pytest
from website.build import TABLE, labelled, python_markdown, without_outside_links

INCLUDED = {"docs/dns.md", "docs/images/report.png", "roles/dns/README.md"}


@pytest.mark.parametrize(
    ("link", "shown"),
    [
        ("[this](dns.md#zones)", None),
        ("[this](../roles/dns/README.md)", None),
        ("![this](images/report.png)", None),
        ("[this](#here)", None),
        ("[this](https://example.org/a)", None),
        ("[`LICENSE`](../LICENSE)", "`LICENSE`"),
        ("[the\nsamples](../inventories)", "the\nsamples (`inventories`)"),
    ],
)
def test_links_to_what_the_site_does_not_have_become_paths(link: str, shown: str | None) -> None:
    text = "See {}, but not `[this](../SECURITY.md)`.\n"
    found = without_outside_links("docs/etcd.md", text.format(link), INCLUDED)
    assert found == text.format(shown or link)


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


def test_only_the_cells_of_wide_tables_get_their_headings():
    narrow = "<table><thead><th>a</th><th>b</th></thead><td>1</td><td>2</td></table>"
    wide = f'<table><thead><th></th><th><a href="b">B</a></th><th>"C"</th></thead>{"<td></td>" * 6}</table>'
    page = TABLE.sub(labelled, narrow + wide)
    assert page.startswith(f"{narrow}<table data-wide>")
    assert [part.partition('"')[0] for part in page.split('data-label="')[1:]] == ["", "B", "C"] * 2
