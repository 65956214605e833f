"""Answers that only look like others, and pods that change between the last read and the call."""

import pytest

from descheduler.evictor import (
    AnswerKind,
    ApiEvictor,
    EvictionAnswer,
    check_unchanged,
    classify,
    delete_unbound,
    still_runs,
)
from policies.values.pods import NO_EVICT, Phase
from policies.values.surges import DETACHED
from sources.kube.api import Forbidden, StatusCause
from tests.builders import make_pod
from tests.descheduler.acts import is_going
from tests.descheduler.builders import NEW, OLD
from tests.raw import raw_pod
from tests.simulator.kube.faults import Before, Unconnected


@pytest.mark.parametrize("message", ["triggered evacuation", "UID in precondition"])
def test_known_words_count_only_with_their_status(message):
    assert classify(Forbidden(403, message=message)) == EvictionAnswer(AnswerKind.FORBIDDEN, message)


def test_only_what_a_budget_says_replaces_the_message():
    causes = StatusCause("Other", "a"), StatusCause("DisruptionBudget", ""), StatusCause("DisruptionBudget", "b")

    assert classify(Forbidden(403, message="no", causes=causes)).text == "b"


def test_ended_pod_without_labels_or_annotations_can_be_cleaned_up():
    seen = {"metadata": {"uid": "uid-web-0"}, "status": {"phase": "Failed"}}

    assert check_unchanged(seen, make_pod(phase=Phase.FAILED)) is None


def test_barred_process_evicts_nothing(server, put_pod):
    assert ApiEvictor(server, barred=lambda: "no lease").evict(put_pod()).kind is AnswerKind.NOT_CALLED


def test_pod_that_is_given_back_during_the_call_stays(server):
    server.put(raw_pod(labels={DETACHED: "abc"}))
    server.faults.add(Before(lambda: server.put(raw_pod())), path="*/eviction")

    answer = ApiEvictor(server, barred=lambda: None).evict_detached(OLD, replacement=None)

    assert (answer.kind, is_going(server)) == (AnswerKind.CONFLICT, False)


@pytest.mark.parametrize(("name", "why"), [("other", "404 gone"), ("new", "did not stay Ready")])
def test_answer_says_what_is_wrong_with_the_replacement(server, name, why):
    unready = {"ready": False, "ready_since": None}
    server.put(raw_pod(name, **unready))

    answer = ApiEvictor(server, barred=lambda: None).evict_detached(OLD, replacement=make_pod("new", **unready))

    assert why in answer.text


def test_vetoed_pod_still_runs_and_an_unread_one_may(server, put_pod):
    pod = put_pod(annotations={NO_EVICT: "true"})
    server.faults.add(Unconnected())

    assert [still_runs(server, one) for one in (pod, pod, NEW)] == [None, True, False]


@pytest.mark.parametrize(
    ("fields", "bound_meanwhile", "kind"),
    [
        ({}, False, AnswerKind.ACCEPTED),
        ({}, True, AnswerKind.CONFLICT),
        ({"node": "n1"}, False, AnswerKind.NOT_CALLED),
        ({"node": "n1", "uid": "other"}, False, AnswerKind.REPLACED),
    ],
)
def test_only_a_pod_without_a_node_is_deleted(server, fields, bound_meanwhile, kind):
    server.put(raw_pod(**{"node": None} | fields))
    server.faults.add(Before(lambda: server.put(raw_pod())), method="DELETE", times=bound_meanwhile)

    assert (delete_unbound(server, make_pod()).kind, is_going(server)) == (kind, kind is AnswerKind.ACCEPTED)


def test_refusal_by_an_admission_policy_names_it_and_is_not_retried_like_a_budgets():
    said = "ValidatingAdmissionPolicy 'bayplan-reach' with binding 'bayplan-reach' denied request: only undoing"

    answer = classify(Forbidden(403, message=f'pods "web" is forbidden: {said}'))

    assert str(answer) == "403 forbidden: blocked by the admission policy bayplan-reach: only undoing"
    assert not answer.may_try_again
