"""The rules for hard constraints: what counts, which pod moves, where it may land, and that the moves end."""

import random
from dataclasses import replace

import pytest

from policies.feasibility.occupancy import Occupancy
from policies.feasibility.pod_filters import run_predicates
from policies.feasibility.violations.listing import list_violations
from policies.model.document import PolicyErrors
from policies.values.cluster import NodeCondition, Taint
from policies.values.controls import Controls
from policies.values.index import ClusterIndex
from policies.values.pods import PodTerm, Toleration
from policies.values.resources import LabelSelector, Operator, Requirement
from policies.values.surges import TEMPLATE_HASH, Strategy
from policies.values.templates import PodTemplate
from tests.builders import NOW, make_cluster, make_node, make_workload
from tests.policies.feasibility.places import HOST, ZONE, apart, in_zone, labelled
from tests.policies.rules.repair.repairs import (
    OVER_ZONES,
    OVER_ZONES_AND_NODES,
    REPAIR,
    changed,
    decide,
    evenly,
    nodes,
    pods,
    policy_with,
    repair,
)
from tests.policies.situations import chosen, make_record, refusals

TAINTED = nodes("a1", taints=(REPAIR,))
EXTENDER = Controls(schedulers=frozenset({"default-scheduler"}))
RESERVING = "scope: {schedulerNames: [default-scheduler]}\nsteering: {reserveDestination: true}"
NEAR_CACHE = {"affinity": (apart(ZONE, app="cache"),)}


# ---------------------------------------------------------------------- taints


@pytest.mark.parametrize(
    "key",
    [
        "node.kubernetes.io/unschedulable",
        "ToBeDeletedByClusterAutoscaler",
        "status-taint.cluster-autoscaler.kubernetes.io/upgrading",
        "startup-taint.cluster-autoscaler.kubernetes.io/gpu",
        "karpenter.sh/disrupted",
        "aws-node-termination-handler/spot-itn",
    ],
)
@pytest.mark.parametrize("included", [False, True])
def test_the_taints_of_drains_and_autoscalers_never_count(key, included):
    policy = policy_with(f"{{nodeTaints: {{includedTaints: [{key if included else ''}]}}}}")

    done = repair(nodes("a1", taints=(Taint(key, "", "NoSchedule"),)) + nodes("b1 b2"), pods("web", "a1"), policy)

    assert (done.moves, done.refusals) == ([], {})


@pytest.mark.parametrize("key", ["node.kubernetes.io/disk-pressure", "node.cilium.io/agent-not-ready"])
def test_a_temporary_taint_counts_only_if_it_is_included(key):
    cluster = nodes("a1", taints=(Taint(key, "", "NoSchedule"),)) + nodes("b1"), pods("web", "a1")

    assert repair(*cluster).moves == []
    assert repair(*cluster, policy_with(f"{{nodeTaints: {{includedTaints: [{key}]}}}}")).victims == ["web-0"]


@pytest.mark.parametrize(
    ("rules", "message"),
    [
        ("{nodeTaints: {excludedTaints: ['gpu:NoSchedule']}}", "expected key or key=value, without an effect"),
        ("{nodeConditions: {conditions: [{type: Ready, status: 'False'}]}}", "expected another type than Ready"),
        ("{nodeConditions: {}}", "conditions"),
    ],
)
def test_settings_that_could_never_match_are_rejected(rules, message):
    with pytest.raises(PolicyErrors, match=message):
        policy_with(rules)


# ------------------------------------------------------------- node conditions

DEADLOCK = "{nodeConditions: {conditions: [{type: KernelDeadlock}, {type: GpuReady, status: False, for: 0s}]}}"


def sick(names, condition=NodeCondition("KernelDeadlock", "True", NOW - 600), **changes):  # noqa: B008
    return nodes(names, conditions=(condition,), **changes)


@pytest.mark.parametrize(
    ("condition", "moves"),
    [
        (NodeCondition("KernelDeadlock", "True", NOW - 300), 1),
        (NodeCondition("KernelDeadlock", "True", NOW - 299), 0),
        (NodeCondition("KernelDeadlock", "True", None), 0),
        (NodeCondition("KernelDeadlock", "False", NOW - 600), 0),
        (NodeCondition("FrequentKubeletRestart", "True", NOW - 600), 0),
        (NodeCondition("GpuReady", "False", None), 1),
    ],
)
def test_pods_leave_a_node_once_a_named_condition_has_lasted(condition, moves):
    done = repair(
        sick("a1", condition) + nodes("b1"), pods("web", "a1"), policy_with(DEADLOCK, RESERVING), controls=EXTENDER
    )

    assert len(done.moves) == moves


