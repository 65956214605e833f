"""The policy of the tests in which a neighbour moves for a pod that is tied to its node."""

from tests.e2e.services import on_preset


def recommended_v2(plans):
    """Return the preset for a scene whose pods are new and name our scheduler themselves."""
    return on_preset(
        scope=plans.policy()["scope"],
        signals={"prometheus": {"url": plans.placing.prometheus.url}},
        eviction={"minPodAge": "0s", "readyFor": "2s", "surge": {"withoutProbe": True}},
        plan={"eviction": {"minPodAge": "0s"}},
    )
