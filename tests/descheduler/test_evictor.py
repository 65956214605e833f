"""The evictor's API calls and the classification of their responses."""

import math

import pytest

from descheduler import evictor
from descheduler.evictor import AnswerKind, ApiEvictor, RecordingEvictor, last_check_for, still_runs
from descheduler.process.leader_election import Elector
from policies.values.evictions import RecordState, Refusal
from policies.values.pods import Phase, Pod
from policies.values.surges import DETACHED, Detachment
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from simulator.kube.server import ApiServer
from sources.kube import api
from tests.builders import make_pod
from tests.descheduler.conftest import PutPod
from tests.raw import raw_pdb, raw_pod
from tests.simulator.kube.faults import Delayed, LostAnswer, LostRequest, Unconnected

EVICTION = "*/pods/web-0/eviction"


def door(server: ApiServer) -> ApiEvictor:
    """Return the door of a process that leads."""
    return ApiEvictor(server, barred=lambda: None)


def verbs(server: ApiServer) -> list[str]:
    """Return what was asked of the server, in order."""
    return [f"{call.verb} {call.resource}" for call in server.calls]


def test_a_pod_is_read_then_evicted_with_its_uid_as_precondition(server: ApiServer, put_pod: PutPod) -> None:
    answer = door(server).evict(put_pod())

    assert answer.kind is AnswerKind.ACCEPTED
    assert verbs(server) == ["get pods", "create pods/eviction"]
    body = server.calls.of("create", "pods/eviction")[0].body
    assert body["deleteOptions"] == {"preconditions": {"uid": "uid-web-0"}}


def test_a_pod_that_is_gone_is_not_called_for(server: ApiServer) -> None:
    answer = door(server).evict(make_pod())

    assert answer.kind is AnswerKind.GONE
    assert server.calls.of("create") == []


def test_another_pod_of_the_same_name_costs_no_disruption(server: ApiServer, put_pod: PutPod) -> None:
    server.put(raw_pdb("web", allowed=1))
    put_pod(uid="uid-new")

    answer = door(server).evict(make_pod())

    assert str(answer) == "409 another pod of that name: default/web-0 now has UID uid-new, expected uid-web-0"
    pdb = server.find("poddisruptionbudgets", "web")
    assert pdb is not None
    assert pdb["status"]["disruptionsAllowed"] == 1


def test_terminating_and_ended_pods_are_left_alone(server: ApiServer, put_pod: PutPod) -> None:
    pod = put_pod(deletionTimestamp="2027-01-15T08:00:30Z", deletionGracePeriodSeconds=30)
    server.put(raw_pod("web-1", phase=Phase.SUCCEEDED))

    kinds = [door(server).evict(each).kind for each in (pod, make_pod("web-1"))]

    assert kinds == [AnswerKind.TERMINATING, AnswerKind.GONE]
    assert server.calls.of("create") == []


@pytest.mark.parametrize(
    ("fault", "kind"),
    [
        (Unconnected(), AnswerKind.NOT_REACHED),
        (LostRequest(), AnswerKind.NOT_REACHED),
        (Fail(Failure(500, "InternalError", "no")), AnswerKind.NOT_REACHED),
        (Fail(Failure(403, "Forbidden", "no")), AnswerKind.NOT_CALLED),
    ],
)
def test_a_pod_that_cannot_be_read_is_not_evicted(
    server: ApiServer, put_pod: PutPod, fault: Unconnected | Fail | LostRequest, kind: AnswerKind
) -> None:
    server.faults.add(fault, method="GET", path="*/pods/web-0")

    answer = door(server).evict(put_pod())

    assert answer.kind is kind
    assert server.calls.of("create") == []


def test_a_read_that_is_throttled_may_be_tried_again(server: ApiServer, put_pod: PutPod) -> None:
    server.faults.add(Fail(Failure(429, "TooManyRequests", "busy", retry_after=3)), method="GET")

    answer = door(server).evict(put_pod())

    assert (answer.kind, answer.retry_after, answer.may_try_again) == (AnswerKind.THROTTLED, 3.0, True)


