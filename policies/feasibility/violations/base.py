"""The types that all checks for violations share, and the pods that they look at."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Occupancy, shortlist
from policies.values.cluster import NAMESPACES
from policies.values.index import PodGroup
from policies.values.pods import Pod, PodTerm
from policies.values.workload_kinds import traits_of


@dataclass(frozen=True, slots=True, kw_only=True)
class Violation:
    """A broken constraint, and the pods whose move would help, best first.

    `constraint` names the kind of constraint. `reasons` describes the violation for each pod, by UID. `moves` is how
    many pods must move to end it; for spread over several topology keys this is a lower bound.
    """

    constraint: str
    pods: tuple[Pod, ...]
    reasons: Mapping[str, str]
    moves: int = 1


class Check(ABC):
    """Finds the violations of one kind of constraint."""

    @abstractmethod
    def find(self, occupancy: Occupancy) -> Iterator[Violation]:
        """Yield the violations among the pods on usable nodes."""

    @abstractmethod
    def applies(self, pod: Pod, occupancy: Occupancy) -> bool:
        """Return whether a pod must still move, given the moves that `occupancy` expects."""

    def wrong_nodes(self, occupancy: Occupancy) -> Iterator[RejectedNodes]:  # noqa: ARG002  # for subclasses
        """Yield the nodes that are no cure, although kube-scheduler's filters may accept them. Usually none is."""
        yield from ()


def remains(pod: Pod, occupancy: Occupancy) -> bool:
    """Return whether a pod will be on its node once the moves under way have ended.

    A pod that is only nominated for a node does not count. The expected replacement of a moving pod does.
    """
    actual = occupancy.cluster.pods.get(pod.uid)
    return actual is None or (actual.node is not None and actual.detached is None and occupancy.stays(pod))


def is_movable(pod: Pod, occupancy: Occupancy) -> bool:
    """Return whether a pod exists and remains on a usable node. Pods on other nodes are left to the drain."""
    return pod.uid in occupancy.cluster.pods and pod.node not in occupancy.view.unusable and remains(pod, occupancy)


def broken_groups(
    occupancy: Occupancy,
    terms_of: Callable[[Pod], Sequence[PodTerm]],
    is_broken: Callable[[Sequence[Pod], Occupancy], object],
) -> Iterator[PodGroup]:
    """Yield the groups of pods with equal constraints that have terms and fail a test.

    One that has passed is not tested again until a node changes, or the placement of its pods or of those that its
    terms may match. `is_broken` must depend on nothing else.
    """
    view = occupancy.view
    cluster = occupancy.cluster
    shared = occupancy.rows.memo((broken_groups, frozenset(view.left_out)), object)
    for group in view.by_constraints.groups.values():
        if not (terms := terms_of(group.example)):
            continue
        seen: list[object] | None = None
        if occupancy.is_untouched and all(term.selector and term.selector.needed() for term in terms):
            seen = [shared, *[group.epoch for term in terms for group in shortlist(term, view)]]
            if any(term.namespace_selector for term in terms):
                seen += [cluster.namespace_labels, NAMESPACES in cluster.unreadable]
            if group.notes.get(is_broken) == seen:
                continue
        if any(is_broken(pods, occupancy) for pods in occupancy.rows.in_order([group])):
            yield group
        elif seen is not None:
            group.notes[is_broken] = seen


def domain_of(pod: Pod, key: str, occupancy: Occupancy) -> str | None:
    """Return the value of a topology key on a pod's node, or None if the node lacks the label."""
    return occupancy.cluster.nodes[pod.node or ""].labels.get(key)


def by_disruption(pod: Pod) -> tuple[bool, bool, float, str]:
    """Return a sort key that puts first the pods whose move costs least: unready, then stateless, then youngest."""
    stateful = bool(pod.claims or pod.disks) or traits_of(pod.owner).ordered
    return pod.ready, stateful, -pod.created_at, pod.name
