"""An event's load follows its pod through every kind of move."""

import pytest

from descheduler.moves.surge.patches import detach
from evaluation.stage import Stage, make_node
from simulator.controllers.workloads import reference_to
from simulator.loads import Profile
from simulator.shards import Shards


class Web:
    """Three replicas, of which the second is busy and has grown. Pods are numbered in the order of their creation."""

    def __init__(self):
        self.stage, self.names = Stage(1), []
        self.stage.server.put(make_node("n1"))
        self.stage.deploy("web", [None] * 3)
        self._note_new_pods()
        self.labels = self.stage.pods()[0]["metadata"]["labels"]
        self.stage.cluster.loads.surges[f"shop/{self.names[1]}"] = Profile(cores=4)
        self.stage.grow(self.stage.pods()[1], gib=1, over=0)
        Shards(self.stage.cluster)

    def _note_new_pods(self):
        self.stage.run(10)
        self.names += [name for pod in self.stage.pods() if (name := pod["metadata"]["name"]) not in self.names]

    def do(self, verb, number):
        """Change a pod or the Deployment. The ReplicaSet deletes a `cheap` pod first."""
        patches = {
            "detach": {"labels": {"pod-template-hash": None}},
            "return": {"labels": self.labels},
            "cheap": {"annotations": {"controller.kubernetes.io/pod-deletion-cost": "-1"}},
        }
        if verb == "scale":
            self.stage.scale("web", int(number))
        elif verb == "surge":  # as Bayplan detaches a pod: the Deployment becomes its controller
            (pod,) = (one for one in self.stage.pods() if one["metadata"]["name"] == self.names[int(number)])
            (deployment,) = self.stage.server.all("deployments", "shop")
            stand_in = reference_to(deployment)
            detach(self.stage.server, pod, move="move", deadline=2e9, stand_in=stand_in)
        elif verb == "delete":
            self.stage.server.remove("pods", self.names[int(number)], "shop")
        else:
            self.stage.patch("pods", self.names[int(number)], {"metadata": patches[verb]}, "shop")
        self._note_new_pods()


@pytest.mark.parametrize(
    ("steps", "busy"),
    [
        ("delete 1", 3),
        ("delete 0", 1),
        ("detach 1", 1),
        ("detach 1, delete 1", 3),
        ("surge 1", 1),
        ("surge 1, delete 1", 3),
        ("detach 1, delete 1, detach 3, delete 3, delete 4", 5),
        ("detach 0, detach 1, detach 2, delete 2, delete 1, delete 0", 4),
        ("detach 1, delete 3, delete 1", 4),
        ("detach 1, scale 4, delete 1", 3),
        ("cheap 0, scale 2, detach 1, delete 1", 3),
        ("cheap 1, scale 2, scale 3", 3),
        ("detach 1, cheap 3, return 1", 1),
        ("detach 1, cheap 3, return 1, delete 0, delete 1", 5),
        ("detach 1, cheap 1, return 1", 3),
        ("detach 0, cheap 1, return 0", 3),
    ],
)
def test_one_pod_has_the_load(steps, busy):
    web = Web()

    for step in steps.split(", "):
        web.do(*step.split())

    cluster = web.stage.cluster
    assert [*cluster.loads.surges] == [*cluster.memory.growth] == [f"shop/{web.names[busy]}"]
