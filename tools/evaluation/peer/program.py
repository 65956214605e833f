"""Runs the program's LowNodeUtilization on measured CPU usage, in step with a simulated cluster's clock.

It reads Prometheus, because it polls the metrics API by its own clock, which cannot be held.
"""

import json
import re
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass
from typing import Final

import numpy as np

from controlplane import keys
from controlplane.evictors import software
from controlplane.processes import Command, Program, RunSandbox
from evaluation.peer.server import LoopbackCluster, PeerError
from launching.services import DIRECT, with_service_account
from policies.values.pods import NO_EVICT
from simulator.cluster import SimulatedCluster
from simulator.kube.objects import Raw
from simulator.loads import CPU

_FIRST_CYCLE: Final = 60  # seconds; the recorded usage changes at 0, and a rate has taken that in by now
_RATE_WINDOW: Final = 60  # seconds
_ERROR: Final = re.compile(r"^[EF]\d{4} .*", re.MULTILINE)
_REFUSED_BY_PDB: Final = "disruption budget"
_JUDGED_NODE: Final = re.compile(r'"Node (?:has been classified|is appropriately utilized)"')
_ENVIRONMENT: Final = {
    "KUBE_FEATURE_WatchListClient": "false",  # the simulator cannot stream a list
    "GOMAXPROCS": "1",  # so that changes reach its caches before it reads the next response
}


@dataclass(frozen=True, slots=True, kw_only=True)
class PeerSettings:
    """How the program is set up.

    Attributes:
        low: a node is underused up to this percentage of its CPU.
        high: pods leave the nodes above this percentage, if any node is underused.
        deviation: whether both are distances from the nodes' mean instead.
        per_node: how many pods a cycle may evict from a node.
        minutes: the time between two cycles. Its chart has 2 for a CronJob and 5 for a Deployment.
    """

    low: int
    high: int
    deviation: bool = False
    per_node: int = 1
    minutes: int = 2

    def __str__(self) -> str:
        thresholds = f"mean -{self.low}/+{self.high}" if self.deviation else f"{self.low}/{self.high}"
        return f"{thresholds}, {self.per_node} per node every {self.minutes} min"

    @contextmanager
    def running(self, cluster: SimulatedCluster) -> Iterator[LoopbackCluster]:
        """Run the program's cycles as the cluster's clock advances. A cycle that fails raises `PeerError` there."""
        with closing(LoopbackCluster(cluster.server)) as server, RunSandbox() as run:
            policy = peer_policy(self, prometheus=server.url, protected=protected_apps(cluster))
            program = run.program(_command(run, policy, server=server.url))
            program.start()

            def cycle() -> None:
                _run_cycle(program, server, node_usage(cluster))
                cluster.clock.call_after(60 * self.minutes, cycle)

            cluster.clock.call_after(_FIRST_CYCLE, cycle)
            try:
                yield server
            finally:
                program.kill()


def peer_policy(settings: PeerSettings, *, prometheus: str, protected: Sequence[str]) -> Raw:
    """Return the program's policy. It leaves alone the pods whose label `app` is among the `protected`."""
    evictor: Raw = {"nodeFit": True}
    if protected:
        evictor["labelSelector"] = {"matchExpressions": [{"key": "app", "operator": "NotIn", "values": [*protected]}]}
    plugin = {
        "useDeviationThresholds": settings.deviation,
        "thresholds": {"MetricResource": settings.low},
        "targetThresholds": {"MetricResource": settings.high},
        "evictionLimits": {"node": settings.per_node},
        "metricsUtilization": {"source": "Prometheus", "prometheus": {"query": "node_cpu_usage"}},
    }
    profile = {
        "name": "usage",
        "pluginConfig": [{"name": "DefaultEvictor", "args": evictor}, {"name": "LowNodeUtilization", "args": plugin}],
        "plugins": {"balance": {"enabled": ["LowNodeUtilization"]}},
    }
    return {
        "apiVersion": "descheduler/v1alpha2",
        "kind": "DeschedulerPolicy",
        "metricsProviders": [{"source": "Prometheus", "prometheus": {"url": prometheus}}],
        "profiles": [profile],
    }


def protected_apps(cluster: SimulatedCluster) -> list[str]:
    """Return the workloads that Bayplan may not evict."""
    pods = (pod["metadata"] for pod in cluster.server.peek("pods"))
    return sorted({pod["labels"]["app"] for pod in pods if NO_EVICT in (pod.get("annotations") or {})})


def node_usage(cluster: SimulatedCluster) -> dict[str, float]:
    """Return each node's share of CPU in use, from the samples that Bayplan would read. Silent nodes are left out."""
    _, nodes, samples = cluster.scraper.table(f"{CPU}.node", after=cluster.clock.now() - _RATE_WINDOW)
    return {node: float(np.nanmean(shares)) for node, shares in zip(nodes, samples.T, strict=True)}


def check_cycle(log: str, *, nodes: int) -> None:
    """Raise `PeerError` unless the log of a cycle has no error, and a verdict on each of the nodes.

    The program only logs its errors, so a blind one would pass for one that chose to move nothing.
    """
    if errors := [line for line in _ERROR.findall(log) if _REFUSED_BY_PDB not in line]:
        raise PeerError(f"expected no error in the program's log, got: {errors[0]}")
    judged = len(_JUDGED_NODE.findall(log))
    if not judged or judged != nodes:
        raise PeerError(f"expected the program to judge the usage of {nodes} nodes, got {judged}")


def _run_cycle(program: Program, server: LoopbackCluster, usage: dict[str, float]) -> None:
    try:
        server.run_cycle(usage, is_running=lambda: program.running)
    except PeerError as error:
        raise PeerError(f"{error}; its log ends:\n{program.tail()}") from error
    check_cycle(program.log.read_text(), nodes=len(usage))
    program.log.write_text("")  # the program appends, so the next cycle's log begins here


def _command(run: RunSandbox, policy: Raw, *, server: str) -> Command:
    kubeconfig = {
        "current-context": "simulated",
        "contexts": [{"name": "simulated", "context": {"cluster": "simulated"}}],
        "clusters": [{"name": "simulated", "cluster": {"server": server}}],
    }
    # It asks Prometheus only if it has a ServiceAccount. Nothing checks this one.
    certificate, _key = keys.make_server_certificate(["127.0.0.1"])
    in_pod = with_service_account(run.write("token", "made-up"), ca=run.write("ca.crt", certificate), server=server)
    arguments = [
        *("unshare", "--map-root-user", *in_pod),
        str(software.ensure() / "sigs-descheduler"),
        f"--client-connection-kubeconfig={run.write('kubeconfig', json.dumps(kubeconfig))}",
        f"--policy-config-file={run.write('policy.json', json.dumps(policy))}",
        "--secure-port=0",
        # The server sets the pace, so the program need never wait.
        "--descheduling-interval=1ms",
        "--client-connection-qps=-1",
    ]
    return Command(name="sigs-descheduler", arguments=arguments, environment={**DIRECT, **_ENVIRONMENT})
