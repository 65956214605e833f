"""A blocking run lets nobody be scheduled while it computes, and a solver that hangs cannot prolong that.

That the hold lasts two seconds by default is tested on a virtual clock, in tests/extender/plans/test_holds.py.
"""

from pathlib import Path
from typing import Any

from controlplane.observer import condition
from controlplane.waiting import wait_until
from policies.values.plans import BLOCKS_FOR
from tests.e2e import doubling
from tests.e2e.planning import Planning, small

BLOCKING: dict[str, Any] = {
    "eviction": {"minReadyReplicas": 0},
    "blocking": True,
    "trigger": "periodic",
    "interval": "1s",
    "timeLimit": "10m",
}
PODS = 5


def test_a_blocking_run_holds_everybody_until_its_solver_ends_or_its_time_is_up(
    plans: Planning, tmp_path: Path
) -> None:
    release = tmp_path / "release"
    ends_on_release = ["timeout", "600", "sh", "-c", 'until [ -e "$0" ]; do sleep 0.1; done', str(release)]
    long_hold = plans.policy(**BLOCKING, blockFor="10m", solver="command", command=ends_on_release)
    extender = plans.launch_extender(long_hold)
    (pair,) = doubling.settle(plans, count=1)
    (elsewhere,) = plans.scene.nodes(1, small("8"))
    on_the_empty_node = {"kubernetes.io/hostname": elsewhere}
    plans.rules = plans.floor(0)
    plans.serve(extender)
    doubling.late(plans, [pair])
    descheduler = plans.plan_for(long_hold)
    wait_until(lambda: all(plans.shown().values()), "the extender to show the empty plan")

    # While the solver runs, even pods that have room are refused.
    plans.workload("first", PODS, "100m", nodeSelector=on_the_empty_node)
    wait_until(lambda: _count_refused(plans, "first") == PODS, "the first pods to be refused")
    assert plans.bound_at("first") == []

    # From now on a run has the default time, and its solver never answers.
    descheduler.use(plans.policy(**BLOCKING, solver="command", command=["sleep", "600"]))
    release.touch()
    wait_until(lambda: len(plans.bound_at("first")) == PODS, "the first pods to be bound")
    wait_until(lambda: _shows_a_short_hold(plans), "the extender to show a plan with the default time")

    plans.workload("second", PODS, "100m", nodeSelector=on_the_empty_node)
    wait_until(lambda: len(plans.bound_at("second")) == PODS, "the second pods to be bound")

    descheduler.use(plans.policy(**BLOCKING))  # a solver that answers in time
    doubling.as_planned(plans, [pair])


def _count_refused(plans: Planning, app: str) -> int:
    verdicts = [condition(pod, "PodScheduled") for pod in plans.scene.pods(app)]
    return sum(verdict.get("reason") == "Unschedulable" for verdict in verdicts)


def _shows_a_short_hold(plans: Planning) -> bool:
    shown_uids = {shown.partition("/")[0] for shown in plans.shown().values()}
    shown_plans = [plan for plan in plans.plans() if plan["metadata"]["uid"] in shown_uids]
    return any(plan["spec"].get("blockSeconds") == BLOCKS_FOR for plan in shown_plans)
