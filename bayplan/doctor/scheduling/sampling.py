"""Checks that replacements and planned pods reach their node although kube-scheduler weighs only a sample."""

from collections.abc import Iterator
from typing import Final

from bayplan.doctor.permissions.rights import moved_namespaces
from bayplan.findings import Finding, error, warning
from bayplan.helm import write_value
from bayplan.installation.permissions import NeededRight, is_allowed, why_unrestricted
from bayplan.installation.reader import EXTENDER, SCHEDULER, InstallationReader
from bayplan.installation.scheduler_config import KubeSchedulerConfiguration, ProfileEntry, configurations
from policies.feasibility.scheduler_scores import SAMPLE_SIZE, default_sample_size
from policies.plans.purposes.registry import enabled_purposes
from policies.values.cluster import NODES
from sources.kube.api import Forbidden

_NOMINATE: Final = f"or {write_value('policy.plan.nominate', 'true')}"
_GRANT: Final = write_value("extender.nominate", "true")


def nodes_searched(percentage: int, nodes: int) -> int:
    """Return how many feasible nodes kube-scheduler looks for. A percentage of 0 selects its adaptive default."""
    if not percentage:
        return min(nodes, default_sample_size(nodes))
    return min(nodes, max(SAMPLE_SIZE, nodes * percentage // 100))


def check_sampling(installation: InstallationReader) -> Iterator[Finding]:
    """Report a sample of the nodes with which a plan's or a move's target node may not reach the extender."""
    if not _has_plans_at_risk(installation) and not installation.policy.steering.reserve_destination:
        return
    for configuration in configurations(installation):
        for profile in configuration.profiles:
            if profile.scheduler_name in installation.policy.scope.scheduler_names:
                yield from _check_profile(installation, configuration, profile)


def _check_profile(
    installation: InstallationReader, configuration: KubeSchedulerConfiguration, profile: ProfileEntry
) -> Iterator[Finding]:
    name = profile.scheduler_name
    change = "set `percentageOfNodesToScore: 100`"
    percentage = configuration.percentage_of_nodes_to_score
    if profile.percentage_of_nodes_to_score is not None:
        change += f" in the profile {name}"
        percentage = profile.percentage_of_nodes_to_score
    nodes = len(installation.cluster(NODES).nodes)
    searched = nodes_searched(percentage, nodes)
    if searched == nodes:
        return

    seen = f"percentageOfNodesToScore is {percentage or 'not set'}: {name} stops at {searched} of {nodes} nodes"
    search_all = configuration.fix(change)
    is_recognised = searched in {SAMPLE_SIZE, default_sample_size(nodes)}
    if not is_recognised:
        if _has_plans_at_risk(installation):
            harm = "so it may miss a plan's target nodes, causing the plan to time out"
            yield error(f"{seen}, {harm}", f"{search_all}\n{_NOMINATE}")
        else:
            yield warning(f"{seen}, so a replacement may miss the node that was checked for it", search_all)
        return

    if namespaces := _namespaces_without_right(installation):
        where = ", ".join(namespace or "every namespace" for namespace in namespaces)
        harm = "so replacements and planned pods wait longer, and may miss their node"
        finding = error if _has_plans_at_risk(installation) else warning
        cause = f"the extender lacks the permission to nominate a pod's node in {where}"
        yield finding(f"{seen}, and {cause}, {harm}", f"{_GRANT}\nor {search_all}")
    if installation.policy.consolidates:
        yield warning(f"{seen}, so new pods miss the nodes that consolidation draws them to", search_all)


def check_admission_policy(installation: InstallationReader) -> Iterator[Finding]:
    """Report that the extender's right to nominate has come without its admission policy."""
    for account in _own_accounts(installation):
        try:
            why = why_unrestricted(installation, account, admission_policy="bayplan-extender-nominate")
            if why and any(is_allowed(installation, account, right) for right in _rights_to_nominate(installation)):
                yield warning(f"{account} may rewrite a pod's status and labels: {why}", _GRANT)
        except Forbidden:  # other checks say that the user may not read admission policies or review rights
            return


def _has_plans_at_risk(installation: InstallationReader) -> bool:
    """Return whether plans are made whose pods the descheduler does not nominate itself."""
    policy = installation.policy
    return bool(enabled_purposes(policy)) and not policy.plan.nominate


def _own_accounts(installation: InstallationReader) -> list[str]:
    """Return the extender's accounts, but not the second scheduler's, which has a scheduler's rights anyway."""
    of_schedulers = installation.accounts_of(SCHEDULER)
    return [account for account in installation.accounts_of(EXTENDER) if account not in of_schedulers]


def _rights_to_nominate(installation: InstallationReader) -> list[NeededRight]:
    """Return the right for each namespace in which pods move. One that does not exist can have no Role."""
    policy = installation.policy
    absent = installation.absent_namespaces(policy)
    return [NeededRight("patch", "pods/status", name) for name in moved_namespaces(policy) if name not in absent]


def _namespaces_without_right(installation: InstallationReader) -> list[str]:
    missing = {
        right.namespace
        for account in _own_accounts(installation)
        for right in _rights_to_nominate(installation)
        if not is_allowed(installation, account, right)
    }
    return sorted(missing)
