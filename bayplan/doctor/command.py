"""The `bayplan doctor` command and the order of its checks."""

import json
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Final

import click

from bayplan.autoscalers import karpenter_versions
from bayplan.cluster.access import cluster_connection
from bayplan.cluster.schedulers import find_schedulers
from bayplan.doctor.consolidation import autoscalers, closed_nodes, daemon_sets
from bayplan.doctor.impact import describe_impact
from bayplan.doctor.moves import devices, rules, surge
from bayplan.doctor.outages import find_outages
from bayplan.doctor.permissions import admission_policies, kubelets, reach, rights
from bayplan.doctor.result import DoctorResult
from bayplan.doctor.scheduling import enrolment, other_schedulers, pods, sampling, scheduler, scheduler_rules
from bayplan.doctor.services import state, workloads
from bayplan.doctor.setup import crds, installed, sizes, versions
from bayplan.doctor.signals import objectives, probes
from bayplan.doctor.signals.query_load import QueryLoad
from bayplan.doctor.webhooks import callers, drain_probe, drains, other_admission, steered_pods, steering
from bayplan.findings import CannotCheckError, Finding, unchecked
from bayplan.installation.idle import find_idle, next_steps
from bayplan.installation.reader import DESCHEDULER, EXTENDER, PAGE, SCHEDULER, STEERING, WEBHOOK, InstallationReader
from bayplan.options import checked_prometheus_url, examples, kubeconfig_option, namespace_option, wide_output_option
from bayplan.powers import describe_lists, lists_of
from bayplan.terminal import echo, echo_document
from policies.values.cluster import PODS
from sources.kube.api import ApiError, Forbidden
from sources.kube.extender_proxy import get_page

type Step = Callable[[InstallationReader], Iterator[Finding]]

_OF_THE_WEBHOOK: Final = (
    partial(state.check_tasks, service=STEERING),
    partial(state.check_tasks, service=PAGE),
    steering.check_replicas,
    steering.check_admission_policies,
    steering.check_calls,
    partial(callers.check_callers, service=STEERING),
    other_admission.check_order,
    other_admission.check_refusals,
    steered_pods.check_scope,
    steered_pods.check_second_scheduler,
    steered_pods.check_landings,
    karpenter_versions.check_for_steering,
)
_NOT_WITH_THE_WEBHOOK: Final = (pods.check_scheduler_names, pods.check_reservations, pods.check_bypassed)

# Causes come before their effects: a missing right stops a service, a wrong clock makes samples look old, and
# almost any fault makes the CronJob fail. A step that lacks an input does not stop the others.
CHECKS: Final[Mapping[str, tuple[Step, ...]]] = {
    "installation": (
        installed.check_installed,
        installed.check_overlay,
        versions.check_cluster_version,
        versions.check_scheduler_version,
    ),
    "crds": (crds.check_crds,),
    "policy": (installed.check_policy,),
    "rights": (
        *(
            partial(rights.check_rights, service=name)
            for name in (SCHEDULER, EXTENDER, DESCHEDULER, WEBHOOK, STEERING, PAGE)
        ),
        kubelets.check_tokens,
        admission_policies.check_admission_policies,
    ),
    "size": (sizes.check_sizes,),
    "steering": (steering.check_policy, *_OF_THE_WEBHOOK, steered_pods.check_gates),
    "extender": (
        partial(state.check_tasks, service=EXTENDER),
        workloads.check_extender,
        workloads.check_extender_policy,
    ),
    "scheduler": (
        scheduler.check_entries,
        scheduler.check_calls,
        sampling.check_sampling,
        sampling.check_admission_policy,
        scheduler_rules.check_profiles,
        other_schedulers.check_race,
    ),
    "latency": (scheduler.check_timeout,),
    "clocks": (probes.check_prometheus_clock, probes.check_node_clocks),
    "signals": (probes.check_signals,),
    "objectives": (objectives.check_objectives,),
    "scope": (
        enrolment.check_enrolment,
        other_schedulers.check_chosen_at_admission,
        pods.check_scheduler_names,
        pods.check_placed,
        pods.check_reservations,
        pods.check_bypassed,
    ),
    "eviction": (
        state.check_pause,
        reach.check_reach,
        reach.check_nominations,
        surge.check_component,
        surge.check_rollouts,
        surge.check_admission,
        surge.check_detached,
        admission_policies.check_keepers,
        closed_nodes.check_component,
        closed_nodes.check_nodes,
        autoscalers.check_cluster_autoscaler,
        autoscalers.check_karpenter,
        closed_nodes.check_packing,
        closed_nodes.check_local_data,
        daemon_sets.check_tolerations,
        closed_nodes.check_other_descheduler,
        pods.check_evictable,
        rules.check_rule_scopes,
        devices.check_devices,
    ),
    "descheduler": (
        partial(state.check_tasks, service=DESCHEDULER),
        workloads.check_descheduler,
        workloads.check_last_run,
        state.check_state,
    ),
    "drains": (
        partial(state.check_tasks, service=WEBHOOK),
        drains.check_component,
        drains.check_admission_policies,
        drain_probe.check_calls,
        partial(callers.check_callers, service=WEBHOOK),
        karpenter_versions.check_for_drains,
        drains.check_holds,
    ),
}

_OF_THE_EXTENDER: Final = frozenset({"extender", "scheduler", "latency"})
_OF_LOAD: Final = frozenset({"signals", "scope"})


