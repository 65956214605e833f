"""What demos and experiments say about their policies."""

from policies.model.loading import load, load_preset
from simulator.preset_changes import describe_policy


def test_an_unchanged_preset_is_called_so():
    assert (
        describe_policy("recommended-v2", load_preset("recommended-v2").policy)
        == "the preset recommended-v2, unchanged"
    )


def test_values_queries_and_removals_are_named():
    text = f"preset: recommended-v2\nsignals: {{step: 30s, resources: {{io: null, cpu: {{node: {'q' * 50}}}}}}}"

    assert describe_policy("recommended-v2", load(text, file="policy").policy) == (
        "the preset recommended-v2, except for signals.step: 30s; signals.resources.cpu.node: changed; "
        "signals.resources.io: removed"
    )
