"""What a service tolerates outlives a process, and judges and restrains the shipped services' moves."""

import pytest

from policies.eviction.benefit import verdict_of
from policies.values.evictions import Verdict
from sources.kube.report.objective_limits import decode_tolerances
from tests.scenarios.objectives.services import deploy_database
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.scenarios.settings import SOFT_SLO

pytestmark = pytest.mark.slow


def test_a_neighbours_move_is_judged_by_the_service_and_a_new_process_keeps_the_evidence():
    with RecommendedShop(nodes=2) as shop:
        deploy_database(shop)
        shop.deploy("batch", "n1", uses=0.1, spec=pod_spec())
        shop.enforce()
        shop.wait(60)
        shop.uses("batch", 4.5)
        shop.wait(420)
        shop.restart()
        shop.wait(75)

        (record,) = shop.records()
        known = decode_tolerances(*shop.server.all("deschedulerreports")).services["shop/db"]
        assert record.tolerated_use == pytest.approx(0.7, abs=0.02)
        limit = f"this service does well below {record.tolerated_use:.0%}"
        assert f"ms against 180: n1 is at 81% CPU, and {limit}. Its neighbour" in record.reason
        told = {(one["reason"], one["involvedObject"]["name"]) for one in shop.server.all("events")}
        assert ("MovingNeighbour", "db") in told
        assert verdict_of(record) is Verdict.HELPED
        assert known.curve[-1].use == pytest.approx(0.81, abs=0.02)


def test_soft_slo_moves_no_neighbour_and_sends_no_load_to_the_service():
    slo = {"name": "db", "selector": {}, "indicator": "latency", "age": "time() - timestamp(latency)", "atMost": 0.18}
    with RecommendedShop(nodes=2) as shop:
        deploy_database(shop)
        shop.deploy("encoder", "n2", uses=4.5, annotations=PINNED)
        shop.deploy("batch", "n2", uses=4, spec=pod_spec())
        shop.deploy("cron", "n1", uses=0.2, spec=pod_spec())
        shop.enforce(slos=[slo], rules=SOFT_SLO)
        shop.wait(45)
        assert "with a service that would not tolerate the load" in shop.refusals["no-useful-move"]

        shop.uses("batch", 0.1)
        shop.uses("encoder", 0.1)
        shop.uses("cron", 4.5)
        shop.wait(240)

        assert shop.records() == []
