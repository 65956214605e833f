"""Compares one moment with and without Bayplan's moves. One side is measured, and the other is estimated from it.

All moves are undone together, or while observing made together, so several that relieve one node count once.

In doubt, the estimate is low. Overload and misses on the nodes that the moves made busier are subtracted. An overload
has ended only if it is over 92% on one side and at most 88% on the other. While observing, a full node is taken to
need 110%.

A pod that is newer than a move may be on the source only because the move has made room there. Its gain therefore only
makes up for its service's misses on the destination.
"""

import math
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator
from functools import cached_property
from typing import Final, NamedTuple

from policies.buoyancy.expected_overload import SMALL_SHARE
from policies.buoyancy.saturation import amount, capacity, capacity_ratio
from policies.scope import service_of, workload_of
from policies.totals.following import Readings, present_use
from policies.values.gains import HOT, FollowedMove, Miss
from policies.values.pods import Pod, belongs_to_node
from policies.values.resources import CPU, MEMORY
from policies.values.tolerances import MARGIN, SHARED_UP_TO

_FULL: Final = 0.98  # from here on, use no longer shows how much CPU is wanted
_NEAR_LIMIT: Final = 0.1  # of a node; a learned limit may be this much too high, so it excuses no measured miss there


class _Difference(NamedTuple):
    """A node's overload or one pod's miss that the `moves` have ended (`sign` 1) or caused (-1).

    `sign` is 0 if it has ended, but nothing tells how long it would have lasted. It is `partial` while other pods
    of the service still miss. It is `doubtful` if the pod may be on its node only because of the moves.
    """

    subject: str
    namespace: str
    sign: int
    moves: list[FollowedMove]
    partial: bool = False
    doubtful: bool = False


