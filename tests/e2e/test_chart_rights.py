"""The page Permissions has the rights that the chart's templates add to the manifests'."""

import pytest

from bayplan.powers import eviction_namespaces
from tests.e2e.charts import installed_policy, render
from tests.rights_page import HOOKS, documented, granted

ON = {"enabled": True}
NOMINATE = {"preset": "recommended-v2", "layout": "control-plane-host", "extender": {"nominate": True}}
IN_SCOPE = {"scope": {"namespaces": {"include": ["shop", "blog"]}}}
PROTECTING_BLOG = {"protectedNamespaces": {"add": ["blog"]}}
EVERYTHING = (
    NOMINATE | {"enforce": ["*"]},
    {"layout": "base", "kubelets": "verified", "enforce": ["*"], "policy": {"plan": {"nominate": True}}},
    {"layout": "webhook", "steering": {"gates": True}, "drains": ON, "consolidation": ON, "page": ON},
)


def test_chart_grants_only_what_the_page_lists():
    listed, found = documented(), granted([raw for values in EVERYTHING for raw in render(**values).values()])

    assert {(account, right) for account, rights in found.items() for right in rights - listed[account]} == set()
    assert set().union(*(found[hook] for hook in HOOKS)) == listed["bayplan-reattach"]


@pytest.mark.parametrize(
    ("values", "places"),
    [
        ({"enforce": ["shop", "search"]}, {"shop", "search"}),
        ({"enforce": ["shop"], "layout": "service"}, {"shop"}),
        ({"enforce": ["*"]}, {"cluster"}),
        ({"enforce": ["*"], "policy": IN_SCOPE}, {"shop", "blog"}),
        ({"enforce": []}, set()),
        ({"enforce": [], "drains": {"enforce": ["*"]}}, set()),
        ({"policy": IN_SCOPE}, set()),
        ({"enforce": ["shop"], "extender": {}}, set()),
        ({"enforce": ["shop"], "layout": "webhook"}, set()),
        ({"enforce": ["shop"], "layout": "base"}, set()),
    ],
    ids=lambda value: str(sorted(value) if isinstance(value, set) else value),  # the same in every worker
)
def test_extender_may_nominate_only_by_its_value_and_where_pods_move(values, places):
    rights = granted([*render(**NOMINATE | values).values()])["bayplan-extender"]

    assert {where for resource, _, where in rights if resource == "pods/status"} == places


@pytest.mark.parametrize(
    ("values", "places"),
    [
        ({"drains": {"enforce": ["shop", "kube-system"]}}, {"shop", "kube-system"}),
        ({"drains": {"enforce": ["shop", "blog"]}, "enforce": ["shop"]}, {"shop", "blog"}),
        ({"drains": {"enforce": ["*"]}, "enforce": ["shop"]}, {"cluster"}),
        ({"drains": {"enforce": ["*"]}, "policy": IN_SCOPE}, {"shop", "blog"}),
        ({"drains": {"enforce": ["*", "kube-system"]}, "policy": IN_SCOPE}, {"shop", "blog", "kube-system"}),
        ({"drains": {"enforce": ["*"]}, "policy": IN_SCOPE | {"eviction": PROTECTING_BLOG}}, {"shop"}),
        ({"drains": {"enforce": ["*"], "enabled": False}, "enforce": ["shop"]}, {"shop"}),
        ({"drains": {"enforce": ["*"]}, "policy": {"drains": {"enabled": False}}}, set()),
    ],
    ids=lambda value: str(sorted(value) if isinstance(value, set) else value),
)
def test_descheduler_may_evict_where_either_list_says_and_doctor_asks_for_that(values, places):
    objects = render(**values)

    assert evicts_in(objects) == places
    assert {name or "cluster" for name in eviction_namespaces(installed_policy(objects).policy)} == places


def test_drains_give_no_right_to_evict_without_their_webhook():
    assert evicts_in(render(drains={"enforce": ["*"], "enabled": False}, policy={"drains": ON})) == set()


def evicts_in(objects):
    rights = granted([*objects.values()])["bayplan-descheduler"]
    return {where for resource, _, where in rights if resource == "pods/eviction"}
