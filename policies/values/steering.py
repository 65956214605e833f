"""The marks that the steering webhook puts on a replacement, and what it asks of the scheduler."""

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

STEERED_TO: Final = "bayplan.dev/steered-to"
"""On a replacement in the layout `webhook`: the node that Bayplan chose."""
REPLACES: Final = "bayplan.dev/replaces"
"""On a replacement in the layout `webhook`: the pod that it replaces."""
MOVED_BECAUSE: Final = "bayplan.dev/moved-because"
"""On a replacement in the layout `webhook`: the reason for the move."""
GATE: Final = "bayplan.dev/steering"
"""A scheduling gate on a replacement, until its node is nominated. In a rollback, it is on the pod that must go."""
ROLLS_BACK: Final = "bayplan.dev/rolls-back"
"""On a gated pod that a rollback is about to delete: the UID of the pod that is re-attached."""
CONFIGURATION: Final = "zzz-bayplan-steering"  # the API server calls mutating webhooks in the order of these names
PROBE_EVENT: Final = "bayplan-steering-probe"
PROBE_ANSWERED: Final = "bayplan.dev/probe-answered"
"""A label by which the webhook answers Bayplan's dry run."""
NOMINATED_WITHIN: Final = 3.0  # seconds; a gated pod that has waited longer goes with its preference alone
MOST_PREFERRED: Final = 10  # nodes; each is a term that stays in the pod
_HEAVIEST: Final = 100
_MOST_COPIES: Final = 10
_OUTWEIGHS: Final = 4


class NodeTerm(NamedTuple):
    """A term of preferred node affinity: for one node, or with `against` for all others."""

    weight: int
    node: str
    against: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Avoidance:
    """The `nodes` that a service's new pods avoid, the busiest first.

    The other nodes have `places` for so many pods of one revision. By revision, `taken` counts the pods that hold one,
    among those created before the second `counted_at`.
    """

    nodes: Sequence[str]
    places: int
    taken: Mapping[str, int]
    counted_at: int

    def free_places(self, revision: str) -> int:
        """Return for how many pods of a revision the avoidance holds, from `counted_at` on."""
        return self.places - self.taken.get(revision, 0)


@dataclass(frozen=True, slots=True, kw_only=True)
class Preference:
    """Where a replacement should go: to `node`, or else to one of `alternatives`, or else anywhere but `avoided`.

    A `gated` pod also waits until it has been nominated for `node`. It `replaces` a pod, for a `cause`.
    """

    node: str
    alternatives: tuple[str, ...] = ()
    avoided: str | None = None
    gated: bool = False
    replaces: str = ""
    cause: str = ""

    def terms(self, *, beside: int) -> list[NodeTerm]:
        """Return the terms to add to a pod whose own terms weigh `beside` in total.

        kube-scheduler scales the best sum of weights to 100, so light terms decide once the heavy one matches no node.
        The owner's terms would dilute ours, which is therefore repeated. They were weighed when the node was chosen.
        """
        copies = min(_MOST_COPIES, 1 + math.ceil(_OUTWEIGHS * beside / _HEAVIEST))
        terms = [NodeTerm(_HEAVIEST, self.node)] * copies
        terms += [NodeTerm(_HEAVIEST * copies // _MOST_COPIES, name) for name in self.alternatives]
        return terms if self.avoided is None else [*terms, NodeTerm(copies, self.avoided, against=True)]
