"""An attempt that an admission webhook denied keeps counting: its operator may restart the pod instead."""

import math

import pytest

from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from tests.descheduler.cycles import refusals
from tests.descheduler.plans.under_way import started, two_victims
from tests.descheduler.site import Site, policy
from tests.simulator.kube.faults import LostRequest

DENIAL = 'admission webhook "cleaner.example.invalid" denied the request: the operator will restart this pod'
TIMEOUT = 'Internal error occurred: failed calling webhook "cleaner.example.invalid": context deadline exceeded'
ANSWERS = [*(Failure(status, "", DENIAL) for status in (400, 403, 404, 409, 429, 500)), Failure(500, "", TIMEOUT)]


def hot(fault):
    site = Site(policy=policy(), demands={"web": 1.0}, others={"n1": 2.6})
    site.add("web", "n1", "n1", "rest")
    site.server.faults.add(fault, path="*/eviction", times=math.inf)
    return site


@pytest.mark.parametrize("failure", ANSWERS)
def test_denied_eviction_is_asked_once_and_stays_in_flight(failure):
    site = hot(Fail(failure))
    process = site.process()
    process.run()
    process.run(after=80)

    assert refusals(process, after=220) == {"web-0": "recorded", "web-1": "in-flight"}
    assert site.evictions() == ["web-0"]
    assert site.records()["web-0"]["state"] == "Denied"
    assert "cleaner.example.invalid" in site.records()["web-0"]["answer"]
    assert all("cleaner.example.invalid" in message for _, message in site.events("EvictionUnknown"))


def test_call_that_timed_out_keeps_counting_as_a_webhook_may_have_seen_it():
    site = hot(LostRequest())
    process = site.process()
    process.run()
    process.run(after=80)

    assert refusals(process, after=220) == {"web-0": "recorded", "web-1": "in-flight"}
    assert "perhaps in an admission webhook" in site.records()["web-0"]["answer"]


@pytest.mark.parametrize(
    "failure",
    [
        Failure(403, "Forbidden", 'pods "web-0" is forbidden: User "bayplan" cannot create resource "pods/eviction"'),
        Failure(429, "TooManyRequests", "Cannot evict pod as it would violate the pod's disruption budget."),
    ],
)
def test_refusal_by_the_api_server_itself_does_not_count(failure):
    site = hot(Fail(failure))

    site.process().run()

    assert site.records()["web-0"]["state"] == "Refused"


def test_denial_that_nobody_acts_on_is_no_failed_replacement():
    site = hot(Fail(ANSWERS[0]))
    process = site.process()
    process.run()

    process.run(after=600)

    assert site.evictions() == ["web-0", "web-1"]


def test_plan_ends_at_a_denial_and_its_record_keeps_counting():
    site = two_victims()
    process = started(site)
    site.server.faults.add(Fail(Failure(429, "", DENIAL)), path="*/eviction", times=math.inf)

    result = process.attempt()

    assert result.outcome == "Aborted"
    assert DENIAL in result.detail
    assert len(site.server.calls.of("create", "pods/eviction")) == 1
    assert [raw["status"]["state"] for raw in site.server.all("evictionrecords")] == ["Denied"]
