# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fixtures and settings shared by several test levels."""

from __future__ import annotations

import os
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from hypothesis import HealthCheck, configuration, settings
from hypothesis.internal.conjecture import providers

# Tests read which tasks ran, and on which hosts. Those of the quiet output select it themselves.
os.environ["ANSIBLE_STDOUT_CALLBACK"] = "ansible.builtin.default"
# Otherwise a failed assertion in these helpers shows no values.
pytest.register_assert_rewrite(
    "drift", "ingress_cases", "life", "life_steps", "nginx_corrections", "procedures", "updates"
)

configuration.set_hypothesis_home_dir(Path(__file__).resolve().parents[1] / ".cache" / "hypothesis")
# Every machine tries the same cases, whatever earlier runs found and however busy it is. make fuzz tries new ones.
settings.register_profile(
    "plainkube", derandomize=True, database=None, deadline=None, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("plainkube")
# Hypothesis also draws from the constants of all imported source files, and has no setting against it. The cases would
# depend on the path of the checkout, on the tests that ran before, and on changes of unrelated code.
pytest.MonkeyPatch().setattr(providers, "_get_local_constants", providers.Constants)


def pytest_configure(config: pytest.Config) -> None:
    """Let a seed on the command line take effect, which derandomize would override."""
    if config.getoption("hypothesis_seed", None) is not None:
        settings.register_profile("seeded", settings.get_profile("plainkube"), derandomize=False)
        settings.load_profile("seeded")


def pytest_collection_modifyitems(items: list[pytest.Function]) -> None:
    """Multiply the number of generated cases by PLAINKUBE_TIMES, also for tests that set their own number."""
    times = int(os.environ.get("PLAINKUBE_TIMES") or 1)
    for test in {getattr(item.function, "__func__", item.function) for item in items}:
        if own := getattr(test, "_hypothesis_internal_use_settings", None):
            test._hypothesis_internal_use_settings = settings(
                own,
                max_examples=own.max_examples * times,
                suppress_health_check=[*own.suppress_health_check, HealthCheck.too_slow],
            )


@pytest.fixture(scope="module", autouse=True)
def claim_file(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """Keep playbooks that run on this machine in different test files from stopping each other."""
    path = tmp_path_factory.mktemp("claim") / "run.json"
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PLAINKUBE_CLAIM_FILE", str(path))
        yield path


@pytest.fixture(scope="module")
def with_helm(tmp_path_factory):
    """Put Helm on the path."""
    from api_servers import helm_directory

    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", helm_directory(tmp_path_factory.mktemp("helm")), prepend=os.pathsep)
        yield


class WebServer:
    """Serves files on loopback, records requests, and can cut a response short."""

    def __init__(self) -> None:
        self.files: dict[str, bytes] = {}
        self.break_off: dict[str, int] = {}  # path -> number of upcoming responses to cut off halfway
        self.hold: dict[str, threading.Event] = {}  # path -> event that releases the second half of the response
        self.asked: list[str] = []
        self.ranges = True
        outer = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                outer.asked.append(self.path)
                content = outer.files.get(self.path)
                if content is None:
                    self.send_error(404)
                    return
                start = 0
                if outer.ranges and self.headers.get("Range"):
                    start = int(self.headers["Range"].split("=")[1].rstrip("-"))
                self.send_response(206 if start else 200)
                body = content[start:]
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                if outer.break_off.get(self.path, 0) > 0:
                    outer.break_off[self.path] -= 1
                    body = body[: len(body) // 2]
                half = len(body) // 2
                self.wfile.write(body[:half])
                if self.path in outer.hold:
                    self.wfile.flush()
                    outer.hold[self.path].wait(60)
                self.wfile.write(body[half:])

            def do_HEAD(self) -> None:
                known = self.path in outer.files
                self.send_response(200 if known else 404)
                self.end_headers()

            def log_message(self, *_arguments: object) -> None:
                """Keep the tests' output clean."""

        self._server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self._server.server_port}"
        self._thread = threading.Thread(target=self._server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True)
        self._thread.start()

    def close(self) -> None:
        self._server.shutdown()
        self._server.server_close()


@pytest.fixture
def web() -> Iterator[WebServer]:
    """A web server on loopback."""
    server = WebServer()
    yield server
    server.close()
