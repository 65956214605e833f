"""Checks that the extender and the descheduler are running and use the installed policy."""

import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import Final

from bayplan.doctor.signals.probes import about_signals, written_at
from bayplan.exits import Exit
from bayplan.findings import OWN_FAULT, CannotCheckError, Finding, error, note, unchecked, warning
from bayplan.installation.reader import (
    DESCHEDULER,
    EXTENDER,
    NEW_POLICY,
    PAGE,
    POLICY,
    PROMETHEUS,
    STEERING,
    WEBHOOK,
    InstallationReader,
    InstalledContainer,
    Raw,
)
from bayplan.installation.replicas import ReplicaStatus
from policies.model.fields import duration_text, seconds
from sources.kube.api import ApiError
from sources.kube.decode.fields import unix_seconds

REPORTS: Final = "deschedulerreports"
_STARTS_WITHIN: Final = 60.0
_LEAST_OVERDUE: Final = 600.0
_MISSED_RUNS: Final = 3
_DAY: Final = 86400.0
_STARTING: Final = frozenset({"ContainerCreating", "PodInitializing"})
_OURS: Final = frozenset({EXTENDER, DESCHEDULER, WEBHOOK, STEERING, PAGE})
_EXIT_CODES: Final[dict[int, str]] = {
    Exit.INTERNAL: "an unexpected error, probably a fault of Bayplan",
    Exit.USAGE: "wrong arguments, or no solver in the image",
    Exit.BAD_POLICY: "the policy is invalid",
    Exit.NO_LEASE: "another descheduler leads",
    Exit.UNREACHABLE: "the API server is unreachable, or a permission is missing",
    Exit.NO_SIGNALS: "Prometheus cannot be read",
}


def _condition(raw: Raw, kind: str, status: str = "True") -> Raw | None:
    conditions = raw.get("status", {}).get("conditions") or ()
    return next(
        (condition for condition in conditions if (condition["type"], condition["status"]) == (kind, status)), None
    )


def is_ready(pod: Raw) -> bool:
    return _condition(pod, "Ready") is not None


def _age(installation: InstallationReader, raw: Raw) -> float:
    return installation.clock.now() - unix_seconds(raw["metadata"]["creationTimestamp"])


def _pod_troubles(pod: Raw) -> Iterator[str]:
    """Yield the reasons why a pod is not running, according to its status."""
    if unscheduled := _condition(pod, "PodScheduled", "False"):
        yield f"not scheduled: {unscheduled.get('message') or unscheduled.get('reason')}"
    for status in pod["status"].get("containerStatuses", ()):
        state = status.get("state", {})
        name = status["name"]
        if (waiting := state.get("waiting")) and waiting.get("reason") not in _STARTING:
            yield f"container {name} waits: {waiting.get('reason')} {waiting.get('message', '')}".rstrip()
        ended = state.get("terminated") or status.get("lastState", {}).get("terminated")
        if ended and ended["exitCode"] and not status.get("ready"):
            meaning = _EXIT_CODES.get(ended["exitCode"]) if name in _OURS else None
            yield f"container {name} exited with {ended['exitCode']} ({meaning or ended.get('reason', 'Error')})"


def _parts_blamed(pods: Iterable[Raw]) -> set[str]:
    """Return the parts that the exit codes of failed containers blame, or none if one failed for another reason."""
    parts = set()
    for status in (status for pod in pods for status in pod["status"].get("containerStatuses", ())):
        ended = status.get("state", {}).get("terminated") or status.get("lastState", {}).get("terminated")
        if status.get("ready") or not ended or not ended["exitCode"]:
            continue
        if status["name"] not in _OURS or ended["exitCode"] not in {Exit.BAD_POLICY, Exit.NO_SIGNALS}:
            return set()
        parts.add(POLICY if ended["exitCode"] == Exit.BAD_POLICY else PROMETHEUS)
    return parts


def _source(installation: InstallationReader) -> str:
    try:
        return installation.policy.signals.source
    except CannotCheckError:
        return "unknown"


