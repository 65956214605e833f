"""A candidate and its context from one row of a table.

Unless the row says otherwise, `web-0` runs on n1 as the only replica of `web`, it could surge, and n2 and n3 are empty.
"""

from dataclasses import replace
from typing import Any

from policies.values.evictions import Action, Landing, RecordState, Victim, as_evidence
from policies.values.pods import Phase
from policies.values.surges import Autoscaler, Cause, Surge, SurgePhase
from policies.values.templates import PodTemplate
from simulator.kube.objects import merged
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.descheduler.builders import make_policy
from tests.policies.drains.cases import POD, WEB, table
from tests.policies.situations import make_candidate, make_record, make_situation

_POLICY = {
    "signals": {"resources": {"cpu": {"node": "cpu", "pod": "cpu", "additive": True}}},
    "buoyancy": {"filterBelow": 0.1},
    "rules": {"nodeTaints": {}, "duplicates": {}, "memory": {}},
    "enforce": ["*"],
    "eviction": {"coolDown": {"initial": "5m"}, "minPodAge": "5m"},
}
UNREADY, ENDED = {"ready": False, "ready_since": None}, {"ready": False, "phase": Phase.FAILED}
REPAIR, OPTIONAL = {"rule": "nodeTaints"}, {"rule": "duplicates"}
RESTART, CLEAN_UP = {"action": Action.RESTART}, {"action": Action.CLEAN_UP}
RESTARTED, CLEANED = {"evidence": as_evidence(is_restart=True)}, {"evidence": as_evidence(is_clean_up=True)}
REFUSED = {"state": RecordState.REFUSED}
SURGES = {"eviction": {"surge": {"enabled": True}}}
WEBHOOK = {"policy": {"steering": {"by": "webhook"}}}
UNREAD = {"cluster": {"workloads": {}}}
SHAPE = {f"request.{name}": float(amount) for name, amount in make_pod().requests.amounts.items()}
RETURNED: dict[str, Any] = {
    "ago": 3600,
    "landing": Landing.RETURNED,
    "landed_on": "n1",
    "alternatives": ("n2",),
    "evidence": {"destination.headroom": 0.375, **SHAPE},
}
SPARE = make_pod("spare", workload="spare", node="n2", cpu=4000, priority=-10, pauses=True)
HPA = {"autoscaler_of": lambda _: Autoscaler(name="web", max_replicas=9, memory_ratio=0.6)}


def scene(given):
    """Return the candidate and the context. Keys that are not read here are fields of the candidate."""
    given = dict(given)
    pod, nodes = replace(POD, **given.pop("pod", {})), {"n1": {}, "n2": {}, "n3": {}} | given.pop("nodes", {})
    template = PodTemplate(controller_uid="uid-web-rs", probed=True, **given.pop("template", {}))
    cluster = make_cluster(
        [make_node(name, **fields) for name, fields in nodes.items()],
        [pod, *given.pop("others", ())],
        [replace(WEB, **given.pop("workload", {}))],
        templates={template.controller_uid: template},
        pdbs=tuple(given.pop("pdbs", ())),
    )
    context = make_situation(
        replace(cluster, **given.pop("cluster", {})),
        policy=make_policy(**merged(_POLICY, given.pop("policy", {}) | {"eviction": given.pop("eviction", {})})),
        records=tuple(given.pop("records", ())),
        victims=tuple(given.pop("victims", ())),
        **given.pop("context", {}),
    )
    return make_candidate(pod, **given), context


def cases(rows):
    """Run a test for each named row of `given` and `expected`."""
    return table(("given", "expected"), rows)


def assert_says(answer, expected):
    """Check an answer against a part of its text, or else against a value such as None."""
    if isinstance(expected, str):
        assert expected in str(answer), f"expected {expected!r} in {answer!r}"
    else:
        assert answer == expected, f"expected {expected!r}, got {answer!r}"


def victim(name="web-1", *, pod=(), to="n3", **candidate):
    """Return another pod of n1 that was chosen earlier in the cycle."""
    return Victim(candidate=make_candidate(make_pod(name, **dict(pod)), **candidate), destination=to)


def surged(phase="Undone", cause=None, *, ago=100, surge=(), **record):
    """Return the record of a surge that began 1,000 s ago."""
    state = {"Undone": RecordState.REFUSED, "Done": RecordState.ACCEPTED}.get(phase, RecordState.INTENT)
    surge = Surge(phase=SurgePhase(phase), cause=cause and Cause(cause), started_at=NOW - 1000, **dict(surge))
    return make_record(f"surged-{ago}", ago=ago, state=state, surge=surge, **record)
