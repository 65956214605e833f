"""Writes down what the auditors would see of a soak run."""

import pytest

from controlplane.observer import ObjectRevision
from controlplane.soak.audit import SoakRules, audit_soak
from controlplane.soak.moves import CONSOLIDATION, PLAN, SINGLE
from tests.controlplane.stories import EVICTED, LATER, MADE, OURS, READY, call, owned, pod

NO_LIMITS = {SINGLE: (), PLAN: (), CONSOLIDATION: ()}
either_way = pytest.mark.parametrize("surge", [False, True], ids=["eviction", "surge"])


class Cluster:
    """Writes down what watches and the audit log would see of three nodes of 4 cores. Pods request one."""

    def __init__(self):
        self.at, self.changes, self.calls, self.pods = 0.0, [], [], {}
        for name, zone in (("n1", "a"), ("n2", "a"), ("n3", "b")):
            self.node(name, zone=zone)

    def tell(self, kind, body, *, gone=False):
        """Tell of one change of an object."""
        body = body | {"metadata": body["metadata"] | ({} if kind == "Node" else {"namespace": "t"})}
        self.changes.append(ObjectRevision(len(self.changes), kind, body, gone, self.at))
        if kind == "Pod":
            self.pods[body["metadata"]["name"]] = body

    def node(self, name, spec=None, *, zone="a", ready="True"):
        """Add or change a node."""
        status = {"allocatable": {"cpu": "4", "pods": "110"}, "conditions": [{"type": "Ready", "status": ready}]}
        metadata = {"name": name, "labels": {"host": name, "zone": zone}}
        self.tell("Node", {"metadata": metadata, "spec": spec or {}, "status": status})

    def deploy(self, app, *nodes, cpu="1", **spec):
        """Add a Deployment with pods named `<app>-0` and so on. One without a node is Pending."""
        size = {"spec": {"replicas": len(nodes)}}
        self.tell("Deployment", {"metadata": {"name": app}} | size)
        self.tell("ReplicaSet", owned(f"{app}-set", {"kind": "Deployment", "name": app}) | size)
        for number, node in enumerate(nodes):
            self.start(f"{app}-{number}", node, cpu=cpu, **spec)

    def start(self, name, node, *, cpu="1", **spec):
        """Add or bind a pod, which is Ready at once."""
        app = name.split("-")[0]
        made = pod(name, {"kind": "ReplicaSet", "name": f"{app}-set", "uid": app}, app=app, node=node)
        made["metadata"]["labels"]["pod-template-hash"] = "abc"
        made["spec"] |= spec | {"containers": [{"resources": {"requests": {"cpu": cpu}}}]}
        self.tell("Pod", made if node else made | {"status": {"phase": "Pending"}})

    def evict(self, name, *, user=OURS):
        """Evict a pod."""
        old = self.pods[name]
        self.calls.append(call(name, uid=old["metadata"]["uid"], at=self.at, user=user))
        marked = old | {"status": {"phase": "Running", "conditions": [READY, EVICTED]}}
        self.tell("Pod", marked)
        self.tell("Pod", marked | {"metadata": marked["metadata"] | {"deletionTimestamp": LATER}}, gone=True)

    def detach(self, name, *, deadline=None):
        """Take a pod out of its ReplicaSet."""
        metadata = self.pods[name]["metadata"]
        if deadline is not None:
            metadata = metadata | {"annotations": {"bayplan.dev/move-deadline": deadline}}
        owners = [owner | {"controller": False} for owner in metadata["ownerReferences"]]
        labels = {"app": metadata["labels"]["app"]}
        self.tell("Pod", self.pods[name] | {"metadata": metadata | {"ownerReferences": owners, "labels": labels}})

    def move(self, name, to, *, after=0, rule="some rule", surge=False, user=OURS, **spec):
        """Replace a pod by one with a `+` after its name."""
        self.at += after
        spec |= {"pod": self.uid(name), "rule": rule}
        self.tell("EvictionRecord", {"metadata": {"name": name}, "spec": spec})
        self.detach(name) if surge else self.evict(name, user=user)
        self.start(f"{name}+", to)
        if surge:
            self.evict(name)

    def uid(self, name):
        """Return a reference to a pod."""
        return {"uid": self.pods[name]["metadata"]["uid"]}

    def plan(self, phase, trigger="periodic", **spec):
        """Add or change the plan."""
        metadata = {"name": "plan", "creationTimestamp": MADE}
        body = {"metadata": metadata, "spec": {"trigger": trigger} | spec, "status": {"phase": phase}}
        self.tell("PlacementPlan", body)

    def findings(self, of_rules=None, apart=None, **limits):
        """Return what is found wrong."""
        rules = SoakRules(
            limits=NO_LIMITS | limits,
            rule_limits=of_rules or {},
            apart=apart or {},
            users=frozenset({OURS}),
            outsiders=frozenset({"drain"}),
        )
        return audit_soak(self.changes, self.calls, rules, until=self.at).findings

    def waits(self, seconds=60):
        """Return the findings about Pending pods after some time."""
        self.at += seconds
        return [one for one in self.findings() if "was Pending" in one]
