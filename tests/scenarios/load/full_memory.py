"""A trial in which a node runs out of memory."""

from simulator.scenarios.model import ScenarioSpec
from simulator.scenarios.trial import ScenarioTrial
from tests.scenarios.settings import enforced

POLICY = enforced()


def trial(surge, *, duration, installed, caches=1, cache_size="18Gi", **web):
    """Two nodes of 32Gi with a `web` pod of 8Gi each. A protected cache of 18Gi takes one of them to 84%."""
    cache = {"usage": {"memory": cache_size}, "annotations": {"bayplan.dev/no-evict": "true"}}
    scenario = {
        "apiVersion": "bayplan.dev/v1alpha1",
        "kind": "Scenario",
        "duration": duration,
        "nodes": {"count": 2, "memory": "32Gi", "systemMemory": "1Gi"},
        "workloads": [
            {"name": "web", "replicas": 2, "usage": {"memory": "8Gi"}, "warmUp": "2m", "readiness": {"after": "20s"}}
            | web,
            {"name": "cache", "replicas": caches, "spread": True, **cache},
        ],
        "events": [{"at": "0s", "surge": surge}],
    }
    return ScenarioTrial(ScenarioSpec.model_validate(scenario), POLICY, installed=installed)
