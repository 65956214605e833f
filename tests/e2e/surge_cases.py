"""What may happen during a surge, and where there must be none. These run side by side, under one descheduler."""

import time
from functools import partial

from controlplane import objects
from controlplane.objects import PodShape
from controlplane.observer import Observer, controller
from controlplane.waiting import never
from tests.e2e.scenes import node_of
from tests.e2e.surging import HASH, LANDING_TIMEOUT, READY_FOR, name_of

ZONE = "topology.kubernetes.io/zone"
CASES = {}


def case_of(**variants):
    """Register a case, once for each named variant if there are any."""

    def register(play):
        for name, variant in variants.items():
            CASES[f"{play.__name__}-{name}"] = partial(play, variant=variant)
        if not variants:
            CASES[play.__name__] = play
        return play

    return register


def moves(case):
    """Let the replacement become Ready, and assert that the old pod is then evicted without downtime."""
    new = case.replacement()
    case.probe(new)
    assert case.ended()["phase"] == "Done"
    assert [surge.end for surge in case.audit().surges] == ["evicted"]
    assert node_of(new) != case.source
    return new


def is_given_back(case, cause, **rules):
    """Assert that the old pod runs under its ReplicaSet again; return the move and the seconds it was detached."""
    move = case.ended()
    assert (move["phase"], move["cause"]) == ("Undone", cause), move
    (surge,) = case.audit(**rules).surges
    assert surge.end == "given back"
    assert controller(case.current()) == controller(case.old)
    assert name_of(case.old) not in [call.name for call in case.writes() if call.subresource == "eviction"]
    return move, surge.ended - surge.began


def stays(case, reason):
    """Assert that the refusal names the reason, and that nothing is written."""
    case.wait_refused(reason)
    assert (case.writes(), case.records()) == ([], [])


def selecting(case):
    return {"matchLabels": {"app": case.app}}


def preferring(key, value):
    term = {"matchExpressions": [{"key": key, "operator": "In", "values": [value]}]}
    return {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "preference": term}]}}


@case_of()
def service_always_has_an_endpoint_and_only_the_pod_is_written(case):
    case.deploy().create("v1", "Service", {"selector": {"app": case.app}, "ports": [{"port": 80}]})

    def ready_endpoints():
        endpoints = (change.body.get("endpoints") or () for change in slices.changes)
        return [sum(one["conditions"]["ready"] for one in each) for each in endpoints]

    with Observer(case.api, f"/apis/discovery.k8s.io/v1/namespaces/{case.app}/endpointslices") as slices:
        case.wait(lambda: ready_endpoints()[-1:] == [1], "the endpoint")
        first = len(slices.changes) - 1
        moves(case.heat())
        case.wait(lambda: ready_endpoints()[-1] == 1, "the old endpoint to go")

    assert set(ready_endpoints()[first:]) == {1, 2}
    assert case.api.get(case.deployment_path)["metadata"]["generation"] == 1
    assert {(call.resource, call.name) for call in case.writes()} == {("pods", name_of(case.old))}
    # Argo CD prunes only objects without an owner.
    assert all(change.body["metadata"].get("ownerReferences") for change in case.changes("Pod"))


@case_of(one=1, two=2)
def two_replicas_stay_ready_under_min_available(case, variant):
    case.deploy(2).budget(minAvailable=variant)

    moves(case.heat())

    assert [one.left for one in case.audit().evictions] == [2]


@case_of(min_available=({"minAvailable": 1}, [0, 0, 1]), max_unavailable=({"maxUnavailable": 1}, [1, 1, 2]))
def budget_allows_the_eviction_once_the_replacement_is_ready(case, variant):
    spec, allowances = variant
    case.deploy().budget(**spec)

    def wait_allowed(count):
        case.wait(lambda: case.budgets()[-1]["status"]["disruptionsAllowed"] == count, f"an allowance of {count}")

    wait_allowed(allowances[0])
    case.heat().replacement()
    wait_allowed(allowances[1])
    moves(case)

    assert max(one.get("status", {}).get("disruptionsAllowed", 0) for one in case.budgets()) == allowances[2]


@case_of(max_unavailable={"maxUnavailable": 0}, min_available={"minAvailable": "100%"})
def budget_that_never_allows_an_eviction_is_a_veto(case, variant):
    case.deploy().budget(**variant)

    stays(case.heat(), "never allows")


