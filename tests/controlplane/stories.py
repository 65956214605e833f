"""Writes down what watches and the audit log would show, for the judge to read."""

from dataclasses import dataclass, field
from typing import Any

from controlplane.judge import AuditResult, AuditRules, audit_evictions
from controlplane.objects import Object
from controlplane.observer import AuditedRequest, ObservedEvent, in_order

EVICTED = {"type": "DisruptionTarget", "status": "True", "reason": "EvictionByEvictionAPI"}
READY = {"type": "Ready", "status": "True"}
MADE = "2026-11-30T20:00:00Z"
LATER = "2026-11-30T20:05:00Z"
OURS = "system:serviceaccount:bayplan-system:bayplan-descheduler"


@dataclass
class Story:
    """Writes down what happens as watches and the audit log would."""

    seen: dict[str, list[ObservedEvent]] = field(default_factory=dict)
    calls: list[AuditedRequest] = field(default_factory=list)
    now: dict[str, Object] = field(default_factory=dict)
    revision: int = 0

    def tell(self, kind: str, body: Object, *, how: str = "MODIFIED") -> Object:
        """Tell of one change of an object; return the object as it is now."""
        self.revision += 1
        metadata = body["metadata"] | {"namespace": "t", "resourceVersion": str(self.revision)}
        written = body | {"metadata": metadata}
        self.seen.setdefault(kind, []).append(ObservedEvent(float(self.revision), how, written))
        self.now[metadata["name"]] = written
        return written

    def workload(self, name: str, replicas: int, *, kind: str = "Deployment", node: str = "n1") -> Story:
        """Tell of a workload whose pods, `<name>-0` and so on, are all Ready."""
        self.tell(kind, {"metadata": {"name": name}, "spec": {"replicas": replicas}})
        maker = {"kind": kind, "name": name}
        if kind == "Deployment":
            maker = {"kind": "ReplicaSet", "name": f"{name}-set"}
            self.tell(
                "ReplicaSet", owned(f"{name}-set", {"kind": kind, "name": name}) | {"spec": {"replicas": replicas}}
            )
        for number in range(replicas):
            self.tell("Pod", pod(f"{name}-{number}", maker, app=name, node=node))
        return self

    def budget(self, app: str, **spec: Any) -> Story:
        """Tell of a budget over the pods of an app."""
        selector = {"matchLabels": {"app": app}}
        self.tell("PodDisruptionBudget", {"metadata": {"name": app}, "spec": {"selector": selector} | spec})
        return self

    def unready(self, name: str) -> Story:
        """Tell that a pod is no longer Ready."""
        self.tell("Pod", self.now[name] | {"status": {"phase": "Running", "conditions": []}})
        return self

    def evict(self, name: str, *, at: float = 100.0, noted_by: str = "", ask: int = 1) -> Story:
        """Tell of an eviction as the API server carries it out: budget, condition, deletion."""
        before = self.now[name]
        uid = before["metadata"]["uid"]
        self.calls += [call(name, uid=uid, at=at)] * ask
        if noted_by:
            self.tell("PodDisruptionBudget", self.now[noted_by] | {"status": {"disruptedPods": {name: LATER}}})
        self.end(name, EVICTED)
        return self

    def end(self, name: str, why: Object) -> Story:
        """Tell that a pod was marked, went, and is gone."""
        before = self.now[name]
        status = before["status"] | {"conditions": [*before["status"]["conditions"], why]}
        marked = self.tell("Pod", before | {"status": status})
        going = marked | {"metadata": marked["metadata"] | {"deletionTimestamp": LATER}}
        self.tell("Pod", going)
        self.tell("Pod", going, how="DELETED")
        return self

    def replace(self, name: str, by: str) -> Story:
        """Tell of a pod that came for another one."""
        old = self.now[name]
        metadata = old["metadata"] | {"name": by, "uid": f"uid of {by}, again", "creationTimestamp": LATER}
        metadata.pop("deletionTimestamp", None)
        self.tell("Pod", old | {"metadata": metadata, "status": {"phase": "Running", "conditions": [READY]}})
        return self

    def judged(self, **rules: Any) -> AuditResult:
        """Return the judgement."""
        return audit_evictions(in_order(self.seen), self.calls, AuditRules(**rules))

    def findings(self, **rules: Any) -> tuple[str, ...]:
        """Return what is found wrong."""
        return self.judged(**rules).findings


def owned(name: str, owner: Object) -> Object:
    return {"metadata": {"name": name, "ownerReferences": [owner | {"controller": True}]}}


def pod(name: str, owner: Object, *, app: str, node: str = "n1") -> Object:
    made = owned(name, owner)
    made["metadata"] |= {"uid": f"uid of {name}", "labels": {"app": app}, "creationTimestamp": MADE}
    return made | {"spec": {"nodeName": node}, "status": {"phase": "Running", "conditions": [READY]}}


def call(name: str, *, uid: str = "", at: float = 100.0, **changes: Any) -> AuditedRequest:
    given = {"user": OURS, "verb": "create", "group": "", "resource": "pods", "subresource": "eviction"}
    return AuditedRequest(**{**given, "namespace": "t", "name": name, "code": 201, "at": at, "uid": uid, **changes})
