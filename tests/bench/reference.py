# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""make reference: how the files and objects of each host of each sample inventory differ from those of a commit.

A changed file restarts what reads it. So a change that only reorders code must show no difference.
"""

from __future__ import annotations

import argparse
import subprocess
import sys
import tempfile
from pathlib import Path

import compare


def save(checkout: Path, folder: Path) -> None:
    """Render the templates of a checkout with its own code."""
    sys.path.insert(0, str(checkout / "tests/repo"))
    from ansible.plugins.loader import init_plugin_loader

    init_plugin_loader([str(checkout / "collections")])
    from template_variables import computed_once, rendered_with, variables_of

    for inventory in (path.parent.name for path in checkout.glob("inventories/*/hosts.yml")):
        for template in checkout.glob("roles/*/templates/**/*.j2"):
            role, _templates, *path = template.relative_to(checkout / "roles").parts
            for host, variables in variables_of(role, inventory).items():
                file = folder.joinpath(inventory, host, role, *path)
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_text(rendered_with(template, {**variables, **computed_once(inventory)}))


def main() -> int:
    """Print the differences, and return 1 if there are any."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    compare.add_option(parser)
    parser.add_argument("--save", type=Path, metavar="DIRECTORY", help="only render the current directory's checkout")
    options = parser.parse_args()
    if options.save:
        save(Path.cwd(), options.save)
        return 0
    with compare.checkouts(options.compare) as checkouts, tempfile.TemporaryDirectory() as folder:
        for name, checkout in zip(("this", "other"), checkouts, strict=True):
            # The state directory depends on HOME.
            environment = compare.environment(checkout) | {"HOME": folder}
            command = [sys.executable, __file__, "--save", f"{folder}/{name}"]
            subprocess.run(command, cwd=checkout, env=environment, check=True)
        print(f"{sum(path.is_file() for path in Path(folder, 'this').rglob('*'))} files rendered", flush=True)
        return subprocess.run(["diff", "-ruN", "other", "this"], cwd=folder, check=False).returncode


if __name__ == "__main__":
    sys.exit(main())
