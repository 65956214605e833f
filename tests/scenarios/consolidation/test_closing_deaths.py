"""A descheduler is killed after each step of emptying a node, and its successor opens that node."""

import math
from contextlib import nullcontext

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from simulator.services import OWN
from sources.kube.custom_resources import decode_slot
from tests.scenarios.consolidation.closing import SpareNode
from tests.simulator.kube.faults import Unconnected

pytestmark = pytest.mark.slow
# The verb and the resource of the call that takes each step.
STEPS = {"close": ("patch", "nodes"), "detach": ("patch", "pods"), "eviction": ("create", "pods/eviction")}


class KillAfter:
    """A fault that cuts a process off once it has made a certain call."""

    def __init__(self, last_call):
        self.last_call = last_call
        self.is_dead = False

    def meet(self, call, serve, **timing):
        """Serve the call unless the process is dead."""
        if self.is_dead:
            return Unconnected().meet(call, serve, **timing)
        self.is_dead = (call.verb, call.resource) == self.last_call and "dryRun" not in call.query
        return serve()


def marks(site):
    """Return the names of Bayplan's annotations of n2, without their prefix."""
    annotations = site.node()["metadata"].get("annotations") or {}
    return {key.partition("/")[2] for key in annotations if key.startswith("bayplan.dev/")}


@pytest.mark.parametrize("step", [*STEPS, "emptied"])
def test_a_successor_opens_the_node_of_a_killed_descheduler(step, monkeypatch):
    with SpareNode() as site:
        kill = KillAfter(STEPS.get(step))
        site.server.faults.add(kill, user="descheduler-1", times=math.inf)
        site.start().hurry().until(lambda: kill.is_dead or "NodeEmptied" in site.events())
        assert kill.is_dead == (step != "emptied")
        kill.is_dead = True
        site.cluster.descheduler.close()
        assert site.is_closed()
        assert site.is_empty() == (step == "emptied")

        # The quiet time keeps the successor from closing the node again. One without consolidation opens it too.
        site.start(mode="off" if step == "emptied" else "enforce", quietFor="1h")
        site.until(lambda: not site.is_closed() and not site.detached(), within=90)
        site.run(2)

        assert (marks(site), site.cause(), site.gaps) == ({"opened-at", "opened-because"}, "abandoned", set())
        slots = map(decode_slot, site.server.all("planslots", OWN))
        assert not any(slot.plan for slot in slots)
        assert site.cluster.extender.service.memory.plans.active_plan.obeyed is None

        monkeypatch.setattr(
            "bayplan.controls.give_back.cluster_connection", lambda _: nullcontext(site.server.connect("admin"))
        )
        result = CliRunner().invoke(main, ["give-back"])
        assert (result.exit_code, result.output, marks(site)) == (0, "No pod is detached\n", set())
