"""On random clusters, every move passes the filters and the check on fresh state, and no rule finds new work."""

import random
from dataclasses import replace

import pytest

from descheduler.consolidation.recheck import check_moves
from descheduler.plans.measurements import NOTHING_MEASURED
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.pod_filters import why_infeasible
from policies.rules.registry import RuleInput, rules_for
from policies.values.cluster import CLOSED_TAINT, Taint
from policies.values.index import ClusterIndex
from policies.values.pods import Constraints, HostPort, Preferences, SpreadConstraint, Toleration
from tests.builders import make_pod
from tests.descheduler.consolidation.clusters import HOST, ZONE, cluster_of, context_of, find, selector, term

RULES = ("duplicates", "softTopologySpread", "preferredPodAffinity", "topologySpread", "podAffinity", "podAntiAffinity")


def random_constraints(chance, name):
    key, other = chance.choice((HOST, ZONE)), f"w{chance.randrange(6)}"
    spread = (SpreadConstraint(key, chance.randint(1, 2), selector(name)),)
    kinds = (
        *[{}] * 8,
        {"spread": spread},
        {"anti_affinity": (term(key, name),)},
        {"affinity": (term(key, other),)},
        {"host_ports": (HostPort(80),)},
        {"node_selector": ((ZONE, "a"),)},
        {"tolerations": (Toleration("special", "Exists"),)},
        {"preferences": Preferences(spread=spread)},
        {"preferences": Preferences(pods=((-50, term(key, name)),))},
        {"preferences": Preferences(pods=((chance.choice((-50, 50)), term(key, other)),))},
    )
    return Constraints(**chance.choice(kinds))


def random_cluster(chance):
    layout, pods = {f"n{at}": "" for at in range(chance.randint(4, 8))}, {}
    nodes = {name: {"labels": {ZONE: chance.choice("ab")}, "cpu": chance.choice((4000, 6000))} for name in layout}
    nodes["n0"]["taints"] = (Taint("special", "", "NoSchedule"),) * chance.randint(0, 1)
    for name in (f"w{at}" for at in range(6)):
        pods[name] = {"cpu": chance.choice((200, 500, 900)), "constraints": random_constraints(chance, name)}
        for node in chance.sample([*layout], chance.randint(2, 3)):
            layout[node] += f" {name}"
    waiting = [make_pod(f"new-{at}", node=None, workload="new", cpu=chance.choice((500, 2500))) for at in range(2)]
    pods["w0-0"] = {"local_storage": ("data",)} if chance.random() < 0.3 else {}
    return cluster_of(layout, nodes=nodes, pods=pods, more=waiting[: chance.choice((0, 0, 1, 2))])


def troubles(context):
    """Return the rules that propose a move, each with the workload concerned."""
    given = RuleInput(context.cluster, context.policy, None, context)
    proposals = (one for rule in rules_for(context.policy) if not rule.needs_signals for one in rule.proposals(given))
    return {(one.rule, each.workload) for one in proposals for each in one.candidates}


@pytest.mark.parametrize("seed", range(8))
def test_an_answer_can_be_carried_out(seed):
    chance = random.Random(seed)
    cluster = before = random_cluster(chance)
    rules = {name: {"type": name} for name in RULES if chance.random() < 0.5}

    answer = find(cluster, rules=rules)

    closed = {name: cluster.nodes[name] for name in answer.names}
    closed = {name: replace(node, taints=(*node.taints, CLOSED_TAINT)) for name, node in closed.items()}
    cluster = replace(cluster, nodes={**cluster.nodes, **closed})
    for at, move in enumerate(answer.moves):
        context, pod = context_of(cluster, rules=rules), cluster.pods[move.uid]
        assert check_moves(context, answer.moves[at:], answer.names, measured=NOTHING_MEASURED) is None
        assert why_infeasible(pod, move.target, Occupancy(ClusterIndex(cluster, ()))) is None
        cluster = replace(cluster, pods={**cluster.pods, pod.uid: replace(pod, node=move.target)})
    assert all("logs" in pod.name for pod in cluster.pods.values() if pod.node in closed)
    nodes = {name: node for name, node in cluster.nodes.items() if name not in closed}
    after = replace(
        cluster, nodes=nodes, pods={uid: pod for uid, pod in cluster.pods.items() if pod.node not in closed}
    )
    assert troubles(context_of(after, rules=rules)) <= troubles(context_of(before, rules=rules))
