"""Plans that do not go as planned: every one ends, says why, and lets go of everything."""

from collections.abc import Callable

from controlplane.objects import Object
from tests.e2e import doubling
from tests.e2e.doubling import Pair
from tests.e2e.plan_sights import phase_of, reason_of
from tests.e2e.planning import Planning, small
from tests.e2e.stopping import wait_stopped

# A grace period that outlasts the test: the victim keeps its place, so the plan cannot complete.
LINGERS = 200


def test_an_eviction_that_is_refused_half_way_ends_the_plan(plans: Planning) -> None:
    stage = doubling.set_up(plans)
    descheduler = plans.plan_for(stage.policy, moment="stop-before:2")
    wait_stopped(descheduler.program)
    (evicted,) = plans.wait_evicted()
    other = next(pair for pair in stage.pairs if not evicted.startswith(pair.moved))

    plans.guard(other.moved)
    descheduler.program.resume()
    plan = plans.wait_end()

    assert _ended(plans, plan, *stage.pairs) == "Aborted"
    assert [call.code for call in plans.scene.evictions() if not call.dry_run] == [201, 429]


def test_a_budget_that_is_raised_after_the_validation_is_seen_before_the_eviction(plans: Planning) -> None:
    running = doubling.run(plans, moment="stop-before:Evicting")
    wait_stopped(running.descheduler.program)

    # not waited for: until the API server's status follows it allows nothing by itself
    plans.api.patch(plans.budget_path(running.pair.moved), {"spec": {"minAvailable": 2}})
    running.descheduler.program.resume()
    plan = plans.wait_end()

    assert _ended(plans, plan, running.pair) == "Aborted"
    assert f"PDB {plans.scene.namespace}/{running.pair.moved} " in reason_of(plan)
    assert plans.evicted() == []


def test_an_extra_pod_that_takes_the_quota_times_the_plan_out(plans: Planning) -> None:
    running = doubling.run(plans, moment="stop-before", realiseWithin="4s")
    pair = running.pair
    wait_stopped(running.descheduler.program)
    controllers = plans.scene.plane.programs["kube-controller-manager"]
    controllers.pause()  # it would take one pod too many away

    try:
        owner = doubling.victim(plans, pair)["metadata"]["ownerReferences"][0]
        _make_another(plans, owner)
        plans.wait_on(pair.moved, pair.free, pair.full, pair.home)
        # The victim's replacement, whose place is taken. It has to be there before the victim goes: with nobody left
        # who waits the plan is complete.
        _make_another(plans, owner)
        running.descheduler.program.resume()
        plan = plans.wait_end()
    finally:
        controllers.resume()

    assert _ended(plans, plan, pair) == "TimedOut"
    assert reason_of(plan).endswith("has 1 pending pod, expected 0")


def _make_another(plans: Planning, owner: Object) -> None:
    """Make another pod of a ReplicaSet, as its controller would."""
    template = plans.api.get(plans.workload_path(owner["name"], owner["kind"]))["spec"]["template"]
    metadata = template["metadata"] | {"generateName": f"{owner['name']}-", "ownerReferences": [owner]}
    plans.api.create(plans.pod_path(), template | {"apiVersion": "v1", "kind": "Pod", "metadata": metadata})


def test_a_rollout_of_a_planned_workload_ends_the_plan(
    plans: Planning, record_property: Callable[[str, object], None]
) -> None:
    pair = doubling.run(plans, grace=LINGERS, maxGrace=f"{LINGERS}s").pair
    plans.wait_evicted()

    template = {"metadata": {"annotations": {"changed": "yes"}}}
    plans.api.patch(plans.workload_path(pair.moved), {"spec": {"template": template}})
    plan = plans.wait_end()

    record_property("end", reason_of(plan))
    assert _ended(plans, plan, pair) == "Aborted"


def test_a_plan_whose_target_is_tainted_before_its_validation_is_repaired(plans: Planning) -> None:
    running = doubling.run(plans, moment="stop-before:Installing")
    pair = running.pair
    wait_stopped(running.descheduler.program)

    (other,) = plans.scene.nodes(1, small("500m"))
    plans.api.patch(f"/api/v1/nodes/{other}", {"metadata": {"labels": pair.where["nodeSelector"]}})
    plans.api.patch(f"/api/v1/nodes/{pair.free}", {"spec": {"taints": [{"key": "closed", "effect": "NoSchedule"}]}})
    running.descheduler.program.resume()
    plan = plans.wait_end()

    assert (phase_of(plan), plan["spec"]["revision"]) == ("Completed", 2), reason_of(plan)
    plans.wait_on(pair.moved, other, pair.home)
    plans.wait_on(pair.late, pair.full)
    assert len(plans.evicted()) == 1


def _ended(plans: Planning, plan: Object, *pairs: Pair) -> str:
    """Return how a plan ended, once people are told, nothing is kept back, and everybody is bound."""
    plans.wait_released()
    assert plans.wait_told(plan) == reason_of(plan)
    doubling.all_bound(plans, pairs)
    return phase_of(plan)
