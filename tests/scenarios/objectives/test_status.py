"""What `status`, `explain`, `assess` and the page say while several services miss their objectives."""

import json
import re
from contextlib import nullcontext
from dataclasses import replace

import pytest

from bayplan.assess.assessment import assess_cluster
from bayplan.assess.export import as_csv, as_json
from bayplan.assess.layout import LayoutChoice
from bayplan.assess.report import render_report
from bayplan.assess.screen import screen_lines
from bayplan.cluster.live_sources import LiveSources
from bayplan.explain.inputs import LiveInputs
from bayplan.gathering.inputs import AssessInputs
from bayplan.gathering.surroundings import Surroundings
from extender.page.frames import FrameReader
from policies.values.pods import LATENCY
from simulator.controllers.workloads import DEPLOYMENTS
from simulator.prometheus import SimulatedPrometheus
from sources.kube.listing import list_cluster
from sources.kube.report.objective_limits import TOLERANCES
from sources.signals.past_use import PresentUse, PrometheusUse
from tests.bayplan.explain.commands import Api, explain
from tests.bayplan.status.installation import DEPLOYMENT, listed, status
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow
APPS = ("cart", "checkout", "search")
CYCLE = 15  # seconds
HPA = {
    "apiVersion": "autoscaling/v2",
    "kind": "HorizontalPodAutoscaler",
    "metadata": {"name": "cart-hpa", "namespace": "shop"},
    "spec": {
        "scaleTargetRef": {"kind": "Deployment", "name": "cart"},
        "maxReplicas": 1,
        "metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": {"averageUtilization": 70}}}],
    },
}


class WatchedShop(RecommendedShop):
    """Three services run on `nodes`, beside hogs that may not move. The commands are pointed at it."""

    def __init__(self, monkeypatch, nodes, *, annotations=None, **settings):
        super().__init__(nodes=7)
        self._hog = 6.6 - 0.9 / len({*nodes})
        for app, node in zip(APPS, nodes, strict=True):
            objective = {LATENCY: "p99 <= 150ms"} | (annotations or {})
            self.deploy(app, node, uses=0.3, spec=pod_spec(), annotations=objective)
            self.use[app] = replace(self.use[app], latency=0.03)
        self.deploy("hog", *sorted({*nodes}), uses=1, requests=1, annotations=PINNED)
        self.enforce(**settings)
        self.cycles = []
        self.cluster.descheduler.on_cycle(self.cycles.append)
        api = Api()
        api.server = self.server
        api.answers |= {
            "/version": {},
            "bayplan-system/deployments": listed(DEPLOYMENT | {"status": {"readyReplicas": 2}}),
            "cronjobs": listed(),
            "configmaps": {"data": {"policy.yaml": self.policy}},
        }
        self.loaded = self.cluster.descheduler.process.setting.policy.current
        self.prometheus = SimulatedPrometheus(self.loaded.policy, self.cluster.scraper)
        monkeypatch.delenv("KUBERNETES_SERVICE_HOST", raising=False)
        monkeypatch.setattr(LiveSources, "prometheus", lambda _: self.prometheus)
        monkeypatch.setattr(LiveSources, "placement", lambda *_: None)
        monkeypatch.setattr("sources.signals.prometheus.narrowing.narrow", lambda query, *_: query)
        for command in ("status", "explain"):
            monkeypatch.setattr(f"bayplan.{command}.command.cluster_connection", lambda _: nullcontext(api))
        self.wait(300)

    def crowd(self):
        """Bring the services' nodes to 83% CPU."""
        self.uses("hog", self._hog)

    def frame(self):
        """Return what the page shows."""
        return FrameReader(self.cluster.extender.service.memory).frame(now=self.cluster.clock.now())


def lines_of(text):
    return text.partition("Objectives: ")[2].partition("\n\n")[0].splitlines()[1:]


def waits_of(found):
    return {wait["name"]: wait for wait in found["waiting"] if wait["kind"] == "objective"}


