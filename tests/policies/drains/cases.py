"""What the tables of drains share. Unless a case says otherwise, `ops` evicts the only replica of `web` from n1."""

from dataclasses import replace

import pytest

from policies.drains.holds import HoldState, next_step
from policies.drains.surroundings import Surroundings
from policies.model.policy import Policy
from policies.values.cluster import Pdb, Taint
from policies.values.controls import Controls, Pause
from policies.values.drains import EvictionHold, HoldPhase, mark_of
from policies.values.pods import Constraints, PodTerm
from policies.values.surges import TEMPLATE_HASH, Detachment, Strategy
from policies.values.templates import PodTemplate
from simulator.kube.objects import merged
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.policies.feasibility.places import labelled
from tests.policies.situations import make_situation

WEB = make_workload(wanted=1, strategy=Strategy())
POD = make_pod(labels={"app": "web", TEMPLATE_HASH: "abc"})
MARKS = {"detached": Detachment(template_hash="abc", move=mark_of(POD.uid, namespace="bayplan-system"))}
SIBLING = make_pod("web-1", node="n2")
_POLICY = {
    "apiVersion": "bayplan.dev/v1alpha1",
    "kind": "Policy",
    "enforce": ["*"],
    "drains": {"enabled": True},
}
GONE = {"pod": None}
DELETED = {"cluster": {"workloads": {}}}


def table(columns, cases):
    """Parametrize a test by named rows."""
    return pytest.mark.parametrize(columns, list(cases.values()), ids=list(cases))


def make_context(given):
    """Return a case's context. `pod`, `node`, `workload`, `cluster`, `policy` and `context` hold changed fields."""
    given = {key: value for key, value in given.items() if key not in {"around", "hold", "request", "state"}}
    pod = given.pop("pod", {})
    cluster = make_cluster(
        [make_node("n1", **{"cordoned": True} | given.pop("node", {})), make_node("n2")],
        [*([] if pod is None else [replace(POD, **pod)]), *given.pop("others", ())],
        [replace(WEB, **given.pop("workload", {}))],
        pdbs=tuple(given.pop("pdbs", ())),
    )
    policy = Policy.model_validate(merged(_POLICY, given.pop("policy", {})))
    cluster, changes = replace(cluster, **given.pop("cluster", {})), given.pop("context", {})
    assert not given, f"unknown keys: {list(given)}"
    return make_situation(cluster, policy=policy, observing=not policy.acts, **changes)


def make_surroundings(context, **answers):
    """Return the surroundings of the pod, in which the named questions have fixed answers."""
    around = Surroundings(context.cluster.pods[POD.uid], context)
    for question, answer in answers.items():
        assert hasattr(around, question), question
        setattr(around, question, answer if callable(answer) else lambda *_, fixed=answer, **__: fixed)
    return around


def add_on(**pod):
    """Return a case in which the pod is system-critical, and `drains.enforce` names its namespace."""
    policy = {"enforce": ["shop"], "drains": {"enforce": ["shop", "default"]}}
    return {"policy": policy, "pod": {"priority_class": "system-cluster-critical"} | pod}


def make_hold(*, age=40, silent=0, **changes):
    """Return a hold that began `age` seconds ago, and whose caller last asked `silent` seconds ago."""
    hold = EvictionHold(pod_uid=POD.uid, pod=POD.name, namespace="default", node="n1", workload=WEB.ref, caller="ops")
    return replace(hold, **{"requested_at": NOW - age, "retried_at": NOW - silent} | changes)


def make_pdb(allowed=0, **changes):
    pdb = Pdb(namespace="default", name="web", selector=labelled(app="web"), disruptions_allowed=allowed)
    return replace(pdb, **changes)


def replacement(ready_for=None, **changes):
    """Return a pod that was created when the surge began."""
    since = None if ready_for is None else NOW - ready_for
    fields = {"name": "new", "node": "n2", "created_at": NOW - 35, "ready": since is not None, "ready_since": since}
    return make_pod(**fields | changes)


def surging(*others, **hold):
    """Return a case in which the pod was detached 35 seconds ago."""
    fields = {"phase": HoldPhase.SURGING, "started_at": NOW - 35, "replicas": 1, "replacement_uid": "uid-new"}
    return {"pod": MARKS, "others": others, "hold": fields | hold}


def apart(key, app="web"):
    """Return the fields of a pod that shares no domain of `key` with an app."""
    return {"constraints": Constraints(anti_affinity=(PodTerm(key, app and labelled(app=app)),))}


PAUSED = {"context": {"controls": Controls(pause=Pause(by="ops"))}}
OBSERVING = {"policy": {"enforce": []}}
BLIND = {"cluster": {"unreadable": {"pods": "timeout"}}}
EXCLUDED = {"policy": {"scope": {"namespaces": {"exclude": ["default"]}}}}
RECREATE = {"workload": {"strategy": Strategy(recreate=True)}}
_TEMPLATE = PodTemplate(controller_uid=POD.owner.uid, labels=POD.labels, probed=True)
PROBED = {"cluster": {"templates": {POD.owner.uid: _TEMPLATE}}}
SIDECAR_PROBED = {"cluster": {"templates": {POD.owner.uid: replace(_TEMPLATE, may_serve_unprobed=True)}}}
SETTLES = {"workload": {"strategy": Strategy(min_ready_seconds=5)}}
TWO = {"workload": {"wanted": 2}, "others": [SIBLING]}
REFUSING = {"pdbs": [make_pdb()]}
SHORT = {"pdbs": [make_pdb(healthy=1, desired_healthy=2)]}


def tainted(*keys):
    return make_node(taints=tuple(Taint(key, "", "NoSchedule") for key in keys))


def hold_step(given):
    state = HoldState(context=make_context(given), **given.get("state", {}))
    return next_step(make_hold(**given.get("hold", {})), state)
