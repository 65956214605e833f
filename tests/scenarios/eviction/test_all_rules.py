"""With every rule on, in random clusters: the moves come to an end, and no rule undoes another's.

The rules that need no signals run through many clusters by themselves. All rules run together in the simulator.
"""

import random
from dataclasses import replace
from importlib.resources import files

import pytest
import yaml

from policies.eviction.optional_history import landed_badly
from policies.feasibility.violations.listing import list_violations
from policies.model.rules.catalog import RULE_TYPES
from policies.values.cluster import Taint, is_closed
from policies.values.plans import CONSOLIDATION
from policies.values.pods import Toleration
from simulator.cluster import SimulatedCluster, deployment, service
from simulator.kube.encoding import encode_node, encode_pod
from simulator.kube.objects import merged
from simulator.loads import DemandModel, Machine, Profile
from simulator.services import SimulatedDescheduler, SolvePace, policy_file
from sources.kube.custom_resources import decode_record
from sources.kube.decode.objects import decode_node
from tests.builders import GIB, NOW, make_node, make_pod, make_resources
from tests.depth import depth
from tests.policies.preferring import APPS, HOST, SPOT, ZONE, near, random_preferences, spread
from tests.policies.rules.settling import Settling

pytestmark = pytest.mark.hypothesis  # selects them for `make test-deep`
either_way = pytest.mark.parametrize("extender", [True, False], ids=["extender", "no extender"])

RESERVED = Taint("reserved", "", "NoSchedule")
NEEDED_SETTINGS = {
    "nodeConditions": {"conditions": [{"type": "KernelDeadlock"}]},
    "tooManyRestarts": {"threshold": 5},
    "podLifetime": {"olderThan": "720h"},
}
QUIET_FOR = depth(180, 300)  # seconds; longer than every wait in the policy below
IMPATIENT = {
    "limits": [],
    "minReadyReplicas": 0,
    "minPodAge": "30s",
    "coolDown": {"initial": "1m", "factor": 1},
}


def all_rules(rng):
    """Return the settings of every type of rule, so that a new type is tested without being named here."""
    low, high = rng.choice([("20%", "50%"), ("30%", "35%"), ("5%", "5%")])
    evening = {"thresholds": {"cpu": low}, "targetThresholds": {"cpu": high}, "useDeviationThresholds": low == high}
    return (
        {name: {} for name in RULE_TYPES}
        | {name: NEEDED_SETTINGS[name] for name in NEEDED_SETTINGS.keys() & RULE_TYPES}
        | {"lowNodeUtilization": evening}
    )


