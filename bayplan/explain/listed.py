"""What the list `enforce` means for the subject of a question."""

from dataclasses import replace
from typing import Any

from policies.explain.evaluation import EvictionCase
from policies.model.document import path_text
from policies.model.enforcing import barring_setting, describe_reach
from policies.model.policy import Policy


def as_judged_in(case: EvictionCase, namespace: str) -> EvictionCase:
    """Return the case for a namespace's pods: those that are observed are judged as if they were listed."""
    if case.context.observing or case.context.policy.acts_in(namespace):
        return case
    return replace(case, context=replace(case.context, observing=True))


def explain_listing(policy: Policy, namespace: str | None, *, own_namespace: str) -> dict[str, Any]:
    """Return the key `enforce` of an answer about a namespace's object or about a node."""
    acts = None if namespace is None else namespace != own_namespace and policy.acts_in(namespace)
    message = describe_reach(policy) if namespace is None else _describe(policy, namespace, own_namespace)
    barred = (
        namespace is not None and not acts and (namespace == own_namespace or bool(barring_setting(policy, namespace)))
    )
    return {"enforce": {"namespaces": [*policy.enforce], "acts": acts, "barred": barred, "message": message}}


def _describe(policy: Policy, namespace: str, own_namespace: str) -> str:
    if namespace == own_namespace:
        return f"Bayplan moves no pod in {namespace}, which is its own namespace"
    if policy.acts_in(namespace):
        return f"Bayplan acts in {namespace}"
    drains = "; it protects drains there" if policy.holds_drains_in(namespace) else ""
    if barred := barring_setting(policy, namespace):
        return f"Bayplan moves no pod in {namespace}, which {barred[1]} {path_text(barred[0])}{drains}"
    return f"Bayplan only observes moves in {namespace}: add it to the list enforce to have them made{drains}"
