"""The policy for an assessed cluster, and the commands that install it."""

import ipaddress
import json
import shlex
from collections.abc import Iterator
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

from bayplan.assess.assessment import PRESET, Assessment
from bayplan.common import DEFAULT_NAMESPACE
from policies.model.loading import load_preset
from policies.model.signals import Prometheus

DEFAULT_FILE: Final = Path("policy.yaml")
_MOST_NAMESPACES: Final = 5


def write_policy_text(assessment: Assessment, prometheus: Prometheus | None) -> str:
    """Return a short, observing policy. `prometheus` has the settings that the user gave, if any."""
    return "".join(f"{line}\n" for line in _policy_lines(assessment, prometheus))


def _policy_lines(assessment: Assessment, prometheus: Prometheus | None) -> Iterator[str]:
    url = assessment.prometheus_url
    if url is None:
        yield "preset: standalone  # no Prometheus was found, so nothing moves for load"
    else:
        yield f"preset: {PRESET}"
        yield "signals:"
        yield "  prometheus:"
        note = "  # change this to its address within the cluster" if _is_local(url) else ""
        yield f"    url: {json.dumps(url)}{note}"
        if prometheus is not None and prometheus.cloud_auth is not None:
            yield f"    cloudAuth: {prometheus.cloud_auth}"
        if any(one.kind == "affinity" for one in assessment.misplaced):
            yield "rules: {podAffinity: {enabled: true}}  # some pods run apart from those that they need"
        if assessment.waiting:
            yield "plan: {trigger: scheduling-failure, mode: observe}  # some pods wait although there is room"
    yield "eviction: {mode: observe}  # review the records, then set enforce"


def _is_local(url: str) -> bool:
    host = urlsplit(url if "://" in url else f"http://{url}").hostname or ""
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def next_commands(assessment: Assessment, written: Path | None) -> list[str]:
    """Return the commands that install Bayplan to observe, beginning with the policy unless it has been written."""
    file = shlex.quote(str(written or DEFAULT_FILE))
    layout = "" if assessment.prometheus_url else " --set layout=descheduler"
    commands = [] if written else [f"bayplan assess --write-policy {file}"]
    commands += [
        f"helm upgrade --install bayplan deploy/chart -n {DEFAULT_NAMESPACE} --create-namespace \\",
        f"  --set image.registry=REGISTRY{layout} --set-file policyText={file}",
    ]
    if assessment.prometheus_url:
        commands.append(f"kubectl label namespace {' '.join(_namespaces(assessment))} bayplan.dev/enroll=true")
    return commands


def _namespaces(assessment: Assessment) -> list[str]:
    """Return the namespaces whose pods caused overload or wait, the most important first."""
    causes = (cause.workload for one in assessment.overloads for cause in one.causes)
    names = dict.fromkeys(name.partition("/")[0] for name in (*causes, *(one.pod for one in assessment.waiting)))
    scope = load_preset(PRESET).policy.scope.namespaces
    return [shlex.quote(name) for name in names if scope.cover(name)][:_MOST_NAMESPACES] or ["NAMESPACE"]
