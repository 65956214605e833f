"""Nodes that are all more than half full, some of which can be emptied, and what an outsider sees of their closing."""

from dataclasses import dataclass, replace

from controlplane import objects
from controlplane.objects import PodShape
from controlplane.observer import condition
from controlplane.waiting import wait_until
from policies.values.cluster import CLOSED_TAINT
from tests.e2e.plan_sights import app_of
from tests.e2e.planning import Lot, Planning
from tests.e2e.scenes import node_of


def consolidation_policy(plans, **consolidation):
    """Return a policy that only consolidates the scene's nodes, with surges and without a quiet time."""
    settings = {"mode": "enforce", "quietFor": "0s", "nodeSelector": {"matchLabels": {"scene": plans.scene.name}}}
    policy = plans.policy(mode="observe", trigger="off", interval="1s", consolidation=settings | consolidation)
    policy["eviction"] |= {"surge": {"enabled": True}, "readyFor": "1s"}
    return policy


@dataclass(frozen=True)
class Pool:
    """Nodes of 4 CPUs that are 56 to 59% requested, with a DaemonSet. A vetoed pod pins each of `kept`.

    Each spare node has two of the four replicas of a Deployment, which are evicted outright in a plan each, and a
    single replica that its PodDisruptionBudget lets move only by a surge. There are two kept nodes for each spare one.
    """

    plans: Planning
    kept: list[str]
    spare: list[str]

    def fill(self):
        """Create the pods; our scheduler must not run yet."""
        plans, lots = self.plans, [Lot(name="pinned", cpu="1450m", nodes=self.kept, kind="StatefulSet")]
        (container,) = objects.pod_template("", plans.shape("800m"))["spec"]["containers"]
        probed = container | {"readinessProbe": {"tcpSocket": {"port": 80}}}
        for number, node in enumerate(self.spare):
            others = self.kept[2 * number : 2 * number + 2]
            lots.append(Lot(name=f"web-{number}", cpu="750m", nodes=[node, node, *others]))
            lots.append(Lot(name=f"single-{number}", cpu="800m", nodes=[node], spec={"containers": [probed]}))
        plans.lay_out(*lots)
        agent = objects.deployment("agent", 0, plans.scene.here(PodShape(cpu="50m"))) | {"kind": "DaemonSet"}
        del agent["spec"]["replicas"]
        plans.scene.create(agent)
        plans.scene.wait_ready("agent", len(self.kept) + len(self.spare))
        plans.veto("pinned")
        plans.keep(*(f"single-{number}" for number in range(len(self.spare))), healthy=1)
        plans.rules = replace(plans.rules, workload=2)

    def node(self, name):
        """Return a node as it is now."""
        return self.plans.api.get(f"/api/v1/nodes/{name}")

    def is_closed(self, name):
        """Return whether a node has Bayplan's taint."""
        return any(taint["key"] == CLOSED_TAINT.key for taint in self.node(name)["spec"].get("taints", ()))

    def marks(self, name):
        """Return Bayplan's annotations of a node, without their prefix."""
        annotations = self.node(name)["metadata"]["annotations"].items()
        return {key.partition("/")[2]: value for key, value in annotations if key.startswith("bayplan.dev/")}

    def apps_on(self, name):
        """Return the workloads that have pods on a node."""
        return {app_of(pod) for pod in self.plans.scene.pods() if node_of(pod) == name}

    def events(self, name):
        """Return the reasons of Bayplan's events about a node."""
        found = self.plans.api.items("/api/v1/events", fieldSelector=f"involvedObject.name={name}")
        return {event["reason"] for event in found} & {"NodeClosed", "NodeEmptied", "NodeOpened"}

    def ever_unschedulable(self):
        """Return the pods that kube-scheduler has ever found no node for, each with its message."""
        pods = (change.body for change in self.plans.witness.pods.changes)
        states = ((pod["metadata"]["name"], condition(pod, "PodScheduled")) for pod in pods)
        return {name: state.get("message") for name, state in states if state.get("reason") == "Unschedulable"}

    def report(self):
        """Return what the descheduler publishes about consolidation."""
        return self.plans.placing.services.report().get("consolidation", {})

    def wait(self, holds, what, *, timeout=60):
        """Wait for a condition; a timeout shows the report and the plans."""
        return wait_until(holds, what, timeout=timeout, interval=0.2, seen=lambda: (self.report(), self.plans.told()))
