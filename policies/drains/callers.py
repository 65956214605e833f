"""Tells which callers of the Eviction API a refusal would harm, by their names and by what they have done.

`kubectl drain` is taken for a tool that does not retry if it has both `--grace-period` and a `--pod-selector` that
leads to just one held pod. A tool that skips pods, or is stopped within 10 s, can be misjudged in the same way.
"""

import json
from collections.abc import Iterable, Sequence
from fnmatch import fnmatchcase
from typing import Final

from policies.drains.surroundings import Surroundings
from policies.model.drains import Drains
from policies.values.drains import NOTE_EVERY, Drainer, EvictionHold, HoldPhase, PassCause

# They pick pods by limits of their own, and take a refusal as a reason to try the next.
_NO_DRAINERS: Final = (
    "system:serviceaccount:*:*vpa*updater*",
    "system:*vertical-pod-autoscaler*",
    "system:vpa-*",
    "system:serviceaccount:*:*descheduler*",
)
# kured, Cluster API, OpenShift and Rancher's upgrades retry, but may skip pods or be restarted in mid-drain.
_RETRYING: Final = tuple(
    f"system:serviceaccount:*:{name}"
    for name in ("*kured", "capi-manager", "machine-config-controller", "system-upgrade")
)
_PYTHON_CLIENT: Final = "OpenAPI-Generator"  # its field manager, and so that of Ansible's `k8s_drain`
_ROUND: Final = 2.0  # seconds; requests that are closer together may have been sent at once
_SECOND_ROUND_BY: Final = 15.0  # seconds
_KUBECTL_RETRIED_BY: Final = 2 * NOTE_EVERY


def is_listed(caller: str, patterns: Iterable[str]) -> bool:
    """Return whether a user name matches one of the patterns."""
    return any(fnmatchcase(caller, pattern) for pattern in patterns)


def why_exempt(caller: str, settings: Drains) -> str | None:
    """Return why a caller is never held, or None."""
    if is_listed(caller, settings.exempt_callers):
        return f"{caller} is in drains.exemptCallers"
    if is_listed(caller, _NO_DRAINERS) and not is_listed(caller, (*settings.held_callers, *settings.patient_callers)):
        return f"{caller} drains no nodes"
    return None


def advice_for(caller: str, drainer: Drainer) -> str:
    """Return the end of a refusal for a caller that may not retry. Another tool may follow kubectl's cordon."""
    if drainer not in {Drainer.UNKNOWN, Drainer.KUBECTL}:
        return ""
    return f" (if you cannot, set drains.exemptCallers: {json.dumps([caller])} in Bayplan's policy)"


def is_playbook(caller: str, surroundings: Surroundings, settings: Drains) -> bool:
    """Return whether an unknown caller is taken for Ansible, by its request and the node's cordon."""
    suspect = surroundings.asks_like_ansible() and not is_listed(caller, settings.held_callers)
    return suspect and surroundings.cordoned_by().startswith(_PYTHON_CLIENT)


def has_kept_asking(hold: EvictionHold) -> bool:
    """Return whether a caller is known to retry. One that only came back for a second round may have given up then."""
    return hold.last_request_at - hold.requested_at >= NOTE_EVERY


def is_sign_of_impatience(hold: EvictionHold) -> bool:
    """Return whether a hold shows that an unknown caller stops at a refusal, or does not retry."""
    gave_up = hold.phase is HoldPhase.CANCELLED and not has_kept_asking(hold) and hold.cause is not PassCause.HALTED
    suspect = hold.drainer is Drainer.UNKNOWN and not hold.observed and (hold.impatient or gave_up)
    return suspect and not is_listed(hold.caller, _RETRYING)


def has_stopped_at(hold: EvictionHold, drainer: Drainer, surroundings: Surroundings, *, now: float) -> bool:
    """Return whether a caller has left the node's other pods alone since one was refused.

    It has then failed, or it waits for one pod after another, so that the holds would add up.
    """
    if is_listed(hold.caller, _RETRYING):
        return False
    # kubectl also leaves pods alone, for --pod-selector, and a playbook may retry at its pace.
    unknown = drainer is Drainer.UNKNOWN or (drainer is Drainer.KUBECTL and surroundings.asks_like_ansible())
    suspect = now - hold.requested_at >= _ROUND if unknown else _is_not_kubectl(hold, drainer, now)
    return suspect and len(surroundings.holds_on(hold.node)) == 1 and surroundings.has_unasked_pod(hold)


