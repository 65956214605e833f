"""Installs Bayplan in a shop with load, and lets time pass."""

import yaml


def wait(shop, seconds):
    for _ in range(seconds // 3):
        shop.cluster.step()
        shop.cluster.clock.advance(3)


def install(shop, *, window="1m", rules=None):
    policy = {
        "preset": "recommended-v2",
        "scope": {"schedulerNames": ["default-scheduler"], "enrolment": False},
        "signals": {"resources": {"cpu": {"rateWindow": window}, "memory": None, "io": None}},
        "enforce": ["*"],
        "eviction": {"surge": {"withoutProbe": True}},
        "rules": rules or {},
    }
    shop.cluster.install(yaml.safe_dump(policy))
    shop.cluster.descheduler.on_cycle(
        lambda result: shop.refusals.update({one.check: one.message for one in result.decisions if one.check})
    )
