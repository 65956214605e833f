"""Checks that each rule of the policy has pods to act on."""

from collections import Counter
from collections.abc import Iterator

from bayplan.findings import Finding, warning
from bayplan.helm import VALUES_FILE
from bayplan.installation.reader import InstallationReader
from policies.eviction.context import preview_context
from policies.eviction.rule_scope import CompiledRuleScope
from policies.scope import PodScope
from policies.values.cluster import NODES, PODS
from policies.values.formatting import format_count


def check_rule_scopes(installation: InstallationReader) -> Iterator[Finding]:
    """Report a rule whose own scope excludes every pod that the policy's scope includes."""
    policy = installation.policy
    cluster = installation.cluster(NODES, PODS)
    view = preview_context(cluster, policy, observing=False).view
    scope = PodScope.of(policy.scope, installation.namespace)
    pods = [pod for pod in cluster.pods.values() if pod.node and scope.exemption(pod, any_scheduler=True) is None]
    for name, settings in policy.rules.items():
        excluded = Counter(map(CompiledRuleScope(settings.scope, view).excluded_by, pods))
        if settings.enabled and excluded and None not in excluded:
            field, count = excluded.most_common(1)[0]
            yield warning(
                f"the rule {name} covers no pod: its scope.{field} excludes {format_count(count, 'pod')}",
                f"if that is not intended, widen `policy.rules.{name}.scope` in {VALUES_FILE}",
            )
