"""Claims, which hold capacity for a pod from the time it passes the filter until it is seen bound.

Claims stand in for kube-scheduler's Reserve phase, in which extenders are not called. A planned pod claims one place:
the room that the plan reserves for it on a node. Any other pod claims its requests on every planned node that passed
the filter. Host ports need no claim, since kube-scheduler itself prevents conflicts between the pods it places. Times
are monotonic seconds.

Each replica of the extender knows only its own claims. If a scheduler calls several, two pods may get the same place,
which ends the plan.
"""

import math
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from typing import Final

from policies.plans.reservations import NO_AMOUNTS, Amounts, KindOnNode
from policies.values.pods import Pod
from policies.values.resources import Resources

# The watch shows a bind within milliseconds of its approval; a pod that takes longer is filtered again.
LIVES_FOR: Final = 5.0


@dataclass(frozen=True, slots=True, kw_only=True)
class PlacementClaim:
    """The capacity held for a pod that passed the filter but has not been seen bound yet.

    `pod` is the pod as it appeared in the filter request. For a planned pod, `place` is the reservation that it claims.
    For any other pod, `nodes` lists the nodes whose unreserved capacity it may use. `behind` means that the watch has
    not caught up with the request, so its events still describe earlier scheduling attempts.
    """

    pod: Pod
    at: float
    until: float
    behind: bool = False
    place: KindOnNode | None = None
    nodes: frozenset[str] = frozenset()

    @property
    def spots(self) -> frozenset[str]:
        """The nodes on which the claim holds capacity."""
        return self.nodes if self.place is None else frozenset({self.place.node})

    def awaits(self, pod: Pod) -> bool:
        """Return whether a planned pod is nominated to the node it claimed, which indicates a slow bind."""
        return self.place is not None and pod.nominated_node == self.place.node

    def failed(self, pod: Pod) -> bool:
        """Return whether the pod's condition or nomination changed since the request, so scheduling has failed.

        The request already includes the outcome of earlier attempts, which the watch may deliver later.
        """
        return not self.behind and self.differs(pod)

    def differs(self, pod: Pod | None) -> bool:
        """Return whether the pod's scheduling status differs from its status in the filter request.

        A missing pod (None) counts as a pod that has had no scheduling attempt.
        """
        return _outcome(pod) != _outcome(self.pod)

    def seen(self, pod: Pod) -> PlacementClaim:
        """Return the claim updated for a watch event that shows its pod still pending."""
        until = math.inf if self.awaits(pod) else self.at + LIVES_FOR
        behind = self.behind and self.differs(pod)
        return self if (until, behind) == (self.until, self.behind) else replace(self, until=until, behind=behind)

    def narrowed(self, pod: Pod) -> PlacementClaim:
        """Return the claim narrowed to the node that its pod has been nominated to."""
        return replace(self, pod=pod, nodes=self.nodes & {pod.nominated_node or ""}, behind=False)


def _outcome(pod: Pod | None) -> tuple[object, ...]:
    return ("", None, None) if pod is None else (pod.unscheduled, pod.unschedulable_since, pod.nominated_node)


def claim_place(pod: Pod, place: KindOnNode, *, now: float) -> PlacementClaim:
    return PlacementClaim(pod=pod, at=now, until=now + LIVES_FOR, place=place)


def claim_room(pod: Pod, nodes: Iterable[str], *, now: float) -> PlacementClaim:
    """Create an unplanned pod's claim on `nodes`, which passed the filter and have reservations."""
    return PlacementClaim(pod=pod, at=now, until=now + LIVES_FOR, nodes=frozenset(nodes))


@dataclass(slots=True)
class _NodeClaims:
    """The pods with a claim on one node, and their total requests."""

    pods: set[str] = field(default_factory=set)
    amounts: dict[str, int] = field(default_factory=dict)

    def add(self, requests: Resources, sign: int) -> None:
        """Add requests, or subtract them with a negative sign; runs up to 200 times per filter call."""
        amounts = self.amounts
        for name, amount in requests.amounts.items():
            amounts[name] = amounts.get(name, 0) + sign * amount


class Claims:
    """All claims, indexed by pod, node and place. Not thread-safe."""

    def __init__(self) -> None:
        self._by_pod: dict[str, PlacementClaim] = {}
        self._piles: dict[str, _NodeClaims] = {}
        self._places: Counter[KindOnNode] = Counter()

    def __len__(self) -> int:
        return len(self._by_pod)

    def of(self, uid: str) -> PlacementClaim | None:
        return self._by_pod.get(uid)

    def put(self, claim: PlacementClaim) -> None:
        """Store a claim, replacing the pod's previous one."""
        uid = claim.pod.uid
        requests = claim.pod.requests
        self.drop(uid)
        self._by_pod[uid] = claim
        if claim.place is not None:
            self._places[claim.place] += 1
        for node in claim.nodes:
            pile = self._piles.get(node)
            if pile is None:
                self._piles[node] = _NodeClaims({uid}, {**requests.amounts})
            else:
                pile.pods.add(uid)
                pile.add(requests, 1)

    def drop(self, uid: str) -> PlacementClaim | None:
        """Remove and return a pod's claim.

        Call this when the pod is bound, nominated, deleted, unschedulable or filtered again.
        """
        claim = self._by_pod.pop(uid, None)
        if claim is None:
            return None
        if claim.place is not None:
            self._places[claim.place] -= 1
        for node in claim.nodes:
            pile = self._piles[node]
            pile.pods.remove(uid)
            if pile.pods:
                pile.add(claim.pod.requests, -1)
            else:
                del self._piles[node]
        return claim

    def see(self, pod: Pod) -> None:
        """Update the claim of a still pending pod from a watch event."""
        self._by_pod[pod.uid] = self._by_pod[pod.uid].seen(pod)

    def expire(self, now: float) -> list[PlacementClaim]:
        """Remove and return the expired claims."""
        over = [uid for uid, claim in self._by_pod.items() if claim.until <= now]
        return [claim for uid in over if (claim := self.drop(uid)) is not None]

    def on(self, node: str) -> Amounts:
        """Return the resources that unplanned pods have claimed on a node."""
        pile = self._piles.get(node)
        return NO_AMOUNTS if pile is None else pile.amounts

    def own(self, uid: str, node: str) -> Amounts:
        """Return a pod's own claim on a node, which does not count against it when it is filtered again."""
        own = self._by_pod.get(uid)
        return NO_AMOUNTS if own is None or node not in own.nodes else own.pod.requests.amounts

    def taken(self, place: KindOnNode, *, beside: str = "") -> int:
        """Return how many planned pods have claimed a place, not counting the pod `beside`."""
        own = self._by_pod.get(beside)
        return self._places[place] - (own is not None and own.place == place)