def gets_another_round(hold: EvictionHold, surroundings: Surroundings, *, now: float) -> bool:
    """Return whether a caller that seems to have stopped at a hold is refused once more before it is judged.

    It asks in the form and at the pace of kubectl's library, and a replica may have died with its other holds.
    Noting a later round would make it look like a caller that has kept asking.
    """
    first_retry = not hold.retried_at or now - hold.retried_at < _ROUND
    return first_retry and now - hold.requested_at < NOTE_EVERY and not surroundings.asks_like_ansible()


def why_impatient(new: EvictionHold, drainer: Drainer, surroundings: Surroundings, settings: Drains) -> str | None:
    """Return why a caller cannot be expected to wait for a new hold, or None."""
    caller = new.caller
    if drainer in {Drainer.KARPENTER, Drainer.CLUSTER_AUTOSCALER}:
        return None
    if drainer is Drainer.UNKNOWN:
        if is_playbook(caller, surroundings, settings):
            return "Ansible or another Python client has cordoned the node, and may fail at a refusal"
        if surroundings.is_known_impatient() or _has_failed_elsewhere(new, surroundings):
            return f"{caller} did not wait for an earlier replacement"
    return _why_in_turns(new, drainer, surroundings, settings)


def _why_in_turns(new: EvictionHold, drainer: Drainer, surroundings: Surroundings, settings: Drains) -> str | None:
    """Describe a caller that asks for a pod only after a held one has left."""
    caller = new.caller
    now = new.requested_at
    earlier = sorted(surroundings.holds_on(new.node), key=lambda hold: hold.requested_at)
    if not earlier:
        return None
    first = earlier[0]
    if drainer is Drainer.KUBECTL:
        stopped = has_stopped_at(first, drainer, surroundings, now=now)
        failed = stopped and (first.pod_uid == new.pod_uid or surroundings.has_left(first, fresh=True))
        return f"{caller} stopped at the first refusal" if failed else None
    late = now >= _end_of_first_turn(earlier, drainer, surroundings, settings)
    running = late and not all(hold.is_silent(now) for hold in earlier)
    if running and any(surroundings.has_left(hold, fresh=hold is first) for hold in reversed(earlier)):
        return f"{caller} evicts the node's pods in turns, so further holds would add up"
    return None


def _end_of_first_turn(
    earlier: Sequence[EvictionHold], drainer: Drainer, surroundings: Surroundings, settings: Drains
) -> float:
    """Return until when a hold may begin although a held pod has left. `earlier` has the oldest hold first."""
    began = earlier[0].requested_at
    drain_began = max(began, surroundings.seen_closing_at())  # holds may be left from a cancelled drain
    if drainer is Drainer.PATIENT:
        return drain_began + settings.longest
    waited_until = max(began + _ROUND, earlier[0].last_request_at - _ROUND)
    if not any(hold.requested_at < waited_until for hold in earlier[1:]):
        return began + _ROUND
    # The caller goes on after a refusal. It may have asked for this pod too, of a replica that died before it wrote.
    return drain_began + _SECOND_ROUND_BY


def _has_failed_elsewhere(new: EvictionHold, surroundings: Surroundings) -> bool:
    """Return whether the caller has gone on to this node after a refusal, as a playbook does with its next host."""
    last = surroundings.only_open_hold()
    if last is None or last.node == new.node or has_kept_asking(last):
        return False
    return has_stopped_at(last, last.drainer, surroundings, now=new.requested_at)


def _is_not_kubectl(hold: EvictionHold, drainer: Drainer, now: float) -> bool:
    return drainer is Drainer.KUBECTL and not hold.retried_at and now - hold.requested_at >= _KUBECTL_RETRIED_BY
