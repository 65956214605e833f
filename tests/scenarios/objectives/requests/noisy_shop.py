"""A shop whose services have messy metrics: noise, warm-up, probes and streams, in each exporter's default buckets."""

import math
from collections import Counter
from contextlib import ExitStack
from dataclasses import replace
from zlib import crc32

import numpy as np

from policies.values.pods import LATENCY
from simulator.controllers.workloads import DEPLOYMENTS
from sources.kube.custom_resources import decode_record
from sources.kube.report.objective_limits import decode_tolerances
from tests.scenarios.objectives.requests.exporters import EXPORTERS
from tests.scenarios.objectives.requests.metered import Requests, metered, probes_and_streams
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec

OBJECTIVE = 0.25  # seconds
CORES = 8
_STEP = 5  # seconds; after much longer ones, the descheduler would have lost its Lease
_NOISE = 0.15  # of ln(p99)
_NOISE_LASTS = 300  # seconds
_COLD_FACTOR = 4.0
_WARM_UP_FADES = 240  # seconds


class NoisyShop(RecommendedShop):
    """Runs `recommended-v2` as shipped. Prometheus scrapes the services once a minute."""

    def __init__(self, nodes, *, seed):
        super().__init__(nodes=nodes, cores=CORES)
        self._seed = seed
        self._exporters = {}
        self._fixed_p99 = {}
        self._ready_at = {}
        self._moves = {}
        self._stack = ExitStack()

    def __enter__(self):
        self.server.join(self)
        self.meter = self._stack.enter_context(metered(self.cluster, self._traffic, seed=self._seed))
        return self

    def __exit__(self, *error):
        self._stack.close()
        super().__exit__(*error)

    def react(self, change, _writer):
        """Keep each record, since the descheduler deletes old ones."""
        if change.kind.plural == "evictionrecords":
            self._moves[change.now["metadata"]["uid"]] = change.now

    def moves(self):
        """Return the moves so far."""
        return [record for record in map(decode_record, self._moves.values()) if record.uses_limits]

    def moves_by_app(self):
        """Count the moves so far."""
        return Counter(record.workload.name for record in self.moves())

    def service(self, app):
        """Return what the descheduler reports about a service."""
        return decode_tolerances(self.server.all("deschedulerreports")[0]).services[f"shop/{app}"]

    def deploy_service(self, app, *nodes, exporter, tolerates=None, times_objective=None, pinned=False):
        """Start a service that `tolerates` a share of its node's CPU, or takes `times_objective` on any node."""
        annotations = {LATENCY: f"p99 <= {OBJECTIVE * 1000:.0f}ms"} | (PINNED if pinned else {})
        self.deploy(app, *nodes, uses=0.1, spec=pod_spec(), annotations=annotations)
        self.use[app] = replace(self.use[app], latency=OBJECTIVE * (1 - (tolerates or 0)) ** 1.5)
        self._exporters[app] = EXPORTERS[exporter]
        if times_objective is not None:
            self._fixed_p99[app] = OBJECTIVE * times_objective

    def roll_out(self, app):
        """Replace an app's pods by new, cold ones."""
        template = {"metadata": {"annotations": {"release": str(self.cluster.clock.now())}}}
        with self.server.writing() as writer:
            writer.patch(DEPLOYMENTS, ("shop", app), {"spec": {"template": template}})

    def pass_time(self, seconds):
        """Let time pass, in longer steps than `wait`."""
        for _ in range(seconds // _STEP):
            self.cluster.step()
            self.cluster.clock.advance(_STEP)
        self.server.calls.clear()

    def _traffic(self, pod, p99_on_its_node):
        now = self.cluster.clock.now()
        age = now - self._ready_at.setdefault(pod.name, now)
        warm_up = 1 + (_COLD_FACTOR - 1) * math.exp(-age / _WARM_UP_FADES)
        random = np.random.default_rng([self._seed, crc32(pod.name.encode()), int(now // _NOISE_LASTS)])
        p99 = self._fixed_p99.get(pod.app, p99_on_its_node) * warm_up * random.lognormal(0, _NOISE)
        exporter = self._exporters[pod.app]
        return [Requests(exporter, per_second=20, p99=p99), *probes_and_streams(exporter)]
