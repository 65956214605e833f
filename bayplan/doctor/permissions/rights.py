"""Checks by SubjectAccessReview that each ServiceAccount has the permissions that the installed policy requires.

Permissions for unused features are not checked, since an installation may omit them.
"""

from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import chain
from typing import Final

from bayplan.autoscalers.finding import find_deployed, has_live_status
from bayplan.findings import CannotCheckError, Finding, error
from bayplan.installation import enrolment, scheduler_config
from bayplan.installation.permissions import NeededRight, is_allowed
from bayplan.installation.reader import (
    DESCHEDULER,
    EXTENDER,
    INSTALL_GATES,
    PAGE,
    REAPPLY,
    SCHEDULER,
    STEERING,
    WEBHOOK,
    InstallationReader,
    InstalledContainer,
    title_of,
)
from bayplan.powers import eviction_namespaces
from policies.model.fields import EVERYWHERE
from policies.model.policy import Policy
from policies.plans.purposes.registry import enabled_purposes
from policies.values.grouping import grouped
from policies.values.steering import CONFIGURATION
from sources.kube.api import Forbidden
from sources.kube.leases import PAUSE
from sources.kube.listing import DESCHEDULER_KINDS, LEADER, path_of
from sources.kube.scale_ups import STATUS_NAME
from sources.kube.surge.admission_policy import ADMISSION_POLICY
from sources.kube.workload_index import INDEXED_KINDS

_LEASES: Final = "leases.coordination.k8s.io"
_HOLDS: Final = "evictionholds.bayplan.dev"
_ADMISSION: Final = "admissionregistration.k8s.io"
_PARALLEL: Final = 8


def _rights(verbs: str, *resources: str, namespace: str = "", name: str = "") -> list[NeededRight]:
    return [NeededRight(verb, resource, namespace, name) for resource in resources for verb in verbs.split()]


def _resource(path: str) -> str:
    _, root, group, *_, resource = path.split("/")
    return resource if root == "api" else f"{resource}.{group}"


def moved_namespaces(policy: Policy) -> tuple[str, ...]:
    """Return the namespaces of `enforce`, as far as they are in scope. "" stands for the whole cluster."""
    included = policy.scope.namespaces.include
    if EVERYWHERE not in policy.enforce:
        return policy.enforce
    return tuple(filter(policy.acts_in, included)) if included else ("",)


def _common_rights(policy: Policy) -> Iterator[NeededRight]:
    if policy.signals.source == "metrics-server":
        yield from _rights("list", "nodes.metrics.k8s.io", "pods.metrics.k8s.io")
    for namespace in policy.scope.namespaces.include or ("",):
        yield NeededRight("get", "pods", namespace)


def extender_rights(policy: Policy, own: str) -> Iterator[NeededRight]:
    """Yield the permissions needed by an extender installed in the namespace `own`."""
    yield from _page_rights(policy, own)
    yield from _rights("create patch delete", _LEASES, namespace=own)
    yield NeededRight("patch", "pods", own)


def _page_rights(policy: Policy, own: str) -> Iterator[NeededRight]:
    yield from _rights("list watch", "nodes", "pods")
    yield from _common_rights(policy)
    for resource in ("evictionrecords", "placementplans", "planslots"):
        yield from _rights("list watch", f"{resource}.bayplan.dev", namespace=own)
    yield from _rights("list watch", _LEASES, namespace=own, name=LEADER)


