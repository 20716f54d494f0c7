# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Virtual environments of other Pythons than the checkout's."""

import os
import shutil
import subprocess


def environment_of(version, folder, *packages):
    """Create an environment of python<version> from the path, or of the system's Python. Return its bin folder."""
    python = shutil.which(f"python{version}") if version else "/usr/bin/python3"
    assert python, f"this test needs python{version} on the path"
    # The variable lets a shim of pyenv start a version that the checkout does not name.
    subprocess.run([python, "-m", "venv", folder], env={**os.environ, "PYENV_VERSION": version}, check=True)
    install(folder / "bin", *packages)
    return folder / "bin"


def install(programs, *words):
    subprocess.run([programs / "pip", "install", "--quiet", "--disable-pip-version-check", *words], check=True)
