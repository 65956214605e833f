"""Finds out whether an installation can do nothing, or nothing yet, for the first lines of `status` and `doctor`.

The chart's _notes.tpl gives the same reasons. What cannot be read is no reason, and no step lists all pods.
"""

import math
from collections.abc import Iterator
from contextlib import suppress
from typing import Final, NamedTuple
from urllib.parse import urlsplit

from bayplan.cluster.installations import cause_kind
from bayplan.findings import CannotCheckError
from bayplan.helm import VALUES_FILE, setting, write_value
from bayplan.installation.enrolment import is_installed
from bayplan.installation.reach import FROM_OVERLAY, is_from_overlay
from bayplan.installation.reader import EXTENDER, SCHEDULER, InstallationReader, Raw
from bayplan.installation.scheduler_config import lacks_entry
from policies.model.loading import load_preset
from policies.model.presets import DEFAULT_PRESET
from policies.rules.registry import rules_for
from policies.values.enrolment import SECOND_SCHEDULER
from policies.values.messages import RemarkCause, cause_of
from policies.values.status import CauseKind, is_starting
from policies.values.workload_kinds import CRON_JOB, DAEMON_SET, DEPLOYMENT, JOB, REPLICA_SET, STATEFUL_SET
from sources.kube.api import ApiError
from sources.kube.decode.fields import MalformedObject
from sources.kube.decode.pods import decode_pod
from sources.kube.listing import list_raw
from sources.prometheus.service import find_service

_UNREADABLE: Final = (ApiError, CannotCheckError, MalformedObject)
_SAMPLED_PODS: Final = 500
_MARGIN: Final = 60.0  # seconds, for calls to a replica that was being replaced, or since the metrics were read
_OWN_SCHEDULER: Final = "docs/setup/layouts.md#add-the-extender-to-kube-scheduler"
_SOURCES: Final = "Load needs Prometheus, metrics-server, or signed kubelet certificates (`kubelets: verified`)."
# Under `policy`, these win over what `assess` found, and over `kubelets`.
_ADDRESS: Final = setting("policy.signals.prometheus.url", "ADDRESS")
_METRICS_SERVER: Final = setting("policy.signals.source", "metrics-server")
_PROMETHEUS: Final = "`source: prometheus` and `prometheus: {url: ADDRESS}` under `policy.signals`"
_KUBELETS: Final = f"`kubelets: verified` and, under `policy.signals`, `source: kubelet` into {VALUES_FILE}"
_IN_OWN_POLICY: Final = f"Change that under `policyText` in {VALUES_FILE}"  # the chart adapts only a preset to values
_TO_WEBHOOK: Final = write_value("layout", "webhook")


class _Idle(NamedTuple):
    """`advice` is a change of the values file, and ends with that file's name."""

    reason: str
    advice: str
    only_load: bool = True


class NextStep(NamedTuple):
    """Advice, and the command with which it ends, if any."""

    text: str
    command: str = ""


def find_idle(installation: InstallationReader) -> dict[str, str] | None:
    """Return the `reason` why Bayplan can do nothing, and a `message` that also says what to change.

    The message ends with the `command` that applies the change. Without a Helm release, that is empty.
    """
    for find in (_unused, _without_source, _without_rules, _never_called, _lists_nothing):
        with suppress(*_UNREADABLE):
            if idle := find(installation):
                policy, applying = installation.policy, installation.applying
                unaided = installation.serves_drains or any(not rule.needs_signals for rule in rules_for(policy))
                about = " about load" if idle.only_load and unaided else ""
                message = f"Bayplan can do nothing{about}: {idle.reason}. {applying.sentence(idle.advice)}"
                return {"reason": idle.reason, "command": applying.command, "message": message}
    return None


