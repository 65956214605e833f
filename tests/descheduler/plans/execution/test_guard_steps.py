"""What stops a plan between its steps, and how it follows its surges."""

from dataclasses import replace
from functools import partial
from threading import Event

import pytest

from descheduler.evictor import AnswerKind
from descheduler.plans.dependencies import PlanDependencies
from descheduler.plans.execution.guard import (
    GuardedEvictor,
    PlanEvictions,
    PlanGuard,
    SolveStop,
    retry_transient,
)
from descheduler.plans.execution.installation import install
from descheduler.plans.execution.surges import PlanSurges
from descheduler.plans.outcome import StopReason
from policies.eviction.known_load import Samples
from policies.model.eviction import Steering
from policies.plans.purposes.base import Exchange, PlacePendingPods, RelieveNodes
from policies.values.controls import Pause
from policies.values.evictions import RecordState, Refusal
from policies.values.surges import Surge, SurgePhase
from simulator.kube.objects import merged
from sources.kube.leases import encode_pause
from tests.builders import make_pod
from tests.descheduler.plans.execution.guarded import VICTIM, evict, word
from tests.descheduler.plans.execution.surge_site import one_move
from tests.descheduler.plans.site import OWN
from tests.descheduler.plans.under_way import abort
from tests.policies.drains.cases import MARKS
from tests.policies.plans.plan_builders import make_plan
from tests.policies.situations import make_candidate, make_record, make_situation
from tests.raw import raw_namespace
from tests.simulator.kube.faults import Unconnected


class Outdated(PlacePendingPods):
    """A purpose whose own check finds that the cluster has changed."""

    overtaken_by = frozenset({"own"})

    def check_step(self, *_):
        """Refuse."""
        return Refusal("own", "no")


def test_reasons_name_what_happened(site, guard):
    assert "has not acknowledged" in replace(guard, plan=replace(guard.plan, revision=9)).check_cached().reason
    site.clock.advance(2)
    assert "expected less than 2 s" in guard.check_cached().reason
    for given, shown in (("", "no reason given"), ("late", "late")):
        site.server.put(merged(site.server.all("placementplans")[0], {"spec": {"abort": given}}))
        assert guard.check_not_aborted().reason == f"abort requested: {shown}"
    site.server.remove("planslots", "active", OWN)
    assert guard.check_still_active().reason == "the slot was deleted"
    guard.deps.slot.free()
    assert guard.check_slot_held().reason == "the slot was freed"


def test_pause_and_lasting_stop_halt_a_plan(site, guard):
    assert guard.check_not_halted() is None
    guard.deps.stops.lasting = (Refusal("ledger", "full"),)
    assert guard.check_not_halted().reason == "ledger: full"
    site.server.put(encode_pause(Pause(by="ops"), OWN))
    assert "paused by ops" in guard.check_not_halted().reason


def test_abort_is_seen_within_half_a_second_and_stops_solvers_for_good(site, guard):
    site.clock.advance(8 - site.clock.monotonic() % 8)
    guard = replace(guard, deps=replace(guard.deps, leads=lambda: True))
    repair, cancelled = SolveStop(guard), Event()
    cancelled.set()
    assert SolveStop(guard, cancelled=cancelled).is_set()
    abort(site)
    site.server.faults.add(Unconnected(), path="*/placementplans/*", user="a")

    seen = []
    for _ in range(4):
        seen.append(repair.is_set())
        site.clock.advance(0.25)

    assert seen == [False, False, True, True]
    assert SolveStop(guard, cancelled=Event()).is_set()


def test_shutdown_leaves_one_more_try(guard):
    reasons = (StopReason(word=count, reason="", passing=True) for count in "123")

    assert retry_transient(replace(guard.deps, pause=lambda _: True), reasons.__next__).word == "2"


def test_failed_renewal_puts_an_eviction_off_and_an_abort_ends_it(site, guard):
    site.server.faults.add(Unconnected(), path="*/planslots/*", user="a")
    assert GuardedEvictor(guard).evict(VICTIM).kind is AnswerKind.NOT_REACHED
    abort(site)
    assert word(evict(site, guard)) == "abort-requested"


