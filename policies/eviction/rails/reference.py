"""Renders docs/reference/rails.md from the docstrings of the rails' check functions."""

from collections.abc import Iterator
from typing import Final

from policies.eviction.rails.order import RAILS

_HEAD: Final = """\
# Rails

<!-- Generated from policies/eviction/rails by `python -m bayplan.reference`; change the docstrings there, not here. -->

A rail protects a pod, a workload, a node or the cluster from an eviction. Each candidate is checked in the order of
this page, and the first refusal is the reason that logs, events, metrics (label `rail`), records and reports show.
Observing runs (`eviction.mode: observe`) run the same checks. Accepted and refused examples of every rail are in
`tests/cases/rails/`.

Broad and permanent reasons come first: cluster-wide stops, the pod's kind and state, annotations, storage and devices,
the state of its node and workload, recent evictions, and budgets.
"""
_AFTERWARDS: Final = """\
## After the rails

A candidate that passes them all needs a destination, and is checked again on fresh state just before it is
evicted.

| name | meaning |
|---|---|
| `no-destination` | kube-scheduler would place the pod on no other node; the message counts the nodes by reason |
| `no-useful-move` | other nodes could take it, but none that is fully measured would keep enough headroom \
and give a net gain; the \
message gives the buoyancy they would have |
| `moved-in-vain` | it, or another pod of its workload here, was moved and came back, or fared no better; the \
message says what it waits for: a new destination, one with clearly more headroom, or other requests, \
for `eviction.coolDown.max` at most |
| `bystander` | neither it nor a set of pods that may go within an hour would close `eviction.minRelief` of the \
node's gap; the message names the pods that cause the load and what keeps each |
| `gone` | the pod no longer exists |
"""
_PLANS: Final = """\
## For plans

A move or eviction of a [plan](../design/plans.md) passes the same rails, with the values of `plan.eviction` in place of
those of `eviction` with the same names (refusals name them so), and as many victims of a node as its limit allows. No
destination is searched for, as the plan names it. Three more rails apply only to plans:

| name | meaning |
|---|---|
| `max-grace` | the pod may take longer to end than `plan.maxGrace`, and the whole plan would wait for it |
| `failed-plan` | a plan that took a pod of this workload off this node failed after its validation: that workload \
and node wait for `plan.eviction.coolDown` |
| `other-size` | a sibling of another size is pending, and the replacement could take its place |
| `placeholder` | it is a [placeholder](../design/buoyancy.md#4d-placeholders), whose room counts as free; or it may \
not preempt, and the plan counts on such room |
| `shared-volume` | another pod uses the same volume, and one node at a time may attach it |

A plan leaves out these pending pods, and `bayplan plan solve` lists them:

| name | meaning |
|---|---|
| `not-placed` | another scheduler's or system-critical pods, those of DaemonSets and out of `scope`, \
gated ones, those of negative priority, those that are nominated or terminating, \
those with devices by ResourceClaims or by an extended resource that \
only DRA serves, and those with volumes while the \
nodes' attach limits cannot be read |
| `too-large` | no node is eligible, or none would have room if it were empty |
| `shared-volume` | another pending pod uses the same volume, and one node at a time may attach it |
| `gang` | its group could not start: fewer of its pods can be placed than it needs at once, or what it needs is not \
known |

Before its first eviction, and in part before each one, a plan itself may be refused:

| name | meaning |
|---|---|
| `plan-drift` | a pod of the plan is gone, moved, resized or bound, or there are more or fewer of its kind than it \
was made for |
| `plan-absent` | a pod of the plan is gone, and its owner still wants it but does not \
recreate it within 5 s; or a gang has too few pods left to start |
| `plan-node` | a target node is gone, or the target of a move has been Ready for less than \
`plan.eviction.minPodAge` |
| `plan-room` | the requests on a node would exceed its allocatable at the end of the plan |
| `plan-size` | more disruptions than `plan.maxDisruptions`, or more than one object holds |
| `plan-doomed` | a rail would not let one of the later steps pass, and still would not 5 s later |
| `plan-worth` | a pod would be evicted for higher-priority pods that no longer exist |
| `no-gain` | a pod would be evicted without a gain at a higher priority, or no pod waits any more for the room \
that a step frees: that step is left out, and the plan goes on |
| `node-state`, `node-affinity`, `taints`, `volumes`, `csi-drivers`, `attach-limits`, `host-ports`, \
`anti-affinity`, `affinity`, `topology-spread` | kube-scheduler would not put a planned pod on its node, with \
all other pods placed as planned |
"""


def render() -> str:
    """Return the whole page."""
    return "\n".join([_HEAD, *_sections(), _AFTERWARDS, _PLANS])


def _sections() -> Iterator[str]:
    for rail in RAILS:
        yield f"## `{rail.name}`\n\n{rail.prose.strip()}\n"
