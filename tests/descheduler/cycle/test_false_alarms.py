"""What is no fault of the load's source is not reported as one."""

import pytest

from descheduler.cycle.signals import measure_pods
from descheduler.cycle.state import evaluate
from descheduler.cycle.status import status_of
from descheduler.records.store import RecordList
from policies.values.status import State
from simulator.prometheus import SequentialQueries
from sources.signals.prometheus.reader import PrometheusReader
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.descheduler.cycles import policy
from tests.descheduler.scripted import ScriptedSignals
from tests.latency_objectives import ConstantIstio


def state_of(settings, *pods, failed=()):
    signals = ScriptedSignals(nodes={"n1": 0.1}, failed=dict.fromkeys(failed, "refused"))
    history = signals.history(NOW, span=settings.history_span)
    return evaluate(make_cluster([make_node("n1")], pods), RecordList(records=(), now=NOW), history, settings)


@pytest.mark.parametrize(
    ("source", "query", "blind"),
    [("kubelet", "slo/p99", False), ("kubelet", "kubelets", True), ("prometheus", "slo/p99", True)],
)
def test_a_prometheus_that_has_only_the_objectives_does_not_blind(source, query, blind):
    settings = policy().model_copy(update={"signals": policy().signals.model_copy(update={"source": source})})
    state = state_of(settings, failed=[query])

    status = status_of(state, state.context(own_namespace="bayplan"), ())

    assert (State.BLIND in status.causes, [*state.troubles]) == (blind, [f"signal/{query}"])


@pytest.mark.parametrize(("ages", "warns"), [([10], False), ([10, 600], True)])
def test_a_replacement_that_has_no_rate_yet_causes_no_warning(ages, warns, caplog, monkeypatch):
    pods, source = [make_pod(f"web-{age}", ready_since=NOW - age) for age in ages], ConstantIstio({})
    monkeypatch.setattr(source, "instant", lambda *_: [])

    def open_reader(inventory):
        return PrometheusReader(policy(), source, lambda: inventory, asker=SequentialQueries())

    measure_pods(pods, state=state_of(policy(), *pods), open_reader=open_reader)

    assert ("gave no series" in caplog.text) is warns
