"""Writes the chart's values for an assessed cluster, each with its reason.

Of two equal top-level keys, Helm silently takes the last. Settings of the policy therefore go under `assessed`, which
leaves `policy` free for the blocks that users append.
"""

import hashlib
import json
import math
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import yaml

from bayplan.assess.advice import NO_DRAINS, may_act_already, prometheus_lines, scope_lines
from bayplan.assess.assessment import Assessment
from bayplan.assess.fitting.distribution import ChartValue
from bayplan.assess.fitting.platforms import Layout
from bayplan.assess.fitting.series import nested
from bayplan.assess.fitting.signals import SignalsChoice
from bayplan.helm import is_published
from policies.model.presets import DEFAULT_PRESET
from policies.model.signals import Prometheus
from sources.input_files import LARGEST_SETTINGS


def write_values_text(assessment: Assessment, prometheus: Prometheus | None, *, registry: str | None) -> str:
    """Return values under which Bayplan only observes. `prometheus` has the settings that the user gave, if any."""
    body = "".join(f"{line}\n" for line in _lines(assessment, prometheus, registry))
    return f"{_heading(body)}\n{body}"


def is_unedited(file: Path) -> bool:
    """Return whether a file is empty, or still as `write_values_text` made it."""
    with file.open(encoding="utf-8", errors="replace") as opened:
        heading, _, body = opened.read(LARGEST_SETTINGS).partition("\n")
    return heading == _heading(body) or not (heading or body)


def _heading(body: str) -> str:
    checksum = hashlib.sha256(body.encode()).hexdigest()[:8]
    return f"# From `bayplan assess`, which never overwrites your edits (checksum {checksum})."


def _lines(assessment: Assessment, prometheus: Prometheus | None, registry: str | None) -> Iterator[str]:
    layout = assessment.layout
    alone = layout.name is Layout.ALONE
    does = "fixes placement" if alone else "rebalances nodes, protects services and makes room"
    yield _line("preset", DEFAULT_PRESET, does + ("" if layout.autoscalers.against_drains else "; protects drains"))
    yield _line("layout", layout.name.value, layout.why)
    if layout.signals.reads_kubelets and not alone:
        yield _line("kubelets", "verified", _why_kubelets(layout.signals))
    yield from _settings(layout.values)
    yield from nested("assessed", [*_assessed_lines(assessment, prometheus)])
    if may_act_already(assessment):  # a copied list without its protected namespaces would let more pods move
        yield "# FILL THIS IN: `enforce`, and all your other settings. Without them, Bayplan would stop acting."
    else:
        yield _line("enforce", [], "the namespaces where Bayplan acts; it observes all others")
    if registry is not None:
        yield _line("image", {"registry": registry}, "where you pushed the images" if registry else "nodes have them")
    elif not is_published():
        yield _line(
            "image", {"registry": ""}, "FILL THIS IN: where you pushed the images; only a release knows its own"
        )


def _settings(settings: Sequence[ChartValue]) -> Iterator[str]:
    """Yield a line for each top-level key."""
    values: dict[str, Any] = {}
    reasons: dict[str, list[str]] = {}
    for path, value, reason in settings:
        parent = values
        for key in path[:-1]:
            parent = parent.setdefault(key, {})
        parent[path[-1]] = value
        reasons.setdefault(path[0], []).append(reason)
    return (_line(key, value, "; ".join(reasons[key])) for key, value in values.items())


def _assessed_lines(assessment: Assessment, prometheus: Prometheus | None) -> Iterator[str]:
    layout = assessment.layout
    if layout.name is not Layout.ALONE:
        yield from scope_lines(layout)
        signals = layout.signals
        source = [_line("source", "metrics-server", _why_not_prometheus(signals))] if signals.metrics_server else []
        yield from nested("signals", [*source, *prometheus_lines(signals, prometheus)])
    if layout.autoscalers.against_drains:
        yield _line("drains", {"enabled": False}, NO_DRAINS)


def _why_kubelets(signals: SignalsChoice) -> str:
    why = f"{_why_not_prometheus(signals)}, so they give the load"
    if signals.certificates.signed:
        return f"{why}; the cluster signs their certificates"
    return f"{why}; CHECK with `bayplan doctor`, as that fails if their certificates are self-signed"


def _why_not_prometheus(signals: SignalsChoice) -> str:
    return signals.why_kubelets[0].lower() + signals.why_kubelets[1:]


def _line(key: str, value: object, reason: str) -> str:
    """The reason is escaped, so that no name from the cluster can end its comment."""
    text = yaml.safe_dump([value], default_flow_style=True, width=math.inf).strip()[1:-1]
    return f"{key}: {text}  # {json.dumps(reason)[1:-1]}"
