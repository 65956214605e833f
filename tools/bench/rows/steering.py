"""Row `steering`: what the steering webhook costs a pod that is no replacement while moves are open, and its memory."""

from collections.abc import Iterator
from typing import Final

import orjson
import yaml

from bench import metering, population
from bench.loads.steering import MOVING, SIZES
from bench.results import BenchResult
from bench.reviews import RATE, Call, ReviewCaller, cost_result, latency_result
from bench.setup import BenchEnvironment
from policies.model.presets import DEFAULT_PRESET
from policies.values.pods import DEFAULT_SCHEDULER
from webhook.routes import STEERING

_SECONDS: Final = 30
_MAX_P99: Final = 0.01
_REPLACEMENT, _ROLLOUT, _OTHER = "replacements", "rollouts of moving workloads", "other workloads"


def measure(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield the latency and the memory, without and with gates."""
    yield from _measure(stage, "steering webhook", gates=False)
    yield from _measure(stage, "steering webhook with gates", gates=True)


def _measure(stage: BenchEnvironment, what: str, *, gates: bool) -> Iterator[BenchResult]:
    policy = {
        "apiVersion": "bayplan.dev/v1alpha1",
        "kind": "Policy",
        "preset": DEFAULT_PRESET,
        "enforce": ["*"],
        "steering": {"by": "webhook", "gates": gates},
        "scope": {"schedulerNames": [DEFAULT_SCHEDULER]},
    }
    caller, kubeconfig = ReviewCaller(stage.run, STEERING), stage.plain_kubeconfig(stage.url("steering"))
    with (
        stage.module("steering", ready="/version"),
        stage.webhook(yaml.safe_dump(policy), kubeconfig, *caller.options, kind="steering") as webhook,
    ):
        pid = webhook.program.pid
        caller.send(_call(_ROLLOUT, number) for number in MOVING)  # while it lists the unbound pods
        stage.side.meet(what)
        before = metering.processor_time(pid)
        timed = [one for one in caller.send(_mixed_calls()) if one[0] != _REPLACEMENT]
        cores = (metering.processor_time(pid) - before) / _SECONDS
        resident, peak = metering.tree_resident_bytes(pid), metering.tree_peak_bytes(pid)
        # A review that fails has the same answer as one that changes nothing.
        reviewed = webhook.metric("bayplan_webhook_pods_total", answer="unchanged") - len(MOVING)
        if (troubles := webhook.readyz()["troubles"]) or reviewed != len(timed):
            raise RuntimeError(f"expected {len(timed)} reviews and no trouble, got {reviewed:.0f} and {troubles}")
    stage.side.report(f"{what}, cores", cores)
    yield latency_result("steering", f"{what}, a pod that is no replacement", timed, target=_MAX_P99)
    yield cost_result("steering", f"{what}, memory and CPU", resident=resident, peak=peak, cores=cores)


def _mixed_calls() -> Iterator[Call]:
    """Yield for each second one replacement, one pod of that workload's rollout, and pods of other workloads."""
    others = iter(range(MOVING.stop, SIZES.workloads))
    for moving in MOVING[:_SECONDS]:
        yield from (_call(_ROLLOUT, moving), _call(_REPLACEMENT, moving))
        yield from (_call(_OTHER, next(others)) for _ in range(RATE - 2))


def _call(kind: str, workload: int) -> Call:
    pod = population.pending_pod(workload, SIZES, now=0)
    metadata = pod["metadata"]
    uid, (owner,) = metadata.pop("uid"), metadata["ownerReferences"]
    owner["name"] += "2" if kind == _ROLLOUT else ""
    metadata["generateName"] = f"{owner['name']}-"
    del metadata["name"], metadata["creationTimestamp"]
    pod["spec"]["containers"] *= 4  # sidecars
    request = {"uid": uid, "kind": {"version": "v1", "kind": "Pod"}, "namespace": metadata["namespace"], "object": pod}
    unchanged = orjson.dumps({"allowed": True, "uid": uid})
    return Call.of(kind, request, expected=b'"patch"' if kind == _REPLACEMENT else unchanged)
