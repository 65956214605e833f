"""Which new pods the webhook changes, and how. The records are written by hand, and no descheduler runs."""

import math

import pytest

from policies.values.evictions import RecordState
from policies.values.steering import GATE, STEERED_TO
from policies.values.surges import Surge, SurgePhase
from simulator.kube.faults import Fail
from simulator.kube.objects import too_many_requests
from sources.kube.decode.pods import decode_pod
from sources.kube.gates import lift_gate, list_gated
from tests.scenarios.steering.admission_requests import open_move, request_for
from tests.scenarios.steering.site import GATE_ROLES, GATES, ROLES

PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"


def destinations(site):
    return [pod["metadata"]["annotations"][STEERED_TO] for pod in site.steered()]


def test_each_move_takes_one_pod_of_a_scale_up(site):
    site.overload().start_webhooks()
    open_move(site, "first")
    open_move(site, "second", destination="busy")

    site.scale("web", 9)
    site.kill_webhooks()
    site.start_webhooks().scale("web", 12)

    assert destinations(site) == ["calm", "busy"]


@pytest.mark.parametrize("earlier_claim", [False, True])
def test_replica_that_is_overtaken_between_its_read_and_write_steers_nothing(site, earlier_claim):
    one, other = site.overload().start_webhooks().cluster.steering
    if earlier_claim:
        open_move(site, "earlier")
        one.review(request_for(site))
    open_move(site)
    answers = []

    class Overtake:
        def meet(self, call, serve, **_):
            if call.method != "GET":
                answers.append(other.review(request_for(site)))
            return serve()

    site.server.faults.add(Overtake(), user="steering-0", times=2)
    answers.append(one.review(request_for(site)))

    assert ["patch" in answer for answer in answers] == [True, False]


def test_other_pods_are_not_changed_and_cost_no_call(site):
    replica, _ = site.overload().start_webhooks().cluster.steering
    open_move(site)
    site.server.faults.add(Fail(too_many_requests()), user="steering-*", times=math.inf)

    site.roll_out("web")
    site.scale("hog", 2)

    assert replica.reviewer.review(request_for(site, dryRun=True)) == {"allowed": True}
    assert replica.reviewer.review(request_for(site, namespace="other")) == {"allowed": True}
    assert (len(site.pods()), site.steered()) == (6, [])
    assert not any(one.reviewer.failed_writes for one in site.cluster.steering)


@pytest.mark.parametrize(
    ("record", "seconds"),
    [({}, 61), ({"state": RecordState.REFUSED}, 0), ({"surge": Surge(phase=SurgePhase.GIVING_BACK)}, 0)],
)
def test_move_that_is_over_takes_no_pod(site, record, seconds):
    open_move(site.overload().start_webhooks(), **record)
    site.run(seconds)

    site.scale("web", 2)

    assert not site.steered()


def test_pod_passes_unchanged_if_the_claim_fails(site):
    open_move(site.overload().start_webhooks())
    site.server.faults.add(Fail(too_many_requests()), user="steering-*", times=math.inf)

    site.scale("web", 2)

    assert (len(site.pods("web")), site.steered()) == (2, [])


def test_only_the_namesake_replaces_a_pod_of_a_stateful_set(site):
    open_move(site.overload(kind="StatefulSet", spec={}).start_webhooks(), surge=None)

    site.patch("statefulsets", "web", {"spec": {"replicas": 2}}, "shop")
    site.server.remove("pods", "web-0", "shop")

    assert [pod["metadata"]["name"] for pod in site.steered()] == ["web-0"]


@pytest.mark.parametrize("liked", [[], ["busy"], ["calm", "busy"]])
def test_preference_wins_over_the_owners_and_is_not_taken_for_it(site, liked):
    fields = ({"key": "metadata.name", "operator": "In", "values": [name]} for name in liked)
    own = [{"weight": 100, "preference": {"matchFields": [field]}} for field in fields]
    site.overload(spec={"affinity": {"nodeAffinity": {PREFERRED: own}}} if own else {}).start_webhooks()
    open_move(site, alternatives=("calm", "busy"))

    site.scale("web", 2)
    site.run(1)

    (added,) = (pod["spec"]["affinity"] for pod in site.steered())
    assert [*added["nodeAffinity"]] == [PREFERRED]
    assert added["nodeAffinity"][PREFERRED][: len(own)] == own
    assert site.nodes_of("web") == ["calm", "hot"]
    old, new = map(decode_pod, site.pods("web"))
    assert new.constraints == old.constraints


def test_alternative_is_next_if_the_checked_node_is_gone(site):
    open_move(site.overload().start_webhooks(), destination="gone", alternatives=("gone", "calm"))

    site.scale("web", 2)
    site.run(1)

    assert site.nodes_of("web") == ["calm", "hot"]


def test_no_gate_is_set_without_the_rights_to_lift_it(site):
    open_move(site.overload().start_webhooks(steering=GATES, roles=ROLES))

    site.scale("web", 2)

    assert [pod["spec"].get("schedulingGates") for pod in site.steered()] == [None]
    assert "no pod is gated" in next(iter(site.cluster.steering[0].reviewer.troubles()))


def test_no_gate_is_set_while_the_watch_outlasts_the_right_to_patch(site):
    role, binding = GATE_ROLES
    reading = role | {"rules": [rule for rule in role["rules"] if "patch" not in rule["verbs"]]}
    open_move(site.overload().start_webhooks(steering=GATES, roles=[*ROLES, reading, binding]))

    site.scale("web", 2)

    assert [pod["spec"].get("schedulingGates") for pod in site.steered()] == [None]


@pytest.mark.parametrize("refused", [False, True])
def test_new_replica_lifts_the_gate_of_a_dead_one_even_if_it_cannot_nominate(site, refused):
    open_move(site.overload().start_webhooks(steering=GATES))
    site.scale("web", 2)
    site.kill_webhooks()
    assert list_gated(site.server)
    if refused:
        site.server.faults.add(Fail(too_many_requests()), path="*/status", times=math.inf)

    site.start_webhooks(steering=GATES).run(1)

    assert site.nodes_of("web") == ["calm", "hot"]


@pytest.mark.parametrize("spec", [{}, {"preemptionPolicy": "Never"}])
def test_pod_that_fits_nowhere_loses_its_nomination_so_that_a_node_is_bought(site, spec):
    open_move(site.overload(spec=spec | {"nodeSelector": {"pool": "new"}}).start_webhooks(steering=GATES))
    site.scale("web", 2)
    site.cluster.steering[0].step()
    assert {decode_pod(pod).nominated_node for pod in site.pods("web")} == {None, "calm"}

    site.run(3)

    assert {decode_pod(pod).nominated_node for pod in site.pods("web")} == {None}


def test_forged_marks_get_no_nomination(site):
    metadata = {"namespace": "shop", "name": "forged", "annotations": {STEERED_TO: "calm"}}
    spec = {"containers": [], "schedulingGates": [{"name": GATE}]}
    site.server.put({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})

    site.start_webhooks(steering=GATES)

    pod = decode_pod(site.server.find("pods", "forged", "shop"))
    assert (pod.gated, pod.nominated_node) == (False, None)


def test_lifting_spares_other_gates_and_survives_a_conflict(site):
    site.deploy("web", [None], spec={"schedulingGates": [{"name": "example.org/queue"}, {"name": GATE}]})
    (gated,) = list_gated(site.server)
    site.patch("pods", gated.pod.name, {"metadata": {"labels": {"seen": "yes"}}}, "shop")

    lift_gate(site.server, gated)

    assert site.pods("web")[0]["spec"]["schedulingGates"] == [{"name": "example.org/queue"}]
