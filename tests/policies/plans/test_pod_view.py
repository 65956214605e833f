"""Anti-affinity against planned pods, holds, and whether a plan can be expected."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.model.plan import Plan
from policies.model.policy import Policy
from policies.plans.pod_view import LEADER_SILENT_FOR, barred_by_anti_affinity, is_held, plan_may_come
from policies.values.cluster import Node
from policies.values.pods import Constraints, Pod, PodTerm
from policies.values.resources import LabelSelector, Operator, Requirement
from tests.builders import make_node
from tests.policies.plans.making import in_force, make_plan, make_quota, pending

HOST, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
NODES = [make_node("n1"), make_node("n2"), make_node("n3", labels={ZONE: "b"})]
BY_NAME = {node.name: node for node in NODES}
ANYWHERE = LabelSelector((Requirement("team", Operator.EXISTS),))


def _term(
    app: str, key: str = HOST, *, namespaces: tuple[str, ...] = ("default",), **changes: LabelSelector
) -> PodTerm:
    selector = LabelSelector((Requirement("app", Operator.IN, (app,)),))
    return PodTerm(key, selector, frozenset(namespaces), changes.get("namespace_selector"))


def _against(*terms: PodTerm) -> Constraints:
    return Constraints(anti_affinity=terms)


def _barred(pod: Pod, planned: Pod, *, priority: int = 0) -> list[str]:
    force = in_force(make_plan(make_quota(priority=priority)), NODES, [planned])
    return barred_by_anti_affinity(pod, ["n1", "n2", "n3", "n9"], force, BY_NAME)


def test_a_pod_that_wants_no_planned_pod_beside_it_is_kept_off_its_node() -> None:
    assert _barred(pending("a", "api", constraints=_against(_term("web"))), pending("w")) == ["n1"]


def test_a_pod_that_a_planned_one_does_not_want_is_kept_off_too() -> None:
    assert _barred(pending("a", "api"), pending("w", constraints=_against(_term("api")))) == ["n1"]


def test_it_is_kept_off_every_node_that_such_pods_are_to_come_to() -> None:
    force = in_force(make_plan(make_quota(), make_quota(node="n3")), NODES, [pending("w")])

    assert barred_by_anti_affinity(
        pending("a", "api", constraints=_against(_term("web"))), ["n1", "n2", "n3"], force, BY_NAME
    ) == [
        "n1",
        "n3",
    ]


def test_the_whole_domain_is_closed() -> None:
    assert _barred(pending("a", "api", constraints=_against(_term("web", ZONE))), pending("w")) == ["n1", "n2"]


def test_a_topology_that_the_planned_node_does_not_have_closes_nothing() -> None:
    assert _barred(pending("a", "api", constraints=_against(_term("web", "rack"))), pending("w")) == []


def test_terms_about_others_close_nothing() -> None:
    constraints = _against(_term("db"), _term("web", namespaces=("other",)))

    assert _barred(pending("a", "api", constraints=constraints), pending("w")) == []


def test_a_term_by_labels_of_namespaces_may_speak_of_anybody() -> None:
    term = _term("web", namespaces=(), namespace_selector=ANYWHERE)

    assert _barred(pending("a", "api", constraints=_against(term)), pending("w")) == ["n1"]


def test_a_promise_counts_only_against_equal_and_lower_priorities() -> None:
    pod = pending("a", "api", constraints=_against(_term("web")), priority=1)

    assert _barred(pod, pending("w"), priority=0) == []
    assert _barred(pod, pending("w"), priority=1) == ["n1"]


def test_planned_pods_that_were_never_seen_and_nodes_that_are_not_known_close_nothing() -> None:
    pod = pending("a", "api", constraints=_against(_term("web")))

    unseen = in_force(make_plan(make_quota()), NODES)
    nowhere = in_force(make_plan(make_quota(node="n9")), NODES, [pending("w")])

    assert barred_by_anti_affinity(pod, ["n1"], unseen, BY_NAME) == []
    assert barred_by_anti_affinity(pod, ["n1"], nowhere, BY_NAME) == []


class Fleeting(dict[str, Node]):
    """Nodes that are gone as soon as somebody has asked whether they are there, as a watch may take them away."""

    def __contains__(self, name: object) -> bool:
        """Tell it, and forget the node."""
        return self.pop(name, None) is not None  # type: ignore[call-overload]  # whatever is asked for


def test_nodes_that_go_while_they_are_looked_at_disturb_nobody() -> None:
    pod, force = pending("a", "api", constraints=_against(_term("web"))), make_plan(make_quota())

    assert barred_by_anti_affinity(pod, ["n1", "n2"], in_force(force, NODES, [pending("w")]), Fleeting(BY_NAME)) == [
        "n1"
    ]


def test_a_blocking_run_holds_everybody_whatever_the_plan_says() -> None:
    assert is_held(make_plan(revision=0), everybody=True, already=False, free_places=-99)
    assert not is_held(make_plan(revision=0, hold="all"), everybody=False, already=False, free_places=1)


def test_under_reservations_nobody_is_held() -> None:
    assert not is_held(make_plan(), everybody=False, already=False, free_places=1)


@given(st.lists(st.integers(0, 9), max_size=30), st.integers(0, 5))
def test_hold_all_holds_so_many_pods_and_those_again(asks: list[int], most: int) -> None:
    plan, held = make_plan(hold="all"), set[int]()
    for pod in asks:
        answer = is_held(plan, everybody=False, already=pod in held, free_places=most - len(held - {pod}))
        assert answer or pod not in held
        held |= {pod} if answer else set()

    assert len(held) == min(most, len({*asks}))


def _policy(enforce: tuple[str, ...] = ("*",), trigger: str = "periodic", plans: str = "enforce") -> Policy:
    made = {"api_version": "bayplan.dev/v1alpha1", "kind": "Policy"}
    return Policy.model_validate(made | {"enforce": enforce, "plan": Plan(trigger=trigger, mode=plans)})


@pytest.mark.parametrize(
    ("policy", "silent_for", "comes"),
    [
        (_policy(), 0.0, True),
        (_policy(), LEADER_SILENT_FOR, True),
        (_policy(), LEADER_SILENT_FOR + 0.1, False),
        (_policy(enforce=()), 0.0, False),
        (_policy(plans="observe"), 0.0, False),
        (_policy(trigger="off"), 0.0, False),
    ],
)
def test_a_plan_could_come_from_a_leader_that_lives_and_may(policy: Policy, silent_for: float, *, comes: bool) -> None:
    assert plan_may_come(policy, leader_silent_for=silent_for) == comes
