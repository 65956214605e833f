"""What a drain of a node would do, as JSON."""

from collections import Counter
from collections.abc import Sequence

from bayplan.explain.inputs import Inputs, Json
from bayplan.explain.live_drains import ROOM
from policies.drains.eligibility import find_drain_halt, is_observed
from policies.drains.preview import Effect, Outcome, kubectl_flags
from policies.explain.evaluation import EvictionCase
from policies.values.pods import Pod


def explain_drain(inputs: Inputs, case: EvictionCase, pods: Sequence[Pod]) -> Json:
    """Explain what a drain would do to a node's pods, the worst first.

    `whyOff` is None if evictions are held now, and `observedIn` has the namespaces that the lists then leave out.
    """
    rank = [*Outcome].index
    halt = find_drain_halt(case.context.policy, inputs.controls)
    found = inputs.preview_drain(case, pods)
    found.sort(key=lambda preview: (rank(preview.held.outcome), rank(preview.plain.outcome), str(preview.pod)))
    held = Counter(preview.held.outcome for preview in found)
    plain = Counter(preview.plain.outcome for preview in found)
    why_off = halt.message if halt else inputs.why_nothing_holds()
    helped: set[str] = set()
    if not why_off:
        helped = {preview.pod.namespace for preview in found if preview.held.outcome is not preview.plain.outcome}
    observed = sorted(name for name in helped if is_observed(case.context.policy, name))
    now = Counter(
        (preview.plain if why_off or preview.pod.namespace in observed else preview.held).outcome for preview in found
    )
    return {
        "whyOff": why_off,
        "observedIn": observed,
        "now": {outcome.value: now[outcome] for outcome in Outcome},
        "roomChecked": ROOM not in inputs.missing,
        "withDrains": {outcome.value: held[outcome] for outcome in Outcome},
        "withoutDrains": {outcome.value: plain[outcome] for outcome in Outcome},
        "pods": [
            {
                "pod": str(preview.pod),
                "withDrains": _effect(preview.held),
                "withoutDrains": _effect(preview.plain),
                "kubectlNeeds": [*kubectl_flags(preview.pod)],
            }
            for preview in found
        ],
    }


def _effect(effect: Effect) -> Json:
    return {"outcome": effect.outcome, "message": effect.message, "noSurge": effect.no_surge}
