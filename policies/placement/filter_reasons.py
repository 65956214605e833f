"""Why the filter refuses a node, and the text that kube-scheduler shows for each reason."""

from enum import StrEnum
from typing import Final

from policies.values.pods import NOT_IN_SAMPLE


class Reason(StrEnum):
    """Why a node is refused, by the short name used in metrics and explanations."""

    BUOYANCY = "buoyancy"
    """These nodes are overloaded, counting the load that is expected from pods that have just arrived.

    What to do: No autoscaler adds a node for this reason, so add one yourself if needed.
    """
    STEERING = "steering"
    """Bayplan never filters out the last node for this reason.

    What to do: No action is needed.
    """
    PLANNED = "planned"
    """This lasts until the plan ends.

    What to do: Wait.
    """
    HELD = "held"
    """Your policy makes new pods wait during a plan.

    What to do: Wait, or set `plan.hold: reservations` and `plan.blocking: false`.
    """
    RESERVED = "reserved"
    """This lasts until the plan ends.

    What to do: If the pod cannot wait, raise its priority, or run `bayplan plan abort`.
    """
    SHUTS_OUT = "shuts-out"
    """This lasts until the plan ends.

    What to do: If the pod cannot wait, raise its priority, or run `bayplan plan abort`.
    """
    KEPT_ROOM = "kept-room"
    """`plan.keepRoom` keeps this capacity free, but only while the pod fits elsewhere.

    What to do: No action is needed.
    """
    PLACEHOLDERS = "placeholders"
    """The pod is meant to take the capacity of an overprovisioning placeholder.

    What to do: This ends within a minute.
    """
    SURGE = "surge"
    """On these nodes, the replacement could break the topology spread once the old pod is gone.

    What to do: No action is needed.
    """
    LEFT_OUT = "left-out"
    """A replacement avoids unmeasured nodes while another node fits.

    What to do: No action is needed.
    """
    DESTINATION = "destination"
    """This lasts for one scheduling attempt.

    What to do: No action is needed.
    """
    AWAITING = "awaiting"
    """This ends once that replacement is scheduled.

    What to do: Wait.
    """
    CONDITION = "condition"
    """The rule `nodeConditions` moves pods off these nodes. They are filtered out only while another node fits.

    What to do: No action is needed.
    """
    PLATFORM = "platform"
    """The replacement's image may not run on these nodes.

    What to do: No action is needed.
    """
    SAMPLE = "sample"
    """kube-scheduler offered only a sample of the nodes, and a better node lies outside it.

    What to do: Wait.
    """
    ROLLBACK = "rollback"
    """The ReplicaSet is about to delete this pod.

    What to do: This ends within a minute.
    """


# The texts must be constant. kube-scheduler groups equal texts and writes `3 <text>` into the pod's event and
# condition; a node name, number or time would cause a status patch per attempt, and each patch requeues the pod.
# Cluster Autoscaler does not call extenders, so a refusal for overload never adds a node, and its text says so.
TEXTS: Final = {
    Reason.BUOYANCY: "node(s) had buoyancy below Bayplan's threshold (overloaded, which causes no scale-up)",
    Reason.STEERING: "node(s) had this workload evicted from them by Bayplan recently",
    Reason.PLANNED: "node(s) were not where Bayplan's active plan puts this pod",
    Reason.HELD: "node(s) were kept waiting by Bayplan until its plan is carried out",
    Reason.RESERVED: "node(s) had their room promised to other pods by Bayplan's active plan",
    Reason.SHUTS_OUT: "node(s) would lose a pod of Bayplan's active plan by anti-affinity",
    Reason.KEPT_ROOM: "node(s) had their room kept for larger pods by Bayplan",
    Reason.PLACEHOLDERS: "node(s) were refused by Bayplan so that this pod preempts a placeholder",
    Reason.SURGE: "node(s) were not among those that Bayplan checked for this replacement's topology spread",
    Reason.LEFT_OUT: "node(s) were not measured by Bayplan, which recently evicted a pod of this workload",
    Reason.DESTINATION: "node(s) were not the destination that Bayplan checked for this replacement",
    Reason.AWAITING: "node(s) were reserved by Bayplan for the replacement of another pod",
    Reason.PLATFORM: "node(s) had an architecture or system that Bayplan did not check for this replacement",
    Reason.CONDITION: "node(s) had a condition for which Bayplan evicts pods",
    Reason.ROLLBACK: "node(s) were refused by Bayplan while it rolls back a move of this ReplicaSet",
    Reason.SAMPLE: NOT_IN_SAMPLE,
}
# The reasons that end with the plan.
PLAN_REASONS: Final = frozenset({Reason.PLANNED, Reason.HELD, Reason.RESERVED, Reason.SHUTS_OUT})
