"""Reads where the admission policy `bayplan-reach` lets the descheduler act, and compares that with the policy."""

import json
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Final

from bayplan.findings import CannotCheckError, Finding, error, warning
from bayplan.installation.permissions import why_unrestricted
from bayplan.installation.reader import DESCHEDULER, FOLLOW_POLICY, REAPPLY, InstallationReader
from policies.model.fields import EVERYWHERE
from policies.model.policy import Policy
from sources.kube.api import ApiError
from sources.kube.surge.admission_policy import REACH, REACH_PATH

_ACCOUNT: Final = "bayplan-descheduler"
STILL_OBSERVING: Final = (
    f"the policy lists namespaces, but the admission policy {REACH} is set to observe, and refuses every move"
)
FROM_OVERLAY: Final = error(
    "this installation was made from the overlays of Bayplan 0.3.0",
    "render the chart, and apply it in their place: see #from-the-kustomize-overlays in the changelog",
)
_ANY_PREFIX: Final = ":.*bayplan-"  # only the overlays' admission policies allow for renamed accounts


@dataclass(frozen=True, slots=True)
class Reach:
    """Where the admission policy admits only undoing: everywhere while `observing`, and else in `protected`.

    It admits moves only in `enforced`, and a drain's surges and evictions also in `drained`.
    """

    observing: bool
    protected: frozenset[str]
    enforced: frozenset[str] = frozenset({EVERYWHERE})
    drained: frozenset[str] = frozenset()

    @property
    def has_lists(self) -> bool:
        """Whether it names namespaces, and so does not admit moves everywhere."""
        return self.enforced != {EVERYWHERE} or bool(self.drained)

    @property
    def only_undoing(self) -> bool:
        """Whether it admits no new move and no surge for a drain."""
        return self.observing or not (self.enforced or self.drained)

    def admits_moves(self, namespace: str) -> bool:
        return not self.observing and namespace not in self.protected and bool({namespace, EVERYWHERE} & self.enforced)

    def admits_drains(self, namespace: str) -> bool:
        """Return whether a drain's surges and evictions are admitted in a namespace."""
        listed = namespace in self.drained or (EVERYWHERE in self.drained and namespace not in self.protected)
        return self.admits_moves(namespace) or (listed and not self.observing)


def _names_in(expression: str) -> frozenset[str]:
    return frozenset(map(str, json.loads(expression)))


def read_reach(installation: InstallationReader) -> Reach | None:
    """Return the settings of the admission policy, or None if it is not in force.

    Raises:
        ApiError, CannotCheckError: it could not be read, or its settings are not plain values.
    """
    if (raw := installation.find(REACH_PATH)) is None:
        return None
    account = next((container.account for container in installation.containers_of(DESCHEDULER)), _ACCOUNT)
    if why_unrestricted(installation, account, admission_policy=REACH):
        return None
    texts = {variable["name"]: variable["expression"] for variable in raw["spec"].get("variables", ())}
    try:
        protected = _names_in(texts["protected"]) | {installation.namespace}
        lists = {name: _names_in(texts[name]) for name in ("enforced", "drained") if name in texts}
        return Reach(json.loads(texts["observing"]) is True, protected, **lists)
    except (KeyError, TypeError, ValueError) as cause:
        expected = "true or false in its variable observing, and plain names in its lists"
        seen = f"the admission policy {REACH}: expected {expected}"
        raise CannotCheckError(seen, REAPPLY) from cause


def compare_lists(policy: Policy, reach: Reach) -> Iterator[Finding]:
    """Report the namespaces about which the policy's lists and the admission policy's disagree."""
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


def is_from_overlay(installation: InstallationReader) -> bool:
    """Return whether the installation is known to come from an overlay, whose admission policy cannot be read here."""
    with suppress(ApiError):  # the check `eviction` reports it
        if admission_policy := installation.find(REACH_PATH):
            return any(
                _ANY_PREFIX in condition["expression"]
                for condition in admission_policy["spec"].get("matchConditions", ())
            )
    return False