def _on_lost_node(pod: Raw) -> bool:
    """Return whether a pod is not Ready because its node is lost.

    The node controller then clears Ready but leaves ContainersReady true, which a kubelet would not do.
    """
    marked = _condition(pod, "Ready", "False") and _condition(pod, "ContainersReady")
    return bool(marked) and not pod["spec"].get("readinessGates")


def check_pods(installation: InstallationReader, container: InstalledContainer) -> Iterator[Finding]:
    """Report a Deployment or DaemonSet that has no pods, and each pod that is not Ready."""
    pods = installation.pods_of(container)
    if container.workload["spec"].get("replicas") == 0:
        yield error(f"{container} is scaled to 0", f"{installation.kubectl} scale {container} --replicas=2")
    elif failure := _condition(container.workload, "ReplicaFailure"):
        yield error(
            f"{container} cannot create pods: {failure.get('message')}", f"{installation.kubectl} describe {container}"
        )
    elif not pods:
        yield error(
            f"{container} has no pods",
            f"check its node selector and events: {installation.kubectl} describe {container}",
        )
    for pod in pods:
        name = pod["metadata"]["name"]
        node = pod["spec"].get("nodeName")
        if _on_lost_node(pod):
            yield error(
                f"pod {name} is not Ready because its node {node} is not Ready", f"kubectl describe node {node}"
            )
        elif not is_ready(pod):
            yield error(
                "\n".join((f"pod {name} is {pod['status'].get('phase')} and not Ready", *_pod_troubles(pod))),
                f"{installation.kubectl} describe pod {name}\n{installation.kubectl} logs {name} --all-containers",
            ).explained_by(*_parts_blamed([pod]))


def check_extender(installation: InstallationReader) -> Iterator[Finding]:
    """Find replicas that do not run, do not answer or are not ready."""
    for container in installation.running(EXTENDER):
        yield from check_pods(installation, container)
        running = {pod["metadata"]["name"] for pod in installation.pods_of(container) if is_ready(pod)}
        if unknown := sorted(running - {replica.name for replica in installation.replicas}):
            yield unchecked(
                f"the admin port of {', '.join(unknown)} was not found",
                "name the container `extender` and the port `admin`, and keep the pods' default component label",
            )
    lost = {pod["metadata"]["name"] for pod in installation.pods if _on_lost_node(pod)}
    for replica in installation.replicas:
        if replica.is_own_fault:
            yield error(
                f"the extender in pod {replica.name} answers with an error: {replica.failure}",
                f"{OWN_FAULT}: {_logs(installation, replica)}\n"
                f"to restart it: {installation.kubectl} delete pod {replica.name}",
            )
        elif replica.failure and replica.name not in lost:
            yield _silent(installation, replica).explained_by(EXTENDER)
        if replica.remarks_failure:
            yield unchecked(
                f"{replica.name} reports problems, but they could not be read: {replica.remarks_failure}",
                f"run as a user with `get` and `create` on pods/portforward in {installation.namespace}",
            )
        if lacking := replica.readyz.get("lacking"):
            yield error(f"{replica.name} is not ready; unmet: {', '.join(lacking)}", _logs(installation, replica))


def _logs(installation: InstallationReader, replica: ReplicaStatus) -> str:
    return f"{installation.kubectl} logs {replica.name} --all-containers"


def _silent(installation: InstallationReader, replica: ReplicaStatus) -> Finding:
    """Diagnose a replica that does not respond. Its Lease shows whether it is dead or only unreachable."""
    leases = f"/apis/coordination.k8s.io/v1/namespaces/{installation.namespace}/leases"
    lease = installation.find(f"{leases}/bayplan-extender-{replica.name}")
    if lease is None or installation.clock.now() - written_at(lease) > lease["spec"]["leaseDurationSeconds"]:
        return error(
            f"{replica.name} does not answer and does not renew its Lease: {replica.failure}",
            f"{_logs(installation, replica)}\n{installation.kubectl} delete pod {replica.name}",
        )
    return unchecked(
        f"{replica.name} renews its Lease, but its policy and metrics could not be read: {replica.failure}",
        f"run as a user with `get` on pods/proxy, or `get` and `create` on pods/portforward, "
        f"in {installation.namespace}\n"
        "the API server must reach the pod's admin port or its kubelet",
    )


