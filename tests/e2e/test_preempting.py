"""Preemption on a full cluster: none while the filter would refuse the node, then one node, chosen by what it costs."""

import itertools
import time
from collections.abc import Callable

import pytest

from controlplane import objects
from controlplane.objects import Object, PodShape
from controlplane.observer import Observer
from controlplane.waiting import wait_until
from tests.e2e.placing import TWO_RESOURCES, Placing, fill, patient_configuration, urgent
from tests.e2e.services import Extender
from tests.e2e.versions import NOMINATION_WAKES

HOLD = 6.0
# Pods have no part of it: without the victims the node is as pressed as with them.
PRESSED = 0.97


def test_nobody_is_preempted_within_max_hold_for_nodes_that_stay_overloaded(
    placing: Placing, pod_observer: Observer, record_property: Callable[[str, object], None]
) -> None:
    nodes = placing.scene.nodes(3)
    for number, name in enumerate(nodes):
        fill(placing, name, f"low-{number}", "low")
        placing.measure(name, cpu=0.9, io=PRESSED)
    endless_hold = placing.policy(signals=TWO_RESOURCES, maxRefusedNodes="100%", maxHold="10m")
    extender = placing.start(endless_hold, measured=3)
    placing.wait_refusable(extender, 3)
    bystanders = itertools.count()

    def retry_until(happened: Callable[[], object], what: str) -> None:
        """This extender may not nominate, so only in-tree events wake a vetoed pod: here bystanders that end."""

        def after_a_bystander() -> object:
            _bystander(placing, nodes[0], f"bystander-{next(bystanders)}")
            return happened()

        wait_until(after_a_bystander, what, interval=0.5)

    # As long as the hold lasts, every attempt is vetoed.
    urgent(placing)
    retry_until(lambda: _outcomes(extender, "vetoed") >= 3, "three vetoes")
    assert _preempted(pod_observer) == []
    placing.scene.api.delete(f"/api/v1/namespaces/{placing.scene.namespace}/pods/urgent")

    # A new pod under a short hold preempts once that is over.
    old_policy = extender.readyz()["policyHash"]
    extender.use(placing.policy(signals=TWO_RESOURCES, maxRefusedNodes="100%", maxHold=f"{HOLD:.0f}s"))
    wait_until(lambda: extender.readyz()["policyHash"] != old_policy, "the short hold to be in force")
    placing.wait_refusable(extender, 3)
    created = time.time()
    urgent(placing)
    retry_until(lambda: _preempted(pod_observer), "a victim")
    bound_to = placing.scene.wait_bound("urgent")

    first = min(at for at, _ in _preempted(pod_observer))
    record_property("seconds_to_the_first_victim", round(first - created, 2))
    record_property("vetoes", _outcomes(extender, "vetoed"))
    assert first - created >= HOLD
    assert [name for _, name in _preempted(pod_observer)] == [f"low-{nodes.index(bound_to)}"]


@pytest.mark.needs(NOMINATION_WAKES)
def test_vetoed_pod_is_woken_when_the_overload_ends(placing: Placing) -> None:
    node = _full_and_overloaded_node(placing)
    # Like the second scheduler's account, the administrator's may nominate pods.
    extender = placing.extend(placing.services.extender(_policy_by_risk(placing), on=placing.host()))
    placing.schedule(patient_configuration(extender.url))
    placing.wait_refusable(extender, 1)
    urgent(placing)
    wait_until(lambda: _outcomes(extender, "vetoed") >= 1, "a veto")

    placing.measure(node, cpu=0.9, io=0.1)

    assert placing.scene.wait_bound("urgent") == node
    assert extender.metric("bayplan_extender_wakes_total", result="woken") >= 1


def test_extender_that_could_not_wake_a_pod_lets_it_preempt_despite_overload(placing: Placing) -> None:
    node = _full_and_overloaded_node(placing)
    extender = placing.start(_policy_by_risk(placing), measured=1)
    placing.wait_refusable(extender, 1)

    urgent(placing)

    assert placing.scene.wait_bound("urgent") == node
    assert not _outcomes(extender, "vetoed")


def _full_and_overloaded_node(placing: Placing) -> str:
    (node,) = placing.scene.nodes(1)
    fill(placing, node, "low", "low")
    placing.measure(node, cpu=0.9, io=PRESSED)
    return node


def _policy_by_risk(placing: Placing) -> dict[str, object]:
    return placing.policy(signals=TWO_RESOURCES) | {"rules": {"expectedOverload": {"enabled": True}}}


def test_one_node_is_chosen_by_budgets_then_priority_then_gain(placing: Placing, pod_observer: Observer) -> None:
    guarded, dearer, gains, younger = placing.scene.nodes(4)
    # The more a node gains the more its choice costs, so each rule overrules the next. kube-scheduler alone would
    # take `younger`: between equals it spares the pods that have run for longest.
    for name, cpu, io in ((guarded, 1.4, 0.1), (dearer, 1.2, 0.4), (gains, 1.0, 0.4), (younger, 0.9, 0.8)):
        placing.measure(name, cpu=cpu, io=io)
    fill(placing, gains, "gains", "low")
    time.sleep(1.1)  # start times are whole seconds
    fill(placing, guarded, "guarded", "low")
    placing.scene.create(objects.pdb("guard", app="guarded", minAvailable=1))
    fill(placing, dearer, "dearer", "middle")
    fill(placing, younger, "younger", "low")
    _wait_guarded(placing)
    extender = placing.start(placing.policy(signals=TWO_RESOURCES), measured=4)

    urgent(placing)

    assert placing.scene.wait_bound("urgent") == gains
    assert [name for _, name in _preempted(pod_observer)] == ["gains"]
    assert _outcomes(extender, "passed") == 1


def _bystander(placing: Placing, node: str, name: str) -> None:
    placing.scene.pod(name, PodShape(cpu="10m", spec={"nodeName": node}))
    placing.scene.api.delete(f"/api/v1/namespaces/{placing.scene.namespace}/pods/{name}", gracePeriodSeconds="0")


def _preempted(observer: Observer) -> list[tuple[float, str]]:
    """Return when each victim was first seen to be on its way out, and its name."""
    found: dict[str, float] = {}
    for seen in observer.changes:
        if _is_victim(seen.body):
            found.setdefault(seen.body["metadata"]["name"], seen.at)
    return [(at, name) for name, at in found.items()]


def _is_victim(pod: Object) -> bool:
    conditions = pod["status"].get("conditions", ())
    return any(condition.get("reason") == "PreemptionByScheduler" for condition in conditions)


def _wait_guarded(placing: Placing) -> None:
    path = f"/apis/policy/v1/namespaces/{placing.scene.namespace}/poddisruptionbudgets/guard"
    wait_until(
        lambda: placing.scene.api.get(path)["status"].get("currentHealthy") == 1,
        "the budget to know its pod",
        seen=lambda: placing.scene.api.get(path)["status"],
    )


def _outcomes(extender: Extender, outcome: str) -> float:
    return extender.metric("bayplan_extender_preemptions_total", outcome=outcome)