def test_a_node_whose_condition_has_just_begun_is_no_destination():
    some_nodes = sick("a1") + sick("b1", NodeCondition("KernelDeadlock", "True", NOW - 1)) + nodes("c1")

    done = repair(some_nodes, pods("web", "a1"), policy_with(DEADLOCK, RESERVING), controls=EXTENDER)

    assert done.moves == [("web-0", "c1")]


@pytest.mark.parametrize("settings", [{}, {"destination": "'off'"}])
def test_without_the_extender_a_pod_stays_where_its_replacement_could_come_back(settings):
    done = repair(sick("a1 a2") + nodes("b1"), pods("web", "a1"), policy_with(DEADLOCK, RESERVING, **settings))

    assert str(done.refusals["web-0"]) == (
        "unsafe-landing: kube-scheduler could put the replacement on a1 or 1 other node despite the node condition; "
        "only the extender or the webhook can prevent that, with steering.reserveDestination"
    )


def test_no_pod_waits_for_a_new_node_if_it_could_come_back():
    policy = policy_with(DEADLOCK.replace("{conditions", "{withoutDestination: true, conditions"))

    assert repair(sick("a1"), pods("web", "a1"), policy).checks == {"unsafe-landing"}


def test_without_the_extender_pods_leave_a_sick_node_that_takes_no_new_ones():
    some_nodes = sick("a1", taints=(Taint("readiness.k8s.io/kernel", "", "NoSchedule"),)) + nodes("b1")

    assert repair(some_nodes, pods("web", "a1"), policy_with(DEADLOCK)).moves == [("web-0", "b1")]


def test_a_cordon_does_not_keep_off_a_replacement_that_tolerates_it():
    some_nodes = sick("a1", taints=(REPAIR,)) + sick("a2", cordoned=True) + nodes("b1 b2")
    tolerant = pods("web", "a1", tolerations=(Toleration("node.kubernetes.io/unschedulable", "Exists"),))

    assert repair(some_nodes, tolerant + pods("api", "a1"), policy_with(DEADLOCK)).victims == ["api-0"]


# --------------------------------------------------------------- anti-affinity


def test_all_but_one_replica_leave_a_domain():
    done = repair(nodes("a1 a2 b1 c1"), pods("web", "a1 a1 a2", anti_affinity=(apart(ZONE, app="web"),)))

    assert done.moves == [("web-0", "b1"), ("web-1", "c1")]


def test_of_two_pods_in_conflict_only_one_is_chosen_although_two_terms_are_broken():
    web = pods("web", "a1", anti_affinity=(apart(HOST, app="api"),))
    api = pods("api", "a1", anti_affinity=(apart(ZONE, app="web"),)) + pods("job", "a2", app="web")

    assert repair(nodes("a1 a2 b1"), web + api).victims == ["api-0"]


def test_a_pod_stays_while_its_opponents_eviction_is_in_flight():
    cluster = make_cluster(nodes("a1 b1"), pods("web", "a1", anti_affinity=(apart(app="api"),)) + pods("api", "a1"))

    assert chosen(decide(cluster, policy_with(), records=(make_record("web-0", node="a1"),))) == []


def test_a_term_against_all_other_tenants_is_checked():
    others = PodTerm(HOST, LabelSelector((Requirement("app", Operator.NOT_IN, ("web",)),)), frozenset({"default"}))

    assert repair(nodes("a1 b1"), pods("web", "a1 a1", anti_affinity=(others,)) + pods("api", "a1")).victims == [
        "api-0"
    ]


@pytest.mark.parametrize(("labels", "moves"), [({"other": {"tier": "batch"}}, 1), ({"other": {}}, 0), ({}, 0)])
def test_a_namespace_whose_labels_are_unknown_is_in_no_conflict(labels, moves):
    term = PodTerm(HOST, labelled(app="job"), namespace_selector=labelled(tier="batch"))
    some = pods("web", "a1", anti_affinity=(term,)) + changed(pods("job", "a1"), namespace="other")

    assert len(list_violations(make_cluster(nodes("a1 b1"), some, namespace_labels=labels))) == moves


