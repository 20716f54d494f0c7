# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the hosts of a running lab use while they are idle: percent of one core, by process, for the average host.

It only reads /proc, so any commit can have installed the lab. "own" are the collection's programs and its units named
plainkube-*, such as keepalived with its checks. The units of HAProxy are "proxy". The last line repeats the results
as JSON.
"""

from __future__ import annotations

import argparse
import json
import re
import subprocess
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parents[1] / path) for path in ("collections", "tools", "extensions/lab")]

from compare import ratios  # noqa: E402
from plainkube_lab.access import lab_folder  # noqa: E402

SECONDS = 120


def measure(lab: str, seconds: int) -> dict[str, Any]:
    """Return the figures of the lab with this name. Exit if a host does not answer."""
    configuration = lab_folder(lab) / "ssh_config"
    if not configuration.is_file():
        sys.exit(f"There is no lab named {lab}: {configuration} does not exist.")

    def of_host(host: str) -> Any:
        command = ["ssh", "-F", str(configuration), host, "python3", "-", str(seconds)]
        done = subprocess.run(command, input=(HERE / "idle_probe.py").read_bytes(), stdout=subprocess.PIPE, check=False)
        return sys.exit(f"Cannot measure {host}.") if done.returncode else json.loads(done.stdout)

    hosts = re.findall(r"(?m)^Host (\w\S*)$", configuration.read_text())
    with ThreadPoolExecutor(len(hosts)) as pool:
        return averaged(list(pool.map(of_host, hosts)))


def averaged(hosts: list[dict[str, float]]) -> dict[str, Any]:
    """Return the figures of the average host, with the busiest process first."""
    sums = sum(map(Counter, hosts), Counter())
    own, proxies = (sum(sums[name] for name in sums if name.startswith(kind)) for kind in ("own: ", "proxy: "))
    return {
        "percent_of_a_core": round(sums.total() / len(hosts), 2),
        "own_percent_of_that": round(100 * own / sums.total(), 1),
        "proxies_percent_of_that": round(100 * proxies / sums.total(), 1),
        "process": {name: round(value / len(hosts), 2) for name, value in sums.most_common()},
    }


def main() -> None:
    """Measure one lab."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--lab", default="lab", help="its lab_name (default: %(default)s)")
    parser.add_argument("--seconds", type=int, default=SECONDS, help="default: %(default)s")
    parser.add_argument("--earlier", type=Path, metavar="FILE", help="the output of an earlier call, to compare with")
    options = parser.parse_args()
    if options.seconds < 1:
        parser.error("--seconds must be at least 1")
    earlier = json.loads(options.earlier.read_text().splitlines()[-1]) if options.earlier else None
    figures = measure(options.lab, options.seconds)
    print(f"{ratios(figures, earlier)}\n\n{json.dumps(figures)}")


if __name__ == "__main__":
    main()
