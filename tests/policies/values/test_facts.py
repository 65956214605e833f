"""The typed facts of candidates and records, and the keys under which they are stored."""

import re
from pathlib import Path

import pytest

from policies.values.evictions import Action, as_evidence
from tests.policies.rules.worlds import make_record

ROOT = Path(__file__).parents[3]
SHIPPED = ("bayplan", "descheduler", "extender", "policies", "simulator", "sources", "webhook")
READS_A_KEY = re.compile(r"\.evidence(\[|\.(get|items|keys)\()|\bin [\w.]+\.evidence\b")


@pytest.mark.parametrize(
    ("fact", "value", "stored"),
    [
        ("is_restart", True, {"action.restart": 1.0}),
        ("is_clean_up", True, {"action.cleanUp": 1.0}),
        ("is_optional", True, {"optional": 1.0}),
        ("is_worker", True, {"worker": 1.0}),
        ("has_gap", True, {"gap": 1.0}),
        ("was_unready", True, {"unready": 1.0}),
        ("for_rules", {"memory": 1.0}, {"forRule.memory": 1.0}),
        ("attempt", 2.0, {"restart.attempt": 2.0}),
        ("node_scores", {"cpu": 1.2}, {"node.cpu": 1.2}),
        ("pod_scores", {"cpu": 0.3}, {"pod.cpu": 0.3}),
        ("requests", {"example.org/gpu": 1.0}, {"request.example.org/gpu": 1.0}),
        ("headroom", -0.2, {"headroom": -0.2}),
        ("slack", -0.1, {"slack": -0.1}),
        ("pressure", 0.4, {"pressure": 0.4}),
        ("working_set", 1e9, {"workingSet": 1e9}),
        ("grace", 0.0, {"grace": 0.0}),
        ("outstanding", 0.1, {"set.outstanding": 0.1}),
        ("is_backup", True, {"backup": 1.0}),
        ("overload_gain", 3.0, {"overload.gain": 3.0}),
        ("overload_price", 1.0, {"overload.price": 1.0}),
        ("destination_headroom", 0.5, {"destination.headroom": 0.5}),
        ("preempts_up_to", -10, {"destination.preemptsUpTo": -10}),
        ("reserved_for", 60.0, {"destination.reservedSeconds": 60.0}),
        ("unsteered", True, {"destination.unsteered": 1.0}),
        ("takes_kept_room", True, {"destination.takesKeptRoom": 1.0}),
    ],
)
def test_a_fact_keeps_its_stored_key(fact, value, stored):
    bare = make_record(evidence={})

    assert not getattr(bare, fact)
    assert bare.noting(**{fact: value}).evidence == stored
    assert getattr(make_record(evidence=stored), fact) == value


def test_what_is_unknown_or_false_is_not_stored():
    assert as_evidence(is_correction=False, headroom=None) == {}


def test_noting_keeps_the_other_facts_and_unknown_keys():
    record = make_record(evidence={"action.restart": 1.0, "later": 2.0}).noting(attempt=1.0)

    assert (record.action, record.attempt, record.evidence["later"]) == (Action.RESTART, 1.0, 2.0)


@pytest.mark.slow
def test_only_one_file_reads_keys_of_the_evidence():
    files = (path for package in SHIPPED for path in (ROOT / package).rglob("*.py"))

    readers = [path.relative_to(ROOT) for path in files if READS_A_KEY.search(path.read_text())]

    assert readers == [Path("policies/values/evictions.py")]
