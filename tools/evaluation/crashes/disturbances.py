"""What owners, operators and bad luck do to a Deployment while one of its pods is being moved."""

import random
from collections import Counter
from functools import partial
from typing import Final

from evaluation.crashes.drains import Drainer
from evaluation.crashes.late_undos import LateUndos, is_detaching
from simulator.cluster import SimulatedCluster
from simulator.controllers.standard import set_ready
from simulator.controllers.workloads import DEPLOYMENTS, active
from simulator.kube.encoding import manifest
from simulator.kube.objects import Raw
from simulator.kube.store import StoreChange, key_of
from simulator.kube.writes import PODS, DeleteOptions, Writer, is_ready, with_condition

LASTS: Final = 40.0  # seconds until whatever is temporary has passed
_SHARE: Final = 0.6  # of the surges that are disturbed
_LATE_SHARE: Final = 0.4  # of the surges whose replacement is Ready, that are undone


class Disturbances:
    """Disturbs surges within seconds of their start. Each Deployment is in a namespace of its own name."""

    def __init__(self, cluster: SimulatedCluster, dice: random.Random, drainer: Drainer) -> None:
        self.counts: Counter[str] = Counter()
        self.stopped = False
        self._cluster, self._server, self._dice = cluster, cluster.server, dice
        self._drainer = drainer
        self._failing: set[str] = set()
        self._late = LateUndos(
            cluster.server,
            dice,
            strikes=lambda: not self.stopped and dice.random() < _LATE_SHARE,
            tell=lambda what, _: self.counts.update([what]),
        )
        self._kinds = {
            "harmless edit": self._annotate,
            "rollout": self._roll_out,
            "scaling": self._scale,
            "drain during a surge": self._drain,
            "failing probe": self._fail_probe,
            "failing start": self._fail_starts,
            "full quota": self._fill_quota,
            "deleted pod": self._delete_pod,
            "deleted Deployment": self._delete_deployment,
        }

    def gets_ready(self, pod: Raw) -> bool:
        """Return whether a pod that starts now becomes Ready; one that does not recovers later."""
        if pod["metadata"]["namespace"] not in self._failing:
            return True
        self._cluster.clock.call_after(2 * LASTS, partial(self._set_ready, pod, ready=True))
        return False

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Schedule a disturbance when a pod is detached."""
        self._late.react(change, writer)
        if is_detaching(change) and not self.stopped and self._dice.random() < _SHARE:
            (kind,) = self._dice.choices([*self._kinds], weights=(2, 3, 3, 3, 2, 2, 1, 1, 0.5))
            after = 0.0 if kind in {"failing start", "full quota"} else self._dice.uniform(0, 25)
            self._cluster.clock.call_after(after, partial(self._disturb, kind, change.now))

    def _disturb(self, kind: str, pod: Raw) -> None:
        app = pod["metadata"]["namespace"]
        if self._server.find("deployments", app, app) is not None:
            self.counts[kind] += 1
            self._kinds[kind](app, pod)

    def _edit(self, app: str, spec: Raw) -> None:
        with self._server.writing() as writer:
            writer.patch(DEPLOYMENTS, (app, app), {"spec": spec})

    def _annotate(self, app: str, _pod: Raw) -> None:
        with self._server.writing() as writer:
            writer.patch(DEPLOYMENTS, (app, app), {"metadata": {"annotations": {"synced": str(self._server.version)}}})

    def _roll_out(self, app: str, _pod: Raw) -> None:
        self._edit(app, {"template": {"metadata": {"annotations": {"release": str(self._server.version)}}}})

    def _scale(self, app: str, _pod: Raw) -> None:
        self._edit(app, {"replicas": self._dice.randint(0, 3)})

    def _drain(self, app: str, pod: Raw) -> None:
        nodes = [one["spec"].get("nodeName") for one in self._server.all("pods", app)]
        node = self._dice.choice([pod["spec"]["nodeName"], *filter(None, nodes)])
        self._drainer.drain(node, timeout=LASTS)

    def _fail_probe(self, app: str, _pod: Raw) -> None:
        if ready := [*filter(is_ready, active(self._server.all("pods", app)))]:
            pod = self._dice.choice(ready)
            self._set_ready(pod, ready=False)
            self._cluster.clock.call_after(self._dice.uniform(1, LASTS), partial(self._set_ready, pod, ready=True))

    def _set_ready(self, pod: Raw, *, ready: bool) -> None:
        with self._server.writing() as writer:
            if writer.store.get(PODS, key_of(pod)) is not None:
                set_ready(key_of(pod), writer, ready=ready)

    def _fail_starts(self, app: str, _pod: Raw) -> None:
        self._failing.add(app)
        self._cluster.clock.call_after(LASTS, partial(self._failing.discard, app))

    def _fill_quota(self, app: str, _pod: Raw) -> None:
        quota = manifest("resourcequotas", namespace=app, name="pods")
        self._server.put(quota | {"spec": {"hard": {"pods": "0"}}})
        self._cluster.clock.call_after(LASTS, partial(self._server.put, quota | {"spec": {"hard": {"pods": "99"}}}))

    def _delete_pod(self, app: str, _pod: Raw) -> None:
        if pods := active(self._server.all("pods", app)):
            pod, now = self._dice.choice(pods), self._cluster.clock.now()
            status = with_condition(pod["status"], "DisruptionTarget", "True", at=now, reason="DeletionByPodGC")
            with self._server.writing() as writer:
                writer.store.replace(PODS, pod | {"status": status})
                writer.delete(PODS, key_of(pod), DeleteOptions(grace=0))

    def _delete_deployment(self, app: str, _pod: Raw) -> None:
        self._server.remove("deployments", app, app)
