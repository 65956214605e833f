"""Proves by a dry run that the API server calls the webhook for drains."""

from collections.abc import Iterator
from time import monotonic
from typing import Final

from bayplan.doctor.webhooks.drains import CONFIGURATION_PATH, INSTALL
from bayplan.doctor.webhooks.failed_calls import infer_cause, read_namespaces
from bayplan.findings import CannotCheckError, Finding, error, note, warning
from bayplan.helm import VALUES_FILE
from bayplan.installation.reader import FOLLOW_POLICY, REAPPLY, WEBHOOK, InstallationReader, Raw
from policies.scope import protected_namespaces
from policies.values.drains import PROBE_POD
from policies.values.formatting import first_and_count
from policies.values.messages import IdleCause, cause_of, decode_message
from sources.kube.api import NotFound, StatusError, may_evict
from sources.kube.decode.fields import label_selector

_NAME: Final = "evictions.bayplan.dev"
_NAMESPACES_TRIED: Final = 20  # arbitrary; each costs a request


def check_calls(installation: InstallationReader) -> Iterator[Finding]:
    """Compare the webhook's namespaces with the policy's, and send the probe in one of them."""
    if not installation.serves_drains:
        return
    entries = (installation.find(CONFIGURATION_PATH) or {}).get("webhooks") or ()
    entry = next((entry for entry in entries if entry["name"] == _NAME), None)
    if entry is None:
        yield error(f"the ValidatingWebhookConfiguration bayplan-drains is missing, or has no {_NAME}", INSTALL)
        return
    if entry.get("failurePolicy") != "Ignore":
        yield error(f"{_NAME} blocks every drain while it is down: its failurePolicy is not Ignore", REAPPLY)

    labels = read_namespaces(installation)
    protected = protected_namespaces(installation.policy, installation.namespace)
    policy = installation.policy
    selector = label_selector(entry.get("namespaceSelector") or {})
    wanted = policy.drains.namespace_selector.compiled()
    selected = {name for name, its in labels.items() if selector is not None and selector.matches(its)}
    named = (labels.keys() & {*policy.drains.enforce}) - {installation.namespace}
    covered = named | ({*filter(policy.scope.namespaces.cover, labels)} - protected)
    served = {name for name in covered if wanted.matches(labels[name])}
    if unmatched := sorted(named - served):
        yield warning(
            f"drains.enforce names namespaces that drains.namespaceSelector leaves out: {first_and_count(unmatched)}",
            f"label them to match, or widen `policy.drains.namespaceSelector` in {VALUES_FILE}",
        )
    if needless := sorted((selected & protected) - named):
        yield warning(f"the webhook is asked about protected namespaces: {first_and_count(needless)}", FOLLOW_POLICY)
    if missed := sorted(served - selected):
        yield error(
            f"the webhook's namespaceSelector leaves out served namespaces: {first_and_count(missed)}", FOLLOW_POLICY
        )
    if not served:
        yield warning(
            "drains serve no namespace",
            f"label one to match drains.namespaceSelector, or widen `policy.scope.namespaces` in {VALUES_FILE}",
        )
    if both := sorted(served & selected, key=lambda name: (name in protected, name)):
        yield from _check_probe(installation, entry, both)


def _check_probe(installation: InstallationReader, entry: Raw, namespaces: list[str]) -> Iterator[Finding]:
    allowed = (name for name in namespaces[:_NAMESPACES_TRIED] if may_evict(installation.api, name) is not False)
    if (namespace := next(allowed, None)) is None:
        yield note(
            "whether the API server calls the webhook was not tested, since you may not evict pods",
            f"run as a user who may create pods/eviction in {namespaces[0]}; the test is a dry run",
        )
        return
    started = monotonic()
    state = _send_probe(installation, namespace)
    if state is None:
        late = monotonic() - started >= entry["timeoutSeconds"]
        cause, fix = infer_cause(installation, installation.webhooks[0], entry, values="drains", timed_out=late)
        yield error(
            f"a dry run in {namespace} did not reach the webhook, so no eviction is delayed: {cause}", fix
        ).explained_by(WEBHOOK)
    elif cause_of(state) is IdleCause.BLIND:
        logs = f"{installation.kubectl} logs {installation.webhooks[0]}"
        yield error(f"the webhook answers, but lets every eviction pass: {state}", logs)
    elif cause_of(state) is not IdleCause.NOT_IDLE:
        yield note(
            f"the webhook answers, but lets every eviction pass: {state}",
            "no action needed, if that is what you want; a policy change can take two minutes to reach the pods",
        )


def _send_probe(installation: InstallationReader, namespace: str) -> str | None:
    """Return the state of the replica that answered, or None if none did."""
    path = f"/api/v1/namespaces/{namespace}/pods/{PROBE_POD}/eviction"
    body = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": PROBE_POD, "namespace": namespace}}
    try:
        installation.api.request("POST", path, query={"dryRun": "All"}, body=body)
    except NotFound:
        return None
    except StatusError as refusal:
        if ours := next((cause for cause in refusal.causes if cause.reason in {*IdleCause}), None):
            return decode_message(ours.message, ours.reason, IdleCause)
        raise CannotCheckError(
            f"something else refused the dry run of an eviction in {namespace}: {refusal}",
            f"try again; if another admission rule is named, exempt the pod name {PROBE_POD} from it",
        ) from refusal
    return None
