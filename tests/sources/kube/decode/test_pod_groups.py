"""Which groups a pod belongs to, by its marks, and what the groups' objects say."""

from typing import Any

import pytest

from policies.values.pods import Group
from sources.kube.decode.objects import decode_coscheduled, decode_pod_group
from sources.kube.decode.pods import decode_pod
from tests.sources.kube.raw import raw_pod

LWS = "leaderworkerset.sigs.k8s.io"
KUEUE = "kueue.x-k8s.io"


def groups(labels: Any = None, annotations: Any = None, **spec: Any) -> list[Any]:
    changes = {f"spec__{key}": value for key, value in spec.items()}
    pod = decode_pod(raw_pod(metadata__labels=labels or {}, metadata__annotations=annotations or {}, **changes))
    return sorted((str(group), group.minimum, group.singly) for group in pod.groups)


@pytest.mark.parametrize(
    ("labels", "annotations", "expected"),
    [
        (
            {f"{LWS}/name": "llama", f"{LWS}/group-index": "1"},
            {f"{LWS}/size": "4"},
            ("LeaderWorkerSet shop/llama-1", 4),
        ),
        ({"jobset.sigs.k8s.io/jobset-name": "train"}, {}, ("JobSet shop/train", None)),
        ({"scheduling.x-k8s.io/pod-group": "mpi"}, {}, ("PodGroup.scheduling.x-k8s.io shop/mpi", None)),
        ({}, {"scheduling.k8s.io/group-name": "mpi"}, ("Volcano PodGroup shop/mpi", None)),
        ({f"{KUEUE}/pod-group-name": "g"}, {f"{KUEUE}/pod-group-total-count": "2"}, ("Kueue pod group shop/g", 2)),
        ({f"{KUEUE}/pod-group-name": "g"}, {f"{KUEUE}/pod-group-total-count": "?"}, ("Kueue pod group shop/g", None)),
    ],
)
def test_marks_of_tools_name_a_group_that_lives_and_dies_together(labels: Any, annotations: Any, expected: Any) -> None:
    assert groups(labels, annotations) == [(*expected, False)]


def test_what_kubernetes_itself_names_is_told_by_its_object() -> None:
    assert groups(schedulingGroup={"podGroupName": "train"}) == [("PodGroup shop/train", None, None)]
    part = {"name": "w", "podGroup": "p", "podGroupReplicaKey": "1"}
    assert groups(workloadRef=part) == [("PodGroup shop/w/p/1", None, None)]


@pytest.mark.parametrize(
    ("labels", "annotations"),
    [
        ({}, {}),
        ({f"{LWS}/name": "llama", f"{LWS}/group-index": "1"}, {f"{LWS}/size": "1"}),
        ({f"{KUEUE}/pod-group-name": "g"}, {f"{KUEUE}/pod-group-serving": "true"}),
        ({}, {"scheduling.k8s.io/group-name": "podgroup-uid-web-rs"}),
    ],
    ids=["ordinary", "a leader without workers", "a StatefulSet in a queue of Kueue", "any pod that Volcano places"],
)
def test_a_pod_without_such_company_belongs_to_nobody(labels: Any, annotations: Any) -> None:
    assert groups(labels, annotations) == []


def pod_group(**spec: Any) -> Group:
    spec = {"schedulingPolicy": {"gang": {"minCount": 4}}} | spec
    return decode_pod_group({"metadata": {"namespace": "ml", "name": "train"}, "spec": spec})


@pytest.mark.parametrize(
    ("mode", "singly"),
    [
        (None, True),
        ("Pod", True),
        ("PodGroup", False),
        ({"single": {}}, True),
        ({"all": {}}, False),
        ("Later", False),
        ({"later": {}}, False),
    ],
)
def test_mode_is_a_word_in_one_version_and_an_object_in_the_next(mode: Any, singly: Any) -> None:
    group = pod_group(disruptionMode=mode)

    assert (str(group), group.minimum, group.singly) == ("PodGroup ml/train", 4, singly)


def test_what_a_group_needs_is_known_only_where_all_of_it_is_read() -> None:
    assert pod_group(schedulingPolicy={"basic": {}}).minimum == 1
    assert pod_group(schedulingConstraints={"topology": [{"key": "rack"}]}).minimum is None
    below = pod_group(parentCompositePodGroupName="all")
    assert (below.minimum, below.singly) == (None, False)


def test_pod_group_of_scheduler_plugins() -> None:
    group = decode_coscheduled({"metadata": {"namespace": "ml", "name": "mpi"}, "spec": {"minMember": 3}})

    assert (str(group), group.minimum, group.singly) == ("PodGroup.scheduling.x-k8s.io ml/mpi", 3, False)
