"""What a pod's status says about restarts and failures. Nothing is kept for a healthy pod."""

from collections.abc import Container
from dataclasses import dataclass
from typing import Final, Literal

type Role = Literal["main", "init", "ephemeral"]
OOM_KILLED: Final = "OOMKilled"
STANDARD_CONDITIONS: Final = frozenset(
    {"PodScheduled", "PodReadyToStartContainers", "Initialized", "ContainersReady", "Ready", "DisruptionTarget"}
)


@dataclass(frozen=True, slots=True, kw_only=True)
class ContainerHealth:
    """A container that has restarted, is waiting or has terminated.

    `state` is the reason why it is waiting or has terminated, and empty while it runs. `exit_code` is None unless it
    has terminated. `out_of_memory` means that the kernel killed it when it last ended.
    """

    role: Role = "main"
    restarts: int = 0
    state: str = ""
    exit_code: int | None = None
    out_of_memory: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class PodCondition:
    """A condition of a pod. `cause` is its reason, and `since` its last transition in Unix seconds."""

    type: str
    status: str
    cause: str = ""
    since: float | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class PodHealth:
    """The details of a bound pod that is not Ready or has restarted.

    `state` is `status.reason`, such as `Evicted`. `conditions` are kept only while the pod is not Ready.
    `partly_ready` means that one of its main containers is ready nonetheless, as when only a sidecar crashes.
    A proxy such as `istio-proxy` does not count.
    """

    state: str = ""
    containers: tuple[ContainerHealth, ...] = ()
    conditions: tuple[PodCondition, ...] = ()
    partly_ready: bool = False

    def of(self, roles: Container[Role]) -> list[ContainerHealth]:
        """Return the containers that have one of these roles."""
        return [container for container in self.containers if container.role in roles]


HEALTHY: Final = PodHealth()
