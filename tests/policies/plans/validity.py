"""What tests of the validation of plans share: its words, and the paper's example with changes."""

from dataclasses import replace
from typing import Any

from policies.eviction.context import EvictionContext
from policies.model.policy import Policy
from policies.plans.validation import validate_plan, validate_step
from policies.values.cluster import Cluster, Pdb
from policies.values.plans import Plan
from policies.values.resources import LabelSelector, Operator, Requirement
from tests.builders import make_cluster, make_node, make_pod
from tests.policies.plans.plan_builders import the_paper, with_pods
from tests.policies.plans.plan_policy import make_plan_policy
from tests.policies.situations import make_situation, make_standings

BARE = make_pod("bare", node=None, owner=None, cpu=500)


def situation_of(cluster: Cluster, policy: Policy | None = None, **changes: Any) -> EvictionContext:
    """Return an ordinary situation of a cluster; validation puts the rules of plans in force itself."""
    return make_situation(cluster, policy=policy or make_plan_policy(), **changes)


def said(plan: Plan, cluster: Cluster, policy: Policy | None = None, **changes: Any) -> str | None:
    """Return in words why a plan is not valid on a cluster."""
    resting = changes.pop("resting", None)
    refusal = validate_plan(plan, situation_of(cluster, policy, **changes), resting=resting)
    return None if refusal is None else str(refusal)


def changed(name: str, **changes: Any) -> Cluster:
    """Return the paper's example with one pod changed."""
    cluster = the_paper()
    return with_pods(cluster, replace(cluster.pods[f"uid-{name}"], **changes))


def allows(count: int | None, app: str, name: str = "pdb") -> Pdb:
    """Return a PDB of the pods of one app."""
    selector = LabelSelector((Requirement("app", Operator.IN, (app,)),))
    return Pdb(namespace="default", name=name, selector=selector, disruptions_allowed=count)


def two_moves() -> Cluster:
    """Return two workloads with a pod each on n1 and two more elsewhere, and room on n2."""
    pods = [
        make_pod(f"{name}-{at}", workload=name, node=f"n{at + 1}", labels={"app": name, "team": "a"})
        for name in ("web", "api")
        for at in range(3)
    ]
    return make_cluster([make_node(f"n{at}") for at in (1, 2, 3)], pods)


BOTH = {"web-0": "n2", "api-0": "n3"}


def step(plan: Plan, cluster: Cluster, at: int = 0, **changes: Any) -> str | None:
    """Return in words why a step must not be taken."""
    refusal = validate_step(plan, plan.disruptions[at], situation_of(cluster, **changes))
    return None if refusal is None else str(refusal)


def overloaded(cluster, node):
    return situation_of(cluster, standings=make_standings(**dict.fromkeys(cluster.nodes, 1.0) | {node: 4.6}))
