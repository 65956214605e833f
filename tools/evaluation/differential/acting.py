"""Plays an actor against the simulated API server. It knows nothing of Bayplan but its answers."""

import math
from base64 import b64encode
from collections import Counter
from collections.abc import Callable
from typing import Final

import orjson

from evaluation.differential.outcomes import CutShutdown, Recorder, Request
from evaluation.differential.scenes import NAMESPACE, Scene
from simulator.controllers.standard import NODES
from simulator.controllers.workloads import active
from simulator.kube.objects import Raw, merged
from simulator.kube.server import ApiServer
from simulator.kube.store import controller_of
from sources.kube.api import StatusError

_HANGS_AFTER: Final = 660  # seconds without an accepted eviction: over two long deadlines


class Player:
    """One actor of a scene. `catch_up` lets the services see what has happened, without any time passing."""

    def __init__(
        self, scene: Scene, index: int, *, server: ApiServer, recorder: Recorder, catch_up: Callable[[], None]
    ) -> None:
        self._index, self._actor = index, scene.actors[index]
        self._workloads = {one.name: one for one in scene.workloads}
        self._server, self._recorder, self._catch_up = server, recorder, catch_up
        self._name = f"actor {index} ({self._actor.kind})"
        self._left: list[str] = []
        self._rounds, self._over, self._idle_at = 0, False, -math.inf
        self._advanced_at, self._returns_at = 0.0, math.inf

    def rests(self, *, since: float) -> bool:
        """Return whether nothing more will come of it, if the cluster stays as it has been `since` then."""
        actor = self._actor
        if self._recorder.now <= actor.begins + actor.notice < math.inf:
            return False
        if self._returns_at < math.inf:
            return False
        will_reopen = actor.reopens and min(actor.timeout, actor.rounds) < math.inf
        return self._over or (self._idle_at > since and not will_reopen)

    def step(self) -> None:
        """Do what is due. Call it once a second."""
        actor, age = self._actor, round(self._recorder.now) - self._actor.begins
        if age == 0:
            self._begin()
        hangs = self._recorder.now - self._advanced_at > _HANGS_AFTER
        if (hangs or age >= min(actor.timeout, actor.notice)) and not self._over:
            self._end()
        if self._recorder.now >= self._returns_at:
            self._returns_at = math.inf
            self._recorder.remark(actor.node, "returns")
            self._set_closed(closed=False)
        if age == actor.notice:
            self._switch_off()
        if age >= 0 and not self._over and age % actor.every == 0:
            self._ask_all()
            self._rounds += 1
            if not self._remaining() or self._rounds >= actor.rounds:
                self._end()

    def _begin(self) -> None:
        actor, pods = self._actor, self._recorder.pods.values()
        self._recorder.remark(self._name, "begins")
        self._left = sorted(
            one.pod for one in pods if (one.node == actor.node if actor.node else one.workload == actor.workload)
        )
        if actor.adds_cores:
            self._server.pod_webhooks[:] = [self._resize]
        self._set_closed(closed=True)

    def _remaining(self) -> list[str]:
        pods = self._recorder.pods
        return [name for name in self._left if name in pods and pods[name].state != "stopping"]

    def _end(self) -> None:
        left, outcome, self._over = self._remaining(), self._recorder.outcome, True
        (outcome.gave_up if left else outcome.finished)[self._index] = self._recorder.now
        self._recorder.remark(self._name, f"gives up on {', '.join(left)}" if left else "has finished")
        if not left and self._actor.node:
            self._returns_at = self._recorder.now + self._actor.returns_after
        if left and self._actor.reopens and self._actor.notice == math.inf:
            self._set_closed(closed=False)

    def _ask_all(self) -> None:
        actor, answers, accepted = self._actor, Counter[str](), Counter[str]()
        self._catch_up()
        for name in self._remaining():
            if accepted.total() >= actor.per_round or answers.total() - accepted.total() >= actor.parallel:
                break
            pod = self._recorder.pods.get(name)
            if pod is None or accepted[pod.workload] >= actor.per_workload or not self._can_spare(name, pod.workload):
                continue
            answer = self._ask(name, pod.workload).answer
            answers[answer] += 1
            accepted[pod.workload] += answer == "accepted"
            if not actor.burst:
                self._catch_up()
        self._idle_at = -math.inf if answers["accepted"] or answers["held"] else self._recorder.now

    def _can_spare(self, name: str, workload: str) -> bool:
        """Apply the actor's own care for a workload. It always allows one pod of a whole workload to go."""
        if not self._actor.keeps_half:
            return True
        size = len(self._workloads[workload].nodes)
        needed = size - max(1, size // 2)
        if self._actor.keeps_half == "Ready, by label":
            return self._recorder.outcome.ready[workload][-1][1] > needed
        pods = active(self._server.peek("pods"))
        owner = next((controller_of(one) for one in pods if one["metadata"]["name"] == name), None)
        running = sum(controller_of(one) == owner and one["status"]["phase"] == "Running" for one in pods)
        # VPA's updater takes the size of any other controller for 0.
        return owner is not None and running > (needed if owner["kind"] == "ReplicaSet" else 0)

    def _ask(self, pod: str, workload: str) -> Request:
        request = Request(self._recorder.now, self._index, workload, pod, "accepted")
        path = f"/api/v1/namespaces/{NAMESPACE}/pods/{pod}/eviction"
        body: Raw = {"metadata": {"name": pod}} | self._options(workload)
        try:
            self._server.connect(self._actor.user).request("POST", path, body=body)
        except StatusError as error:
            request = request._replace(answer="refused by a PDB" if error.causes else "held")
        else:
            self._advanced_at = request.at
        self._recorder.outcome.requests.append(request)
        self._recorder.remark(f"{self._name} asks for {pod}", request.answer)
        return request

    def _options(self, workload: str) -> Raw:
        """Return the request's `deleteOptions`. kubectl always sends them, and Ansible for a grace period."""
        grace = {"gracePeriodSeconds": self._workloads[workload].grace}
        options = {"kubectl": {}, "Ansible with reruns": grace}.get(self._actor.kind)
        return {} if options is None else {"deleteOptions": options}

    def _set_closed(self, *, closed: bool) -> None:
        actor = self._actor
        if (node := self._server.find("nodes", actor.node)) is None:
            return
        spec = node.get("spec") or {}
        patch: Raw = {"spec": {}}
        if actor.cordons_as and bool(spec.get("unschedulable")) != closed:
            entry = {"manager": actor.cordons_as, "fieldsV1": {"f:spec": {"f:unschedulable": {}}}}
            patch = {"metadata": {"managedFields": [entry] * closed}, "spec": {"unschedulable": closed}}
        if actor.taint:
            others = [one for one in spec.get("taints") or () if one["key"] != actor.taint]
            patch["spec"]["taints"] = others + [{"key": actor.taint, "effect": "NoSchedule"}] * closed
        with self._server.writing() as writer:
            writer.patch(NODES, ("", actor.node), patch)

    def _switch_off(self) -> None:
        node, recorder = self._actor.node, self._recorder
        if self._server.find("nodes", node) is None:
            return
        recorder.remark(node, "is switched off")
        self._server.remove("nodes", node)
        for pod in [one for one in recorder.pods.values() if one.node == node]:
            had = recorder.now - pod.at if pod.state == "stopping" else 0.0
            lost = self._workloads[pod.workload].grace - had
            recorder.outcome.cuts.append(CutShutdown(lost, pod.workload, pod.pod, self._index))
            self._server.remove("pods", pod.pod, NAMESPACE)

    def _resize(self, review: Raw) -> Raw:
        pod, workload = review["object"], self._workloads[self._actor.workload]
        if pod["metadata"].get("labels", {}).get("app") != workload.name:
            return {}
        larger = {"resources": {"requests": {"cpu": str(workload.cores + self._actor.adds_cores)}}}
        containers = [merged(one, larger) for one in pod["spec"]["containers"]]
        return {"patch": b64encode(orjson.dumps([{"path": "/spec/containers", "value": containers}]))}
