"""Rows `filter`, `preempt`, `memory` and `planned`: an extender that knows 5,000 nodes and 150,000 pods, under load.

Meanwhile 300 pod events a second arrive and all signals are polled at the policy's step. The Go echo gets every body,
too, in turn with the extender. For `planned` it is started again, and obeys a plan.
"""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Any, Final

import orjson

from bench import caller, metering, placing, policies, setup
from bench.caller import CallSeries, PreemptSize
from bench.metering import MeteredService
from bench.population import ClusterSize
from bench.results import BenchResult, DurationSample
from bench.setup import BenchEnvironment

SIZES: Final = ClusterSize(nodes=5_000, pods=150_000, workloads=5_000)
EVENTS: Final = 300
_CANDIDATES: Final = 1_000
_VICTIMS: Final = (1, 2)
_BODIES: Final = 40
_FILTERS: Final = (25.0, 1_500)  # rounds a second and in all: a minute
_PREEMPTIONS: Final = (25.0, 500)
SETTLED_AFTER: Final = 20.0  # a poll, and the folding away of what was listed
_VERBS: Final = ("filter", "prioritize")
_MOST_OF_GO: Final = 0.6
_TAIL_OF_GO: Final = 2
_LONGEST_CALL: Final = 0.1
_MIB: Final = 2**20
_SECONDS: Final = "bayplan_extender_request_seconds"
_REFUSED: Final = "bayplan_extender_refused_nodes_total"
_PLANNED: Final = "planned"
_WITH: Final = {"filter": "", "preempt": "", _PLANNED: f", active plan of {policies.ENTRIES} entries"}
_DURING: Final = {"filter": "", "preempt": "", _PLANNED: ", during a plan"}


