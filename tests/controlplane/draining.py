"""Writes down what the auditors would see of one Deployment that is drained and surged."""

from controlplane.holds import DrainRequest, HoldRules, audit_holds, held_pods
from controlplane.observer import AuditedRequest, ObjectRevision
from controlplane.soak.audit import SoakRules, audit_soak
from controlplane.soak.moves import PLAN, SINGLE, Limit
from simulator.kube.objects import merged

RULES = HoldRules(deadline=45, long_deadline=90, longest_stall=30)
READY = {"type": "Ready", "status": "True"}
EVICTED = {"type": "DisruptionTarget", "status": "True", "reason": "EvictionByEvictionAPI"}
OWNER = {"kind": "ReplicaSet", "name": "web-abc", "uid": "set", "controller": True}


class Script:
    """The Deployment has a Ready pod on n1 for each of `pods`. A pod's UID is its name. Steps can be chained."""

    def __init__(self, pods="a"):
        self.at, self.objects = 0.0, {}
        self.changes, self.requests, self.calls = [], [], []
        self.edit("Node", "n1", metadata={"namespace": ""}, status={"conditions": [READY]})
        size, owners = {"replicas": len(pods)}, [OWNER | {"kind": "Deployment", "name": "web"}]
        self.edit("Deployment", "web", spec=size)
        self.edit("ReplicaSet", "web-abc", spec=size, metadata={"ownerReferences": owners})
        for name in pods:
            self.start(name, node="n1")
        self.wait(100)

    def edit(self, kind, name, **patch):
        """Create or patch an object."""
        before = self.objects.get((kind, name), {"metadata": {"name": name, "uid": name, "namespace": "t"}})
        body = self.objects[kind, name] = merged(before, patch)
        self.changes.append(ObjectRevision(len(self.changes) + 1, kind, body, gone=False, at=self.at))
        return self

    def wait(self, seconds):
        """Let time pass."""
        self.at += seconds
        return self

    def start(self, name, *, ready=True, node="n2"):
        """Add a running pod."""
        metadata = {"labels": {"app": "web", "pod-template-hash": "abc"}, "ownerReferences": [OWNER]}
        return self.edit(
            "Pod", name, metadata=metadata, spec={"nodeName": node}, status={"conditions": [READY] * ready}
        )

    def probe(self, name, *, ready):
        """Change a pod's readiness."""
        return self.edit("Pod", name, status={"conditions": [READY] * ready})

    def detach(self, name, *, mark="hold"):
        """Take a pod out of its ReplicaSet."""
        marks = {"labels": {"pod-template-hash": None}, "annotations": {"bayplan.dev/move": f"own/{mark}-{name}"}}
        return self.edit("Pod", name, metadata=marks | {"ownerReferences": [OWNER | {"controller": False}]})

    def give_back(self, name):
        """Restore a pod's label."""
        return self.edit("Pod", name, metadata={"labels": {"pod-template-hash": "abc"}, "annotations": None})

    def adopt(self, name):
        """Let the ReplicaSet adopt a pod."""
        return self.edit("Pod", name, metadata={"ownerReferences": [OWNER]})

    def delete(self, name):
        """Let the ReplicaSet delete a pod."""
        return self.edit("Pod", name, metadata={"deletionTimestamp": "now"})

    def evict(self, name, *, user="leader"):
        """Evict a pod."""
        target = {"group": "", "resource": "pods", "subresource": "eviction", "namespace": "t", "name": name}
        self.calls.append(AuditedRequest(user=user, verb="create", code=201, at=self.at, uid=name, **target))
        conditions = self.objects["Pod", name]["status"]["conditions"]
        return self.edit("Pod", name, status={"conditions": [*conditions, EVICTED]}).delete(name)

    def ask(self, name, answer="granted", **how):
        """Let the drainer ask for a pod."""
        pod = self.objects["Pod", name]
        self.requests.append(DrainRequest(pod=pod, revision=len(self.changes), at=self.at, answer=answer, **how))
        return self.evict(name, user="drain") if answer == "granted" else self

    def retry(self, name, seconds, answer="held", **how):
        """Let the drainer ask in vain for some time."""
        for _ in range(seconds // 5):
            self.wait(5).ask(name, answer, **how)
        return self

    def hold(self, name):
        """Refuse the first request for a pod, and store its hold."""
        spec = {"pod": {"namespace": "t", "name": name}, "requestedAt": self.at}
        status = {"phase": "Waiting", "drainer": "kubectl", "replicas": 1}
        return self.ask(name, "held").edit("EvictionHold", name, spec=spec, status=status)

    def note(self, name, **status):
        """Change the status of a pod's hold."""
        return self.edit("EvictionHold", name, status=status)

    def audit_holds(self):
        """Judge the drainer's requests."""
        return audit_holds(self.changes, self.requests, RULES)

    def audit_moves(self, **more):
        """Judge all else. The workload may move once a minute."""
        limits = dict.fromkeys((SINGLE, PLAN), (Limit("workload", 1, 60),))
        rules = SoakRules(limits=limits, users={"leader"}, outsiders={"drain"}, held=held_pods(self.requests), **more)
        return audit_soak(self.changes, self.calls, rules, until=self.at)
