"""Both services under `recommended-v2` as shipped, with load from metrics-server."""

from dataclasses import replace

import pytest
import yaml

from policies.model.loading import load
from policies.values.pods import LATENCY
from simulator.controllers.workloads import DEPLOYMENTS
from simulator.memory import MemoryGrowth, MemoryProfile
from simulator.prometheus import SimulatedPrometheus
from simulator.replay.trial import ReplayTrial
from sources.prometheus.responses import SourceUnreachable
from sources.recordings.reading import read_recording
from sources.recordings.recorder import MetricsServerSampler
from tests import recordings
from tests.builders import GIB
from tests.scenarios.objectives.services import LINE, crowd, warnings
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.simulator.scenarios.trials import run, shipped
from tests.sources.signals.metrics_server_fake import Metrics

pytestmark = pytest.mark.slow
SOURCE = {"preset": "recommended-v2", "signals": {"source": "metrics-server"}}
OURS = {"schedulerName": "bayplan-scheduler"}


@pytest.fixture
def shop(monkeypatch):
    def refuse(*_):
        raise SourceUnreachable("there is no Prometheus")

    monkeypatch.setattr(SimulatedPrometheus, "_evaluate", refuse)
    with RecommendedShop() as shop:
        yield shop


def scale(shop, app, replicas):
    with shop.server.writing() as writer:
        writer.patch(DEPLOYMENTS, ("shop", app), {"spec": {"replicas": replicas}})


@pytest.mark.parametrize("resolution", [15, 60])
def test_a_full_node_gives_one_pod(shop, resolution):
    shop.cluster.scraper.interval = resolution
    shop.deploy("base", "n1", uses=4, annotations=PINNED)
    for app in ("web", "search"):
        shop.deploy(app, "n1", uses=2.3, spec=pod_spec())

    shop.enforce(**SOURCE)
    shop.wait(600)

    (record,) = shop.records()
    assert record.rule == "expectedOverload"
    assert "estimated from usage" in record.reason


@pytest.mark.parametrize(("end", "after"), [("calms", 120), ("calms", 150), ("leaves", 168), ("stays", 168)])
def test_only_load_that_lasts_moves_a_pod(shop, end, after):
    shop.deploy("job", "n1", uses=6, annotations=PINNED, spec=pod_spec(grace=0))
    shop.deploy("web", "n1", uses=2.5, spec=pod_spec())
    shop.enforce(**SOURCE)
    shop.wait(after - 15)

    shop.uses("job", 3 if end == "calms" else 6)
    scale(shop, "job", int(end != "leaves"))
    shop.wait(90)

    assert len(shop.records()) == (end == "stays")


def test_a_new_pod_avoids_the_node_that_is_calm_only_now(shop):
    shop.deploy("bursty", "n1", uses=6.5, requests=0.1, annotations=PINNED)
    shop.deploy("steady", "n2", uses=3, requests=0.1, annotations=PINNED)
    shop.deploy("base", "n3", uses=4.5, annotations=PINNED)
    shop.deploy("web", "n3", uses=2, requests=0.1, spec=OURS)
    shop.enforce(after=0, **SOURCE)
    shop.wait(630)
    shop.uses("bursty", 0.5)
    shop.wait(120)

    scale(shop, "web", 2)
    shop.wait(9)

    assert shop.places("web") == {"n2": 1, "n3": 1}


@pytest.mark.parametrize(("pack", "expected"), [(True, "n1"), (False, "n2")])
def test_pack_fills_the_fuller_node(shop, pack, expected):
    shop.deploy("calm", "n1", uses=2, requests=5, annotations=PINNED)
    shop.deploy("idle", "n2", uses=0.1, requests=0.5, annotations=PINNED)
    shop.deploy("web", "n3", uses=1.5, requests=1, spec=OURS)
    shop.enforce(plan={"consolidation": {"mode": "enforce", "pack": pack}}, **SOURCE)
    shop.wait(60)

    scale(shop, "web", 2)
    shop.wait(9)

    assert shop.places("web") == {"n3": 1, expected: 1}


def test_a_level_working_set_moves_nothing(shop):
    database = MemoryProfile(size=8 * GIB, cache=30 * GIB)
    neighbours = ("web", "search", "api")
    shop.cluster.memory.profiles = {"db": database} | dict.fromkeys(neighbours, MemoryProfile(size=6 * GIB))
    shop.deploy("db", "n1", uses=0.1, annotations=PINNED)
    for app in neighbours:
        shop.deploy(app, "n1", uses=0.1, spec=pod_spec())

    shop.enforce(**SOURCE)
    shop.wait(600)

    assert shop.records() == []
    assert "is not rising, and may be page cache" in shop.refusals["page-cache"]


