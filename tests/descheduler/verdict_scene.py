"""One move from an overloaded node, which each part of Bayplan can be asked to judge."""

from descheduler.consolidation.problem import pose
from descheduler.consolidation.survey import ConsolidationInput, Survey
from descheduler.plans.measurements import LoadMeasurements
from descheduler.plans.problem.builder import build
from policies.eviction.checks.order import under_plan
from policies.eviction.forecast import forecast_cluster
from policies.eviction.verdict.destinations import search_destinations
from policies.eviction.verdict.intents import ForecastGain
from policies.model.policy import Policy
from policies.values.controls import Controls
from policies.values.evictions import Action
from tests.builders import make_cluster, make_node, make_pod, make_workload
from tests.policies.situations import make_candidate, make_situation, make_standings

SETTINGS = {
    "apiVersion": "bayplan.dev/v1alpha1",
    "kind": "Policy",
    "enforce": ["*"],
    "signals": {"resources": {"cpu": {"node": "q", "pod": "q", "age": "q", "additive": True}}},
    "rules": {
        "nodeConditions": {"conditions": [{"type": "KernelDeadlock"}]},
        "nodeTaints": {},
        "duplicates": {},
        "memory": {},
        "tooManyRestarts": {"threshold": 5},
    },
    "eviction": {"minReadyReplicas": 0},
    "plan": {"eviction": {"minReadyReplicas": 0}},
}
SINGLE_MOVES = {
    "load": {"rule": "buoyancy"},
    "repair": {"rule": "nodeTaints", "gain": ForecastGain()},
    "optional": {"rule": "duplicates", "gain": ForecastGain()},
    "restart": {"rule": "tooManyRestarts", "gain": ForecastGain(), "action": Action.RESTART},
}


class Scene:
    """`web-0` is to leave the overloaded n1. n2 is the cooler of the other two nodes, and the one that tests spoil."""

    def __init__(self, *, n2=None, demands=None, pod=None, pods=(), records=(), plan=None):
        self.pod = make_pod(**(pod or {}))
        nodes = [make_node("n1"), make_node("n2", **(n2 or {})), make_node("n3")]
        pods = [self.pod, *pods]
        workloads = [make_workload(name, wanted=1) for name in {one.labels["app"] for one in pods}]
        self.standings = make_standings(**(demands or {"n1": 4.6, "n2": 0.5, "n3": 1.5}))
        self.context = make_situation(
            make_cluster(nodes, pods, workloads),
            policy=Policy.model_validate(SETTINGS | {"plan": SETTINGS["plan"] | (plan or {})}),
            records=tuple(records),
            standings=self.standings,
            controls=Controls(schedulers=frozenset({"bayplan-scheduler"})),
        )
        self.measured = LoadMeasurements(standings=self.standings, use={"cpu": {self.pod.uid: 0.8}})

    def ranked(self, kind, recovering=("n1",), **changes):
        """Return the destinations of a single move, the best first."""
        candidate = make_candidate(self.pod, **(SINGLE_MOVES[kind] | changes))
        found = search_destinations(candidate, forecast_cluster(self.context, self.standings, recovering))
        return [one.node for one in found.ranked]

    def relief(self):
        """Return the problem of a relief plan."""
        return build(under_plan(self.context), measured=self.measured, relief=[self.pod.uid])

    def consolidation(self):
        """Return the nodes that consolidation may send the pod to."""
        question = ConsolidationInput(context=self.context, time_limit=1, measured=self.measured, enforcing=True)
        posed = pose(Survey(question))
        problem = posed.problem.problem
        sites = problem.eligibility[problem.items[posed.layout.number[self.pod.uid]].eligible]
        return [problem.sites[site].name for site in sites if problem.sites[site].accepts]
