"""Every way of stopping undoes the same things, under the shipped preset."""

import math
from dataclasses import replace

import pytest
import yaml

from policies.eviction.reservations import Reservation
from policies.surge import transitions
from policies.values.surges import Cause, SurgePhase
from simulator.cluster import deployment
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, merged
from simulator.services import OWN, SimulatedDescheduler
from sources.kube.custom_resources import decode_record, encode_record
from sources.kube.listing import LEADER
from sources.policy_file import PolicyFile
from tests.scenarios.consolidation.closing import PINNED, SpareNode, pause, rights_with
from tests.scenarios.controls.removal import begin_deleting_namespace, delete_crds
from tests.scenarios.plans.outcomes import plans

POLICY = {
    "preset": "recommended-v2",
    "scope": {"schedulerNames": ["default-scheduler"], "enrolment": False},
    "signals": {"prometheus": {"url": "http://127.0.0.1:9"}, "resources": {"io": None}},  # disks are not simulated
    "enforce": ["*"],
    "eviction": {"misplacedFor": "0s"},
    "plan": {"consolidation": {"mode": "enforce", "quietFor": "0s"}},
}
PROBED = {"tcpSocket": {"port": 80}}
SURGE = {"a rule's surge", "its reservation"}
PLAN = {"a plan", "the plan's reservations", "the plan's surge"}
NODES = {"a closed node with pods", "a closed, empty node"}


class UnderWay(SpareNode):
    """A rule moves `misplaced` off the tainted n3, a plan moves `solo` off the closed n2, and n4 is closed and empty.

    kube-scheduler binds nothing, so none of this ends by itself.
    """

    def populate(self, _):
        """Start the workloads."""
        self.add_node("n4")
        self.deploy("db", "n1", "n3", uses=0.5, annotations=PINNED, spec={"tolerations": [{"operator": "Exists"}]})
        main = {"name": "main", "readinessProbe": PROBED, "resources": {"requests": {"cpu": "100m"}}}
        for app, name in (("solo", "n2"), ("misplaced", "n3")):
            self.deploy(app, name, uses=0.1, spec={"containers": [main]})
        self.change_node({"spec": {"taints": [{"key": "retiring", "effect": "NoSchedule"}]}}, "n3")

    def begin(self):
        """Install Bayplan, and run until everything is under way."""
        self.cluster.clock.advance(220)
        self.path.write_text(yaml.safe_dump(POLICY))
        self.policy = PolicyFile(self.path)
        self.cluster.install_extender(self.policy)
        self.cluster.kube_scheduler.step = lambda: None
        rights, pace = rights_with("surge", "consolidation"), self.cluster.solve_pace
        self.cluster.descheduler = SimulatedDescheduler(
            self.server, self.cluster.scraper, self.policy, pace=pace, rights=rights
        )
        self.process = self.cluster.descheduler.process
        self.until(self.detached)
        for _ in range(10):
            if self.under_way() == SURGE | PLAN | NODES:
                return self
            self.cluster.descheduler.plans.continue_consolidation()
            self.run(3)
        raise AssertionError(f"only {self.under_way()} is under way; the report says {self.report()}")

    def under_way(self):
        """Return what is unfinished, as the API server's objects show it."""
        detached = {pod["metadata"]["labels"]["app"] for pod in self.detached()}
        records = [decode_record(raw) for raw in self.server.all("evictionrecords")]
        found = {
            "a rule's surge": "misplaced" in detached,
            "its reservation": any(Reservation.of(one) for one in records),
            "a plan": any(not plan.phase.ended for plan in plans(self)),
            "the plan's reservations": any(raw["spec"].get("plan") for raw in self.server.all("planslots")),
            "the plan's surge": "solo" in detached,
            "a closed node with pods": self.is_closed("n2"),
            "a closed, empty node": self.is_closed("n4"),
        }
        return {name for name, holds in found.items() if holds}


def setting(changes):
    return lambda site: site.rewrite(yaml.safe_dump(merged(POLICY, changes)))


