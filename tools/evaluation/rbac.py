"""RBAC authorization of ServiceAccounts, from roles and role bindings."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, Final

from simulator.kube.faults import RecordedCall
from simulator.kube.objects import Failure, Raw

_BY_NAME: Final = "metadata.name="


@dataclass(frozen=True, slots=True, kw_only=True)
class Grant:
    """One rule of a bound role. A `namespace` of None means cluster-wide; empty `names` matches any name."""

    groups: frozenset[str]
    resources: frozenset[str]
    verbs: frozenset[str]
    names: frozenset[str] = frozenset()
    namespace: str | None = None

    def allows(self, call: RecordedCall) -> bool:
        """Return whether this rule allows a call.

        A rule with resource names never allows a create or a full list.

        As in kube-apiserver, a list or watch that selects `metadata.name` counts as a request for that name.
        """
        return (
            self.namespace in {None, call.target.namespace}
            and call.target.kind.group in self.groups
            and call.resource in self.resources
            and call.verb in self.verbs
            and (not self.names or (call.target.name or _selected(call)) in self.names)
        )


def _selected(call: RecordedCall) -> str | None:
    selector = call.query.get("fieldSelector", "")
    return selector.removeprefix(_BY_NAME) if selector.startswith(_BY_NAME) else None


@dataclass(frozen=True, slots=True)
class Rights:
    """All permissions of one user."""

    grants: tuple[Grant, ...]

    def allow(self, attributes: Raw) -> bool:
        """Return whether an access review with these `resourceAttributes` is allowed."""
        resource = "/".join(filter(None, (attributes["resource"], attributes.get("subresource"))))
        return any(
            grant.namespace in {None, attributes.get("namespace")}
            and attributes.get("group", "") in grant.groups
            and resource in grant.resources
            and attributes["verb"] in grant.verbs
            and (not grant.names or attributes.get("name") in grant.names)
            for grant in self.grants
        )

    def check(self, call: RecordedCall) -> None:
        """Authorize a call.

        Raises:
            Failure: 403, with the API server's message.
        """
        if any(grant.allows(call) for grant in self.grants):
            return
        namespace = call.target.namespace
        group = call.target.kind.group
        where = f'in the namespace "{namespace}"' if namespace is not None else "at the cluster scope"
        what = f'{call.resource} is forbidden: User "{call.user}" cannot {call.verb} resource "{call.resource}"'
        raise Failure(403, "Forbidden", f'{what} in API group "{group}" {where}')


def rights_of(objects: Iterable[Raw], account: str, *, namespace: str) -> Rights:
    """Return a ServiceAccount's permissions under the roles and bindings in `objects`; missing roles are skipped."""
    known = list(objects)
    roles = {(raw["kind"], raw["metadata"].get("namespace"), raw["metadata"]["name"]): raw for raw in known}
    grants: list[Grant] = []
    for binding in known:
        if binding["kind"] not in {"RoleBinding", "ClusterRoleBinding"} or not _binds(binding, account, namespace):
            continue
        where = binding["metadata"].get("namespace") if binding["kind"] == "RoleBinding" else None
        reference = binding["roleRef"]
        role = roles.get((reference["kind"], where if reference["kind"] == "Role" else None, reference["name"]), {})
        grants += [_grant(rule, where) for rule in role.get("rules", ())]
    return Rights(tuple(grants))


def _binds(binding: Raw, account: str, namespace: str) -> bool:
    subject = {"kind": "ServiceAccount", "name": account, "namespace": namespace}
    return any(subject.items() <= given.items() for given in binding["subjects"])


def _grant(rule: dict[str, Any], namespace: str | None) -> Grant:
    return Grant(
        groups=frozenset(rule["apiGroups"]),
        resources=frozenset(rule["resources"]),
        verbs=frozenset(rule["verbs"]),
        names=frozenset(rule.get("resourceNames", ())),
        namespace=namespace,
    )
