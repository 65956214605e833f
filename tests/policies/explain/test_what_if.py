"""All obstacles to an eviction are named, and the nearest changes are found by asking again."""

from dataclasses import replace

import numpy as np
import pytest

from policies.eviction.checks.order import SAFETY_CHECKS, SafetyCheck
from policies.eviction.context import EvictionContext
from policies.explain import evaluation
from policies.explain.evaluation import EvictionCase, judge_eviction
from policies.explain.what_if import nearest_changes
from policies.model.rules.catalog import RULE_TYPES
from policies.model.scope import Namespaces, Scope
from policies.values.cluster import Taint, WorkloadRef
from policies.values.evictions import RecordState, Refusal
from policies.values.pods import SAFE_VOLUMES, NodeVolume
from tests.builders import NOW, make_node, make_pod
from tests.policies.buoyancy.histories import make_grid
from tests.policies.rules.worlds import Given, make_policy, make_record, make_slo, steady
from tests.policies.situations import make_standings

UID = "uid-web-0"
VETOES = {"bayplan.dev/no-evict": "true", "karpenter.sh/do-not-evict": "true", "karpenter.sh/do-not-disrupt": "false"}


def make_case(*, load=1.2, slack=0.5, replicas=3, records=(), **pod):
    given = Given(
        policy=make_policy("cpu", slos=[make_slo()]),
        scores={"cpu": {"n1": steady(load)}},
        slack={"p99": {"default/web-0": steady(slack)}},
        pods=[make_pod(**pod), *(make_pod(f"web-{at}") for at in range(1, replicas))],
    )
    context = EvictionContext(cluster=given.cluster(), policy=given.policy, observing=False, records=records)
    use = {"cpu": make_grid({"default/web-0": [1.0]})}
    return EvictionCase(context=context, history=given.history(), pod_use=use, measured=("n1",))


def leaves(case):
    return {" + ".join(one.changes): one.leaves for one in nearest_changes(case, UID)}


@pytest.mark.slow
def test_every_check_is_named_and_a_combination_lifts_them_all():
    case = make_case(replicas=1, annotations=VETOES, ready_since=NOW - 100)
    assert [one.check for one in judge_eviction(case, UID).refusals] == ["veto", "ready-floor", "min-age"]
    found = leaves(case)
    assert found["eviction.minReadyReplicas is 0"] == ("min-age", "veto")
    assert found["eviction.minPodAge is 100s"] == ("ready-floor", "veto")
    removed = "bayplan.dev/no-evict is removed from the pod and karpenter.sh/do-not-evict is removed from the pod"
    assert found[f"3.3 min pass + {removed} + Deployment default/web has 2 more Ready replicas"] == ()


def test_a_combination_does_not_ask_for_more_load():
    found = leaves(make_case(load=0.8, replicas=1, ready_since=NOW - 100))
    assert found["3.3 min pass + Deployment default/web has 2 more Ready replicas"] == ("not-proposed",)


def test_the_load_at_which_a_rule_would_want_it_is_found():
    found = leaves(make_case(load=0.8))
    assert found == {"cpu on n1 stays 26% higher": (), "p99 of default/web-0 stays 101% higher": ()}


def test_an_evictable_pod_is_told_what_would_keep_it():
    found = leaves(make_case())
    assert found["cpu on n1 stays 17% lower"] == ("not-proposed",)
    assert found["eviction.minReadyReplicas is 3"] == ("ready-floor",)


def test_a_rule_that_declines_says_why():
    case = make_case(load=0.5, slack=-1)
    assert [one.refusal.check for one in judge_eviction(case, UID).declined] == ["not-a-placement-problem"]
    assert leaves(case)["eviction.onlyIfNodeBelow is 0.51"] == ()


def test_a_used_limit_frees_with_time_or_a_higher_maximum():
    case = replace(make_case(records=(make_record(),)), history=None)
    assert leaves(case) == {"2 min pass": (), "eviction.limits allows 2 per node in 3m": ()}


def test_a_failed_replacement_is_lifted_by_a_new_pod_and_not_by_time():
    record = make_record(ago=700, state=RecordState.ACCEPTED, workload=WorkloadRef("Deployment", "default", "web"))
    case = replace(make_case(records=(record,)), history=None)
    assert leaves(case) == {"a new pod of Deployment default/web is Ready": ()}


def test_the_effect_on_a_check_that_it_has_never_heard_of_is_found(monkeypatch):
    night = SafetyCheck("night", lambda _, context: Refusal("night", "") if context.now < NOW + 77 else None)
    monkeypatch.setattr(evaluation, "checks_for", lambda _: (*SAFETY_CHECKS, night))
    assert leaves(make_case()) == {"77 s pass": ()}


def test_a_bare_pod_is_not_judged_by_a_workload_that_it_does_not_have():
    assert judge_eviction(make_case(owner=None), UID).obstacles == {"bare"}


@pytest.mark.parametrize(("load", "proposed"), [(None, None), (0.1, False), (1.2, True)])
def test_a_node_without_signals_is_not_taken_for_idle(load, proposed):
    assert judge_eviction(make_case(load=load), UID).proposed is proposed


def test_a_volume_is_released_by_its_annotation_and_not_for_all_pods():
    found = leaves(make_case(local_storage=("work",), node_volumes=(NodeVolume(name="work", mounts=("/work",)),)))
    assert found[f'the pod is annotated {SAFE_VOLUMES}: "work" (only if the content may be lost)'] == ()
    assert [change for change in found if "discardEmptyDirs" in change] == []


def changed(case, **changes):
    return replace(case, context=replace(case.context, **changes))


