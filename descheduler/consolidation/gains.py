"""Finds out how many more nodes could go if pins were lifted, by searching again without them."""

from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Final

from descheduler.consolidation.search import find_consolidation
from descheduler.consolidation.survey import ConsolidationInput
from descheduler.solver.solution import Stop
from policies.consolidation.limits import under_consolidation
from policies.consolidation.remedies import Remedies
from policies.model.fields import duration_text
from policies.values.consolidation import Consolidation, PinGain, Remedy
from policies.values.pods import Pod

_MOST_CHECKS: Final = 4  # that are tried alone
_MANY_PODS: Final = 2_000  # with more, only the lifting of all pins is tried
_TIME_LIMIT: Final = 2.0  # seconds for each search


def find_gains(question: ConsolidationInput, answer: Consolidation, stop: Stop) -> tuple[PinGain, ...]:
    """Return what lifting each check's pins would gain over `answer`, and then all of them if that gains still more."""
    pods = question.context.cluster.pods
    remedies = Remedies(under_consolidation(question.context))
    every: dict[str, Remedy] = {}
    by_check: dict[str, dict[str, Remedy]] = defaultdict(dict)
    for stay in answer.stays.values():
        found = _remedies_for_all([pods[pin.uid] for pin in stay.pins], remedies)
        every |= found
        if found and len(checks := {"" if found[pin.uid].by_drain else pin.check for pin in stay.pins}) == 1:
            by_check[checks.pop()] |= found
    parts = sorted(by_check.values(), key=len, reverse=True)[: _MOST_CHECKS if len(pods) <= _MANY_PODS else 0]
    tried = (_search(part, question, stop) for part in parts if len(part) < len(every))
    gains = sorted((gain for gain in tried if _exceeds(gain, answer.saving)), key=lambda gain: gain.saving)
    if every and _exceeds(whole := _search(every, question, stop), gains[-1].saving if gains else answer.saving):
        gains.append(whole)
    return tuple(gains)


def _remedies_for_all(pods: Collection[Pod], remedies: Remedies) -> dict[str, Remedy]:
    """Return the remedies for the pods that pin a node, by UID, or nothing if one of the pins would remain."""
    found = {}
    for pod in pods:
        if (remedy := remedies.of(pod)) is None:
            return {}
        found[pod.uid] = remedy
    return found


def _exceeds(gain: PinGain, saving: float) -> bool:
    return bool(gain.workloads) and round(gain.saving - saving, 6) > 0


def _search(lifted: Mapping[str, Remedy], question: ConsolidationInput, stop: Stop) -> PinGain:
    """Search without the pins of these pods. Only those that then leave need their remedies."""
    limit = min(question.time_limit, _TIME_LIMIT)
    answer = find_consolidation(replace(question, lifted=lifted, time_limit=limit), stop)
    cluster = question.context.cluster
    moved = {move.uid for move in answer.moves}
    emptied = {*answer.names}
    pods = sorted((cluster.pods[uid] for uid in lifted if uid in moved or cluster.pods[uid].node in emptied), key=str)
    changes = [*dict.fromkeys(line for pod in pods for line in lifted[pod.uid].changes)]
    if grace := max((lifted[pod.uid].max_grace for pod in pods), default=0.0):
        changes.append(f"set plan.maxGrace to {duration_text(grace)}")
    workloads = tuple(sorted({ref for pod in pods if (ref := cluster.workload_of.get(pod.uid)) is not None}))
    return PinGain(nodes=len(answer.nodes), saving=answer.saving, workloads=workloads, changes=tuple(changes))
