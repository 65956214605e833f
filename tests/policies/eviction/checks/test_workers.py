"""Which single replicas get a second copy, which pods are measured, and how a surge's obstacle is treated."""

from dataclasses import replace

from policies.drains.eligibility import why_cannot_surge
from policies.eviction.checks.order import first_refusal
from policies.eviction.checks.surge import find_obstacle
from policies.eviction.checks.work_in_progress import find_workers, may_be_worker
from policies.eviction.verdict.surge_or_evict import surge_or_evict
from policies.values.evictions import Victim
from policies.values.messages import CheckCause, PatchCause, with_cause
from policies.values.pods import MOVE_FOR_LOAD, Owner
from policies.values.services import Service
from policies.values.surges import SURGE, Autoscaler, Strategy
from tests.builders import make_pod
from tests.policies.drains.cases import POD
from tests.policies.eviction.scenes import RESTART, UNREADY, assert_says, cases, scene

SAFE = {"onlySafeMoves": True, "surge": {"enabled": True}}
WEB = Service(namespace="default", name="web", selector=(("app", "web"),))
SERVED = {"cluster": {"services": {str(WEB): WEB}}}
OPTS_IN = {MOVE_FOR_LOAD: "true"}
SIBLINGS = [replace(POD, name=f"web-{at}", uid=f"uid-web-{at}", node=f"n{at + 1}") for at in (1, 2)]


@cases(
    {
        "a server": (SERVED, None),
        "no Service": ({}, "no Service selects it, so a second copy might do its work twice; if two copies may run"),
        "a controller": ({"cluster": {"services": {str(WEB): replace(WEB, only_metrics=True)}}}, None),
        "a server with files of its own": (SERVED | {"pod": {"state_sign": "grafana"}}, None),
        "several replicas": ({"workload": {"wanted": 3}, "others": SIBLINGS}, None),
        "without the setting": ({"eviction": SAFE | {"onlySafeMoves": False}}, None),
        "two copies may run": ({"workload": {"annotations": {SURGE: "true"}}}, None),
        "it may only be interrupted": ({"workload": {"annotations": OPTS_IN}}, f'annotate it {SURGE}: "true"'),
        "a scheduler with a Service": (SERVED | {"pod": {"state_sign": "beat"}}, '"beat" in its name'),
        "a worker with a Service": (SERVED | {"pod": {"work_sign": "celery"}}, '"celery" in its name'),
        "a service about batches": (SERVED | {"pod": {"work_sign": "batch"}}, None),
    }
)
def test_a_single_worker_gets_no_second_copy_in_a_move_or_a_drain(given, expected):
    candidate, context = scene({"eviction": SAFE} | given)

    assert_says(find_obstacle(candidate, context), expected)
    assert_says(why_cannot_surge(candidate.pod, context), expected)


@cases({"safe": (SAFE, ["mailer", "web-1"]), "by words alone": ({}, ["web-1"])})
def test_only_workers_are_measured(given, expected):
    others = [
        replace(POD, name="web-1", uid="uid-web-1", work_sign="celery"),
        make_pod("mailer", workload="mailer"),
        make_pod("agent", workload="agent", owner=Owner("DaemonSet", "agent")),
    ]
    _, context = scene(SERVED | {"eviction": given, "others": others})
    cluster, policy = context.cluster, context.policy

    assert sorted(pod.name for pod in find_workers(cluster, policy)) == expected
    assert sorted(pod.name for pod in cluster.pods.values() if may_be_worker(pod, cluster, policy)) == expected


def obstacle(message, cause=None):
    return {"context": {"surge_obstacle": lambda _: with_cause(message, cause)}}


def web(annotations=(), **fields):
    return {"workload": {"wanted": 3, "annotations": dict(annotations), **fields}}


FULL_HPA = Autoscaler(name="web", max_replicas=9, memory_ratio=0.9)
FULL = obstacle("the quota is full")
THROTTLED = obstacle("429", CheckCause.API_ERROR)
STAYS = "Deployment default/web would lose a Ready pod; its replacement cannot start first: "
HINT = f'; to let it be evicted first, annotate it {MOVE_FOR_LOAD}: "true"'


@cases(
    {
        "nothing in the way": (web(), "surges"),
        "nothing in the way of an opt-in": (web(OPTS_IN), "surges"),
        "a full quota": (web() | FULL, f"{STAYS}the quota is full{HINT}"),
        "a full quota, and an opt-in": (web(OPTS_IN) | FULL, "is evicted"),
        "an error": (web() | THROTTLED, f"{STAYS}429"),
        "an error, and an opt-in": (web(OPTS_IN) | THROTTLED, f"{STAYS}429"),
        "a refused patch, and an opt-in": (web(OPTS_IN) | obstacle("403", PatchCause.PATCH_FAILED), f"{STAYS}403"),
        "a webhook denies the patch": (web(OPTS_IN) | obstacle("400", PatchCause.WEBHOOK_DENIED), "is evicted"),
        "Recreate": (
            web(strategy=Strategy(recreate=True)),
            f"{STAYS}Deployment default/web has the strategy Recreate{HINT}",
        ),
        "Recreate, and an opt-in": (web(OPTS_IN, strategy=Strategy(recreate=True)), "is evicted"),
        "an HPA on memory, and an opt-in": (
            web(OPTS_IN) | {"context": {"autoscaler_of": lambda _: FULL_HPA}},
            "is evicted",
        ),
        "surges are off": (
            web() | {"eviction": {"onlySafeMoves": True}},
            f"{STAYS}eviction.surge.enabled is false{HINT}",
        ),
        "memory runs out": (web() | THROTTLED | {"memory_lasts": 10.0}, "is evicted"),
        "it crashes": (web() | RESTART | {"pod": UNREADY | {"floating_tag": "latest"}, "cluster": {}}, "is evicted"),
    }
)
def test_a_ready_pod_leaves_only_by_a_surge(given, expected):
    candidate, context = scene({"eviction": SAFE, "others": SIBLINGS} | SERVED | given)

    def check(variant):
        return first_refusal(variant, context) or Victim(candidate=variant, destination=None)

    answer = surge_or_evict(candidate, context, check, surge_first=False)

    method = isinstance(answer, Victim) and ("surges" if answer.candidate.surge else "is evicted")
    assert (method or answer.message) == expected


def test_no_ready_pod_moves_while_the_services_cannot_be_read():
    candidate, context = scene({"eviction": SAFE, "cluster": {"unreadable": {"services": "429"}}})

    assert first_refusal(candidate, context).message == "services could not be read: 429"