def diagnose(installation: InstallationReader, *, skip: Collection[str] = ()) -> DoctorResult:
    """Run the checks and collect their findings."""
    if installation.is_standalone:
        skip = {*skip, *_OF_THE_EXTENDER, *_OF_LOAD}
    elif installation.steers_by_webhook:
        skip = {*skip, *_OF_THE_EXTENDER}
    idle: Collection[Step] = _NOT_WITH_THE_WEBHOOK if installation.steers_by_webhook else _OF_THE_WEBHOOK

    def run_check(steps: Iterable[Step]) -> tuple[Finding, ...]:
        findings = (finding for step in steps if step not in idle for finding in _run(step, installation))
        return tuple(dict.fromkeys(findings))

    checks = {name: None if name in skip else run_check(steps) for name, steps in CHECKS.items()}
    own_pods = _if_readable(lambda: {pod["metadata"]["name"] for pod in installation.pods})
    return DoctorResult(checks, own_pods=own_pods or (), applying=installation.applying)


def _with_outages(installation: InstallationReader, result: DoctorResult) -> DoctorResult:
    """Add the outages that explain a result's findings, and what still works."""
    result = replace(result, outages=find_outages(installation, result))
    return replace(result, impact=describe_impact(installation, result))


def _if_readable[Value](read: Callable[[], Value]) -> Value | None:
    try:
        return read()
    except CannotCheckError, ApiError:  # the checks report these
        return None


def _run(step: Step, installation: InstallationReader) -> Iterator[Finding]:
    try:
        yield from step(installation)
    except CannotCheckError as problem:
        yield problem.finding
    except Forbidden as problem:
        yield unchecked(str(problem), "run as a user who has this permission")
    except ApiError as problem:
        yield unchecked(str(problem), "try again when the API server is healthy: kubectl get --raw '/readyz?verbose'")


@click.command(epilog=examples("bayplan doctor", "bayplan doctor --scheduler-config scheduler.yaml --skip clocks"))
@click.option(
    "--scheduler-config",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="KubeSchedulerConfiguration file to check. Needed if the cluster's own kube-scheduler calls the extender.",
)
@click.option("--prometheus-url", metavar="URL", help="Query this URL instead of signals.prometheus.url.")
@click.option(
    "--skip",
    type=click.Choice(list(CHECKS)),
    metavar="CHECK",
    multiple=True,
    help="Skip one of the checks above. May be repeated.",
)
@kubeconfig_option
@namespace_option
@wide_output_option
def doctor(
    *,
    scheduler_config: Path | None,
    prometheus_url: str | None,
    skip: tuple[str, ...],
    kubeconfig: Path | None,
    namespace: str,
    output: str,
) -> None:
    """Diagnose an installation and suggest fixes.

    The command changes nothing. Run the same version of `bayplan` as in the cluster, and fix the findings from the top.
    `-o wide` adds notes and lesser findings.

    \b
    installation  missing or duplicate services, unsupported versions
    crds          CRDs that are missing or from another release
    policy        what `bayplan policy check` finds
    rights        missing permissions and admission policies
    size          requests and limits that are too small for the cluster
    steering      new pods that do not reach their chosen node
    extender      replicas that are down or have another policy
    scheduler     mistakes in kube-scheduler's configuration
    latency       an httpTimeout below the extender's response time
    clocks        Prometheus or nodes over 10 s off the API server's time
    signals       metrics that are missing or stale
    objectives    objectives that are invalid, ignored or not measured
    scope         pods whose scheduler does not call the extender
    eviction      a pause, or settings and tools that block every move
    descheduler   runs that fail or are overdue
    drains        a webhook that evictions do not reach

    The exit code is 9 if there is an error. It is 10 if a check could not run, usually for lack of a permission.
    """  # noqa: D301  # \b keeps click from rewrapping
    url = None if prometheus_url is None else checked_prometheus_url(prometheus_url)
    with cluster_connection(kubeconfig) as api:
        installation = InstallationReader(
            api, namespace, get_page=partial(get_page, api), scheduler_config=scheduler_config, prometheus_url=url
        )
        # Asked first, so that an unreachable cluster is one error, not one for each check.
        installation.server_version = str(installation.api.request("GET", "/version").body.get("gitVersion", ""))
        diagnosis = diagnose(installation, skip=skip)
        schedulers = _if_readable(lambda: find_schedulers(installation.cluster(PODS)))
        load = None if "signals" in skip else QueryLoad.of(installation)
        idle = find_idle(installation)
        lists = _if_readable(lambda: lists_of(installation.policy))
        steps = [] if idle else [step.text for step in next_steps(installation)]
        diagnosis = _with_outages(installation, replace(diagnosis, schedulers=schedulers))
        # A pause is only a note, but is shown by default since it stops every move.
        pause = _if_readable(lambda: [finding.seen for finding in state.check_pause(installation)]) or []
    if output == "json":
        more = {"prometheus": load.as_json() if load else None, "idle": idle, "lists": lists, "next": steps}
        echo_document(json.dumps(diagnosis.as_json() | more, indent=2))
    else:
        verb = "is set to act" if diagnosis.outages else "acts"  # while a part is down, it may not act at all
        acts = [f"Bayplan {verb} {describe_lists(lists)}"] if lists else []
        why_idle = idle["message"] if idle else ""
        if output == "wide":
            lines = diagnosis.lines([*acts, *steps, *(load.lines() if load else ())], idle=why_idle)
        else:
            lines = diagnosis.short_lines([*pause, *acts, *steps, *(load.short_lines() if load else ())], idle=why_idle)
        echo(*"\n".join(lines).split("\n"))  # a finding's further lines are indented
    raise click.exceptions.Exit(diagnosis.exit_code)