def test_step_says_why_it_was_not_taken(site, guard):
    def reason(pod=VICTIM, loaded=site.loaded, **given):
        evictions = PlanEvictions(guard.deps, guard.plan, loaded, **{"guard": guard} | given)
        return evictions.evict(guard.plan.disruptions[0], pod)

    outdated = StopReason(word="own", reason="default/pod3-0 not evicted: own: no", overtaken=True)
    assert reason(purpose=Outdated()) == reason(guard=replace(guard, requested_for=Outdated())) == outdated
    assert reason(overtaken=lambda: StopReason(word="overtaken", reason="")).overtaken
    assert word(reason(pod=None)) == "gone"
    assert word(reason(loaded=replace(site.loaded, hash="old"))) == "policy-changed"
    site.server.faults.add(Unconnected(), path="/api/v1/*", user="a", times=99)
    site.clock.advance(5)
    assert word(reason()) == "unreadable for now"
    assert site.records() == {}


def test_only_an_enforced_step_needs_the_lock(site, guard):
    deps = replace(guard.deps, pause=lambda _: True)

    with deps.gate.step(deps.pause):
        reasons = [
            PlanEvictions(deps, guard.plan, site.loaded, guard=one).evict(guard.plan.disruptions[0], VICTIM)
            for one in (guard, None)
        ]

    assert list(map(word, reasons)) == ["stopping", None]
    assert (list(site.records().values()), site.evictions()) == (["Observed"], [])


def test_step_that_the_extender_steers_reserves_nothing(site, guard):
    assert evict(site, guard) is None
    assert [one.reserved_for for one in guard.deps.record_store.read().records] == [None]


def test_retry_reports_its_own_refusal(site, guard):
    verdicts = iter([None])
    overtaken = partial(next, verdicts, StopReason(word="overtaken", reason=""))
    evictions = PlanEvictions(guard.deps, guard.plan, site.loaded, guard=guard, overtaken=overtaken)
    site.server.faults.add(Unconnected(), path="*/planslots/*", user="a")

    assert word(evictions.evict(guard.plan.disruptions[0], VICTIM)) == "overtaken"


def begin_surge(by):
    """Return a site, a plan's evictions, and the plan's only step with its pod."""
    site = one_move()
    site.server.put(raw_namespace("default"))
    deps = site.process().deps
    cluster = deps.reader.consistent()
    (pod,) = (one for one in cluster.pods.values() if one.labels.get("app") == "web")
    plan = make_plan(cluster, move={pod.name: "n2"}, uid="")
    step = replace(plan.entries[0], surge=True)
    guard = PlanGuard(deps, deps.store.create(replace(plan, entries=(step,))), site.policy_hash)
    assert install(guard) is None
    # Only now, because the site's extender would not acknowledge a plan under the webhook.
    site.policy = site.policy.model_copy(update={"steering": Steering(by=by)})
    return site, PlanEvictions(deps, guard.plan, site.loaded, guard=guard), step, pod


def test_guard_is_asked_before_a_pod_is_detached():
    site, evictions, step, pod = begin_surge("extender")
    abort(site)
    site.server.faults.add(Unconnected(), path="*/planslots/*", user="a")

    assert [word(evictions.evict(step, pod)) for _ in range(2)] == ["unreadable for now", "abort-requested"]
    assert site.detached() == 0


def test_step_that_the_webhook_steers_reserves_its_target(monkeypatch):
    monkeypatch.setattr("descheduler.moves.rereading.why_unreached", lambda *_: None)
    _, evictions, step, pod = begin_surge("webhook")

    assert evictions.evict(step, pod) is None
    assert evictions.detached[pod.uid].reserved_for == 60


