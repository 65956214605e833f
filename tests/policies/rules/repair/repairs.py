"""Small clusters with misplaced pods, and a loop that carries out what the rules choose until they choose nothing."""

from dataclasses import dataclass, field, replace
from functools import cache

from policies.eviction.choosing import choose
from policies.eviction.context import EvictionContext
from policies.model.loading import load
from policies.rules.registry import RuleInput, rules_for
from policies.values.cluster import Cluster, Taint
from policies.values.pods import Constraints, SpreadConstraint
from tests.builders import make_cluster, make_node, make_pod
from tests.policies.feasibility.places import HOST, ZONE, labelled

ALL = "{nodeTaints: {}, nodeAffinity: {}, podAntiAffinity: {}, podAffinity: {}, topologySpread: {}}"
REPAIR = Taint("repair", "disk", "NoSchedule")


@cache
def policy_with(rules=ALL, more="", **eviction):
    """Return an enforcing policy without signals, limits or a floor of Ready replicas."""
    settings = {"limits": "[]", "minReadyReplicas": 0, "victimsPerNode": 9} | eviction
    written = ", ".join(f"{name}: {value}" for name, value in settings.items())
    head = "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\nenforce: ['*']"
    return load(f"{head}\nrules: {rules}\neviction: {{{written}}}\n{more}", file="policy.yaml").policy


def nodes(names, **changes):
    """Return nodes whose zone is the first letter of their name: `nodes("a1 a2 b1")`."""
    labels = changes.pop("labels", {})
    return [make_node(name, labels={ZONE: name[0], **labels}, **changes) for name in names.split()]


def pods(workload, where, *, priority=0, app=None, **constraints):
    """Return a pod of the default scheduler on each named node: `pods("web", "a1 a1 b1", spread=...)`."""
    labels = app if isinstance(app, dict) else {"app": app or workload}
    shared = {"workload": workload, "labels": labels, "priority": priority, "constraints": Constraints(**constraints)}
    return [
        make_pod(f"{workload}-{number}", node=node, scheduler_name="default-scheduler", **shared)
        for number, node in enumerate(where.split())
    ]


def evenly(key=ZONE, max_skew=1, app="web", **more):
    return SpreadConstraint(key, max_skew, labelled(app=app), **more)


OVER_ZONES, OVER_ZONES_AND_NODES = (evenly(),), (evenly(), evenly(HOST))


def changed(some, **changes):
    return [replace(one, **changes) for one in some]


def decide(cluster, policy, **context):
    """Return the outcomes of one cycle."""
    context = EvictionContext(**({"cluster": cluster, "policy": policy, "observing": False} | context))
    given = RuleInput(cluster, policy, None, context)
    return choose([one for rule in rules_for(policy) for one in rule.proposals(given)], context, {}, ())


def moved(cluster, pod, node):
    return replace(cluster, pods={**cluster.pods, pod.uid: replace(pod, node=node)})


@dataclass
class Repair:
    """The moves that were made, as (pod, node), and the refusals of the last cycle by pod."""

    cluster: Cluster
    moves: list = field(default_factory=list)
    refusals: dict = field(default_factory=dict)

    @property
    def victims(self):
        """The pods that moved."""
        return [pod for pod, _ in self.moves]

    @property
    def checks(self):
        """The names of the last refusals."""
        return {refusal.check for refusal in self.refusals.values()}


def repair(some_nodes, some_pods, policy=None, *, land=lambda victim, _cluster: victim.destination, **context):
    """Run cycles without records, so that no cool-down can hide a loop. `land` plays kube-scheduler."""
    done, policy = Repair(make_cluster(some_nodes, some_pods)), policy or policy_with()
    for _ in range(100):
        outcomes = decide(done.cluster, policy, **context)
        victims = [one.victim for one in outcomes if one.victim]
        if not victims:
            done.refusals = {each.pod.name: refusal for one in outcomes for each, refusal in one.refused}
            return done
        for victim in victims:
            node = land(victim, done.cluster)
            done.moves.append((victim.candidate.pod.name, node))
            done.cluster = moved(done.cluster, victim.candidate.pod, node)
    raise AssertionError(f"the moves do not end: {done.moves[-6:]}")
