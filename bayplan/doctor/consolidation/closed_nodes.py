"""Checks consolidation: the permission to close nodes, nodes left closed, and tools that work against it."""

from collections.abc import Iterator
from typing import Any, Final

from bayplan.doctor.consolidation.observing import about_consolidation
from bayplan.doctor.webhooks import drains
from bayplan.findings import Finding, error, warning
from bayplan.helm import VALUES_FILE, write_value
from bayplan.importing.finding import find_policies
from bayplan.importing.profiles import read_profiles
from bayplan.importing.settings import CannotImportError, Settings
from bayplan.installation.permissions import NeededRight, is_allowed, why_unrestricted
from bayplan.installation.reader import DESCHEDULER, REAPPLY, RUN_AS_LOOP, InstallationReader
from policies.consolidation.nodes import is_control_plane
from policies.eviction.local_data import nodes_with_data, why_data_is_not_located
from policies.values.cluster import CLAIMS, CLOSED_TAINT, VOLUMES, Node, is_closed
from policies.values.formatting import first_and_count
from policies.values.handover import NODE_POOL, OpenCause, closed_until, is_being_removed, rests_until
from policies.values.pods import DO_NOT_DISRUPT, OPENED_BECAUSE, SCALE_DOWN_DISABLED

_NAME: Final = "bayplan-consolidation"
_INSTALL: Final = write_value("consolidation.enabled", "true")
_GRACE_SECONDS: Final = 60.0
_CHART_LABEL: Final = "app.kubernetes.io/name=descheduler"
_UNLABELLED_POLICY: Final = "/api/v1/namespaces/kube-system/configmaps/descheduler-policy-configmap"
_KEEPS_NODE: Final = {SCALE_DOWN_DISABLED: "", DO_NOT_DISRUPT: "  # Bayplan then evicts no pod there either"}
_TAINTS_PLUGIN: Final = "RemovePodsViolatingNodeTaints"


def check_component(installation: InstallationReader) -> Iterator[Finding]:
    """Report a descheduler that should close nodes but cannot, or that may change anything in a node."""
    enforced = installation.policy.consolidates
    for container in installation.containers_of(DESCHEDULER):
        account = container.account
        if enforced and "--once" in container.words:
            yield error(
                f"plan.consolidation.mode is enforce, but {container} closes no node, as it runs only once",
                RUN_AS_LOOP,
            )
        if not is_allowed(installation, account, NeededRight("patch", "nodes")):
            if enforced:
                yield error(
                    f"plan.consolidation.mode is enforce, but {account} is not allowed to patch nodes", _INSTALL
                )
        elif why := why_unrestricted(installation, account, admission_policy=_NAME):
            finding = error if enforced else warning
            yield finding(f"{account} may patch any field of a node: {why}", REAPPLY)


def check_nodes(installation: InstallationReader) -> Iterator[Finding]:
    """Report nodes that are still closed after their deadline, and emptied nodes that no autoscaler removed."""
    nodes = installation.cluster().nodes.values()
    now = installation.clock.now()
    give_back = f"bayplan give-back --only nodes --namespace {installation.namespace}"
    closed = (node for node in nodes if is_closed(node) and not is_being_removed(node))
    if overdue := sorted(node.name for node in closed if (closed_until(node) or 0.0) + _GRACE_SECONDS < now):
        yield error(f"nodes still closed after their deadline take no pods: {first_and_count(overdue)}", give_back)
    resting = (node for node in nodes if (rests_until(node) or 0.0) > now)
    kept = sorted(node.name for node in resting if node.annotations[OPENED_BECAUSE] == OpenCause.NOT_REMOVED)
    if kept and installation.policy.consolidates:
        yield warning(
            f"consolidation backs off, as no autoscaler removed the nodes that it emptied: {first_and_count(kept)}",
            "check the node group's minimum size\n"
            f"in {VALUES_FILE}, limit `policy.plan.consolidation.nodeSelector` to nodes that may go\n"
            f"end the back-off with `{give_back}`",
        )


@about_consolidation
def check_packing(installation: InstallationReader) -> Iterator[Finding]:
    """Report packing whose drains nothing holds."""
    policy = installation.policy
    if policy.plan.consolidation.pack and not policy.steers_by_webhook and (why := drains.why_not_held(installation)):
        yield warning(
            f"plan.consolidation.pack is true, but drains are not protected ({why}): packing leaves more nodes "
            "for an autoscaler to drain, so single replicas have more downtime",
            f"{drains.INSTALL}; or {write_value('policy.plan.consolidation.pack', 'false')}",
        )


@about_consolidation
def check_local_data(installation: InstallationReader) -> Iterator[Finding]:
    """Report nodes with local data that nothing keeps an autoscaler from removing by itself."""
    cluster = installation.cluster(CLAIMS, VOLUMES)
    holding = nodes_with_data(cluster)
    workers = [cluster.nodes[name] for name in sorted(holding) if not is_control_plane(cluster.nodes[name])]
    for key, remark in _KEEPS_NODE.items():
        if names := [node.name for node in workers if _veto_for(node) == key and node.annotations.get(key) != "true"]:
            yield warning(
                f"an autoscaler may remove nodes with local data while no pod uses it: {first_and_count(names)} "
                f"({holding[names[0]]})",
                f"kubectl annotate --overwrite node {' '.join(names)} {key}=true{remark}",
            )
    if why := why_data_is_not_located(cluster):
        yield warning(f"a node may be removed with its data: {why}", "select that node in the workload's template")


def _veto_for(node: Node) -> str:
    """Return the annotation that a node's own autoscaler heeds."""
    return DO_NOT_DISRUPT if NODE_POOL in node.labels else SCALE_DOWN_DISABLED


def check_other_descheduler(installation: InstallationReader) -> Iterator[Finding]:
    """Report plugins of kubernetes-sigs/descheduler that would drain a closed node, or spread the pods out again."""
    if not installation.policy.consolidates:
        return
    labelled = installation.api.request("GET", "/api/v1/configmaps", query={"labelSelector": _CHART_LABEL}).body
    for raw in filter(None, (*(labelled.get("items") or ()), installation.find(_UNLABELLED_POLICY))):
        where = f"the descheduler policy in ConfigMap {raw['metadata']['namespace']}/{raw['metadata']['name']}"
        for name, args in _plugins((raw.get("data") or {}).get("policy.yaml", "")):
            if name == "LowNodeUtilization":
                yield warning(f"{where} spreads out the pods that consolidation packs", f"disable {name} there")
            elif name == _TAINTS_PLUGIN and _selects_taint(args):
                yield warning(
                    f"{where} evicts the pods of a closed node without Bayplan's checks",
                    f"add {CLOSED_TAINT.key} to excludedTaints of {name}",
                )


def _plugins(text: str) -> list[tuple[str, dict[str, Any]]]:
    """Return the enabled plugins of a DeschedulerPolicy with their arguments, or nothing if the text is none."""
    try:
        profiles = [
            profile for found in find_policies(text) for profile in read_profiles(Settings(found.policy, "", []))
        ]
    except CannotImportError:
        return []
    return [(name, args.values) for profile in profiles for name, args in profile.plugins.items()]


def _selects_taint(args: dict[str, Any]) -> bool:
    included = args.get("includedTaints") or [CLOSED_TAINT.key]
    return CLOSED_TAINT.key in included and CLOSED_TAINT.key not in (args.get("excludedTaints") or ())
