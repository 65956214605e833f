"""`bayplan doctor` on a pause and on the state in the descheduler's report."""

from policies.values.controls import Pause
from sources.kube.leases import encode_pause
from tests.bayplan.fake_installation import FakeInstallation
from tests.manifests import NAMESPACE


def test_a_pause_is_a_note_and_no_problem():
    cluster = FakeInstallation()
    cluster.objects.append(encode_pause(Pause(by="oncall", reason="etcd upgrade"), NAMESPACE))
    cluster.named("DeschedulerReport", "descheduler")["status"] |= {"state": "paused", "cause": "paused by oncall"}

    text = cluster.report("eviction", "descheduler")

    assert "note [eviction] evictions are paused by oncall: etcd upgrade" in text
    assert "No problems found." in text
    assert text.endswith("ok: eviction, descheduler")


def test_a_descheduler_that_is_stopped_is_a_warning_with_its_cause():
    cluster = FakeInstallation()
    cluster.named("DeschedulerReport", "descheduler")["status"] |= {"state": "stopped", "cause": "ledger: full"}

    assert "warning [descheduler] the descheduler has stopped evicting: ledger: full" in cluster.report("descheduler")


def test_a_rule_that_rests_is_a_warning_with_advice():
    cluster = FakeInstallation()
    cluster.named("DeschedulerReport", "descheduler")["status"] |= {"state": "resting", "cause": "rule memory rests"}

    text = cluster.report("descheduler")
    assert "the descheduler is backing off: rule memory rests" in text
    assert "raise `policy.buoyancy.descheduleAfter`" in text


def test_the_kind_of_a_cause_counts_rather_than_its_words():
    cluster = FakeInstallation()
    status = cluster.named("DeschedulerReport", "descheduler")["status"]

    status |= {"state": "blind", "cause": "in other words", "causeKind": "listing"}
    assert "note [descheduler] the descheduler has just started" in cluster.report("descheduler")
    status |= {"cause": "not listed yet", "causeKind": "of-a-later-release"}
    assert "warning [descheduler] the descheduler lacks data" in cluster.report("descheduler")


def test_too_little_history_is_a_note_in_a_loop_and_a_warning_for_single_runs():
    cluster = FakeInstallation()
    cause = "no-history: not enough history: need 3m, have 2 evaluations"
    status = cluster.named("DeschedulerReport", "descheduler")["status"]
    status |= {"state": "blind", "cause": cause, "causeKind": "no-history"}
    assert "warning [descheduler] the descheduler lacks data" in cluster.report("descheduler")

    job = cluster.named("CronJob", "bayplan-descheduler")["spec"]["jobTemplate"]["spec"]
    job["template"]["spec"]["containers"][0]["args"].remove("--once")
    assert "note [descheduler] the descheduler is still collecting samples" in cluster.report("descheduler")


def test_stopped_namespace_is_a_warning_although_the_descheduler_acts():
    cluster = FakeInstallation()
    status = cluster.named("DeschedulerReport", "descheduler")["status"]
    status |= {"state": "acting", "cause": "moves are stopped in shop", "causeKind": "namespace-stopped"}

    assert "warning [descheduler] moves are stopped in shop" in cluster.report("descheduler")
