"""The kubelets as the source of signals."""

from collections import Counter
from contextlib import closing

import numpy as np
import pytest

from policies.buoyancy.node_scores import score_nodes
from policies.buoyancy.saturation import Measured, compute_saturation, coverage
from policies.model.kubelet import MAX_NODES
from policies.values.signals import Confidence, Freshness
from sources.signals.reader import Inventory, TraceScope
from tests.builders import GIB, make_node
from tests.sources.kubelet.fake import POLICY, Cgroup, FakeKubelet, FakeKubelets

WEB, OTHER = "web-7d4b9c6f5d-x2x2x", "web-7d4b9c6f5d-b5b5b"


class Watched:
    """Two nodes with a pod of `web` each, read every 15 s."""

    def __init__(self, policy=POLICY):
        self.n1 = FakeKubelet("n1", {WEB: Cgroup(cores=2.0, memory=2 * GIB)}, machine=Cgroup(waits=0.3))
        self.n2 = FakeKubelet("n2", {OTHER: Cgroup(cores=1.0)})
        self.kubelets = FakeKubelets(self.n1, self.n2)
        self.inventory = Inventory(nodes={name: make_node(name) for name in self.kubelets})
        self.reader = self.kubelets.reader(lambda: self.inventory, policy)

    def after(self, seconds):
        """Return the newest signals after some seconds."""
        for _ in range(seconds // 15):
            self.reader.history(self.kubelets.now, span=0)
            self.kubelets.run(15)
        return self.reader.latest(self.kubelets.now)

    def pod(self, name, resource="cpu"):
        """Return a pod's fresh value."""
        return self.reader.pods(resource, self.kubelets.now).newest(f"default/{name}")

    def close(self):
        """End the reader's threads."""
        self.reader.close()


@pytest.fixture
def site():
    with closing(Watched()) as made:
        yield made


@pytest.mark.parametrize("seconds", [0, 90], ids=["the kubelet's averages", "rates of counters"])
def test_usage_and_pressure_have_the_units_of_the_presets(site, seconds):
    cpu, memory, io = site.after(seconds).resources.values()

    assert (cpu.node.newest("n1"), cpu.pressure.newest("n1")) == pytest.approx((0.5, 0.3))
    assert (memory.node.newest("n1"), io.node.newest("n1")) == (0.25, 0)
    assert (site.pod(WEB), site.pod(WEB, "memory"), cpu.workload.newest("default/web")) == (2, 2 * GIB, 3)


@pytest.mark.parametrize(
    ("pods", "pressure"),
    [((0.97, 0.0), 0.0), ((0.97, 0.4), 0.4), ((0.6, 0.6), 0.98), ((0.9, 0.85, 0.95), 0.98)],
    ids=["one waits in io_uring", "another feels the disk", "none always waits", "the disk is saturated"],
)
def test_pod_that_always_waits_for_io_counts_only_through_the_others(site, pods, pressure):
    site.n1.machine.stalls = 0.98
    site.n1.pods = {f"pod-{number}": Cgroup(stalls=stalls) for number, stalls in enumerate(pods)}

    assert site.after(75).resources["io"].node.newest("n1") == pytest.approx(pressure)


def test_rate_covers_the_last_minute(site):
    site.after(120)
    site.n1.pods[WEB].cores = 4.0

    assert site.after(30).resources["cpu"].node.newest("n1") == pytest.approx(0.75)


def test_node_is_full_when_the_machine_is(site):
    site.n1.system, site.n1.available = 2.0, 100 * 2**20

    cpu, memory, _ = site.after(75).resources.values()

    assert (cpu.node.newest("n1"), memory.node.newest("n1")) == pytest.approx((1, 1))


def test_counter_that_resets_gives_neither_a_dip_nor_a_peak(site):
    site.after(90)
    for one in (site.n1.machine, site.n1.together, site.n1.pods[WEB]):
        one.counted = Counter(cores=1.0, waits=1.0)

    for _ in range(6):
        assert (site.after(15).resources["cpu"].node.newest("n1"), site.pod(WEB)) == pytest.approx((0.5, 2))


def test_clock_of_a_node_does_not_matter(site):
    site.n1.skew = 600

    assert site.after(60).resources["cpu"].node.newest("n1") == pytest.approx(0.5)


def test_figure_that_the_kubelet_lacks_is_not_zero(site):
    site.n1.pods[WEB] = Cgroup(memory=0, counted=Counter())

    assert site.after(60).resources["cpu"].workload.newest("default/web") is None
    assert (site.pod(WEB), site.pod(WEB, "memory")) == (None, None)


@pytest.mark.parametrize("changes", [{"psi": False}, {"machine": Cgroup(counted=Counter(cores=1.0))}])
def test_node_without_psi_has_no_pressure_and_goes_by_use(site, changes):
    vars(site.n1).update(changes)

    latest = site.after(30)

    assert (latest.resources["cpu"].pressure.newest("n1"), latest.resources["io"].node.newest("n1")) == (None, None)
    assert (latest.resources["cpu"].by_use, latest.resources["io"].unsupported, latest.failures) == ({"n1"}, {"n1"}, {})


def saturation_after(site, seconds):
    return compute_saturation(site.after(seconds), POLICY.signals, nodes=["n1", "n2"])


@pytest.mark.parametrize(("cores", "score"), [(3.0, 0.75), (3.6, 1.0), (4.0, 1.3)])
def test_use_above_nine_tenths_saturates_only_the_node_without_psi(site, cores, score):
    site.n1.psi = False
    site.n1.pods[WEB].cores = site.n2.pods[OTHER].cores = cores

    saturation = saturation_after(site, 30)

    standings = score_nodes(saturation, include_slack="score")
    assert standings["n1"].scores == pytest.approx({"cpu": score, "memory": 0.25 / 0.95})
    assert (standings["n1"].confidence, standings["n2"].scores["cpu"]) == (Confidence.FULL, pytest.approx(cores / 4))
    assert Measured().after(saturation).describe(["io"]) == {"io": {"fresh": 1, "nodes": 1}}


def test_pressure_that_disappears_is_missing_until_the_history_has_none(site):
    site.after(30)
    site.n1.psi = False

    assert np.isnan(saturation_after(site, 30).cpu_waits[0])
    assert site.reader.failures()["kubelets"].startswith("no pressure is reported by n1")
    assert saturation_after(site, int(POLICY.history_span)).by_use == {"n1"}


def test_silent_kubelet_is_unmeasured_where_nodes_go_by_use(site):
    site.n1.psi, site.n2.error = False, "connection refused"

    saturation = saturation_after(site, 30)

    assert [coverage(saturation, among=[name]) for name in ("n1", "n2")] == [1, 0]
    assert score_nodes(saturation, include_slack="score")["n2"].confidence is Confidence.UNKNOWN
    assert [*Measured().after(saturation).remarks(POLICY.signals.resources)] == []


def test_dead_kubelet_goes_stale_with_its_pods_and_their_workloads(site):
    site.after(30)
    site.n1.error = "connection refused"

    latest = site.after(75)

    cpu = latest.resources["cpu"]
    assert (cpu.node.state("n1"), cpu.node.state("n2")) == (Freshness.STALE, Freshness.FRESH)
    assert (site.pod(WEB), cpu.workload.newest("default/web")) == (None, None)
    assert (latest.failures, latest.lost) == (
        {"kubelets": "1 of 2 kubelets cannot be read; n1: connection refused"},
        "",
    )


def test_one_lost_poll_is_no_failure_and_the_next_one_brings_a_sample(site):
    site.after(60)
    site.n1.error = "connection reset"
    site.kubelets.run(15)
    during = site.after(0)
    site.n1.error = ""
    site.kubelets.run(15)
    afterwards = site.after(0)

    assert (during.failures, during.resources["cpu"].node.newest("n1")) == ({}, 0.5)
    assert afterwards.resources["cpu"].node.ages[:, -1].max() < 15


def test_old_samples_are_not_shown_again_after_the_clock_is_set_back(site):
    site.after(300)
    site.n1.pods[WEB].cores = 1.0
    site.kubelets.run(15)
    site.kubelets.now -= 180

    assert site.after(0).resources["cpu"].node.newest("n1") == 0.25


def test_source_is_lost_when_no_kubelet_answers(site):
    site.n1.error = site.n2.error = "connection refused"

    assert site.after(0).lost.startswith("2 of 2 kubelets cannot be read")


def test_pod_that_left_keeps_its_part_in_the_nodes_rate(site):
    site.after(120)
    del site.n1.pods[WEB]
    site.after(75)
    site.inventory = Inventory(nodes=site.inventory.nodes, traces=TraceScope(nodes={"n1"}, pods=()))

    traces = site.reader.traces("cpu", site.kubelets.now, span=90)
    node = site.reader.history(site.kubelets.now, span=90).resources["cpu"].node

    assert traces.nodes == {f"default/{WEB}": {"n1"}}
    assert traces.use.values[0, :6] == pytest.approx([2, 2, 1.5, 1, 0.5, 0])
    assert node.values[node.row["n1"], :6] * 4 == pytest.approx(traces.use.values[0, :6])


def test_new_pod_counts_for_the_time_that_it_has_run(site):
    site.after(60)
    site.n2.pods["new"] = Cgroup(cores=2.0, started=site.kubelets.now, counted=Counter())

    assert (site.after(30).resources["cpu"].node.newest("n2"), site.pod("new")) == pytest.approx((0.5, 1))


def test_restarted_sandbox_does_not_make_a_pods_whole_past_its_rate(site):
    site.after(60)
    site.n1.pods[WEB].started = site.kubelets.now
    site.after(30)

    assert site.pod(WEB) == pytest.approx(2)


def test_usage_per_replica_is_kept_for_each_moment_that_has_passed(site):
    site.after(330)
    site.n1.pods[WEB].cores = 3.0

    (past,) = site.after(300).resources["cpu"].history.of(["default/web"])

    assert past[-2:] == pytest.approx([1.5, 2])
    assert np.isnan(past[:-2]).all()


def test_history_begins_at_the_first_sample_and_is_bounded(site):
    site.after(60)
    assert len(site.reader.history(site.kubelets.now, span=POLICY.history_span).times) == 5

    site.after(900)
    cpu = site.reader.history(site.kubelets.now, span=900).resources["cpu"].node
    assert (cpu.states[0, 0], cpu.states[0, -53]) == (Freshness.MISSING, Freshness.FRESH)


def test_kubelets_are_not_asked_again_within_seconds(site):
    site.after(0)
    site.after(0)

    assert site.kubelets.asked == {"n1": 1, "n2": 1}


def test_too_many_nodes_are_refused(site):
    site.inventory = Inventory(nodes=dict.fromkeys(map(str, range(MAX_NODES + 1)), make_node()))

    assert site.after(0).lost == "signals.source: kubelet serves up to 500 nodes, got 501; use prometheus"
    assert not site.kubelets.asked


def test_replaced_node_inherits_nothing_from_its_namesake(site):
    site.after(90)
    site.n1.psi = False
    site.inventory = Inventory(nodes={**site.inventory.nodes, "n1": make_node("n1", uid="another")})

    site.after(15)

    cpu = site.reader.history(site.kubelets.now, span=45).resources["cpu"]
    assert np.isfinite(cpu.node.values[cpu.node.row["n1"]]).tolist() == [False, False, False, True]
    assert cpu.by_use == {"n1"}


def test_newest_samples_show_at_once_that_load_has_ended(site):
    site.after(90)
    site.n1.pods[WEB].cores, site.n1.machine.waits = 1.0, 0.1
    site.after(15)

    cpu = site.reader.newest("cpu", site.kubelets.now, nodes=["n1", "unknown"], span=15).resources["cpu"]

    assert cpu.node.objects == ("n1",)
    assert [*cpu.node.values[0], *cpu.pressure.values[0]] == pytest.approx([0.5, 0.25, 0.3, 0.1])


def test_counter_that_resets_does_not_look_like_load_that_has_ended(site):
    site.after(90)
    site.n1.machine.counted, site.n1.together.counted = Counter(cores=1.0), Counter(cores=1.0)
    site.after(15)

    assert site.reader.newest("cpu", site.kubelets.now, nodes=["n1"], span=0).resources["cpu"].node.newest("n1") is None
