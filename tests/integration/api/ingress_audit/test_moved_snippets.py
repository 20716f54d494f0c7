# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A running Traefik treats snippets and redirects as the audit says."""

from __future__ import annotations

from pathlib import Path

from moved_ingresses import Moved, ingress
from snippet_examples import SNIPPETS


def test_traefik_answers_as_the_examples_say(tmp_path: Path) -> None:
    things = [ingress(name, f"{name}.example.org", "web", server_snippet=row[0]) for name, row in SNIPPETS.items()]
    old = {"path": "/old/(.*)", "kind": "ImplementationSpecific", "use_regex": "true"}
    things += [
        ingress(name, f"{name}.example.org", "web", permanent_redirect=f"https://new.example.org/{end}", **old)
        for name, end in (("group", "$1"), ("name", "$1st"))
    ]
    moved = Moved(tmp_path, things, ingress_traefik_ingress_nginx_options={"allowSnippetAnnotations": True})
    try:
        seen = {name: moved.ask(f"{name}.example.org", "/private", User_Agent="bad bot").status for name in SNIPPETS}
        assert seen == {name: status for name, (_text, status, _words) in SNIPPETS.items()}
        assert moved.ask("group.example.org", "/old/a?b=c").headers["location"] == "https://new.example.org/a?b=c"
        assert moved.ask("group.example.org", "/OLD/a").service == "web"
        assert moved.ask("name.example.org", "/old/a").headers["location"] == "https://new.example.org/"
    finally:
        moved.end()