def descheduler_rights(policy: Policy, own: str, *, once: bool, optional: Sequence[str] = ()) -> Iterator[NeededRight]:
    """Yield the permissions needed by a descheduler installed in the namespace `own`.

    `optional` lists the API paths of additional resources that the descheduler reads only in some installations.
    """
    paths = (*(kind.path for kind in DESCHEDULER_KINDS if not kind.optional), *optional)
    yield from _rights("list" if once else "list watch", *map(_resource, paths))
    yield from _common_rights(policy)
    yield from _rights("get list create patch delete", "evictionrecords.bayplan.dev", namespace=own)
    yield from _rights("get create update", "deschedulerreports.bayplan.dev", namespace=own)
    yield from _election_rights(own, LEADER)
    purposes = enabled_purposes(policy) if policy.needs_steering else []  # without metrics, no node is relieved
    if purposes:
        yield from _rights("get list create patch delete", "placementplans.bayplan.dev", namespace=own)
        yield from _rights("get create update", "planslots.bayplan.dev", namespace=own)
        yield NeededRight("list", _LEASES, own)
    included = policy.scope.namespaces.include
    for namespace in (*included, own, "default") if included else ("",):  # events about nodes go to `default`
        yield from _rights("create get patch", "events", namespace=namespace)
    yield from (NeededRight("create", "pods/eviction", namespace) for namespace in eviction_namespaces(policy))
    for namespace in included or ("",):
        if policy.plan.nominate and any(purpose.is_enforced(policy) for purpose in purposes):
            yield NeededRight("patch", "pods/status", namespace)
        for owner in policy.eviction.scalable_owners:
            qualified = f"{owner.resource}.{owner.api_version.rpartition('/')[0]}".rstrip(".")
            yield NeededRight("get", f"{qualified}/scale", namespace)


def _enrolment_rights(policy: Policy, own: str) -> Iterator[NeededRight]:
    yield NeededRight("create", "enrolments.bayplan.dev", own)
    yield from _rights("get update", "enrolments.bayplan.dev", namespace=own, name="enrolment")
    yield from (NeededRight("delete", "pods", namespace) for namespace in policy.scope.namespaces.include or ("",))


def _autoscaler_rights(installation: InstallationReader) -> Iterator[NeededRight]:
    """Yield what `plan.waitForAutoscaler` needs beside the autoscalers that the user can see."""
    needed: list[NeededRight] = []
    with suppress(Forbidden, CannotCheckError):
        if has_live_status(installation) or find_deployed(installation):
            needed.append(NeededRight("get", "configmaps", "kube-system", STATUS_NAME))
    with suppress(Forbidden):
        if (installation.find("/apis/karpenter.sh/v1/nodepools") or {}).get("items"):
            needed += _rights("list", "nodepools.karpenter.sh", "nodeclaims.karpenter.sh")
    if needed:
        yield from needed
        yield from (
            NeededRight("list", "events", namespace)
            for namespace in installation.policy.scope.namespaces.include or ("",)
        )


def _drain_rights(own: str) -> Iterator[NeededRight]:
    yield NeededRight("get", "nodes")
    yield NeededRight("get", f"validatingadmissionpolicies.{_ADMISSION}", name=ADMISSION_POLICY)
    yield from _rights("get list watch patch delete", _HOLDS, namespace=own)


def _webhook_rights(container: InstalledContainer, own: str) -> Iterator[NeededRight]:
    yield from _rights("list watch", *(_resource(kind.path) for kind in INDEXED_KINDS))
    yield from _rights("get list watch create patch", _HOLDS, namespace=own)
    yield from _rights("list watch", _LEASES, namespace=own, name=PAUSE)
    if not container.option("--tls-dir"):
        yield from _rights("get patch", "secrets", namespace=own, name="bayplan-webhook-tls")
    yield from _rights("get patch", f"validatingwebhookconfigurations.{_ADMISSION}", name="bayplan-drains")


def _steering_rights(container: InstalledContainer, policy: Policy, own: str) -> Iterator[NeededRight]:
    yield from _rights("list watch", "evictionrecords.bayplan.dev", "deschedulerreports.bayplan.dev", namespace=own)
    yield from _rights("get create patch delete", _LEASES, namespace=own)
    yield NeededRight("get", "pods", own)
    if not container.option("--tls-dir"):
        yield from _rights("get patch", "secrets", namespace=own, name="bayplan-steering-tls")
    yield from _rights("get patch", f"mutatingwebhookconfigurations.{_ADMISSION}", name=CONFIGURATION)
    if policy.steering.gates:
        yield from _rights("list watch", "pods")
        for namespace in policy.scope.namespaces.include or ("",):
            yield from _rights("patch", "pods", "pods/status", namespace=namespace)


def _election_rights(namespace: str, lease: str) -> list[NeededRight]:
    return [NeededRight("create", _LEASES, namespace), *_rights("get update", _LEASES, namespace=namespace, name=lease)]