class Followed:
    """A plan's surges of the pods `a` and `b`, and their mover, which takes each to its phase in `phases`."""

    def __init__(self, guard, monkeypatch, **phases):
        monkeypatch.setattr(PlanDependencies, "surge_runner", lambda _: self)
        self.phases, self.calls, self.recheck = phases, [], None
        self.surges = PlanSurges(
            guard,
            evicted=lambda step: self.calls.append(f"{step.pod} evicted"),
            failed=lambda step, *_: self.calls.append(f"{step.pod} failed"),
        )
        assert self.surges.begun is False
        for name in "ab":
            self.surges.follow(replace(guard.plan.disruptions[0], pod=name, uid=f"uid-{name}"), self._record(name))
        assert self.surges.begun

    def _record(self, name):
        return make_record(
            name, name=name, state=RecordState.INTENT, surge=Surge(phase=SurgePhase(self.phases.get(name, "Detached")))
        )

    def advance(self, record, *, recheck, **_):
        """Note the call, and keep its last check."""
        self.calls.append(record.name)
        self.recheck = recheck
        return record

    def give_back(self, record, cause, message):
        """Note the call."""
        self.calls.append(f"{record.name} {cause}: {message}")
        return record


def test_plan_goes_on_after_a_surge_unless_its_undo_is_stuck(guard, monkeypatch):
    for phase, expected in {
        "Landed": (None, ["a", "b"], 2),
        "Done": (None, ["a", "a evicted", "b"], 1),
        "Undone": (None, ["a", "a failed", "b"], 1),
        "GivingBack": ("surge-failed", ["a"], 2),
    }.items():
        run = Followed(guard, monkeypatch, a=phase)

        assert (word(run.surges.advance()), run.calls, len(run.surges.open)) == expected


def test_surges_advance_every_two_seconds_until_the_process_stops(site, guard, monkeypatch):
    site.clock.advance(8 - site.clock.monotonic() % 8)
    deps = replace(guard.deps, leads=lambda: True, stopping=lambda: len(run.calls) == 3)
    run, seen = Followed(replace(guard, deps=deps), monkeypatch), []

    for _ in range(3):
        seen.append((word(run.surges.advance()), len(run.calls)))
        site.clock.advance(1)
    run.surges.open.clear()
    site.clock.advance(1)

    assert seen == [(None, 2), (None, 2), ("stopping", 3)]
    assert word(run.surges.advance()) == "stopping"


def test_paused_plan_advances_no_surge(site, guard, monkeypatch):
    run = Followed(guard, monkeypatch)
    site.server.put(encode_pause(Pause(by="ops"), OWN))

    assert ("paused by ops" in run.surges.advance().reason, run.calls) == (True, [])


def test_giving_back_reports_whether_every_surge_is_undone(guard, monkeypatch):
    whole, part = (Followed(guard, monkeypatch, a="Undone") for _ in range(2))

    assert not whole.surges.give_back("why")
    assert part.surges.give_back("why", keep=list(part.surges.open)[1:])
    assert whole.calls == [f"{name} not-created: the plan {guard.plan.name} has ended: why" for name in "ba"]
    assert part.calls == [f"a not-created: the plan {guard.plan.name} goes on without it: why"]


def requested_for(guard, purpose):
    exchange = Exchange(guard.plan.disruptions[0].target, excess=0.1) if purpose == "exchange" else None
    return replace(guard, requested_for=RelieveNodes(exchange=exchange))


def test_pods_of_an_exchange_go_in_order_once_all_are_replaced(site, guard, monkeypatch):
    def refusal(purpose, pod, **phases):
        run = Followed(requested_for(guard, purpose), monkeypatch, **phases)
        run.surges.advance()
        return run.recheck(make_candidate(make_pod(pod)), guard.deps.record_store.read()).message

    by_the_checks = "the cluster does not show default/a as detached"
    assert refusal("plan", "a") == refusal("exchange", "a", b="Landed") == by_the_checks
    assert refusal("exchange", "a") == "the replacement of default/b is not Ready yet"
    assert refusal("exchange", "b", a="Landed") == "default/a is evicted first"
    abort(site)
    assert "abort requested" in refusal("plan", "a")
    site.server.faults.add(Unconnected(), path="/api/v1/*", user="a", times=99)
    site.clock.advance(5)
    assert "could not be read again" in refusal("plan", "a")


class Together(PlacePendingPods):
    """A purpose under which `a` and `b` leave their node together."""

    def leaving_together(self, plan, _node):
        """Return both steps."""
        return tuple(replace(plan.disruptions[0], pod=name, uid=f"uid-{name}") for name in "ab")


