"""Safety checks that go by what a real controller has written, and how their refusals reach the API server.

The other checks, and loads that change, are in tests/descheduler/cycle/test_saturated_nodes.py and test_soft_limits.py.
"""

from controlplane import objects
from controlplane.waiting import wait_until
from tests.e2e.placing import resource

# The workloads of the overloaded node, each with the safety check that protects its pods.
PROTECTED = {"empty-budget": "pdb", "two-budgets": "pdb", "job": "job", "rolling": "rollout"}
# Every replica of this workload misses its objective, so no move would help.
SLOW = "slow"
NOT_PLACEMENT = "not-a-placement-problem"


def policy(placing):
    """Return an enforcing policy on gauges, which a late scrape does not distort as it does a rate."""
    cpu = resource("cpu", additive=True, pod="pod_cpu", podAge="time() - timestamp(pod_cpu)", podPer="allocatable")
    objective = {
        "name": "latency",
        "selector": {"matchLabels": {"app": SLOW}},
        "indicator": "app_latency_seconds",
        "age": "time() - timestamp(app_latency_seconds)",
        "atMost": "200ms",
        "window": "2s",
    }
    return placing.policy(signals={"resources": {"cpu": cpu}}, descheduleAfter="2s") | {
        "scope": {"namespaces": {"include": [placing.scene.namespace]}, "schedulerNames": ["default-scheduler"]},
        "steering": {"requireExtender": False},
        "slos": [objective],
        "eviction": {"minPodAge": "0s", "readyFor": "1s"},
    }


def start_workloads(scene):
    """Start the workloads on the only node. Return one pod of each protected workload, by app."""
    for app in ("empty-budget", "two-budgets", "rolling", SLOW):
        scene.deployment(app, 3)
    scene.create(objects.job("job", 1, scene.here(None)))
    scene.wait_ready("job", 1)
    pods = {app: scene.pods(app)[0]["metadata"]["name"] for app in PROTECTED}

    scene.create(objects.pdb("empty-budget", app="empty-budget", minAvailable=3))
    for name in ("one-budget", "another-budget"):
        scene.create(objects.pdb(name, app="two-budgets", minAvailable=1))
    budgets = f"/apis/policy/v1/namespaces/{scene.namespace}/poddisruptionbudgets"
    wait_until(lambda: all(one["status"]["currentHealthy"] for one in scene.api.items(budgets)), "the PDBs' status")

    # The new pod never gets Ready, so the rollout lasts.
    template = {"metadata": {"annotations": objects.UNREADY}}
    scene.api.patch(f"/apis/apps/v1/namespaces/{scene.namespace}/deployments/rolling", {"spec": {"template": template}})
    wait_until(lambda: not scene.is_at_rest("rolling"), "the rollout")
    return pods


def test_a_protected_pod_stays_and_the_refusal_names_its_check_everywhere(scene, placing):
    (hot,) = scene.nodes(1)
    pods = start_workloads(scene)
    (idle,) = scene.nodes(1)
    gauge = placing.figures.figures.gauge
    for name in pods.values():
        gauge("pod_cpu", 2.0, {"namespace": scene.namespace, "pod": name})
    for pod in scene.pods(SLOW):
        gauge("app_latency_seconds", 0.24, {"namespace": scene.namespace, "pod": pod["metadata"]["name"]})
    placing.measure(hot, cpu=1.2)
    placing.measure(idle, cpu=0.1)

    expected_checks = {f"{scene.namespace}/{pods[app]}": check for app, check in PROTECTED.items()}
    expected_checks[f"Deployment {scene.namespace}/{SLOW}"] = NOT_PLACEMENT
    expected_events = {(pods[app], f"not evicted ({check})") for app, check in PROTECTED.items()}
    expected_events.add((SLOW, f"no pod evicted ({NOT_PLACEMENT})"))

    def reported_checks():
        decisions = placing.services.report().get("lastRun", {}).get("decisions", [])
        return {line.get("pod") or line.get("workload"): line.get("rail") for line in decisions}

    def events():
        refusals = scene.events("EvictionRefused")
        return {(one["involvedObject"]["name"], one["message"].partition(": ")[0]) for one in refusals}

    with placing.services.descheduler(policy(placing)) as service:
        wait_until(lambda: reported_checks().items() >= expected_checks.items(), "the report", seen=reported_checks)
        wait_until(lambda: events() >= expected_events, "the Events", seen=events)

        log = service.program.tail(100_000)
        for app, check in PROTECTED.items():
            assert f"/{pods[app]} refused by {check}: " in log
            assert service.metric("bayplan_descheduler_refusals_total", rail=check, rule="buoyancy") >= 1

    assert scene.evictions() == []
