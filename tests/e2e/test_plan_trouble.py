"""Plans that do not go as planned: every one ends, says why, and lets go of everything."""

from collections.abc import Callable

from controlplane.objects import Object
from policies.values.other_namespaces import WITHHELD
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
    assert reason_of(plan).startswith(plans.wait_told(plan).removesuffix(WITHHELD))
    doubling.all_bound(plans, pairs)
    return phase_of(plan)