def check_extender_policy(installation: InstallationReader) -> Iterator[Finding]:
    """Report replicas that do not use the installed policy, and any problems that the replicas report."""
    answered = [replica for replica in installation.replicas if replica.readyz]
    hashes = {replica.name: replica.readyz.get("policyHash") for replica in answered}
    behind = [name for name, digest in hashes.items() if digest != installation.loaded.hash]
    if behind and installation.is_policy_new():
        yield NEW_POLICY
    elif behind:
        differ = len(set(hashes.values())) > 1
        head = "the extender's replicas run different policies" if differ else "the extender runs a different policy"
        lines = (f"{name} has {digest}" for name, digest in hashes.items())
        release = (
            ""
            if differ
            else "\nif this persists, use the installed release of `bayplan`: the policy hash includes defaults"
        )
        yield error(
            "\n".join((f"{head}; {installation.policy_file} has {installation.loaded.hash}", *lines)),
            f"{installation.kubectl} delete pod {' '.join(behind)}{release}",
        )
    remarks = {text: replica for replica in answered for text in replica.remarks if not about_signals(text)}
    yield from (
        warning(f"{replica.name} reports: {text}", _logs(installation, replica)) for text, replica in remarks.items()
    )


def check_descheduler(installation: InstallationReader) -> Iterator[Finding]:
    """Report a descheduler that is not running: its CronJob is suspended or failing, or its pods are down."""
    for container in installation.running(DESCHEDULER):
        yield from check_workload(installation, container)


def check_workload(installation: InstallationReader, container: InstalledContainer) -> Iterator[Finding]:
    """Report why a CronJob, Deployment or DaemonSet does not run."""
    return (_check_cron_job if container.kind == "cronjob" else check_pods)(installation, container)


def _owned_by(raw: Raw, owner: Raw) -> bool:
    return any(reference["uid"] == owner["metadata"]["uid"] for reference in raw["metadata"].get("ownerReferences", ()))


def _found_lease_held(pod: Raw) -> bool:
    states = (status.get("state", {}) for status in pod["status"].get("containerStatuses", ()))
    return any(state.get("terminated", {}).get("exitCode") == Exit.NO_LEASE for state in states)


def _ran_at_start_of(other: Raw, job: Raw) -> bool:
    start = job["metadata"]["creationTimestamp"]
    status = other.get("status", {})
    unfinished = status.get("active") or status.get("completionTime", "") >= start
    return bool(other["metadata"]["creationTimestamp"] < start and unfinished)


def _check_cron_job(installation: InstallationReader, container: InstalledContainer) -> Iterator[Finding]:
    if container.workload["spec"].get("suspend"):
        resume = '{"spec":{"suspend":false}}'
        yield error(f"{container} is suspended", f"{installation.kubectl} patch {container} -p '{resume}'")
    jobs = [job for job in installation.items("batch/v1", "jobs") if _owned_by(job, container.workload)]
    for job in sorted(jobs, key=lambda job: job["metadata"]["creationTimestamp"], reverse=True):
        if _condition(job, "Complete"):
            return
        name = job["metadata"]["name"]
        pods = [pod for pod in installation.pods if _owned_by(pod, job)]
        if any(map(_found_lease_held, pods)) and any(_ran_at_start_of(other, job) for other in jobs):
            continue  # it yielded to a long run, such as one with a plan
        troubles = [text for pod in pods for text in _pod_troubles(pod)]
        if failed := _condition(job, "Failed"):
            troubles.append(f"{failed.get('reason')}: {failed.get('message')}")
        elif _age(installation, job) > _STARTS_WITHIN and all(pod["status"].get("phase") == "Pending" for pod in pods):
            troubles.append(f"no pod has started after {duration_text(round(_age(installation, job)))}")
        if troubles:
            yield error(
                "\n".join((f"{container} fails in job/{name}:", *troubles)),
                f"{installation.kubectl} logs job/{name}\n{installation.kubectl} describe job/{name}",
            ).explained_by(*_parts_blamed(pods))
            return


