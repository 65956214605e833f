"""`explain` mentions samples only where kube-scheduler may take them."""

import pytest

from bayplan.explain.steering import explain_sampling
from policies.model.loading import load
from policies.values.pods import NOT_IN_SAMPLE
from tests.builders import make_pod


def notes(pod, *, nodes=101, consolidation="off"):
    policy = load(
        f"preset: recommended-v2\nenforce: [a]\nplan: {{consolidation: {{mode: {consolidation}}}}}", file="policy.yaml"
    ).policy
    return "".join(explain_sampling(pod, policy, {"nodes": [{}] * nodes}))


@pytest.mark.parametrize(
    ("nodes", "consolidation", "said"), [(101, "off", True), (100, "off", False), (101, "enforce", False)]
)
def test_samples_are_mentioned_for_a_large_cluster(nodes, consolidation, said):
    assert ("may weigh only 100" in notes(make_pod(), nodes=nodes, consolidation=consolidation)) == said


def test_pod_on_a_detour_is_said_to_fit():
    pod = make_pod(node=None, unscheduled=NOT_IN_SAMPLE, nominated_node="n7")

    assert notes(pod) == "the pod fits, but has skipped a sample of 100 nodes to try n7"