class Comparison:
    """The load of the nodes that moves have touched, on both sides. A load that is not known is NaN on both.

    `moves` come oldest first.
    """

    def __init__(self, moves: Iterable[FollowedMove], readings: Readings, *, observed: bool) -> None:
        self._readings = readings
        self._observed = observed
        self._moved: dict[str, FollowedMove] = {}
        self._touching = defaultdict[str, list[FollowedMove]](list)
        self._shift = defaultdict[tuple[str, str], float](float)  # what the moves add, by node and resource
        self._unsettled: set[str] = set()
        under_way_since = readings.cluster.now - readings.policy.eviction.landing_timeout
        moves = [*moves]
        # Until the signals show a real move, its gain would pass for one that is still to be had.
        relieved = {move.source for move in moves if observed and not (move.observed or move.pod)}
        for move in (move for move in moves if move.observed == observed and move.source not in relieved):
            if readings.running(move.pod) and {move.source, move.destination} <= readings.cluster.nodes.keys():
                if not (observed and self._is_needless(move)):
                    self._add(move)
            elif not (move.pod or observed) and move.measured_at > under_way_since:
                self._unsettled.add(move.destination)  # such as by a later step of a plan

    def overloads(self) -> Iterator[_Difference]:
        """Yield the nodes that are overloaded on one side only, under the namespace of their largest moved pod."""
        for node, moves in self._touching.items():
            left = [move for move in moves if move.source == node]
            came = [move for move in moves if move.source != node]
            # Noise alone would now and then lift a busy node over the limit.
            margin = MARGIN if any(move.was_overloaded for move in left) else SMALL_SHARE
            without = self._excess(self._without, node)
            with_moves = self._excess(self._with, node)
            if left and without > margin and with_moves <= -MARGIN and node not in self._unsettled:
                if not (self._observed and any(map(self._may_be_refused, left))):
                    yield _Difference(node, self._namespace_of(left), 1, left)
            elif came and self._is_newly_overloaded(node):
                yield _Difference(node, self._namespace_of(came), -1, came)

    def misses(self) -> Iterator[_Difference]:
        """Yield, under its service's name, each pod that misses its objective on one side only."""
        found = [*_without_doubtful([*self._changed_misses()])]
        pods = self._readings.cluster.pods
        missing = (pods[uid] for uid, slack in self._readings.slack.items() if slack < 0 and uid in pods)
        left = Counter(workload_of(pod) for pod in missing if _stays(pod))
        if self._observed:
            left.subtract(difference.subject for difference in found if difference.sign >= 0)
        yield from (difference._replace(partial=left[difference.subject] > 0) for difference in found)

    def _changed_misses(self) -> Iterator[_Difference]:
        for node, touching in self._touching.items():
            for pod in self._readings.pods_on.get(node, ()):
                if (slack := self._readings.slack.get(pod.uid)) is None or not _stays(pod):
                    continue
                service = workload_of(pod)
                own = self._moved.get(pod.uid)
                source, destination = (own.source, own.destination) if own else (node, node)
                if (slack < 0) != self._observed:
                    is_excused = not own and all(self._may_follow_drain(pod, move) for move in touching)
                    if self._is_harmed(service, source, destination) and not is_excused:
                        yield _Difference(service, pod.namespace, -1, touching)
                    continue
                moves = [move for move in self._touching[source] if move.source == source and service in move.misses]
                later = [move for move in moves if own or pod.created_at <= move.at]
                if moves := later or moves:
                    miss = moves[-1].misses[service]
                    if self._is_cured(service, miss, source, destination):
                        yield _Difference(service, pod.namespace, 1 if miss.resource else 0, moves, doubtful=not later)

    def _may_follow_drain(self, pod: Pod, move: FollowedMove) -> bool:
        """Return whether a pod is newer than a move whose source has lost all its pods since, as in an unseen drain."""
        residents = self._readings.pods_on.get(move.source, ())
        drainable = (other for other in residents if not belongs_to_node(other))
        return all(other.created_at > move.at for other in (pod, *drainable))

    def _namespace_of(self, moves: Iterable[FollowedMove]) -> str:
        largest = max(moves, key=lambda move: sum(use.pod for use in move.use.values()))
        return self._readings.cluster.pods[largest.pod].namespace

    def _excess(self, load: Callable[[str, str], float], node: str) -> float:
        excesses = (load(node, name) - limit for name, limit in self._readings.limits.items())
        return max(filter(math.isfinite, excesses), default=math.nan)

    def _is_newly_overloaded(self, node: str) -> bool:
        return self._excess(self._without, node) <= 0 < self._excess(self._with, node)

    def _is_needless(self, move: FollowedMove) -> bool:
        """Return whether earlier observed moves would have taken the pod, or relieved the source, which stays busy."""
        node = move.source
        if move.pod in self._moved:
            return True
        if all(move.source != node for move in self._touching.get(node, ())) or self._excess(self._with, node) > 0:
            return False
        staying = self._staying_on(node)
        return all(self._is_cured(name, miss, node, node) for name, miss in move.misses.items() if name in staying)

    def _may_be_refused(self, move: FollowedMove) -> bool:
        """Return whether an observed move, on top of earlier ones, leaves its destination over a service's limit.

        It was judged without them. Enforcing would have seen them, and might have found no other node.
        """
        node = move.destination
        came = [move.pod for move in self._touching[node] if move.destination == node]
        if move.pod in came[: 1 + self._is_newly_overloaded(node)]:  # that overload is subtracted, and pays for one
            return False
        services = self._staying_on(node) | {self._service_of(self._readings.cluster.pods[uid]) for uid in came}
        return self._with(node, CPU) > self._readings.tolerances.node_limit(services)

    def _staying_on(self, node: str) -> set[str]:
        return {self._service_of(pod) for pod in self._readings.pods_on.get(node, ()) if pod.uid not in self._moved}

    def _service_of(self, pod: Pod) -> str:
        return service_of(pod, self._readings.tolerances)

    def _add(self, move: FollowedMove) -> None:
        self._moved[move.pod] = move
        nodes = self._readings.cluster.nodes
        host = move.source if self._observed else move.destination
        for node, sign in ((move.source, -1), (move.destination, 1)):
            self._touching[node].append(move)
            for name, use in move.use.items():
                known = math.isfinite(self._measured(move.source, name) + self._measured(move.destination, name))
                share = present_use(use, self._measured(host, name)) if known else math.nan
                ratio = capacity_ratio(nodes[host].allocatable, nodes[node].allocatable, name)
                self._shift[node, name] += sign * share * ratio

    def _measured(self, node: str, resource: str) -> float:
        use = self._readings.use.get(resource)
        return math.nan if use is None else use.nodes.get(node, math.nan)

    def _with(self, node: str, resource: str) -> float:
        load = self._measured(node, resource)
        shift = self._shift[node, resource]
        if not self._observed:
            return math.nan if math.isnan(shift) else load
        # The pods that wait on a full node would take part of what is freed.
        return (max(load, 1.0 + SMALL_SHARE) if resource == CPU and load >= _FULL and shift < 0 else load) + shift

    def _without(self, node: str, resource: str) -> float:
        load = self._measured(node, resource)
        shift = self._shift[node, resource]
        if self._observed:
            return math.nan if math.isnan(shift) else load
        return load - shift - (min(-shift, self._refilled(node, resource)) if shift < 0 else 0.0)

    def _refilled(self, node: str, resource: str) -> float:
        """Return the share of a node that new pods have requested in the moved ones' place, and so only with them."""
        cluster = self._readings.cluster
        left = [move for move in self._touching[node] if move.source == node]
        since = min(move.at for move in left)
        new = (pod for pod in self._readings.pods_on.get(node, ()) if (pod.bound_at or pod.created_at) > since)
        taken = _requested((pod for pod in new if pod.uid not in self._moved), resource)
        freed = _requested((cluster.pods[move.pod] for move in left), resource)
        return min(taken, freed) / capacity(cluster.nodes[node].allocatable, resource) if taken else 0.0

    def _tolerated(self, service: str, resource: str) -> float:
        return self._readings.tolerances.own_limit(service) if resource == CPU else math.inf

    def _is_cured(self, service: str, miss: Miss, source: str, destination: str) -> bool:
        if not miss.resource:  # only a real move can show it
            return not self._observed
        without = self._without(source, miss.resource)
        with_moves = self._with(destination, miss.resource)
        limit = self._tolerated(service, miss.resource)
        misses_from = min(miss.load - MARGIN, limit + MARGIN)
        if not with_moves < misses_from <= without:
            return False
        if not self._observed:
            return True
        proven = (self._measured(node, miss.resource) + MARGIN for node in self._well_on[service])
        return with_moves <= limit - MARGIN < math.inf or any(with_moves <= load for load in proven)

    def _is_harmed(self, service: str, source: str, destination: str) -> bool:
        """Return whether the added load explains a miss or, while observing, would bring one about."""
        doubt, if_unknown = (MARGIN, HOT) if self._observed else (_NEAR_LIMIT, SHARED_UP_TO)
        for name in self._readings.use.keys() - {MEMORY}:
            without = self._without(source, name)
            with_moves = self._with(destination, name)
            limit = self._tolerated(service, name)
            misses_from = limit - doubt if math.isfinite(limit) else if_unknown
            if without <= min(limit + MARGIN, with_moves - MARGIN) and with_moves > misses_from:
                return True
        return False

    @cached_property
    def _well_on(self) -> defaultdict[str, set[str]]:
        found = defaultdict[str, set[str]](set)
        for uid, slack in self._readings.slack.items():
            if slack >= 0 and (pod := self._readings.running(uid)) and pod.node:
                found[workload_of(pod)].add(pod.node)
        return found


def _without_doubtful(differences: list[_Difference]) -> Iterator[_Difference]:
    """Leave out doubtful gains, except those that make up for harm to their service."""
    harm = Counter(difference.subject for difference in differences if difference.sign < 0)
    for difference in differences:
        harm[difference.subject] -= difference.doubtful
        if not difference.doubtful or harm[difference.subject] >= 0:
            yield difference


def _requested(pods: Iterable[Pod], resource: str) -> float:
    return sum(amount(pod.requests, resource) for pod in pods)


def _stays(pod: Pod) -> bool:
    return not pod.terminating and pod.detached is None
