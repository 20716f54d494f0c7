# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Comparing the hosts' clocks with each other and with that of the controller."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from .findings import Facts, Finding


def clock_faults(hosts: Mapping[str, Facts]) -> Iterator[Finding]:
    """Yield clocks that are too far from the median of all, the controller's clock included."""
    if not hosts:
        return
    clocks = {
        name: (facts["clock"]["offset_seconds"], facts["clock"]["uncertainty_seconds"]) for name, facts in hosts.items()
    }
    clocks["the controller"] = (0.0, 0.0)
    # The median was measured too, with an uncertainty of its own.
    median, vague = sorted(clocks.values())[(len(clocks) - 1) // 2]
    if len(hosts) == 1:
        # Two clocks have no majority. The host is right if a time service synchronizes it.
        ((name, facts),) = hosts.items()
        median, vague = clocks[name if facts["time_synchronized"] else "the controller"]
    allowed = {name: facts["asked"]["maximum_clock_offset_seconds"] for name, facts in hosts.items()}
    allowed["the controller"] = min(allowed.values())
    for name, (offset, uncertainty) in clocks.items():
        apart, unknown = offset - median, uncertainty + vague
        if abs(apart) - unknown > allowed[name]:
            direction = "ahead of" if apart > 0 else "behind"
            others = "the others" if len(hosts) > 1 else f"that of {next(other for other in clocks if other != name)}"
            problem = (
                f"the clock is {abs(apart):.1f} s {direction} {others} (measured to within {unknown:.1f} s), "
                f"more than the allowed {allowed[name]:g} s"
            )
            remedy = "Run a time service there and wait until timedatectl shows a synchronized clock."
            yield Finding(name, problem, remedy)


def clock_warnings(hosts: Mapping[str, Facts]) -> Iterator[Finding]:
    free_running = [
        name
        for name, facts in hosts.items()
        if facts["time_synchronized"] is False and facts["asked"]["expect_time_service"]
    ]
    if free_running:
        remedy = "Certificates and etcd leases need synchronized clocks: run systemd-timesyncd or chrony."
        yield Finding(", ".join(free_running), "no time service synchronizes the clock", remedy)


def clock_offset(sent: float, began: float, ended: float, received: float) -> dict[str, float]:
    """Return how many seconds a host's clock is ahead, and the uncertainty of this measurement.

    sent and received are times of the controller before and after a call, began and ended those of the host during the
    call (RFC 5905, section 8).
    """
    offset = ((began - sent) + (ended - received)) / 2
    uncertainty = ((received - sent) - (ended - began)) / 2
    return {"offset_seconds": round(offset, 3), "uncertainty_seconds": round(abs(uncertainty), 3)}
