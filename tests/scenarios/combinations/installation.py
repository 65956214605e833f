"""Bayplan's services in one set-up, on a shop of four nodes that a test can disturb."""

from dataclasses import replace

from policies.values.pods import LATENCY
from simulator.services import SimulatedDescheduler, policy_file
from tests.scenarios.combinations.cron_job import CronJob
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.simulator.monitoring.sources import Sources

_ANNOTATIONS = {
    "none": {},
    "met": {LATENCY: "p99 <= 250ms"},
    "missed": {LATENCY: "p99 <= 250ms"},
    "sensitive": {LATENCY: "sensitive"},
}
_SCRAPE_OFFSET = 7  # seconds; real scrapes do not fall on the full minute, as the CronJob's runs do
_UPTIME = 600  # seconds for which the cluster and its monitoring have run before Bayplan comes


class Installation(RecommendedShop):
    """`web` runs on n1 and `search` on n2, each beside a neighbour that may not move. n3 and n4 are idle.

    `cycles` has the result of every cycle, whichever process ran it. `evicted_at` has the time of each app's eviction.
    """

    def __init__(self, setup, monkeypatch, folder, *, seed=1):
        super().__init__(nodes=4)
        self.setup = setup
        self.policy = setup.policy()
        self.cycles = []
        self.evicted_at = {}
        self.starts = []  # the times at which a leader was started or replaced
        self.cluster.clock.advance(_SCRAPE_OFFSET * seed)
        self.sources = Sources(self.cluster, monkeypatch, scrape_interval=setup.scrape_interval, seed=seed)
        self._folder = folder
        self._standby = None
        self._cron_job = None
        self._processes = 0

        self.deploy("reports", "n1", uses=1, annotations=PINNED)
        self.deploy("web", "n1", uses=1, spec=pod_spec(), annotations=_ANNOTATIONS[setup.objective])
        self.use["web"] = replace(self.use["web"], latency=0.03)
        self.deploy("encoder", "n2", uses=1, annotations=PINNED)
        self.deploy("search", "n2", uses=2.5, spec=pod_spec())
        self.deploy("resident", "n3", "n4", uses=0.01, annotations=PINNED)  # an empty node would rank behind n1
        self.cluster.run(3)
        self.cluster.clock.advance(_UPTIME)

    def __exit__(self, *_):
        for process in (self._standby, self._cron_job):
            if process is not None:
                process.close()
        self.cluster.close()

    @property
    def now(self):
        """The virtual time in Unix seconds."""
        return self.cluster.clock.now()

    def wait(self, seconds):
        """Let time pass in steps of a second. With longer ones, reservations would be acknowledged too late."""
        for _ in range(round(seconds)):
            if self._standby is not None:
                self._standby.step()
            self.cluster.step()
            self.cluster.clock.advance(1)
            for app in self.evicted():
                self.evicted_at.setdefault(app, self.now)

    def start(self):
        """Start the services of the layout. No node is drained, so the webhook for drains is left out."""
        self.starts.append(self.now)
        if self.setup.layout != "descheduler":
            self.cluster.install_extender(policy_file(self.policy))
        if self.setup.kind == "CronJob":
            path = self._folder / "policy.yaml"
            path.write_text(self.policy)
            self._cron_job = CronJob(self.cluster, path, self._note_cycle)
        else:
            self.cluster.descheduler = self._new_descheduler()

    def start_standby(self):
        """Start a second replica of the Deployment, once the first leads."""
        if self.setup.kind == "Deployment":
            self._standby = self._new_descheduler()

    def kill_leader(self):
        """End the leader without releasing its Lease."""
        self.starts.append(self.now)
        if self.setup.kind == "CronJob":
            self._cron_job.abandons_lease = True
            return
        self.cluster.descheduler.close()
        self.cluster.descheduler = self._standby
        self._standby = None

    def restart(self):
        """Replace every service by a new process. A CronJob's runs are new processes anyway."""
        self.starts.append(self.now)
        if self.setup.layout != "descheduler":
            self.cluster.restart_extender()
        if self.setup.kind == "Deployment":
            self.cluster.descheduler.close()
            self.cluster.descheduler = self._new_descheduler()

    def crowd_web(self):
        """Bring n1 to 84% CPU. That is no overload, but too much for an objective of `web`."""
        self.uses("reports", 5.7)

    def overload_search(self):
        """Let the pods of n2 ask for 110% of its CPU."""
        self.uses("encoder", 6.3)

    def misplace_search(self):
        """Give n2 a taint that `search` does not tolerate."""
        self.edit("n2", spec={"taints": [{"key": "reserved", "effect": "NoSchedule"}]})

    def _new_descheduler(self):
        self._processes += 1
        descheduler = SimulatedDescheduler(
            self.server,
            self.cluster.scraper,
            policy_file(self.policy),
            name=f"descheduler-{self._processes}",
            monitoring=self.sources,
        )
        descheduler.on_cycle(self._note_cycle)
        return descheduler

    def _note_cycle(self, result):
        self.cycles.append(result)
        self.refusals.update({decision.check: decision.message for decision in result.decisions if decision.check})
