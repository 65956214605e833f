"""Two teams share nodes, and each may read only its own namespace. Anybody may read the metrics."""

import re

import pytest
from prometheus_client import generate_latest

from bayplan.plan.stored import request_plan_abort
from policies.values.other_namespaces import WITHHELD
from policies.values.pods import LATENCY, NO_EVICT
from simulator.cluster import budget, deployment, service
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure, kind_named
from simulator.loads import Profile
from simulator.services import OWN
from tests.scenarios.recommended import EVICTED_FIRST, PINNED, RecommendedShop, pod_spec
from tests.scenarios.settings import LAYOUTS

SECRETS = {"shop": re.compile(r"shop|checkout|catalog"), "lab": re.compile(r"\blab\b|forecast")}


class _Teams(RecommendedShop):
    """Workloads are named `namespace/app`."""

    def __init__(self, layout):
        super().__init__(nodes=3)
        self.layout = LAYOUTS[layout]

    def add(self, name, *nodes, cpu=0.5, uses=0.1, latency=None, **more):
        namespace, app = name.split("/")
        self.use[app] = Profile(cores=uses, cache=0, bandwidth=0, sways=0.03, latency=latency)
        spec = pod_spec(grace=2, requests={"cpu": str(cpu)})
        self.server.put(service(app, namespace=namespace))
        self.server.put(deployment(app, namespace=namespace, replicas=len(nodes), cores=cpu, spec=spec, **more))
        pods = [pod for pod in self.server.all("pods", namespace) if pod["metadata"]["labels"]["app"] == app]
        for pod, node in zip(pods, nodes, strict=True):
            if node:
                self.server.bind(pod["metadata"]["name"], node, namespace)

    def start(self, **more):
        self.enforce(**self.layout, **more)

    def scatter(self, **forecast):
        """A large pod fits on n1 once the pod of `lab` has left it."""
        self.add("shop/catalog", "n2", "n3", cpu=4, annotations=PINNED)
        self.add("lab/forecast", "n1", cpu=3, **forecast)

    def told(self, namespace, reason):
        return " ".join(one["message"] for one in self.server.all("events", namespace) if one["reason"] == reason)

    def leaks(self):
        """Return what anybody can read about a team that is not their own."""
        texts = [(one["metadata"]["namespace"], one["message"]) for one in self.server.all("events")]
        texts += [(one["metadata"]["namespace"], str(one)) for one in self.server.all("pods")]
        texts += [("any", line) for line in self.metrics().splitlines() if not line.startswith("#")]
        return [
            text for reader, text in texts for team, secret in SECRETS.items() if team != reader and secret.search(text)
        ]

    def metrics(self):
        cluster = self.cluster
        registries = [cluster.descheduler.process.metrics.registry]
        registries += [webhook.registry for webhook in (*cluster.admission, *cluster.steering)]
        registries += [cluster.extender.service.memory.metrics.registry] if cluster.extender else []
        return b"".join(map(generate_latest, registries)).decode()


@pytest.fixture(params=["own scheduler", pytest.param("webhook", marks=pytest.mark.slow)])
def teams(request):
    with _Teams(request.param) as made:
        yield made
        assert made.leaks() == []


@pytest.mark.slow
def test_a_neighbour_moves_for_an_objective_and_neither_team_learns_the_others_figures(teams):
    objective = PINNED | {LATENCY: "p99 <= 250ms"}
    teams.add("shop/checkout", "n1", "n2", "n3", uses=0.5, latency=0.05, annotations=objective)
    teams.add("shop/catalog", "n1", "n1", "n2", "n3", uses=1.5, annotations=PINNED)
    teams.add("lab/forecast", "n1", uses=3)
    teams.start()

    assert teams.until(lambda: teams.told("lab", "EvictionMoved"), 1200), teams.refusals

    to_shop, to_lab = teams.told("shop", "MovingNeighbour"), teams.told("lab", "SurgeStarted")
    assert (" ms against 250" in to_shop, "cores" in to_shop) == (True, False)
    assert ("is moving from n1" in to_lab, " ms" in to_lab, "does well" in to_lab) == (True, False, False)
    assert re.search(r"shop/checkout.* ms against 250.*lab/forecast.* cores", teams.records()[0].reason)


def test_a_plan_makes_room_across_namespaces(teams):
    teams.scatter()
    teams.start()
    teams.add("shop/checkout", None, cpu=6)

    assert teams.until(teams.records, 120), teams.refusals
    assert teams.until(lambda: "oldest_open_move_timestamp_seconds 1" in teams.metrics(), 30)
    assert teams.until(lambda: teams.places("checkout") == {"n1": 1}, 300)

    assert teams.told("lab", "Planned").endswith(f"makes room on n1 for {WITHHELD}")
    assert "goes to n1" in teams.told("shop", "Planned")
    assert "for shop/checkout" in teams.records()[0].reason


