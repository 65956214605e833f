"""The report and the metrics show one state with its cause, also when no pod is a candidate."""

import math
from dataclasses import replace

import pytest

from descheduler.reporting.reporter import encode_state
from evaluation.rbac import Grant, Rights
from extender.caches import decode_report
from policies.model.policy import enforcing_in
from policies.values.status import CauseKind, State, Status
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, timestamp
from tests.descheduler.builders import make_policy
from tests.descheduler.cycles import saturated_site
from tests.descheduler.process.parts import runner
from tests.descheduler.site import CPU, OWN, Site, policy
from tests.descheduler.stops import forbid_leases, kill_extender, pause, reject
from tests.raw import raw_namespace, raw_node


def quiet():
    site = Site()
    site.add("web", "n1", "n2", "n3")
    site.signals.nodes = dict.fromkeys(("n1", "n2", "n3", "rest"), 0.2)
    return site


def report(site):
    return site.server.find("deschedulerreports", "descheduler", OWN)


def may_evict_in(site, *namespaces):
    others = (grant for grant in site.rights.grants if "pods/eviction" not in grant.resources)
    evicts = Grant(groups=frozenset({""}), resources=frozenset({"pods/eviction"}), verbs=frozenset({"create"}))
    site.rights = Rights((*others, *(replace(evicts, namespace=name) for name in namespaces)))


def cordon(site):
    for node in ("n2", "n3"):
        site.server.put(site.server.find("nodes", node) | {"spec": {"unschedulable": True}})


def forbid(path):
    fault = Fail(Failure(403, "Forbidden", "no right"))
    return lambda site: site.server.faults.add(fault, method="GET", path=path, times=math.inf)


def signals(**changes):
    return lambda site: setattr(site, "signals", replace(site.signals, **changes))


def saturated_for_a_minute(*, before):
    return lambda site: site.signals.nodes.update(n1=lambda at: 1.4 if at > site.clock.now() - 60 else before)


def settings(**eviction):
    return lambda site: setattr(site, "policy", policy(**eviction))


@pytest.mark.parametrize(
    ("change", "state", "cause"),
    [
        (lambda _: None, "acting", "enforce has every namespace in scope"),
        (lambda site: may_evict_in(site, "default"), "acting", "enforce has every namespace in scope"),
        (settings(enforce=[]), "observing", "enforce is empty"),
        (settings(paused=True), "paused", "eviction.paused"),
        (pause, "paused", "paused by oncall at 2027-01-15T08:00:00Z: etcd upgrade"),
        (reject, "policy-rejected", "eviction.pasued"),
        (may_evict_in, "no-right-to-evict", "pods/eviction in the namespace default"),
        (signals(failed={"cpu.node": "connection refused"}), "blind", "connection refused"),
        (signals(nodes={"n1": 0.2}), "blind", "coverage: only 25%"),
        (signals(remembers=15), "blind", "no-history"),
        (saturated_for_a_minute(before=None), "blind", "no-history: n1 is overloaded, but was not measured"),
        (saturated_for_a_minute(before=0.2), "acting", "enforce has every namespace in scope"),
        (forbid("*/replicasets"), "blind", "replicasets could not be read"),
        (forbid("*/evictionrecords"), "blind", "evictionrecords could not be read"),
        (forbid_leases, "blind", "evictions count as paused"),
        (kill_extender, "stopped", "no-extender: "),
        (cordon, "stopped", "unusable-nodes: 2 of 4"),
    ],
)
@pytest.mark.expects_blind(
    "connection refused",
    "Ready nodes have fresh signals",
    "not enough history",
    "was not measured throughout",
    "403 Forbidden: no right",
)
def test_a_cycle_without_candidates_reports_its_state(change, state, cause):
    site = quiet()
    change(site)
    process = site.process()

    process.run()

    status = report(site)["status"]
    summary = "no pod chosen" if status["lastRun"].get("troubles") else "nothing to move"
    assert (status["state"], status["lastRun"]["summary"]) == (state, summary)
    assert cause in status["cause"]
    assert [one["type"].lower() for one in status["conditions"] if one["status"] == "True"] == [state.replace("-", "")]
    assert (process.count("state", state=state), process.count("state", state="acting")) == (1, state == "acting")


