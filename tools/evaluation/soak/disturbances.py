"""What owners, operators and bad luck do to the soak's cluster.

The schedule depends on the seed alone, so that runs under different policies meet the same disturbances. Only
late undos follow the surges, and they spare emergencies, whose relief is compared.
"""

import math
import random
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Final

from evaluation.crashes.drains import Drainer
from evaluation.crashes.late_undos import LateUndos
from evaluation.soak.setting import FIXED_NODES, NAMESPACES
from evaluation.soak.waiting import WaitingPods
from evaluation.stage import CORES, GIB, HOST, Stage, app_of
from simulator.controllers.standard import set_ready
from simulator.kube.store import key_of
from simulator.kube.writes import is_ready
from simulator.samples import running

_STORM: Final = 900.0  # seconds in which every kind of disturbance begins once
_LASTS: Final = 600.0  # seconds until most disturbances have passed
_SETTLE_IN: Final = 330.0  # seconds until the pods of an emergency are old enough to move
_GUEST_CORES: Final = 2.2
_GUEST_GIB: Final = 6.0
_NODE_GIB: Final = 4 * CORES
_LIMITS: Final = {"load": 0.9, "memory": 0.95}  # of a node; at 90% of the cores, pressure lifts the score to 1
_LATE_SHARE: Final = 0.15  # of the surges whose replacement is Ready, that are undone
_DRAIN_TIMEOUTS: Final = (15, 360, 360, 360)  # the short one cancels its drain; the others outlast every deadline
_EDIT_INTERVAL: Final = 45.0
_SCRAPE_INTERVAL: Final = 15.0


@dataclass(slots=True, kw_only=True)
class Emergency:
    """A node that is made too busy or too full at `began`; moving the pod of the app `guest` is enough to relieve it.

    It was over its limit from `since` to `until`. These depend on the policy, which decides what else runs there.
    """

    kind: str
    node: str
    guest: str
    began: float = math.inf
    since: float = math.inf
    until: float = math.inf

    @property
    def ends(self) -> float:
        """When its pods are removed."""
        return self.began + _LASTS