def random_cluster(rng):
    """Return nodes, and pods that were put on them with no regard to their constraints."""
    nodes = [
        make_node(
            f"n{at}",
            cpu=8000,
            memory=rng.choice((16, 32)) * GIB,
            labels={ZONE: rng.choice("abc"), "disk": rng.choice(("ssd", "hdd"))},
            taints=rng.choice([(), (), (), (), (SPOT,), (RESERVED,)]),
        )
        for at in range(rng.randint(3, 7))
    ]
    pods, free = [], {node.name: 8000 for node in nodes}
    for app in (*APPS, "plain", "other"):
        fields, cpu = random_constraints(rng, app) if app in APPS else {}, rng.choice((100, 500, 1200))
        requests = make_resources(cpu=cpu, memory=rng.choice((1, 2)) * GIB // 2, pods=1)
        for at in range(rng.randint(1, 4)):
            node = min(rng.choices([name for name in free if free[name] >= cpu], k=2))
            free[node] -= cpu
            pods.append(make_pod(f"{app}-{at}", node=node, workload=app, requests=requests, **fields))
    return nodes, pods


def random_constraints(rng, app):
    fields, key = random_preferences(rng, app), rng.choice((HOST, ZONE))
    own = fields["constraints"]
    free_key = key not in {one.topology_key for one in (own.preferences.spread if own.preferences else ())}
    hard = {
        "node_selector": (("disk", "ssd"),),
        "tolerations": (*own.tolerations, Toleration("reserved", "Exists")),
        "anti_affinity": (near(rng.choice((app, rng.choice(APPS))), key)[1],),
        "affinity": (near(rng.choice(APPS), ZONE)[1],),
        "spread": (spread(app, key),) if free_key else (),
    }
    return fields | {"constraints": replace(own, **{name: one for name, one in hard.items() if rng.random() < 0.2})}


def undone(records):
    """Yield each pair of moves in which the later takes a pod back, or refills a node that was relieved of load.

    A rule for load may take back a pod that it moved itself, if that lowers the overload further.
    Consolidation outranks the optional moves, which in turn may not refill a node that it took pods off.
    """
    origin = {record.verification.replacement_uid: record for record in records}
    for record in records:
        earlier = record
        while earlier := origin.get(earlier.pod_uid):
            again_for_load = earlier.rule == record.rule and is_for_load(record)
            outranks = record.rule == CONSOLIDATION and earlier.is_optional
            if earlier.node == record.verification.node != record.node and not (again_for_load or outranks):
                yield describe(earlier), describe(record)
        for relief in records if record.is_optional else ():
            made_room = (is_for_load(relief) or relief.rule == CONSOLIDATION) and relief.at < record.at
            if made_room and relief.node == record.verification.node:
                yield describe(relief), describe(record)


def is_for_load(record):
    return record.rule in RULE_TYPES and RULE_TYPES[record.rule].needs_steering


def describe(record):
    return f"{record.rule}: {record.pod} {record.node} -> {record.verification.node}"


@either_way
def test_rules_without_signals_settle(extender):
    for seed in range(depth(4, 400)):
        rng = random.Random(seed)
        cluster = Settling(*random_cluster(rng), all_rules(rng), steered=extender)

        moves = cluster.settle()

        assert not [*undone(moves)], seed
        assert not [describe(move) for move in moves if landed_badly(move, move.verification.node)], seed


@pytest.mark.slow
@either_way
def test_optional_moves_break_no_hard_constraint(extender):
    for seed in range(depth(2, 300)):
        rng = random.Random(seed)
        cluster = Settling(*random_cluster(rng), all_rules(rng), steered=extender)
        for _ in range(20):
            before = sum(one.moves for one in list_violations(cluster.cluster))
            if not (victims := cluster.cycle()):
                break
            if all(victim.candidate.is_optional for victim in victims):
                assert sum(one.moves for one in list_violations(cluster.cluster)) <= before, seed


def simulate(rng, *, extender, busy=0.55, more=None):
    """Return a simulated random cluster under the shipped preset, with every rule on and hardly any waiting."""
    nodes, pods = random_cluster(rng)
    apps = {pod.labels["app"]: pod for pod in pods}
    weights = {app: rng.choice((1, 2, 5)) for app in apps}
    unit = busy * 8 * len(nodes) / sum(weights[pod.labels["app"]] for pod in pods)
    use = {app: Profile(cores=min(4.0, unit * weights[app]), cache=0, bandwidth=0, sways=0) for app in apps}
    cluster = SimulatedCluster(seed=1, machine=Machine(cores=8), loads=DemandModel(profiles=use))
    cluster.solve_pace = SolvePace(resident=False)
    server = cluster.server
    server.put(*(encode_node(replace(node, created_at=server.now()), now=NOW) for node in nodes))
    for app, pod in apps.items():
        spec = encode_pod(replace(pod, node=None, scheduler_name="default-scheduler"), now=NOW)["spec"]
        places = [one.node for one in pods if one.labels["app"] == app]
        server.put(service(app, namespace="default"))
        server.put(deployment(app, namespace="default", replicas=len(places), cores=0, spec=spec))
        created = (one for one in server.all("pods", "default") if one["metadata"]["labels"]["app"] == app)
        for one, node in zip([*created], places, strict=True):
            server.bind(one["metadata"]["name"], node, "default")
    policy = yaml.safe_load(files("policies").joinpath("presets/recommended-v2.yaml").read_text())
    policy["signals"]["resources"] = {"cpu": policy["signals"]["resources"]["cpu"]}
    rules, surges = all_rules(rng), rng.random() < 0.5
    changes = {
        "enforce": ["*"],
        "scope": {"schedulerNames": ["default-scheduler"], "enrolment": False},
        "rules": rules,
        "eviction": IMPATIENT | {"onlySafeMoves": surges, "surge": {"enabled": surges, "withoutProbe": True}},
        "buoyancy": {"descheduleAfter": "1m"},
        "steering": {"avoidSource": "1m"},
        "plan": {"trigger": "off", "relief": False},
    }
    text = yaml.safe_dump(merged(merged(policy, changes), more or {}))
    cluster.run(90)
    if extender:
        cluster.install(text)
    else:
        cluster.descheduler = SimulatedDescheduler(server, cluster.scraper, policy_file(text))
    return cluster


@pytest.mark.slow
@either_way
@pytest.mark.parametrize("seed", range(depth(1, 40)))
def test_all_rules_settle(extender, seed):
    assert not [*undone(settle(simulate(random.Random(seed), extender=extender)))]


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(depth(1, 40)))
def test_all_rules_settle_beside_consolidation(seed, monkeypatch):
    """With an even seed an autoscaler removes the emptied nodes. Otherwise they are opened again."""
    monkeypatch.setattr("descheduler.consolidation.cache._SOLVE_EVERY", 60.0)
    waits = {"minPodAge": "30s", "coolDown": IMPATIENT["coolDown"]}
    consolidation = {"mode": "enforce", "quietFor": "30s", "removeWithin": "4m", "margin": "0%", "limits": []}
    more = {
        "rules": {"lowNodeUtilization": {"scope": {"nodeSelector": {"matchLabels": {ZONE: "a", "disk": "hdd"}}}}},
        "plan": {"consolidation": consolidation, "eviction": waits},
    }
    cluster = simulate(random.Random(seed), extender=True, busy=0.25, more=more)
    if seed % 2 == 0:
        remove_emptied_nodes(cluster)

    records = settle(cluster)

    assert not [*undone(records)]
    assert seed or CONSOLIDATION in {record.rule for record in records}


def remove_emptied_nodes(cluster):
    used = {pod["spec"].get("nodeName") for pod in cluster.server.peek("pods")}
    for node in map(decode_node, cluster.server.all("nodes")):
        if is_closed(node) and node.name not in used:
            cluster.server.remove("nodes", node.name, "")
    cluster.clock.call_after(30, lambda: remove_emptied_nodes(cluster))


def settle(cluster):
    """Run a cluster until its moves have ended, and return their records."""
    try:
        counts = [-1]
        while len(counts) < 8 and counts[-1] != len(stored := cluster.server.all("evictionrecords")):
            counts.append(len(stored))
            cluster.run(QUIET_FOR)
    finally:
        cluster.close()

    records = sorted(map(decode_record, stored), key=lambda record: record.at)
    assert len(counts) < 8, [*map(describe, records)]
    return [record for record in records if record.counts]
