"""Each condition of the checks about a pod's workload, and of what keeps it from surging, from both sides."""

from dataclasses import replace

from policies.eviction.checks import surge, workload
from policies.eviction.checks.two_copies import why_not_covered
from policies.values.pods import Owner
from policies.values.sightings import Sightings
from policies.values.surges import Strategy
from tests.builders import NOW, make_cluster, make_pod
from tests.policies.drains.cases import MARKS, POD, SIBLING, WEB, make_pdb
from tests.policies.eviction.scenes import (
    HPA,
    OPTIONAL,
    REPAIR,
    RESTART,
    SURGES,
    UNREAD,
    UNREADY,
    assert_says,
    cases,
    scene,
    surged,
)

CLONES = {
    "workload": {"ref": replace(WEB.ref, kind="CloneSet")},
    "eviction": {"scalableOwners": [{"apiVersion": "apps.kruise.io/v1", "kind": "CloneSet", "resource": "clonesets"}]},
}
STATEFUL = {"workload": {"ref": replace(WEB.ref, kind="StatefulSet")}}
OTHER_SCHEDULER = {"template": {"scheduler_name": "other"}}
SELECTING = {"policy": {"scope": {"podSelector": {"matchLabels": {"team": "a"}}}}}
JUST_BOUND = {"bound_at": NOW - 1}


@cases(
    {
        "not read": (CLONES | UNREAD, "its scale subresource was not read"),
        "failed": (CLONES | {"cluster": {"workloads": {}, "unreadable": {"CloneSet/scale": "403"}}}, "this kind: 403"),
    }
)
def test_unknown_workload_is_explained(given, expected):
    assert_says(workload.check_rollout(*scene(given)), expected)


def test_unknown_revisions_do_not_match():
    assert_says(workload.check_revision(*scene(STATEFUL)), "runs revision unknown")


def test_unknown_workload_has_no_order():
    assert workload.check_stateful_set_order(*scene(UNREAD)) is None


@cases(
    {
        "repair of an unready pod": (REPAIR | {"pod": UNREADY}, None),
        "repair": (REPAIR, "0 Ready replicas"),
        "unready pod, for load": ({"pod": UNREADY}, "0 Ready replicas"),
    }
)
def test_floor(given, expected):
    assert_says(workload.check_ready_floor(*scene(given)), expected)


@cases(
    {
        "stuck": (RESTART | {"pod": UNREADY | JUST_BOUND}, "bound for 1 s"),
        "Ready": (RESTART | {"pod": JUST_BOUND}, None),
        "moved": ({"pod": UNREADY | JUST_BOUND}, None),
    }
)
def test_only_a_stuck_pod_ages_from_its_binding(given, expected):
    assert_says(workload.check_min_age(*scene(given)), expected)


@cases(
    {
        "bare": ({"pod": {"owner": None}}, None),
        "other scheduler": (OTHER_SCHEDULER, "names the scheduler other"),
        "for a repair": (OTHER_SCHEDULER | REPAIR, None),
        "as before": (OTHER_SCHEDULER | {"pod": {"scheduler_name": "other"}}, None),
        "in scope": (OTHER_SCHEDULER | {"policy": {"scope": {"schedulerNames": ["other"]}}}, None),
        "never selected": (SELECTING, None),
    }
)
def test_template(given, expected):
    assert_says(workload.check_template(*scene(given)), expected)


def test_only_a_rule_for_placement_waits_for_a_second_sighting():
    seen = {"context": {"sightings": Sightings(at=NOW)}, "eviction": {"misplacedFor": "1s"}}

    assert workload.check_just_misplaced(*scene(seen)) is None
    assert_says(workload.check_just_misplaced(*scene(seen | REPAIR)), "misplaced for 0 s")


@cases(
    {
        "unknown workload": (UNREAD, "was not read"),
        "unknown strategy": ({"workload": {"strategy": None}}, "was not read"),
        "unknown template": ({"cluster": {"templates": {}}}, "its ReplicaSet is not known"),
        "orphan": ({"pod": {"owner": None}, "cluster": {"workload_of": {POD.uid: WEB.ref}}}, "ReplicaSet is not known"),
        "bare": ({"pod": {"owner": None}}, "default/web-0 is not a Deployment"),
        "Rollout": ({"workload": {"ref": replace(WEB.ref, kind="Rollout")}}, "argoRollouts is false"),
        "not plain": ({"workload": {"strategy": Strategy(plain=False)}}, "not a plain canary"),
        "grew last time": ({"records": [surged("Done", surge={"added": 1})]}, "gained 1 replica"),
        "PDB selects nothing": ({"pdbs": [make_pdb(selector=None)]}, None),
        "detached sibling is leaving": ({"others": [replace(SIBLING, terminating=True, **MARKS)]}, None),
    }
)
def test_obstacle(given, expected):
    assert_says(surge.why_no_surge(*scene(SURGES | given)), expected)


def test_no_setting_lets_a_stateful_set_surge():
    assert why_not_covered(*scene(STATEFUL)) == "StatefulSet default/web is not a Deployment"
    assert surge.runs_alone(make_pod(owner=Owner("StatefulSet", "web", "uid")), WEB, make_cluster())


def test_only_a_hash_is_turned_into_marks():
    assert surge.detached_labels(make_pod()) == {"app": "web"}
    assert surge.detached_labels(POD)["bayplan.dev/detached"] == "abc"


@cases(
    {
        "optional": (OPTIONAL | {"context": HPA}, "add a replica for good"),
        "for load": ({"context": HPA}, None),
        "other obstacle": (OPTIONAL | {"context": HPA | {"surge_obstacle": lambda _: "quota"}}, "quota"),
    }
)
def test_only_optional_moves_are_not_worth_a_replica(given, expected):
    assert_says(surge.ask_for_obstacle(*scene(given)), expected)


@cases(
    {
        "autoscaler": ({"context": HPA}, "add a replica for good"),
        "unknown size": ({"context": HPA, "workload": {"wanted": None}}, "add a replica for good"),
        "enough replicas": ({"context": HPA, "workload": {"wanted": 2}}, None),
        "unknown workload": (UNREAD | {"context": HPA}, None),
        "interrupted twice": ({"records": [surged(cause="refused", ago=ago) for ago in (1, 2)]}, "last 2 surges"),
    }
)
def test_eviction_is_better_than_a_surge(given, expected):
    assert_says(surge.why_evict_instead(*scene(given)), expected)
