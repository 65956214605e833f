"""How to install Bayplan on an assessed cluster: the policy's first lines, and the commands."""

import json
import shlex
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import count
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

from bayplan.assess.assessment import PRESET, Assessment
from bayplan.assess.layout import STEERED_BY_DEFAULT, Layout, LayoutChoice
from bayplan.options import DEFAULT_NAMESPACE
from policies.model.loading import load_preset
from policies.model.signals import Prometheus
from sources.loopback import is_loopback_host

_MOST_NAMESPACES: Final = 5


@dataclass(frozen=True, slots=True, kw_only=True)
class Invocation:
    """How the user ran the command, so that the next commands read the same input and reach the same cluster."""

    arguments: Sequence[str] = ()
    kubeconfig: Path | None = None
    context: str | None = None

    def cluster_options(self, *, context_flag: str = "--context") -> str:
        """Return the options that select the cluster, each after a space."""
        options = (("--kubeconfig", self.kubeconfig), (context_flag, self.context))
        return "".join(f" {flag} {shlex.quote(str(value))}" for flag, value in options if value is not None)


def setup_lines(assessment: Assessment, prometheus: Prometheus | None) -> Iterator[str]:
    """Yield the policy's lines about preset, layout and signals. They set the keys `preset`, `scope` and `signals`."""
    layout = assessment.layout
    if layout.name is Layout.ALONE:
        yield f"preset: standalone  # {layout.why}"
        return
    yield f"preset: {PRESET}"
    yield from _layout_lines(layout)
    yield from _signal_lines(assessment.prometheus_url, prometheus)


def _layout_lines(layout: LayoutChoice) -> Iterator[str]:
    """Leave out what the chart derives, which would contradict a later change of its values."""
    yield "# The chart adds the layout's settings. For Kustomize, copy them from the overlay's policy.yaml."
    extra = [name for name in layout.served if name not in STEERED_BY_DEFAULT]
    if layout.name is Layout.WEBHOOK and extra:
        yield f"scope: {{schedulerNames: {{add: {json.dumps(extra)}}}}}  # only for the layout webhook"


def gains_from_drains(assessment: Assessment) -> bool:
    """Return whether help with drains is advised, which takes a line in the policy and a value of the chart."""
    return assessment.drains is not None and assessment.drains.saved > 0


def _signal_lines(url: str | None, prometheus: Prometheus | None) -> Iterator[str]:
    if url is None:
        yield "# No Prometheus was found. For self-signed kubelets, install with kubelets=unverified."
        yield "# With Kustomize on Kubernetes before 1.34, add estimatePressure: true."
        yield "signals: {source: kubelet}"
        return
    yield "signals:"
    yield "  prometheus:"
    note = "  # change this to its address within the cluster" if _is_local(url) else ""
    yield f"    url: {json.dumps(url)}{note}"
    if prometheus is not None and prometheus.cloud_auth is not None:
        yield f"    cloudAuth: {prometheus.cloud_auth}"


def _is_local(url: str) -> bool:
    return is_loopback_host(urlsplit(url if "://" in url else f"http://{url}").hostname or "")


def next_commands(assessment: Assessment, written: Path | None, given: Invocation) -> list[str]:
    """Return the commands that install Bayplan to observe, beginning with the policy unless it has been written."""
    file = shlex.quote(str(written or _unused_file()))
    cluster, helm_cluster = given.cluster_options(), given.cluster_options(context_flag="--kube-context")
    layout = assessment.layout
    drains = " --set drains.enabled=true" if gains_from_drains(assessment) else ""
    again = shlex.join(["bayplan", "assess", *given.arguments])
    commands = [] if written else [f"{again}{cluster} --write-policy {file}"]
    commands += [
        f"helm upgrade --install bayplan deploy/chart -n {DEFAULT_NAMESPACE} --create-namespace{helm_cluster} \\",
        f"  --set image.registry=REGISTRY --set layout={layout.name}{drains} --set-file policyText={file}",
    ]
    if layout.name is Layout.ALONE:
        return commands
    commands[-1] += " \\"
    kubelets = " --set kubelets=verified" * (assessment.prometheus_url is None)
    commands.append(f"  --set surge.fence=extended{kubelets}")
    if layout.by_label:
        last = f"kubectl{cluster} label namespace {' '.join(_namespaces(assessment))} bayplan.dev/enroll=true"
    elif layout.name is Layout.HOST:
        last = "# then let kube-scheduler call the extender: docs/reference/deployment.md#the-clusters-own-scheduler"
    else:
        last = "# then set `schedulerName: bayplan-scheduler` in the pod templates"
    return [*commands, last]


def _unused_file() -> Path:
    files = (Path("policy.yaml" if number == 1 else f"policy-{number}.yaml") for number in count(1))
    return next(file for file in files if not file.exists())


def _namespaces(assessment: Assessment) -> list[str]:
    """Return the namespaces whose pods caused overload or wait, the most important first."""
    causes = (cause.workload for one in assessment.overloads for cause in one.causes)
    names = dict.fromkeys(name.partition("/")[0] for name in (*causes, *(one.pod for one in assessment.waiting)))
    scope = load_preset(PRESET).policy.scope.namespaces
    return [shlex.quote(name) for name in names if scope.cover(name)][:_MOST_NAMESPACES] or ["NAMESPACE"]
