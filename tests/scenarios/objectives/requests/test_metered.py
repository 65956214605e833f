"""Single requests in a real Prometheus, from each exporter's buckets to what the descheduler reports."""

from dataclasses import replace

import pytest

from policies.values.pods import LATENCY
from sources.kube.report.objective_limits import decode_tolerances
from tests.scenarios.objectives.requests.exporters import EXPORTERS
from tests.scenarios.objectives.requests.metered import Requests, metered, probes_and_streams
from tests.scenarios.recommended import RecommendedShop

pytestmark = [pytest.mark.promtool, pytest.mark.slow]


def traffic(pod, p99):
    exporter = EXPORTERS[pod.app]
    return [Requests(exporter, per_second=5, p99=p99), *probes_and_streams(exporter)]


def test_each_exporter_measures_its_own_service_without_probes_and_streams():
    with RecommendedShop() as shop, metered(shop.cluster, traffic) as meter:
        for app in EXPORTERS:
            shop.deploy(app, "n1", "n2", uses=0.1, annotations={LATENCY: "p99 <= 250ms"})
            shop.use[app] = replace(shop.use[app], latency=0.04)

        shop.enforce()
        shop.wait(120)

        services = decode_tolerances(shop.server.all("deschedulerreports")[0]).services
    assert max(meter.worst_p99.values()) < 0.1
    assert {name: (service.measured, service.missing) for name, service in services.items()} == {
        f"shop/{app}": (2, 0) for app in EXPORTERS
    }
