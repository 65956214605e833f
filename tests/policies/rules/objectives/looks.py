"""Looks at the signals of a few services, what is learned from them, and what the rule `objectives` proposes."""

from dataclasses import replace

from policies.eviction.context import preview_context
from policies.model.scope import Selector
from policies.rules.objectives.learning import learn
from policies.rules.registry import RuleInput, rules_for
from policies.values.pods import Owner
from policies.values.tolerances import NO_TOLERANCES
from tests.builders import NOW, make_pod
from tests.policies.rules.worlds import Given, make_policy, make_slo, steady

POLICY = make_policy("cpu", slos=[make_slo(selector=Selector())], rules={"objectives": {}})


def look(use, *, batch=(), changed=None, policy=POLICY, records=(), **slacks):
    """Return nodes at these uses, a replica of each service for each slack, and batch pods' shares of n0.

    A slack is a number, or a list with one for each evaluation.
    """
    places = {(app, at): slack for app, some in slacks.items() for at, slack in enumerate(some)}
    pods = [make_pod(f"{app}-{at}", node=f"n{at}", owner=Owner("StatefulSet", app, app)) for app, at in places]
    pods = [replace(pod, **(changed or {}).get(pod.name, {})) for pod in pods]
    cores = {pod.name: 0.2 for pod in pods} | {f"batch-{at}": 4 * share for at, share in enumerate(batch)}
    series = {
        str(pod): slack if isinstance(slack, list) else steady(slack)
        for pod, slack in zip(pods, places.values(), strict=True)
        if slack is not None
    }
    return Given(
        policy=policy,
        scores={"cpu": {f"n{at}": steady(share) for at, share in enumerate(use)}},
        slack={"p99": series},
        records=records,
        use={"cpu": cores},
        pods=[*pods, *(make_pod(f"batch-{at}", node="n0", owner=None) for at in range(len(batch)))],
    ).world()


def learned(*looks):
    """Return what is known after these looks, which are a minute apart. The last one is now."""
    known = NO_TOLERANCES
    for minutes_ago, seen in zip(reversed(range(len(looks))), looks, strict=True):
        known = learn(known, replace(seen, cluster=replace(seen.cluster, now=NOW - 60 * minutes_ago)))
    return known


def proposed(*looks, known=None):
    """Return the proposals at the last of these looks."""
    known = known or learned(*looks)
    cluster = replace(looks[-1].cluster, now=known.at)
    context = preview_context(cluster, POLICY, observing=True)
    given = RuleInput(cluster, POLICY, replace(looks[-1], cluster=cluster, tolerances=known), context)
    return [proposal for rule in rules_for(POLICY) for proposal in rule.proposals(given)]
