"""Warns about settings whose effect is cancelled or amplified by another section of the policy."""

from collections.abc import Iterator
from typing import Final

from policies.model import enforcing
from policies.model.document import path_text
from policies.model.fields import Remark, duration_text, seconds
from policies.model.policy import Policy
from policies.model.queries import PLACEHOLDERS, fixed_ranges, placeholders_in
from policies.model.signals import samples_wanted
from policies.values.enrolment import SECOND_SCHEDULER
from policies.values.formatting import first_and_count
from policies.values.pods import DEFAULT_SCHEDULER

_FOUR_SLOW_SCRAPES: Final = 240.0  # one a minute, as some charts have it
_MOST_NAMED: Final = 3


def policy_warnings(policy: Policy) -> Iterator[Remark]:
    """Yield the warnings that no section can give alone."""
    yield from enforcing.warnings(policy)
    yield from _hard_limits(policy)
    yield from _without_effect(policy)
    yield from _lines_without_effect(policy)
    if policy.reads_prometheus:
        yield from _placeholders(policy)
    if policy.plan.active and not policy.steers_by_webhook and not policy.expects_rivals:
        yield from _plans_undone(policy)
    if policy.plan.consolidation.enabled:
        yield from _nothing_emptied(policy)
    if policy.plan.consolidation.pack and (why := _why_nothing_is_packed(policy)):
        yield Remark(at=("plan", "consolidation", "pack"), message=f"no pod is packed: {why}")


def _why_nothing_is_packed(policy: Policy) -> str | None:
    if policy.steers_by_webhook:
        return "only the extender places new pods, but steering.by is webhook"
    if not policy.signals.with_history:
        return "no resource in signals has a history, so no peak is known"
    return None if policy.plan.consolidation.mode == "enforce" else "plan.consolidation.mode is not enforce"


def _nothing_emptied(policy: Policy) -> Iterator[Remark]:
    at = ("plan", "consolidation", "mode")
    if policy.plan.consolidation.mode == "enforce" and not policy.moves_pods:
        yield Remark(at=at, message=f"no node is emptied while {policy.why_observing()}")
    for name, selector in policy.evening_out.items():
        if not selector.compiled().requirements:
            yield Remark(at=at, message=f"no node is emptied: rules.{name} evens out all nodes")


def _placeholders(policy: Policy) -> Iterator[Remark]:
    """Warn about unknown placeholders, short fixed ranges, and queries that lack `$selector`."""
    selector = policy.signals.prometheus.selector
    unreached = []
    for at, query in policy.queries():
        for name in placeholders_in(query):
            if name not in PLACEHOLDERS:
                known = ", ".join(f"${known}" for known in PLACEHOLDERS)
                yield Remark(at=at, message=f"unknown placeholder ${name}: expected one of {known}")
        short = next((window for window in fixed_ranges(query) if seconds(window) < _FOUR_SLOW_SCRAPES), None)
        if short is not None:
            often = duration_text(seconds(short) / 4)
            message = f"[{short}] needs a sample every {often}; [$rateWindow] adapts to the scrape interval"
            yield Remark(at=at, message=message)
        if selector and selector not in policy.signals.asked(query):
            unreached.append(path_text(at))
    if unreached:
        yield Remark(
            at=("signals", "prometheus", "selector"),
            message=f"$selector is missing from {first_and_count(unreached, most=_MOST_NAMED)}: "
            "without it, a query counts the series of every cluster",
        )


def _hard_limits(policy: Policy) -> Iterator[Remark]:
    step = policy.signals.step
    for index, slo in enumerate(policy.slos):
        if samples_wanted(slo.window, step) == 1:
            yield Remark(
                at=("slos", index, "window"),
                message=f"{duration_text(slo.window)} holds only one sample at step {duration_text(step)}, so the "
                "indicator is not averaged",
            )
    if policy.signals.resources and policy.buoyancy.deschedule_after < step:
        yield Remark(
            at=("buoyancy", "descheduleAfter"),
            message=f"{duration_text(policy.buoyancy.deschedule_after)} is less than step ({duration_text(step)}), "
            "so a single evaluation can cause an eviction",
        )


def _without_effect(policy: Policy) -> Iterator[Remark]:
    memory = policy.signals.resources.get("memory")
    for name, rule in policy.rules.items():
        if rule.type == "memory" and rule.enabled and memory is not None and memory.pod_per != "allocatable":
            message = "has no effect: signals.resources.memory is not the working set; see the preset recommended-v2"
            yield Remark(at=("rules", name), message=message)
    if not policy.needs_steering and not policy.unsteered_rules and not policy.drains.enabled:
        message = "with none, no pod is evicted unless `rules` lists a rule that needs no signals"
        yield Remark(at=("signals", "source"), message=message)
    if policy.steers_by_webhook and policy.scope.scheduler_names == (SECOND_SCHEDULER,):
        message = f"scope.schedulerNames has only {SECOND_SCHEDULER}: list your own, such as {DEFAULT_SCHEDULER}"
        yield Remark(at=("steering", "by"), message=message)
    if policy.buoyancy.include_slack == "filter" and not policy.slos:
        yield Remark(at=("buoyancy", "includeSlack"), message="'filter' has no effect without any SLO")
    if policy.slos and not policy.signals.resources and policy.eviction.only_if_node_below != "off":
        yield Remark(
            at=("eviction", "onlyIfNodeBelow"),
            message="headroom is unknown without signals.resources, so SLOs cannot cause evictions; add a "
            "resource, or set this to off",
        )
    for index, slo in enumerate(policy.slos):
        for name in slo.namespaces:
            if not policy.scope.namespaces.cover(name):
                message = f"{name!r} is not in scope: no pod is evicted there"
                yield Remark(at=("slos", index, "namespaces"), message=message)


def _lines_without_effect(policy: Policy) -> Iterator[Remark]:
    if policy.objectives.latency and policy.signals.source == "none":
        yield Remark(at=("objectives", "latency"), message="has no effect: signals.source is none")
    if policy.objectives.histograms and not policy.objectives.enabled:
        yield Remark(at=("objectives", "histograms"), message="has no effect without namespaces or latency")
    for key, names in (("namespaces", policy.objectives.namespaces), ("latency", policy.objectives.latency)):
        for name in names:
            if name != "*" and not policy.scope.namespaces.cover(name.partition("/")[0]):
                yield Remark(at=("objectives", key), message=f"{name!r} is not in scope: objectives there are ignored")


def _plans_undone(policy: Policy) -> Iterator[Remark]:
    """Warn about settings that undermine plans. For example, pods outside the scope ignore reservations."""
    at = ("plan", policy.plan.asked_for[0])
    end = "may take reserved capacity, which aborts the plan"
    if DEFAULT_SCHEDULER not in policy.scope.scheduler_names:
        named = ", ".join(policy.scope.scheduler_names)
        message = f"scope.schedulerNames lists only {named}: any pods of {DEFAULT_SCHEDULER} {end}"
        yield Remark(at=at, message=message, only_with="other-schedulers")
    if policy.scope.namespaces.include:
        message = f"scope.namespaces.include is set: pods in other namespaces {end}"
        yield Remark(at=at, message=message, chosen=True)
    if policy.scope.pod_selector.compiled().requirements:
        message = f"scope.podSelector is not empty: pods that it does not match {end}"
        yield Remark(at=at, message=message, chosen=True)
