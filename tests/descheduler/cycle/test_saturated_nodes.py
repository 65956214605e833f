"""Who goes from a saturated node and who does not, and what is said of it."""

from dataclasses import dataclass, replace

import pytest

from policies.values.pods import NO_EVICT
from policies.values.signals import ResourceReadings
from tests.descheduler.builders import make_policy
from tests.descheduler.scripted import ScriptedSignals
from tests.descheduler.site import CPU, WIDE, Site
from tests.raw import raw_pdb

STEP = 15  # seconds between cycles
DESCHEDULE_AFTER = 120  # seconds
ONE_PER_WORKLOAD = {"scope": "workload", "max": 1, "window": "10m"}


@dataclass
class SignalsWithPressure(ScriptedSignals):
    """Tasks wait for a CPU on n1 for this share of the time, and on no other node."""

    pressure: float = 0.0

    def history(self, at, *, span):
        """Return the use of the nodes and their pressure."""
        history = super().history(at, span=span)
        pressure = self._grid(dict.fromkeys(self.nodes, 0.0) | {"n1": self.pressure}, history.times)
        readings = ResourceReadings(node=history.resources["cpu"].node, pressure=pressure)
        return replace(history, resources={"cpu": readings})


@dataclass
class SiteWithPressure(Site):
    """Nodes of 4 cores. Pressure counts on a node from a use of 70%."""

    pressure: float = 0.0
    eases_by: float = 1.0  # a factor, after the first eviction

    def measured(self):
        """Return the signals of this moment, with the pressure on n1."""
        signals = super().measured()
        pressure = self.pressure * (self.eases_by if self.evictions() else 1.0)
        return SignalsWithPressure(nodes=signals.nodes, pods_use=signals.pods_use, pressure=pressure)


def new_site(**load):
    policy = make_policy(
        signals={"resources": {"cpu": CPU | {"pressure": "node_pressure"}}},
        buoyancy={"descheduleAfter": f"{DESCHEDULE_AFTER}s"},
        enforce=["*"],
        eviction={"limits": [ONE_PER_WORKLOAD, *WIDE]},
    )
    return SiteWithPressure(policy=policy, **load)


def run_cycles(site, count):
    """Return the process, and the pods that each cycle evicted."""
    process = site.process()
    evicted_by_cycle = []
    for _ in range(count):
        earlier = len(site.evictions())
        process.run(after=STEP)
        evicted_by_cycle.append(site.evictions()[earlier:])
    return process, evicted_by_cycle


def add_web(site, **fields):
    site.add("web", "n1", "rest", "rest", **fields)


def add_web_with_an_empty_budget(site):
    add_web(site)
    site.server.put(raw_pdb(spec={"minAvailable": 3}))


def add_web_with_two_budgets(site):
    add_web(site)
    site.server.put(raw_pdb("one"), raw_pdb("another"))


def add_web_with_a_veto(site):
    add_web(site, patch={"metadata": {"annotations": {NO_EVICT: "true"}}})


def add_web_with_an_empty_dir(site):
    add_web(site, patch={"spec": {"volumes": [{"name": "scratch", "emptyDir": {}}]}})


def add_web_with_a_replica_on_every_node(site):
    apart = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}}
    affinity = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [apart]}}
    site.add("web", "n1", "n2", "n3", patch={"spec": {"affinity": affinity}})


# Jobs and rollouts depend on what their controllers write, and are in tests/e2e/test_checks.py.
PROTECTED = {
    "empty budget": (add_web_with_an_empty_budget, "pdb"),
    "two budgets": (add_web_with_two_budgets, "pdb"),
    "single replica": (lambda site: site.add("web", "n1"), "ready-floor"),
    "veto": (add_web_with_a_veto, "veto"),
    "emptyDir": (add_web_with_an_empty_dir, "local-storage"),
    "anti-affinity": (add_web_with_a_replica_on_every_node, "no-destination"),
}