def test_a_pod_that_is_only_nominated_is_in_no_conflict():
    nominated = changed(pods("api", "a1"), node=None, nominated_node="a1")

    assert repair(nodes("a1 b1"), pods("web", "a1", anti_affinity=(apart(app="api"),)) + nominated).moves == []


# -------------------------------------------------------------------- affinity


def test_a_pod_follows_the_pods_that_it_requires():
    assert repair(nodes("a1 b1 c1"), pods("web", "a1 c1", **NEAR_CACHE) + pods("cache", "c1")).moves == [
        ("web-0", "c1")
    ]


@pytest.mark.parametrize(
    "partners",
    [
        [],
        pods("cache", "b1") + changed(pods("cache", "a1 a1")[1:], terminating=True),
        pods("cache", "b1") + changed(pods("cache", "a1 a1")[1:], node=None),
    ],
    ids=["none", "terminating nearby", "pending"],
)
def test_a_pod_stays_while_a_partner_may_still_come(partners):
    done = repair(nodes("a1 b1"), pods("web", "a1", **NEAR_CACHE) + partners)

    assert (done.moves, done.refusals) == ([], {})


def test_a_pod_stays_while_its_partners_roll_out():
    some = pods("web", "a1", **NEAR_CACHE) + pods("cache", "b1")

    assert list_violations(make_cluster(nodes("a1 b1"), some, [make_workload("cache", rollout="updating")])) == []


def test_a_replica_that_attracts_its_own_replacement_moves_only_with_the_extender():
    cluster = nodes("a1 b1"), pods("cache", "a1 b1 b1", **NEAR_CACHE), policy_with(more=RESERVING)

    assert repair(*cluster).checks == {"unsafe-landing"}
    assert repair(*cluster, controls=EXTENDER).moves == [("cache-0", "b1")]


def test_a_misplaced_pod_is_not_taken_from_a_pod_that_needs_it():
    cluster = (
        TAINTED + nodes("a2 b1"),
        pods("cache", "a1") + pods("web", "a2", **NEAR_CACHE),
        policy_with(more=RESERVING),
    )

    assert "despite the affinity of default/web-0" in repair(*cluster).refusals["cache-0"].message
    assert repair(*cluster, controls=EXTENDER).moves == [("cache-0", "a2")]


# ---------------------------------------------------------------------- spread


def test_one_move_mends_two_constraints_where_it_can():
    some = pods("web", "a1 a2 a3 a3 b1 b2", spread=OVER_ZONES_AND_NODES)

    assert repair(nodes("a1 a2 a3 b1 b2 b3"), some).moves == [("web-2", "b3")]


def crowded(nodes_per_zone):
    hosts = " ".join(f"{zone}{number}" for zone in "abc" for number in range(1, nodes_per_zone + 1))
    return nodes(hosts), pods("web", "a1 a1 a1 a1 a2 a2 a2 a3 b1 b1 b2 c1", spread=OVER_ZONES_AND_NODES)


def test_two_constraints_need_no_more_moves_than_the_stricter_one():
    done = repair(*crowded(4))

    assert (len(done.moves), list_violations(done.cluster)) == (6, [])


def test_no_pod_is_evicted_while_two_constraints_together_rule_out_every_node():
    """The emptiest zone has no empty node left, so kube-scheduler would leave any further replacement Pending."""
    some = pods("web", "a1 a1 a1 a1 a1 b1 b1 b1 c1 c2", spread=OVER_ZONES_AND_NODES)

    done = repair(nodes("a1 a2 b1 b2 c1 c2"), some)

    assert (done.moves, done.checks) == ([], {"no-destination"})


def test_a_less_crowded_domain_gives_no_pod_in_place_of_the_fullest():
    some = pods("web", "b1 b1 b1 c1 c1 c1 c1 c1", spread=OVER_ZONES)

    (violation,) = list_violations(make_cluster(nodes("a1 b1 c1"), some))

    assert ({pod.node for pod in violation.pods}, violation.moves) == ({"c1"}, 2)


