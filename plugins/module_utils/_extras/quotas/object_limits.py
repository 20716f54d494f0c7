# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The limits on the number and size of a tenant's objects, which keep it from filling etcd. Pure functions."""

from __future__ import annotations

from collections.abc import Mapping

from ..._access.confinement import policy
from ..._kubernetes.quantities import parse_quantity

# Label of a namespace that has these limits.
LIMITED_LABEL = "plainkube.io/objects-limited"
# No document can use this name.
QUOTA_NAME = "tenant.objects"
# For each namespace: all that the roles of deployers, edit and admin may create, and what controllers create for it.
# The numbers leave room for ten old revisions of each workload.
COUNTS = {
    "count/configmaps": 100,
    "count/secrets": 200,
    "count/pods": 200,
    "count/deployments.apps": 40,
    "count/replicasets.apps": 450,
    "count/statefulsets.apps": 15,
    "count/daemonsets.apps": 5,
    "count/controllerrevisions.apps": 220,
    "count/replicationcontrollers": 5,
    "count/cronjobs.batch": 25,
    "count/jobs.batch": 150,
    "count/horizontalpodautoscalers.autoscaling": 40,
    "count/poddisruptionbudgets.policy": 60,
    "count/services": 50,
    "count/endpoints": 50,
    "count/endpointslices.discovery.k8s.io": 150,
    "count/ingresses.networking.k8s.io": 50,
    "count/networkpolicies.networking.k8s.io": 75,
    "count/httproutes.gateway.networking.k8s.io": 50,
    "count/grpcroutes.gateway.networking.k8s.io": 20,
    "count/persistentvolumeclaims": 50,
    "count/resourceclaims.resource.k8s.io": 50,
    "count/resourceclaimtemplates.resource.k8s.io": 20,
    "count/serviceaccounts": 50,
    "count/roles.rbac.authorization.k8s.io": 30,
    "count/rolebindings.rbac.authorization.k8s.io": 50,
    "count/leases.coordination.k8s.io": 30,
    # All tenants share these.
    "services.nodeports": 30,
    "services.loadbalancers": 5,
}
# A tenant with more namespaces shares the numbers of so many among them.
FULL_SHARES = 5
FEWEST = 3
# Only etcd limits the size of these.
LARGE = ("count/configmaps", "count/secrets")
MOST_BYTES = 128 * 1024
# Quotas cannot count events.
MOST_EVENT_BYTES = 16 * 1024


def count_name(resource: str) -> str:
    """Return the name that COUNTS has for a resource of quotas."""
    return f"count/{resource}" if f"count/{resource}" in COUNTS else resource


def group_and_plural(resource: str) -> tuple[str, str]:
    """Return the API group and the plural in a name like count/jobs.batch."""
    plural, _dot, group = resource.partition("/")[2].partition(".")
    return group, plural


def counts(namespaces: int, of_profile: Mapping[str, str], of_entry: Mapping[str, int]) -> dict[str, int]:
    """Return the limits of one of a tenant's namespaces. of_profile: what its quotas for all pods limit already."""
    parts = -(-namespaces // FULL_SHARES)
    # A quota on pods does not count those that have ended.
    limited = {count_name(name) for name in of_profile if name != "pods"}
    found = {name: max(number // parts, FEWEST) for name, number in COUNTS.items() if name not in limited}
    if "pods" in of_profile and "count/pods" in found:
        found["count/pods"] = max(found["count/pods"], 2 * int(parse_quantity(of_profile["pods"])))
    return {**found, **of_entry}


def _small_kinds() -> dict[str, list[str]]:
    found = {"": ["events", "pods/ephemeralcontainers"], "events.k8s.io": ["events"]}
    # Only Kubernetes writes Endpoints, which grow with the number of pods.
    small = (name for name in COUNTS if "/" in name and name not in (*LARGE, "count/endpoints"))
    for group, plural in map(group_and_plural, small):
        found.setdefault(group, []).append(plural)
    return found


def _at_most(most: int) -> str:
    """Return the condition on the size of an object as text. One that is too large already may stay so."""
    new, old = (f"size(bytes('%s'.format([{name}])))" for name in ("object", "oldObject"))
    return f"{new} <= {most} || oldObject != null && {new} <= {old}"


SIZE_POLICY = policy(
    "plainkube-tenant-sizes",
    [{"key": LIMITED_LABEL, "operator": "Exists"}],
    _small_kinds(),
    {
        f"A tenant's object cannot be larger than {MOST_BYTES // 1024} KiB. Put data into a ConfigMap or a Secret.": (
            _at_most(MOST_BYTES)
        ),
        f"A tenant's event cannot be larger than {MOST_EVENT_BYTES // 1024} KiB.": (
            f"request.resource.resource != 'events' || {_at_most(MOST_EVENT_BYTES)}"
        ),
    },
)
