"""Lists what the experiments change in the presets. The list is derived from the policies that they run."""

from collections.abc import Iterator, Mapping
from itertools import product
from typing import Final

from evaluation import pages
from evaluation.autoscaled.runs import ARMS, policy_of
from evaluation.contention.variants import VARIANTS
from evaluation.objectives import runs as objectives
from evaluation.placement import runs as placement
from evaluation.recorded import runs as recorded
from evaluation.recorded.services import enforcing
from evaluation.recorded.strategies import BASELINE, RECOMMENDED, preset
from evaluation.seating import playing as seating
from policies.model.loading import load
from policies.model.policy import Policy
from policies.model.presets import DEFAULT_PRESET
from simulator.preset_changes import describe_changes


def changes() -> Iterator[tuple[str, str, list[str]]]:
    """Yield each kind of run with the shipped services, its preset, and the settings that it changes."""
    for runs, name, policy in _policies():
        yield runs, name, describe_changes(preset(name), policy)


def _policies() -> Iterator[tuple[str, str, Policy]]:
    for cluster, name in product((recorded.MAIN, "16 nodes"), (RECOMMENDED, BASELINE)):
        yield f"recorded load, {cluster}, `{name}`", DEFAULT_PRESET, enforcing(recorded.policy_of(name, cluster))
    yield "objectives", objectives.PRESET, enforcing(objectives.policy_of("with"))
    for runs, arm in (("consolidation, without other features", "consolidation"), ("consolidation", "v2")):
        if (consolidating := policy_of(ARMS[arm])) is not None:
            yield runs, DEFAULT_PRESET, consolidating
    for layout in ("extender", "webhook"):
        yield f"waiting pods, {layout}", seating.PRESET, load(seating.policy_of(layout), file=layout).policy
    unchanged = placement.policy_of("scheduling-failure", placement.VARIANTS[placement.PRESET])
    yield "first paper, as shipped", placement.PRESET, load(unchanged, file="A").policy
    for label, variant in VARIANTS.items():
        if (text := variant.policy()) is not None:
            yield (
                f"second paper: {label}",
                DEFAULT_PRESET if variant.shipped else "paper",
                load(text, file=label).policy,
            )


def _blocks(_results: pages.ResultsByName) -> Mapping[str, str]:
    rows = ((runs, f"`{name}`", ", ".join(f"`{one}`" for one in found)) for runs, name, found in changes())
    return {"preset-changes": pages.table(["runs", "preset", "all that is changed"], rows)}


STUDY: Final = pages.Study(experiments=(), blocks=_blocks)
