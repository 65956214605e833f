"""A node that the real kubectl drains, and what an outside watch sees of its pods."""

import time
from subprocess import CalledProcessError

from controlplane.objects import PodShape, starts_after
from controlplane.observer import controller, is_active_pod
from controlplane.waiting import wait_until
from tests.e2e.scenes import is_ready, summary


class DrainCase:
    """Workloads start on `source`. `drain` adds a spare node first."""

    def __init__(self, scene, observer):
        self.scene, self._observer, self._spare = scene, observer, None
        (self.source,) = scene.nodes(1)

    def add(self, app, replicas=1, *, starts_in=2, probed=True, **pdb):
        """Start a server, with a PDB if its fields are given. Without a probe, drains wait for `eviction.readyFor`."""
        self.scene.expose(app)
        self.scene.deployment(app, replicas, PodShape(probed=probed, annotations=starts_after(starts_in)))
        if pdb:
            head = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": app}}
            self.scene.create(head | {"spec": {"selector": {"matchLabels": {"app": app}}, **pdb}})
            path = f"/apis/policy/v1/namespaces/{self.scene.namespace}/poddisruptionbudgets/{app}"
            wait_until(lambda: self.scene.api.get(path)["status"]["currentHealthy"], "the PDB's status")
        return self

    def add_spare(self):
        """Add the node for the replacements."""
        self._spare = self._spare or self.scene.nodes(1)
        return self

    def drain(self, *options, timeout=60):
        """Return how many seconds the drain took, or None if it timed out."""
        self.add_spare()
        began = time.monotonic()
        try:
            self.scene.plane.kubectl("drain", self.source, f"--timeout={timeout}s", *options)
        except CalledProcessError as error:
            if "global timeout reached" not in error.stderr and "context deadline" not in error.stderr:
                raise AssertionError(error.stderr) from error
            return None
        return time.monotonic() - began

    def cancel_drain(self):
        """Stop a drain at its first refusal, and open the node again."""
        assert self.drain(timeout=1) is None
        self.scene.plane.kubectl("uncordon", self.source)

    def pods(self):
        """Return the pods that are not terminating, by name."""
        return {name: pod for name, pod in self._observer.newest().items() if is_active_pod(pod)}

    def detached(self):
        """Return the names of those that no ReplicaSet controls."""
        return [name for name, pod in self.pods().items() if (controller(pod) or {}).get("kind") != "ReplicaSet"]

    def wait_at_rest(self, count):
        """Wait until there are so many pods, all Ready and attached, and return their names."""

        def rests():
            return len(self.pods()) == count and all(map(is_ready, self.pods().values())) and not self.detached()

        wait_until(rests, "the pods to rest", timeout=150, seen=lambda: [*map(summary, self.pods().values())])
        return set(self.pods())

    def gaps(self):
        """Return the apps that have lost their last Ready pod at any time."""
        ready, found = {}, set()
        for change in self._observer.changes:
            name, app = change.body["metadata"]["name"], change.body["metadata"]["labels"]["app"]
            if change.kind != "DELETED" and is_active_pod(change.body) and is_ready(change.body):
                ready[name] = app
            elif ready.pop(name, None) and app not in ready.values():
                found.add(app)
        return found