def next_steps(installation: InstallationReader) -> Iterator[NextStep]:
    """Yield what a new installation may still need: its scheduler's configuration, and a namespace to act in."""
    if is_from_overlay(installation):
        yield NextStep(f"As {FROM_OVERLAY.seen}, {FROM_OVERLAY.fix}")
        return
    with suppress(*_UNREADABLE):
        if _awaits_call(installation):
            yield NextStep(
                f"kube-scheduler has not called the extender yet. If you have not configured it: {_OWN_SCHEDULER}"
            )
    with suppress(*_UNREADABLE):
        if not installation.policy.enforce:
            advice = f"To let it act, {write_value('enforce', '[NAMESPACE]')}"
            yield NextStep(installation.applying.sentence(advice), installation.applying.command)


def _lists_nothing(installation: InstallationReader) -> _Idle | None:
    names = (*installation.policy.enforce, *installation.policy.drains.enforce)
    if not names or {*installation.absent_namespaces(installation.policy)} != {*names}:
        return None
    reason = f"no listed namespace exists ({', '.join(names)})"
    return _Idle(reason, f"Create one, or add another to `enforce` in {VALUES_FILE}", only_load=False)


def _unused(installation: InstallationReader) -> _Idle | None:
    policy = installation.policy
    if not installation.containers_of(SCHEDULER) or {*policy.scope.scheduler_names} != {SECOND_SCHEDULER}:
        return None
    can_enrol = is_installed(installation)
    if (can_enrol and policy.enrols) or _is_scheduler_named(installation):
        return None
    change = write_value("policy.scope.enrolment", "true") if can_enrol else _TO_WEBHOOK
    return _of_preset(installation, f"no pod uses {SECOND_SCHEDULER}", f"To change that, {change}")


def _without_source(installation: InstallationReader) -> _Idle | None:
    signals = installation.policy.signals
    if _lacks_prometheus(installation):
        advice = f"{_SOURCES} To name your Prometheus, write {_ADDRESS} into {VALUES_FILE}"
        if _serves_metrics(installation):
            advice = f"Write {_ADDRESS} if you have one, or else {_METRICS_SERVER} into {VALUES_FILE}"
        return _of_preset(installation, f"there is no Prometheus at {signals.prometheus.url}", advice)
    if signals.source == "metrics-server" and _serves_metrics(installation) is False:
        advice = f"{_SOURCES} If the cluster's CA signs those, write {_KUBELETS}"
        return _of_preset(installation, "there is no metrics-server", advice)
    if signals.source == "kubelet" and _reads_no_kubelet(installation):
        if _serves_metrics(installation):
            advice = f"To change that, write {_METRICS_SERVER} into {VALUES_FILE}"
        elif signals.kubelet.insecure_skip_verify:  # certificates are not the cause, and `doctor` has the fix
            return None
        else:
            advice = f"{_SOURCES} To use your Prometheus, write {_PROMETHEUS} into {VALUES_FILE}"
        return _of_preset(installation, "no kubelet can be read", advice)
    return None


def _without_rules(installation: InstallationReader) -> _Idle | None:
    if not installation.is_standalone or installation.serves_drains:
        return None
    if any(not rule.needs_signals for rule in rules_for(installation.policy)):
        return None
    advice = f"To change that, write a rule under `policy.rules` into {VALUES_FILE}"
    return _of_preset(installation, "the policy has no rule that works in this layout", advice)


def _never_called(installation: InstallationReader) -> _Idle | None:
    if not _awaits_call(installation):
        return None
    if not (installation.scheduler_config and lacks_entry(installation)) and not _has_placed_pods(installation):
        return None
    return _Idle("kube-scheduler does not call the extender", f"Configure it ({_OWN_SCHEDULER}). Or {_TO_WEBHOOK}")


def _of_preset(installation: InstallationReader, reason: str, advice: str) -> _Idle:
    return _Idle(reason, _IN_OWN_POLICY if installation.loaded.preset is None else advice)


def _serves_metrics(installation: InstallationReader) -> bool | None:
    """Return whether the cluster has metrics-server, or None if that is not known."""
    with suppress(ApiError):
        return installation.find("/apis/metrics.k8s.io/v1beta1") is not None
    return None


