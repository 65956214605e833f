"""A scheduler on a simulated server: pods for it, what became of them, and time that passes."""

from simulator.clock import ManualClock
from simulator.kube.objects import Raw
from simulator.kube.server import ApiServer
from simulator.scheduling.scheduler import KubeScheduler
from tests.raw import raw_pod


def pending(name: str, **fields) -> Raw:
    return raw_pod(name, node=None, scheduler_name="default-scheduler", **fields)


def placed(api: ApiServer) -> dict[str, str | None]:
    return {pod["metadata"]["name"]: pod["spec"].get("nodeName") for pod in api.all("pods")}


def condition(api: ApiServer, pod: str, kind: str = "PodScheduled") -> Raw:
    return next(each for each in api.find("pods", pod)["status"]["conditions"] if each["type"] == kind)


def message(api: ApiServer, pod: str) -> str:
    return condition(api, pod)["message"]


def run(scheduler: KubeScheduler, clock: ManualClock, seconds: float) -> None:
    """Let time pass with every turn that is due."""
    end = clock.monotonic() + seconds
    scheduler.step()
    while (left := end - clock.monotonic()) > 0:
        clock.advance(min(left, 0.5))
        scheduler.step()
