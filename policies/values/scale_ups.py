"""What node autoscalers are doing about the pods that wait."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum, StrEnum, auto

from policies.values.cluster import Cluster


class Buyer(Enum):
    """A program that adds nodes."""

    CLUSTER_AUTOSCALER = auto()
    KARPENTER = auto()


class ScaleUpAnswer(Enum):
    """What an autoscaler's Event says about a pod."""

    BUYING = auto()
    FAILED = auto()  # one order has; it may try another kind of node
    DECLINED = auto()


@dataclass(frozen=True, slots=True, kw_only=True)
class ScaleUpEvent:
    """An autoscaler's answer, and when it first and last gave it (Unix seconds)."""

    buyer: Buyer
    answer: ScaleUpAnswer
    first_at: float
    last_at: float


@dataclass(frozen=True, slots=True, kw_only=True)
class ScaleUps:
    """One reading. `buying` says of each autoscaler that was found whether a node is on its way, if that is known.

    `events` and `refused_at`, the time of kube-scheduler's first refusal, are by pod UID. `unread` has the namespaces
    whose Events could not be listed. `at` is the time of the reading.
    """

    at: float = 0.0
    buying: Mapping[Buyer, bool | None] = field(default_factory=dict)
    events: Mapping[str, Sequence[ScaleUpEvent]] = field(default_factory=dict)
    refused_at: Mapping[str, float] = field(default_factory=dict)
    unread: frozenset[str] = frozenset()


class AutoscalerWait(StrEnum):
    """Why a pod is left to an autoscaler."""

    BUYING = "buying"
    MAY_FIT = "may-fit"
    UNANSWERED = "unanswered"
    UNREAD = "unread"


def cluster_autoscaler_namespaces(cluster: Cluster) -> set[str]:
    """Return where a workload is named like Cluster Autoscaler. OpenShift's operator only starts one."""
    running = (ref for ref, workload in cluster.workloads.items() if workload.wanted)
    return {ref.namespace for ref in running if "cluster-autoscaler" in ref.name and "operator" not in ref.name}