def assert_refused_everywhere(site, process, log, *, pod, check):
    assert f"/{pod} refused by {check}: " in log
    messages = [message for about, message in site.events("EvictionRefused") if about == f"Pod/{pod}"]
    assert any(message.startswith(f"not evicted ({check}): ") for message in messages), messages
    assert process.count("refusals_total", rail=check, rule="buoyancy") >= 1
    (report,) = site.server.all("deschedulerreports")
    decided = {line.get("pod"): line.get("rail") for line in report["status"]["lastRun"]["decisions"]}
    assert decided[f"default/{pod}"] == check


@pytest.mark.parametrize("case", PROTECTED)
def test_a_protected_pod_stays_and_the_refusal_names_its_check_everywhere(case, caplog):
    caplog.set_level("INFO")
    add_workload, check = PROTECTED[case]
    site = new_site(demands={"web": 1.0}, others={"n1": 3.0}, pressure=0.5)
    add_workload(site)

    process, _ = run_cycles(site, 2)

    assert site.evictions() == []
    assert_refused_everywhere(site, process, caplog.text, pod="web-0", check=check)


def test_of_two_replicas_on_saturated_nodes_one_goes_and_the_limit_keeps_the_other(caplog):
    caplog.set_level("INFO")
    site = new_site(demands={"web": 1.0}, others={"n1": 3.6, "n3": 3.6})
    site.add("web", "n1", "n3", "rest", "rest")

    process, _ = run_cycles(site, 6)

    (evicted,) = site.evictions()
    (staying,) = {"web-0", "web-1"} - {evicted}
    assert_refused_everywhere(site, process, caplog.text, pod=staying, check="limits")


@pytest.mark.slow
def test_the_biggest_takers_go_one_a_cycle_until_the_node_floats():
    # Without the first pod, n1 is 81% used. Without the second too, it is 59% used.
    cores_by_app = {"first": 1.0, "second": 0.9, "third": 0.2, "fourth": 0.15}
    site = new_site(demands=cores_by_app, others={"n1": 2.0, "rest": -3.0}, pressure=0.5, eases_by=0.6)
    for app in cores_by_app:
        site.add(app, "n1", "rest", "rest")

    _, evicted_by_cycle = run_cycles(site, 24)

    assert [pods for pods in evicted_by_cycle if pods] == [["first-0"], ["second-0"]]
    assert site.measured().nodes["n1"] < 0.7


def site_with_use(use_of_n1, *, pressure):
    """Return a cluster whose n1 has this use over time, and runs a pod that nothing protects."""
    site = new_site(pressure=pressure)
    add_web(site)
    nodes = {"n1": use_of_n1, "n2": 0.1, "n3": 0.1, "rest": 0.1}
    site.signals = ScriptedSignals(nodes=nodes, pods_use={"default/web-0": 1.0})
    return site


@pytest.mark.slow
@pytest.mark.parametrize(
    ("saturated_for", "evicted"), [(DESCHEDULE_AFTER - 45, []), (DESCHEDULE_AFTER + 45, ["web-0"])]
)
def test_a_node_that_is_saturated_for_a_moment_loses_nobody(saturated_for, evicted, caplog):
    caplog.set_level("INFO")
    site = site_with_use(lambda moment: 0.95 if began <= moment < began + saturated_for else 0.1, pressure=0.5)
    began = site.clock.now()

    run_cycles(site, 12)

    assert site.evictions() == evicted
    assert "/web-0 refused" not in caplog.text
    assert "Pod/web-0" not in dict(site.events("EvictionRefused"))


@pytest.mark.parametrize(("use", "evicted"), [(0.3, []), (0.75, ["web-0"])])
def test_a_node_with_pressure_but_low_use_is_left_alone(use, evicted, caplog):
    caplog.set_level("INFO")
    site = site_with_use(use, pressure=0.8)

    run_cycles(site, 1)

    assert site.evictions() == evicted
    assert "/web-0 refused" not in caplog.text
    assert site.events("EvictionRefused") == []