def test_a_waiting_pod_is_not_told_whose_pdb_is_in_the_way(teams):
    teams.scatter(annotations=EVICTED_FIRST)
    teams.server.put(budget("forecast", namespace="lab", unavailable=0))
    teams.start(plan={"eviction": {"minReadyReplicas": 0}})
    teams.add("shop/checkout", None, cpu=6)

    assert teams.until(lambda: teams.told("shop", "NoPlan"), 120)
    only_surges = teams.layout == LAYOUTS["webhook"]  # there the pod may not be evicted, whatever its PDB allows
    cause = "only if its replacement can start first on another node);" if only_surges else "blocked by a PDB:"
    assert teams.told("shop", "NoPlan").endswith(f"{cause} {WITHHELD}")
    assert "lab/forecast" in teams.server.all("deschedulerreports")[0]["status"]["noPlan"]["reason"]


def test_a_word_with_a_slash_is_not_taken_for_a_namespace(teams):
    teams.add("lab/forecast", "n1")
    teams.edit("n1", spec={"taints": [{"key": "broken", "effect": "NoSchedule"}]})
    teams.server.faults.add(Fail(Failure(403, "Forbidden", "myorg/app:1.2 is pinned")), path="*/eviction")
    teams.start()

    def told():
        return " ".join(event["message"] for event in teams.server.all("events", "lab"))

    assert teams.until(lambda: "myorg/app:1.2 is pinned" in told(), 900), told()


def test_no_team_reads_why_an_administrator_has_aborted_a_plan(teams):
    teams.scatter()
    teams.cluster.kubelets.start_after = 60
    teams.start()
    teams.add("shop/checkout", None, cpu=6)
    assert teams.until(teams.records, 120), teams.refusals

    request_plan_abort(teams.server, OWN, name=None, reason="the forecast team has an incident")

    assert teams.until(lambda: teams.told("shop", "PlanAborted"), 120)
    assert teams.told("shop", "PlanAborted").endswith(f"abort requested: {WITHHELD}")
    assert "the forecast team has an incident" in str(teams.server.all("placementplans")[0]["status"])


def test_an_observed_plan_names_no_unlisted_namespace(teams):
    teams.scatter()
    teams.start(enforce=["shop"])
    teams.add("shop/checkout", None, cpu=6)

    assert teams.until(lambda: "needs another namespace in" in teams.told("shop", "NoPlan"), 240)
    assert "needs lab in the list enforce" in teams.told("lab", "WouldPlan")


def test_a_new_leader_tells_of_a_plan_and_its_move_from_what_is_stored(teams):
    teams.scatter()
    teams.cluster.kubelets.start_after = 60
    teams.start()
    teams.add("shop/checkout", None, cpu=6)
    assert teams.until(teams.records, 120), teams.refusals

    teams.cluster.throttle(1, user="descheduler")  # so that the old leader cannot close its plan
    teams.restart()

    assert teams.until(lambda: "its leader was lost" in teams.told("shop", "PlanAborted"), 300)
    assert teams.until(lambda: teams.told("lab", "SurgeUndone") or teams.told("lab", "Evicted"), 300)


def test_a_small_pod_is_not_told_who_overloads_its_node(teams):
    teams.add("lab/forecast", "n1", uses=12, cpu=7, annotations=PINNED)
    teams.add("shop/checkout", "n1", "n2", "n3", uses=0.1)
    teams.install()

    assert teams.until(lambda: WITHHELD in teams.told("shop", "EvictionRefused"), 600), teams.refusals
    assert "lab/forecast" in teams.refusals["bystander"]


def test_a_plan_that_fails_its_validation_does_not_tell_why_to_the_other_team(teams):
    class OptsOut:
        def react(self, change, writer):
            if change.kind.plural == "placementplans" and change.type == "ADDED":
                writer.patch(
                    kind_named("deployments"), ("lab", "forecast"), {"metadata": {"annotations": {NO_EVICT: "true"}}}
                )

    teams.scatter()
    teams.start()
    teams.server.join(OptsOut())
    teams.add("shop/checkout", None, cpu=6)

    assert teams.until(lambda: teams.told("shop", "PlanAborted"), 120)
    assert teams.told("shop", "PlanAborted").endswith(f"no longer valid: veto: {WITHHELD}")
