"""Plays a case with the shipped services. Its figures come from what happens to pods, not from what Bayplan reports."""

from collections.abc import Callable, Sequence
from contextlib import closing
from functools import partial
from random import Random
from typing import Final

import yaml

from evaluation.seating.search import App, Case, Size
from evaluation.stage import Stage, app_of
from policies.values.pods import MOVE_FOR_LOAD
from simulator.cluster import budget, node
from simulator.controllers.workloads import IMAGE
from simulator.kube.objects import Raw, merged
from simulator.kube.store import StoreChange, controller_of
from simulator.kube.writes import Writer
from simulator.scenarios.shortfalls import ShortfallMeter

PRESET: Final = "recommended-v2"
_BY_WEBHOOK: Final[Raw] = {"steering": {"by": "webhook"}, "scope": {"schedulerNames": ["default-scheduler"]}}
_USUAL_GRACE: Final = 30
_NAMESPACE: Final = "shop"
_WAITING: Final = "waiting"
# Seconds.
_AGE: Final = 660.0  # of the pods when Bayplan starts
_HEAD_START: Final = 20.0  # of Bayplan, before the pod arrives
_PATIENCE: Final = 900.0
_AFTERWARDS: Final = 10.0
_SCALES_EVERY: Final = 20.0


def policy_of(layout: str) -> str:
    """Return the preset as a layout installs it, but enforcing."""
    return yaml.safe_dump({"preset": PRESET, "enforce": ["*"]} | (_BY_WEBHOOK if layout == "webhook" else {}))


def play(
    case: Case, *, layout: str, churns: bool, seed: int, tell: Callable[[str], None] = lambda _: None
) -> dict[str, float | None]:
    """Return the seconds until the pod is bound, if it is, and what that cost. `tell` hears Bayplan's Events."""
    with closing(Stage(seed, cores=case.node.milli_cpu / 1000)) as stage:
        gaps = ShortfallMeter(stage.clock)
        stage.server.join(gaps)
        room = dict.fromkeys(("allocatable", "capacity"), _quantities(case.node))
        stage.server.put(*(merged(node(f"node-{at}"), {"status": room}) for at in range(case.count)))
        for index, app in enumerate(case.apps):
            _deploy(stage, f"app{index}", app, nodes=[f"node-{at}" for at in app.nodes])
        stage.install(policy_of(layout), after=_AGE)
        gaps.take_downtime()
        stage.run(_HEAD_START)
        stage.server.leave(gaps)
        witness = _Witness(stage, gaps, tell)
        _deploy(stage, _WAITING, App(size=case.waiting), nodes=[None])
        if churns:
            _keep_scaling(stage, case, Random(seed))  # noqa: S311  # repeatable by design
        while witness.seated is None and witness.now < _PATIENCE:
            stage.run(1)
        stage.run(_AFTERWARDS)
        return {
            "seconds": witness.seated,
            "moves": len(witness.detached | witness.evicted),
            "outright": len(witness.evicted - witness.detached),
            "gap_seconds": gaps.take_downtime(),
        }


def _quantities(size: Size) -> Raw:
    gpus = {"nvidia.com/gpu": str(size.gpus)} if size.gpus else {}
    return {"cpu": f"{size.milli_cpu}m", "memory": f"{size.mib}Mi", **gpus}


def _deploy(stage: Stage, name: str, app: App, *, nodes: Sequence[str | None]) -> None:
    container = {"name": "main", "image": IMAGE, "resources": {"requests": _quantities(app.size)}}
    stage.deploy(
        name,
        nodes,
        cores=app.size.milli_cpu / 1000,
        gib=app.size.mib / 1024 / 2,
        starts_in=app.start if app.probed else None,
        namespace=_NAMESPACE,
        kind="StatefulSet" if app.stateful else "Deployment",
        pinned=app.vetoed,
        spec={"terminationGracePeriodSeconds": app.grace, "containers": [container]},
    )
    if app.grace > _USUAL_GRACE and not app.probed:
        # That is a sign of work in progress. The search for what is possible knows no load, so these pods opt in.
        plural = "statefulsets" if app.stateful else "deployments"
        stage.patch(plural, name, {"metadata": {"annotations": {MOVE_FOR_LOAD: "true"}}}, _NAMESPACE)
    if app.pdb:
        stage.server.put(budget(name, namespace=_NAMESPACE))


def _keep_scaling(stage: Stage, case: Case, dice: Random) -> None:
    """Give some Deployment of several replicas one more or one fewer than it began with, or its own number again."""
    index, app = dice.choice([(at, one) for at, one in enumerate(case.apps) if len(one.nodes) > 1 and not one.stateful])
    name, usual = f"app{index}", len(app.nodes)
    wanted = (stage.server.find("deployments", name, _NAMESPACE) or {})["spec"]["replicas"]
    stage.scale(name, usual + dice.choice((-1, 1)) * (wanted == usual))
    stage.clock.call_after(_SCALES_EVERY, partial(_keep_scaling, stage, case, dice))


class _Witness:
    """Follows every write from now on, and shows `gaps` all but the waiting workload."""

    def __init__(self, stage: Stage, gaps: ShortfallMeter, tell: Callable[[str], None]) -> None:
        self.seated: float | None = None
        self.detached: set[str] = set()
        self.evicted: set[str] = set()
        self._surging: dict[str, str | None] = {}  # the app of each pod that is detached and not ending, by UID
        self._replacements: set[str] = set()
        self._rolled_back: set[str] = set()
        self._clock, self._began = stage.clock, stage.clock.monotonic()
        self._gaps, self._tell = gaps, tell
        stage.server.join(self)

    @property
    def now(self) -> float:
        return self._clock.monotonic() - self._began

    def react(self, change: StoreChange, writer: Writer) -> None:
        raw, meta = change.now, change.now["metadata"]
        if meta["name"] != _WAITING:
            self._gaps.react(change, writer)
        if change.kind.name == "Event" and change.type == "ADDED":
            subject = meta["name"].partition(".")[0]
            self._tell(f"{self.now:4.0f} s  {subject} {raw['reason']}: {raw.get('note') or raw.get('message')}")
        if change.kind.name != "Pod" or not app_of(raw):
            return
        if app_of(raw) == _WAITING and self.seated is None and raw["spec"].get("nodeName"):
            self.seated = self.now
        self._follow_pod(change)

    def _follow_pod(self, change: StoreChange) -> None:
        """Note detachments and evictions. A rollback evicts its replacement, which is no move."""
        raw, uid = change.now, change.now["metadata"]["uid"]
        self._surging.pop(uid, None)
        if (controller_of(raw) or {}).get("kind") not in {"ReplicaSet", "StatefulSet"}:
            self.detached.add(uid)
            if change.type != "DELETED" and "deletionTimestamp" not in raw["metadata"]:
                self._surging[uid] = app_of(raw)
        has_surge = app_of(raw) in self._surging.values()
        if change.type == "ADDED" and has_surge:
            self._replacements.add(uid)
        if any(one["type"] == "DisruptionTarget" for one in raw["status"].get("conditions") or ()):
            if has_surge and uid in self._replacements - self.detached:
                self._rolled_back.add(uid)
            if uid not in self._rolled_back:
                self.evicted.add(uid)