@pytest.mark.parametrize("nodes", [("n1", "n1", "n1"), ("n1", "n2", "n3")], ids=["one node", "three nodes"])
def test_each_service_has_one_line_whose_countdown_ends_in_a_decision(monkeypatch, nodes):
    promised = []
    with WatchedShop(monkeypatch, nodes) as shop:
        shop.crowd()
        for _ in range(20):
            shop.wait(21)
            found = status("-ojson")
            missed = [row["name"] for row in found["objectives"]["services"] if row["state"] == "missed"]
            waits = waits_of(found)
            if len(missed) > 1:
                text = status()
                for name in missed:
                    (line,) = (line for line in lines_of(text) if name in line)
                    assert re.match(rf"{name} missed by 1 of 1 .*(next try in \d|moving its)", line), text
                assert all(line.startswith("shop/") for line in lines_of(text)), text
                assert not re.search("Last moves.*more with", text), text
                assert not found["moves"]["last"] or "Last moves" in text
            now = shop.cluster.clock.now()
            promised += [(name, now + wait["inSeconds"]) for name, wait in waits.items() if wait["inSeconds"]]
        shop.wait(300)

    assert {name for name, _ in promised} == {f"shop/{app}" for app in APPS}
    for name, at in promised:
        # On a shared node, one decision is for all its services.
        about = "shop/" if len({*nodes}) == 1 else name
        decided = [cycle.at for cycle in shop.cycles if any(about in line.trouble for line in cycle.decisions)]
        assert min(abs(moment - at) for moment in decided) <= CYCLE, (name, at, decided)


def test_a_move_that_waits_for_another_services_starts_at_the_stated_time(monkeypatch):
    with WatchedShop(monkeypatch, ("n1", "n1", "n1")) as shop:
        shop.crowd()
        assert shop.until(shop.evicted, 400)
        shop.wait(30)
        shop.cycles.clear()
        stated = [shop.cluster.clock.now() + (wait["inSeconds"] or 0) for wait in waits_of(status("-ojson")).values()]
        assert shop.until(lambda: any(cycle.evictable for cycle in shop.cycles), 400)

    assert len(stated) == 2
    assert all(abs(at - shop.cycles[-1].at) <= CYCLE for at in stated), (stated, shop.cycles[-1].at)


def test_a_new_state_is_reported_by_the_cycle_that_sees_it_and_nothing_else_is_encoded_anew(monkeypatch):
    def annotation():
        (report,) = shop.server.all("deschedulerreports")
        return report["metadata"]["annotations"][TOLERANCES]

    with WatchedShop(monkeypatch, ("n1", "n2", "n3"), annotations=PINNED) as shop:
        calm = set()
        for _ in range(8):
            shop.wait(CYCLE)
            calm.add(annotation())
        shop.wait(CYCLE)
        for uses, missed in ((6.3, 3), (1, 0)):
            shop.uses("hog", uses)
            assert shop.until(lambda missed=missed: len(shop.cycles[-1].misses) == missed, 300)
            assert status("-ojson")["objectives"]["counts"]["missed"] == missed
        shop.deploy("new", "n4", uses=0.1, annotations={LATENCY: "p99 <= 1s"})
        shop.wait(CYCLE + 3)
        assert "shop/new" in status("-owide")

    assert len(calm) <= 3  # one for each look at the services


def test_every_command_and_the_page_name_the_same_request(monkeypatch):
    with WatchedShop(monkeypatch, ("n1", "n2", "n3"), annotations=PINNED) as shop:
        shop.server.put(HPA)
        shop.crowd()
        shop.wait(309)  # between two cycles, when the page has the last report too
        found = status("-ojson")
        text = status()
        wide = status("-owide")
        explained = explain("workload", "shop/cart")
        frame = shop.frame()
        with monkeypatch.context() as unreported:
            unreported.setattr(LiveInputs, "report", {})
            (by_itself,) = json.loads(explain("workload", "shop/cart", "-ojson"))["higherRequests"]

    cart, checkout, _ = (row["request"] for row in found["objectives"]["services"])
    assert (cart["container"], cart["cpu"], cart["hpa"], checkout["hpa"]) == ("main", "700m", "cart-hpa", None)
    assert "HPA" not in checkout["message"]
    assert text.count("a 700m CPU request may help (see -o wide)") == 3
    assert cart["message"] in wide
    assert cart["message"] in explained
    assert (by_itself["cpu"], by_itself["hpa"]) == ("700m", "cart-hpa")
    assert [row["request"]["cpu"] for row in frame["objectives"]["services"]] == ["700m"] * 3
    assert waits_of(frame) == waits_of(found)


