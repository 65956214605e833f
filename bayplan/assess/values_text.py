"""Writes the chart's values for an assessed cluster, each with its reason."""

import hashlib
import json
import math
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Final

import yaml

from bayplan.assess.advice import prometheus_lines, scope_lines
from bayplan.assess.assessment import Assessment
from bayplan.assess.fitting.series import nested
from bayplan.assess.fitting.signals import SignalsChoice
from bayplan.assess.layout import Layout, LayoutChoice
from bayplan.helm import is_published
from policies.model.presets import DEFAULT_PRESET
from policies.model.signals import Prometheus
from sources.input_files import LARGEST_SETTINGS

_SIZED_FOR: Final = 100  # nodes, by the chart's default requests and limits
_ON_FARGATE: Final = "on Fargate, the kubelet has the default port"
_REASONS: Final = {
    "criticalPodsQuota": "GKE admits the system's priority classes only under a quota",
    "descheduler.kind": "AKS Automatic asks for probes, which a CronJob lacks",
    "drains.enabled": "this version of Karpenter would add needless nodes for delayed evictions",
    "drains.port": _ON_FARGATE,
    "extender.nodeSelector": "this cluster's control-plane nodes have this label",
    "extender.nominate": "above 100 nodes, kube-scheduler's sample may lack a replacement's node",
    "fixedUser": "OpenShift assigns the user IDs",
    "networkPolicy.extraEgressPorts": "where the pods of DNS or Prometheus listen",
    "steering.port": _ON_FARGATE,
}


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
    yield from _settings(layout)
    if not alone:
        yield from nested("policy", [*scope_lines(layout), *_signal_lines(layout.signals, prometheus)])
    yield _line("enforce", [], "the namespaces where Bayplan acts; it observes all others")
    if registry is not None:
        yield _line("image", {"registry": registry}, "where you pushed the images" if registry else "nodes have them")
    elif not is_published():
        yield _line(
            "image", {"registry": ""}, "FILL THIS IN: where you pushed the images; only a release knows its own"
        )
    if len(assessment.use.nodes) > _SIZED_FOR:
        yield f"# The default requests and limits suit {_SIZED_FOR} nodes; see docs/setup/large-clusters.md."


def _settings(layout: LayoutChoice) -> Iterator[str]:
    """Turn the layout's flags of Helm into a line for each top-level key."""
    values: dict[str, Any] = {}
    reasons: dict[str, list[str]] = {}
    known = _REASONS | {"kubelets": _why_kubelets(layout.signals)}
    for flag, setting in layout.values:
        path, _, text = setting.partition("=")
        keys = [key.replace(r"\.", ".") for key in re.split(r"(?<!\\)\.", path)]
        parent = values
        for key in keys[:-1]:
            parent = parent.setdefault(key, {})
        parent[keys[-1]] = text if flag == "--set-string" else yaml.safe_load(text)
        reasons.setdefault(keys[0], []).append(known[".".join(keys[:2])])
    return (_line(key, value, "; ".join(reasons[key])) for key, value in values.items())


def _why_kubelets(signals: SignalsChoice) -> str:
    certificates = {
        True: "the cluster signs their certificates",
        False: "their certificates are self-signed",
        None: "say unverified if their certificates are self-signed",
    }
    return f"{_why_not_prometheus(signals)}, so they give the load; {certificates[signals.certificates.signed]}"


def _why_not_prometheus(signals: SignalsChoice) -> str:
    return signals.why_kubelets[0].lower() + signals.why_kubelets[1:]


def _signal_lines(signals: SignalsChoice, given: Prometheus | None) -> list[str]:
    source = [_line("source", "metrics-server", _why_not_prometheus(signals))] if signals.metrics_server else []
    return nested("signals", [*source, *prometheus_lines(signals, given)])


def _line(key: str, value: object, reason: str) -> str:
    """The reason is escaped, so that no name from the cluster can end its comment."""
    text = yaml.safe_dump([value], default_flow_style=True, width=math.inf).strip()[1:-1]
    return f"{key}: {text}  # {json.dumps(reason)[1:-1]}"
