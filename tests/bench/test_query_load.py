"""What an extender's reader and a descheduler's cycles ask of a real Prometheus, on a simulated clock."""

from contextlib import closing

import pytest

from bench import population
from bench.loads import exporters, fleet
from bench.loads.counting import counting_proxy
from bench.loads.remote_write import receiving_prometheus
from bench.rows.queries import MOST_SAMPLES, MOST_SERIES
from controlplane.processes import RunSandbox
from policies.values.signals import Freshness
from simulator.kube.encoding import manifest
from simulator.kube.server import ApiServer
from simulator.kube.surge_policy import SURGE_POLICY
from sources.kube.listing import list_cluster
from sources.signals.factory import open_signals
from sources.signals.reader import Inventory
from tests.backfilled import Undated
from tests.descheduler.site import Process, Site
from tests.descheduler.surging import surge_rights
from tests.latency_objectives import policy_with

pytestmark = [pytest.mark.promtool, pytest.mark.slow]
NODES = 50
MINUTES = 10  # so that the rarest queries count once


class Loop(Process):
    """A process with a real reader."""

    reader = inventory = None

    def _signals(self, _loaded, inventory):
        self.inventory = inventory
        return self.reader


def site_of_the_fleet(url):
    site = Site(policy=policy_with(signals={"prometheus": {"url": url, "timeout": "14s"}}))
    world, leases = fleet.Fleet(fleet.sizes_of(NODES), rate=0), site.server.all("leases")
    world.began = site.clock.now()
    site.server = ApiServer(site.clock, controllers=())
    site.rights = surge_rights()
    site.server.put(*leases, manifest("validatingadmissionpolicies") | SURGE_POLICY)
    for number in range(NODES):
        for one in population.stored_controllers(number, fleet.PODS_PER_NODE):
            site.server.put(one | {"status": one["status"] | {"observedGeneration": 1}})
        site.server.put(population.service(number))
        site.server.put(population.node(number) | {"apiVersion": "v1", "kind": "Node"})
        site.server.put(*(world.running(pod) | {"apiVersion": "v1", "kind": "Pod"} for pod in fleet.pods_on(number)))
    return site


def test_one_extender_and_the_loop_ask_for_little(monkeypatch):
    monkeypatch.setattr("sources.signals.factory.PrometheusSource", Undated)
    # No pod changes, and a watch would wait for the clock.
    monkeypatch.setattr("descheduler.moves.rereading.catch_up", lambda _api, _kind, known: known)
    log = []
    with RunSandbox() as run, receiving_prometheus(run) as server, counting_proxy(server.url, log) as proxy:
        site = site_of_the_fleet(f"{proxy}/both")
        loop, clock = Loop(site, "a"), site.clock
        exporters.fill(server.url, NODES, now=clock.now(), until=clock.now() + 60 * (MINUTES + 2), day=False)
        nodes = Inventory(nodes=list_cluster(site.server.connect("b", site.rights)).nodes)
        with (
            closing(open_signals(site.policy, lambda: nodes, clock=clock)) as extender,
            closing(open_signals(site.policy, lambda: loop.inventory, clock=clock)) as loop.reader,
        ):
            for steps in (4, 4 * MINUTES):  # the first minute has the move and the history
                log.clear()
                for _ in range(steps):
                    loop.run(after=15)
                    latest = extender.latest(clock.now())

    assert fleet.pod_name(0, fleet.sizes_of(NODES)) in site.records()  # the hot node's largest
    assert [(one.node.states == Freshness.FRESH).sum() for one in latest.resources.values()] == [NODES] * 3
    assert any("istio" in one.text and one.series for one in log)
    assert not any(one.refused for one in log)
    assert 0 < sum(one.samples for one in log) / NODES / MINUTES <= MOST_SAMPLES
    assert sum(one.series for one in log) / NODES / MINUTES <= MOST_SERIES
