"""The policy of the tests in which a neighbour moves for a pod that is tied to its node."""


def recommended_v2(plans):
    """Return the preset for a scene whose pods are new and name our scheduler themselves."""
    return {
        "preset": "recommended-v2",
        "scope": plans.policy()["scope"] | {"enrolment": False},
        "signals": {"prometheus": {"url": plans.placing.prometheus.url}},
        "eviction": {"mode": "enforce", "minPodAge": "0s", "readyFor": "2s", "surge": {"withoutProbe": True}},
        "plan": {"eviction": {"minPodAge": "0s"}},
    }
