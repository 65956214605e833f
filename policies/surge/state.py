"""What the state machine of a surge is given, and what its parts tell each other."""

from collections.abc import Container
from dataclasses import dataclass

from policies.eviction.context import EvictionContext
from policies.surge.undo import IdleCheck
from policies.values.cluster import Workload
from policies.values.pods import Pod
from policies.values.surges import Cause


@dataclass(frozen=True, slots=True, kw_only=True)
class MoveState:
    """The inputs needed to advance a surge by one step."""

    context: EvictionContext  # its cluster contains only the workload, its templates, pods and nodes
    failure: str | None = None  # why the ReplicaSet cannot create a pod
    recovering: Container[str] = ()  # the nodes that are too busy to be a destination
    rules: Container[str] | None = None  # the enabled rules; None for a plan's surge, which ends with its plan
    is_idle: IdleCheck | None = None
    waits_briefly: bool = False  # the decision of `short_wait.py`


@dataclass(frozen=True, slots=True, kw_only=True)
class Move:
    """The detached pod, its replacement if there is one yet, and their workload."""

    old: Pod
    new: Pod | None
    workload: Workload


@dataclass(frozen=True, slots=True)
class Reason:
    """Why a surge is rolled back, or will be at its deadline."""

    cause: Cause
    message: str
