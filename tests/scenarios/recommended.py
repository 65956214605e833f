"""A shop under the shipped preset, enforcing."""

from dataclasses import replace

import yaml

from policies.values.pods import MOVE_FOR_LOAD, NO_EVICT
from policies.values.surges import SURGE
from simulator.cluster import node
from simulator.kube.objects import merged
from simulator.loads import Machine
from simulator.services import SimulatedDescheduler, policy_file
from sources.kube.custom_resources import decode_record
from tests.scenarios.shop import Shop

PINNED = {NO_EVICT: "true"}
EVICTED_FIRST = {MOVE_FOR_LOAD: "true", SURGE: "false"}


def pod_spec(*, grace=30, probe=True, **resources):
    """Return the spec of a pod with one container."""
    probed = {"readinessProbe": {"tcpSocket": {"port": 80}}} if probe else {}
    main = {"name": "main", "resources": {"requests": {"cpu": "100m"}} | resources} | probed
    return {"terminationGracePeriodSeconds": grace, "containers": [main]}


class RecommendedShop(Shop):
    """Time passes in steps of 3 s."""

    def __init__(self, nodes=3, cores=8):
        super().__init__(nodes=0)
        self.cluster.scraper.machine = Machine(cores=cores)
        self.server.put(*(node(f"n{at + 1}", cores=cores, gigabytes=32) for at in range(nodes)))

    def wait(self, seconds):
        """Let time pass."""
        for _ in range(seconds // 3):
            self.cluster.step()
            self.cluster.clock.advance(3)

    def uses(self, app, cores):
        """Change what each pod of an app uses."""
        self.use[app] = replace(self.use[app], cores=cores)

    def enforce(self, *, after=330, **more):
        """Let the pods come of age, then start Bayplan."""
        self.wait(after)
        self.policy = yaml.safe_dump({"preset": "recommended-v2", "enforce": ["*"]} | more)
        self.cluster.install(self.policy)
        self._listen()

    def name_of(self, app, node):
        """Return the `namespace/name` of an app's pod on a node."""
        return next(f"shop/{pod['metadata']['name']}" for pod in self.pods(app) if pod["spec"]["nodeName"] == node)

    def edit(self, node, **changes):
        """Change a node."""
        self.server.put(merged(self.server.find("nodes", node), changes))

    def until(self, holds, seconds):
        """Return whether something comes to hold in time."""
        for _ in range(seconds // 3):
            if holds():
                return True
            self.wait(3)
        return False

    def restart(self):
        """Replace the descheduler by a new process."""
        self.cluster.descheduler.close()
        self.cluster.descheduler = SimulatedDescheduler(
            self.server, self.cluster.scraper, policy_file(self.policy), monitoring=self.cluster.monitoring
        )
        self._listen()

    def records(self):
        """Return the EvictionRecords, oldest first."""
        return sorted(map(decode_record, self.server.all("evictionrecords")), key=lambda one: one.at)

    def _listen(self):
        self.cluster.descheduler.on_cycle(
            lambda result: self.refusals.update({one.check: one.message for one in result.decisions if one.check})
        )