def test_the_emptiest_domain_is_the_destination_although_others_are_allowed():
    some = pods("web", "a1 a1 a1 b1 b1 b1 c1", spread=(evenly(max_skew=2),))

    assert repair(nodes("a1 b1 c1") + nodes("d1", cpu=200), some).moves == [("web-0", "d1")]


def test_with_too_few_domains_each_may_hold_only_max_skew_pods():
    def spread(min_domains):
        return nodes("a1 b1"), pods("web", "a1 a1 a1 b1", spread=(evenly(max_skew=2, min_domains=min_domains),))

    assert repair(*spread(2)).moves == []
    assert repair(*spread(3)).moves == [("web-0", "b1")]


def test_min_domains_can_make_an_autoscaler_add_a_zone():
    cluster = make_cluster(nodes("a1 b1"), pods("web", "a1 a1 b1", spread=(evenly(min_domains=3),)))

    (outcome,) = decide(cluster, policy_with("{topologySpread: {withoutDestination: true}}"))

    assert outcome.victim.destination is None
    assert f"{ZONE}=a has 2 matching pods, and there are only 2 of minDomains 3" in outcome.victim.candidate.reason


def test_a_pod_leaves_a_node_that_lacks_its_topology_key():
    bare = replace(make_node("x1"), labels={})

    assert repair([bare, *nodes("a1 b1")], pods("web", "x1 a1", spread=OVER_ZONES)).moves == [("web-0", "b1")]


def test_a_move_for_a_taint_that_also_mends_the_spread_is_the_only_one():
    blue = pods("blue", "a1 b1", app="web", spread=OVER_ZONES)
    green = pods("green", "a2 a2", app="web", spread=OVER_ZONES)

    assert chosen(decide(make_cluster(TAINTED + nodes("a2 b1"), blue + green), policy_with())) == [("blue-0", "b1")]


def test_a_move_that_could_break_the_spread_behind_it_needs_the_extender():
    some = pods("web", "a1 b1 c1 c1 c1", spread=(evenly(max_skew=2),))
    cluster = TAINTED + nodes("a2 b1 c1"), some, policy_with(more=RESERVING)

    assert "on b1 despite the topology spread" in repair(*cluster).refusals["web-0"].message
    assert repair(*cluster, controls=EXTENDER).moves == [("web-0", "a2")]


def test_a_pod_does_not_move_to_where_the_scheduler_would_send_it_back():
    """The spread allows only the tainted node's zone, so an evicted pod would stay Pending or return."""
    done = repair(TAINTED + nodes("b1 c1"), pods("web", "a1 b1 c1", spread=OVER_ZONES))

    assert (done.moves, done.checks) == ([], {"no-destination"})


# ---------------------------------------------------------------------- surges


def surging(some_nodes, some, **context):
    """Return the outcomes of one cycle in which the pods' Deployment can surge."""
    some = [replace(pod, labels={**pod.labels, TEMPLATE_HASH: "1"}) for pod in some]
    workload = make_workload(wanted=len(some), strategy=Strategy())
    template = PodTemplate(controller_uid="uid-web-rs", constraints=some[0].constraints, probed=True)
    cluster = make_cluster(some_nodes, some, [workload], templates={"uid-web-rs": template})
    return decide(cluster, policy_with(more=RESERVING, surge="{enabled: true}", minReadyReplicas=2), **context)


def test_a_single_replica_surges_off_a_tainted_node():
    (outcome,) = surging(TAINTED + nodes("b1"), pods("web", "a1"))

    assert (outcome.victim.candidate.surge, outcome.victim.destination) == (True, "b1")


def test_a_surge_mends_spread_although_the_old_pod_still_counts():
    (outcome,) = surging(nodes("a1 b1"), pods("web", "a1 a1", spread=OVER_ZONES))

    assert (outcome.victim.candidate.surge, outcome.victim.destination) == (True, "b1")


@pytest.mark.parametrize(("context", "surges"), [({}, False), ({"controls": EXTENDER}, True)])
def test_a_surge_that_could_land_in_another_zone_gives_way_to_an_eviction(context, surges):
    (outcome,) = surging(TAINTED + nodes("a2 b1 c1"), pods("web", "a1 b1 c1", spread=OVER_ZONES), **context)

    assert (outcome.victim.candidate.surge, outcome.victim.destination) == (surges, "a2")


