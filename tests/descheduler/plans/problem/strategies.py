"""Hypothesis strategies for clusters on which much may move, and for answers that the checker accepts."""

from collections.abc import Iterable
from dataclasses import replace

from hypothesis import strategies as st

from descheduler.solver.checker.assignment import ViolationKind
from descheduler.solver.checker.plan import check
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Assignment, Options, doing_nothing
from policies.values.cluster import Cluster, Node, Taint
from policies.values.pods import Constraints, HostPort, Owner, Pod, PodTerm, SpreadConstraint
from policies.values.resources import LabelSelector, Operator, Requirement
from policies.values.volumes import Claim, CsiDriver, CsiNode, Volume
from tests import strategies
from tests.builders import make_cluster, make_node, make_pod
from tests.depth import depth

OPTIONS = Options(evict_for_count=True)
UNGAINFUL = {ViolationKind.VECTOR, ViolationKind.USAGE}
SELECTORS = st.sampled_from([LabelSelector((Requirement("app", Operator.IN, (name,)),)) for name in ("web", "api")])
TERMS = st.builds(PodTerm, strategies.TOPOLOGIES, SELECTORS, st.just(frozenset({"default"})))
SPREADS = st.builds(
    SpreadConstraint,
    strategies.TOPOLOGIES,
    st.integers(1, 2),
    SELECTORS,
    st.integers(1, 3),
    honour_affinity=st.booleans(),
    honour_taints=st.booleans(),
)


def rarely[T](items: st.SearchStrategy[T]) -> st.SearchStrategy[tuple[T, ...]]:
    """One item, or more often none."""
    return st.one_of(st.just(()), st.just(()), items.map(lambda item: (item,)))


CONSTRAINTS = st.builds(
    Constraints,
    node_selector=rarely(st.just(("disk", "a"))),
    affinity=rarely(TERMS),
    anti_affinity=rarely(TERMS),
    spread=rarely(SPREADS),
    host_ports=rarely(st.builds(HostPort, st.just(80), st.just("TCP"), st.sampled_from(("", "10.0.0.1", "10.0.0.2")))),
)


@st.composite
def busy_clusters(draw: st.DrawFn) -> Cluster:
    """A cluster on which much may move, and whose pods have a say in where the others stand."""
    zones = draw(st.lists(st.sampled_from(("a", "a", "b")), min_size=2, max_size=depth(4, 10)))
    nodes = [
        make_node(
            f"n{at}",
            cpu=draw(st.sampled_from((200, 300, 400))),
            labels={"topology.kubernetes.io/zone": zone, "disk": draw(st.sampled_from(("a", "b")))},
            taints=draw(rarely(st.just(Taint("own", "", "NoSchedule")))) if at > 1 else (),
        )
        for at, zone in enumerate(zones)
    ]
    places = st.sampled_from((None, *(node.name for node in nodes)))
    pods = [draw(busy_pods(f"pod-{at}", places)) for at in range(draw(st.integers(3, depth(8, 24))))]
    disks = [name for pod in pods for name in pod.claims]
    return make_cluster(
        nodes,
        pods,
        claims={f"default/{name}": Claim(namespace="default", name=name, volume=name) for name in disks},
        volumes={name: Volume(name=name, driver="disk") for name in disks},
        csi_nodes={node.name: draw(csi_nodes(node, pods)) for node in nodes},
        csi_drivers={"disk": CsiDriver(name="disk", needed=draw(st.booleans()))},
    )


def csi_nodes(node: Node, pods: Iterable[Pod]) -> st.SearchStrategy[CsiNode]:
    """A node with the driver, or where nobody needs it yet, perhaps without."""
    used = any(pod.claims for pod in pods if pod.node == node.name)
    drivers = st.sampled_from((frozenset({"disk"}), frozenset({"disk"} if used else ())))
    return st.builds(CsiNode, name=st.just(node.name), attachable=attachable(node, pods), drivers=drivers)


def attachable(node: Node, pods: Iterable[Pod]) -> st.SearchStrategy[dict[str, int]]:
    """No limit, or one that is not exceeded yet."""
    there = sum(len(pod.claims) for pod in pods if pod.node == node.name)
    return st.sampled_from(({}, {"disk": there}, {"disk": there + 1}, {"disk": there + 2}))


def busy_pods(name: str, places: st.SearchStrategy[str | None]) -> st.SearchStrategy[Pod]:
    """A pod of `web` or `api` that is placed, moved, or fixed as it has no controller."""
    return st.builds(
        lambda node, workload, bare, **fields: replace(
            make_pod(name, node=node, workload=f"{name}-{workload}", labels={"app": workload}, **fields),
            owner=None if bare else Owner("ReplicaSet", f"{name}-{workload}-rs"),
        ),
        places,
        st.sampled_from(("web", "api")),
        st.sampled_from((False, False, False, True)),
        cpu=st.sampled_from((50, 100, 200)),
        claims=st.sampled_from(((), (), (f"{name}-a",), (f"{name}-a", f"{name}-b"))),
        constraints=CONSTRAINTS,
        priority=st.sampled_from((0, 0, 1000)),
    )


@st.composite
def answers(draw: st.DrawFn, problem: Problem) -> Assignment:
    """An answer that the checker accepts, grown from doing nothing by random changes."""
    places = list(doing_nothing(problem))
    for at in draw(st.permutations(range(len(problem.items)))):
        for choice in draw(st.permutations((None, *range(len(problem.sites))))):
            trial = (*places[:at], choice, *places[at + 1 :])
            if valid(problem, trial):
                places = list(trial)
                break
    return tuple(places)


def valid(problem: Problem, assignment: Assignment) -> bool:
    """Tell whether an answer is possible, be it of use or not."""
    return all(violation.rule in UNGAINFUL for violation in check(problem, assignment, OPTIONS))
