"""The simulator's work grows with the job. Function calls are counted, because times depend on the machine."""

import cProfile
import pstats
import random

import pytest

from simulator.cluster import SimulatedCluster, budget, deployment, node
from simulator.controllers.standard import set_ready
from simulator.kube.objects import kind_named, merged
from simulator.kube.store import key_of
from simulator.kube.writes import PODS, DeleteOptions, is_ready
from sources.kube.decode.fields import label_selector


def with_budgets(size):
    for at in range(3 * size):
        yield deployment(f"app-{at}", namespace="shop", replicas=2, cores=0.01)
        yield budget(f"app-{at}", namespace="shop")


def one_deployment(size):
    yield merged(deployment("app", namespace="shop", replicas=10 * size, cores=0.01), {"spec": {"minReadySeconds": 1}})
    yield budget("app", namespace="shop")


def one_stateful_set(size):
    yield deployment("app", namespace="shop", replicas=10 * size, cores=0.01) | {"kind": "StatefulSet"}


def calls_to_start(objects):
    cluster = SimulatedCluster()
    cluster.server.put(node("n0"), node("n1"))
    with cProfile.Profile() as profile:
        cluster.server.put(*objects)
        cluster.step()
        cluster.clock.advance(5)
    assert all(map(is_ready, cluster.server.peek("pods")))
    return pstats.Stats(profile).total_calls


@pytest.mark.slow
@pytest.mark.parametrize("job", [with_budgets, one_deployment, one_stateful_set])
def test_ten_times_the_pods_take_about_ten_times_the_work(job):
    assert calls_to_start(job(10)) < 11 * calls_to_start(job(1))


def test_a_scrape_does_not_read_unchanged_pods_again(monkeypatch):
    cluster = SimulatedCluster()
    cluster.server.put(node("n0"), *one_deployment(1))
    cluster.run(30)
    peek, asked = cluster.server.peek, []
    monkeypatch.setattr(cluster.server, "peek", lambda plural: asked.append(plural) or peek(plural))

    cluster.clock.advance(30)

    assert "pods" not in asked
    assert len(cluster.scraper.scrapes[-1].values["cpu.pod"]) == 10


def test_budgets_agree_with_a_recount_after_any_change():
    cluster, chance, apps = SimulatedCluster(start_after=0), random.Random(1), ["a", "b", "c"]
    server = cluster.server
    server.put(node("n0"), *(deployment(app, namespace="shop", replicas=3, cores=0.1) for app in apps))
    selectors = [
        {},
        {"matchLabels": {"app": "a"}},
        {"matchExpressions": [{"key": "app", "operator": "In", "values": ["a", "b"]}]},
        {"matchExpressions": [{"key": "app", "operator": "NotIn", "values": ["a"]}]},
    ]
    for _ in range(80):
        cluster.step()
        pod, app = key_of(chance.choice([*server.peek("pods")])), chance.choice(apps)
        with server.writing() as writer:
            match chance.randrange(6):
                case 0:
                    pdb = server.find("poddisruptionbudgets", app, "shop") or budget(app, namespace="shop")
                    pdb["spec"]["selector"] = chance.choice(selectors)
                    writer.put(pdb, kind_named("poddisruptionbudgets"))
                case 1 if server.find("poddisruptionbudgets", app, "shop"):
                    writer.delete(kind_named("poddisruptionbudgets"), ("shop", app), DeleteOptions())
                case 2:
                    writer.patch(kind_named("deployments"), ("shop", app), {"spec": {"replicas": chance.randint(1, 4)}})
                case 3:
                    writer.delete(PODS, pod, DeleteOptions(grace=chance.choice([0, 30])))
                case _:
                    set_ready(pod, writer, ready=chance.choice([True, False]))

        sizes = {one["metadata"]["name"]: one["spec"]["replicas"] for one in server.peek("deployments")}
        for pdb in server.peek("poddisruptionbudgets"):
            selector = label_selector(pdb["spec"]["selector"])
            pods = [one for one in server.peek("pods") if selector.matches(one["metadata"]["labels"])]
            healthy = sum(is_ready(one) and "deletionTimestamp" not in one["metadata"] for one in pods)
            expected = sum(sizes[name] for name in {one["metadata"]["labels"]["app"] for one in pods})
            assert (pdb["status"]["currentHealthy"], pdb["status"]["expectedPods"]) == (healthy, expected)