def measure(stage: BenchEnvironment, wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield the wanted rows. `planned` restarts the extender; the other rows share one process."""
    if wanted - {_PLANNED}:
        with loaded_extender(stage) as extender, stage.go_echo():
            yield _stall_row(stage, extender)
            if "filter" in wanted:
                yield from _filter_rows(stage, extender)
            if "preempt" in wanted:
                for victims in _VICTIMS:
                    yield _preempt_row(stage, extender, PreemptSize(_CANDIDATES, victims), row="preempt")
            if "memory" in wanted:
                yield from _memory_rows(extender)
    if _PLANNED in wanted:
        with loaded_extender(stage, plan=policies.active_plan_objects(SIZES)) as extender, stage.go_echo():
            time.sleep(SETTLED_AFTER)
            yield from _planned_rows(stage, extender)


@contextmanager
def loaded_extender(
    stage: BenchEnvironment,
    plan: dict[str, Any] | None = None,
    *,
    options: tuple[str, ...] = (),
    sizes: ClusterSize = SIZES,
) -> Iterator[MeteredService]:
    """Run an extender against the stub servers."""
    with stub_servers(stage, sizes, objects={"deschedulerreports": placing.report(sizes), **(plan or {})}):
        policy = placing.policy(stage.url("prometheus"))
        with stage.extender(policy, stage.plain_kubeconfig(stage.url("kube")), *options) as extender:
            yield extender


@contextmanager
def stub_servers(stage: BenchEnvironment, sizes: ClusterSize, *, objects: dict[str, Any]) -> Iterator[None]:
    """Run the stub Prometheus and the stub API server, which also serves Bayplan's `objects`, by resource name."""
    policy = placing.policy(stage.url("prometheus"))
    answers = placing.answers(policy, sizes, seed=stage.seed)
    counts = f"--nodes={sizes.nodes}", f"--pods={sizes.pods}", f"--workloads={sizes.workloads}"
    own = stage.run.write("active.json", orjson.dumps(objects).decode())
    options = f"--rate={EVENTS * sizes.pods / SIZES.pods}", f"--plan={own}"
    with stage.module("kube", *counts, *options, ready="/api/v1/nodes?limit=1"), stage.prometheus(answers):
        yield


def _stall_row(stage: BenchEnvironment, extender: MeteredService) -> BenchResult:
    """Look for long pauses in a replica that has just become ready, which percentiles would hide.

    Its first garbage collections fall into this time. A change of policy also makes it send the names of all pods to
    the process that checks the queries.
    """
    bodies = caller.filter_bodies(SIZES, names=SIZES.nodes, count=_BODIES, seed=stage.seed)
    rate, targets = _FILTERS[0], {"bayplan": stage.url("bayplan")}
    series = CallSeries(bodies=bodies, verbs=("filter",), targets=targets, rate=rate, rounds=int(rate * SETTLED_AFTER))
    extender.use(placing.policy(stage.url("prometheus"), steering={"avoidSource": "11m"}))
    seen = caller.call(stage, series)["bayplan", "filter"].client
    return BenchResult(
        row="filter",
        what=f"longest filter call in the first {SETTLED_AFTER:g} s after ready, with a change of policy",
        target=f"≤ {_LONGEST_CALL * 1e3:g} ms",
        seen=f"{seen.largest * 1e3:.0f} ms",
        met=seen.largest <= _LONGEST_CALL,
        remarks=f"at the client: {seen}",
        cells=("longest filter call just after ready", f"{seen.largest * 1e3:.0f} ms"),
    )


def _tail_row(ours: DurationSample, echo: DurationSample, *, row: str) -> BenchResult:
    ratio = ours.at(99) / echo.at(99)
    return BenchResult(
        row=row,
        what=f"filter, p99 at the client{_WITH[row]}: Bayplan ÷ Go echo",
        target=f"≤ {_TAIL_OF_GO:g}",
        seen=f"{ours.at(99) * 1e3:.1f} ÷ {echo.at(99) * 1e3:.1f} ms",
        ratio=f"{ratio:.2f}",
        met=ratio <= _TAIL_OF_GO,
        cells=("filter, Go echo, during a plan", echo.brief) if row == _PLANNED else (),
    )


def _filter_rows(stage: BenchEnvironment, extender: MeteredService) -> Iterator[BenchResult]:
    bodies = caller.filter_bodies(SIZES, names=SIZES.nodes, count=_BODIES, seed=stage.seed)
    targets = {"bayplan": stage.url("bayplan"), "go": stage.url("go")}
    rate, rounds = _FILTERS
    before = setup.scrape(extender)
    seen = caller.call(stage, CallSeries(bodies=bodies, verbs=_VERBS, targets=targets, rate=rate, rounds=rounds))
    served = setup.scrape(extender).since(before)
    for verb in _VERBS:
        ours, theirs = seen["bayplan", verb].client, seen["go", verb]
        histogram = served.histogram(_SECONDS, verb=verb)
        yield _latency(verb, ours, histogram, row="filter")
        median, echo = ours.at(50), theirs.client.at(50)
        servers = f"{histogram.median() * 1e3:.1f} ÷ {theirs.server.at(50) * 1e3:.1f} ms"
        yield BenchResult(
            row="filter",
            what=f"{verb}, p50 at the client: Bayplan ÷ Go echo",
            target=f"≤ {_MOST_OF_GO:g}",
            seen=f"{median * 1e3:.1f} ÷ {echo * 1e3:.1f} ms",
            ratio=f"{median / echo:.2f}",
            met=median / echo <= _MOST_OF_GO,
            remarks=f"server side {servers}; the echo: {theirs.client}",
            cells=(f"{verb}, Go echo", theirs.client.brief),
        )
    yield _tail_row(seen["bayplan", "filter"].client, seen["go", "filter"].client, row="filter")


def _planned_rows(stage: BenchEnvironment, extender: MeteredService) -> Iterator[BenchResult]:
    """Measure the same calls under an active plan. The target is met only if its reservations refuse nodes."""
    bodies = caller.filter_bodies(SIZES, names=SIZES.nodes, count=_BODIES, seed=stage.seed)
    rate, rounds = _FILTERS
    before = setup.scrape(extender)
    targets = {"bayplan": stage.url("bayplan"), "go": stage.url("go")}
    seen = caller.call(stage, CallSeries(bodies=bodies, verbs=_VERBS, targets=targets, rate=rate, rounds=rounds))
    served = setup.scrape(extender).since(before)
    refused = served.value(_REFUSED, reason="reserved") / rounds
    for verb in _VERBS:
        found = _latency(verb, seen["bayplan", verb].client, served.histogram(_SECONDS, verb=verb), row=_PLANNED)
        remarks = (
            f"{refused:.0f} nodes a call refused for the plan; {found.remarks}" if verb == "filter" else found.remarks
        )
        yield replace(found, met=found.met and refused > 0, remarks=remarks)
    yield _tail_row(seen["bayplan", "filter"].client, seen["go", "filter"].client, row=_PLANNED)
    yield _preempt_row(stage, extender, PreemptSize(_CANDIDATES, 1), row=_PLANNED)


def _latency(verb: str, seen: DurationSample, served: setup.Histogram, *, row: str) -> BenchResult:
    return BenchResult(
        row=row,
        what=f"{verb}, 5,000 names, server side{_WITH[row]}",
        target="p99 ≤ 10 ms, max ≤ 100 ms",
        seen=f"{served.share_within(0.01):.2%} within 10 ms, all within {served.all_within() * 1e3:g} ms",
        met=served.share_within(0.01) >= 0.99 and served.all_within() <= 0.1,  # noqa: PLR2004  # the target
        remarks=f"at the client: {seen}; {len(seen.values)} calls",
        cells=(f"{verb}, 5,000 nodes{_DURING[row]}", seen.brief),
    )


def _preempt_row(stage: BenchEnvironment, extender: MeteredService, offer: PreemptSize, *, row: str) -> BenchResult:
    bodies = caller.preempt_bodies(SIZES, offer, count=_BODIES, seed=stage.seed)
    rate, rounds = _PREEMPTIONS
    before = setup.scrape(extender)
    targets = {"bayplan": stage.url("bayplan")}
    processor_before = extender.processor_time()
    seen = caller.call(stage, CallSeries(bodies=bodies, verbs=("preempt",), targets=targets, rate=rate, rounds=rounds))
    processor = f"processor {(extender.processor_time() - processor_before) / rounds * 1e3:.1f} ms"
    served = setup.scrape(extender).since(before)
    histogram, client = served.histogram(_SECONDS, verb="preempt"), seen["bayplan", "preempt"].client
    return BenchResult(
        row=row,
        what=f"preempt, {offer.candidates:,} candidate nodes, victims each: {offer.victims}, at the client{_WITH[row]}",
        target="p99 ≤ 20 ms",
        seen=str(client),
        met=client.at(99) <= 0.02,  # noqa: PLR2004  # the target
        remarks=f"server side {histogram.share_within(0.02):.2%} within 20 ms; {rounds} calls; {processor} each",
        cells=(f"preempt, victims per node: {offer.victims}{_DURING[row]}", f"{client.brief}, {processor}"),
    )


def _memory_rows(extender: MeteredService) -> Iterator[BenchResult]:
    held = metering.tree_resident_bytes(extender.program.pid)
    yield BenchResult(
        row="memory",
        what="extender, 5,000 nodes and 150,000 pods, all its processes",
        target="≤ 1 GiB",
        seen=f"{held / _MIB:.0f} MiB",
        met=held <= 1024 * _MIB,
        remarks=f"their peaks added up: {metering.tree_peak_bytes(extender.program.pid) / _MIB:.0f} MiB",
        cells=("extender memory", f"{held / _MIB:.0f} MiB"),
    )
    start = f"{extender.seconds_to_ready:.0f} s, processor {extender.processor_to_ready:.0f} s"
    yield BenchResult(
        row="memory",
        what="extender, from start to ready",
        target="≤ 60 s",
        seen=start,
        met=extender.seconds_to_ready <= 60,  # noqa: PLR2004  # the target
        cells=("extender, start to ready", start),
    )
