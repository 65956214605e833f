"""Checks that the services exist once each, come from the chart, and have a valid policy."""

from collections.abc import Iterator

from bayplan.findings import Finding, error, note, warning
from bayplan.helm import VALUES_FILE
from bayplan.installation.reach import FROM_OVERLAY, is_from_overlay
from bayplan.installation.reader import (
    DESCHEDULER,
    EXTENDER,
    REAPPLY,
    RUN_AS_LOOP,
    STEERING,
    InstallationReader,
    title_of,
)
from policies.model.document import PolicyErrors
from policies.model.loading import load


def check_installed(installation: InstallationReader) -> Iterator[Finding]:
    """Report a service that is missing or installed more than once."""
    steers = STEERING if installation.steers_by_webhook else EXTENDER
    for service in (DESCHEDULER,) if installation.is_standalone else (steers, DESCHEDULER):
        names = [str(container) for container in installation.containers_of(service)]
        if not names:
            yield error(
                f"no workload in namespace {installation.namespace} runs the {title_of(service)}",
                f"pass Bayplan's namespace with --namespace, or {REAPPLY}",
            )
        elif len(names) > 1:
            yield warning(
                f"the {title_of(service)} is installed more than once: {', '.join(names)}",
                f"delete the leftovers of the previous installation: {installation.kubectl} delete KIND/NAME",
            )


def check_policy(installation: InstallationReader) -> Iterator[Finding]:
    """Validate the installed policy as `policy check` does."""
    file = installation.policy_file
    if file.text is None:
        yield error(f"{file} does not exist", REAPPLY)
        return
    fix = f"correct these settings under `policy` or `policyText` in {VALUES_FILE}"
    try:
        loaded = load(file.text, file=str(file))
    except PolicyErrors as errors:
        yield error("\n".join(map(str, errors.problems)), fix)
        return
    if installation.makes_single_runs and loaded.left_out_of_single_runs:
        leftover = f"if the CronJob stays: {installation.kubectl} delete cronjob/bayplan-descheduler"
        yield note(loaded.left_out_of_single_runs, f"to run the descheduler continuously, {RUN_AS_LOOP}\n{leftover}")
    # Whether other schedulers' pods exist is known to the check `scope`, and no line of the policy would fix it.
    others = [problem for problem in loaded.warnings if problem.only_with is None]
    for finding, problems, advice in (
        (error, loaded.broken, fix),
        (warning, [problem for problem in others if not problem.chosen], fix),
        (note, [problem for problem in others if problem.chosen], "no action needed, if that is what you want"),
    ):
        if problems:
            yield finding("\n".join(map(str, problems)), advice)


def check_overlay(installation: InstallationReader) -> Iterator[Finding]:
    """Report an installation that the chart has yet to replace."""
    if is_from_overlay(installation):
        yield FROM_OVERLAY
