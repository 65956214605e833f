"""Groups the reasons other than safety checks by the question that they answer.

A constant belongs to a section by the file that defines it, so a new one needs only its docstring.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from descheduler.solver.solution import Proof
from manual.descriptions import (
    Description,
    as_list,
    described_constants,
    described_members,
    described_reasons,
    members,
)
from policies.eviction.checks.two_copies import Copies
from policies.placement.filter_reasons import TEXTS, Reason
from policies.values.consolidation import StayReason
from policies.values.drains import PassCause
from policies.values.handover import OpenCause
from policies.values.service_states import ServiceState
from policies.values.status import State
from policies.values.surges import Cause

_OPT_IN: Final = 'If two copies may run, annotate the workload with `bayplan.dev/surge: "true"`.'


def sections() -> Iterator[str]:
    """Yield the blocks of all sections."""
    yield from _moves()
    yield from _surges()
    yield from _filtered_nodes()
    yield from _plans()
    yield from _drains()
    yield from _consolidation()
    yield from _states()


def _moves() -> Iterator[str]:
    yield "## Other reasons why a pod is not moved"
    yield "### No rule proposes a move"
    yield as_list(described_reasons("policies/rules/**/*.py", "policies/explain/*.py", "descheduler/cycle/*.py"))
    yield "### No node is better"
    yield as_list(
        described_reasons(
            "policies/eviction/verdict/*.py",
            "policies/eviction/bystanders.py",
            "policies/eviction/known_load.py",
            "policies/eviction/overload_gain.py",
        )
    )
    yield "### The eviction is called off"
    yield as_list(described_reasons("descheduler/moves/**/*.py", "policies/surge/*.py"))
    yield "### kube-scheduler would reject the node"
    yield "Bayplan predicts kube-scheduler's filters. To open a node to the pod, change the node or the pod's spec."
    yield as_list(described_constants("policies/feasibility/*_filters.py"))


def _surges() -> Iterator[str]:
    yield "## Why a replacement cannot start first"
    yield (
        "Bayplan can start the new pod first (a surge) only for a Deployment, or for an Argo Rollout with "
        "`eviction.surge.argoRollouts`. A pod that cannot surge [usually stays](#evicts-first). "
        "`bayplan explain pod` describes the obstacle in a sentence."
    )
    obstacles = [obstacle for obstacle in members(Copies) if obstacle.meaning]
    yield as_list([obstacle for obstacle in obstacles if obstacle.advice != _OPT_IN])
    yield f"Two copies may do harm in the next cases. {_OPT_IN}"
    yield as_list([replace(obstacle, advice="") for obstacle in obstacles if obstacle.advice == _OPT_IN])
    yield (
        "Bayplan also asks the API server. A full ResourceQuota prevents a surge, and so does a Service or "
        "NetworkPolicy that selects on `pod-template-hash`, or another ReplicaSet that would adopt the pod."
    )
    yield "## Why a move was rolled back"
    yield "These causes appear in `status.surge.cause` of an EvictionRecord, and in `bayplan_descheduler_surges_total`."
    yield as_list(described_members(Cause))


def _filtered_nodes() -> Iterator[str]:
    yield "## Why a node is filtered out (FailedScheduling)"
    yield (
        "The quoted texts appear in the Event `FailedScheduling` of a Pending pod. "
        "If the pod stays Pending, look at the Event's other reasons first."
    )
    reasons = described_members(Reason)
    yield as_list([_with_event_text(reason) for reason in reasons])


def _with_event_text(reason: Description) -> Description:
    return replace(reason, meaning=f'"{TEXTS[Reason(reason.word)]}". {reason.meaning}')


def _plans() -> Iterator[str]:
    yield "## Plans"
    yield "### Why a plan leaves a pod out"
    yield "`bayplan plan solve --live` lists these for Pending pods, and for running pods that a plan may not move."
    yield as_list(
        described_reasons(
            "descheduler/plans/problem/builder.py",
            "descheduler/plans/problem/items.py",
            "descheduler/plans/problem/node_bound_pods.py",
            "descheduler/plans/problem/partition.py",
            "policies/eviction/placeholders.py",
            "policies/eviction/checks/order.py",
            "policies/plans/coming_room.py",
            "policies/plans/unreserved.py",
            "policies/values/plans.py",
        )
    )
    yield "### Why no plan was made"
    yield "`bayplan_descheduler_plan_skips_total` counts these, and the [states](#states-of-bayplan) that stop plans."
    skips = described_reasons(
        "descheduler/plans/problem/by_purpose.py",
        "descheduler/plans/solve/request_solver.py",
        "descheduler/consolidation/*.py",
        "policies/plans/relief_*.py",
    )
    yield as_list([*(proof for proof in members(Proof) if proof.advice), *skips])
    yield "### Why a plan was aborted"
    yield (
        "`bayplan plan show` prints the reason, and `bayplan_descheduler_plan_ends_total` counts it. "
        "A safety check, a state or another reason from above can also end a plan."
    )
    yield as_list(
        described_reasons(
            "descheduler/plans/*.py",
            "descheduler/plans/execution/*.py",
            "descheduler/plans/solve/from_solution.py",
            "policies/plans/autoscalers.py",
            "policies/plans/competing_pods.py",
            "policies/plans/end_state.py",
            "policies/plans/purposes/*.py",
            "policies/plans/trimming.py",
            "policies/plans/validation.py",
        )
    )


def _drains() -> Iterator[str]:
    yield "## Why a drain's eviction waits or passes"
    yield (
        "These are the reasons in `bayplan_webhook_evictions_total`, and the outcomes of EvictionHolds. "
        "The eviction passes, unless the entry says otherwise. [Drains in detail](drains.md) has the deadlines."
    )
    yield as_list([*described_members(PassCause), *described_reasons("policies/drains/*.py")])


def _consolidation() -> Iterator[str]:
    yield "## Consolidation"
    yield "### Why a node is not removed"
    yield "`bayplan plan solve --consolidate --live` and `bayplan explain node` show these."
    yield as_list([*described_members(StayReason), *described_reasons("policies/consolidation/*.py")])
    yield "### Why a node's taint was removed again"
    yield (
        "Bayplan taints a node while it empties it. If it removes the taint again, it waits at least "
        "`plan.consolidation.quietFor` before the next attempt."
    )
    yield as_list(described_members(OpenCause))


def _states() -> Iterator[str]:
    yield "## States of an objective"
    yield as_list(described_members(ServiceState))
    yield "## States of Bayplan"
    yield "`bayplan status` and `bayplan_descheduler_state` show the first state that applies."
    yield as_list([*described_reasons("policies/values/status.py"), *described_members(State)])
