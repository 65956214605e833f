"""A pod moves only if it stays misplaced, whichever process looks, and its surge ends if the trouble passes."""

import pytest

from policies.values.sightings import Sightings
from simulator.cluster import deployment, spread_over_nodes
from simulator.services import policy_file
from sources.kube.report.misplaced_since import MISPLACED_SINCE, MOST_STORED, decode_sightings, encode_sightings
from tests.descheduler.site import Site
from tests.descheduler.surging import PROBE, layout, surge, surge_rights
from tests.simulator.kube.faults import Unconnected

POLICY = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
enforce: ["*"]
signals: {source: none}
rules: {nodeTaints: {}, nodeAffinity: {}, podAntiAffinity: {}, topologySpread: {}, preferNoSchedule: {}}
eviction: {surge: {enabled: true}}
"""
APART = [{"topologyKey": "rack", "labelSelector": {"matchLabels": {"app": "web"}}}]
SPREAD = spread_over_nodes("web")["topologySpreadConstraints"][0] | {"topologyKey": "rack"}
WELL = {"metadata": {"labels": {"rack": "n1", "disk": "ssd"}}, "spec": {"taints": None}}
SAME_RACK = {"metadata": {"labels": {"rack": "n3"}}}
# By rule: what the pods on n1 and n3 ask for, and what happens to n1.
TROUBLES = {
    "nodeAffinity": ({"nodeSelector": {"disk": "ssd"}}, {"metadata": {"labels": {"disk": None}}}),
    "nodeTaints": ({}, {"spec": {"taints": [{"key": "agent", "effect": "NoSchedule"}]}}),
    "preferNoSchedule": ({}, {"spec": {"taints": [{"key": "agent", "effect": "PreferNoSchedule"}]}}),
    "podAntiAffinity": (
        {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": APART}}},
        SAME_RACK,
    ),
    "topologySpread": ({"topologySpreadConstraints": [SPREAD]}, SAME_RACK),
}


class Flapping:
    """Two replicas that take 100 s to start, a trouble that can be switched, and a descheduler."""

    def __init__(self, rule="nodeAffinity"):
        spec, self._patch = TROUBLES[rule]
        self.site = site = Site(policy=policy_file(POLICY).current.policy, rights=surge_rights(), start_after=100)
        for name in ("n1", "n2", "n3"):
            site.edit("nodes", name, {"metadata": {"labels": {"rack": name, "disk": "ssd"}}})
        nodes = ["n3", "n1"]
        site.place = lambda _: nodes.pop() if nodes else "n2"
        raw = deployment("web", namespace="default", replicas=2, cores=0.1, spec=spec)
        raw["spec"]["template"]["spec"]["containers"][0] |= PROBE
        site.server.put(raw)
        site.clock.advance(3600)
        self.process = site.process()

    def switch(self, *, trouble):
        """Begin or end the trouble."""
        self.site.edit("nodes", "n1", self._patch if trouble else WELL)

    def run(self, *pauses, trouble):
        """Run a cycle after each pause, and return the safety checks that refused in the last."""
        self.switch(trouble=trouble)
        return {one.check for one in [self.process.run(after=pause) for pause in pauses][-1].decisions}

    def pass_lease_to(self, process):
        """Let another process lead, once the Lease has run out."""
        self.process = process


@pytest.mark.slow
@pytest.mark.parametrize("rule", TROUBLES)
def test_trouble_must_last_without_a_break_and_is_then_mended(rule):
    world = Flapping(rule)
    world.run(0, 170, trouble=True)
    world.run(5, trouble=False)

    assert world.run(5, 170, trouble=True) == {"just-misplaced"}
    assert not world.site.records()

    world.run(10, 20, 90, 40, trouble=True)

    assert surge(world.site)["phase"] == "Done"


@pytest.mark.slow
@pytest.mark.parametrize(("seen", "moves"), [("++", 0), ("+++", 1), ("++-++", 0)])
def test_runs_of_a_cron_job_share_the_wait(seen, moves):
    world = Flapping()

    for number, sign in enumerate(seen):
        world.pass_lease_to(world.site.process(f"run-{number}"))
        world.run(120, trouble=sign == "+")

    assert len(world.site.records()) == moves


@pytest.mark.parametrize("readable", [True, False])
def test_former_leader_does_not_go_by_its_own_memory(readable):
    world = Flapping()
    first = world.process
    world.run(0, trouble=True)
    world.pass_lease_to(world.site.process("b"))
    world.run(100, trouble=False)
    world.pass_lease_to(first)
    if not readable:
        world.site.server.faults.add(Unconnected(), method="GET", path="*/deschedulerreports/*")

    assert world.run(100, trouble=True) == {"just-misplaced"}


@pytest.mark.parametrize("rule", TROUBLES)
def test_surge_is_undone_if_the_trouble_passes_while_the_replacement_starts(rule):
    world = Flapping(rule)
    world.run(0, 180, trouble=True)

    world.run(15, trouble=False)

    (evicted,) = world.site.evictions()
    assert layout(world.site) == ["n1", "n3"]
    assert surge(world.site)["message"].startswith(f"{rule} no longer applies")
    assert f"the replacement {evicted} was evicted" in surge(world.site)["message"]


def test_single_run_notices_that_while_it_waits_for_the_surge():
    world = Flapping()
    world.run(0, 180, trouble=True)
    world.switch(trouble=False)

    world.process.cycle.moves.finish(90)

    assert surge(world.site)["phase"] == "Undone"


def test_surge_finishes_once_the_replacement_serves():
    world = Flapping()
    world.run(0, 180, trouble=True)

    world.run(110, 40, trouble=False)

    assert layout(world.site) == ["n3", "n2"]


@pytest.mark.slow
def test_pod_whose_trouble_returns_moves_at_the_second_attempt():
    world = Flapping()

    for _ in range(3):
        world.run(600, 180, trouble=True)
        world.run(15, 140, trouble=False)

    phases = sorted(raw["status"]["surge"]["phase"] for raw in world.site.server.all("evictionrecords"))
    assert phases == ["Done", "Undone"]


def test_dry_run_beside_the_leader_shows_the_move_at_once():
    world = Flapping()
    world.site.policy = policy_file(POLICY.replace('["*"]', "[]")).current.policy
    world.run(0, trouble=False)
    world.switch(trouble=True)

    assert [one.kind for one in world.site.process("laptop").run().decisions] == ["observed"]
    assert world.run(0, trouble=True) == {"just-misplaced"}


def stored(text):
    return decode_sightings({"metadata": {"annotations": {MISPLACED_SINCE: text}}}).since


def test_annotation_is_bounded_and_keeps_the_pods_that_wait():
    since = {f"{number:010x}": 2e9 + number for number in range(2 * MOST_STORED)}

    text = encode_sightings(Sightings(since=since), first={max(since)})

    assert len(text) < 256 * 1024
    assert stored(text).items() >= {min(since.items()), max(since.items())}


def test_garbled_annotation_counts_as_not_seen():
    assert stored("nan:ab -5:cd {} 7:ef 8:") == {"ef": 7}
