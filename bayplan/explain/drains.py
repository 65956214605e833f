"""What a drain of a node would do, as JSON."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import asdict

from bayplan.explain.inputs import Inputs, Json
from bayplan.explain.live_drains import ROOM
from policies.drains.eligibility import find_drain_halt, is_observed
from policies.drains.preview import Outcome, kubectl_flags
from policies.explain.evaluation import EvictionCase
from policies.values.pods import Pod


def explain_drain(inputs: Inputs, case: EvictionCase, pods: Sequence[Pod]) -> Json:
    """Explain what a drain would do to a node's pods, the worst first.

    `whyOff` is None if evictions are held now, and `observedIn` has the namespaces that the lists then leave out.
    """
    rank = [*Outcome].index
    halt = find_drain_halt(case.context.policy, inputs.controls)
    found = inputs.preview_drain(case, pods)
    found.sort(key=lambda one: (rank(one.held.outcome), rank(one.plain.outcome), str(one.pod)))
    held = Counter(one.held.outcome for one in found)
    plain = Counter(one.plain.outcome for one in found)
    why_off = halt.message if halt else inputs.why_nothing_holds()
    helped = () if why_off else {one.pod.namespace for one in found if one.held.outcome is not one.plain.outcome}
    observed = sorted(name for name in helped if is_observed(case.context.policy, name))
    now = Counter((one.plain if why_off or one.pod.namespace in observed else one.held).outcome for one in found)
    return {
        "whyOff": why_off,
        "observedIn": observed,
        "now": {one.value: now[one] for one in Outcome},
        "roomChecked": ROOM not in inputs.missing,
        "withDrains": {one.value: held[one] for one in Outcome},
        "withoutDrains": {one.value: plain[one] for one in Outcome},
        "pods": [
            {
                "pod": str(one.pod),
                "withDrains": asdict(one.held),
                "withoutDrains": asdict(one.plain),
                "kubectlNeeds": [*kubectl_flags(one.pod)],
            }
            for one in found
        ],
    }