@case_of()
def drain_takes_the_spare_disruption(case):
    case.deploy(2, spec={"minReadySeconds": 10}).budget(minAvailable=2)
    (sibling,) = {*map(name_of, case.pods())} - {name_of(case.old)}
    uid = next(pod["metadata"]["uid"] for pod in case.pods() if name_of(pod) == sibling)

    new = case.heat().replacement()
    # Otherwise the sibling's replacement, if created in the same second, could be taken for the surge's.
    case.wait(lambda: case.records()[0]["status"].get("replacement"), "the record to name the replacement")
    case.probe(new)
    case.wait(lambda: case.scene.evict(sibling, uid=uid) == 201, "the drain's eviction")
    # The ReplicaSet would delete the sibling's unready successor, and the budget keeps both Ready pods.
    case.wait(lambda: case.records()[0]["status"]["surge"]["stalled"], "the undo to wait")
    waiting = {*map(name_of, case.make_ready())}

    _, seconds = is_given_back(case, "refused")
    assert {*map(name_of, case.pods())} == waiting - {name_of(new)}
    assert seconds > LANDING_TIMEOUT - READY_FOR


@case_of()
def unschedulable_replacement(case):
    case.deploy()
    # Only admission knows that new pods ask for a resource which no node has.
    limits = [{"type": "Container", "defaultRequest": {"ephemeral-storage": "1Gi"}}]
    case.create("v1", "LimitRange", {"limits": limits})

    is_given_back(case.heat(), "unschedulable")


@case_of(cannot_pull=("Pending", "ImagePullBackOff"), crashes=("Running", "CrashLoopBackOff"))
def replacement_that_does_not_start(case, variant):
    phase, reason = variant
    new = case.deploy().heat().replacement()
    (container,) = new["status"]["containerStatuses"]
    waiting = container | {"state": {"waiting": {"reason": reason}}}

    case.api.patch(f"{case.path(new)}/status", {"status": {"phase": phase, "containerStatuses": [waiting]}})

    _, seconds = is_given_back(case, "not-ready")
    assert seconds > LANDING_TIMEOUT - READY_FOR


@case_of()
def replacement_is_ready_for_a_moment_only(case):
    new = case.deploy().heat().replacement()

    for _ in range(3):
        case.probe(new)
        time.sleep(READY_FOR / 2)
        case.probe(new, ready=False)
        time.sleep(1)

    is_given_back(case, "not-ready")


@case_of()
def replacement_lands_on_the_same_node(case):
    affinity = preferring("kubernetes.io/hostname", case.node())
    case.deploy(schedulerName="default-scheduler", affinity=affinity).heat()

    _, seconds = is_given_back(case, "bad-node")

    assert seconds < LANDING_TIMEOUT
    never(lambda: len(case.records()) > 1, "another attempt", during=10, interval=1)


@case_of()
def admission_rejects_the_replacement(case):
    case.deploy()
    restricted = {"pod-security.kubernetes.io/enforce": "restricted"}
    case.api.patch(f"/api/v1/namespaces/{case.app}", {"metadata": {"labels": restricted}})

    move, seconds = is_given_back(case.heat(), "not-created")

    assert "violates PodSecurity" in move["message"]
    assert seconds < LANDING_TIMEOUT


@case_of(with_history=10, without_history=0)
def rollout_begins(case, variant):
    case.deploy(spec={"revisionHistoryLimit": variant}).heat().replacement()

    case.edit(template={"metadata": {"labels": {"release": "2"}}})
    case.wait(lambda: any("release" in pod["metadata"]["labels"] for pod in case.pods()), "the new revision")
    case.settle(1)

    assert case.ended()["phase"] != "Done"
    assert [pod["metadata"]["labels"].get("release") for pod in case.pods()] == ["2"]
    case.audit()


@case_of(up=3, down=1, to_zero=0)
def deployment_is_scaled(case, variant):
    case.deploy(2).heat().replacement()

    case.edit(replicas=variant)

    case.wait(lambda: len(case.pods()) != 3, "the ReplicaSet to be scaled")
    case.settle(variant)
    assert case.ended()["phase"] == ("Done" if variant else "Undone")
    case.audit()


@case_of()
def operator_rewrites_an_annotation(case):
    case.deploy().heat().replacement()

    edited = case.api.patch(case.deployment_path, {"metadata": {"annotations": {"example.org/reconciled": "1"}}})

    assert edited["metadata"]["generation"] == 2
    moves(case)


@case_of()
def second_copy_is_ready_only_as_the_leader(case):
    is_given_back(case.deploy().heat(), "not-ready")

    case.wait_refused("Ready only as the leader")


@case_of()
def deployment_is_deleted(case):
    case.deploy().heat().replacement()

    case.api.delete(case.deployment_path)

    case.wait(lambda: not case.pods(), "both pods to go")
    assert case.ended()["phase"] != "Done"
    case.audit()


