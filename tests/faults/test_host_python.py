# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The code of hosts passes its unit tests on a real Python 3.9. This needs no lab."""

import subprocess
from importlib.metadata import version

from faults_lab import CHECKOUT
from other_pythons import environment_of, install

UTILS = "tests/unit/plugins/module_utils"
TESTS = [UTILS, "tests/unit/plugins/modules", "tests/unit/roles"]
# These import code of the controller, or render templates.
OF_CONTROLLER = [
    *(f"{UTILS}/{name}" for name in ("_contract", "_extras/audit", "_extras/ingress_audit", "_record")),
    *(f"{UTILS}/_artifacts/test_{name}.py" for name in ("catalogue", "new_host", "versions")),
    *(f"{UTILS}/_base/test_{name}.py" for name in ("pem", "served")),
    *(f"{UTILS}/_host/test_{name}.py" for name in ("certificate_metrics", "guard", "run_lock")),
    f"{UTILS}/_components/test_hooks.py",
    f"{UTILS}/_reset/test_places.py",
    f"{UTILS}/_explain/test_service_paths.py",
    f"{UTILS}/_kubernetes/test_selectors.py",
    "tests/unit/plugins/modules/test_explaining_modules.py",
    "tests/unit/roles/test_*_role.py",
    "tests/unit/roles/test_*_inputs.py",
]


def test_the_code_of_hosts_passes_on_the_oldest_python(tmp_path):
    needed = ["hypothesis", "jinja2", "jmespath", "jsonschema", "kubernetes", "cryptography", "pytest-xdist"]
    programs = environment_of("3.9", tmp_path, *needed)
    # Hosts get the module_utils of the controller's ansible-core, whose other parts need a newer Python.
    install(
        programs, "--no-deps", "--no-compile", "--ignore-requires-python", f"ansible-core=={version('ansible-core')}"
    )
    ignored = [f"--ignore-glob={pattern}" for pattern in OF_CONTROLLER]
    command = [programs / "pytest", "--quiet", "--numprocesses=logical", "-o", "filterwarnings=", *ignored, *TESTS]
    assert subprocess.run(command, cwd=CHECKOUT, check=False).returncode == 0
