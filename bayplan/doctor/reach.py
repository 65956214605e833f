"""Checks that the fence `bayplan-reach` lets the descheduler act where the policy does, and nowhere else."""

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Final

from bayplan.doctor.fences import why_unfenced
from bayplan.doctor.findings import CannotCheckError, Finding, error, note, warning
from bayplan.doctor.installation import DESCHEDULER, REAPPLY, InstallationReader
from bayplan.doctor.rights import NeededRight, is_allowed
from policies.model.fields import EVERYWHERE
from policies.model.policy import Policy
from policies.scope import protected_namespaces
from sources.kube.api import Forbidden
from sources.kube.surge.fence import REACH

_ADMISSION: Final = "/apis/admissionregistration.k8s.io/v1"
_ACCOUNT: Final = "bayplan-descheduler"
_BY_HELM: Final = "with Helm, change the policy by `helm upgrade`, not in its ConfigMap"
_BOUND_BY: Final = ("surge", "consolidation", "extender-nominate", "plan-keeper", "plan-nominate", "steering-gates")
_FOLLOW: Final = (
    f"{_BY_HELM}\nwith Kustomize, build on an overlay recommended-v2, "
    "and add deploy/components/enforce beside your policy (docs/setup/platforms.md)"
)
_CUT_OUT: Final = re.compile(r"r'''(.*)'''\.findAll\(", re.DOTALL)
_NAME: Final = re.compile(r"[-_.*A-Za-z0-9]+")
STILL_OBSERVING: Final = (
    f"the policy lists namespaces, but the admission policy {REACH} is set to observe, and refuses every move"
)


@dataclass(frozen=True, slots=True)
class _Reach:
    """Where the fence admits only undoing: everywhere while `observing`, and else in the `protected` namespaces.

    It admits moves only in `enforced`, and a drain's surges also in `drained`. These are lists like the policy's.
    """

    observing: bool
    protected: frozenset[str]
    enforced: frozenset[str] = frozenset({EVERYWHERE})
    drained: frozenset[str] = frozenset()

    @property
    def has_lists(self) -> bool:
        return self.enforced != {EVERYWHERE} or bool(self.drained)

    @property
    def only_undoing(self) -> bool:
        return self.observing or not (self.enforced or self.drained)

    def admits_moves(self, namespace: str) -> bool:
        return not self.observing and namespace not in self.protected and bool({namespace, EVERYWHERE} & self.enforced)

    def admits_drains(self, namespace: str) -> bool:
        listed = namespace in self.drained or (EVERYWHERE in self.drained and namespace not in self.protected)
        return self.admits_moves(namespace) or (listed and not self.observing)


def names_in(expression: str) -> frozenset[str]:
    """Return the names in a list of CEL, or in the line of a policy that Kustomize has put into an expression.

    Raises:
        TypeError, ValueError: it is neither.
    """
    if line := _CUT_OUT.search(expression):
        return frozenset(_NAME.findall(line[1]))
    return frozenset(map(str, json.loads(expression.replace("'", '"'))))


def read_reach(installation: InstallationReader) -> _Reach | None:
    """Return the settings of the fence, or None if it is not in force.

    Raises:
        ApiError, CannotCheckError: it could not be read, or its settings are not plain values.
    """
    raw = _find(installation, "validatingadmissionpolicies", REACH)
    if raw is None or why_unfenced(installation, _account(installation), fence=REACH):
        return None
    texts = {variable["name"]: variable["expression"] for variable in raw["spec"].get("variables", ())}
    try:
        protected = names_in(texts["protected"]) | {installation.namespace}
        lists = {name: names_in(texts[name]) for name in ("enforced", "drained") if name in texts}
        return _Reach(json.loads(texts["observing"]) is True, protected, **lists)
    except (KeyError, TypeError, ValueError) as cause:
        expected = "true or false in its variable observing, and plain names in its lists"
        seen = f"the admission policy {REACH}: expected {expected}"
        raise CannotCheckError(seen, REAPPLY) from cause


def _account(installation: InstallationReader) -> str:
    return next(
        (container.account for container in installation.containers if container.service == DESCHEDULER), _ACCOUNT
    )


def _find(installation: InstallationReader, resource: str, name: str) -> Mapping[str, Any] | None:
    """Return an object by its shipped name, to which Kustomize adds the same prefix and suffix as to the account."""
    prefix, shipped, suffix = _account(installation).partition(_ACCOUNT)
    names = dict.fromkeys((prefix + name + suffix if shipped else name, name))
    return next(filter(None, (installation.find(f"{_ADMISSION}/{resource}/{candidate}") for candidate in names)), None)


