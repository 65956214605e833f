"""Lists the names by which Bayplan recognises data stores, gateways, workers, state, scratch space and latencies."""

from collections.abc import Iterable, Iterator

from policies.model.loading import load_preset
from policies.values import data_stores
from policies.values.gateways import GATEWAYS
from sources.signals.objectives.known_histograms import KNOWN_HISTOGRAMS


def sections() -> Iterator[str]:
    """Yield the blocks of all lists."""
    yield "## Names that Bayplan recognises"
    yield "[Which pods move, and how](../setup/which-pods-move.md) explains what follows from the lists about pods."
    yield from _data_stores()
    yield from _gateways()
    yield from _signs()
    yield from _scratch_volumes()
    yield from _histograms()


def _data_stores() -> Iterator[str]:
    yield "### Data stores"
    yield (
        "A pod is a data store if a container's image has one of these names. Registry, tag, version and edition are "
        "ignored, so `postgresql-15` counts. Any other word makes it another program, such as `redis-exporter`."
    )
    kinds = data_stores._NAMES  # noqa: SLF001  # only this page needs the whole list
    yield "\n".join(f"* {kind}: {_quoted(names.split())}" for kind, names in kinds.items())


def _gateways() -> Iterator[str]:
    yield "### Gateways"
    yield "Bayplan recognises a gateway by a label on the workload."
    items = []
    for name, gateway in GATEWAYS.items():
        labels = [f"{gateway.label}={value}" for value in gateway.values] or [gateway.label]
        exception = f", without `{gateway.unless}=true`" if gateway.unless else ""
        staying = "Every Ready pod stays." if gateway.needs_all else "A single replica stays."
        in_drains = "" if gateway.stops_requests else " In a drain, its replacement still starts first."
        items.append(f"* {name}: {_quoted(labels)}{exception}. {staying}{in_drains}")
    yield "\n".join(items)


def _signs() -> Iterator[str]:
    yield "### Signs of workers and of state"
    yield (
        "Bayplan looks for words in the names of a workload, its containers and its images. `bayplan explain pod` and "
        "`bayplan assess` name the sign that they find."
    )
    yield (
        "* A **worker** has a word such as `worker`, `consumer` or `celery`, also in its command or in the label "
        "`app.kubernetes.io/component`. Other signs are a long grace period, a GPU without a readiness probe, and a "
        "positive `controller.kubernetes.io/pod-deletion-cost`. `policies/values/work_signs.py` has all the words.\n"
        "* A Service exposes **only metrics** if each port has a name such as `metrics`, `prometheus` or `health`. An "
        "unnamed internal port counts if the Service's `prometheus.io/port` names it, except for 80 and 443.\n"
        "* A program with **state** has a word such as `db`, `cache` or `wordpress`, or a store's port such as 5432. "
        "Its only replica needs an opt-in, as does one with a word such as `beat`, `cron` or `leader`. "
        "`policies/values/state_signs.py` has all the words and ports."
    )


def _scratch_volumes() -> Iterator[str]:
    yield "### Scratch volumes (emptyDir)"
    yield "The preset allows these emptyDirs to be lost."
    items = []
    for match in load_preset("recommended-v2").policy.eviction.discard_empty_dirs.matching:
        owner = " or ".join(match.owner_kinds) or "workload"
        names = f" named {_quoted(match.names)}" if match.names else ""
        paths = f" at {_quoted(match.paths)}" if match.paths else ""
        items.append(f"* In any {owner}, volumes{names}{paths}")
    yield "\n".join(items)


def _histograms() -> Iterator[str]:
    yield "### Latency histograms"
    yield (
        "For a [latency objective](../tasks/protect-a-service.md), Bayplan takes the first of these histograms that "
        "measures one of the workload's pods, classic before native. OpenTelemetry's names may keep their dots. "
        "Micrometer exports its histogram only with `percentiles-histogram` on."
    )
    items = (
        f"* `{name}`: {_quoted(metric for metric in histogram.metrics if '.' not in metric)}"
        for name, histogram in KNOWN_HISTOGRAMS.items()
    )
    yield "\n".join(items)


def _quoted(names: Iterable[str]) -> str:
    return ", ".join(f"`{name}`" for name in names)
