"""The inputs of the rows that place pods: the preset `recommended-v2`, its signals, and what services tolerate."""

import random
import time
from functools import partial
from typing import Any, Final

from bench import policies, population
from bench.population import ClusterSize
from controlplane.objects import Object
from policies.values.tolerances import Service, Tolerances
from sources.kube.report.objective_limits import TOLERANCES, encode_tolerances

CALM_EVERY: Final = 10  # nodes; these can be destinations
_SERVICE_EVERY: Final = 20  # workloads


def policy(prometheus: str, **sections: object) -> str:
    """Return the preset, enforced everywhere, because an extender that only observes advises no pod."""
    return policies.policy(prometheus, enforce=["*"], **sections)


def answers(policy_text: str, sizes: ClusterSize, *, seed: int) -> dict[str, Any]:
    """Return the stub Prometheus' answers for a busy cluster."""
    draw = partial(_draw, replicas=sizes.pods / sizes.workloads)
    return policies.stub_answers(policy_text, policies.stub_series(sizes), draw, seed=seed)


def _draw(name: str, number: int, chance: random.Random, *, replicas: float) -> float:
    if name == "cpu.node" and number % CALM_EVERY == 0:
        return chance.uniform(0.1, 0.5)
    if name == "memory.node":
        return chance.uniform(20, 40) * 2**30
    if name == "memory.available":
        return chance.uniform(85, 105) * 2**30
    if name in {"cpu.workload", "cpu.history"}:  # of all replicas, and of one
        return (0.2 + number % 5 / 10) * (replicas if name == "cpu.workload" else 1)
    return policies.draw_busy_value(name, number, chance)


def report(sizes: ClusterSize) -> Object:
    """Return a DeschedulerReport by which some workloads tolerate nodes that are 60 to 80% busy."""
    services = {
        f"{population.namespace(one)}/{population.workload_name(one)}": Service(tolerates=0.6 + one % 3 / 10)
        for one in range(0, sizes.workloads, _SERVICE_EVERY)
    }
    annotations = {TOLERANCES: encode_tolerances(Tolerances(at=time.time(), services=services))}
    metadata = {"name": "descheduler", "annotations": annotations}
    return {"apiVersion": "bayplan.dev/v1alpha1", "kind": "DeschedulerReport", "metadata": metadata}
