"""Count the Deployments of rendered Helm charts that the rails let move, for `python -m evaluation.charts`.

Each file `$BAYPLAN_DATA/charts/**/*.yaml` is the output of `helm template`. docs/scratch-space.md has the method.
"""

import os
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final

import click
import yaml

from bayplan.assess.releases import with_released
from policies.eviction.context import EvictionContext
from policies.eviction.rails.order import first_refusal
from policies.eviction.rails.surge import why_no_surge
from policies.model.loading import load_preset
from policies.values.cluster import Cluster
from policies.values.evictions import Candidate, Refusal
from policies.values.pods import DEFAULT_SCHEDULER, Pod
from simulator.cluster import SimulatedCluster, node
from simulator.kube.objects import Raw, merged
from sources.kube.listing import list_cluster

BEFORE: Final = "kubelet-psi"
AFTER: Final = "recommended"
_KINDS: Final = frozenset({"Deployment", "PodDisruptionBudget", "PersistentVolumeClaim"})
_NODES: Final = 6
_LINUX: Final = {
    "metadata": {"labels": {"kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64"}},
    "status": {"allocatable": {"ephemeral-storage": "1Ti"}},
}
_SETTLE_SECONDS: Final = 900.0  # the longest initial delay of a probe, and then `minPodAge`


@dataclass(frozen=True, slots=True, kw_only=True)
class Verdict:
    """What the rails say about one Deployment under either preset, and why it cannot surge."""

    name: str
    before: Refusal | None
    after: Refusal | None
    released: Refusal | None  # with emptyDirs in memory released too; nothing is injected into a rendered chart
    no_surge: str | None


def judge(charts: Mapping[str, str]) -> list[Verdict]:
    """Install each chart's text in a namespace of its name, and judge one pod of every Deployment."""
    with closing(SimulatedCluster()) as simulated:
        simulated.server.put(*(merged(node(f"node-{at}", cores=1000), _LINUX) for at in range(_NODES)))
        for namespace, text in charts.items():
            simulated.server.put(*_objects(text, namespace))
        simulated.run(_SETTLE_SECONDS)
        cluster = list_cluster(simulated.server)
    # A pod that does not run cannot surge, and would flatter the share.
    if unready := [str(pod) for pod in cluster.pods.values() if not pod.ready]:
        raise click.ClickException(f"expected every pod to become Ready, but these did not: {', '.join(unready)}")
    before, after = _context(cluster, BEFORE), _context(cluster, AFTER)
    released = replace(after, policy=with_released(after.policy, ["memory"]))
    pods = {str(cluster.workload_of[uid]): pod for uid, pod in cluster.pods.items() if uid in cluster.workload_of}
    return [
        Verdict(
            name=name,
            before=_refusal(pod, before),
            after=_refusal(pod, after),
            released=_refusal(pod, released),
            no_surge=why_no_surge(_candidate(pod), after),
        )
        for name, pod in sorted(pods.items())
    ]


def _objects(text: str, namespace: str) -> Iterator[Raw]:
    """Yield the objects that the rails read, with a network volume for each claim."""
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


def _context(cluster: Cluster, preset: str) -> EvictionContext:
    policy = load_preset(preset).policy
    scope = policy.scope.model_copy(update={"scheduler_names": (DEFAULT_SCHEDULER,)})
    return EvictionContext(cluster=cluster, policy=policy.model_copy(update={"scope": scope}), observing=True)


def _candidate(pod: Pod) -> Candidate:
    return Candidate(pod=pod, node=pod.node or "", rule="buoyancy", reason="")


def _refusal(pod: Pod, context: EvictionContext) -> Refusal | None:
    candidate = _candidate(pod)
    return first_refusal(replace(candidate, surge=why_no_surge(candidate, context) is None), context)


def summary(verdicts: Sequence[Verdict]) -> Iterator[str]:
    """Yield the shares as a Markdown table, and the rails that still refuse."""
    yield f"| Deployments | number | may move with `{BEFORE}` | with `{AFTER}` | and `memory` |"
    yield "|---|---|---|---|---|"
    for title, some in (("all", verdicts), ("that can surge", [one for one in verdicts if one.no_surge is None])):
        counts = (
            sum(one.before is None for one in some),
            sum(one.after is None for one in some),
            sum(one.released is None for one in some),
        )
        shares = (f"{count} ({count / max(1, len(some)):.0%})" for count in counts)
        yield f"| {title} | {len(some)} | {' | '.join(shares)} |"
    rails = Counter(one.after.rail for one in verdicts if one.after is not None and one.no_surge is None)
    refused = ", ".join(f"{rail} {count}" for rail, count in rails.most_common())
    yield f"\nCan surge, but refused by: {refused or 'none'}"


@click.command()
@click.option("--refused", is_flag=True, help="Also list the Deployments that may not move, and why.")
def main(*, refused: bool) -> None:
    """Print the share of the charts' Deployments that may move, before and after."""
    folder = os.environ.get("BAYPLAN_DATA")
    files = sorted(Path(folder, "charts").rglob("*.yaml")) if folder else []
    if not files:
        raise click.UsageError("expected the output of `helm template` in $BAYPLAN_DATA/charts/, got no *.yaml file")
    verdicts = judge({f"{file.stem}-{at}": file.read_text(encoding="utf-8") for at, file in enumerate(files)})
    click.echo("\n".join([f"{len(files)} charts\n", *summary(verdicts)]))
    for one in verdicts if refused else ():
        if one.after is not None:
            click.echo(f"{one.name}: {one.after}" + (f"; no surge: {one.no_surge}" if one.no_surge else ""))


if __name__ == "__main__":
    main()