def test_without_the_pods_pressure_no_request_is_named(monkeypatch):
    with WatchedShop(monkeypatch, ("n1", "n2", "n3"), annotations=PINNED) as shop:
        shop.cluster.scraper.has_pod_pressure = False
        shop.crowd()
        shop.wait(300)

        assert [row["request"] for row in status("-ojson")["objectives"]["services"]] == [None] * 3
        assert "CPU requests" not in explain("workload", "shop/cart")


@pytest.mark.parametrize("settings", [{"enforce": []}, {"annotations": PINNED}], ids=["observed", "blocked"])
def test_explain_states_a_miss_once(monkeypatch, settings):
    texts = []
    with WatchedShop(monkeypatch, ("n1", "n2", "n3"), **settings) as shop:
        shop.crowd()
        for _ in range(3):
            shop.wait(100)
            pod = shop.pods("cart")[0]["metadata"]["name"]
            texts += [explain("workload", "shop/cart"), explain("pod", f"shop/{pod}"), explain("node", "n1")]

    missed = [text for text in texts if "shop/cart (missed" in text]
    assert any("rule objectives" in text for text in missed)
    for text in missed:
        assert (text.count("ms against"), text.count("misses its objective")) == (1, 0), text
        assert text.count("does well") <= 1, text


class SimulatedUse(PresentUse, PrometheusUse):
    """The simulated Prometheus answers only a policy's queries, so the past is left out."""


def test_assess_lists_the_services_and_names_the_request_in_each_format(monkeypatch, tmp_path):
    with WatchedShop(monkeypatch, ("n1", "n2", "n3"), annotations=PINNED) as shop:
        shop.server.put(HPA)
        shop.deploy("silent", "n4", uses=0.1, annotations={LATENCY: "p99 <= 1s"})
        shop.crowd()
        shop.wait(300)
        cluster = list_cluster(shop.server)
        use = SimulatedUse(cluster, {}, {})
        ask = SimulatedPrometheus.instant
        monkeypatch.setattr(
            SimulatedPrometheus, "instant", lambda own, query, at: [] if query == "vector(1)" else ask(own, query, at)
        )
        use.source, use.selector = shop.prometheus, ""
        monkeypatch.setattr("bayplan.assess.assessment.choose_layout", lambda *_, **__: LayoutChoice())
        inputs = AssessInputs(
            cluster=cluster,
            source=use,
            basis="prometheus",
            prometheus_url=shop.loaded.policy.signals.prometheus.url,
            surroundings=Surroundings(live=shop.server),
        )
        assessment = assess_cluster(inputs, past=3600)

    cart, *_, silent = as_json(assessment, policy="", commands=[])["objectives"]
    assert (cart["measured"], cart["missing"], cart["request"]["cpu"], cart["request"]["hpa"]) == (
        1,
        1,
        "700m",
        "cart-hpa",
    )
    assert (silent["workload"], silent["measured"], silent["request"]) == ("shop/silent", 0, None)
    html = render_report(assessment, policy="", commands=[])
    (tmp_path / "report.html").write_text(html)
    for text in ("\n".join(screen_lines(assessment, [])), as_csv(assessment.workloads), html):
        assert "cpu: 700m" in text
        assert "1 of 1 measured by istio_request_duration_milliseconds" in text
    assert "4 services have a latency objective, of which 3 can be measured" in html


def test_a_disabled_services_line_gives_the_cause_and_not_its_last_move(monkeypatch):
    with WatchedShop(monkeypatch, ("n1", "n2", "n3")) as shop:
        shop.crowd()
        shop.wait(240)
        assert "cart" in shop.evicted()
        stopped = {"metadata": {"annotations": {LATENCY: "p99 <= 150ms"}}, "spec": {"replicas": 0}}
        with shop.server.writing() as writer:
            for app in ("cart", "search"):
                writer.patch(DEPLOYMENTS, ("shop", app), stopped)
        shop.wait(60)

        assert "shop/cart disabled it has no pod" in lines_of(status())
