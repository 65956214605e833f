"""Row `idle`: what two each of extender, kube-scheduler and descheduler cost while nothing happens."""

import random
import re
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Final

import yaml

from bench import metering, policies, population
from bench.loads import fleet
from bench.population import ClusterSize
from bench.results import BenchResult
from bench.setup import BenchEnvironment
from controlplane import build, objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.objects import NodeShape, PodShape
from controlplane.observer import AuditedRequest
from launching.cluster_objects import OWN, SCHEDULER_CONFIGURATION, install_second_scheduler
from launching.services import Kind, Launch

_SIZES: Final = ClusterSize(nodes=20, pods=0, workloads=0)
_SETTLE: Final = 35.0  # the API server may take 30 s to learn of the CRD for enrolment
_MINUTE: Final = 60.0  # a whole number of every period
_MOST_WRITES: Final = 70
_ACCOUNTS: Final[dict[Kind, str]] = {"extender": "bayplan-scheduler", "descheduler": "bayplan-descheduler"}
_AUDIT: Final = {
    "apiVersion": "audit.k8s.io/v1",
    "kind": "Policy",
    "omitStages": ["RequestReceived", "ResponseStarted"],
    "rules": [{"level": "Metadata", "userGroups": [f"system:serviceaccounts:{OWN}"]}],
}
_SLEEPS: Final = re.compile(r"^voluntary_ctxt_switches:\s+(\d+)", re.MULTILINE)


def measure(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Install the second scheduler, let it act in one namespace, and read a minute of the audit log."""
    policy = policies.policy(stage.url("prometheus"), enforce=["shop"], drains={"enabled": False})  # no webhook runs
    flags = (f"--audit-policy-file={stage.run.write('audit.yaml', yaml.safe_dump(_AUDIT))}",)
    with (
        ControlPlane(
            build.ensure(), ControlPlaneOptions(controllers=False, kwok=False, apiserver_flags=flags)
        ) as plane,
        population.bulk_creator(plane) as crowd,
        stage.prometheus(policies.stub_answers(policy, policies.stub_series(_SIZES), _draw, seed=stage.seed)),
        ExitStack() as stack,
    ):
        install_second_scheduler(plane)
        plane.admin.create("/api/v1/namespaces", {"metadata": {"name": "shop"}})
        crowd.nodes(range(_SIZES.nodes), lambda number: NodeShape(cpu="32", address=population.address(number)))
        pids = _start(stage, plane, policy, stack)
        time.sleep(_SETTLE)
        stage.side.meet("an idle minute")
        began = time.time()
        sleeps_before = {kind: _sleeps(pid) for kind, pid in pids.items()}
        processor_before = {kind: metering.tree_processor_time(pid) for kind, pid in pids.items()}
        time.sleep(_MINUTE)
        wake_ups = {kind: (_sleeps(pid) - sleeps_before[kind]).total() / _MINUTE for kind, pid in pids.items()}
        for kind, pid in pids.items():
            stage.side.report(f"idle {kind}, s a minute", metering.tree_processor_time(pid) - processor_before[kind])
            stage.side.report(f"idle {kind}, wake-ups a second", wake_ups[kind])
        time.sleep(1)  # for the last answers to be logged
        requests = [one for one in plane.audit.requests() if began <= one.asked < began + _MINUTE]
    reads = [one for one in requests if one.verb in {"get", "list", "watch"}]
    stage.side.report("writes of the API a minute", len(requests) - len(reads))
    stage.side.report("reads of the API a minute", len(reads))
    yield _counted("writes", [one for one in requests if one not in reads], most=_MOST_WRITES)
    yield _counted("reads", reads)
    woken = ", ".join(f"{kind} {count:.0f}" for kind, count in wake_ups.items())
    what = "idle, wake-ups of a replica a second"
    yield BenchResult(row="idle", what=what, target="", seen=woken, met=None, cells=(what, woken))


def _draw(name: str, _number: int, chance: random.Random) -> float:
    return fleet.STEADY_VALUES.get(name) or chance.uniform(0.01, 0.05)


def _start(stage: BenchEnvironment, plane: ControlPlane, policy: str, stack: ExitStack) -> dict[Kind, int]:
    """Start all replicas, and return the process of each service's first."""
    tokens = {kind: plane.service_account_token(OWN, account) for kind, account in _ACCOUNTS.items()}
    pids: dict[Kind, int] = {}
    for number in range(2):
        launches = {
            kind: Launch(
                run=stage.run,
                kind=kind,
                name=f"{kind}-{number}",
                policy=policy,
                kubeconfig=plane.kubeconfig(kind, token),
            )
            for kind, token in tokens.items()
        }
        configuration = yaml.safe_load(SCHEDULER_CONFIGURATION.read_text())
        configuration["extenders"][0]["urlPrefix"] = launches["extender"].url
        plane.start_scheduler(f"scheduler-{number}", configuration, token=tokens["extender"])
        # An extender annotates its own pod once, and would keep trying if there were none.
        pod = objects.pod(launches["extender"].name, PodShape())
        pod["spec"] |= {"nodeName": population.node_name(number), "serviceAccountName": _ACCOUNTS["extender"]}
        plane.kubectl("label", "--overwrite", "namespace", OWN, "pod-security.kubernetes.io/enforce=privileged")
        plane.admin.create(f"/api/v1/namespaces/{OWN}/pods", pod)
        for kind, launch in launches.items():
            pids.setdefault(kind, stack.enter_context(stage.service(launch, label=kind)).program.pid)
    return pids


def _sleeps(pid: int) -> Counter[Path]:
    """Return how often each thread of a process and its children has gone to sleep."""
    counts: Counter[Path] = Counter()
    for one in metering.process_tree(pid):
        for file in Path(f"/proc/{one}/task").glob("*/status"):
            with suppress(OSError):  # the thread has ended
                counts[file] = sum(map(int, _SLEEPS.findall(file.read_text())))
    return counts


def _counted(kind: str, requests: Sequence[AuditedRequest], *, most: int | None = None) -> BenchResult:
    what = f"idle, {kind} of the API a minute"
    parts = Counter(f"{one.verb} {one.resource} {one.name}".strip() for one in requests)
    return BenchResult(
        row="idle",
        what=what,
        target="" if most is None else f"≤ {most}",
        seen=str(len(requests)),
        met=None if most is None else len(requests) <= most,
        remarks=", ".join(f"{count} {name}" for name, count in parts.most_common()),
        cells=(what, str(len(requests))),
    )
