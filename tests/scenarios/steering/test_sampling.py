"""Under `recommended-v2`, pods reach their node although kube-scheduler offers 100 at a time, from n000 on."""

import math
from contextlib import contextmanager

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
from tests.scenarios.shop import Shop

pytestmark = pytest.mark.slow
POLICY = "preset: recommended-v2\nenforce: [shop]\nscope: {schedulerNames: [default-scheduler], enrolment: false}\n"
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


def test_replacement_that_may_not_be_nominated_reaches_its_node_in_a_later_sample(shop):
    shop.server.faults.add(Fail(Failure(403, "Forbidden", "no")), path="*/status", times=math.inf)
    replace_pod(shop, "n449")
    shop.run(15)

    assert shop.places("web") == {"n449": 1}
    assert shop.places("spare") == {"n005": 1, "n440": 1}
    assert len(shop.server.calls.of("patch", "pods/status")) == 1
    assert any(
        "pods/status" in one and "`nominate: true` under `extender`" in one
        for one in shop.cluster.extender.service.readiness.remarks()
    )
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
        plan = {"trigger": "stable-queue", "eviction": {"minReadyReplicas": 0, "minPodAge": "0s"}}
        eviction = {"maxUnusableNodes": "100%", "surge": {"enabled": False}, "onlySafeMoves": False}
        shop.run(5)
        shop.cluster.install(
            POLICY + yaml.safe_dump({"signals": {"source": "none"}, "plan": plan, "eviction": eviction})
        )
        shop.server.put(*(node(f"o{at}", cores=4) | leaving for at in range(350)), node("z", cores=4))
        shop.deploy("large", None, uses=1, requests=7)
        shop.run(60)

        assert (shop.places("large"), shop.places("web")) == ({"n1": 1}, {"z": 1})
        assert len(shop.server.calls.of("patch", "pods/status")) == 1


PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"
FAST = {"weight": 10, "preference": {"matchExpressions": [{"key": "pool", "operator": "In", "values": ["fast"]}]}}
PREFERS_FAST = {"affinity": {"nodeAffinity": {PREFERRED: [FAST]}}}


def term(app, key="pool"):
    return {"topologyKey": key, "labelSelector": {"matchLabels": {"app": app}}}


def prefers(kind, *of):
    return {"affinity": {kind: {PREFERRED: [{"weight": 10, "podAffinityTerm": term(*of)}]}}}


@contextmanager
def two_pools(**slow_spec):
    """The last two of 250 nodes are fast, and have room for three pods of 2 cores each."""
    with Shop(nodes=0) as shop:
        for at in range(250):
            one = node(f"n{at:03}", cores=7)
            one["metadata"]["labels"]["pool"] = "slow" if at < 248 else "fast"
            shop.server.put(one | {"spec": slow_spec if at < 248 else {}})
        shop.deploy("friend", "n249", uses=0)
        shop.cluster.install_extender(policy_file(POLICY))
        shop.run(2)
        shop.deploy("foe", "n001", "n002", uses=0)
        shop.run(1)
        yield shop


@pytest.mark.parametrize(
    ("spec", "taints"),
    [
        (PREFERS_FAST, []),
        (prefers("podAffinity", "friend"), []),
        (prefers("podAntiAffinity", "foe"), []),
        ({"topologySpreadConstraints": [term("foe") | {"maxSkew": 1, "whenUnsatisfiable": "ScheduleAnyway"}]}, []),
        ({}, [{"key": "spot", "effect": "PreferNoSchedule"}]),
    ],
    ids=["node-affinity", "pod-affinity", "anti-affinity", "spread", "taints"],
)
def test_pods_get_the_nodes_that_they_prefer_outside_the_sample(spec, taints):
    with two_pools(taints=taints) as shop:
        shop.deploy("web", None, None, uses=0.1, spec=spec)
        shop.run(3)

        assert shop.places("web") == {"n248": 1, "n249": 1}


def test_burst_fills_the_preferred_pool_and_the_rest_do_not_wait():
    with two_pools() as shop:
        shop.deploy("web", *[None] * 20, uses=0.1, requests=2, spec=PREFERS_FAST)
        shop.run(5)

        assert [shop.places("web")[name] for name in ("n248", "n249", None)] == [3, 3, 0]
        assert len(shop.server.calls.of("patch", "pods/status")) <= 6


def test_soft_anti_affinity_by_hostname_needs_no_nomination():
    with two_pools() as shop:
        shop.deploy("web", *[None] * 20, uses=0.1, spec=prefers("podAntiAffinity", "web", "kubernetes.io/hostname"))
        shop.run(1)

        assert (len(shop.places("web")), len(shop.server.calls.of("patch", "pods/status"))) == (20, 0)
