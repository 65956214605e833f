"""Checks that the DRA devices of pods can be counted, if the policy plans for them."""

from collections.abc import Iterator

from bayplan.findings import Finding, note, warning
from bayplan.installation.permissions import NeededRight, is_allowed
from bayplan.installation.reader import DESCHEDULER, REAPPLY, InstallationReader
from policies.eviction.checks.storage import why_devices_uncounted
from policies.scope import PodScope
from policies.values.cluster import NODES, PODS
from policies.values.formatting import format_count
from policies.values.grouping import grouped
from policies.values.pods import live_pods
from sources.kube.listing import DEVICE_KINDS

_MOST_REASONS = 5


def check_devices(installation: InstallationReader) -> Iterator[Finding]:
    """Report missing rights, and the pods whose devices cannot be counted. A cluster without such pods needs none."""
    policy = installation.policy
    if not policy.plan.makes_room:
        return
    scope = PodScope.of(policy.scope, installation.namespace)
    asking = (pod for pod in live_pods(installation.cluster(NODES, PODS).pods.values()) if pod.devices)
    pods = [pod for pod in asking if scope.exemption(pod, any_scheduler=True) is None]
    if pods and (missing := sorted({*_unreadable(installation)})):
        yield warning(
            f"the descheduler may not read {', '.join(missing)}, so it cannot count DRA devices",
            REAPPLY,
        )
    by_reason = grouped((why, str(pod)) for pod in pods if (why := why_devices_uncounted(pod, policy)))
    for why, names in sorted(by_reason.items(), key=lambda pair: -len(pair[1]))[:_MOST_REASONS]:
        yield note(
            f"plans leave out {format_count(len(names), 'pod')}, such as {min(names)}: {why}",
            "no action is needed; docs/tasks/make-room.md says which devices plans can count",
        )


def _unreadable(installation: InstallationReader) -> Iterator[str]:
    for account in {container.account for container in installation.running(DESCHEDULER)}:
        for kind in DEVICE_KINDS:
            rights = (NeededRight(verb, f"{kind.name}.resource.k8s.io") for verb in ("list", "watch"))
            if not all(is_allowed(installation, account, right) for right in rights):
                yield kind.name
