"""Lists the names by which Bayplan recognises data stores, gateways, workers, state, scratch space and latencies."""

from collections.abc import Iterable, Iterator

from policies.model.loading import load_preset
from policies.values import data_stores, state_signs
from policies.values.gateways import GATEWAYS
from policies.values.work_signs import WORDS_WITHOUT_PROBE, WORK_WORDS
from sources.signals.objectives.known_histograms import KNOWN_HISTOGRAMS


def sections() -> Iterator[str]:
    """Yield the blocks of all lists."""
    yield "## Names that Bayplan recognises"
    yield "[Which pods move, and how](../setup/which-pods-move.md) explains what follows from the lists about pods."
    yield from _data_stores()
    yield from _gateways()
    yield from _workers()
    yield from _signs_of_state()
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


def _workers() -> Iterator[str]:
    yield "### Signs of busy workers"
    yield (
        "Bayplan looks for these words in the names of the workload, its containers and its images, and in the label "
        "`app.kubernetes.io/component`. Common words such as `agent` and `processor` count only if the rest of the "
        "name, or a missing port, also suggests a worker."
    )
    for_any_pod = _quoted(sorted(WORK_WORDS - WORDS_WITHOUT_PROBE))
    without_probe = _quoted(sorted(WORDS_WITHOUT_PROBE))
    yield f"* Any pod: {for_any_pod}\n* A pod without a readiness probe: {without_probe}"
    yield (
        "Other signs are a worker's command such as `rq worker`, a long grace period, a GPU without a readiness "
        "probe, and a positive `controller.kubernetes.io/pod-deletion-cost`."
    )


def _signs_of_state() -> Iterator[str]:
    yield "### Signs of state"
    yield (
        "A single replica with a sign of state needs a readiness probe for its replacement to start first. If the sign "
        "is of work that must not run twice, it needs an opt-in. The signs include a data store's name, and these "
        "words in the name of an image, a container or the Deployment:"
    )
    meanings = state_signs._WORDS  # noqa: SLF001  # only this page needs the whole list
    items = [f"* {meaning}: {_quoted(words.split())}" for meaning, words in meanings.items()]
    ports = ", ".join(map(str, state_signs.STORE_PORTS))
    yield "\n".join([*items, f"* a store's port: {ports}"])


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