@pytest.mark.parametrize(("gib", "over", "seconds"), [(5.2, 300, 330), (4.3, 900, 975)], ids=["fast", "slow"])
def test_a_node_that_fills_is_relieved_as_soon_as_with_prometheus(gib, over, seconds):
    def first_move(**policy):
        with RecommendedShop() as shop:
            sizes = {"base": 22.6, "web": 4}
            shop.cluster.memory.profiles = {app: MemoryProfile(size=size * GIB) for app, size in sizes.items()}
            shop.deploy("base", "n1", uses=0.1, annotations=PINNED)
            shop.deploy("web", "n1", uses=0.1, spec=pod_spec())
            shop.enforce(**policy)
            shop.wait(420)
            growth = MemoryGrowth(since=shop.server.now(), size=gib * GIB, over=over)
            shop.cluster.memory.growth[shop.name_of("base", "n1")] = [growth]

            assert shop.records() == []
            assert shop.until(shop.records, seconds), shop.refusals
            return shop.server.now() - growth.since

    assert first_move(**SOURCE) <= first_move()


def test_a_leak_is_named_and_stays(shop):
    shop.cluster.memory.profiles = {"base": MemoryProfile(size=20 * GIB), "web": MemoryProfile(size=4 * GIB)}
    shop.deploy("base", "n1", uses=0.1, annotations=PINNED)
    shop.deploy("web", "n1", "n2", uses=0.1, spec=pod_spec())
    shop.enforce(**SOURCE)

    shop.cluster.memory.growth[shop.name_of("web", "n1")] = [MemoryGrowth(since=shop.server.now(), leak=GIB / 100)]
    shop.wait(750)

    assert ("memory-leak" in shop.refusals, shop.records()) == (True, [])


def test_sensitive_says_what_it_needs(shop):
    shop.deploy("db", "n1", uses=1, annotations={LATENCY: "sensitive"})

    shop.enforce(**SOURCE)
    shop.wait(180)

    assert "metrics-server has no CPU pressure" in warnings(shop)["db"][2]


def test_a_latency_from_prometheus_moves_a_service():
    with RecommendedShop() as shop:
        crowd(shop, LINE)

        shop.enforce(**SOURCE)

        assert shop.until(shop.records, 360), shop.refusals
        assert " ms against 250" in shop.records()[0].reason


def test_a_service_at_its_own_limit_stays():
    with RecommendedShop() as shop:
        crowd(shop)
        shop.deploy("api", "n1", uses=0.2, spec=pod_spec(limits={"cpu": "200m"}), annotations={LATENCY: LINE})
        shop.use["api"] = shop.use["web"]
        shop.uses("api", 0.2)

        shop.enforce(**SOURCE)
        shop.wait(360)

        assert ("own-limit" in shop.refusals, shop.records()) == (True, [])


def test_a_node_that_fills_with_memory_is_relieved_in_time():
    policy = load(str(SOURCE | {"enforce": ["*"]}), file="-").policy

    outcome = run(shipped("low-memory", policy))

    assert (outcome.measures["kubeletEvictions"], outcome.measures["oomKills"]) == (0, 0)
    assert {one.rule for one in outcome.evictions} == {"memory"}


@pytest.mark.expects_blind("was not measured throughout")  # the recording begins without a past
def test_a_recording_is_replayed_with_its_history_and_windows(tmp_path):
    metrics = Metrics(**{"web-0": 2, "job": 2})
    evicting = {"enforce": ["*"], "eviction": {"onlySafeMoves": False}}  # pods without a template cannot surge
    metrics.resolution, policy = 30, load(yaml.safe_dump(SOURCE | evicting), file="-").policy
    metrics.others = ("n2", "n3")
    recorder = recordings.recorder(tmp_path / "recording", samplers=[MetricsServerSampler(policy, metrics)])

    def state():
        metrics.now = recorder.clock.now()
        return replace(recordings.cluster(), now=metrics.now)

    recorder.begin(state(), past=0)
    recorder.watch(state, seconds=330)
    trial = ReplayTrial(read_recording(tmp_path / "recording"), policy)

    assert (recorder.without_samples, trial.policy.signals.stale_after) == ([], 135)
    assert [one.rule for one in run(trial).evictions] == ["expectedOverload"]
