"""Prometheus, metrics-server and the kubelets of one simulated cluster, behind the readers that production opens.

    with RecommendedShop() as shop:
        sources = Sources(shop.cluster, monkeypatch, scrape_interval=60)
        ...
        shop.enforce(preset="recommended-v2", signals={"source": "kubelet"})
        sources.network.latency = 3

Only the clients and the pools of threads are replaced. The extender polls in the background, so its answers can be
lost here, but they take no time.
"""

from functools import partial

from extender.scores import polling as extender_polling
from extender.scores.reader_process import ReadServer
from simulator.metrics_server import _MetricsApi
from simulator.prometheus import InProcessSlacks
from simulator.workers import InProcessWorker, received_policy
from sources.kube.api import ServerError, TimedOut
from sources.kubelet import polling as kubelet_polling
from sources.metrics_server.past import UsagePast
from sources.signals import factory, queries
from sources.signals.background import BackgroundTask
from sources.signals.prometheus import narrowing
from sources.signals.prometheus.retrying import RetryingSource
from sources.signals.promql import interval_queries
from tests.simulator.monitoring.counters import CounterScraper
from tests.simulator.monitoring.kubelets import KubeletClient, Kubelets
from tests.simulator.monitoring.network import Loss, Network
from tests.simulator.monitoring.prometheus import Prometheus

_TRUTH_INTERVAL = 5.0
_KUBELET_SAMPLE_AGE = 10.0  # metrics-server passes on the time of the kubelet's sample, which can be this old
_POLL_INTERVAL = 15.0


class Sources:
    """The `Monitoring` of a cluster. Create it before time passes.

    `scrape_interval` is that of Prometheus. `resolution` is that of metrics-server, 15 s in its own manifests.
    """

    def __init__(self, cluster, monkeypatch, *, scrape_interval=15.0, resolution=15.0, seed=1):
        truth = cluster.scraper
        truth.interval = _TRUTH_INTERVAL
        shared = {"server": truth.server, "loads": truth.loads, "machine": truth.machine, "memory": truth.memory}
        self.prometheus = CounterScraper(truth=truth, interval=scrape_interval, **shared)
        self.metrics_server = CounterScraper(truth=truth, interval=resolution, lag=_KUBELET_SAMPLE_AGE, **shared)
        self.kubelets = Kubelets(truth)
        self.network = Network(seed)
        self._clock = cluster.clock
        self._monkeypatch = monkeypatch
        cluster.monitoring = self

        for module in (queries, interval_queries, narrowing, kubelet_polling):
            monkeypatch.setattr(module, "ThreadPoolExecutor", self.network.thread_pool)
        monkeypatch.setattr(BackgroundTask, "run", lambda _, work: work())
        monkeypatch.setattr(kubelet_polling, "time", self._clock)
        monkeypatch.setattr(factory, "list_endpoints", lambda _: self.kubelets.endpoints())

    def lose_scrape(self, node):
        """Let each source miss its next scrape of a node."""
        self.prometheus.lose_scrapes(node, 1)
        self.kubelets.silence(node, _POLL_INTERVAL)
        # metrics-server needs two scrapes in a row for a rate, so it leaves the node out twice.
        self.metrics_server.lose_scrapes(node, 2)

    def for_descheduler(self, wait):
        """Return what opens the readers of one descheduler process."""
        past = UsagePast()
        return lambda policy, inventory: self._open(factory.open_signals, policy, inventory, wait=wait, past=past)

    def for_extender(self):
        """Return what opens the sources of one extender process."""
        past = UsagePast()

        def open_sources(config):
            if config.policy.signals.source == "prometheus":
                signals = self._in_child(config.policy, config.inventory)
            else:
                signals = self._open(factory.open_load, config.policy, config.inventory, past=past)
            slacks = None
            if config.wants_slack:
                slacks = InProcessSlacks(
                    config.policy, self.prometheus, config.pods, self._clock, by_workload=config.by_workload
                )
            return extender_polling.Sources(signals=signals, slacks=slacks, close=signals.close)

        return open_sources

    def _in_child(self, policy, inventory):
        def start(policy_text):
            received = received_policy(policy_text)
            return ReadServer(lambda known: self._open(factory.open_signals, received, known)).respond

        return extender_polling.SubprocessSignalReader(policy, inventory, start_worker=lambda _: InProcessWorker(start))

    def _open(self, open_reader, policy, inventory, *, wait=lambda _: None, past=None):
        """Call production's `open_reader` while it finds the simulated clients in place of the real ones."""
        prometheus = Prometheus(policy, self.prometheus, self.network, wait)
        kubelets = KubeletClient(self.kubelets, self.network, wait)
        api = _MetricsServer(_MetricsApi(self.metrics_server), self.network, wait)
        pause = partial(self.network.spend, wait=wait)
        with self._monkeypatch.context() as patch:
            patch.setattr(factory, "PrometheusSource", lambda *_, **__: prometheus)
            patch.setattr(factory, "RetryingSource", partial(RetryingSource, pause=pause))
            patch.setattr(factory, "connect_kubelets", lambda *_: kubelets)
            return open_reader(policy, inventory, api=api, clock=self._clock, past=past)


class _MetricsServer:
    """The API of metrics-server, behind the network."""

    def __init__(self, api, network, wait):
        self._api = api
        self._network = network
        self._wait = wait

    def request(self, *arguments, **options):
        loss = self._network.carry(self._wait)
        if loss is Loss.TIMED_OUT:
            raise TimedOut("no answer in time")
        if loss is Loss.OVERLOADED:
            raise ServerError(503, message="the server is currently unable to handle the request")
        return self._api.request(*arguments, **options)
