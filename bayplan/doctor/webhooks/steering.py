"""Checks the steering webhook: that it suits the policy, runs, is restricted, and is called by the API server."""

from collections.abc import Iterable, Iterator
from time import monotonic
from typing import Final

from bayplan.doctor.services import workloads
from bayplan.doctor.webhooks.failed_calls import infer_cause, read_namespaces
from bayplan.findings import Finding, error, note, unchecked, warning
from bayplan.helm import write_value
from bayplan.installation.permissions import why_unrestricted
from bayplan.installation.reader import (
    EXTENDER,
    FOLLOW_POLICY,
    INSTALL_GATES,
    NEW_POLICY,
    PAGE,
    REAPPLY,
    SCHEDULER,
    STEERING,
    InstallationReader,
    Raw,
)
from policies.eviction.checks.cluster import find_lagging_replica
from policies.values.controls import Controls
from policies.values.formatting import first_and_count
from policies.values.steering import CONFIGURATION, PROBE_ANSWERED, PROBE_EVENT
from sources.kube.api import Forbidden
from sources.kube.decode.fields import label_selector
from sources.kube.enrolment import PROBED_NAMESPACES, labels_after_admission
from sources.kube.leases import STEERING_PREFIX, read_controls

_NAME: Final = "bayplan-steering"
_ENTRY: Final = "pods.bayplan.dev"
CONFIGURATIONS: Final = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"
_INSTALL: Final = write_value("layout", "webhook")


def check_policy(installation: InstallationReader) -> Iterator[Finding]:
    """Report a `steering.by` that names what is not installed, and the leftovers of the other layout."""
    wanted = installation.policy.steers_by_webhook
    if wanted and not installation.steers_by_webhook:
        yield error(
            "steering.by is webhook, but the extender is installed instead: no pod moves for load",
            f"{write_value('policy.steering.by', 'extender')}, or {_INSTALL}",
        )
    elif installation.steers_by_webhook and not wanted:
        yield error(
            "steering.by is extender, but the steering webhook is installed instead: no pod moves for load",
            write_value("policy.steering.by", "webhook"),
        )
    else:
        others = {EXTENDER, SCHEDULER} if wanted else {STEERING, PAGE}
        if left := sorted({str(container) for container in installation.containers_of(*others)}):
            yield warning(
                f"steering.by is {installation.policy.steering.by}, but another layout has left {', '.join(left)}",
                "see docs/setup/layouts.md#switch-to-another-layout",
            )


def check_replicas(installation: InstallationReader) -> Iterator[Finding]:
    """Report replicas that do not run, and heartbeats that do not serve the policy's schedulers."""
    for container in installation.running(STEERING, PAGE):
        yield from workloads.check_pods(installation, container)
    container = installation.running(STEERING)[0]
    names = installation.policy.scope.scheduler_names
    if not any(map(workloads.is_ready, installation.pods_of(container))):
        return
    controls = _read_heartbeats(installation)
    if controls.schedulers is None:
        yield unchecked(f"the webhook's heartbeats: {controls.unreadable}", "run as a user who may list leases")
    elif unserved := [name for name in names if name not in controls.schedulers]:
        seen = f"no replica of the steering webhook renews a Lease for {', '.join(unserved)}"
        behind = controls.schedulers and installation.is_policy_new()
        yield NEW_POLICY if behind else error(seen, f"{installation.kubectl} logs {container}")
    elif lag := find_lagging_replica(installation.policy, controls):
        fix = f"{installation.kubectl} rollout restart {container}"
        yield NEW_POLICY if installation.is_policy_new() else error(f"{lag}, so moves there and all plans wait", fix)


def _read_heartbeats(installation: InstallationReader) -> Controls:
    names = installation.policy.scope.scheduler_names
    now = installation.clock.now()
    return read_controls(installation.api, installation.namespace, schedulers=names, now=now, prefix=STEERING_PREFIX)


def check_admission_policies(installation: InstallationReader) -> Iterator[Finding]:
    """Report a right of the webhook that no admission policy narrows."""
    for container in installation.running(STEERING):
        for needed, admission_policy, what, fix in (
            (True, "leases", "its writes to Leases", REAPPLY),
            (True, "certificates", "its writes to its own configuration", REAPPLY),
            (installation.policy.steering.gates, "gates", "the writes to pods that gates need", INSTALL_GATES),
        ):
            if not needed:
                continue
            if why := why_unrestricted(installation, container.account, admission_policy=f"{_NAME}-{admission_policy}"):
                yield error(f"{container.account} has no admission policy that limits {what}: {why}", fix)


def check_calls(installation: InstallationReader) -> Iterator[Finding]:
    """Check the webhook's configuration against the listed namespaces, and send the probe in one of them."""
    entries = (installation.find(f"{CONFIGURATIONS}/{CONFIGURATION}") or {}).get("webhooks") or ()
    entry = next((entry for entry in entries if entry["name"] == _ENTRY), None)
    if entry is None:
        yield error(f"the MutatingWebhookConfiguration {CONFIGURATION} is missing, or has no {_ENTRY}", _INSTALL)
        return
    if entry.get("failurePolicy") != "Ignore":
        yield error(f"{_ENTRY} blocks new pods while it is down: its failurePolicy is not Ignore", REAPPLY)
    if not is_called_for_pods(entry):  # the probe is no pod
        yield error(f"{_ENTRY} is not called for pods: its rules leave them out", REAPPLY)

    labels = read_namespaces(installation)
    served = served_namespaces(installation, labels)
    selector = label_selector(entry.get("namespaceSelector") or {})
    selected = [name for name in served if selector is not None and selector.matches(labels[name])]
    if missed := sorted({*served} - {*selected}):
        yield error(
            f"the webhook's namespaceSelector leaves out listed namespaces: {first_and_count(missed)}",
            FOLLOW_POLICY,
        )
    if selected:
        yield from _check_probe(installation, entry, selected)
    elif not served:
        yield note(
            "no namespace is in enforce, so the webhook is neither used nor tested", "run this again once one is"
        )


def is_called_for_pods(entry: Raw) -> bool:
    return any({"pods", "*", "*/*"} & {*rule["resources"]} for rule in entry.get("rules") or ())


def served_namespaces(installation: InstallationReader, names: Iterable[str]) -> list[str]:
    """Return those of the namespaces in which replacements should be steered."""
    return sorted(name for name in names if installation.policy.acts_in(name) and name != installation.namespace)


def _check_probe(installation: InstallationReader, entry: Raw, namespaces: list[str]) -> Iterator[Finding]:
    if find_lagging_replica(installation.policy, _read_heartbeats(installation)):
        return  # it would not answer, and `check_replicas` says why
    refusal = ""
    patience = entry["timeoutSeconds"]
    for namespace in namespaces[:PROBED_NAMESPACES]:
        started = monotonic()
        try:
            labels = labels_after_admission(installation.api, namespace, PROBE_EVENT, timeout=2 * patience + 1)
        except Forbidden as problem:
            refusal = str(problem)
            continue
        if PROBE_ANSWERED not in labels:
            container = installation.running(STEERING)[0]
            late = monotonic() - started >= patience
            cause, fix = infer_cause(installation, container, entry, values="steering", timed_out=late)
            seen = f"a dry run in {namespace} did not reach the webhook, so it cannot send new pods to their nodes"
            yield error(f"{seen}: {cause}", fix).explained_by(STEERING)
        return
    yield note(
        f"whether the API server calls the webhook was not tested: {refusal}",
        f"run as a user who may create events in {namespaces[0]}; the test is a dry run",
    )
