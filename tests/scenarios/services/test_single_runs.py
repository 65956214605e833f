"""`recommended-v2` as a CronJob, with each source of load."""

import json
import logging
from dataclasses import replace

import pytest

from descheduler.process.service import Process
from policies.model.loading import load, policy_to_dict
from policies.scope import protected_namespaces
from policies.values.status import State
from simulator.services import OWN
from sources.policy_file import PolicyFile
from sources.signals.factory import open_signals
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.recommended import RecommendedShop, pod_spec
from tests.scenarios.settings import WEBHOOK


class CronShop(RecommendedShop):
    """Also stands for the stop event of its runs, so that the cluster goes on while they wait."""

    _renewals = ()

    def install(self, path, source="prometheus", *, grace=30, **layout):
        """Start a pod on each node, and all services but the descheduler."""
        for app, name in (("left", "n1"), ("right", "n2")):
            self.deploy(app, name, uses=0.1, spec=pod_spec(grace=grace, requests={"cpu": "3"}))
        self.cluster.run(2)
        self.cluster.clock.advance(330)
        self.enforce(after=60, signals={"source": source}, **layout)
        path.write_text(self.policy)
        self._setting = replace(self.cluster.descheduler.process.setting, stop=self, policy=PolicyFile(path, once=True))
        if source != "prometheus":
            self._setting = replace(self._setting, open_signals=open_signals)
        self.cluster.descheduler.close()
        self.cluster.descheduler = None
        while self.cluster.admission:
            self.cluster.admission.pop().close()

    def is_set(self):
        """Return that no run is terminated."""
        return False

    def wait(self, seconds):
        """Let time pass, and do the work of a run's threads."""
        for _ in range(max(1, int(seconds) // 3)):
            for renew in self._renewals:
                renew()
            super().wait(3)

    def run_job(self, *, after):
        """Make a run, which must be clean and end before the Job's deadline."""
        self.wait(after)
        process, began = Process(self._setting), self.cluster.clock.now()

        def renew_by_hand(service, **_):
            self._renewals = process.elector.step, service.deps.slot.renew
            return []

        vars(process)["_renewing"] = renew_by_hand
        result = process.run_once()
        self._renewals = ()
        assert (result.status.state, result.troubles) == (State.ACTING, {})
        assert self.cluster.clock.now() - began < 300
        return process.planned


@pytest.fixture
def shop(caplog):
    with CronShop(nodes=2) as made:
        yield made
    ours = (one for one in caplog.get_records("call") if one.name.startswith(("descheduler", "sources.policy")))
    assert not [one.message for one in ours if one.levelno >= logging.WARNING]


@pytest.mark.slow
@pytest.mark.parametrize("layout", [{}, WEBHOOK | {"enforce": ["shop"]}], ids=["extender", "webhook and list"])
@pytest.mark.parametrize("source", ["prometheus", "metrics-server"])
def test_one_run_seats_a_pod(shop, tmp_path, source, layout):
    shop.install(tmp_path / "policy.yaml", source, **layout)
    shop.deploy("new", None, uses=0.1, requests=6)

    assert shop.run_job(after=30).outcome == "Completed"
    assert None not in shop.places("new")


@pytest.mark.slow
def test_no_plan_begins_that_would_outlast_the_job(shop, tmp_path):
    shop.install(tmp_path / "policy.yaml", grace=400)
    shop.deploy("new", None, uses=0.1, requests=6)

    assert "plan.maxGrace" in shop.run_job(after=30).detail
    assert not plans(shop)


@pytest.mark.slow
def test_a_misplaced_pod_moves_without_a_history_of_load(shop, tmp_path):
    shop.install(tmp_path / "policy.yaml", "kubelet", enforce=["shop"], **WEBHOOK)
    shop.edit("n1", spec={"taints": [{"key": "old", "effect": "NoSchedule"}]})

    for pause in (15, 120, 120):
        shop.run_job(after=pause)

    assert [(one.rule, one.counts) for one in shop.records()] == [("nodeTaints", True)]


def test_a_run_keeps_the_hash_and_protects_prometheus():
    loaded = load(
        "preset: recommended-v2\nsignals: {source: kubelet, prometheus: {url: 'http://p.seen.svc'}}", file="p"
    )
    followed = loaded.for_single_run()

    assert (followed.hash, followed.policy.signals.source) == (loaded.hash, "none")
    assert "seen" in protected_namespaces(followed.policy, OWN)


def test_a_copy_of_the_preset_adapts_too():
    named = load("preset: recommended-v2\nsignals: {source: kubelet, calmStep: 0s}", file="p")
    copied = load(json.dumps(policy_to_dict(named.policy)), file="p")

    assert (copied.preset, copied.for_single_run().policy.signals.source) == (None, "none")


def test_a_run_protects_no_namespace_for_a_prometheus_outside_the_cluster():
    loaded = load(
        "preset: recommended-v2\nsignals: {source: kubelet, prometheus: {url: 'http://p.example.invalid'}}", file="p"
    )
    followed = loaded.for_single_run().policy

    assert (followed.signals.source, followed.eviction) == ("none", loaded.policy.eviction)
