"""Says what happens next for a trouble, going by the moves that are under way, only observed or blocked.

The lines of `waiting.py` for nodes, objectives and Pending pods all share these sentences.
"""

import math
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Final, NamedTuple

from policies.eviction.checks.history import COOL_DOWN, JUST_MOVED, RECORDED, REFUSED_LATELY, RESTING
from policies.eviction.checks.limits import LIMITS, WINDOW, frees_at, limit_usage
from policies.eviction.checks.order import CHECK_NAMED, RefusalDuration, Trait
from policies.eviction.checks.workload import MIN_AGE
from policies.eviction.verdict.intents import NO_DESTINATION, NO_HEADROOM, NO_USEFUL_MOVE
from policies.eviction.verdict.moved_in_vain import MOVED_IN_VAIN
from policies.explain.situation import BlockedMove, Situation
from policies.rules.load.expected_overload import CLUSTER_OVERLOADED
from policies.rules.load.saturated_nodes import NO_HISTORY
from policies.values.evictions import EvictionRecord, RecordState
from policies.values.formatting import format_duration, shorten
from policies.values.messages import without_pod_name
from policies.values.status import STALE, CauseKind, State

LONGEST_CAUSE: Final = 330  # characters; a cause must fit with the advice at its end
RECENT: Final = 600.0  # seconds for which an observed move is still news
MINUTE: Final = 60
ASK_DOCTOR: Final = "Run `bayplan doctor`."
HALTS: Final[Mapping[str | None, str]] = {
    None: f"Nothing moves until the descheduler reports. {ASK_DOCTOR}",
    STALE: f"Nothing moves, because the descheduler is not reporting. {ASK_DOCTOR}",
    State.PAUSED: "Nothing moves while Bayplan is paused.",
    State.POLICY_REJECTED: "Nothing moves until the policy is fixed.",
    State.NO_RIGHT_TO_EVICT: f"Nothing moves, because Bayplan may not evict pods. {ASK_DOCTOR}",
    State.BLIND: f"Bayplan lacks metrics or other data that moves need. {ASK_DOCTOR}",
    State.STOPPED: f"A safety check has stopped all moves. {ASK_DOCTOR}",
}
# Plain words for the checks whose own messages are mostly numbers.
_PLAIN_BLOCKS: Final = {
    NO_DESTINATION: "no other node can take it",
    NO_HEADROOM: "the other nodes are too busy",
    CLUSTER_OVERLOADED: "the whole cluster is overloaded, so add nodes",
    NO_HISTORY: "Bayplan has not measured for long enough",
    "fresh-samples": "the effect of the last move is not measured yet",
    "load-ended": "the newest samples show that the load has ended",
}
# The messages of these checks state a duration, which is out of date by the time that it is read.
_TIMED_BLOCKS: Final = {
    MIN_AGE: "it has only just started",
    COOL_DOWN: "a pod of its workload has recently left this node",
    JUST_MOVED: "it has only just been moved",
    REFUSED_LATELY: "the API server has refused its eviction",
    RESTING: "the last moves did not help",
    MOVED_IN_VAIN: "the last move did not help",
    WINDOW: "no maintenance window is open",
}


class NextStep(NamedTuple):
    """What happens next. `in_seconds` or `cron_run` is the time that the sentence states, if it states one.

    `causes` names the states and safety checks that it quotes, each with its pod if it has one.
    """

    sentence: str
    in_seconds: float | None = None
    cron_run: str = ""
    causes: tuple[tuple[str, str | None], ...] = ()

    def then(self, later: NextStep) -> NextStep:
        """Return both sentences, with the time of the later one."""
        return later._replace(sentence=f"{self.sentence} {later.sentence}", causes=self.causes + later.causes)


class Wait(NamedTuple):
    """One line. `trouble` is empty if the next step names it."""

    kind: str
    name: str
    trouble: str
    following: NextStep

    @property
    def message(self) -> str:
        """The whole line."""
        return ". ".join(filter(None, (self.trouble, self.following.sentence)))

    def as_json(self) -> dict[str, Any]:
        """Return the entry of the list `waiting`."""
        outlook, seconds, cron_run, causes = self.following
        return {
            "kind": self.kind,
            "name": self.name,
            "message": self.message,
            "inSeconds": None if seconds is None else round(seconds),
            "outlook": outlook,
            "cronRun": cron_run or None,
            "causes": [{"reason": reason, "pod": pod} for reason, pod in causes],
        }


