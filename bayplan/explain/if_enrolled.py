"""Bridges `explain`, which takes a cluster as it is, and `assess`, which takes Bayplan as installed everywhere."""

from dataclasses import replace

from bayplan.explain.inputs import Json
from policies.eviction.checks.pod import SCOPE
from policies.explain.evaluation import EvictionCase, lasting_refusals
from policies.scope import is_fargate
from policies.values.pods import Pod


def explain_if_enrolled(case: EvictionCase, pod: Pod) -> Json:
    """If only its scheduler or enrolment keeps a pod out of scope, return the checks that would keep it once enrolled.

    `ifEnrolled.checks` is None if the pod's other replicas were not read.
    """
    node = case.context.cluster.nodes.get(pod.node or "")
    if not case.context.scope.only_scheduler_differs(pod) or (node is not None and is_fargate(node)):
        return {}
    enrolled = replace(case.context, observing=True, hypothetical=True)
    checks = [refusal.check for refusal in lasting_refusals(pod, enrolled)]
    if SCOPE in checks:  # its workload opts out, so `assess` agrees
        return {}
    return {"ifEnrolled": {"rails": None if pod.uid in case.siblings_unknown else checks}}