def test_a_budget_that_says_no_is_a_429_with_its_cause(server: ApiServer, put_pod: PutPod) -> None:
    server.put(raw_pdb("web", allowed=0))

    answer = door(server).evict(put_pod())

    assert (answer.kind, answer.may_try_again) == (AnswerKind.BUDGET, True)
    assert "The disruption budget web needs 1 healthy pods and has 1 currently" in answer.text


def test_fc_026_two_budgets_on_one_pod_are_not_tried_again(server: ApiServer, put_pod: PutPod) -> None:
    server.put(raw_pdb("web", allowed=1), raw_pdb("all", allowed=1))

    answer = door(server).evict(put_pod())

    assert (answer.kind, answer.may_try_again) == (AnswerKind.SEVERAL_BUDGETS, False)


@pytest.mark.parametrize(
    ("fault", "kind"),
    [
        (LostAnswer(), AnswerKind.UNKNOWN),
        (LostRequest(), AnswerKind.UNKNOWN),
        (Delayed(30.0), AnswerKind.UNKNOWN),
        (Delayed(1.0), AnswerKind.ACCEPTED),
        (Unconnected(), AnswerKind.NOT_REACHED),
        (Fail(Failure(504, "Timeout", "etcd")), AnswerKind.UNKNOWN),
        (Fail(Failure(403, "Forbidden", "no right")), AnswerKind.FORBIDDEN),
        (Fail(Failure(409, "Conflict", "the object has been modified")), AnswerKind.CONFLICT),
        (Fail(Failure(429, "TooManyRequests", "too many requests", retry_after=1)), AnswerKind.THROTTLED),
    ],
)
def test_faults_of_the_call_become_answers(
    server: ApiServer, put_pod: PutPod, fault: Fail | LostAnswer | Delayed, kind: AnswerKind
) -> None:
    server.faults.add(fault, method="POST", path=EVICTION)

    assert door(server).evict(put_pod()).kind is kind


def test_the_call_ends_after_two_seconds(server: ApiServer, put_pod: PutPod) -> None:
    server.faults.add(Delayed(math.inf), method="POST", path=EVICTION)
    before = server.monotonic()

    door(server).evict(put_pod())

    assert server.monotonic() - before == 2.0


def test_observing_reads_the_pod_and_calls_nothing(server: ApiServer, put_pod: PutPod) -> None:
    evictor = RecordingEvictor(server)
    pod: Pod = put_pod()

    seen, gone = evictor.evict(pod), evictor.evict(make_pod("web-9"))

    assert (seen.kind, gone.kind) == (AnswerKind.OBSERVED, AnswerKind.GONE)
    assert verbs(server) == ["get pods", "get pods"]


def test_a_lease_that_ran_out_while_the_pod_was_read_stops_the_call(server: ApiServer, put_pod: PutPod) -> None:
    elector = Elector(server, namespace="bayplan-system", holder="a", clock=server.clock)
    elector.step()
    server.clock.advance(9)
    server.faults.add(Delayed(4.9), method="GET", path="*/pods/web-0")

    answer = ApiEvictor(
        server, barred=last_check_for(leads=elector.leads, stopping=lambda: False, outdated=lambda: False)
    ).evict(put_pod())

    assert str(answer) == "not called: the lease was lost (detected after the pod was read)"
    assert server.calls.of("create", "pods/eviction") == []


@pytest.mark.parametrize(
    ("leads", "stopping", "outdated", "why"),
    [
        (True, False, False, None),
        (True, True, False, "the process is shutting down"),
        (False, False, True, "the lease was lost"),
        (True, False, True, "the policy has changed"),
    ],
)
def test_what_bars_single_evictions_to_the_last(
    *, leads: bool, stopping: bool, outdated: bool, why: str | None
) -> None:
    assert last_check_for(leads=lambda: leads, stopping=lambda: stopping, outdated=lambda: outdated)() == why


def test_a_veto_that_the_decision_did_not_know_of_stops_the_call(server: ApiServer, put_pod: PutPod) -> None:
    pod = put_pod(annotations={"bayplan.dev/no-evict": "true"})

    answer = door(server).evict(pod)

    assert str(answer) == "vetoed meanwhile: default/web-0 carries bayplan.dev/no-evict"
    assert server.calls.of("create", "pods/eviction") == []
    assert answer.state is RecordState.REFUSED


