"""A cluster of its own for one drainer, with or without Bayplan, and the downtime that an outside watch sees in it."""

import os
import time
from collections import Counter, defaultdict
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass

from controlplane import configs, objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.objects import PodShape
from controlplane.observer import Observer
from controlplane.waiting import wait_until
from tests.e2e.draining import draining
from tests.e2e.scenes import Scene, is_ready, node_of, summary
from tests.e2e.services import on_preset

STARTS = (5, 10, 20)  # seconds from binding to Ready
_WITHOUT_LOAD = {
    "signals": {"source": "none"},
    "scope": {"schedulerNames": ["default-scheduler"]},
    "plan": {"trigger": "off"},
}


def app_of(pod):
    return pod["metadata"]["labels"]["app"]


def gaps_in(changes):
    """Return the seconds without a Ready pod of each workload that ever lost its last one, however briefly."""
    ready, lost_at, gaps = defaultdict(set), {}, Counter()
    for change in changes:
        app, uid = app_of(change.body), change.body["metadata"]["uid"]
        if change.kind != "DELETED" and is_ready(change.body):
            ready[app].add(uid)
            if app in lost_at:
                gaps[app] += change.at - lost_at.pop(app)
        elif uid in ready[app]:
            ready[app].remove(uid)
            if not ready[app]:
                lost_at[app] = change.at
    gaps.update({app: time.time() - at for app, at in lost_at.items()})
    return gaps


@dataclass
class Trial:
    """`starts` has each workload's start time, and `wanted` its replicas."""

    scene: Scene
    watch: Observer
    starts: dict[str, int]
    wanted: Counter[str]

    def add(self, name, *, replicas=1, make=objects.deployment, annotations=None, **spec):
        """Create a workload whose pods request 600m, and have a readiness probe and a Service."""
        self.starts[name], self.wanted[name] = STARTS[len(self.starts) % len(STARTS)], replicas
        annotations = objects.starts_after(self.starts[name]) | (annotations or {})
        body = make(name, replicas, PodShape(cpu="600m", probed=True, annotations=annotations))
        body["spec"] |= spec
        self.scene.expose(name)
        self.scene.create(body)

    def remove(self, name):
        """Delete a Deployment."""
        del self.wanted[name]
        self.scene.api.delete(f"/apis/apps/v1/namespaces/{self.scene.namespace}/deployments/{name}")

    def pods(self, node=None):
        """Return all pods, or those on a node."""
        return [pod for pod in self.watch.newest().values() if node in (None, node_of(pod))]

    def is_whole(self):
        """Return whether each workload has just the pods that it wants, all Ready and none detached."""
        pods = self.pods()
        owned = all(pod["metadata"]["ownerReferences"][0]["controller"] for pod in pods)
        return owned and all(map(is_ready, pods)) and Counter(map(app_of, pods)) == self.wanted

    def wait_whole(self):
        """Wait for that."""
        wait_until(self.is_whole, "all pods", timeout=180, interval=0.5, seen=lambda: [*map(summary, self.pods())])

    def gaps(self):
        """Return the downtime of the workloads that are still wanted."""
        return {app: seconds for app, seconds in gaps_in(self.watch.changes).items() if app in self.wanted}

    def report(self, **figures):
        """Print the figures of tools/evaluation/results/real-control-plane.md."""
        calls, gaps = self.scene.evictions(), self.gaps()
        figures |= {
            "gap_seconds": round(sum(gaps.values())),
            "workloads_with_gap": len(gaps),
            "evicted": len({(call.name, call.uid) for call in calls if call.granted}),
            "evicting_seconds": round(calls[-1].at - calls[0].at),
        }
        print(os.environ["PYTEST_CURRENT_TEST"].partition("::")[2], figures)  # noqa: T201  # shown by -rP


@contextmanager
def trial(binaries, *, bayplan, **drains):
    """Yield a `Trial`. Bayplan has the preset `recommended-v2` as in the layout `descheduler`, and acts everywhere."""
    options = ControlPlaneOptions(scheduler=configs.without_extender(), keep=bool(os.environ.get("E2E_KEEP")))
    with ControlPlane(binaries, options) as plane, ExitStack() as stack:
        if options.keep:
            print(f"logs: {plane.run.folder}")  # noqa: T201
        if bayplan:
            policy = on_preset(drains=drains, **_WITHOUT_LOAD)
            stack.enter_context(draining(plane, policy, replicas=2))
        scene = Scene(plane)
        yield Trial(scene, stack.enter_context(scene.observe()), {}, Counter())
