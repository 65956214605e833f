"""Where the shipped services send a pod, and how, when several features know something about the nodes."""

import pytest

from tests.scenarios.consolidation.closing import PINNED, QUICK, SpareNode
from tests.scenarios.settings import FOR_LOAD

pytestmark = pytest.mark.slow

SICK = {"rules": {"nodeConditions": {"conditions": [{"type": "KernelDeadlock"}]}}}


class Uneven(SpareNode):
    """n2 has the fewest requests and the most load. `api` requests little and uses much."""

    def populate(self, _web):
        """Start the workloads."""
        self.deploy("busy", "n2", uses=5.5, requests=1, annotations=PINNED)
        self.deploy("idle", "n3", uses=1, requests=5, annotations=PINNED)
        self.deploy("api", "n1", uses=3, requests=0.1, spec=QUICK)


def test_repair_goes_where_the_pods_load_fits():
    with Uneven() as site:
        site.start(policy=FOR_LOAD, mode="off").run(90)
        site.change_node({"spec": {"taints": [{"key": "old", "effect": "NoSchedule"}]}}, "n1")

        site.until(lambda: "n1" not in site.places("api"), 300)

        assert site.places("api") == {"n3": 1}


def test_new_pod_avoids_a_node_that_a_rule_would_evict_it_from():
    with Uneven() as site:
        conditions = [*site.node("n1")["status"]["conditions"], {"type": "KernelDeadlock", "status": "True"}]
        site.change_node({"status": {"conditions": conditions}}, "n1")
        site.start(policy=FOR_LOAD | SICK, mode="off").run(20)

        site.deploy("new", None, None, None, uses=0.1)
        site.run(5)

        assert site.places("new").keys() <= {"n2", "n3"}