AWAITS_POLICY: Final = NextStep("What happens next depends on the new policy, which has not taken effect yet.")


def because_of(state: str | None, sentence: str) -> NextStep:
    """Return a sentence that quotes the descheduler's state."""
    return NextStep(sentence, causes=((state or "unreported", None),))


def roughly(seconds: float) -> str:
    """Round to whole minutes, since scrapes and cycles make anything finer a guess."""
    minutes = round(seconds / MINUTE)
    return format_duration(minutes * MINUTE) if minutes else "under a minute"


def in_about(seconds: float) -> str:
    """Say when something happens."""
    return f"in about {roughly(seconds)}" if round(seconds / MINUTE) else "within a minute"


def lacks_data(situation: Situation) -> bool:
    """Return whether data is missing, other than because the descheduler has just started."""
    reported = situation.reported
    return reported.state == State.BLIND and reported.cause_kind not in {CauseKind.NO_HISTORY, CauseKind.LISTING}


def why_halted(situation: Situation, *, despite_observing: bool = False) -> NextStep | None:
    """Return why no pod of the cluster moves, if that is so."""
    reported = situation.reported
    policy = situation.policy
    if reported.state in HALTS and (reported.state != State.BLIND or lacks_data(situation)):
        return because_of(reported.state, HALTS[reported.state])
    if situation.awaits_policy and reported.observing == policy.moves_pods:
        return AWAITS_POLICY
    if not policy.moves_pods and not despite_observing:
        return because_of(
            State.OBSERVING, f"Nothing will move, because Bayplan only observes ({policy.why_observing()})."
        )
    return None


def why_delayed(situation: Situation) -> NextStep | None:
    """Return what holds back some of the moves for an unknown time. The report does not say which ones."""
    reported = situation.reported
    if reported.cause_kind == CauseKind.NAMESPACE_STOPPED:
        return NextStep(f"A safety check has stopped moves in a namespace, so its pods may have to stay. {ASK_DOCTOR}")
    if reported.state == State.RESTING:
        return because_of(
            State.RESTING, "Bayplan is backing off after moves that did not help, so the next move may have to wait."
        )
    if reported.has_lagging_replica:
        return NextStep("A replica of Bayplan has not read the new policy yet, so the next move may have to wait.")
    return None


def move_under_way(records: Iterable[EvictionRecord]) -> NextStep | None:
    """Name the first of these moves that has not ended yet."""
    for record in records:
        pod = f"{record.namespace}/{record.pod}"
        if record.surging:
            return NextStep(f"{pod} is moving: it leaves once its replacement has been Ready for a while.")
        if record.awaits_replacement:
            verb = "be" if record.verification.ready_at is None else "stay"
            return NextStep(f"{pod} is moving: Bayplan waits for its replacement to {verb} Ready.")
    return None


def observed_move(
    situation: Situation, records: Sequence[EvictionRecord], blocked: Sequence[BlockedMove]
) -> NextStep | None:
    """Name the move that was only recorded, unless a real one was made lately too.

    A pod's move is recorded only once, so an old record counts for as long as the cycles still choose that pod.
    """
    policy = situation.policy
    still_chosen = {block.pod for block in blocked if block.check == RECORDED}
    recent = [
        record
        for record in records
        if situation.now - record.at <= RECENT or f"{record.namespace}/{record.pod}" in still_chosen
    ]
    if not recent or any(record.state is not RecordState.OBSERVED for record in recent):
        return None
    newest = max(recent, key=lambda record: record.at)
    if policy.acts_in(newest.namespace):
        return None
    pod = f"{newest.namespace}/{newest.pod}"
    why = policy.why_observing(newest.namespace)
    return NextStep(f"Bayplan would move {pod}, but only observes ({why}).", causes=((RECORDED, pod),))


def next_move(
    situation: Situation, records: Sequence[EvictionRecord], blocked: Sequence[BlockedMove]
) -> NextStep | None:
    """Return what the moves and the blocked moves for one subject say about its future, if there are any."""
    if step := move_made(situation, records, blocked) or why_halted(situation):
        return step
    block = first_block(situation, blocked)
    return _why_blocked(situation, block) if block else None


