"""Under `recommended-v2`, pods reach their node although kube-scheduler offers 100 at a time, from n000 on."""

import math

import pytest
import yaml

from policies.values.cluster import WorkloadRef
from simulator.cluster import node
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from simulator.scheduling.extenders import ExtenderError, WsgiExtender
from simulator.services import OWN, policy_file
from sources.kube.custom_resources import encode_record
from tests.descheduler.builders import make_record
from tests.simulator.shop import Shop

pytestmark = pytest.mark.slow
POLICY = "preset: recommended-v2\nscope: {schedulerNames: [default-scheduler], enrolment: false}\n"
SPARE = {"priorityClassName": "spare", "terminationGracePeriodSeconds": 0}


@pytest.fixture
def shop():
    with Shop(nodes=0) as shop:
        meta = {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "spare"}}
        shop.server.put(meta | {"value": -10}, *(node(f"n{at:03}", cores=8) for at in range(450)))
        shop.deploy("spare", "n005", "n440", uses=0, requests=8, spec=SPARE)
        shop.cluster.install_extender(policy_file(POLICY))
        shop.run(2)
        yield shop


def replace_pod(shop, *checked, replicas=1, **facts):
    """Create pods of `web`, and the record of a move that waits for one."""
    shop.deploy("web", *[None] * replicas, uses=1, requests=1)
    owner = WorkloadRef("ReplicaSet", "shop", shop.pods("web")[0]["metadata"]["ownerReferences"][0]["name"])
    record = make_record("move", namespace="shop", controller=owner, destination=checked[0], alternatives=checked)
    shop.server.put(encode_record(record.noting(**facts or {"reserved_for": 60}), OWN))


@pytest.mark.parametrize("replicas", [1, 3])
def test_one_replacement_reaches_its_destination_and_preempts_nothing(shop, replicas):
    replace_pod(shop, "n449", "n010", replicas=replicas)
    shop.run(2)

    assert (shop.places("web")["n449"], shop.places("web")[None]) == (1, 0)
    assert shop.places("spare") == {"n005": 1, "n440": 1}
    assert len(shop.server.calls.of("patch", "pods/status")) <= 1  # with siblings, a later sample may have the node


def test_replacement_whose_destination_is_full_gets_the_next_checked_node(shop):
    replace_pod(shop, "n440", "n449")
    shop.run(5)

    assert (shop.places("web"), shop.places("spare")) == ({"n449": 1}, {"n005": 1, "n440": 1})


def test_replacement_preempts_the_placeholder_outside_the_sample(shop):
    replace_pod(shop, "n440", preempts_up_to=-10)
    shop.run(8)

    assert (shop.places("web"), shop.places("spare")["n005"]) == ({"n440": 1}, 1)


def test_replacement_takes_any_node_if_it_may_not_be_nominated(shop):
    shop.server.faults.add(Fail(Failure(403, "Forbidden", "no")), path="*/status", times=math.inf)
    replace_pod(shop, "n449")
    shop.run(2)

    assert shop.places("web").keys().isdisjoint({None, "n449"})
    assert any("pods/status" in one for one in shop.cluster.extender.service.readiness.remarks())
    shop.cluster.clock.advance(600)
    assert not any("pods/status" in one for one in shop.cluster.extender.service.readiness.remarks())


def test_skipping_a_sample_preempts_nothing_although_preempt_calls_time_out(shop, monkeypatch):
    def time_out(*_):
        raise ExtenderError("context deadline exceeded")

    monkeypatch.setattr(WsgiExtender, "preempt", time_out)
    replace_pod(shop, "n449")
    shop.run(2)

    assert (shop.places("web"), shop.places("spare")) == ({"n449": 1}, {"n005": 1, "n440": 1})


def test_replacement_does_not_wait_for_a_nomination_that_admission_denies(shop):
    shop.server.faults.add(Fail(Failure(422, "Invalid", "no")), path="*/status", times=math.inf)
    replace_pod(shop, "n449")
    shop.run(2)

    assert None not in shop.places("web")


def test_planned_pod_is_nominated_to_its_node():
    leaving = {"spec": {"taints": [{"key": "karpenter.sh/disrupted", "effect": "PreferNoSchedule"}]}}
    with Shop(nodes=1) as shop:
        shop.deploy("web", "n1", uses=0.1, requests=2)
        plan = {"trigger": "stable-queue", "mode": "enforce", "eviction": {"minReadyReplicas": 0, "minPodAge": "0s"}}
        eviction = {"mode": "enforce", "maxUnusableNodes": "100%", "surge": {"enabled": False}}
        shop.run(5)
        shop.cluster.install(
            POLICY + yaml.safe_dump({"signals": {"source": "none"}, "plan": plan, "eviction": eviction})
        )
        shop.server.put(*(node(f"o{at}", cores=4) | leaving for at in range(350)), node("z", cores=4))
        shop.deploy("large", None, uses=1, requests=7)
        shop.run(60)

        assert (shop.places("large"), shop.places("web")) == ({"n1": 1}, {"z": 1})
        assert len(shop.server.calls.of("patch", "pods/status")) == 1