def _scheduler_rights(installation: InstallationReader, container: InstalledContainer) -> Iterator[NeededRight]:
    """Yield the main permissions of each built-in role that kube-scheduler is bound to.

    The other permissions vary between Kubernetes versions.
    """
    yield from _rights("list watch", "nodes", "pods", "persistentvolumes", "storageclasses.storage.k8s.io")
    yield from (NeededRight("create", "pods/binding"), NeededRight("patch", "pods/status"))
    yield from (NeededRight("delete", "pods"), NeededRight("update", "persistentvolumeclaims"))
    yield from _rights(
        "get list watch", "configmaps", namespace="kube-system", name="extension-apiserver-authentication"
    )
    election = scheduler_config.mounted_configuration(installation, container).leader_election
    if election.leader_elect:
        yield from _election_rights(election.resource_namespace, election.resource_name)


def _needed(installation: InstallationReader, container: InstalledContainer) -> Iterator[NeededRight]:
    if container.service == SCHEDULER:
        return _scheduler_rights(installation, container)
    if container.service == EXTENDER:
        return extender_rights(installation.policy, installation.namespace)
    if container.service == PAGE:
        return _page_rights(installation.policy, installation.namespace)
    if container.service == STEERING:
        return _steering_rights(container, installation.policy, installation.namespace)
    if container.service == WEBHOOK:
        return _webhook_rights(container, installation.namespace)
    groups = (path_of(installation.api, kind) for kind in DESCHEDULER_KINDS if kind.path.endswith("/podgroups"))
    used = [
        path
        for path in groups
        if path and installation.api.request("GET", path, query={"limit": "1"}).body.get("items")
    ]
    policy = installation.policy
    own = installation.namespace
    enrols = policy.enrols and enrolment.is_installed(installation)
    absent = installation.absent_namespaces(policy)  # they can have no Role, and the check `eviction` names them
    needed = chain(
        descheduler_rights(policy, own, once="--once" in container.words, optional=used),
        _enrolment_rights(policy, own) if enrols else (),
        _autoscaler_rights(installation) if policy.plan.asks_autoscalers else (),
        _drain_rights(own) if installation.serves_drains else (),
    )
    return (right for right in needed if right.namespace not in absent)


def check_rights(installation: InstallationReader, *, service: str) -> Iterator[Finding]:
    """Report the permissions that a service's ServiceAccounts lack."""
    for container in installation.running(EXTENDER, DESCHEDULER, SCHEDULER, WEBHOOK, STEERING, PAGE):
        if container.service != service:
            continue
        account = container.account
        needed = list(dict.fromkeys(_needed(installation, container)))
        with ThreadPoolExecutor(_PARALLEL) as pool:
            answers = list(pool.map(partial(is_allowed, installation, account), needed))
        missing = _merged([right for right, allowed in zip(needed, answers, strict=True) if not allowed])
        if missing:
            seen = (
                f"ServiceAccount {account} lacks permissions that the {title_of(service)} needs:",
                *map(_describe, missing),
            )
            needs_gates = service == STEERING and installation.policy.steering.gates
            yield error("\n".join(seen), INSTALL_GATES if needs_gates else REAPPLY)
        # A review only looks at the name, so it succeeds even for a deleted account.
        if installation.find(f"/api/v1/namespaces/{installation.namespace}/serviceaccounts/{account}") is None:
            yield error(f"ServiceAccount {account} of {container} does not exist", REAPPLY)


def _merged(rights: Sequence[NeededRight]) -> list[NeededRight]:
    """Group permissions for display: first the verbs of each resource, then resources with the same verbs."""
    verbs = grouped((replace(right, verb=""), right.verb) for right in rights)
    resources: dict[NeededRight, list[str]] = {}
    for right, its_verbs in verbs.items():
        resources.setdefault(replace(right, verb=",".join(its_verbs), resource=""), []).append(right.resource)
    return [replace(right, resource=",".join(its_resources)) for right, its_resources in resources.items()]


def _describe(right: NeededRight) -> str:
    where = f"in namespace {right.namespace}" if right.namespace else "cluster-wide"
    return " ".join(filter(None, (right.verb, right.resource, right.name, where)))
