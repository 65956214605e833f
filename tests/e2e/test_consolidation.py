"""Consolidation on a real control plane, under the shipped rights. `test_autoscaler.py` adds the autoscaler."""

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from controlplane.objects import NodeShape
from tests.e2e.components import component
from tests.e2e.consolidating import Pool, consolidation_policy
from tests.e2e.descheduling import LEASE
from tests.e2e.plan_sights import entries_of
from tests.e2e.stopping import stopped


def start(plans, policy, *, moment=""):
    """Start both services on three nodes, and return the pool, the node that can be emptied, and the descheduler."""
    extender = plans.launch_extender(policy)
    *kept, spare = plans.scene.nodes(3, NodeShape(cpu="4"))
    pool = Pool(plans, kept, [spare])
    pool.fill()
    plans.serve(extender)
    return pool, spare, plans.launch_descheduler(policy, moment=moment)


@pytest.mark.usefixtures("consolidation_rights")
def test_a_node_is_emptied_without_a_gap_and_opened_for_a_pod_that_waits(plans):
    pool, spare, _ = start(plans, consolidation_policy(plans))

    pool.wait(lambda: "NodeEmptied" in pool.events(spare) and set(plans.phases()) == {"Completed"}, "an empty node")

    assert (pool.is_closed(spare), pool.apps_on(spare)) == (True, {"agent"})
    assert pool.marks(spare).keys() == {"closed-by", "closed-until"}
    moves = [entry for plan in plans.plans() for entry in entries_of(plan)]
    assert [move["source"] for move in moves] == [spare] * 3
    assert [move["pod"].partition("-")[0] for move in moves if move.get("surge")] == ["single"]
    assert len(plans.plans()) > 1
    assert pool.ever_unschedulable() == {}

    plans.workload("large", 1, "3")

    plans.wait_on("large", spare)
    assert not pool.is_closed(spare)
    assert pool.marks(spare)["opened-because"] == "pod-pending"


@pytest.mark.usefixtures("consolidation_rights")
def test_a_successor_opens_the_node_of_a_killed_descheduler(plans):
    """A pod is detached by then. tests/scenarios/consolidation kills the descheduler after the other steps."""
    pool, spare, first = start(plans, consolidation_policy(plans), moment="stop-after:detach")
    pool.wait(lambda: stopped(first.program.pid), "a pod to be detached")
    first.program.kill()
    assert pool.is_closed(spare)
    assert "web-0" in pool.apps_on(spare)

    plans.api.delete(LEASE)  # instead of waiting 15 s for it to expire
    # The quiet time keeps the successor from closing the node again.
    plans.plan_for(consolidation_policy(plans, quietFor="1h"))

    pool.wait(lambda: not pool.is_closed(spare), "the node to be opened")
    assert pool.marks(spare).keys() == {"opened-at", "opened-because"}
    assert pool.marks(spare)["opened-because"] == "abandoned"
    plans.wait_released()
    plans.judge()  # no pod is left detached, and no workload was without a Ready pod
    result = CliRunner().invoke(main, ["give-back", f"--kubeconfig={plans.scene.plane.admin_kubeconfig}"])
    assert (result.exit_code, result.output, pool.marks(spare)) == (0, "No pod is detached\n", {})


def test_without_the_right_to_taint_nothing_moves(plans):
    with component(plans.scene.plane, "surge"):
        pool, spare, _ = start(plans, consolidation_policy(plans))

        pool.wait(lambda: "may not taint nodes" in pool.report().get("waiting", ""), "the report to name the right")

    assert (pool.is_closed(spare), pool.marks(spare), plans.plans(), plans.evicted()) == (False, {}, [], [])
