"""`bayplan explain` shows that moves wait for the memory of pods."""

from contextlib import closing, nullcontext
from types import SimpleNamespace

import pytest

from bayplan.cluster.live_sources import LiveSources
from policies.model.loading import dump
from simulator.prometheus import SimulatedPrometheus
from simulator.services import policy_file
from sources.prometheus.responses import SourceTimedOut
from tests.scenarios.drains.views import Desk
from tests.scenarios.load.full_memory import trial


@pytest.fixture(scope="module")
def full():
    """A cluster without Bayplan, in which one node has been short of memory for some minutes."""
    made = trial({"workload": "cache", "memory": "4Gi"}, duration="5m", installed=False)
    with closing(made.cluster):
        list(made.steps())
        yield made


@pytest.mark.slow
@pytest.mark.parametrize(
    ("failing", "cause"),
    [(None, None), ("present", "timed out"), ("recent", "the query for its recent values failed")],
)
def test_a_failed_query_for_the_memory_of_pods_is_the_obstacle(full, monkeypatch, failing, cause):
    class Failing(SimulatedPrometheus):
        def _evaluate(self, query, times):
            if self._names.get(query) == "memory.pod" and failing == ("recent" if len(times) > 1 else "present"):
                raise SourceTimedOut("timed out")
            return super()._evaluate(query, times)

    desk = Desk(SimpleNamespace(server=full.cluster.server, policy=policy_file(dump(full.policy))))
    monkeypatch.setattr("bayplan.explain.command.cluster_connection", lambda _: nullcontext(desk))
    monkeypatch.setattr(LiveSources, "prometheus", lambda *_: Failing(full.policy, full.cluster.scraper))
    monkeypatch.setattr(
        "sources.signals.prometheus.narrowing.narrow", lambda query, *_: query
    )  # the simulator knows no PromQL
    places = {pod["metadata"]["name"]: pod["spec"]["nodeName"] for pod in full.cluster.server.peek("pods")}
    (short,) = (node for name, node in places.items() if name.startswith("cache"))
    (web,) = (name for name, node in places.items() if name.startswith("web") and node == short)

    text = desk(f"explain pod default/{web}")

    assert ("unknown-memory" in text) == (cause is not None)
    assert (f"the memory of pods could not be read: {cause}" if cause else "wants it moved (rule memory") in text