def follow_together(guard, monkeypatch, **phases):
    return Followed(replace(guard, requested_for=Together()), monkeypatch, **phases)


@pytest.mark.parametrize(
    ("then", "expected"), [("Done", (None, ["a", "a evicted"])), ("GivingBack", ("surge-failed", ["a"]))]
)
def test_companion_follows_an_evicted_pod_at_once(guard, monkeypatch, then, expected):
    run = follow_together(guard, monkeypatch, a="Landed", b="Done")
    note = run.advance

    def advance(record, **more):
        return note(replace(record, surge=Surge(phase=SurgePhase(then))) if "b" in run.calls else record, **more)

    run.advance = advance

    assert (word(run.surges.advance()), run.calls[3:]) == expected
    assert run.calls[:3] == ["a", "b", "b evicted"]


def test_companions_go_once_all_are_replaced_and_have_passed_the_checks(guard, monkeypatch):
    def refusals(vetoed="", **phases):
        monkeypatch.setattr(
            "descheduler.plans.execution.surges.last_refusal",
            lambda candidate, _: Refusal("veto", "no") if candidate.pod.name == vetoed else None,
        )
        run = follow_together(guard, monkeypatch, **{"a": "Landed", "b": "Landed"} | phases)
        run.surges.advance()
        found = (run.recheck(make_candidate(make_pod(pod)), guard.deps.record_store.read()) for pod in "aba")
        return [one and one.message for one in found]

    waits = "default/b leaves with it, and may not go yet"
    assert refusals() == [waits, None, None]
    assert refusals(vetoed="b") == [waits, "no", waits]
    assert refusals(b="Detached")[0] == "the replacement of default/b is not Ready yet"


def test_only_open_surges_are_spared(guard, monkeypatch):
    run = Followed(guard, monkeypatch)
    first, second = run.surges.open

    run.surges.spare((first, guard.plan.disruptions[0]))

    assert (run.calls, [*run.surges.open]) == (["a plan-ended: no pod needs its room any more"], [second])


@pytest.mark.parametrize(("purpose", "expected"), [("exchange", ("measured", ["a"])), ("plan", (None, []))])
def test_other_half_of_an_exchange_is_judged_by_new_load_and_with_this_surge(guard, monkeypatch, purpose, expected):
    seen = []
    monkeypatch.setattr(PlanDependencies, "reread", lambda *_, load: seen.append(load) or make_situation())
    monkeypatch.setattr("descheduler.plans.execution.surges.last_refusal", lambda *_: None)
    monkeypatch.setattr(
        "descheduler.plans.execution.surges.check_awaited_room",
        lambda _plan, _node, context, _purpose: seen.append([one.name for one in context.records]),
    )
    monkeypatch.setattr(PlanDependencies, "measure_plan", lambda *_: "measured")
    run = Followed(requested_for(guard, purpose), monkeypatch, b="Landed")
    run.surges.advance(guard.deps.reader.consistent())

    assert run.recheck(make_candidate(make_pod("a")), guard.deps.record_store.read()) is None
    assert tuple(seen) == expected


@pytest.mark.parametrize(
    ("move", "waived"), [({"web-0": "n2", "web-1": "n1"}, True), ({"web-0": "n2", "web-2": "n1"}, False)]
)
def test_overloaded_target_is_no_objection_while_a_pod_is_yet_to_leave_it(guard, monkeypatch, move, waived):
    context = make_situation(samples=Samples(overloading={"uid-web-0": "n2 is overloaded"}))
    pod = replace(make_pod(), **MARKS)
    context = replace(context, cluster=replace(context.cluster, pods={**context.cluster.pods, pod.uid: pod}))
    monkeypatch.setattr(PlanDependencies, "reread", lambda *_, **__: context)
    monkeypatch.setattr(PlanGuard, "check_still_active", lambda _: None)
    run = Followed(replace(guard, plan=make_plan(context.cluster, move=move)), monkeypatch)
    run.surges.advance()

    refusal = run.recheck(make_candidate(pod), guard.deps.record_store.read())

    assert refusal == (None if waived else Refusal("no-headroom", "n2 is overloaded"))
