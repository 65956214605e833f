"""Many moves amid rollouts on a cluster of their own, and where an outside watch sees the replacements land."""

import os
import random
from collections import Counter
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass

from prometheus_client.parser import text_string_to_metric_families

from controlplane import configs
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.exporter import Exporter, SyntheticSeries
from controlplane.observer import Observer, controller
from controlplane.programs.prometheus import PrometheusProcess, scrape
from controlplane.waiting import wait_until
from launching.cluster_objects import RECORDS
from policies.values.surges import FINAL_PHASES
from policies.values.workload_kinds import DEPLOYMENT
from tests.e2e.drain_trials import app_of
from tests.e2e.scenes import Scene, node_of
from tests.e2e.services import Services
from tests.e2e.surging import name_of
from tests.e2e.webhook_steering import SteeredScene, is_gated, steering, steering_policy

AT_ONCE = 10
_BYSTANDERS = [f"other-{number}" for number in range(AT_ONCE - 2)]
_BUSY = 0.8
RARE_HEARTBEATS = {  # those of 500 nodes would take much of two cores
    "kwok_flags": ("--node-lease-duration-seconds=1200",),
    "controller_flags": ("--node-monitor-grace-period=1h",),
}
_LIFTED = {
    "limits": [{"scope": "workload", "max": 1, "window": "1h"}],
    "coolDown": {"initial": "1s", "max": "1s"},
    "restAfter": 1000,
    "maxFailedWorkloads": 1000,
}


@dataclass(frozen=True)
class Move:
    """A record, and the changes of the old pod and of the first pod that its ReplicaSet created afterwards."""

    record: dict
    old: list
    new: list

    @property
    def landing(self):
        """Return how the replacement's node relates to the checked ones."""
        spec, node = self.record["spec"], self.new and node_of(self.new[-1].body)
        if not node:
            return "none"
        return "checked" if node == spec["destination"] else "alternative" if node in spec["alternatives"] else "other"

    @property
    def ending(self):
        """Return `Done`, or why the surge ended without an eviction."""
        surge = self.record["status"]["surge"]
        return surge["cause"] or surge["phase"]

    @property
    def wait(self):
        """Return the seconds from the detaching until kube-scheduler could take the replacement."""
        detached = next(one.at for one in self.old if DEPLOYMENT.mark in one.body["metadata"]["labels"])
        return next((one for one in self.new if not is_gated(one.body)), self.new[-1]).at - detached


class Trial:
    """Every second node is calm but 75% requested. The others are busy but nearly free, which the scheduler likes."""

    def __init__(self, site, records, nodes):
        self.site, self._records, self._dice = site, records, random.Random(1)
        self.rollouts = self._apps = 0
        names = []
        while len(names) < nodes:
            for name in site.scene.nodes(50):
                names.append(name)
                # KWOK would rewrite the status of a node in the phase Running every 20 s. Nothing else reads the phase.
                site.scene.api.patch(f"/api/v1/nodes/{name}/status", {"status": {"phase": None}})
        for busy, calm in zip(names[::2], names[1::2], strict=True):
            site.measure(busy, _BUSY)
            site.measure(calm, self._dice.uniform(0.1, 0.3))
            site.request(calm, 6)
        self._busy = set(names[::2])
        for app in _BYSTANDERS:
            site.deploy(app, 2, cpu="10m")

    def run(self, count):
        """Overload nodes until so many replacements are bound, and return all moves."""
        for _ in range(2 * count // AT_ONCE):
            if left := count - sum(move.landing != "none" for move in self.moves()):
                self._run_round(min(left, AT_ONCE))
        return self.moves()

    def moves(self):
        """Return the moves so far."""
        history, found = self.site.history(), []
        for record in self._records.newest().values():
            old, owner = history[record["spec"]["pod"]["name"]], record["spec"]["controller"]["name"]
            siblings = (one for one in history.values() if (controller(one[0].body) or {}).get("name") == owner)
            found.append(Move(record, old, next((one for one in siblings if one is not old), [])))
        return found

    def admissions(self):
        """Return the API server's count of its calls to the webhook, by upper bound in seconds."""
        lines, buckets = self.site.scene.plane.kubectl("get", "--raw", "/metrics").splitlines(), Counter()
        ours = (
            line for line in lines if line.startswith("apiserver_admission_webhook_admission_duration_seconds_bucket")
        )
        for family in text_string_to_metric_families("\n".join(ours)):
            for sample in family.samples:
                buckets[float(sample.labels["le"])] += int(sample.value)
        return dict(buckets)

    def _run_round(self, count):
        """Move so many single replicas at once. Each record starts a rollout, one in five of its own workload."""
        site, pods = self.site, self._deploy_apart(count)
        to_roll = dict(zip(map(name_of, pods), [*map(app_of, pods[: count // 5]), *_BYSTANDERS], strict=False))
        hot = {name_of(pod): pod for pod in pods}
        for pod in pods:
            site.heat(pod)

        def advance():
            for record in self._records.newest().values():
                name, phase = record["spec"]["pod"]["name"], record["status"]["surge"]["phase"]
                if name in to_roll:
                    self._roll_out(to_roll.pop(name))
                if name in hot and phase in FINAL_PHASES:
                    site.measure(node_of(hot.pop(name)), _BUSY)
                    site.figures.drop(pod=name)
            return not hot

        wait_until(advance, "the moves to end", timeout=400, interval=0.1, seen=Services(site.scene.plane).report)

    def _deploy_apart(self, count):
        """Return so many new pods, each on another busy node."""
        found = {}
        while apps := [f"web-{self._apps + number}" for number in range(count - len(found))]:
            self._apps += len(apps)
            for app in apps:
                self.site.deploy(app, cpu="200m")
            found |= {node_of(pod): pod for app in apps for pod in self.site.scene.wait_ready(app, 1)}
            assert found.keys() <= self._busy
        return [*found.values()]

    def _roll_out(self, app):
        self.rollouts += 1
        self.site.edit(
            app, revisionHistoryLimit=0, template={"metadata": {"annotations": {"rollout": str(self.rollouts)}}}
        )


@contextmanager
def trial(binaries, *, nodes, gates):
    """Yield a `Trial` whose services run. Its kube-scheduler has the default configuration."""
    stock = {key: configs.without_extender()[key] for key in ("apiVersion", "kind")}
    options = ControlPlaneOptions(scheduler=stock, **RARE_HEARTBEATS, keep=bool(os.environ.get("E2E_KEEP")))
    with ExitStack() as stack:
        enter = stack.enter_context
        plane, exporter, figures = enter(ControlPlane(binaries, options)), enter(Exporter()), SyntheticSeries(past=15)
        exporter.put("figures", figures.exposition)
        prometheus = enter(PrometheusProcess(plane.run, [scrape("figures", exporter.address)], interval="2s"))
        only_for_load = {"drains": {"enabled": False}, "plan": {"trigger": "off"}}
        policy, scene = steering_policy(prometheus, gates=gates, eviction=_LIFTED, **only_for_load), Scene(plane)
        policy["rules"]["expectedOverload"] = {"price": 0.0001}  # it rises with each move
        site = SteeredScene(scene, enter(scene.observe()), enter(steering(plane, policy)), figures)
        made = Trial(site, enter(Observer(plane.admin, RECORDS)), nodes)
        enter(site.descheduler(policy))
        yield made
