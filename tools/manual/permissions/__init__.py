"""Renders docs/reference/permissions.md from the manifests in deploy/ and their comments.

* Above each RBAC rule, a comment says what it is for.
* In each file with a binding, a comment that begins "Installed" says what turns it on.
* Above each ServiceAccount, a comment begins "This account".
* Above each ValidatingAdmissionPolicy, a comment begins "Allows only".
* For a write that no admission policy can judge, a comment begins "Only RBAC limits".
"""

from collections import defaultdict
from collections.abc import Iterator
from typing import Final

from manual import comments
from manual.heading import heading
from manual.manifests import of_kind
from manual.markdown import page
from manual.permissions import rules

_INTRODUCTION: Final = """\
This page lists the RBAC permissions of each ServiceAccount, and the admission policies that narrow them. \
[Security](../operate/security.md) says what a stolen token could do, and how to run with fewer permissions.

The parentheses give the verbs, and whether they apply in the whole *cluster* or only in Bayplan's *own namespace*. \
The chart grants less where your policy allows it. For example, with `scope.namespaces.include` it grants the \
permissions to change pods only in those namespaces.

To see what your installation may do in a namespace, run the command below. It does not show the admission policies.

```console
$ kubectl auth can-i --list -n shop --as system:serviceaccount:bayplan-system:bayplan-descheduler
```
"""
_COMMANDS: Final = """\
## Permissions that you need for the command `bayplan`

The command acts with your own permissions, and names what it could not read.

* `assess`, `status`, `explain` and `doctor` list what the descheduler lists, and read Bayplan's \
ConfigMap, Leases and custom resources. To ask the extender, they need `get` and `create` on `pods/portforward` in \
Bayplan's namespace.
* `doctor` also reads CRDs and admission configurations, and creates `subjectaccessreviews`. Its dry runs need \
`create` on pods, `pods/eviction` and Events. A check that lacks a permission is reported as `unchecked`.
* To find and query Prometheus, `assess`, `doctor` and `explain` need `list` on Services and `get` on \
`services/proxy`. If the proxy fails, they forward a port instead.
* `report` needs `get` on `deschedulerreports`, and `list` on `evictionrecords`.
* `pause` and `resume` need `create` and `delete` on Leases in Bayplan's namespace.
* `plan abort` needs `patch` on `placementplans`.
"""
_HOOKS: Final = """\
When you uninstall Bayplan or turn a feature off, a Helm hook undoes what is under way. The hooks run as {accounts}. \
Each gets only those of the permissions below that it needs, and admission policies that allow only undoing. \
Helm 4 deletes the accounts afterwards, even if a Job fails. \
`hooks.cleanUp: false` leaves the hooks out.
"""
_ADMISSION: Final = """\
## Admission policies (ValidatingAdmissionPolicy)

RBAC cannot limit a write to some fields, so these policies do. Each comes with the permission that it narrows, and \
fails closed. They judge only ServiceAccounts whose names contain one of the names above. If you run a service under \
another account, add it to their `matchConditions`. `bayplan doctor` reports an account that a policy leaves out.

The policies also reject a change that your own mutating webhook adds when Bayplan patches a pod or taints a node.
"""


def render() -> str:
    """Return the page."""
    accounts = ", ".join(f"`{name}`" for name in rules.hook_accounts())
    return page(
        [
            heading("Permissions", "the manifests in deploy/ and their comments"),
            _INTRODUCTION,
            "## RBAC permissions",
            *_accounts(),
            "### Helm's clean-up hooks",
            _HOOKS.format(accounts=accounts),
            "\n".join(rules.hook_items()),
            _ADMISSION,
            "\n".join(_admission_policies()),
            "### Writes that no admission policy limits",
            "\n".join(_unlimited_writes()),
            _COMMANDS,
        ]
    )


def _accounts() -> Iterator[str]:
    items: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
    for grant in rules.grants():
        items[grant.account][grant.installed] += grant.items
    for account, by_condition in items.items():
        yield f"### `{account}`"
        yield _purpose(account)
        first = next(iter(by_condition.values()))
        for condition, listed in by_condition.items():
            yield f"**{condition}**"
            repeats = listed is not first and len(listed) > 1 and listed == first[: len(listed)]
            yield f"Only the first {len(listed)} permissions of this account." if repeats else "\n".join(listed)


def _purpose(account: str) -> str:
    for manifest in of_kind("ServiceAccount", "Role"):
        purpose = comments.paragraph_beginning(manifest.text, "This account", "This Role")
        if manifest.name == account and purpose:
            return purpose
    raise ValueError(f'{account} needs a comment that begins "This account"')


def _admission_policies() -> Iterator[str]:
    for policy in of_kind("ValidatingAdmissionPolicy"):
        allowed = comments.paragraph_beginning(policy.text, "Allows only")
        if not allowed:
            raise ValueError(f'{policy.name} in {policy.path} needs a comment that begins "Allows only"')
        yield f"* **`{policy.name}`**: {allowed}"


def _unlimited_writes() -> Iterator[str]:
    for manifest in of_kind("Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding"):
        for paragraph in comments.paragraphs(manifest.text):
            if paragraph.startswith("Only RBAC limits"):
                yield f"* {paragraph}"
