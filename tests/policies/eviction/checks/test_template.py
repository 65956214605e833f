"""Labels that bring a pod into scope, and that its template lacks."""

from dataclasses import replace

import pytest

from policies.eviction.checks.workload import check_template
from policies.model.scope import Scope
from policies.values.templates import PodTemplate
from tests.builders import make_cluster, make_node, make_pod
from tests.policies.situations import make_candidate, make_policy, make_situation


@pytest.mark.parametrize(("labelled", "refused"), [(1, True), (3, False)], ids=["by hand", "by admission"])
def test_a_label_beyond_the_template_counts_if_all_pods_have_it(labelled, refused):
    pods = [
        make_pod(f"web-{at}", labels={"app": "web"} | ({"move": "yes"} if at < labelled else {})) for at in range(3)
    ]
    template = PodTemplate(controller_uid=pods[0].owner.uid, labels={"app": "web"})
    cluster = replace(make_cluster([make_node()], pods), templates={template.controller_uid: template})
    scope = Scope.model_validate({"podSelector": {"matchLabels": {"move": "yes"}}})
    context = make_situation(cluster, policy=make_policy().model_copy(update={"scope": scope}))

    assert (check_template(make_candidate(pods[0]), context) is not None) == refused
