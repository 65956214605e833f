"""A small cluster with the extender, the descheduler and both webhooks, which all reload one policy file."""

from collections import deque
from dataclasses import replace

import orjson
import yaml
from prometheus_client.parser import text_string_to_metric_families

from extender.http.admin import create_admin_app
from policies.values.pods import LATENCY
from policies.values.steering import PROBE_EVENT
from simulator.kube.objects import merged
from simulator.scheduling.extenders import WsgiExtender
from simulator.services import SimulatedDescheduler, SimulatedExtender, SolvePace
from simulator.webhooks import SimulatedWebhook
from sources.policy_file import PolicyFile
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.simulator.monitoring.sources import Sources
from webhook.routes import STEERING

_NODES = ["n1", "n2", "n3", "n4", "n5"]
_CYCLES_COMPARED = 4  # some refusals are repeated or looked at again only once a minute


class Installation(RecommendedShop):
    """From the start, n1 is overloaded and `checkout` on n2 is slow, but their pods may not move.

    So the services have refusals to remember, while the cluster stays the same under every policy.
    """

    def __init__(self, path, monkeypatch, *, scrape_interval):
        super().__init__(nodes=len(_NODES))
        self._path = path
        self._cycles = deque(maxlen=_CYCLES_COMPARED)
        self.cluster.scraper.noise = 0.0
        Sources(self.cluster, monkeypatch, scrape_interval=scrape_interval)
        for node in _NODES:
            self.edit(node, metadata={"labels": {"pool": "apps"}})  # the manual's examples select this pool
        self.deploy("batch", "n1", "n1", uses=4.2, annotations=PINNED)
        self.deploy("checkout", "n2", uses=6.5, annotations=PINNED | {LATENCY: "p99 <= 250ms"})
        self.use["checkout"] = replace(self.use["checkout"], latency=0.3)
        self.deploy("base", "n3", uses=1, annotations=PINNED)
        self.deploy("web", "n3", uses=2.5, spec=pod_spec())
        self.deploy("search", "n4", uses=1.5, annotations=PINNED)
        self.deploy("cache", "n5", uses=0.5, annotations=PINNED)

    def start(self, policy):
        """Start the services."""
        cluster, server, monitoring = self.cluster, self.server, self.cluster.monitoring
        self._path.write_text(yaml.safe_dump(policy))
        self._file = PolicyFile(self._path)
        cluster.install_extender(self._file, page=True)
        # Both ways of steering are installed, so that the policy can choose.
        if cluster.extender is None:
            cluster.extender = SimulatedExtender(server, cluster.scraper, self._file, page=True, monitoring=monitoring)
            cluster.webhooks = WsgiExtender(app=cluster.extender.service.app, weight=4)
        else:
            cluster.steering = [SimulatedWebhook(server, self._file, route=STEERING, name="steering-0")]
        self._file.listen(cluster.extender.service.use_policy)
        cluster.admission = [SimulatedWebhook(server, self._file)]
        cluster.descheduler = SimulatedDescheduler(
            server, cluster.scraper, self._file, pace=SolvePace(resident=False), monitoring=monitoring
        )
        cluster.descheduler.on_cycle(self._cycles.append)
        self._configure_scheduler()

    def change(self, policy):
        """Write another policy, and let the services find it."""
        self._path.write_text(yaml.safe_dump(policy))
        self._file.poll()
        assert self._file.trouble is None
        self._configure_scheduler()

    def _configure_scheduler(self):
        policy = self._file.current.policy
        self.cluster.webhooks.down = policy.steers_by_webhook
        self.cluster.set_second_scheduler(running=policy.enrols)

    def overload_a_node(self):
        """Overload n3, from which `web` can move."""
        self.uses("base", 5.8)

    def extender_answers(self):
        """Return what the extender tells kube-scheduler and an operator."""
        self.cluster.step()  # time passes in steps of 3 s, so a Lease may be due
        service = self.cluster.extender.service
        admin = create_admin_app(
            service.readiness, service.memory.metrics.registry, service.explain, nodes=service.nodes
        ).test_client()
        scheduler = service.app.test_client()
        call = orjson.dumps({"Pod": self._new_pod(), "Nodes": None, "NodeNames": _NODES})
        readiness, metrics = admin.get("/readyz"), admin.get("/metrics")
        assert metrics.status_code == 200
        return {
            "filter": scheduler.post("/v1/filter", data=call).json,
            "prioritize": scheduler.post("/v1/prioritize", data=call).json,
            "/nodes": admin.get("/nodes").json,
            "/readyz": {"status": readiness.status_code} | _without(readiness.json, "prometheus"),
            "/metrics": _gauges(metrics.text, prefix="bayplan_extender_"),
        }

    def webhook_answers(self):
        """Return what the webhooks tell their probes, and the descheduler's probe of steering."""
        drains, steering = self.cluster.admission[0], self.cluster.steering[0]
        event = {"kind": {"kind": "Event"}, "namespace": "shop", "name": PROBE_EVENT, "object": {"metadata": {}}}
        return {
            "steering": steering.review(event | {"dryRun": True}),
            "unready": [webhook.reviewer.why_unready() for webhook in (drains, steering)],
            "troubles": [[*webhook.reviewer.troubles()] for webhook in (drains, steering)],
        }

    def drain_answers(self):
        """Drain the node of `web` for half a minute, and return whether each eviction is allowed."""
        pod = self.pods("web")[0]
        cordon = {"manager": "kubectl", "fieldsV1": {"f:spec": {"f:unschedulable": {}}}}
        self.edit(pod["spec"]["nodeName"], metadata={"managedFields": [cordon]}, spec={"unschedulable": True})
        eviction = {
            "namespace": "shop",
            "name": pod["metadata"]["name"],
            "userInfo": {"username": "admin"},
            "object": {"deleteOptions": {}},
        }
        allowed = []
        for _ in range(5):
            self.wait(6)
            allowed.append(self.cluster.admission[0].review(eviction)["allowed"])
        return {"allowed": allowed}

    def descheduler_answers(self):
        """Return the descheduler's state, its last decisions, and all its moves."""
        process, last_cycle = self.cluster.descheduler.process, self._cycles[-1]
        ready, details = process.readiness()
        decisions = (decision for cycle in self._cycles for decision in cycle.decisions)
        return {
            "policy": last_cycle.policy_hash,
            "state": (last_cycle.status.state, last_cycle.status.cause),
            "troubles": last_cycle.troubles,
            "decisions": {(decision.kind, decision.rule, decision.node, decision.check) for decision in decisions},
            "moves": {(record.rule, record.node, record.state) for record in self.records()},
            "places": {app: self.places(app) for app in self.use},
            "/readyz": {"ready": ready} | _without(details, "prometheus", "plans"),
            "/nodes": process.describe_nodes(),
            "/metrics": _gauges(process.exposition().decode(), prefix="bayplan_"),
        }

    def _new_pod(self):
        """Return a further replica of `web`, which has no node yet."""
        scheduler_name = self._file.current.policy.scope.scheduler_names[0]
        changes = {"spec": {"nodeName": None, "schedulerName": scheduler_name}, "status": None}
        return merged(self.pods("web")[0], changes | {"metadata": {"name": "new", "uid": "new"}})


def _without(report, *keys):
    return {key: value for key, value in report.items() if key not in keys}


def _gauges(text, *, prefix):
    """Return the series of the gauges that are not 0, and all ages. Counts rightly remember the old policy."""
    series = set()
    for family in text_string_to_metric_families(text):
        is_count = family.type != "gauge" or family.name.endswith(("_created", "_policy_changes"))
        if family.name.startswith(prefix) and not is_count:
            is_age = family.name.endswith("_age_seconds")
            shown = (sample for sample in family.samples if is_age or abs(sample.value) > 1e-9)
            series |= {(sample.name, *sample.labels.values()) for sample in shown}
    return series
