"""Enrolment with the shipped services in the simulated cluster: scope without a restart, and failing open."""

import math
import threading
from dataclasses import replace

import pytest
import yaml

from descheduler.evictor import AnswerKind, delete_unbound
from descheduler.process.cycle_runner import NotLeading
from descheduler.process.rejected_policy import report_rejected_policy
from descheduler.process.service import Process
from simulator.kube import writes
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, kind_named
from simulator.services import SimulatedDescheduler, policy_file
from sources.kube.decode.fields import rfc3339
from sources.kube.enrolment import NAME, scheduler_is_live, stranded_pods
from tests.manifests import FILES
from tests.raw import raw_lease
from tests.scenarios.settings import BY_BUOYANCY
from tests.scenarios.shop import Shop

SCOPE = {"schedulerNames": ["bayplan-scheduler"], "enrolment": True}
OWN = "bayplan-system"
GONE_AND_SEEN = 23 + 2 * 15  # the Lease expires, then two cycles


def switch(shop):
    return shop.server.find("enrolments", NAME, OWN)


def schedulers(shop, app):
    return sorted(pod["spec"]["schedulerName"] for pod in shop.pods(app))


def scale(shop, app, replicas):
    with shop.server.writing() as writer:
        writer.patch(kind_named("deployments"), ("shop", app), {"spec": {"replicas": replicas}})


def overload(shop):
    """n1 is overloaded, and moving its pod of web helps."""
    shop.deploy("hog", "n1", uses=6.5)
    shop.deploy("web", "n1", "n2", "n3", uses=2)


def stranded(shop, **policy):
    """Enrol web, end the second scheduler, and add a pod before anything has noticed."""
    shop.deploy("web", "n1", uses=0.1)
    shop.install(scope=SCOPE, **policy)
    shop.run(20)
    shop.cluster.set_second_scheduler(running=False)
    scale(shop, "web", 2)
    (pod,) = stranded_pods(shop.server)
    return pod


def test_a_running_pod_of_the_default_scheduler_is_moved_and_its_replacement_enrolled():
    with Shop() as shop:
        overload(shop)
        shop.install(scope=SCOPE)
        shop.run(420)

        assert shop.evicted() == ["web"]
        assert "n1" not in shop.places("web")
        assert schedulers(shop, "web") == ["bayplan-scheduler", "default-scheduler", "default-scheduler"]
        assert not [event for event in shop.server.all("events") if "probe" in event["metadata"]["name"]]


@pytest.mark.slow
def test_nothing_is_evicted_while_admission_has_no_effect(monkeypatch):
    monkeypatch.setattr(writes, "enrol", lambda _kind, raw, _store: raw)
    with Shop() as shop:
        overload(shop)
        shop.install(scope=SCOPE)
        shop.run(420)

        assert shop.evicted() == []
        assert "enrolment is not in force in shop" in shop.refusals["scope"]
        assert switch(shop)["status"]["message"] == "the MutatingAdmissionPolicy has no effect in shop"


@pytest.mark.slow
def test_admission_is_probed_again_right_before_an_eviction(monkeypatch):
    enrol = writes.enrol

    def until_recorded(kind, raw, store):
        return raw if list(store.all(kind_named("evictionrecords"))) else enrol(kind, raw, store)

    monkeypatch.setattr(writes, "enrol", until_recorded)
    with Shop() as shop:
        overload(shop)
        shop.install(scope=SCOPE)
        shop.run(420)

        (record,) = shop.server.all("evictionrecords")
        assert "admission no longer enrols the pods of shop" in str(record)
        assert shop.evicted() == []


@pytest.mark.slow
def test_a_plan_moves_a_running_pod_of_the_default_scheduler():
    with Shop(nodes=2) as shop:
        shop.deploy("web", "n1", "n2", uses=0.1, requests=3)
        plan = {"trigger": "stable-queue", "solver": "repaired"}
        shop.install(scope=SCOPE, plan=plan, eviction={"minReadyReplicas": 1})
        shop.run(20)
        shop.deploy("big", None, uses=0.1, requests=6)
        shop.run(150)

        assert shop.evicted() == ["web"]
        assert None not in shop.places("big") | shop.places("web")


@pytest.mark.slow
@pytest.mark.parametrize("changes", [{}, {"eviction": {"paused": True}}])
def test_enrolment_fails_open_and_resumes(changes):
    with Shop() as shop:
        stranded(shop, **changes)
        shop.run(GONE_AND_SEEN)

        assert schedulers(shop, "web") == ["default-scheduler"] * 2
        assert None not in shop.places("web")
        assert len(shop.server.calls.of("delete", "pods")) == 1

        shop.cluster.set_second_scheduler(running=True)
        shop.run(16)
        scale(shop, "web", 3)
        assert schedulers(shop, "web")[0] == "bayplan-scheduler"
        assert switch(shop)["status"]["working"]