def test_whether_a_pod_still_runs_is_no_question_of_vetoes(server: ApiServer, put_pod: PutPod) -> None:
    vetoed, going = put_pod(annotations={"bayplan.dev/no-evict": ""}), make_pod("web-9")
    server.faults.add(Unconnected(), path="*/web-8")

    assert [still_runs(server, pod) for pod in (vetoed, going, make_pod("web-8"))] == [True, False, None]


@pytest.mark.parametrize(
    ("key", "before", "now", "kind"),
    [
        ("karpenter.sh/do-not-disrupt", "5m", "5m", AnswerKind.ACCEPTED),
        ("karpenter.sh/do-not-disrupt", "5m", "9h", AnswerKind.VETOED),
        ("cluster-autoscaler.kubernetes.io/safe-to-evict", "true", "true", AnswerKind.ACCEPTED),
        ("cluster-autoscaler.kubernetes.io/safe-to-evict", "true", None, AnswerKind.VETOED),
        ("cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes", "a,b", "a", AnswerKind.VETOED),
    ],
)
def test_a_permission_must_still_stand_at_the_call(server, key, before, now, kind):
    server.put(raw_pod(annotations={key: now} if now else {}))

    assert door(server).evict(make_pod(annotations={key: before})).kind is kind


BUDGET_BODY = {
    "reason": "TooManyRequests",
    "message": "Cannot evict pod as it would violate the pod's disruption budget.",
    "details": {
        "retryAfterSeconds": 10,
        "causes": [
            {
                "reason": "DisruptionBudget",
                "message": "The disruption budget web needs 3 healthy pods and has 3 currently",
            }
        ],
    },
}
SEVERAL = "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support."
EVACUATION = 'admission webhook denied the request: Eviction triggered evacuation of VMI "shop/vm-0"'
UID = (
    'Operation cannot be fulfilled on Pod "a": the UID in the precondition (1) does not match the UID in record (2). '
    "The object might have been deleted and then recreated"
)
STORED_UID = (
    'Operation cannot be fulfilled on pods "a": Precondition failed: UID in precondition: 1, UID in object meta: 2'
)
VERSION = 'Operation cannot be fulfilled on Pod "a": the ResourceVersion in the precondition (1) does not match'
UNWRITTEN = 'Timeout: couldn\'t update PodDisruptionBudget "web" due to conflicts'
SLOW = "Timeout: request did not complete within the allotted timeout"
CAUSE = {"reason": "DisruptionBudget", "message": "The disruption budget web does not allow evicting pods currently"}
# 1.34 names the budget in `details.kind` only.
OLD_403 = {"message": "pdb disruptions allowed is negative", "details": {"kind": "poddisruptionbudget"}}


def about(kind: str, text: str = "no") -> dict[str, object]:
    """Return a Status that is about an object of this kind."""
    return {"message": text, "details": {"name": "web", "kind": kind}}


