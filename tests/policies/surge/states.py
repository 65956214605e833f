"""The record and the state of a surge. `old` is the detached pod on n1, and `new` is its replacement on n2."""

from policies.surge.state import MoveState
from policies.values.evictions import RecordState
from policies.values.health import PodCondition, PodHealth
from policies.values.surges import Detachment, Strategy, Surge, SurgePhase
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.policies.situations import make_policy, make_record, make_situation

BEGAN = NOW - 100
ON = {"enabled": True}
UNREADY = {"ready": False, "ready_since": None}


def record(phase=SurgePhase.DETACHED, *, left=500, **changes):
    surge = Surge(phase=phase, started_at=BEGAN, deadline=NOW + left, generation=7)
    return make_record("old", state=RecordState.INTENT, surge=surge, **changes)


def state(*, old=(), new=(), more=(), nodes=(), workload=(), unreadable=(), **context):
    """Return a state in which the pod may be evicted, but for the changes. None leaves a pod out."""
    pods, failure, recovering = [*more], context.pop("failure", None), context.pop("recovering", ())
    if old is not None:
        pods.append(make_pod("old", **({"detached": Detachment(template_hash="abc")} | dict(old))))
    if new is not None:
        pods.append(make_pod("new", **({"node": "n2", "created_at": BEGAN + 1, "ready_since": NOW - 30} | dict(new))))
    cluster = make_cluster(
        [make_node(name, **dict(nodes).get(name, {})) for name in ("n1", "n2", "n3")],
        pods,
        [make_workload(**({"wanted": 1, "strategy": Strategy(generation=7)} | dict(workload)))],
        unreadable=dict(unreadable),
    )
    context = make_situation(cluster, **({"policy": make_policy(surge=ON)} | context))
    return MoveState(context=context, failure=failure, recovering=recovering)


def unready_with(*conditions, containers=()):
    conditions = tuple(PodCondition(type=name, status=status, since=since) for name, status, since in conditions)
    return UNREADY | {"started_at": BEGAN + 2, "health": PodHealth(conditions=conditions, containers=containers)}