def move_made(
    situation: Situation, records: Sequence[EvictionRecord], blocked: Sequence[BlockedMove]
) -> NextStep | None:
    """Name the move that is under way, or else one that was only recorded."""
    is_working = situation.reported.state not in HALTS and not situation.awaits_policy
    only_observes = is_working and not _in_enforced(situation, blocked)
    would_move = observed_move(situation, records, blocked) if only_observes else None
    return move_under_way(records) or would_move


def _in_enforced(situation: Situation, blocked: Sequence[BlockedMove]) -> list[BlockedMove]:
    return [block for block in blocked if block.pod and situation.policy.acts_in(block.pod.partition("/")[0])]


def first_block(situation: Situation, blocked: Sequence[BlockedMove]) -> BlockedMove | None:
    """Return the move that is closest to being made. Those in the namespaces of `enforce` come first."""
    return min(_in_enforced(situation, blocked) or blocked, key=_block_order, default=None)


def _why_blocked(situation: Situation, block: BlockedMove) -> NextStep:
    why = describe_block(block)
    if block.until is None:
        return why
    seconds = until_cycle(situation, block.until)
    if block.check == LIMITS:
        sentence = f"A rate limit is used up, and allows the next move {in_about(seconds)}."
        return why_delayed(situation) or NextStep(sentence, seconds, causes=why.causes)
    return why.then(describe_retry(situation, "Bayplan tries again", seconds))


def describe_block(block: BlockedMove) -> NextStep:
    """Say why a move was blocked, without a time that would be out of date when it is read."""
    causes = ((block.check, block.pod),)
    if block.until is not None and block.check == LIMITS:
        return NextStep("A rate limit is used up.", causes=causes)
    plain = _PLAIN_BLOCKS if block.until is None else _TIMED_BLOCKS
    why = plain.get(block.check, block.message).rstrip(".")
    if block.check == NO_USEFUL_MOVE:  # it begins with what rules out the best node, and then counts the others
        why = why.partition("; ")[0]
    if block.pod is None:
        return NextStep(f"No pod moves for now: {shorten(f'{why}.', LONGEST_CAUSE)}", causes=causes)
    why = shorten(f"{without_pod_name(why, block.pod)}.", LONGEST_CAUSE)
    return NextStep(f"No pod may move for now. {block.pod} stays: {why}", causes=causes)


def _block_order(block: BlockedMove) -> tuple[bool, bool, RefusalDuration, float]:
    """Put the block first that ends soonest, and last those of pods that nobody expects to move."""
    is_rate_limit = block.check == LIMITS and block.until is not None
    check = CHECK_NAMED.get(block.check)
    if check is None:  # the pod itself may move, but it has no destination
        return not is_rate_limit, False, RefusalDuration.BRIEF, block.until or 0.0
    return not is_rate_limit, Trait.PART_OF_NODE in check.traits, check.duration, block.until or 0.0


def describe_retry(situation: Situation, what: str, seconds: float, *, remark: str = "") -> NextStep:
    """Add to `what` when it happens. A CronJob only knows that it has a next run."""
    if situation.reported.interval is not None:
        return NextStep(f"{what} {in_about(seconds)}{remark}.", seconds)
    run = f"first run after another {roughly(max(seconds, MINUTE))}" if seconds else "next run"
    return NextStep(f"{what} at the CronJob's {run}{remark}.", cron_run=run)


def until_cycle(situation: Situation, due: float) -> float:
    """Return the seconds until the first cycle at or after a time, or until that time if the cycles are not known."""
    reported = situation.reported
    if reported.interval and reported.cycle_at is not None:
        cycles = max(1, math.ceil((due - reported.cycle_at) / reported.interval))
        due = reported.cycle_at + cycles * reported.interval
    return max(0.0, due - situation.now)


def limits_free_at(situation: Situation) -> dict[object, float]:
    """Return when the used-up rate limits next allow a move, by node. The cluster's time has the key None."""
    policy = situation.policy
    times: dict[object, float] = {}
    for limit in policy.eviction.limits:
        # A limit that grows with the number of pods cannot be sized from here.
        if limit.scope not in {"node", "cluster"} or limit.or_share is not None:
            continue
        counted = (record for record in situation.records if record.uses_limits)
        counted = (record for record in counted if policy.counts_against(record, limit))
        for key, used_at in limit_usage(limit, counted, now=situation.now).items():
            times[key] = max(times.get(key, 0.0), frees_at(limit, used_at) or 0.0)
    return times