def longest_gap(schedule: str) -> float:
    """Return an upper bound on the seconds between two runs of a cron schedule."""
    minute, *others = {"@hourly": "0 * * * *", "@daily": "0 0 * * *"}.get(schedule, schedule).split()
    restricted = [field not in {"*", "?"} for field in others] or [True] * 4
    gaps = [gap for gap, given in zip((_DAY, 62 * _DAY, 366 * _DAY, 7 * _DAY), restricted, strict=False) if given]
    every = re.fullmatch(r"\*(?:/(\d+))?", minute)
    return max(gaps, default=60.0 * int(every[1] or 1) if every else 3600.0)


def _period(installation: InstallationReader, container: InstalledContainer) -> float:
    if container.kind == "cronjob":
        return longest_gap(container.workload["spec"]["schedule"])
    try:
        return seconds(container.option("--interval"))
    except ValueError:
        return installation.policy.signals.step


def _most_frequent(installation: InstallationReader) -> InstalledContainer:
    return min(installation.running(DESCHEDULER), key=lambda container: _period(installation, container))


def _overdue_after(installation: InstallationReader) -> float:
    return max(_LEAST_OVERDUE, _MISSED_RUNS * _period(installation, _most_frequent(installation)))


def is_run_overdue(installation: InstallationReader) -> bool:
    """Return whether the descheduler has reported a run, but too long ago."""
    run = installation.last_run
    return bool(run) and installation.clock.now() - unix_seconds(run["at"]) > _overdue_after(installation)


def _part_read_by(installation: InstallationReader, step: str) -> str:
    """Return what a failed step of a run could not read: the source of metrics, or a resource."""
    if step.startswith("signal/slo/"):
        return PROMETHEUS
    if step == "signals" or step.startswith("signal/"):
        return _source(installation)
    return step.removeprefix("list/")


def _why_no_report(installation: InstallationReader) -> str:
    """Return the part to blame if there is no report: its CRD if that is known to be missing, or else its writer."""
    with suppress(ApiError):
        if installation.find(f"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/{REPORTS}.bayplan.dev") is None:
            return REPORTS
    return DESCHEDULER


def check_last_run(installation: InstallationReader) -> Iterator[Finding]:
    """Report a descheduler run that is missing or overdue, used a different policy, or had unreadable inputs."""
    container = _most_frequent(installation)
    overdue = _overdue_after(installation)
    logs = f"{installation.kubectl} logs -l app.kubernetes.io/component=descheduler --tail=50"
    look = f"{installation.kubectl} describe {container}\n{logs}"
    run = installation.last_run
    if not run:
        if _age(installation, container.workload) > overdue:
            yield error("the descheduler has never reported a run", look).explained_by(_why_no_report(installation))
        else:
            yield note("the descheduler has not reported a run yet", "wait for its first run")
        return
    if (age := installation.clock.now() - unix_seconds(run["at"])) > overdue:
        yield error(f"the descheduler's last run was {duration_text(round(age))} ago", look).explained_by(DESCHEDULER)
    if troubles := [f"{step}: {text}" for step, text in run.get("troubles", {}).items()]:
        unread = (_part_read_by(installation, step) for step in run["troubles"])
        yield warning("\n".join(("the descheduler's last run reported:", *troubles)), logs).explained_by(*unread)
    if installation.awaits_policy(run):
        yield NEW_POLICY
    elif run.get("policyHash") != installation.loaded.hash:
        yield warning(
            f"the descheduler's last run used policy {run.get('policyHash')}; "
            f"{installation.policy_file} has {installation.loaded.hash}",
            f"wait for its next run; if this persists: {logs}",
        ).explained_by(DESCHEDULER)
