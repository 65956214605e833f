"""Checks the steering webhook against the cluster's other admission steps. It creates pods only in dry runs."""

from collections.abc import Iterator, Sequence
from typing import Final

from bayplan.doctor.webhooks.failed_calls import read_namespaces
from bayplan.doctor.webhooks.steering import CONFIGURATIONS, is_called_for_pods, served_namespaces
from bayplan.findings import Finding, note, warning
from bayplan.installation.reader import InstallationReader, Raw
from policies.values.enrolment import ENROLL
from policies.values.formatting import first_and_count
from policies.values.pods import Pod, live_pods
from policies.values.steering import CONFIGURATION, MOVED_BECAUSE, REPLACES, STEERED_TO, Preference
from policies.values.workload_kinds import traits_of
from sources.kube.api import Conflict, Forbidden, ServerError, StatusError, TooManyRequests, may
from sources.kube.listing import list_raw
from sources.kube.preferred_terms import steered_fields, without_preference

_NO_RIGHT: Final = "you may not"
_MOST_SAMPLES: Final = 3  # workloads of a namespace that are tried until admission accepts one
_SET_LATER: Final = frozenset({"nodeName", "ephemeralContainers", "priority", "preemptionPolicy", "overhead"})
_RESTRICTED: Final = {
    "runAsNonRoot": True,
    "allowPrivilegeEscalation": False,
    "capabilities": {"drop": ["ALL"]},
    "seccompProfile": {"type": "RuntimeDefault"},
}
_MADE_UP: Final[Raw] = {
    "metadata": {},
    "spec": {"containers": [{"name": "probe", "image": "bayplan-probe:0", "securityContext": _RESTRICTED}]},
}


def check_order(installation: InstallationReader) -> Iterator[Finding]:
    """Report what keeps the steering webhook from being the last to change a pod."""
    try:
        listed = list_raw(installation.api, CONFIGURATIONS).items
    except Forbidden as refusal:  # the other checks need only `get`
        yield note(
            f"whether the steering webhook is called last was not tested: {refusal}",
            "run as a user who may list MutatingWebhookConfigurations",
        )
        return
    names = sorted(raw["metadata"]["name"] for raw in listed if any(map(is_called_for_pods, raw.get("webhooks") or ())))
    if CONFIGURATION not in names:
        return
    if later := [name for name in names if name > CONFIGURATION]:
        yield note(
            f"{first_and_count(later)} may change pods after the steering webhook",
            f"if it sets affinity, give its configuration a name that sorts before {CONFIGURATION}",
        )


def check_refusals(installation: InstallationReader) -> Iterator[Finding]:
    """Report the namespaces that admit a pod, but not with what the webhook would add."""
    pods: dict[str, list[Pod]] = {name: [] for name in served_namespaces(installation, read_namespaces(installation))}
    for pod in live_pods(installation.cluster().pods.values()):
        if (
            pod.namespace in pods
            and pod.owner
            and not traits_of(pod.owner).per_node
            and pod.labels.get(ENROLL) != "false"
        ):
            pods[pod.namespace].append(pod)
    untested: dict[str, str] = {}
    for namespace, its in pods.items():
        plain = _admit_sample(installation, namespace, its)
        if isinstance(plain, str):
            if its:
                untested[namespace] = plain
        elif isinstance(refusal := _admit(installation, namespace, _steered(installation, plain)), str):
            yield warning(
                f"admission in {namespace} rejects what the webhook adds to a pod, "
                f"so replacements there may go to any node: {refusal}",
                "let that policy admit what the webhook adds (docs/setup/layouts.md#the-webhook)",
            )
    if untested:
        why = untested[min(untested)]
        yield note(
            f"whether {first_and_count([*untested])} admits what the webhook adds was not tested: {why}",
            "run as a user who may get and create pods there; the test is a dry run"
            if why.startswith(_NO_RIGHT)
            else "admission refuses the test's pod even unchanged; run again if that changes, as when a quota has room",
        )


def _admit_sample(installation: InstallationReader, namespace: str, pods: Sequence[Pod]) -> Raw | str:
    """Return a pod as the webhook would get it, or why none is admitted. A real one meets the namespace's policies."""
    for verb in ("create", "get"):
        if may(installation.api, namespace=namespace, verb=verb, group="", resource="pods") is False:
            return f"{_NO_RIGHT} {verb} pods"
    for pod in [*{pod.owner: pod for pod in pods}.values()][:_MOST_SAMPLES]:
        raw = installation.find(f"/api/v1/namespaces/{namespace}/pods/{pod.name}")
        if raw is not None and not isinstance(admitted := _admit(installation, namespace, _as_new(raw)), str):
            return admitted
    return _admit(installation, namespace, _as_new(_MADE_UP))


def _admit(installation: InstallationReader, namespace: str, pod: Raw) -> Raw | str:
    """Return a pod with the affinity that a dry run gives it, or the refusal."""
    path = f"/api/v1/namespaces/{namespace}/pods"
    try:
        admitted = installation.api.request("POST", path, query={"dryRun": "All"}, body=pod).body
    except Conflict, ServerError, TooManyRequests:  # these say nothing about the pod
        raise
    except StatusError as refusal:
        return str(refusal)
    return {**pod, "spec": {**pod["spec"], "affinity": admitted["spec"].get("affinity")}}


def _as_new(raw: Raw) -> Raw:
    spec = {key: value for key, value in without_preference(raw["spec"]).items() if key not in _SET_LATER}
    annotations = dict(raw["metadata"].get("annotations") or {})
    for key in (STEERED_TO, REPLACES, MOVED_BECAUSE):
        annotations.pop(key, None)
    metadata = {
        "generateName": "bayplan-probe-",
        "labels": raw["metadata"].get("labels") or {},
        "annotations": annotations,
        # Blocking an owner's deletion may need a further right.
        "ownerReferences": [
            owner | {"blockOwnerDeletion": False} for owner in raw["metadata"].get("ownerReferences", ())
        ],
    }
    return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec}


def _steered(installation: InstallationReader, pod: Raw) -> Raw:
    node = next(iter(installation.cluster().nodes), "node")
    steering = installation.policy.steering
    avoided = node if steering.avoid_source else None
    preference = Preference(node=node, avoided=avoided, gated=steering.gates, replaces="probe", cause="a dry run")
    return {**pod, **{part: {**pod[part], **fields} for part, fields in steered_fields(pod, preference).items()}}
