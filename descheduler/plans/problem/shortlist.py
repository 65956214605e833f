"""Chooses the few nodes of a large cluster whose pods a search may move.

The other pods stay in the problem as constants, and every node remains a target. So constraints over zones hold as
they do without a shortlist: it can miss a plan, but cannot allow a wrong one.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import chain, islice, zip_longest
from typing import Final

import numpy as np

from descheduler.plans.problem.constraints import nodes_that_fit_if_empty
from policies.eviction.checks.order import WorkloadOnNode
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import without_moves
from policies.eviction.verdict.intents import PLACE_AFTER_MOVES
from policies.eviction.verdict.nodes import allowed_nodes
from policies.eviction.verdict.surge_or_evict import release_for_plan
from policies.feasibility.node_filters import RESOURCES
from policies.feasibility.occupancy import Amounts, Mask, Occupancy
from policies.feasibility.pod_filters import PREDICATES
from policies.plans.node_bound_pods import tie_of, tied_node
from policies.values.evictions import Candidate, Victim
from policies.values.plans import RULE
from policies.values.pods import Pod
from policies.values.resources import CPU
from policies.values.signals import Floats

# Up to either size, every pod may move.
_FEW_NODES: Final = 100
_FEW_PODS: Final = 1000
# The rest is arbitrary.
_LEAST_NODES: Final = 8  # and two more for each waiting pod
_MOST_KINDS: Final = 20  # of waiting pods: so many of the newest, and as many of the others
_MOST_ASKED: Final = 5000  # pods put before the safety checks while choosing; about a second
_ASIDE: Final = 4  # nodes that a waiting pod does not go to, but whose pods may make way
_TURN: Final = 60  # seconds, after which other nodes are drawn


def shortlisted_pods(
    bound: Sequence[Pod],
    pending: Sequence[Pod],
    context: EvictionContext,
    *,
    resting: Mapping[WorkloadOnNode, float],
    keep: Collection[str | None] = (),
) -> Sequence[Pod]:
    """Return those of the bound pods that a search may move, among them all on the nodes to `keep`."""
    if len(context.cluster.nodes) <= _FEW_NODES or len(bound) <= _FEW_PODS:
        return bound
    waiting = [*pending, *(pod for pod in bound if pod.deferred is not None and tie_of(pod, context.policy))]
    names = {*keep, *_Shortlist(bound, waiting, context, resting).nodes()}
    return [pod for pod in bound if pod.node in names]


class _Shortlist:
    """Arrays have a row for each resource that a waiting pod requests, and a column for each node or replica."""

    def __init__(
        self,
        bound: Sequence[Pod],
        waiting: Sequence[Pod],
        context: EvictionContext,
        resting: Mapping[WorkloadOnNode, float],
    ) -> None:
        self._waiting = waiting
        self._context = context
        self._resting = resting
        self._occupancy = occupancy = context.new_occupancy()
        self._allowed = allowed_nodes(PLACE_AFTER_MOVES, without_moves(context, occupancy))
        self._chance = np.random.default_rng(abs(int(context.now)) // _TURN)
        self._released: dict[str, bool] = {}
        self._names = [*occupancy.rows.row]
        row = occupancy.rows.row
        scores = (standing.scores.values() if (standing := context.standings.get(name)) else () for name in row)
        # A busy node may need more moves.
        self._load = np.array([max(node_scores, default=1.0) for node_scores in scores])
        self._resources = sorted({CPU}.union(*(pod.requests.amounts for pod in waiting)) - occupancy.ignored)
        self._free = np.array([occupancy.free(name) for name in self._resources])
        self._replicas = pods = [pod for pod in bound if pod.owner is not None and pod.node in row]
        self._rows = np.array([row[pod.node or ""] for pod in pods], np.intp)
        self._sizes = np.array([[pod.requests[name] for pod in pods] for name in self._resources], np.int64)
        self._priorities = np.array([pod.priority for pod in pods], np.int64)
        most = self._free[:, self._allowed(None)].max(axis=1, initial=0, keepdims=True)
        self._may_fit_elsewhere = (self._sizes <= most).all(axis=0)

    def nodes(self) -> Iterator[str]:
        """Yield nodes for each kind of waiting pod in turn, and then the roomiest, where a move may need a second."""
        wanted = _LEAST_NODES + 2 * min(len(self._waiting), self._context.policy.plan.max_disruptions)
        yield from islice(_in_turn(map(self._nodes_for, self._kinds())), wanted)
        room = (self._free / self._free.max(axis=1, initial=1, keepdims=True)).sum(axis=0)
        roomiest = (self._names[row] for row in np.lexsort((-room, ~self._allowed(None))))
        yield from islice(filter(self._context.view.pods_on.get, roomiest), _ASIDE)

    def _kinds(self) -> list[Pod]:
        kinds: dict[object, Pod] = {}
        for pod in sorted(self._waiting, key=lambda pod: -pod.created_at):
            alone = pod.claims or pod.owner is None or tie_of(pod, self._context.policy)
            kinds.setdefault(pod.uid if alone else (pod.owner, pod.requests), pod)
        pods = [*kinds.values()]
        older = pods[_MOST_KINDS:]
        drawn = (older[at] for at in self._chance.permutation(len(older))[:_MOST_KINDS])
        return sorted((*pods[:_MOST_KINDS], *drawn), key=lambda pod: -pod.priority)

    def _nodes_for(self, pod: Pod) -> Iterator[str]:
        """Yield by turns a node that needs the fewest moves and a random one, if enough of its pods may leave."""
        if tie_of(pod, self._context.policy):
            yield tied_node(pod)
            return
        rows = np.flatnonzero(nodes_that_fit_if_empty(pod, self._occupancy) & self._allowed(pod))
        barred = nodes_barred_to(pod, self._occupancy)
        if len(rows) and barred[rows].all():
            yield from islice(self._nodes_of_opponents(pod), _ASIDE)
        needs = np.array([[pod.requests[name]] for name in self._resources], np.int64)
        # A gang's members wait although some of them fit, so go by what a node lacks for one more.
        fitting = np.where(needs > 0, self._free // needs.clip(1), len(self._waiting)).min(axis=0).clip(0)
        count = np.where(barred, 1, np.minimum(fitting + 1, len(self._waiting)))
        lacking = np.where(needs > 0, needs * count - self._free, 0).clip(0)
        ranked = np.lexsort(
            ((lacking / needs.clip(1)).max(axis=0), self._load, self._fewest_moves(pod, lacking), barred)
        )
        for row in _in_turn((ranked[np.isin(ranked, rows)].tolist(), self._chance.permutation(rows).tolist())):
            if len(self._released) >= _MOST_ASKED or self._can_free(row, lacking[:, row]):
                yield self._names[row]

    def _nodes_of_opponents(self, pod: Pod) -> Iterator[str]:
        """Anti-affinity over a zone keeps a pod off other nodes than the opponent's."""
        crowd = self._occupancy.crowd
        opposing = (group.pods for group in crowd.opposing(pod))
        groups = chain(map(crowd.matching, pod.constraints.anti_affinity), opposing)
        return (other.node for group in groups for other in group if other.node)

    def _fewest_moves(self, pod: Pod, lacking: Amounts) -> Floats:
        """Estimate each node's moves by its largest pod that has somewhere to go, or that `pod` outranks."""
        useful = self._may_fit_elsewhere | (self._priorities < pod.priority)
        largest = np.zeros_like(lacking)
        for most, sizes in zip(largest, self._sizes, strict=True):
            np.maximum.at(most, self._rows[useful], sizes[useful])
        moves = np.where((lacking > 0) & (largest == 0), np.inf, np.ceil(lacking / largest.clip(1)))
        return np.asarray(moves.max(axis=0))

    def _can_free(self, row: int, lacking: Amounts) -> bool:
        for at in np.flatnonzero(self._rows == row):
            if self._sizes[lacking > 0, at].any() and self._may_leave(self._replicas[at]):
                lacking = lacking - self._sizes[:, at]
        return bool((lacking <= 0).all())

    def _may_leave(self, pod: Pod) -> bool:
        if pod.uid not in self._released:
            candidate = Candidate(pod=pod, node=pod.node or "", rule=RULE, reason="")
            answer = release_for_plan(candidate, self._context, resting=self._resting)
            self._released[pod.uid] = isinstance(answer, Victim)
        return self._released[pod.uid]


def nodes_barred_to(pod: Pod, occupancy: Occupancy) -> Mask:
    """Return the nodes on which a pod lacks more than room."""
    barred = occupancy.rows.named(())
    for predicate in PREDICATES:
        if predicate is not RESOURCES:
            for closure in predicate.closures(pod, occupancy):
                barred |= closure.rows
    return barred


def _in_turn[Value](sources: Iterable[Iterable[Value]]) -> Iterator[Value]:
    """Yield the next value of each source in turn, without repeats."""
    seen = set[Value]()
    for value in chain.from_iterable(zip_longest(*sources)):
        if value is not None and value not in seen:
            seen.add(value)
            yield value
