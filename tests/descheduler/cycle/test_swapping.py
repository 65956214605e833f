"""Which swaps a cycle asks for, and when one is no longer worth starting. Nodes have 4 cores."""

from dataclasses import dataclass, field, replace

import pytest

from descheduler.moves.rereading import ListedClusters
from policies.eviction.context import EvictionContext
from policies.plans.purposes.registry import purpose_of
from policies.values.evictions import Victim
from policies.values.index import ClusterIndex
from policies.values.plans import SWAP, Plan, PlanAction, PlanEntry
from policies.values.pods import NO_EVICT
from simulator.kube.objects import merged
from tests.builders import make_pod
from tests.descheduler.builders import make_policy
from tests.descheduler.cycle.daily_load import site_of
from tests.descheduler.cycle.swap_cluster import NODES, PODS
from tests.descheduler.scripted import ScriptedSignals
from tests.descheduler.site import CPU
from tests.policies.eviction.scenes import scene
from tests.policies.plans.making import make_entry
from tests.policies.situations import make_record
from tests.raw import raw_node


def requested(site):
    process = site.process()
    process.run()
    return process.queue.peek(SWAP)


def swapped(site):
    request = requested(site)
    return request and sorted(request.relief)


def test_refusal_of_the_single_move_names_the_swap():
    process = site_of(NODES, PODS | {"middle": ("n3", 0.65)}).process()

    (line,) = process.run().decisions

    swap = process.queue.peek(SWAP).purpose.swap_of("uid-big-0")
    assert line.message.startswith("a swap with default/small-0 on n2 is planned; alone, the node with the most")
    assert (
        swap.partner.reason
        == "n1's CPU is overloaded. This pod trades places with default/big-0, which runs there and uses more"
    )
    assert swap.partner.time_overloaded["destination.after"] < swap.partner.time_overloaded["destination.before"]


def change(site, plural, name, patch):
    site.server.put(merged(site.server.find(plural, name, "default"), patch))


@pytest.mark.parametrize(("protected", "partner"), [("small", "middle"), ("middle", "small")])
def test_protected_partner_is_passed_over(protected, partner):
    site = site_of(NODES, PODS)
    change(site, "pods", f"{protected}-0", {"metadata": {"annotations": {NO_EVICT: "true"}}})

    assert swapped(site) == ["uid-big-0", f"uid-{partner}-0"]


@pytest.mark.parametrize(("source", "swaps"), [("n3", True), ("n1", False)])
def test_partner_does_not_return_to_the_node_that_it_was_moved_off(source, swaps, monkeypatch):
    site = site_of(NODES, PODS | {"middle": ("n3", 0.65)})
    origins = {"uid-small-0": make_record("earlier", node=source, at=site.clock.now() - 7200)}
    monkeypatch.setattr(ClusterIndex, "origin_of", lambda _, uid: origins.get(uid))

    assert bool(swapped(site)) is swaps


NO_SWAP = {
    "a single move pays": lambda: site_of(NODES | {"n3": 0.2}, PODS),
    "switched off": lambda: site_of(NODES, PODS, rule={"swaps": False}),
    "the limit allows one move": lambda: site_of(NODES, PODS, limits=[{"scope": "cluster", "max": 1, "window": "1h"}]),
    "the rule's limit allows one": lambda: site_of(
        NODES, PODS, rule={"limits": [{"scope": "namespace", "max": 1, "window": "1h"}]}
    ),
    "the other node would be overloaded": lambda: site_of(NODES | {"n2": 0.75}, PODS),
    "the partner is at its floor": lambda: site_of(NODES, {"big": ("n1", 1.5), "small": ("n2", 0.5, "rest")}),
    "replicas would share a node": lambda: site_of(NODES, {"big": ("n1", 1.5), "small": ("n2", 0.5, "n1", "rest")}),
    "it does not pay for two moves": lambda: site_of(NODES, PODS, rule={"price": 0.4}),
}


@pytest.mark.parametrize("case", NO_SWAP)
def test_no_swap_if(case):
    assert swapped(NO_SWAP[case]()) is None


def test_no_swap_if_the_partner_may_not_run_on_the_hot_node():
    site = site_of(NODES, PODS)
    site.server.put(raw_node("n1", patch={"spec": {"taints": [{"key": "team", "effect": "NoSchedule"}]}}))

    assert swapped(site) is None


def with_pod(cluster, node):
    return replace(cluster, pods={**cluster.pods, "uid-new": make_pod("new", node=node, uid="uid-new")})