def test_an_overloaded_node_that_has_just_joined_is_no_sign_of_lost_history():
    site = quiet()
    saturated_for_a_minute(before=None)(site)
    ready = {"type": "Ready", "status": "True", "lastTransitionTime": timestamp(site.clock.now() - 90)}
    site.server.put(site.server.find("nodes", "n1") | {"status": raw_node("n1")["status"] | {"conditions": [ready]}})

    assert site.process().run().status.state == "acting"


def test_a_policy_without_signals_is_not_blind():
    site = quiet()
    site.policy = make_policy(enforce=["*"])

    assert site.process().run().status.state == "acting"


@pytest.mark.parametrize(("existing", "state"), [(["default"], "acting"), (["default", "blog"], "no-right-to-evict")])
def test_a_listed_namespace_needs_the_right_only_while_it_exists(existing, state):
    site = quiet()
    site.server.put(*map(raw_namespace, existing))
    site.policy = enforcing_in(site.policy, "default", "blog")
    may_evict_in(site, "default")

    assert site.process().run().status.state == state


def test_an_observing_policy_needs_no_right_to_evict():
    site = quiet()
    site.policy = make_policy(signals={"resources": {"cpu": CPU}})
    may_evict_in(site)

    assert site.process().run().status.state == "observing"


def test_a_limit_that_is_used_up_is_acting_and_named():
    site = saturated_site(limits=[{"scope": "cluster", "max": 0, "window": "1h"}])

    status = site.process().run().status

    assert str(status).startswith("acting: enforce has every namespace in scope; limits: cluster limit of 0")


def test_conditions_show_all_that_applies_and_since_when():
    site = quiet()
    process = site.process()
    reject(site)
    process.run()
    pause(site)

    process.run(after=60)

    status = report(site)["status"]
    since = {one["type"]: one["lastTransitionTime"][11:19] for one in status["conditions"] if one["status"] == "True"}
    assert (status["state"], since) == ("paused", {"Paused": "08:01:00", "PolicyRejected": "08:00:00"})


@pytest.mark.expects_traceback("'NoneType' object has no attribute 'history'")
def test_a_cycle_that_crashes_is_blind_until_one_succeeds():
    site = quiet()
    process = site.process()
    process.run()
    working, site.signals = site.signals, None

    assert runner(process).step(site.loaded) is None
    assert report(site)["status"]["cause"].startswith("the cycle failed: AttributeError")
    assert (report(site)["status"]["state"], process.count("state", state="blind")) == ("blind", 1)
    site.signals = working
    assert runner(process).step(site.loaded).status.state == "acting"


@pytest.mark.parametrize(("period", "lasts"), [(15, 600), (900, 2700)])
def test_a_report_is_stale_after_three_missed_runs_and_ten_minutes(period, lasts):
    site = quiet()
    process = site.process()
    process.run()
    process.run(after=period)

    seen, now = decode_report(report(site)), site.clock.now()

    assert (seen.state_at(now + lasts - 1), seen.state_at(now + lasts + 1)) == ("acting", "stale")


@pytest.mark.parametrize(("disturb", "kind"), [(pause, "pause-command"), (kill_extender, "no-extender"), (id, "other")])
def test_the_report_gives_the_kind_of_its_cause(disturb, kind):
    site = saturated_site()
    disturb(site)

    site.process().run()

    status = report(site)["status"]
    assert (status["causeKind"], bool(status["pauseChecksum"])) == (kind, disturb is pause)


@pytest.mark.parametrize(
    ("kind", "age", "starting"),
    [("listing", 60, True), ("no-history", 60, True), ("no-history", 3600, False), ("other", 60, False)],
)
def test_the_page_tells_a_start_from_lasting_blindness(kind, age, starting):
    blind = Status({State.BLIND: "why"}, {State.BLIND: CauseKind(kind)})

    seen = decode_report({"status": encode_state(blind, encode_state(blind, {}, at=1000), at=1000 + age)})

    assert (seen.is_starting(1000 + age), seen.is_starting(seen.stale_at + 1)) == (starting, False)
