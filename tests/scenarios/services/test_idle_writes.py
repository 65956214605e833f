"""What the shipped services write to the API while nothing happens."""

from collections import Counter
from types import SimpleNamespace

import pytest
import yaml

from bayplan.cluster import installations
from tests.manifests import FILES, NAMESPACE
from tests.scenarios.shop import Shop


@pytest.mark.slow
def test_two_replicas_of_each_service_write_at_most_70_times_a_minute():
    election = yaml.safe_load((FILES / "kube-scheduler.yaml").read_text())["leaderElection"]
    with Shop() as shop:
        shop.deploy("web", "n1", "n2", uses=0.1)
        shop.run(30)  # until Prometheus has samples
        shop.cluster.install("{preset: recommended-v2, enforce: [shop]}")
        shop.run(60)
        shop.server.calls.clear()

        shop.run(60)

        writes = Counter(call.path for call in shop.server.calls if call.method != "GET")
    (second_extender,) = (count for path, count in writes.items() if "/leases/bayplan-extender-" in path)
    scheduler = 60 / float(election.get("retryPeriod", "2s").removesuffix("s"))
    assert writes.total() + second_extender + scheduler <= 70, writes  # the standbys of the other two only read


@pytest.mark.slow
def test_commands_wait_long_enough_to_see_an_idle_leader_renew(monkeypatch):
    with Shop() as shop:
        shop.install()
        shop.run(10)
        monkeypatch.setattr(installations, "time", SimpleNamespace(sleep=shop.run))

        # The second call begins just after a renewal.
        seen = [installations.has_leader(shop.server, NAMESPACE, shop.server.clock) for _ in range(2)]

    assert seen == [True, True]