CHANGES = {
    None: lambda cluster: with_pod(cluster, "n3"),
    "a pod has arrived on n2 since it was measured": lambda cluster: with_pod(cluster, "n2"),
    "a pod has left n1 since it was measured": lambda cluster: replace(
        cluster, pods={uid: pod for uid, pod in cluster.pods.items() if pod.node != "n1"}
    ),
    "the measurements behind the swap are 60 min old": lambda cluster: replace(cluster, now=cluster.now + 3601),
}


@pytest.mark.parametrize("refusal", CHANGES)
def test_gain_is_checked_again_before_the_first_step_only(refusal):
    site = site_of(NODES, PODS)
    purpose = requested(site).purpose
    step = PlanEntry(action=PlanAction.MOVE, namespace="default", pod="big-0", uid="uid-big-0")
    cluster = CHANGES[refusal](ListedClusters(site.server.connect("reader", site.rights), site.clock).snapshot())
    plan, context = (
        Plan(name="swap", entries=(step,)),
        EvictionContext(cluster=cluster, policy=site.policy, observing=False),
    )
    begun = context.plus(Victim(candidate=purpose.swap_of(step.uid).leaving, destination="n2"))

    assert getattr(purpose.check_plan(plan, context), "message", None) == refusal
    assert purpose.check_step(plan, begun) is None


@pytest.mark.parametrize(("min_relief", "swaps"), [("50%", True), ("100%", False)])
def test_difference_between_the_pods_must_remove_enough_of_the_excess(min_relief, swaps):
    pods = {"big": ("n1", 1.5), "small": ("n2", 0.7)}

    assert bool(swapped(site_of(NODES | {"n1": 1.25, "n2": 0.55}, pods, minRelief=min_relief))) is swaps


@dataclass
class WithMemory(ScriptedSignals):
    """Signals of `cpu`, and of `memory` from a second script."""

    memory: ScriptedSignals = field(default_factory=ScriptedSignals)

    def history(self, at, *, span):
        """Return both resources."""
        cpu, memory = super().history(at, span=span), self.memory.history(at, span=span)
        return replace(cpu, resources={**cpu.resources, "memory": memory.resources["cpu"]})

    def pods(self, resource, at):
        """Return what each pod takes of one of them."""
        return (self.memory if resource == "memory" else super()).pods(resource, at)


@pytest.mark.parametrize(
    ("node_uses", "partner_uses", "swaps"),
    [(0.75, 0.2, True), (0.85, 0.2, False), (0.85, 0.5, False), (0.85, None, False)],
)
def test_swap_for_cpu_leaves_memory_for_both_pods_at_once(node_uses, partner_uses, swaps):
    site = site_of(NODES, {"big": ("n1", 1.5), "small": ("n2", 0.6)})
    resources = {"cpu": CPU, "memory": CPU | {"podPer": "one"}}
    site.policy = site.policy.model_copy(
        update={"signals": make_policy(signals={"resources": resources, "minCoverage": 0.5}).signals}
    )
    memory = ScriptedSignals(
        nodes={"n1": node_uses, "n2": 0.6, "n3": 0.1}, pods_use={"default/big-0": 0.2, "default/small-0": partner_uses}
    )
    site.signals = WithMemory(nodes=NODES, pods_use=site.signals.pods_use, memory=memory)

    assert bool(swapped(site)) is swaps


@pytest.mark.parametrize(
    ("include", "rate", "swaps"), [("filter", 150, True), ("filter", 105, False), ("score", 105, True)]
)
def test_no_swap_with_a_node_that_the_filter_closes_for_its_slack(include, rate, swaps):
    site = site_of(NODES | {"n1": 1.03, "n2": 0.45}, {"big": ("n1", 2.0), "small": ("n2", 1.3), "api": ("n2", 0.1)})
    slo = {"name": "rate", "selector": {}, "indicator": "rate", "age": "rate_age", "atLeast": 100}
    other = make_policy(slos=[slo], buoyancy={"includeSlack": include})
    site.policy = site.policy.model_copy(update={"slos": other.slos, "buoyancy": other.buoyancy})
    site.signals.slos = {"rate": {"default/api-0": rate}}

    assert bool(swapped(site)) is swaps


def test_a_swap_without_its_measurements_neither_begins_nor_counts_as_needless():
    candidate, context = scene({})
    plan, purpose = Plan(name="swap", entries=(make_entry(candidate.pod, "n2"),)), purpose_of(SWAP)

    assert purpose.check_step(plan, context).message == "the measurements behind the swap are not known"
    assert purpose.why_needless(plan, context.cluster) is None
