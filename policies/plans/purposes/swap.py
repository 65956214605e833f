"""The purpose of plans in which two pods trade places, and the check that the swap still pays.

A swap does not begin if its measurements are stale, the overloaded node has lost a pod, or the other node has gained
one. Its gain is not recomputed. Once begun, it goes on unless the verdict refuses the other step. A first surge that is
still open is then undone.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.forecast import awaiting_replacement
from policies.eviction.swaps import Swap
from policies.eviction.verdict import intents
from policies.model.policy import Policy, swapping_rules
from policies.plans.pod_counts import tallies
from policies.plans.purposes.base import PlanPurpose
from policies.values.cluster import Cluster
from policies.values.evictions import Candidate, Refusal, Scope
from policies.values.formatting import format_duration
from policies.values.plans import SWAP, Plan, PlanEntry
from policies.values.pods import Pod

SWAP_GAIN: Final = "swap-gain"
"""Swapping the two pods would no longer help.

What to do: No action is needed.
"""


class SwapPods(PlanPurpose):
    """Swaps two pods for a rule. The moves are that rule's, under the limits of single evictions.

    `swaps` are alternatives, of which a plan carries out one. `found_in` is the state that their gain was computed for.
    """

    name = SWAP
    intent = intents.SWAP
    rank = 0
    expires = True
    overtaken_by = frozenset({SWAP_GAIN})
    switch_off = "swaps: false in the rule expectedOverload"

    def __init__(self, swaps: Sequence[Swap] = (), found_in: Cluster | None = None) -> None:
        self._swaps = {uid: swap for swap in swaps for uid in swap.targets}
        self._found_at = 0.0 if found_in is None else found_in.now
        self._measured_pods = {node: set[str]() for swap in swaps for node in swap.targets.values()}
        if found_in is not None:
            for pod in found_in.pods.values():
                if pod.node in self._measured_pods and _is_running(pod):
                    self._measured_pods[pod.node].add(pod.uid)

    def swap_of(self, uid: str) -> Swap:
        """Return the swap that a pod takes part in."""
        return self._swaps[uid]

    def is_indivisible(self, plan: Plan) -> bool:  # noqa: ARG002
        """Return True."""
        return True

    def is_enabled(self, policy: Policy) -> bool:
        """Return whether a rule may swap pods."""
        return bool(swapping_rules(policy))

    def is_enforced(self, policy: Policy) -> bool:
        """Return whether single evictions are enforced, whatever `plan.mode` is."""
        return policy.moves_pods

    def with_limits(self, context: EvictionContext) -> EvictionContext:
        """Keep the limits of single moves, since `plan.eviction` does not apply."""
        return replace(context, purpose=SWAP)

    def reason_for(self, step: PlanEntry) -> str:
        """Return the reason that the rule gave."""
        proposed = self._proposed(step)
        return super().reason_for(step) if proposed is None else proposed.reason

    def candidate(self, step: PlanEntry, pod: Pod) -> Candidate:
        """Return the rule's own candidate, so that its scope, limits and windows apply."""
        if (proposed := self._proposed(step)) is None:
            return super().candidate(step, pod)
        return replace(proposed, pod=pod, surge=step.surge, reason=step.reason)

    def _proposed(self, step: PlanEntry) -> Candidate | None:
        if (swap := self._swaps.get(step.uid)) is None:
            return None
        return swap.leaving if step.uid == swap.leaving.pod.uid else swap.partner

    def intent_of(self, entry: PlanEntry) -> intents.Intent:
        """Let only the partner go to an overloaded node."""
        swap = self._swaps.get(entry.uid)
        return intents.SWAP_AWAY if swap is not None and entry.uid == swap.leaving.pod.uid else self.intent

    def check_step(self, plan: Plan, context: EvictionContext) -> Refusal | None:
        """Refuse to begin if the gain may have shrunk since it was computed. A swap that has begun goes on."""
        why = None if context.victims else self._why_outdated(plan, context)
        return None if why is None else Refusal(SWAP_GAIN, why, Scope.NODE)

    def why_needless(self, plan: Plan, cluster: Cluster) -> str | None:
        """Spare the partner once the pod that it makes way for has found room on a third node."""
        if (swap := self._swaps.get(plan.entries[0].uid)) is None:
            return None
        partner = cluster.pods.get(swap.partner.pod.uid)
        counted = tallies(plan, cluster)
        own = (
            counted.get(entry.controller)
            for entry in plan.entries
            if entry.uid == swap.leaving.pod.uid and entry.controller
        )
        if partner is None or partner.terminating or not any(tally and tally.strayed for tally in own):
            return None
        return f"the replacement of {swap.leaving.pod} found room on another node, so {partner} stays"

    def _why_outdated(self, plan: Plan, context: EvictionContext) -> str | None:
        if (swap := self._swaps.get(plan.entries[0].uid)) is None:
            return "the measurements behind the swap are not known"
        if (age := context.now - self._found_at) > context.policy.signals.stale_after:
            return f"the measurements behind the swap are {format_duration(age)} old"
        hot = swap.leaving.node
        cool = swap.partner.node
        if not self._measured_pods[hot] <= _running(hot, context):
            return f"a pod has left {hot} since it was measured"
        if not _running(cool, context) <= self._measured_pods[cool]:
            return f"a pod has arrived on {cool} since it was measured"
        other = next((record for record in awaiting_replacement(context) if record.destination == cool), None)
        return None if other is None else f"the replacement of {other.namespace}/{other.pod} is expected on {cool}"


def _running(node: str, context: EvictionContext) -> set[str]:
    return {pod.uid for pod in context.view.pods_on.get(node, ()) if _is_running(pod)}


def _is_running(pod: Pod) -> bool:
    return not pod.ended and not pod.terminating and pod.detached is None