def _lacks_prometheus(installation: InstallationReader) -> bool:
    """Only the presets' address and those in `.svc` are known to mean a Service; `.svc.clusterset.local` is not."""
    signals = installation.policy.signals
    usual = load_preset(DEFAULT_PRESET).policy.signals.prometheus.url
    if signals.source != "prometheus" or not signals.resources or signals.prometheus.namespace is None:
        return False
    host = urlsplit(signals.prometheus.url).hostname or ""
    is_service = signals.prometheus.url == usual or host.endswith((".svc", ".svc.cluster.local"))
    return is_service and not find_service(installation.api, signals.prometheus, own_namespace=installation.namespace)


def _reads_no_kubelet(installation: InstallationReader) -> bool:
    return bool(installation.measuring) and all(
        RemarkCause.KUBELETS_UNREADABLE in map(cause_of, replica.remarks)
        and not replica.total("signal_nodes", state="fresh")
        for replica in installation.measuring
    )


def _some_pods(installation: InstallationReader, scheduler: str, limit: int) -> list[Raw]:
    query = {"fieldSelector": f"spec.schedulerName={scheduler}", "limit": str(limit)}
    found = installation.api.request("GET", "/api/v1/pods", query=query).body.get("items") or ()
    return [pod for pod in found if pod["spec"].get("schedulerName") == scheduler]


def _is_scheduler_named(installation: InstallationReader) -> bool:
    """A workload that has no pod now counts too: without the second scheduler, its next one would get no node."""
    return bool(_some_pods(installation, SECOND_SCHEDULER, 1)) or any(
        _scheduler_of(raw) == SECOND_SCHEDULER and not (kind is REPLICA_SET and _is_revision(raw))
        for kind in (DEPLOYMENT, STATEFUL_SET, DAEMON_SET, CRON_JOB, JOB, REPLICA_SET)
        for raw in list_raw(installation.api, kind.path()).items
    )


def _scheduler_of(workload: Raw) -> object:
    spec = workload["spec"].get("jobTemplate", workload)["spec"]
    return spec.get("template", {}).get("spec", {}).get("schedulerName")


def _is_revision(replica_set: Raw) -> bool:
    return any(owner["kind"] == DEPLOYMENT.name for owner in replica_set["metadata"].get("ownerReferences") or ())


def _awaits_call(installation: InstallationReader) -> bool:
    """Return whether the cluster's own scheduler should call the extender, and no replica has had a call."""
    if installation.containers_of(SCHEDULER) or not installation.containers_of(EXTENDER):
        return False
    replicas = installation.replicas
    return bool(replicas) and all(
        replica.samples and not replica.total("request_seconds_count") for replica in replicas
    )


def _has_placed_pods(installation: InstallationReader) -> bool:
    """Return whether a sample shows a pod that was scheduled while all replicas of the extender were Ready."""
    names = {replica.name for replica in installation.replicas}
    own = (decode_pod(raw) for raw in installation.pods if raw["metadata"]["name"] in names)
    since = max((pod.ready_since or math.inf for pod in own), default=math.inf) + _MARGIN
    pods = map(decode_pod, _some_pods(installation, installation.policy.scope.scheduler_names[0], _SAMPLED_PODS))
    placed = (pod for pod in pods if pod.owner and not pod.static)  # bare pods often name their node, as for debugging
    return any(since < (pod.bound_at or 0) < installation.clock.now() - _MARGIN for pod in placed)


def why_starting(reader: InstallationReader, status: Raw) -> str | None:
    """Return what a descheduler is doing that is blind only because it has just started, or None."""
    kind = cause_kind(status)
    if not is_starting(status.get("state"), kind, builds_history=lambda: reader.runs_as_loop):
        return None
    if kind is CauseKind.NO_HISTORY:
        return f"is still collecting samples for moves by load; {status.get('cause', '').removeprefix(f'{kind}: ')}"
    return "has just started and is still listing the cluster"
