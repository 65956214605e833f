"""Lists all violations in a snapshot."""

from collections.abc import Iterable
from typing import Final

from policies.feasibility.occupancy import Occupancy
from policies.feasibility.violations.affinity import AffinityCheck
from policies.feasibility.violations.anti_affinity import AntiAffinityCheck
from policies.feasibility.violations.base import Check, Violation
from policies.feasibility.violations.of_nodes import NodeAffinityCheck, TaintCheck
from policies.feasibility.violations.spread import SpreadCheck
from policies.values.cluster import Cluster
from policies.values.index import ClusterIndex

DEFAULT_CHECKS: Final[tuple[Check, ...]] = (
    TaintCheck(),
    NodeAffinityCheck(),
    AntiAffinityCheck(),
    AffinityCheck(),
    SpreadCheck(),
)


def list_violations(cluster: Cluster, checks: Iterable[Check] = DEFAULT_CHECKS) -> list[Violation]:
    """Return the violations of hard constraints on usable nodes, whether or not a policy would let their pods move."""
    occupancy = Occupancy(ClusterIndex(cluster, ()))
    return [violation for check in checks for violation in check.find(occupancy)]