@pytest.mark.parametrize(
    ("error", "kind", "state", "again"),
    [
        (api.status_error(404, about("pods")), AnswerKind.GONE, RecordState.REFUSED, False),
        (
            api.status_error(404, about("poddisruptionbudgets")),
            AnswerKind.BUDGET_UNSETTLED,
            RecordState.REFUSED,
            True,
        ),
        (api.status_error(409, about("Pod", UID)), AnswerKind.REPLACED, RecordState.REFUSED, False),
        (api.status_error(409, about("pods", STORED_UID)), AnswerKind.REPLACED, RecordState.REFUSED, False),
        (api.status_error(409, about("Pod", VERSION)), AnswerKind.CONFLICT, RecordState.REFUSED, True),
        (
            api.status_error(409, about("poddisruptionbudgets")),
            AnswerKind.BUDGET_UNSETTLED,
            RecordState.REFUSED,
            True,
        ),
        (api.status_error(429, BUDGET_BODY), AnswerKind.BUDGET, RecordState.REFUSED, True),
        (api.status_error(429, {"message": "too many"}), AnswerKind.THROTTLED, RecordState.REFUSED, True),
        (api.status_error(403, about("pods")), AnswerKind.FORBIDDEN, RecordState.REFUSED, False),
        (
            api.status_error(403, {"details": {"causes": [CAUSE]}}),
            AnswerKind.BUDGET_UNSETTLED,
            RecordState.REFUSED,
            True,
        ),
        (api.status_error(403, OLD_403), AnswerKind.BUDGET_UNSETTLED, RecordState.REFUSED, True),
        (api.status_error(401, {"message": "who"}), AnswerKind.FORBIDDEN, RecordState.REFUSED, False),
        (api.status_error(500, {"message": SEVERAL}), AnswerKind.SEVERAL_BUDGETS, RecordState.REFUSED, False),
        (api.status_error(500, {"message": "etcd timed out"}), AnswerKind.UNKNOWN, RecordState.UNKNOWN, False),
        (api.status_error(504, {"message": UNWRITTEN}), AnswerKind.BUDGET_UNSETTLED, RecordState.REFUSED, True),
        (api.status_error(504, {"message": SLOW}), AnswerKind.UNKNOWN, RecordState.UNKNOWN, False),
        (api.status_error(422, {"message": "invalid"}), AnswerKind.OTHER, RecordState.REFUSED, False),
        (api.TimedOut("2 s passed"), AnswerKind.UNKNOWN, RecordState.UNKNOWN, False),
        (api.Interrupted("reset"), AnswerKind.UNKNOWN, RecordState.UNKNOWN, False),
        (api.Undecodable("<html>"), AnswerKind.UNKNOWN, RecordState.UNKNOWN, False),
        (api.Unreachable("refused"), AnswerKind.NOT_REACHED, RecordState.REFUSED, True),
    ],
)
def test_each_error_is_one_answer(
    error: api.ApiError,
    kind: AnswerKind,
    state: RecordState,
    again: bool,  # noqa: FBT001  # a column of the table
) -> None:
    answer = evictor.classify(error)

    assert (answer.kind, answer.state, answer.may_try_again) == (kind, state, again)


def test_a_budget_answer_keeps_the_budgets_name_and_the_wait() -> None:
    answer = evictor.classify(api.status_error(429, BUDGET_BODY))

    assert str(answer) == ("429 disruption budget: The disruption budget web needs 3 healthy pods and has 3 currently")
    assert answer.retry_after == 10


def test_fc_084_a_429_that_means_started_is_an_accepted_eviction() -> None:
    begun = evictor.classify(api.status_error(429, {"message": EVACUATION}))
    plain = evictor.classify(api.status_error(429, {"message": "VMI is not evictable"}))

    assert (begun.kind, begun.state, begun.may_try_again) == (AnswerKind.BACKGROUND, RecordState.ACCEPTED, False)
    assert plain.state is RecordState.REFUSED


def test_accepted_and_observed_become_their_states() -> None:
    assert evictor.EvictionAnswer(AnswerKind.ACCEPTED).state is RecordState.ACCEPTED
    assert evictor.EvictionAnswer(AnswerKind.OBSERVED).state is RecordState.OBSERVED
    assert str(evictor.EvictionAnswer(AnswerKind.ACCEPTED)) == "201 accepted"


@pytest.mark.parametrize(("check", "kind"), [("paused", AnswerKind.NOT_CALLED), ("unreadable", AnswerKind.NOT_REACHED)])
def test_controls_are_asked_before_the_call(server, put_pod, check, kind):
    answer = ApiEvictor(server, barred=lambda: None, halted=lambda _: Refusal(check, "")).evict(put_pod())

    assert (answer.kind, verbs(server)) == (kind, ["get pods"])


@pytest.mark.parametrize(
    ("marks", "labels", "text"),
    [(None, {DETACHED: "abc"}, "detached"), (Detachment(template_hash="abc"), {}, "given back")],
)
def test_a_pod_whose_marks_have_changed_is_vetoed(marks, labels, text):
    answer = evictor.check_unchanged(raw_pod(labels=labels), make_pod(detached=marks))

    assert str(answer) == f"vetoed meanwhile: default/web-0 was {text}"
