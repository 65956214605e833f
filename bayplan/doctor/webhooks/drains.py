"""Checks drains: that the policy and the component agree, the admission policies, and that holds end."""

from collections.abc import Iterator
from contextlib import suppress
from typing import Final

from bayplan.doctor.services import workloads
from bayplan.findings import Finding, error, warning
from bayplan.helm import write_value
from bayplan.installation.permissions import why_unrestricted
from bayplan.installation.reader import DESCHEDULER, REAPPLY, RUN_AS_LOOP, WEBHOOK, InstallationReader
from policies.drains.deadlines import deadline_of
from policies.values.drains import HOLDS, HoldPhase
from policies.values.formatting import first_and_count
from sources.kube.api import Forbidden, NotFound
from sources.kube.custom_resources import API_VERSION
from sources.kube.holds import decode_hold
from sources.kube.surge.admission_policy import ADMISSION_POLICY, ADMISSION_POLICY_PATH, is_extended

CONFIGURATION_PATH: Final = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/bayplan-drains"
INSTALL: Final = write_value("drains.enabled", "true")
_DO_WITHOUT: Final = f"to do without, {write_value('drains.enabled', 'false')}"
NO_REPLICA: Final = "the webhook has no replica"
_NO_ADMISSION_POLICY: Final = f"the admission policy {ADMISSION_POLICY} is missing, or is not this release's"
_GRACE_SECONDS: Final = 60.0  # for a change of leader


def why_not_held(installation: InstallationReader) -> str | None:
    """Return what keeps drains from being held while the policy enforces, or None."""
    if not installation.policy.drains.enabled:
        return "drains.enabled is false"
    if not installation.webhooks or not installation.find(CONFIGURATION_PATH):
        return "the webhook is not installed"
    if not any(webhook.workload["spec"].get("replicas", 1) for webhook in installation.webhooks):
        return NO_REPLICA
    return None if is_extended(installation.find(ADMISSION_POLICY_PATH)) else _NO_ADMISSION_POLICY


def check_component(installation: InstallationReader) -> Iterator[Finding]:
    """Report a policy without the component, or the reverse, and replicas that do not run."""
    if not installation.policy.drains.enabled:
        with suppress(Forbidden):  # who does not use drains needs no right for this
            if installation.webhooks or installation.find(CONFIGURATION_PATH):
                yield warning(
                    "the component drains is installed, but the policy's drains.enabled is false: it protects nothing",
                    f"{write_value('policy.drains.enabled', 'true')}; {_DO_WITHOUT}\n"
                    "if the webhook then stays: kubectl delete validatingwebhookconfiguration bayplan-drains",
                )
    elif installation.makes_single_runs:
        if installation.webhooks:
            yield error(
                "the webhook for drains is installed, but a CronJob starts no replacements: evictions wait for nothing",
                f"{RUN_AS_LOOP}; {_DO_WITHOUT}",
            )
    elif not installation.webhooks:
        yield error(
            f"drains.enabled is true, but no workload in {installation.namespace} runs the {WEBHOOK}",
            f"{INSTALL}; {_DO_WITHOUT}",
        )
    for container in installation.webhooks:
        yield from workloads.check_pods(installation, container)


def check_admission_policies(installation: InstallationReader) -> Iterator[Finding]:
    """Report an outdated admission policy for surges, and a webhook that may rewrite its configuration."""
    if installation.serves_drains and not is_extended(installation.find(ADMISSION_POLICY_PATH)):
        finding = error if installation.policy.acts else warning
        yield finding(f"no replacement can start for a drain: {_NO_ADMISSION_POLICY}", REAPPLY)
    for account in (webhook.account for webhook in installation.webhooks):
        why = why_unrestricted(installation, account, admission_policy="bayplan-webhook-certificates")
        if why:
            yield error(f"{account} may change any field of its webhook configuration: {why}", REAPPLY)


def check_holds(installation: InstallationReader) -> Iterator[Finding]:
    """Report holds that wait beyond their deadline, and undos that do not end."""
    if not installation.serves_drains:
        return
    try:
        holds = [decode_hold(raw) for raw in installation.items(API_VERSION, HOLDS)]
    except NotFound:  # the check `crds` reports it
        return
    latest = installation.clock.now() - _GRACE_SECONDS
    settings = installation.policy.drains
    waiting = (hold for hold in holds if hold.phase in {HoldPhase.WAITING, HoldPhase.SURGING})
    if overdue := sorted(str(hold) for hold in waiting if deadline_of(hold, settings) < latest):
        yield error(
            f"EvictionHolds are past their deadline, so no descheduler advances them: {first_and_count(overdue)}",
            f"{installation.kubectl} logs -l app.kubernetes.io/component=descheduler",
        ).explained_by(DESCHEDULER)
    if stuck := sorted(str(hold) for hold in holds if hold.phase is HoldPhase.GIVING_BACK and hold.changed_at < latest):
        yield warning(
            f"pods have waited for over a minute to return to their ReplicaSet: {first_and_count(stuck)}",
            "run `bayplan give-back`, which returns them or says what they wait for",
        )