@pytest.mark.slow
@pytest.mark.parametrize("left", [[], ["search"]])
def test_it_fails_open_after_the_namespace_has_left_the_list(left):
    with Shop() as shop:
        stranded(shop)
        shop.cluster.descheduler.close()
        shop.cluster.descheduler.process.elector.release()
        policy = policy_file(yaml.safe_dump(BY_BUOYANCY | {"enforce": left, "scope": SCOPE}))
        shop.cluster.descheduler = SimulatedDescheduler(shop.server, shop.cluster.scraper, policy)
        shop.run(GONE_AND_SEEN)

        assert None not in shop.places("web")


def test_a_descheduler_that_cannot_start_on_its_policy_fails_open():
    with Shop() as shop:
        stranded(shop)
        shop.cluster.descheduler.close()
        shop.cluster.descheduler.process.elector.release()
        shop.cluster.descheduler = None
        shop.run(25)

        report_rejected_policy(shop.server, "a typo", namespace=OWN, holder="next")
        shop.run(1)

        assert not switch(shop)["spec"]["enabled"]
        assert None not in shop.places("web")


def test_a_single_run_fails_open_while_an_earlier_one_holds_the_lease():
    with Shop() as shop:
        stranded(shop)
        descheduler, shop.cluster.descheduler = shop.cluster.descheduler, None
        descheduler.close()
        shop.run(25)
        runner = Process(replace(descheduler.process.setting, holder="next", stop=threading.Event())).assemble().runner
        runner.elector.take = lambda _wait: False

        with pytest.raises(NotLeading):
            runner.once()
        shop.run(1)

        assert None not in shop.places("web")


def test_no_pod_is_deleted_while_admission_cannot_be_switched_off():
    with Shop() as shop:
        stranded(shop)
        shop.server.faults.add(
            Fail(Failure(500, "InternalError", "etcd")), method="PUT", path="*/enrolment", times=math.inf
        )
        shop.run(GONE_AND_SEEN)

        assert not shop.server.calls.of("delete", "pods")


@pytest.mark.slow
@pytest.mark.parametrize("bound_before", ["GET", "DELETE"])
def test_a_pod_that_gets_bound_meanwhile_is_not_lost(bound_before):
    with Shop() as shop:
        pod = stranded(shop)

        class Racing:
            def request(self, method, path, **options):
                if method == bound_before:
                    shop.server.bind(pod.name, "n2", "shop")
                return shop.server.request(method, path, **options)

        assert delete_unbound(Racing(), pod).kind in {AnswerKind.NOT_CALLED, AnswerKind.CONFLICT}
        assert shop.places("web") == {"n1": 1, "n2": 1}


def test_a_protected_namespace_is_not_enrolled():
    with Shop() as shop:
        shop.deploy("api", "n1", uses=0.1)
        shop.install(scope=SCOPE | {"namespaces": {"include": ["shop"]}}, eviction={"protectedNamespaces": ["shop"]})
        shop.run(20)
        shop.deploy("web", None, uses=0.1)

        assert schedulers(shop, "web") == ["default-scheduler"]
        assert "no namespace in enforce exists" in switch(shop)["status"]["message"]


def test_a_policy_without_enrolment_makes_no_call_for_it():
    with Shop() as shop:
        shop.deploy("web", "n1", uses=0.1)
        shop.install()
        shop.run(20)

        assert not shop.server.calls.of("*", "enrolments")


@pytest.mark.parametrize("duration", [1, 15])  # a leader that ends cleanly leaves a Lease of 1 s
@pytest.mark.parametrize(("periods", "live"), [(2.5, True), (3.5, False)])
def test_a_standby_has_two_and_a_half_retry_periods_to_take_over(duration, periods, live):
    election = yaml.safe_load((FILES / "kube-scheduler.yaml").read_text())["leaderElection"]
    age = duration + periods * float(election["retryPeriod"].removesuffix("s"))
    with Shop(nodes=0) as shop:
        now = shop.server.now()
        shop.server.put(
            raw_lease("bayplan-scheduler", namespace=OWN, renewTime=rfc3339(now - age), leaseDurationSeconds=duration)
        )

        assert scheduler_is_live(shop.server, OWN, now=now) == live