def test_a_surge_is_safe_if_the_spread_does_not_count_the_detached_pod():
    spread = (replace(evenly(), selector=labelled(app="web", **{TEMPLATE_HASH: "1"})),)

    (outcome,) = surging(TAINTED + nodes("a2 b1 c1"), pods("web", "a1 b1 c1", spread=spread))

    assert (outcome.victim.candidate.surge, outcome.victim.destination) == (True, "a2")


def test_a_pair_stays_if_its_old_pod_keeps_the_replacement_out_of_the_only_free_zone():
    outcomes = surging(TAINTED + nodes("a2 b1"), pods("web", "a1 b1", anti_affinity=(apart(ZONE, app="web"),)))

    assert "1 anti-affinity while the old pod runs" in refusals(outcomes)["web-0"]


# ------------------------------------------------------------------ everything


def test_violations_are_listed_with_their_reasons():
    some = [
        *pods("job", "a1"),
        *pods("db", "b1", node_selector=(("disk", "ssd"),)),
        *pods("api", "b1 b1", anti_affinity=(apart(app="api"),)),
        *pods("web", "c1 c1", spread=OVER_ZONES, affinity=(apart(app="db"),))[:1],
    ]

    found = list_violations(make_cluster(TAINTED + nodes("b1 c1"), some))

    assert [one.reasons[one.pods[0].uid] for one in found] == [
        "default/job-0 does not tolerate the taint repair=disk:NoSchedule of a1",
        "b1 lacks the label disk=ssd, which the nodeSelector of default/db-0 requires",
        f"default/api-0 shares {HOST}=b1 with default/api-1, against its required anti-affinity",
        f"default/web-0 has a required affinity to pods such as default/db-0, but none is in {HOST}=c1",
    ]


@pytest.mark.parametrize(
    ("more", "context", "advice"),
    [
        ("plan: {violations: true}", {}, "needs the extender to serve this pod's scheduler"),
        (RESERVING, {"controls": EXTENDER}, "plan.violations is false"),
        (
            RESERVING + "\nplan: {violations: true}",
            {"controls": EXTENDER},
            "looking for a plan that moves other pods too",
        ),
    ],
)
def test_a_pod_without_a_destination_is_told_whether_a_plan_is_tried(more, context, advice):
    done = repair(TAINTED + nodes("b1", cpu=1), pods("web", "a1"), policy_with(more=more), **context)

    assert done.refusals["web-0"].message.endswith(advice)


def random_cluster(chance):
    names = chance.sample([f"{zone}{number}" for zone in "abc" for number in "123"], chance.randint(3, 7))
    some_nodes = [nodes(name, taints=(REPAIR,) * (chance.random() < 0.15))[0] for name in names]
    apps, some = ["web", "api", "db"], []
    for number in range(4):
        app = chance.choice(apps)
        spread = (evenly(key, chance.randint(1, 2), app, honour_taints=chance.random() < 0.5) for key in (ZONE, HOST))
        constraints = {
            "spread": tuple(one for one in spread if chance.random() < 0.7),
            "anti_affinity": (apart(chance.choice((ZONE, HOST)), app=chance.choice(apps)),),
            "affinity": (apart(ZONE, app=chance.choice(apps)),),
            "node_terms": (in_zone(*chance.sample("abc", 2)),),
        }
        kept = {name: one for name, one in constraints.items() if chance.random() < (0.7 if name == "spread" else 0.2)}
        some += pods(f"{app}{number}", " ".join(chance.choices(names, k=chance.randint(1, 4))), app=app, **kept)
    return some_nodes, some


@pytest.mark.parametrize("seed", range(25))
def test_wherever_the_scheduler_puts_a_replacement_the_moves_end_and_none_comes_back(seed):
    chance = random.Random(seed)

    def land(victim, cluster):
        occupancy = Occupancy(ClusterIndex(cluster, ()))
        allowed = run_predicates(victim.candidate.pod, occupancy, among=occupancy.rows.named(cluster.nodes)).open
        names = [name for name, row in occupancy.rows.row.items() if allowed[row]]
        assert victim.candidate.node not in names
        return chance.choice(names)

    one_by_one = policy_with(limits="[{scope: cluster, max: 1, window: 1m}]")
    some_nodes, some = random_cluster(chance)

    assert len(repair(some_nodes, some, one_by_one, land=land).moves) <= len(some)
