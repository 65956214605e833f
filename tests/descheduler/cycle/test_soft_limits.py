"""Who is moved for a missed objective and who is not: under a hard limit, a soft one and the paper's rule."""

import math

import pytest
import yaml

from policies.model.loading import load
from simulator.kube.writes import is_ready
from tests.descheduler.cycles import eviction_times
from tests.descheduler.scripted import ScriptedSignals
from tests.descheduler.site import CPU, WIDE, Site

pytestmark = pytest.mark.slow
OBJECTIVE = 0.2  # seconds
# Latencies, as multiples of the objective.
HEALTHY, SLIGHTLY_SLOW, VERY_SLOW = 0.7, 1.2, 4.0
STEP = 15  # seconds between cycles
BRIEFLY = 18  # seconds
NOT_PLACEMENT = "not-a-placement-problem"


def policy(*, window="60s", preset=None, **eviction):
    """Return an enforcing policy with one objective for every pod."""
    objective = {"name": "p99", "selector": {}, "indicator": "p99", "age": "p99_age", "atMost": OBJECTIVE}
    document = {"enforce": ["*"], "slos": [objective | {"window": window}], "eviction": eviction}
    if preset:
        document["preset"] = preset
    else:
        document |= {"apiVersion": "bayplan.dev/v1alpha1", "kind": "Policy", "signals": {"resources": {"cpu": CPU}}}
    return load(yaml.safe_dump(document), file="policy.yaml").policy


def soft_limit():
    return policy(consecutive=3, limits=WIDE)


def breached(limit, *, latency, seconds=math.inf, slow_pods=("web-0",), node_use=0.8):
    """Return a cluster in which some of three replicas are slow from the next step on. `web-0` runs on n1."""
    site = Site(policy=limit)
    site.add("web", "n1", "rest", "rest")
    began = site.clock.now() + STEP

    def slow(moment):
        return OBJECTIVE * (latency if began <= moment < began + seconds else HEALTHY)

    latencies = {f"default/web-{number}": OBJECTIVE * HEALTHY for number in range(3)}
    latencies |= {f"default/{name}": slow for name in slow_pods}
    site.signals = ScriptedSignals(
        nodes={"n1": node_use, "n2": 0.1, "n3": 0.2, "rest": 0.1},
        pods_use=dict.fromkeys(latencies, 0.1),
        slos={"p99": latencies},
    )
    return site


def run_for_three_minutes(site):
    process = site.process()
    for _ in range(180 // STEP):
        process.run(after=STEP)
    return process


def test_under_a_hard_limit_the_very_next_cycle_evicts():
    site = breached(policy(window="0s", consecutive=1), latency=SLIGHTLY_SLOW)
    process = site.process()

    process.run()
    before_the_breach = site.evictions()
    process.run(after=STEP)

    assert (before_the_breach, site.evictions()) == ([], ["web-0"])


def test_a_small_breach_that_is_soon_over_evicts_nobody():
    site = breached(soft_limit(), latency=SLIGHTLY_SLOW, seconds=BRIEFLY)

    run_for_three_minutes(site)

    assert (site.evictions(), site.events("EvictionRefused")) == ([], [])


@pytest.mark.parametrize(
    ("latency", "seconds"), [(VERY_SLOW, BRIEFLY), (SLIGHTLY_SLOW, math.inf)], ids=["large", "lasting"]
)
def test_a_large_breach_and_a_lasting_one_evict_exactly_once(latency, seconds):
    site = breached(soft_limit(), latency=latency, seconds=seconds)

    process = run_for_three_minutes(site)
    site.policy = policy(preset="paper")  # even its rule finds nothing more to evict
    process.run(after=STEP)

    assert site.evictions() == ["web-0"]
    (record,) = site.server.all("evictionrecords")
    assert (record["status"]["state"], record["status"]["landing"]) == ("Accepted", "Moved")
    assert record["spec"]["rule"] == "soft-slo"
    assert record["status"]["node"] == record["spec"]["destination"] == "n2"
    replacement = site.server.find("pods", record["status"]["replacement"]["name"])
    assert (is_ready(replacement), replacement["spec"]["nodeName"]) == (True, "n2")
    assert "/web-0 evicted from n1 to " in dict(site.events("Evicted"))["Deployment/web"]
    assert [about for about, _ in site.events("EvictionMoved")] == ["Deployment/web"]


def test_a_large_breach_is_over_before_the_eviction_and_a_lasting_one_takes_longer():
    """A soft limit blows like a fuse: the average of the window decides, not how long anybody suffers."""

    def seconds_until_evicted(**breach):
        site = breached(soft_limit(), **breach)
        began = site.clock.monotonic() + STEP
        run_for_three_minutes(site)
        (evicted_at,) = eviction_times(site)
        return evicted_at - began

    after_a_large_breach = seconds_until_evicted(latency=VERY_SLOW, seconds=BRIEFLY)
    after_a_lasting_breach = seconds_until_evicted(latency=SLIGHTLY_SLOW)

    assert BRIEFLY < after_a_large_breach < after_a_lasting_breach


# Breaches that no move would mend, each with the words of its refusal.
NOT_MENDED_BY_A_MOVE = {
    "every replica": ({"slow_pods": ("web-0", "web-1", "web-2")}, "3 of 3 measured replicas breach p99 at once"),
    "idle node": ({"node_use": 0.1}, "at 10% load"),
}


@pytest.mark.parametrize("case", NOT_MENDED_BY_A_MOVE)
def test_what_no_move_would_mend_is_refused_by_name_everywhere(case, caplog):
    caplog.set_level("INFO")
    breach, words = NOT_MENDED_BY_A_MOVE[case]
    site = breached(soft_limit(), latency=SLIGHTLY_SLOW, **breach)

    process = run_for_three_minutes(site)

    assert site.evictions() == []
    ((about, message),) = site.events("EvictionRefused")
    assert about == "Deployment/web"
    assert message.startswith(f"no pod evicted ({NOT_PLACEMENT}): not a placement problem: ")
    assert words in message
    assert f"/web refused by {NOT_PLACEMENT}: " in caplog.text
    assert process.count("refusals_total", rail=NOT_PLACEMENT, rule="soft-slo") >= 2
    (report,) = site.server.all("deschedulerreports")
    (decision,) = report["status"]["lastRun"]["decisions"]
    assert (decision["rail"], decision["workload"]) == (NOT_PLACEMENT, "Deployment default/web")


@pytest.mark.parametrize("case", NOT_MENDED_BY_A_MOVE)
def test_the_papers_rule_evicts_all_the_same(case):
    breach, _ = NOT_MENDED_BY_A_MOVE[case]
    site = breached(policy(preset="paper"), latency=SLIGHTLY_SLOW, **breach)

    run_for_three_minutes(site)

    assert "web-0" in site.evictions()


def test_the_papers_rule_also_bears_a_small_breach_that_is_soon_over():
    site = breached(policy(preset="paper"), latency=SLIGHTLY_SLOW, seconds=BRIEFLY)

    run_for_three_minutes(site)

    assert site.evictions() == []