@case_of(pod=lambda case: case.path(case.old), node=lambda case: f"/api/v1/nodes/{case.source}")
def old_pod_dies(case, variant):
    new = case.deploy().heat().replacement()

    case.api.delete(variant(case))
    never(lambda: name_of(new) not in map(name_of, case.pods()), "the replacement's deletion", during=6, interval=1)
    # The pod garbage collector would take a minute.
    case.api.delete(case.path(case.old), gracePeriodSeconds="0")

    assert case.ended()["phase"] == "Abandoned"
    case.settle(1)
    assert ([*map(name_of, case.pods())], case.audit().evictions) == ([name_of(new)], ())


@case_of(all_revisions={}, match_label_keys={"matchLabelKeys": [HASH]})
def hard_spread_keeps_the_replacement_in_its_zone(case, variant):
    spread = {"topologyKey": ZONE, "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", "labelSelector": selecting(case)}
    case.node("a"), case.node("b")
    case.deploy(2, topologySpreadConstraints=[spread | variant], affinity=preferring(ZONE, "b"))
    same_zone, _ = case.node("a", use=0.4), case.node("b", use=0.0)

    assert node_of(moves(case.heat(spare=False))) == same_zone


@case_of()
def anti_affinity_with_every_zone_taken(case):
    apart = [{"topologyKey": ZONE, "labelSelector": selecting(case)}]
    case.node("a"), case.node("b")
    case.deploy(2, affinity={"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": apart}})

    stays(case.heat(), "anti-affinity")


@case_of()
def host_port_moves_to_another_node(case):
    moves(case.deploy(container={"ports": [{"containerPort": 80, "hostPort": 8080}]}).heat())


@case_of()
def replacement_would_have_to_preempt(case):
    case.scene.create(objects.priority_class(case.app, 1000))
    case.deploy(priorityClassName=case.app, container={"resources": {"requests": {"cpu": "5"}}})
    case.scene.pod("lowly", PodShape(cpu="5", spec={"nodeName": case.node()}))

    stays(case.heat(spare=False), "no-destination")


@case_of(replacement_starts=False, replacement_is_ready=True)
def source_is_cordoned(case, variant):
    """The Deployment controls the detached pod, which thus blocks no drain. So the move goes on."""
    new = case.deploy(spec={"minReadySeconds": 10}).heat().replacement()
    if variant:
        case.probe(new)

    case.api.patch(f"/api/v1/nodes/{case.source}", {"spec": {"unschedulable": True}})

    assert controller(case.current())["kind"] == "Deployment"
    if not variant:
        case.probe(new)
    assert case.ended()["phase"] == "Done"
    (surge,) = case.audit().surges
    assert surge.ended - surge.began < LANDING_TIMEOUT


@case_of(replacement_starts=False, replacement_is_ready=True)
def sibling_turns_unready(case, variant):
    case.deploy(2)
    (sibling,) = (pod for pod in case.pods() if name_of(pod) != name_of(case.old))
    new = case.heat().replacement()

    case.probe(sibling, ready=False)
    if variant:
        case.probe(new)

    is_given_back(case, "refused" if variant else "not-ready", pending={case.app})
    assert {*map(name_of, case.pods())} == {name_of(case.old), name_of(sibling)}


def _by_hash(case):
    return {HASH: case.deploy().old["metadata"]["labels"][HASH]}


def _claim(case):
    volume = {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "nfs": {"server": "nfs", "path": "/"}}
    head = {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": case.app}}
    case.scene.create(head | {"spec": volume})
    claim = {"volumeName": case.app, "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    case.create("v1", "PersistentVolumeClaim", claim)
    case.deploy(volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": case.app}}])


def _quota(case):
    case.deploy().create("v1", "ResourceQuota", {"hard": {"pods": "1"}})
    path = f"/api/v1/namespaces/{case.app}/resourcequotas/{case.app}"
    case.wait(lambda: case.api.get(path)["status"].get("used"), "the quota's status")


# What the workload's own manifests rule out is in tests/descheduler/moves/surge/test_no_surge.py.
REFUSALS = {
    "rolling_out": (lambda case: case.deploy().edit(template={"metadata": {"labels": {"release": "2"}}}), "rollout"),
    "claim": (_claim, "cannot be used on two nodes"),
    "service": (
        lambda case: case.create("v1", "Service", {"selector": _by_hash(case), "clusterIP": "None"}),
        "Service",
    ),
    "network_policy": (
        lambda case: case.create(
            "networking.k8s.io/v1", "NetworkPolicy", {"podSelector": {"matchLabels": _by_hash(case)}}
        ),
        "NetworkPolicy",
    ),
    "quota": (_quota, "uota"),
}


@case_of(**REFUSALS)
def refused(case, variant):
    prepare, reason = variant
    prepare(case)

    stays(case.heat(), reason)
