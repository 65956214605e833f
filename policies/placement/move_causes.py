"""Says why a pod moved, in words for its owners. They name nothing of another namespace, as a record's reason may."""

from typing import Final

from policies.model.policy import Policy
from policies.values.evictions import EvictionRecord
from policies.values.plans import CONSOLIDATION, KEEP_ROOM, RELIEF, RULE, UNHELD, VIOLATIONS

# By the type of a rule, or the purpose of a plan.
_CAUSES: Final = {
    "expectedOverload": "the node was overloaded",
    "buoyancy": "the node was overloaded",
    "memory": "the node was about to run out of memory",
    "soft-slo": "the pod missed its objective there",
    "objectives": "the pod missed its objective there",
    "lowNodeUtilization": "the node was fuller than others",
    "preferNoSchedule": "the pod did not tolerate a PreferNoSchedule taint of the node",
    "preferredNodeAffinity": "another node met the pod's preferred node affinity better",
    "preferredPodAffinity": "another node met the pod's preferred pod affinity or anti-affinity better",
    "softTopologySpread": "the replicas were spread less evenly than they prefer",
    "duplicates": "the node had more than its share of the replicas",
    "evenOut": "the node had more than its share of the replicas",
    "tooManyRestarts": "the pod had restarted too often",
    "failedPods": "the pod had failed",
    "podLifetime": "the pod's age or state called for a restart",
    "nodeTaints": "the pod did not tolerate a taint of the node",
    "nodeAffinity": "the node did not match the pod's node selector or affinity",
    "nodeConditions": "the node reported a problem",
    "podAntiAffinity": "required anti-affinity forbade that place",
    "podAffinity": "the pod's required pod affinity was not met there",
    "topologySpread": "the replicas broke a spread constraint",
    RULE: "a waiting pod needed room",
    UNHELD: "a waiting pod needed room",
    KEEP_ROOM: "room was being kept for large pods",
    RELIEF: "pods were rearranged to relieve a busy node",
    VIOLATIONS: "pods were rearranged to meet placement constraints",
    CONSOLIDATION: "pods were packed onto fewer nodes",
}


def describe_cause(record: EvictionRecord, policy: Policy) -> str:
    """Return the node that a pod leaves, why, and the rule's name."""
    settings = policy.rules.get(record.rule)
    cause = _CAUSES.get(record.rule if settings is None else settings.type, "the policy asked for it")
    if record.sufferers:
        cause = "a neighbour missed its objective there"
    return f"moved off {record.node}: {cause} (rule {record.rule})"
