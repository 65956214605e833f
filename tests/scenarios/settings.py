"""Policies, and parts of policies, that the scenarios of several features use."""

import yaml

from policies.model.loading import load
from policies.model.presets import preset_text

OWN_SCHEDULER = {"scope": {"schedulerNames": ["default-scheduler"], "enrolment": False}}
LAYOUTS = {"base": {}, "own scheduler": OWN_SCHEDULER, "webhook": OWN_SCHEDULER | {"steering": {"by": "webhook"}}}
WEBHOOK = {"steering": {"by": "webhook"}, "scope": {"enrolment": False, "schedulerNames": ["default-scheduler"]}}
FOR_LOAD = {
    "preset": "recommended-v2",
    "scope": {"enrolment": False},
    "signals": {"source": "prometheus", "resources": {"memory": None, "io": None}},
    "buoyancy": {"descheduleAfter": "30s"},
}
SOFT_SLO = {"objectives": "off"}  # as `rules`: leaves the entries of `slos` to the rule `soft-slo`
SURGE = {"surge": {"enabled": True, "withoutProbe": True}}
SHIPPED_SIGNALS = yaml.safe_load(preset_text("recommended-v2"))["signals"]
CPU_SIGNAL = SHIPPED_SIGNALS | {"resources": {"cpu": SHIPPED_SIGNALS["resources"]["cpu"]}}
# No preset: the rule `buoyancy` evicts pods for CPU, and nothing else is on.
BY_BUOYANCY = {
    "apiVersion": "bayplan.dev/v1alpha1",
    "kind": "Policy",
    "enforce": ["*"],
    "scope": {"schedulerNames": ["default-scheduler"]},
    "signals": CPU_SIGNAL,
}


def enforced(**more):
    text = yaml.safe_dump({"preset": "recommended-v2", "enforce": ["*"]} | more)
    return load(text, file="policy.yaml").policy
