"""Checks that the fence `bayplan-reach` lets the descheduler act where the policy does, and nowhere else."""

import json
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from bayplan.doctor.admission_policies import why_unrestricted
from bayplan.doctor.findings import CannotCheckError, Finding, error, note, warning
from bayplan.doctor.installation import DESCHEDULER, FOLLOW_POLICY, REAPPLY, InstallationReader
from bayplan.doctor.overlays import is_from_overlay
from bayplan.doctor.rights import NeededRight, is_allowed
from bayplan.helm import VALUES_FILE
from policies.model.fields import EVERYWHERE
from policies.model.policy import Policy
from policies.scope import protected_namespaces
from sources.kube.api import Forbidden
from sources.kube.surge.admission_policy import REACH, REACH_PATH

_ADMISSION: Final = "/apis/admissionregistration.k8s.io/v1"
_ACCOUNT: Final = "bayplan-descheduler"
_BOUND_BY: Final = ("surge", "consolidation", "extender-nominate", "plan-keeper", "plan-nominate", "steering-gates")
STILL_OBSERVING: Final = (
    f"the policy lists namespaces, but the admission policy {REACH} is set to observe, and refuses every move"
)


@dataclass(frozen=True, slots=True)
class _Reach:
    """Where the fence admits only undoing: everywhere while `observing`, and else in the `protected` namespaces.

    It admits moves only in `enforced`, and a drain's surges and evictions also in `drained`.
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


def _names_in(expression: str) -> frozenset[str]:
    return frozenset(map(str, json.loads(expression)))


def read_reach(installation: InstallationReader) -> _Reach | None:
    """Return the settings of the fence, or None if it is not in force.

    Raises:
        ApiError, CannotCheckError: it could not be read, or its settings are not plain values.
    """
    raw = installation.find(REACH_PATH)
    if raw is None or why_unrestricted(installation, _account(installation), admission_policy=REACH):
        return None
    texts = {variable["name"]: variable["expression"] for variable in raw["spec"].get("variables", ())}
    try:
        protected = _names_in(texts["protected"]) | {installation.namespace}
        lists = {name: _names_in(texts[name]) for name in ("enforced", "drained") if name in texts}
        return _Reach(json.loads(texts["observing"]) is True, protected, **lists)
    except (KeyError, TypeError, ValueError) as cause:
        expected = "true or false in its variable observing, and plain names in its lists"
        seen = f"the admission policy {REACH}: expected {expected}"
        raise CannotCheckError(seen, REAPPLY) from cause


def _account(installation: InstallationReader) -> str:
    return next(
        (container.account for container in installation.containers if container.service == DESCHEDULER), _ACCOUNT
    )


def _denies(installation: InstallationReader, name: str) -> bool:
    binding = installation.find(f"{_ADMISSION}/validatingadmissionpolicybindings/{name}")
    return binding is not None and "Deny" in binding["spec"].get("validationActions", ())


def check_reach(installation: InstallationReader) -> Iterator[Finding]:
    """Report a fence that refuses what the policy asks for, and note one that admits more."""
    policy = installation.policy
    yield from _check_existence(installation)
    if is_from_overlay(installation):  # the check `installation` reports it
        return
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
        yield error(STILL_OBSERVING, FOLLOW_POLICY)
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
                f"the policy {doing} in {_places(refused)}, but the admission policy {REACH} refuses that",
                FOLLOW_POLICY,
            )
    if wider := (may_move - moved) | (may_hold - held - moved):
        seen = f"the admission policy {REACH} admits more than the policy asks for in {_places(wider)}"
        yield warning(seen, FOLLOW_POLICY)


def _places(names: set[str]) -> str:
    places = sorted(names - {EVERYWHERE})
    if EVERYWHERE in names:
        places.append("all namespaces that no list names")
    return ", ".join(places)


def _check_existence(installation: InstallationReader) -> Iterator[Finding]:
    policy = installation.policy
    for name in installation.absent_namespaces(policy):
        key = "enforce" if name in policy.enforce else "drains.enforce"
        fix = f"create the namespace, or correct `{key}` in {VALUES_FILE}"
        yield warning(f"{key}: the namespace {name} does not exist", fix)


def _check_protected(installation: InstallationReader, reach: _Reach) -> Iterator[Finding]:
    policy = installation.policy
    wanted = protected_namespaces(policy, installation.namespace)
    if refused := sorted(filter(policy.acts_in, reach.protected - wanted)):
        yield error(
            f"the policy moves pods in {', '.join(refused)}, but the admission policy {REACH} refuses that",
            FOLLOW_POLICY,
        )
    unnamed = wanted - {*policy.drains.enforce}
    admitted = {*filter(reach.admits_moves, wanted), *filter(reach.admits_drains, unnamed)}
    if unrestricted := sorted(admitted if reach.has_lists else wanted - reach.protected):
        yield note(
            f"the policy protects {', '.join(unrestricted)}, but the admission policy {REACH} does not", FOLLOW_POLICY
        )


def check_nominations(installation: InstallationReader) -> Iterator[Finding]:
    """Report that the right which `plan.nominate` needs has come without its fence."""
    policy = installation.policy
    if not policy.plan.nominate:
        return
    rights = [NeededRight("patch", "pods/status", namespace) for namespace in policy.scope.namespaces.include or ("",)]
    accounts = {container.account for container in installation.containers if container.service == DESCHEDULER}
    for account in sorted(accounts):
        try:
            why = why_unrestricted(installation, account, admission_policy="bayplan-plan-nominate")
        except Forbidden:  # `check_reach` has a note about that
            return
        if why and any(is_allowed(installation, account, right) for right in rights):
            yield warning(
                f"{account} may rewrite a pod's status and labels: {why}",
                REAPPLY,
            )