class Disturbances:
    """Storms of disturbances, with calm between them in which optional features work. `story` tells what occurred."""

    def __init__(self, stage: Stage, apps: Sequence[str], drainer: Drainer) -> None:
        self.story: list[tuple[float, str]] = []
        self.counts: Counter[str] = Counter()
        self.emergencies: list[Emergency] = []
        self._stage, self._apps, self._after = stage, apps, stage.clock.call_after
        self._drainer = drainer
        self._passed_at = 0.0

    @property
    def passed(self) -> bool:
        """Whether all disturbances have begun and ended."""
        return self._stage.clock.monotonic() > self._passed_at

    def schedule(self, dice: random.Random, *, first: float, last: float, waiting: bool) -> None:
        """Schedule the disturbances that begin between `first` and `last` seconds from now.

        `waiting` adds those of `WaitingPods`.
        """
        kinds: Sequence[Callable[[random.Random], None]] = (
            *[self._roll_out, self._scale] * 2,
            self._add_load,
            self._add_large_pod,
            self._break_images,
            self._lose_node,
            self._drain,
            self._spoil_node,
            self._kill_descheduler,
            self._kill_extender,
            *(WaitingPods(self._stage, later=self._later, tell=self._tell).kinds if waiting else ()),
        )
        while first < last:
            span = min(_STORM, last - first)
            for kind in kinds:
                self._later(first + dice.uniform(0, span), partial(kind, random.Random(dice.random())))  # noqa: S311
            for name, node in zip(("load", "memory"), dice.sample(FIXED_NODES, 2), strict=True):
                emergency = Emergency(kind=name, node=node, guest=f"guest{len(self.emergencies)}")
                self.emergencies.append(emergency)
                self._later(first + dice.uniform(0, span) - _SETTLE_IN, partial(self._prepare, emergency))
            first += _STORM + dice.uniform(1200, 2400)
        self._after(_EDIT_INTERVAL, partial(self._keep_annotating, dice.sample(self._apps, 3)))
        luck, server = random.Random(dice.random()), self._stage.server  # noqa: S311  # repeatable by design
        server.join(LateUndos(server, luck, strikes=partial(self._undoes_late, luck), tell=self._count))

    def _undoes_late(self, dice: random.Random) -> bool:
        acute = any(one.began <= self._stage.clock.now() < min(one.until, one.ends) for one in self.emergencies)
        return not acute and not self.passed and dice.random() < _LATE_SHARE

    def _count(self, what: str, pod: str) -> None:
        self.counts[what] += 1
        self._tell(f"{what}: {pod}")

    def _later(self, seconds: float, action: Callable[[], None]) -> None:
        self._passed_at = max(self._passed_at, self._stage.clock.monotonic() + seconds)
        self._after(seconds, action)

    def _tell(self, text: str) -> None:
        self.story.append((self._stage.clock.now(), text))

    def _some_node(self, dice: random.Random) -> str:
        """Return a node that is not fixed: the same under every policy, as long as that one exists."""
        ranks = {f"node-{number}": dice.random() for number in range(1000)}
        return min((ranks.keys() & self._stage.nodes()) - {*FIXED_NODES}, key=ranks.__getitem__, default="")

    # ------------------------------------------------------------------ workloads

    def _keep_annotating(self, apps: Sequence[str]) -> None:
        """Rewrite an annotation of some Deployments all the time, as an operator does."""
        stage = self._stage
        for app in apps:
            changes = {"metadata": {"annotations": {"synced": f"{stage.clock.monotonic():.0f}"}}}
            stage.patch("deployments", app, changes, stage.namespaces[app])
        self._after(_EDIT_INTERVAL, partial(self._keep_annotating, apps))

    def _roll_out(self, dice: random.Random) -> None:
        app = dice.choice(self._apps)
        self._tell(f"{app} rolls out")
        self._stage.roll_out(app)

    def _scale(self, dice: random.Random) -> None:
        app, replicas = dice.choice(self._apps), dice.choice((1, 1, 2, 3, 4, 6))
        self._tell(f"{app} is scaled to {replicas}")
        self._stage.scale(app, replicas)

    def _add_load(self, dice: random.Random) -> None:
        app = dice.choice(self._apps)
        usual = self._stage.cluster.loads.profiles[app].cores
        self._tell(f"each pod of {app} uses a core more")
        self._stage.set_load(app, usual + 1)
        self._later(_LASTS, partial(self._stage.set_load, app, usual))

    def _add_large_pod(self, dice: random.Random) -> None:
        app, cores = f"large{len(self.story)}", dice.choice((5, 6, 7))
        self._tell(f"{app} arrives, and requests {cores} cores")
        self._stage.deploy(app, [None], cores=cores, uses=2, namespace=dice.choice(NAMESPACES))
        self._later(_LASTS, partial(self._remove, app))

    def _remove(self, app: str) -> None:
        self._stage.server.remove("deployments", app, self._stage.namespaces[app])

    def _break_images(self, dice: random.Random) -> None:
        app, outage = dice.choice(self._apps), dice.randrange(3) == 0
        self._tell("the registry is down" if outage else f"{app} rolls out a broken image")
        self._stage.broken.update(self._stage.namespaces if outage else [app])
        if not outage:
            self._stage.roll_out(app)
        self._later(_LASTS, self._mend_images)

    def _mend_images(self) -> None:
        self._tell("images work again")
        stuck = [pod for pod in self._stage.pods() if app_of(pod) in self._stage.broken and not is_ready(pod)]
        self._stage.broken.clear()
        with self._stage.server.writing() as writer:
            for pod in stuck:
                if pod["status"].get("phase") == "Running" and pod["spec"]["nodeName"] not in writer.lost_nodes:
                    set_ready(key_of(pod), writer, ready=True)

    # ------------------------------------------------------------------ emergencies

    def _prepare(self, emergency: Emergency) -> None:
        """Start a pinned pod that will cause the trouble, and a pod whose move ends it."""
        stage, here = self._stage, [emergency.node]
        filling = emergency.kind == "memory"
        stage.deploy(emergency.guest, here, cores=0.1, uses=0.1, gib=_GUEST_GIB if filling else 0.1)
        size = max(0.1, 0.84 * _NODE_GIB - _GUEST_GIB - self._memory(emergency.node)) if filling else 0.1
        spec = {"nodeSelector": {HOST: emergency.node}}
        stage.deploy(f"{emergency.guest}host", here, cores=0.01, uses=0.1, gib=size, pinned=True, spec=spec)
        self._later(_SETTLE_IN, partial(self._begin, emergency))
        self._after(-stage.clock.monotonic() % _SCRAPE_INTERVAL, partial(self._measure, emergency))

    def _measure(self, emergency: Emergency) -> None:
        """Note at each scrape whether the node is over its limit, until that has ended after the emergency began."""
        node, now = emergency.node, self._stage.clock.now()
        share = self._memory(node) / _NODE_GIB if emergency.kind == "memory" else self._load(node) / CORES
        if share > _LIMITS[emergency.kind]:
            emergency.since = min(emergency.since, now)
        elif now <= emergency.began:
            emergency.since = math.inf
        elif emergency.since < now:
            emergency.until = now
            return
        if now + _SCRAPE_INTERVAL < emergency.ends:
            self._after(_SCRAPE_INTERVAL, partial(self._measure, emergency))

    def _begin(self, emergency: Emergency) -> None:
        stage, node, host = self._stage, emergency.node, f"{emergency.guest}host"
        emergency.began = stage.clock.now()
        pods = [*stage.pods(host, on=node), *stage.pods(emergency.guest, on=node)]
        in_place = [*map(is_ready, pods)] == [True, True]
        if in_place and emergency.kind == "memory":
            self._tell(f"the memory of {node} fills in 8 minutes, unless {emergency.guest} moves")
            stage.grow(pods[0], gib=1.02 * _NODE_GIB - self._memory(node), over=540)
        elif in_place:
            self._tell(f"{node} is overloaded, unless {emergency.guest} moves")
            stage.set_load(emergency.guest, _GUEST_CORES)
            stage.set_load(host, max(0.1, 1.1 * CORES - self._load(node)))
        for app in (host, emergency.guest):
            self._later(_LASTS, partial(self._remove, app))

    def _memory(self, node: str) -> float:
        model, now = self._stage.cluster.memory, self._stage.clock.now()
        return sum(model.of(pod, now) for pod in running(self._stage.pods(on=node))) / GIB

    def _load(self, node: str) -> float:
        model, now = self._stage.cluster.loads, self._stage.clock.now()
        return sum(model.of(pod.name, pod.app, now).cores for pod in running(self._stage.pods(on=node)))

    # ------------------------------------------------------------------ nodes

    def _lose_node(self, dice: random.Random) -> None:
        if node := self._some_node(dice):
            self._tell(f"{node} is lost")
            self._stage.cluster.lose_node(node)
            self._later(_LASTS, partial(self._forget_node, node))

    def _forget_node(self, node: str) -> None:
        """Delete a lost node and its pods, as the cloud's controller and the pod garbage collector do."""
        server = self._stage.server
        if node in self._stage.nodes():
            server.remove("nodes", node)
        for namespace, name in [key_of(pod) for pod in server.peek("pods") if pod["spec"].get("nodeName") == node]:
            server.remove("pods", name, namespace)

    def _drain(self, dice: random.Random) -> None:
        """Drain a node. During every third drain, the descheduler is killed."""
        node, timeout = self._some_node(dice), dice.choice(_DRAIN_TIMEOUTS)
        self._tell(f"{node} is drained")
        self._drainer.drain(node, timeout=timeout, by_hand=dice.randrange(3) > 0)
        self._later(timeout, partial(self._tell, f"the drain of {node} is over"))
        if dice.randrange(3) == 0:
            self._later(dice.uniform(0, 20), partial(self._kill_descheduler, dice))

    def _spoil_node(self, dice: random.Random) -> None:
        stage, node = self._stage, self._some_node(dice)
        effect = dice.choice(("NoSchedule", "NoSchedule", "PreferNoSchedule", None))
        self._tell(f"{node} gets " + (f"a {effect} taint" if effect else "the condition KernelDeadlock"))
        if effect:
            stage.taint(node, "retiring", effect)
            self._later(_LASTS, partial(stage.taint, node, "retiring", None))
        else:
            stage.set_condition(node, "KernelDeadlock")
            self._later(_LASTS, partial(stage.set_condition, node, "KernelDeadlock", present=False))

    # ------------------------------------------------------------------ Bayplan

    def _kill_descheduler(self, dice: random.Random) -> None:
        if self._stage.cluster.descheduler is None:
            return
        self._tell("the descheduler is killed")
        self._stage.kill_descheduler()
        self._later(dice.uniform(1, 40), self._stage.start_descheduler)

    def _kill_extender(self, dice: random.Random) -> None:
        self._tell("the extender is killed")
        self._stage.cluster.kill_extender()
        self._later(dice.uniform(1, 40), self._stage.cluster.restart_extender)
