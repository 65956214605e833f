"""Gathers what `status` and `explain` need in order to say what Bayplan is waiting for."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bayplan.explain.inputs import Inputs, Json, LiveInputs
from policies.explain.situation import Situation
from policies.explain.waiting import list_waits
from policies.scope import service_of
from policies.values.pods import Pod
from policies.values.status import State
from sources.kube.report.waiting import decode_reported


def explain_waits(
    inputs: Inputs, pods: Sequence[Pod], *, loads: Mapping[str, Mapping[str, float]], now: float
) -> list[Json]:
    """Return the lines for some pods, their services and their nodes.

    There are none for a snapshot or a policy that is only tried, since no descheduler acts on those. There are none
    either if the descheduler's report cannot be read.
    """
    if not isinstance(inputs, LiveInputs) or not inputs.chosen.installed or not inputs.report:
        return []
    reported = decode_reported(inputs.report, now=now)
    if inputs.controls.pause is not None:  # a CronJob reports a pause only at its next run
        reported = replace(reported, state=State.PAUSED)
    situation = Situation(
        now=now,
        policy=inputs.loaded.policy,
        policy_hash=inputs.loaded.hash,
        policy_changed_at=inputs.chosen.changed_at,
        own_namespace=inputs.namespace,
        reported=reported,
        records=inputs.records,
        tolerances=inputs.tolerances,
    )
    services = {service_of(pod, inputs.tolerances) for pod in pods}
    waits = list_waits(situation, loads=loads, services=services, pods=pods)
    # Listing the plans takes a request, which a subject without trouble does not need.
    if any(wait.kind in {"node", "pod"} for wait in waits) and situation.policy.plan.active:
        situation = replace(situation, plan=inputs.active_plan())
        waits = list_waits(situation, loads=loads, services=services, pods=pods)
    return [wait.as_json() for wait in waits]
