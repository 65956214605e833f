"""Plays a scene until it rests, alone or with the shipped services, rights and preset. It judges nothing."""

import math
from collections.abc import Sequence
from contextlib import closing
from functools import cache
from pathlib import Path
from typing import Final

import yaml

from evaluation.differential.acting import Player
from evaluation.differential.outcomes import Outcome, Recorder
from evaluation.differential.scenes import NAMESPACE, NEWCOMER, PRESET, Scene, Workload
from evaluation.rbac import Rights, rights_of
from policies.values.resources import milli
from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup
from simulator.cluster import SimulatedCluster, budget, deployment, node, service
from simulator.controllers.workloads import active
from simulator.kube.objects import Raw, merged
from simulator.kube.server import ApiServer
from simulator.loads import Profile
from simulator.services import OWN, SimulatedDescheduler, SolvePace, policy_file
from simulator.webhooks import SimulatedWebhook

_FILES: Final = Path(__file__).parents[3] / "deploy/chart/files"
_ROLES: Final = (
    "common/descheduler-rbac",
    "components/surge/rbac",
    "components/surge/rbac-extended",
    "components/drains/rbac",
)
_PRESET_ROLES: Final = (*_ROLES, *(f"components/{one}/rbac" for one in ("enrolment", "devices", "plan-autoscalers")))
_RUNNING_AFTER: Final = 2  # seconds from a pod's binding
_AGE: Final = 600.0  # of the first pods
_RETRIED_WITHIN: Final = 15  # seconds, until the scheduler and an autoscaler have looked at a Pending pod again
_PLANS_WITHIN, _EVENS_WITHIN = 20, 220  # seconds, until the first move has begun
_PILE: Final = 5  # replicas
_LONGEST: Final = 3600  # seconds


def play(scene: Scene, *, bayplan: bool) -> Outcome:
    """Play a scene. Under the whole preset, it ends with a pod that fits nowhere."""
    with closing(SimulatedCluster(start_after=_RUNNING_AFTER)) as cluster:
        _populate(cluster, scene)
        if bayplan:
            _install(cluster, scene)
        cluster.run(3)
        server, recorder = cluster.server, Recorder(cluster.server)
        players = [
            Player(scene, index, server=server, recorder=recorder, catch_up=cluster.step)
            for index in range(len(scene.actors))
        ]

        def rest(*, after: float) -> bool:
            while not (recorder.now >= after and _rests(scene, recorder, players)) and recorder.now < _LONGEST:
                for player in players:
                    player.step()
                _settle(cluster)
                cluster.clock.advance(1)
            return recorder.now < _LONGEST

        rested = rest(after=0)
        if scene.whole_preset:
            server.put(deployment(NEWCOMER, namespace=NAMESPACE, replicas=1, cores=_most_free(server) + 1))
            returned = any(one.returns_after < math.inf for one in scene.actors)
            piled = returned and any(len(one.nodes) >= _PILE for one in scene.workloads)
            rested = rest(after=recorder.now + (_EVENS_WITHIN if piled else _PLANS_WITHIN))
        recorder.outcome.seconds, recorder.outcome.rested = recorder.now, rested
        server.leave(recorder)
        return recorder.outcome


def _most_free(server: ApiServer) -> float:
    """Return the most cores that are free on an open node, once the pods that shut down have gone."""
    nodes = (
        one for one in server.peek("nodes") if not any(map((one.get("spec") or {}).get, ("unschedulable", "taints")))
    )
    free = {one["metadata"]["name"]: milli(one["status"]["allocatable"]["cpu"]) for one in nodes}
    for spec in (pod["spec"] for pod in active(server.peek("pods")) if pod["spec"].get("nodeName") in free):
        free[spec["nodeName"]] -= milli(spec["containers"][0]["resources"]["requests"]["cpu"])
    return max(free.values(), default=0) / 1000


def _settle(cluster: SimulatedCluster) -> None:
    """Let the services react to each other, which takes far less than the second by which the clock moves."""
    for _ in range(5):
        version = cluster.server.version
        cluster.step()
        if cluster.server.version == version:
            return