def without_a_destination(case):
    nodes = {"n1": make_node("n1"), "n2": make_node("n2", taints=(Taint(key="gpu", value="", effect="NoSchedule"),))}
    case = changed(case, cluster=replace(case.context.cluster, nodes=nodes))
    return replace(case, standings=make_standings(n1=1.2, n2=0.1))


def test_a_new_obstacle_does_not_count_as_removing_the_one_that_it_hides():
    case = without_a_destination(make_case())

    assert judge_eviction(case, UID).obstacles == {"no-destination"}
    assert leaves(case) == {}


def test_a_change_that_reveals_the_next_obstacle_is_kept():
    found = leaves(without_a_destination(make_case(annotations={"bayplan.dev/no-evict": "true"})))

    assert found == {"bayplan.dev/no-evict is removed from the pod": ("no-destination",)}


def test_losing_the_reason_to_move_removes_no_obstacle():
    given = Given(scores={"cpu": {"n1": steady(1.3)}}, pods=[make_pod(f"web-{at}") for at in range(3)])
    context = EvictionContext(cluster=given.cluster(), policy=given.policy, observing=False)
    use = {"cpu": make_grid({"default/web-0": [0.4]})}
    case = EvictionCase(context=context, history=given.history(), pod_use=use, measured=("n1",))

    assert judge_eviction(case, UID).obstacles == {"bystander"}
    assert set(leaves(case).values()) == {()}


@pytest.mark.parametrize(
    ("replicas", "read", "annotations", "obstacles"),
    [
        pytest.param(3, True, {}, set(), id="evictable"),
        pytest.param(1, True, {}, {"bystander"}, id="last replica"),
        pytest.param(1, False, {}, set(), id="workload not read"),
        pytest.param(1, False, VETOES, {"bystander"}, id="workload not read, veto"),
    ],
)
def test_a_small_pod_may_go_only_if_its_neighbour_could_follow(replicas, read, annotations, obstacles):
    api = (make_pod(f"api-{at}", workload="api", annotations=annotations) for at in range(replicas))
    given = Given(scores={"cpu": {"n1": steady(1.3)}}, pods=[*(make_pod(f"web-{at}") for at in range(3)), *api])
    cluster = given.cluster()
    workloads = {ref: one for ref, one in cluster.workloads.items() if read or ref.name == "web"}
    context = EvictionContext(cluster=replace(cluster, workloads=workloads), policy=given.policy, observing=False)
    use = {"cpu": make_grid({"default/web-0": [0.4], "default/api-0": [0.3]})}
    case = EvictionCase(context=context, history=given.history(), pod_use=use, measured=("n1",))

    assert judge_eviction(case, UID).obstacles == obstacles


@pytest.mark.parametrize(("cpu", "destination"), [(4000, None), (0, "n2")])
def test_recorded_usage_counts_only_if_the_node_has_a_capacity(cpu, destination):
    case = replace(make_case(), history=None, standings=make_standings(n1=4.6, n2=0.1), use={"cpu": {UID: 3.9}})
    nodes = {"n1": make_node("n1", cpu=cpu), "n2": make_node("n2")}
    case = changed(case, cluster=replace(case.context.cluster, nodes=nodes), policy=make_policy("cpu"))

    assert judge_eviction(case, UID).destination == destination


def test_no_change_releases_a_bare_pod():
    assert leaves(replace(make_case(owner=None), history=None)) == {}


def test_an_slo_without_readings_is_not_varied():
    case = make_case(load=0.8)

    assert leaves(replace(case, history=replace(case.history, slos={}))) == {"cpu on n1 stays 26% higher": ()}


def test_a_threshold_that_is_off_is_not_varied():
    case = changed(
        make_case(load=0.5, slack=-1), policy=make_policy("cpu", slos=[make_slo()], only_if_node_below="off")
    )

    found = leaves(case)

    assert found["eviction.minReadyReplicas is 3"] == ("ready-floor",)
    assert not any("onlyIfNodeBelow" in change for change in found)


def test_a_namespace_that_is_not_included_can_be_added():
    policy = make_policy("cpu", scope=Scope(namespaces=Namespaces(include=("shop",))))

    assert leaves(changed(replace(make_case(), history=None), policy=policy)) == {
        "default is added to scope.namespaces.include": ()
    }


def test_a_higher_maximum_allows_for_the_places_that_are_kept():
    records = tuple(make_record(name=f"r{at}", pod_uid=f"u{at}", node=f"m{at}", workload=None) for at in range(3))
    case = make_case(load=0.1, records=records)
    tainted = replace(case.context.cluster.nodes["n1"], taints=(Taint(key="old", value="", effect="NoSchedule"),))
    cluster = replace(case.context.cluster, nodes={"n1": tainted, "n2": make_node("n2")})
    policy = case.context.policy.model_copy(update={"rules": {"nodeTaints": RULE_TYPES["nodeTaints"]()}})

    found = leaves(replace(case, context=replace(case.context, cluster=cluster, policy=policy)))

    assert found["eviction.limits allows 6 per namespace in 10m"] == ()


@pytest.mark.parametrize(
    ("measured", "varied"), [("web-0", ["p99 latency of default/web-0 stays 101% higher"]), ("web-1", [])]
)
def test_an_objective_in_one_line_is_varied_only_for_a_pod_that_is_measured(measured, varied):
    policy = make_policy("cpu", objectives={"latency": {"default/web": "p99 <= 1s"}})
    case = changed(make_case(load=0.8), policy=policy)
    grid = make_grid({f"default/{measured}": steady(0.5)})
    history = replace(
        case.history, slos={"p99 latency": grid}, slo_ranges={"p99 latency": np.full_like(grid.values, 60)}
    )

    assert [one for one in leaves(replace(case, history=history)) if "latency" in one] == varied
