"""A policy under which the simulated services enforce everything, and a workload that they may move."""

import yaml

from policies.model.presets import DEFAULT_PRESET, preset_text
from simulator.cluster import deployment, service


def policy() -> str:
    """Return the shipped preset, enforced everywhere for the pods of the default scheduler."""
    raw = yaml.safe_load(preset_text(DEFAULT_PRESET))
    raw["enforce"] = ["*"]
    raw["scope"] |= {"schedulerNames": ["default-scheduler"], "enrolment": False}
    return yaml.safe_dump(raw)


def server(name, **more):
    """Return a Deployment in `shop` with a readiness probe, and its Service."""
    raw = deployment(name, namespace="shop", **more)
    raw["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] = {"tcpSocket": {"port": 8080}}
    return raw, service(name, namespace="shop")