def _rests(scene: Scene, recorder: Recorder, players: Sequence[Player]) -> bool:
    outcome, pods = recorder.outcome, recorder.pods.values()
    since = max([0.0, *(one.at for one in outcome.changes[-1:]), *outcome.gave_up.values()])
    states = {one.state for one in pods}
    if "starting" in states or any(one.detached for one in pods):
        return False
    if "Pending" in states and ("stopping" in states or recorder.now - since <= _RETRIED_WITHIN + scene.boot_time):
        return False
    return all(player.rests(since=since) for player in players)


def _populate(cluster: SimulatedCluster, scene: Scene) -> None:
    server = cluster.server
    if scene.whole_preset:
        cluster.loads.profiles = {one.name: Profile(cores=one.cores / 10, latency=0.05) for one in scene.workloads}
    else:
        cluster.scraper.interval = 2 * _LONGEST  # the policy reads no signal
    with server.writing() as writer:
        writer.store.is_listed = NAMESPACE.__eq__  # the simulator calls an actor's admission only there
    for name, free in scene.free.items():
        used = sum(one.cores * one.nodes.count(name) for one in scene.workloads)
        labels = {key: value for one in scene.actors if one.node == name for key, value in one.labels.items()}
        if used + free:
            server.put(merged(node(name, cores=used + free), {"metadata": {"labels": labels}}))
    switched_off = {one.node for one in scene.actors if one.notice < math.inf}
    if all(one["metadata"]["name"] in switched_off for one in server.peek("nodes")):  # Bayplan must run somewhere
        server.put(merged(node("system", cores=1), {"spec": {"taints": [{"key": "system", "effect": "NoSchedule"}]}}))
    for workload in scene.workloads:
        server.put(*_manifests(workload))
        pending = [pod["metadata"]["name"] for pod in server.peek("pods") if not pod["spec"].get("nodeName")]
        for pod, name in zip(pending, workload.nodes, strict=True):
            server.bind(pod, name, NAMESPACE)
    cluster.clock.advance(_AGE)
    if scene.boot_time:  # it only adds nodes
        ClusterAutoscaler(server, NodeGroup(template=node, boot_time=scene.boot_time, threshold=-1.0))


def _manifests(workload: Workload) -> list[Raw]:
    name = workload.name
    spec: Raw = {"terminationGracePeriodSeconds": workload.grace}
    if workload.apart:
        term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": name}}}
        spec["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
    made = deployment(name, namespace=NAMESPACE, replicas=len(workload.nodes), cores=workload.cores, spec=spec)
    probe = {"tcpSocket": {"port": 8080}, "initialDelaySeconds": workload.start - _RUNNING_AFTER}
    made["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] = probe
    if workload.objective:
        made["metadata"]["annotations"] = {"bayplan.dev/latency": "p99 <= 250ms"}
    if workload.recreate:
        made["spec"]["strategy"] = {"type": "Recreate"}
    pdb = merged(budget(name, namespace=NAMESPACE), {"spec": {"maxUnavailable": None, **workload.pdb}})
    objects = [made] if workload.worker else [service(name, namespace=NAMESPACE), made]
    return [*objects, pdb] if workload.pdb else objects


def _install(cluster: SimulatedCluster, scene: Scene) -> None:
    head = {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Policy", "enforce": [NAMESPACE]}
    base = {"preset": PRESET} if scene.whole_preset else {"signals": {"source": "none"}}
    text = yaml.safe_dump({**head, **base, "drains": {"enabled": True, **scene.settings}})
    server, policy = cluster.server, policy_file(text)
    server.put(_read("components/surge/admission-policy")[0])
    if scene.whole_preset:
        cluster.install_extender(policy)
    cluster.admission = [
        SimulatedWebhook(server, policy, name=f"webhook-{index}", rights=_rights("webhook", scene))
        for index in range(2)
    ]
    cluster.descheduler = SimulatedDescheduler(
        server, cluster.scraper, policy, pace=SolvePace(resident=False), rights=_rights("descheduler", scene)
    )


def _rights(service: str, scene: Scene) -> Rights:
    roles = _PRESET_ROLES if scene.whole_preset else _ROLES
    return rights_of((raw for name in roles for raw in _read(name)), f"bayplan-{service}", namespace=OWN)


@cache
def _read(name: str) -> list[Raw]:
    return [raw for raw in yaml.safe_load_all((_FILES / f"{name}.yaml").read_text()) if raw]
