"""Count the pods of saved clusters and rendered charts that may move, for `python -m evaluation.mobility`.

`mobility-sources.md` names the input and says how to lay it out. docs/measurements/results.md has the figures.
"""

import os
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, closing
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final

import click
import yaml

from bayplan.assess.drains import with_missing_nodes
from bayplan.assess.mobility import PodVerdicts
from bayplan.gathering.inputs import read_saved
from bayplan.options import DEFAULT_NAMESPACE
from policies.eviction.checks import pod as pod_checks
from policies.eviction.checks.cluster import READABLE
from policies.eviction.checks.order import Trait, checks_with
from policies.eviction.remedies import opted_in
from policies.model.loading import load_preset
from policies.model.presets import DEFAULT_PRESET
from policies.values.cluster import Cluster
from policies.values.evictions import Refusal
from policies.values.pods import SAFE_VOLUMES, Pod, live_pods
from policies.values.resources import CPU
from policies.values.surges import SURGE
from simulator.cluster import SimulatedCluster, node
from simulator.kube.objects import Raw, merged
from sources.kube.listing import list_cluster

_KINDS: Final = frozenset({"Deployment", "PodDisruptionBudget", "PersistentVolumeClaim", "Service"})
_NO_APPLICATION: Final = checks_with(Trait.PART_OF_NODE) | {
    pod_checks.SCOPE,
    pod_checks.CRITICAL,
    pod_checks.PROTECTED,
}
_NODES: Final = 6
_BUSY_CORES: Final = 1.0
_LINUX: Final = {
    "metadata": {"labels": {"kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64"}},
    "status": {"allocatable": {"ephemeral-storage": "1Ti"}},
}
_SETTLE_SECONDS: Final = 900.0  # the longest initial delay of a probe, and then `minPodAge`


@dataclass(frozen=True, slots=True, kw_only=True)
class Verdict:
    """What first keeps one pod while it is `idle`, while it is `busy`, and while busy once it has `opted_in`."""

    workload: str
    idle: Refusal | None
    busy: Refusal | None
    opted_in: Refusal | None


def install(charts: Mapping[str, str]) -> Cluster:
    """Run each chart's text in a namespace of its name."""
    with closing(SimulatedCluster()) as simulated:
        simulated.server.put(*(merged(node(f"node-{at}", cores=1000), _LINUX) for at in range(_NODES)))
        for namespace, text in charts.items():
            simulated.server.put(*_objects(text, namespace))
        simulated.run(_SETTLE_SECONDS)
        return list_cluster(simulated.server)


def _objects(text: str, namespace: str) -> Iterator[Raw]:
    """Yield the objects that the safety checks read, with a network volume for each claim."""
    for document in text.split("\n---"):
        # Other kinds are not even parsed: some CRDs are large, and not valid YAML 1.1.
        if not any(f"\nkind: {kind}" in f"\n{document}" for kind in _KINDS):
            continue
        given = merged({}, yaml.load(document, yaml.CSafeLoader))  # drops nulls, as the API server does
        raw = merged(given, {"metadata": {"namespace": namespace}})
        if raw["kind"] == "PersistentVolumeClaim":
            name = f"{namespace}-{raw['metadata']['name']}"
            spec = {"accessModes": raw["spec"]["accessModes"], "nfs": {"server": "nfs.invalid", "path": "/"}}
            yield {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": name}, "spec": spec}
            raw = merged(raw, {"spec": {"volumeName": name}, "status": {"phase": "Bound"}})
        if raw["kind"] in _KINDS:
            yield raw


def judge(cluster: Cluster) -> Iterator[Verdict]:
    """Judge the Ready application pods as `bayplan assess` does. Charts and dumps have no usage, so one is assumed."""
    cluster = with_missing_nodes(cluster)
    idle, busy = (_verdicts(cluster, cores=cores) for cores in (0.0, _BUSY_CORES))
    for uid, refusal in idle.first_refusals.items():
        pod = cluster.pods[uid]
        if _NO_APPLICATION.isdisjoint(one.check for one in idle.refusals(pod)):
            yield Verdict(
                workload=str(cluster.workload_of.get(uid, pod)),
                idle=refusal,
                busy=busy.first_refusals[uid],
                opted_in=next(busy.refusals(_with_all_annotations(pod)), None),
            )


def _with_all_annotations(pod: Pod) -> Pod:
    empty_dirs = ",".join(volume.name for volume in pod.node_volumes if not volume.host_path)
    if empty_dirs:
        pod = replace(pod, annotations={SAFE_VOLUMES: empty_dirs, **pod.annotations})
    return opted_in(opted_in(pod), SURGE)


def _verdicts(cluster: Cluster, *, cores: float) -> PodVerdicts:
    policy = load_preset(DEFAULT_PRESET).policy
    schedulers = tuple({pod.scheduler_name for pod in cluster.pods.values()})
    policy = policy.model_copy(update={"scope": policy.scope.model_copy(update={"scheduler_names": schedulers})})
    verdicts = PodVerdicts(cluster, policy, namespace=DEFAULT_NAMESPACE, enrolled=True, served=None)
    verdicts.assume_use({CPU: dict.fromkeys(cluster.pods, cores)})
    return verdicts


def summarise(verdicts: Sequence[Verdict]) -> str:
    """Say how many pods can be judged, how many of those may move, and which safety checks keep the idle ones."""
    judged = [one for one in verdicts if one.idle is None or one.idle.check != READABLE]
    counts = {
        "idle": sum(one.idle is None for one in judged),
        "busy": sum(one.busy is None for one in judged),
        "with all annotations": sum(one.opted_in is None for one in judged),
    }
    shares = ", ".join(f"{name} {count} ({count / max(1, len(judged)):.0%})" for name, count in counts.items())
    checks = Counter(one.idle.check for one in judged if one.idle)
    kept = ", ".join(f"{check} {count}" for check, count in checks.most_common())
    return f"{len(judged)} of {len(verdicts)} pods judged; may move: {shares}; kept by: {kept or 'none'}"


def _report(name: str, cluster: Cluster, *, workloads: bool) -> list[Verdict]:
    verdicts = [*judge(cluster)]
    unready = sum(not pod.ready for pod in live_pods(cluster.pods.values()))
    click.echo(f"{name}: {summarise(verdicts)}; not Ready: {unready}")
    for workload, one in sorted({one.workload: one for one in verdicts if workloads and one.busy}.items()):
        click.echo(f"  {workload}: {one.idle or 'moves only while idle'}")
    return verdicts


@click.command()
@click.option("--workloads", is_flag=True, help="Also list the workloads that stay, and why.")
def main(*, workloads: bool) -> None:
    """Print the share of application pods that may move: while idle, while busy, and with annotations."""
    folder = os.environ.get("BAYPLAN_DATA")
    charts = sorted(Path(folder, "charts").rglob("*.yaml")) if folder else []
    dumps = sorted(Path(folder, "dumps").glob("*")) if folder else []
    if not charts and not dumps:
        raise click.UsageError("expected files in $BAYPLAN_DATA/charts/ or $BAYPLAN_DATA/dumps/, got none")
    verdicts: list[Verdict] = []
    for path in dumps:
        with ExitStack() as stack:
            verdicts += _report(path.name, read_saved([path], stack, prometheus=None).cluster, workloads=workloads)
    if dumps:
        click.echo(f"all dumps: {summarise(verdicts)}")
    if charts:
        texts = {f"{file.stem}-{at}": file.read_text(encoding="utf-8") for at, file in enumerate(charts)}
        _report("all charts", install(texts), workloads=workloads)


if __name__ == "__main__":
    main()
