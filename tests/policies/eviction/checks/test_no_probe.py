"""A pod without a readiness probe surges with a longer wait, unless it shows a sign of state."""

from policies.eviction.checks.no_probe import find_sign, ready_wait
from policies.eviction.checks.two_copies import Copies, check_copies
from policies.values.cluster import WorkloadRef
from policies.values.resources import Resources
from policies.values.services import Service
from policies.values.surges import SURGE
from tests.policies.eviction.scenes import UNREAD, assert_says, cases, scene

SERVICES = {"default/web": Service(namespace="default", name="web", selector=(("app", "web"),))}
PROBED = {"cluster": {"services": SERVICES}}
OFF = {"eviction": {"likeRollingUpdate": False}}
SEVERAL = {"workload": {"wanted": 5}}


def pod(**fields):
    return {"pod": fields}


def judged(given):
    eviction = {"likeRollingUpdate": True} | given.get("eviction", {})
    fields = {"state_sign": "", "work_sign": ""} | given.get("pod", {})
    return scene({"cluster": {"templates": {}, "services": SERVICES}} | given | {"eviction": eviction, "pod": fields})


def ask(question, given):
    candidate, context = judged(given)
    return question(candidate.pod, context.workload(candidate), context)


STORE = pod(data_store="redis")


@cases(
    {
        "none": ({}, None),
        "data store": (STORE, "it runs redis"),
        "data store with several replicas": (STORE | SEVERAL, "it runs redis"),
        "switched off": (STORE | OFF, None),
        "with a probe": (STORE | PROBED, None),
        "unread workload": (STORE | UNREAD, None),
        "another kind": (STORE | {"workload": {"ref": WorkloadRef("Rollout", "default", "web")}}, None),
        "older snapshot": (pod(state_sign=None), "were not saved"),
        "a sign that only older snapshots have": (pod(state_sign="no-port"), None),
        "no Service": ({"cluster": {"templates": {}}}, "no Service selects it"),
        "port": (pod(state_sign="5432"), "PostgreSQL"),
        "word": (pod(state_sign="grafana"), "keeps files or sessions"),
        "word with several replicas": (pod(state_sign="grafana") | SEVERAL, None),
        "accelerator": (pod(requests=Resources({"nvidia.com/gpu": 1})), "a device"),
        "a minute of grace": (pod(grace_seconds=60), None),
        "more": (pod(grace_seconds=61), "grace period of 61 s"),
    }
)
def test_sign(given, expected):
    assert_says(ask(find_sign, given), expected)


@cases(
    {
        "no sign": ({}, None),
        "several replicas": (SEVERAL, None),
        "switched off": (OFF, "withoutProbe is false"),
        "sign": (pod(grace_seconds=61), "a sign of state: its grace period"),
        "opts in": (pod(grace_seconds=61, annotations={SURGE: "true"}), None),
    }
)
def test_probe_is_not_needed_without_a_sign(given, expected):
    assert_says(check_copies(*judged(given), waived=~Copies.NO_PROBE), expected)


@cases(
    {
        "probe": (PROBED, 30),
        "switched off": (OFF, 30),
        "unread workload": (UNREAD, 30),
        "one replica": ({}, 120),
        "several": (SEVERAL, 120),
    }
)
def test_longer_wait_stands_in_for_the_probe(given, expected):
    assert ask(ready_wait, given) == expected
