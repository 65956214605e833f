"""Renders docs/reference/rails.md from the docstrings of the rails' check functions."""

from collections.abc import Iterator
from typing import Final

from policies.eviction.rails.order import RAILS, Trait
from policies.values.formatting import format_alternatives

_HEAD: Final = """\
# Rails

<!-- Generated from policies/eviction/rails by `python -m bayplan.reference`; change the docstrings there, not here. -->

A rail protects a pod, workload, node or the cluster from an eviction. Candidates are checked in this page's order, also
under `eviction.mode: observe`. Logs, events, metrics (label `rail`), records and reports show the first refusal.

A *surge* [starts the replacement first](../surge.md). A *restart* evicts a pod whose replacement may return to the same
node. A *clean-up* removes a pod that has ended. A *victim* is a pod that has been chosen for eviction.
"""
_AFTERWARDS: Final = """\
## After the rails

A candidate also needs a destination, and is checked again on fresh state just before its eviction.

| name | meaning |
|---|---|
| `no-destination` | kube-scheduler would place the pod on no other node; the message counts the nodes by reason |
| `unsafe-landing` | kube-scheduler could choose a node where the move would fail or do harm, and nothing prevents it |
| `no-useful-move` | no fully measured node that fits the pod would keep enough headroom and give a net gain |
| `moved-in-vain` | the pod or a sibling on its node was moved without benefit; a retry needs a new or clearly better \
destination, changed requests, or `eviction.coolDown.max` to pass |
| `bystander` | evicting the pod, even with others evictable within an hour, would remove less than \
`eviction.minRelief` of the excess load; the message names the pods that cause it |
| `not-worth-moving` | the pod's leaving would lower its node's [expected overload](../design/load.md) \
by less than the cost of a move |
| `unknown-load` | the nodes' signals were lost under five minutes ago, or a query that the move needs has failed |
| `resolved` | other moves already solve the problem |
| `gone` | the pod no longer exists |
"""
_PLANS: Final = """\
## For plans

[Plans](../design/plans.md) pass the same rails, with `plan.eviction` overriding `eviction`. They choose their own
destinations, and only the node limit caps victims per node. These rails are added:

| name | meaning |
|---|---|
| `max-grace` | the pod's grace period exceeds `plan.maxGrace` and, if a pod waits, `plan.waitForSlowPods` |
| `needs-surge` | no extender reserves the room, and the pod cannot surge, so a move in vain could not be undone |
| `failed-plan` | a plan that moved this workload off this node failed after validation, within \
`plan.eviction.coolDown` |
| `other-size` | the replacement could take the place of a pending sibling of another size |
| `placeholder` | the pod is a [placeholder](../design/moves.md#placeholder-pods), or needs a placeholder's room \
but may not preempt |
| `shared-volume` | another pod uses the same single-node volume |
| `no-headroom` | the target would lack [headroom](../design/moves.md#choosing-a-destination) with the pod's own load |

Plans skip these pending pods; `bayplan plan solve` lists them:

| name | meaning |
|---|---|
| `not-placed` | out-of-scope, system-critical, gated, negative-priority, nominated or terminating pods; \
a DaemonSet's, unless `plan.alsoFor` has `daemon-sets`; \
pods with uncounted DRA devices; pods with volumes while attach limits are unreadable |
| `too-large` | no eligible node would fit the pod, even if empty |
| `shared-volume` | another pending pod uses the same single-node volume |
| `gang` | too few pods of its group can be placed, or the group's minimum is unknown |

A plan is validated before its first eviction, and partly before each later one:

| name | meaning |
|---|---|
| `plan-drift` | a planned pod was deleted, moved, resized or bound, or the number of such pods changed |
| `plan-absent` | a deleted pod is still wanted but not recreated within 5 s, or a gang has too few pods left |
| `plan-node` | a target node is gone, or a move's target has been Ready for less than `plan.eviction.minPodAge` |
| `plan-room` | a node's requests would end above its allocatable |
| `plan-size` | the plan exceeds `plan.maxDisruptions` or the size of one object |
| `plan-doomed` | a rail refuses a later step, and still does 5 s later |
| `plan-worth` | a pod would be evicted for higher-priority pods that no longer exist |
| `no-gain` | an eviction gains nothing at a higher priority, or frees room no longer needed; only that step is \
skipped |
| `node-state`, `node-affinity`, `taints`, `volumes`, `csi-drivers`, `attach-limits`, `host-ports`, \
`anti-affinity`, `affinity`, `topology-spread` | kube-scheduler would reject a planned placement |
"""
_NOT_FOR: Final = {
    Trait.NOT_FOR_RESTARTS: "restarts",
    Trait.NOT_FOR_UNREADY_RESTARTS: "restarts of unready pods",
    Trait.NOT_FOR_CLEAN_UPS: "clean-ups",
    Trait.ONLY_AT_START: "surges under way",
}
_NOTES: Final = {
    Trait.LIFTED_BY_SURGE: "A surge may start despite it.",
    Trait.SURGE_WAITS: "A surge under way retries until its deadline.",
    Trait.PLAN_WAITS: "A plan retries for a few seconds.",
    Trait.OUTAGE: "Once it has stopped all evictions for a minute, it also undoes surges.",
}


def render() -> str:
    """Return the whole page."""
    return "\n".join([_HEAD, *_sections(), _AFTERWARDS, _PLANS])


def _sections() -> Iterator[str]:
    for rail in RAILS:
        waived = format_alternatives([words for trait, words in _NOT_FOR.items() if trait in rail.traits])
        notes = [f"It does not stop {waived}."] if waived else []
        notes += [words for trait, words in _NOTES.items() if trait in rail.traits]
        notes += [f"To lift it, {rail.remedy.format(section='eviction')}."] if rail.remedy else []
        yield "\n\n".join(filter(None, (f"## `{rail.name}`", rail.prose.strip(), " ".join(notes)))) + "\n"