def reject_policy(site):
    site.rewrite("eviction: [")


def terminate(site):
    site.cluster.descheduler.close()
    site.process.undo_unfinished()
    site.cluster.descheduler = None


def delete_namespace(site):
    site.server.put(deployment(LEADER, namespace=OWN, replicas=2, cores=0.1))
    begin_deleting_namespace(site.server)
    site.run(1)
    assert site.process.setting.stop.is_set()
    terminate(site)


def lose_nodes(site):
    for name in ("n5", "n6", "n7"):
        site.add_node(name)
        site.change_node({"spec": {"unschedulable": True}}, name)


def fail_starts(site):
    """Record that the replacements of two other workloads never became Ready."""
    model = decode_record(site.server.all("evictionrecords")[0])
    for name in ("cart", "search"):
        record = replace(model, name=name, pod_uid=name, workload=replace(model.workload, name=name))
        failed = transitions.ended(
            transitions.giving_back(record, Cause.NOT_READY, ""), SurgePhase.UNDONE, now=site.server.now()
        )
        site.server.put(encode_record(failed, OWN))


def stop_extender(site):
    site.cluster.kill_extender()


def hide_leases(site):
    refusal = Fail(Failure(403, "Forbidden", "no right"))
    site.server.faults.add(refusal, method="GET", path=f"*/{OWN}/leases", times=math.inf)


AT_ONCE, AFTER_A_MINUTE = 6, 85
# What a user does or what happens, the seconds that it takes, what is left, and why the nodes were opened.
WAYS = {
    "bayplan pause": (pause, AT_ONCE, set(), "paused"),
    "eviction.paused": (setting({"eviction": {"paused": True}}), AT_ONCE, set(), "paused"),
    "observe": (setting({"enforce": []}), AT_ONCE, set(), "switched-off"),
    "rejected policy": (reject_policy, AT_ONCE, set(), "policy-rejected"),
    "SIGTERM": (terminate, 0, set(), "shutdown"),
    "the namespace is deleted": (delete_namespace, 0, set(), "shutdown"),
    "pods-not-starting": (fail_starts, AFTER_A_MINUTE, set(), "stopped"),
    "unusable-nodes": (lose_nodes, AFTER_A_MINUTE, set(), "stopped"),
    "no extender": (stop_extender, AFTER_A_MINUTE, SURGE, "stopped"),
    "unreadable Leases": (hide_leases, AFTER_A_MINUTE, SURGE, "blind"),
    "consolidation off": (setting({"plan": {"consolidation": {"mode": "off"}}}), AT_ONCE, SURGE, "switched-off"),
    "rule off": (setting({"rules": {"nodeTaints": {"enabled": False}}}), AT_ONCE, NODES, None),
    "surges off": (setting({"eviction": {"surge": {"enabled": False}}}), AT_ONCE, NODES, None),
}


@pytest.mark.slow
@pytest.mark.parametrize("way", WAYS)
@pytest.mark.expects_blind("leases could not be read")
def test_what_a_stop_undoes(way):
    stop, seconds, left, cause = WAYS[way]
    with UnderWay() as site:
        stop(site.begin())

        site.run(seconds)

        assert (site.under_way(), site.cause("n2"), site.cause("n4")) == (left, cause, cause)
        assert (site.evicted(), site.places("solo")["n2"], site.places("misplaced")["n3"]) == ([], 1, 1)


@pytest.mark.slow
@pytest.mark.parametrize("crds", [(), ("evictionrecords",)], ids=["all", "evictionrecords"])
@pytest.mark.expects_blind("cannot be read")
def test_deleting_the_crds_gives_back_the_pods_of_rules_and_plans(crds):
    with UnderWay() as site:
        delete_crds(site.begin().server, *crds)

        site.run(AT_ONCE)

        assert not site.detached()
        assert (site.places("solo"), site.places("misplaced")) == ({"n2": 1}, {"n3": 1})
