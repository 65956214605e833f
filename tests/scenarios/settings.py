"""Policies, and parts of policies, that the scenarios of several features use."""

import yaml

from policies.model.loading import load

OWN_SCHEDULER = {"scope": {"schedulerNames": ["default-scheduler"], "enrolment": False}}
LAYOUTS = {"base": {}, "own scheduler": OWN_SCHEDULER, "webhook": OWN_SCHEDULER | {"steering": {"by": "webhook"}}}
WEBHOOK = {"steering": {"by": "webhook"}, "scope": {"enrolment": False, "schedulerNames": ["default-scheduler"]}}
FOR_LOAD = {
    "preset": "recommended",
    "scope": {"enrolment": False},
    "signals": {"source": "prometheus", "resources": {"memory": None, "io": None}},
    "buoyancy": {"descheduleAfter": "30s"},
}
SURGE = {"surge": {"enabled": True, "withoutProbe": True}}
ENFORCE = {"mode": "enforce"}


def enforced(**more):
    text = yaml.safe_dump({"preset": "recommended-v2", "eviction": {"mode": "enforce"}} | more)
    return load(text, file="policy.yaml").policy
