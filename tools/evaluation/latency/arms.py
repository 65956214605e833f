"""What runs beside kube-scheduler. Both deschedulers' waits are cut, since a slot of five minutes lasts 15 s."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

import yaml

from bench import peer, setup
from controlplane import configs
from controlplane.cluster import ControlPlane
from controlplane.evictors import software
from controlplane.objects import Object
from controlplane.processes import Command, Program
from evaluation.experiments import ResultsError
from evaluation.latency.clients import METRIC, OBJECTIVE
from evaluation.latency.servers import WEB
from evaluation.recorded.strategies import LOAD_ALONE
from launching.cluster_objects import OWN, SCHEDULER_CONFIGURATION
from launching.services import DIRECT, Launch, ServiceProcess, as_in_pod
from policies.values.status import State
from simulator.kube.objects import merged

ARMS: Final = {
    "stock": "stock",
    "peer": "LowNodeUtilization by use",
    "bayplan": "Bayplan",
    "objective": "Bayplan with an objective",
}
_SCHEDULER: Final = "default-scheduler"
_WINDOW: Final = "20s"  # the shortest that the kubelet's samples allow
_REST: Final = "30s"
_PEER_USE: Final = (
    f'label_replace(clamp(1 - rate(node_cpu_seconds_total[{_WINDOW}]), 0, 1), "instance", "$1", "node", "(.*)")'
)
# A pod answers a hundred requests in a window, too few for a p99.
_SLO: Final = {
    "name": "web-p95",
    "selector": {"matchLabels": {"app": WEB}},
    "indicator": f"histogram_quantile(0.95, sum by (namespace, pod, le) (rate({METRIC}_bucket[{_WINDOW}])))",
    "age": f"time() - max by (namespace, pod) (timestamp({METRIC}_count))",
    "atMost": OBJECTIVE,
    "window": _WINDOW,
}


def bayplan_policy(prometheus: str, *, objective: bool) -> Object:
    """Return the policy for load alone as it enforces here, with or without an entry in `slos`."""
    limits = (("workload", 1), ("namespace", 5), ("node", 1), ("cluster", 10))
    changes = {
        "enforce": ["*"],
        "scope": {"schedulerNames": [_SCHEDULER], "enrolment": False},
        "signals": {
            "prometheus": {"url": prometheus},
            "step": "5s",
            "staleAfter": _REST,
            "resources": {name: {"rateWindow": _WINDOW} for name in ("cpu", "memory", "io")},
        },
        "slos": [_SLO] if objective else [],
        "buoyancy": {"descheduleAfter": "15s"},
        "eviction": {
            "limits": {"replace": [{"scope": scope, "max": most, "window": _REST} for scope, most in limits]},
            "minPodAge": "15s",
            "readyFor": "5s",
            "coolDown": {"initial": _REST},
        },
        "steering": {"avoidSource": _REST},
    }
    policy: Object = merged(LOAD_ALONE, changes)
    return policy


@contextmanager
def running(arm: str, plane: ControlPlane, prometheus: str) -> Iterator[None]:
    """Run kube-scheduler and an arm's programs within the block."""
    if arm in {"bayplan", "objective"}:
        with _bayplan(plane, bayplan_policy(prometheus, objective=arm == "objective")):
            yield
        return
    plane.start_scheduler("kube-scheduler", configs.without_extender())
    if arm != "peer":
        yield
        return
    with plane.run.program(_peer(plane, prometheus)) as program:
        yield
        _require_work(program, worked="Node has been classified" in program.log.read_text())


def _require_work(program: Program, *, worked: bool = True) -> None:
    """Refuse the run of a program that was dead or blind, which would pass for one that chose to move nothing."""
    if not (program.running and worked):
        raise ResultsError(f"expected {program.command.name} to work until the end; its log ends:\n{program.tail()}")


@contextmanager
def _bayplan(plane: ControlPlane, policy: Object) -> Iterator[None]:
    extender, descheduler = (
        Launch(run=plane.run, kind=kind, name=kind, policy=policy, kubeconfig=plane.admin_kubeconfig)
        for kind in ("extender", "descheduler")
    )
    shipped = yaml.safe_load(SCHEDULER_CONFIGURATION.read_text())
    shipped["extenders"][0]["urlPrefix"] = extender.url
    shipped["profiles"][0]["schedulerName"] = _SCHEDULER
    with ServiceProcess(extender) as placing:
        plane.start_scheduler("kube-scheduler", shipped)
        with ServiceProcess(descheduler) as moving:
            yield
            _require_work(placing.program)
            blind = setup.scrape(moving).value("bayplan_descheduler_state", state=State.BLIND)
            _require_work(moving.program, worked=not blind)


def _peer(plane: ControlPlane, prometheus: str) -> Command:
    """Return the peer with its best thresholds in section C.

    It may evict from a node as often as Bayplan's limit allows. It talks to Prometheus only with a ServiceAccount.
    """
    plugin = {
        "useDeviationThresholds": True,
        "thresholds": {"MetricResource": 10},
        "targetThresholds": {"MetricResource": 10},
        "metricsUtilization": {"source": "Prometheus", "prometheus": {"query": _PEER_USE}},
    }
    settings = [{"name": "DefaultEvictor", "args": {"nodeFit": True}}, {"name": "LowNodeUtilization", "args": plugin}]
    policy = {
        "apiVersion": "descheduler/v1alpha2",
        "kind": "DeschedulerPolicy",
        "metricsProviders": [{"source": "Prometheus", "prometheus": {"url": prometheus}}],
        "profiles": [
            {"name": "use", "pluginConfig": settings, "plugins": {"balance": {"enabled": ["LowNodeUtilization"]}}}
        ],
    }
    plane.kubectl("create", "serviceaccount", "peer", f"--namespace={OWN}")
    *in_pod, _bayplan = as_in_pod(plane, "peer")
    command = peer.command(
        software.current() / "sigs-descheduler",
        plane.run,
        policy=yaml.safe_dump(policy),
        kubeconfig=plane.admin_kubeconfig,
    )
    return Command(
        name="peer", arguments=[*in_pod, *command, f"--descheduling-interval={_REST}", "-v=2"], environment=DIRECT
    )
