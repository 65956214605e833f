"""A simulated metrics-server, which serves the newest scrape to Bayplan's real reader."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from policies.model.policy import Policy
from simulator.kube.objects import Raw, timestamp
from simulator.loads import CPU
from simulator.memory import WORKING_SET
from simulator.prometheus import Scraper, SimulatedPrometheus, SimulatedScrape, simulated_reader
from sources.kube.api import ApiResponse, StatusError
from sources.signals.combined import CombinedReader
from sources.signals.metrics_server_history import KeptUsageReader
from sources.signals.reader import InventoryProvider, SignalReader


def metrics_server_reader(policy: Policy, scraper: Scraper, inventory: InventoryProvider) -> SignalReader:
    """Return the reader of a policy that keeps metrics-server's usage, with simulated objectives."""
    rest = policy.without_load()
    clock = scraper.server.clock
    return CombinedReader(
        policy,
        KeptUsageReader(policy, _MetricsApi(scraper), inventory),
        SimulatedPrometheus(rest, scraper),
        inventory,
        clock=clock,
        open_objectives=lambda asked: simulated_reader(rest, scraper, asked, clock),
    )


@dataclass(frozen=True, slots=True)
class _MetricsApi:
    """Like the real one, it forgets a pod as soon as that is deleted."""

    scraper: Scraper

    def request(self, method: str, path: str, *, query: Mapping[str, str] | None = None, **_: object) -> ApiResponse:  # noqa: ARG002  # all are reads
        namespace = path.partition("/namespaces/")[2].partition("/")[0]
        name = (query or {}).get("fieldSelector", "").partition("=")[2]
        items = [
            measured | {"timestamp": timestamp(scrape.at), "window": f"{self.scraper.interval:g}s"}
            for scrape in self.scraper.seen()[-1:]
            for measured in (self._nodes(scrape) if path.endswith("/nodes") else self._pods(scrape, namespace, name))
        ]
        return ApiResponse(200, {"metadata": {}, "items": items})

    def stream(self, path: str, **_: object) -> Iterator[dict[str, Any]]:
        raise StatusError(405, message=f"{path} cannot be watched")

    def _nodes(self, scrape: SimulatedScrape) -> Iterator[Raw]:
        for node, share in scrape.values[f"{CPU}.node"].items():
            memory = scrape.values[f"{WORKING_SET}.node"][node] + self.scraper.memory.system
            yield {"metadata": {"name": node}} | _usage(share * self.scraper.machine.cores, memory)

    def _pods(self, scrape: SimulatedScrape, namespace: str, name: str) -> Iterator[Raw]:
        values = scrape.values
        for raw in self.scraper.server.peek("pods"):
            named = {key: raw["metadata"][key] for key in ("namespace", "name")}
            pod = "/".join(named.values())
            if namespace in {"", named["namespace"]} and name in {"", named["name"]} and pod in values[f"{CPU}.pod"]:
                cores = values[f"{CPU}.pod"][pod]
                yield {"metadata": named, "containers": [_usage(cores, values[f"{WORKING_SET}.pod"][pod])]}


def _usage(cores: float, memory: float) -> Raw:
    return {"usage": {"cpu": f"{cores * 1e9:.0f}n", "memory": f"{memory / 1024:.0f}Ki"}}
