"""A simulated cluster in the layout `webhook`, with its shipped policy and the webhook's shipped rights."""

import yaml

from evaluation.rbac import rights_of
from evaluation.stage import Stage, make_node
from policies.values.steering import STEERED_TO
from simulator.kube.objects import merged
from simulator.services import OWN, policy_file
from simulator.webhooks import SimulatedWebhook
from sources.kube.custom_resources import decode_record
from tests.manifests import FILES, documents
from webhook.routes import STEERING

SHIPPED = {  # what the chart makes of the preset; plans and drains have scenarios of their own
    "preset": "recommended-v2",
    "drains": {"enabled": False},
    "plan": {"trigger": "off"},
    "steering": {"by": "webhook"},
    "scope": {"schedulerNames": ["default-scheduler", "gke.io/optimize-utilization-scheduler"]},
}
ROLES = documents(FILES / "layouts/webhook/rbac.yaml")
GATE_ROLES = documents(FILES / "components/steering-gates/rbac.yaml")
GATES = {"gates": True}


def policy_text(**changes):
    return yaml.safe_dump(merged(SHIPPED | {"enforce": ["shop"]}, changes))


class SteeredSite(Stage):
    """The namespace `shop` is in `enforce`. `created` has every pod as it was admitted."""

    def __init__(self, nodes=("hot", "busy", "calm")):
        super().__init__(seed=1)
        self.created, self.cycles = [], []
        self.on_start = lambda descheduler: descheduler.on_cycle(self.cycles.append)
        self.server.put(*map(make_node, nodes))
        self.server.join(self)

    def react(self, change, _writer):
        """Keep new pods."""
        if (change.kind.plural, change.type) == ("pods", "ADDED"):
            self.created.append(change.now)

    def overload(self, **web):
        """Put `web` on the node `hot`. kube-scheduler prefers `busy`, which has few requests, but only `calm` helps."""
        self.deploy("web", ["hot"], cores=1, uses=3, **web)
        self.deploy("hog", ["hot"], cores=1, uses=6, pinned=True)
        self.deploy("miner", ["busy"], cores=0.1, uses=6, pinned=True)
        self.deploy("sleeper", ["calm"], cores=6, uses=0.5, pinned=True)
        return self

    def start(self, **changes):
        """Let the cluster age, and start Bayplan."""
        self.install(policy_text(**changes), after=900, extender=False)
        return self.start_webhooks(**changes)

    def start_webhooks(self, *, roles=None, **changes):
        """Start two replicas."""
        policy = policy_file(policy_text(**changes))
        with self.server.writing() as writer:
            writer.store.is_listed = policy.current.policy.acts_in
        roles = roles or [*ROLES, *GATE_ROLES * policy.current.policy.steering.gates]
        rights = rights_of(roles, namespace=OWN, account="bayplan-steering")
        self.cluster.steering = [
            SimulatedWebhook(self.server, policy, route=STEERING, name=f"steering-{one}", rights=rights)
            for one in range(2)
        ]
        return self

    def kill_webhooks(self):
        """Kill all replicas."""
        while self.cluster.steering:
            self.cluster.steering.pop().close()

    def run_until(self, condition, *, within=400):
        """Let time pass until a condition holds, and return its value."""
        for _ in range(within):
            if found := condition():
                return found
            self.run(1)
        raise AssertionError(f"not within {within} s: {self.cycles[-1:]} {self.records()}")

    def records(self):
        """Return the EvictionRecords."""
        return [decode_record(raw) for raw in self.server.all("evictionrecords")]

    def finished(self):
        """Return the records of the surges that have ended."""
        return [one for one in self.records() if not one.surging]

    def steered(self):
        """Return the pods that the webhook has changed."""
        return [pod for pod in self.created if STEERED_TO in (pod["metadata"].get("annotations") or ())]

    def nodes_of(self, app):
        """Return the nodes of an app's pods."""
        return sorted(pod["spec"].get("nodeName", "") for pod in self.pods(app))

    def refusals(self):
        """Return the last cycle's messages by safety check."""
        return {one.check: one.message for one in self.cycles[-1].decisions}
