"""Row `pack`: prioritize calls to two extenders in turn, of which one has `plan.consolidation.pack`."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from bench import caller, placing, setup
from bench.caller import CallSeries
from bench.population import ClusterSize
from bench.results import BenchResult
from bench.rows.extender import stub_servers
from bench.setup import BenchEnvironment
from controlplane.waiting import wait_until

SIZES: Final = ClusterSize(nodes=1_000, pods=30_000, workloads=997)  # a prime, so that replicas are on different nodes
_BODIES: Final = 12  # none is ever bound, so all count as coming: the pods of half a second
_MOST: Final = 1.5
_PACKED: Final = "bayplan_extender_packed_pods_total"
_PACKS: Final = {"plan": {"consolidation": {"mode": "enforce", "pack": True}}}


def measure(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield the ratio of the median calls."""
    url, kubeconfig = stage.url("prometheus"), stage.plain_kubeconfig(stage.url("kube"))
    bodies = caller.filter_bodies(SIZES, names=SIZES.nodes, count=_BODIES, seed=stage.seed)
    targets = {name: stage.url(name) for name in ("packing", "bayplan")}
    series = CallSeries(bodies=bodies, verbs=("prioritize",), targets=targets, rate=25.0, rounds=500)
    with (
        stub_servers(stage, SIZES, objects={"deschedulerreports": placing.report(SIZES)}),
        stage.extender(placing.policy(url), kubeconfig),
        stage.extender(placing.policy(url, **_PACKS), kubeconfig, name="packing") as packing,
    ):

        def packs() -> float:
            caller.call(stage, replace(series, rounds=_BODIES))
            return setup.scrape(packing).value(_PACKED, result="packed")

        before = wait_until(packs, "a pod to be packed", timeout=90, interval=1)
        stage.side.meet("calls")
        seen = caller.call(stage, series)
        packed = setup.scrape(packing).value(_PACKED, result="packed") - before
    ours, plain = (seen[name, "prioritize"].client.at(50) for name in targets)
    yield BenchResult(
        row="pack",
        what=f"prioritize, {SIZES.nodes:,} names, p50 at the client: with `pack` ÷ without",
        target=f"≤ {_MOST:g}",
        seen=f"{ours * 1e3:.2f} ÷ {plain * 1e3:.2f} ms",
        ratio=f"{ours / plain:.2f}",
        met=ours / plain <= _MOST,
        remarks=f"{packed:.0f} of {series.rounds} pods packed",
        cells=(f"prioritize with `pack` ÷ without, {SIZES.nodes:,} nodes", f"{ours / plain:.2f}"),
    )