def _denies(installation: InstallationReader, name: str) -> bool:
    binding = _find(installation, "validatingadmissionpolicybindings", name)
    return binding is not None and "Deny" in binding["spec"].get("validationActions", ())


def check_reach(installation: InstallationReader) -> Iterator[Finding]:
    """Report a fence that refuses what the policy asks for, and note one that admits more."""
    policy = installation.policy
    yield from _check_existence(installation)
    try:
        reach = read_reach(installation)
    except Forbidden:  # no failure: without a component, no other check needs that right
        yield note(
            f"you may not read the admission policy {REACH}", "run `bayplan doctor` as an administrator to check it"
        )
        return
    if reach is None:
        yield note(
            f"the admission policy {REACH} is not in force, so only the policy limits where the descheduler acts",
            REAPPLY,
        )
        return
    if reach.observing and policy.acts:
        yield error(STILL_OBSERVING, _BY_HELM)
    else:
        yield from compare_lists(policy, reach)
    if policy.acts:
        yield from _check_protected(installation, reach)
    for component in _BOUND_BY:
        if _denies(installation, f"bayplan-{component}") and not _denies(installation, f"{REACH}-{component}"):
            yield warning(
                f"the ValidatingAdmissionPolicyBinding {REACH}-{component} is missing or does not deny", REAPPLY
            )


def compare_lists(policy: Policy, reach: _Reach) -> Iterator[Finding]:
    """Report the namespaces about which the policy's lists and the fence's disagree."""
    # "*" is judged like a name, and stands for the namespaces that neither side names.
    names = {EVERYWHERE, *reach.enforced, *reach.drained, *policy.scope.namespaces.include}
    names.update(policy.enforce, policy.drains.enforce)
    moved, held = ({*filter(test, names)} for test in (policy.acts_in, policy.holds_drains_in))
    may_move, may_hold = ({*filter(test, names)} for test in (reach.admits_moves, reach.admits_drains))
    for doing, refused in (("moves pods", moved - may_move), ("protects drains", held - moved - may_hold)):
        if refused:
            yield error(
                f"the policy {doing} in {_places(refused)}, but the admission policy {REACH} refuses that", _FOLLOW
            )
    if wider := (may_move - moved) | (may_hold - held - moved):
        seen = f"the admission policy {REACH} admits more than the policy asks for in {_places(wider)}"
        yield warning(seen, _FOLLOW)


def _places(names: set[str]) -> str:
    places = sorted(names - {EVERYWHERE})
    if EVERYWHERE in names:
        places.append("all namespaces that no list names")
    return ", ".join(places)


def _check_existence(installation: InstallationReader) -> Iterator[Finding]:
    policy = installation.policy
    for name in installation.absent_namespaces(policy):
        setting = "enforce" if name in policy.enforce else "drains.enforce"
        fix = "take it off the list, or create it; with Helm, then upgrade to grant the rights there"
        yield warning(f"{setting}: the namespace {name} does not exist", fix)


def _check_protected(installation: InstallationReader, reach: _Reach) -> Iterator[Finding]:
    policy = installation.policy
    wanted = protected_namespaces(policy, installation.namespace)
    fix = (
        f"{_BY_HELM}\nwith Kustomize, use the patch of deploy/components/protected-namespaces "
        f"with the list {json.dumps(sorted(wanted))}"
    )
    if refused := sorted(filter(policy.acts_in, reach.protected - wanted)):
        yield error(
            f"the policy moves pods in {', '.join(refused)}, but the admission policy {REACH} refuses that", fix
        )
    if unfenced := sorted(filter(reach.admits_moves, wanted) if reach.has_lists else wanted - reach.protected):
        yield note(f"the policy protects {', '.join(unfenced)}, but the admission policy {REACH} does not", fix)


def check_nominations(installation: InstallationReader) -> Iterator[Finding]:
    """Report that the right which `plan.nominate` needs has come without its fence."""
    policy = installation.policy
    if not policy.plan.nominate:
        return
    rights = [NeededRight("patch", "pods/status", namespace) for namespace in policy.scope.namespaces.include or ("",)]
    accounts = {container.account for container in installation.containers if container.service == DESCHEDULER}
    for account in sorted(accounts):
        try:
            why = why_unfenced(installation, account, fence="bayplan-plan-nominate")
        except Forbidden:  # `check_reach` has a note about that
            return
        if why and any(is_allowed(installation, account, right) for right in rights):
            yield warning(
                f"{account} may rewrite a pod's status and labels: {why}",
                "add deploy/components/plan-nominate, or upgrade the chart with this policy",
            )
