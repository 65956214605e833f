"""Whether a ResourceQuota has room for one more pod."""

import pytest

from sources.kube.surge.quotas import quota_shortfall

SIZE = {"requests": {"cpu": "500m", "memory": "1Gi"}, "limits": {"cpu": "2"}}
POD = {"spec": {"containers": [{"name": "main", "resources": SIZE}], "priorityClassName": "high"}}


def shortfall(key, used, hard, **spec):
    return quota_shortfall(
        {"metadata": {"name": "q"}, "spec": spec, "status": {"hard": {key: hard}, "used": {key: used}}}, POD
    )


@pytest.mark.parametrize(
    ("key", "used", "enough", "short"),
    [
        ("pods", "3", "4", "3"),
        ("count/pods", "3", "4", "3"),
        ("cpu", "1", "1500m", "1499m"),
        ("requests.memory", "1Gi", "2Gi", "2047Mi"),
        ("limits.cpu", "2", "4", "3"),
    ],
)
def test_pod_needs_room_in_each_resource(key, used, enough, short):
    assert shortfall(key, used, enough) is None
    assert shortfall(key, used, short).endswith(f"{key} is at {used} of {short}")


@pytest.mark.parametrize("key", ["services", "count/secrets", "requests.storage", "limits.memory"])
def test_resource_that_the_pod_does_not_use_may_be_exceeded(key):
    assert shortfall(key, "2", "1") is None


@pytest.mark.parametrize(
    ("name", "operator", "values", "covered"),
    [
        ("PriorityClass", "In", ["high"], True),
        ("PriorityClass", "NotIn", ["high"], False),
        ("PriorityClass", "DoesNotExist", None, False),
        ("BestEffort", "Exists", None, False),
        ("NotTerminating", "Exists", None, True),
        ("FromTheFuture", "Exists", None, True),
    ],
)
def test_quota_counts_only_in_its_scope(name, operator, values, covered):
    selector = {"matchExpressions": [{"scopeName": name, "operator": operator, "values": values}]}

    assert (shortfall("pods", "1", "1", scopeSelector=selector) is not None) == covered
