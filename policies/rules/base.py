"""What a rule is given, and what it declares."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace

from policies.eviction.checks.history import next_attempt
from policies.eviction.context import EvictionContext
from policies.eviction.rule_scope import CompiledRuleScope
from policies.feasibility.occupancy import Occupancy
from policies.model.policy import Policy
from policies.model.rules.base import RuleSettings
from policies.rules.analysis import SignalAnalysis
from policies.scope import PodScope
from policies.values.cluster import Cluster
from policies.values.evictions import Action, Candidate, Gain, Proposal
from policies.values.pods import Pod, asks_to_go_last


@dataclass(frozen=True, slots=True)
class RuleInput:
    """The input to an eviction rule.

    `analysis` is None if there is no signal history. Even when it is present, individual values may be missing.
    All rules and checks share the indexes of `context`. `settings` are those of the running rule.
    """

    cluster: Cluster
    policy: Policy
    analysis: SignalAnalysis | None
    context: EvictionContext = field(repr=False, compare=False)
    settings: RuleSettings | None = None
    rule: str = ""  # the running rule's name
    only_unlisted: bool = False

    @property
    def signals(self) -> SignalAnalysis:
        """The signal analysis. Only a rule that sets `needs_signals` may rely on it."""
        if self.analysis is None:
            raise LookupError("no signals available: a rule that reads them must declare needs_signals")
        return self.analysis

    @property
    def occupancy(self) -> Occupancy:
        """What occupies each node now. All rules share it, so it must not be changed."""
        return self.context.view.memo(Occupancy, self.context.new_occupancy)

    def serves(self, namespace: str) -> bool:
        """Return whether this run of a rule that `rations` is for the troubles of a namespace."""
        if not self.policy.observes_others:
            return True
        return not self.only_unlisted if self.policy.acts_in(namespace) else self.context.observing

    def covers(self, pod: Pod) -> bool:
        """Return whether a pod is within the running rule's scope."""
        return self.why_not_covered(pod) is None

    def why_not_covered(self, pod: Pod) -> str | None:
        """Return why a pod is outside the running rule's scope, or None if it is within it.

        A rule that serves every scheduler also skips the pods outside the policy's scope, such as those of DaemonSets.
        For other rules, the safety checks report such pods.
        """
        settings = self.settings
        context = self.context
        if settings is None:
            return None
        if not settings.needs_steering:
            scope = context.view.memo(
                (PodScope, id(self.policy.scope)), lambda: PodScope.of(self.policy.scope, context.own_namespace)
            )
            if (why := scope.explained(pod, any_scheduler=True)) is not None:
                return why
        excluded = CompiledRuleScope.of(settings.scope, context.view).excluded_by(pod)
        return None if excluded is None else f"out of the rule's scope (scope.{excluded})"

    def candidate(self, pod: Pod, reason: str, *, gain: Gain | None = None) -> Candidate:
        """Return a candidate for a bound pod. `gain` takes the place of the rule's own for this pod."""
        workload = self.cluster.workload_of.get(pod.uid)
        return Candidate(pod=pod, node=pod.node or "", rule=self.rule, reason=reason, workload=workload, gain=gain)


@dataclass(frozen=True, slots=True, kw_only=True)
class Rule:
    """An eviction rule, which proposes pods to evict.

    Checks, limits and feasibility checks apply to the candidates of every rule; `action` selects the checks. A rule
    with `needs_signals` is skipped if there is no signal history. `gain` tests whether a destination is an improvement.
    If it is None, measured headroom decides, and both the source and the destination must be fully measured.

    `otherwise` tells `bayplan explain` what is true of a pod that the rule does not propose. If the rule `is_local`, it
    looks only at the pod, so that command need not read the whole cluster. `rules_for` sets `name` and `settings` from
    the policy.

    A rule that `rations` proposes only some of what it finds. It runs a second time for the namespaces outside
    `enforce`, so that they take no real move's turn, and must ask `RuleInput.serves`.
    """

    name: str = ""
    propose: Callable[[RuleInput], Iterable[Proposal]]
    needs_signals: bool = True
    gain: Gain | None = None
    action: Action = Action.MOVE
    otherwise: str = "it finds no reason to evict the pod"
    is_local: bool = False
    rations: bool = False
    settings: RuleSettings | None = None

    def proposals(self, given: RuleInput) -> tuple[Proposal, ...]:
        """Return the rule's proposals, marked with its name, action and gain, without the pods outside its scope."""
        if self.needs_signals and given.analysis is None:
            return ()
        if self.settings is not None:
            given = replace(given, settings=self.settings, rule=self.name)
        return tuple(self._marked(given))

    def _marked(self, given: RuleInput) -> Iterator[Proposal]:
        for proposal in self.propose(given):
            candidates = tuple(
                _with_attempt(self.mark(candidate), given)
                for candidate in proposal.candidates
                if given.covers(candidate.pod)
            )
            if (
                given.policy.eviction.descheduler_annotations.no_eviction_policy == "Preferred"
                and proposal.overload is None
            ):
                candidates = tuple(sorted(candidates, key=lambda candidate: asks_to_go_last(candidate.pod)))
            if candidates or not proposal.candidates:
                yield replace(proposal, rule=self.name, candidates=candidates)

    def mark(self, candidate: Candidate) -> Candidate:
        return replace(
            candidate,
            rule=self.name,
            gain=candidate.gain or self.gain,
            needs_extender=self.needs_signals if self.settings is None else self.settings.needs_steering,
            # A pod that has ended cannot be restarted.
            action=Action.CLEAN_UP if self.action is Action.RESTART and candidate.pod.ended else self.action,
        )


def _with_attempt(candidate: Candidate, given: RuleInput) -> Candidate:
    """Subject an unready pod's eviction to `back-off`, since `ready-floor` and `failed-replacement` do not hold it."""
    pod = candidate.pod
    if pod.ready or pod.ended or not given.policy.serves_every_scheduler(candidate.rule):
        return candidate
    return candidate.noting(attempt=next_attempt(pod, given.context))
