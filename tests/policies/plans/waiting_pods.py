"""Waiting pods that no extender sees, and the policy that plans for them."""

import yaml

from policies.model.loading import load
from tests.builders import NOW, make_pod


def policy_with(**changes):
    return load(yaml.safe_dump({"preset": "recommended-v2", "enforce": ["*"]} | changes), file="policy.yaml").policy


def waiting(name, cpu, **changes):
    usual = {"workload": name, "scheduler_name": "default-scheduler", "created_at": NOW - 9, "unschedulable_since": NOW}
    return make_pod(name, node=None, cpu=cpu, **usual | changes)


V2, LARGE = policy_with(), waiting("large", 2800)
