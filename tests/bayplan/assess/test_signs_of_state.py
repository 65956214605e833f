"""Under `recommended-v2`, a Deployment surges without a probe, unless there is a sign of state."""

from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path

import pytest

from bayplan.assess.mobility import PodVerdicts
from bayplan.gathering.inputs import read_saved
from policies.model.loading import load_preset
from policies.values.pods import SAFE_TO_EVICT, SAFE_VOLUMES
from policies.values.state_signs import sign_in_name
from policies.values.surges import SURGE
from simulator.kube.encoding import encode_pod
from sources.kube.decode.pods import decode_pod
from sources.snapshots.masking import mask
from tests.bayplan.assess.saved_workload import MAIN, WEB, app, policy_with, row, run, save

V2 = ("--policy", "recommended-v2")
SQL_PROXY = {"name": "cloud-sql-proxy", "image": "cloud-sql-proxy:2", "ports": [{"containerPort": 5432}]}
LOSES = "requests sent before the new pod listens (no readiness probe)"


@pytest.fixture(autouse=True)
def _in_own_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def annotated(key, value):
    return {"template": {"metadata": {"annotations": {key: value}}}}


def saved(spec):
    save(spec)
    with ExitStack() as stack:
        return read_saved([Path("saved.json")], stack, prometheus=None).snapshot


def movable(cluster):
    policy = load_preset("recommended-v2").policy
    return PodVerdicts(cluster, policy, namespace="bayplan-system", enrolled=True, served=None).count().movable


def test_only_like_rolling_update_frees_it_and_says_what_it_loses():
    save(app())

    found = row(*V2)

    assert (found["moves"], found["loses"]) == ("surge", LOSES)
    assert f"shop/app loses {LOSES}" in " ".join(run("assess", "saved.json", *V2).split())
    assert row(policy_with({"likeRollingUpdate": False}))["moves"] == "no"


@pytest.mark.parametrize("replicas", [2, 3])
def test_without_a_probe_it_surges_at_any_number_of_replicas(replicas):
    save(app(), replicas=replicas)

    assert row(*V2)["moves"] == "surge"


KEPT = {
    "extra at /app/drafts": {"spec": app("/app/drafts")},
    "socket": {"spec": app(more=[{"name": "socket", "hostPath": {"path": "/run"}}])},
    "it runs redis": {"spec": app(image="redis:7"), "replicas": 3},
    'it is the only replica, and "grafana"': {"spec": app(**MAIN | {"image": "grafana/grafana:12"})},
    "its port 5432 suggests PostgreSQL": {"spec": app(ports=[{"containerPort": 5432}])},
    '"runner" in its name, image or command': {"spec": app(image="ci.invalid:5000/actions-runner:2")},
    "its grace period of 600 s": {"spec": app() | {"terminationGracePeriodSeconds": 600}},
    "has the strategy Recreate": {"spec": app(), "replicas": 3, "strategy": {"type": "Recreate"}},
    "has maxSurge 0": {"spec": app(), "replicas": 3, "strategy": {"rollingUpdate": {"maxSurge": 0}}},
    f"annotation {SURGE}='false'": {"spec": app(), "replicas": 3, **annotated(SURGE, "false")},
    SAFE_TO_EVICT: {"spec": app(), **annotated(SAFE_TO_EVICT, "false")},
}


@pytest.mark.slow
@pytest.mark.parametrize(("sign", "given"), KEPT.items(), ids=KEPT)
def test_assess_and_explain_name_what_keeps_a_pod(sign, given):
    pod = save(**given)

    found = row(*V2)

    assert (found["moves"], found["loses"]) == ("no", "")
    assert sign in found["why"]
    assert sign in " ".join(run("explain", "pod", pod, "--snapshot", "saved.json", *V2).split())


@pytest.mark.parametrize(
    ("spec", "key", "value"), [(app("/data"), SAFE_VOLUMES, "extra"), (app("/run", name="cron"), SURGE, "true")]
)
def test_the_named_override_frees_it(spec, key, value):
    save(spec)
    assert f'{key}: "{value}"' in row(*V2)["why"]

    save(spec, **annotated(key, value))
    assert row(*V2)["moves"] == "surge"


def test_allowing_a_second_copy_discards_no_data():
    save(app("/data"), opt_in=SURGE)
    assert row(*V2)["moves"] == "no"


@pytest.mark.parametrize(
    ("spec", "count"),
    [
        (app(), 1),
        (app("/shared", volume="istio-data"), 1),
        (app("/home/argocd"), 1),
        (app(**MAIN | {"name": "cron"}), 0),
        (app(**MAIN | {"name": "wiki"}), 0),
        (app(**MAIN | {"ports": [{"containerPort": 6379}]}), 0),
        ({"containers": [WEB, SQL_PROXY]}, 1),
        ({"containers": [SQL_PROXY]}, 0),
        (app("/data"), 0),
        (app(image="wordpress:6"), 0),
        (app(ports=[{"containerPort": 6379}]), 0),
    ],
)
def test_masking_and_replaying_keep_the_verdict(spec, count):
    snapshot = saved(spec)
    masked = mask(snapshot, salt="salt").cluster
    pods = {
        uid: replace(one, state_sign=decode_pod(encode_pod(one, now=0)).state_sign) for uid, one in masked.pods.items()
    }

    assert [*map(movable, (snapshot.cluster, masked, replace(masked, pods=pods)))] == [count] * 3


def test_an_older_snapshot_frees_nothing():
    cluster = saved(app()).cluster

    assert not movable(replace(cluster, pods={uid: replace(one, state_sign=None) for uid, one in cluster.pods.items()}))


@pytest.mark.parametrize(
    ("name", "sign"),
    [
        ("orders-db", "db"),
        ("ordersdb", "db"),
        ("Mail_Sender", "mail"),
        ("db-scheduler", "scheduler"),
        ("nodered/node-red:4", "nodered"),
        ("redis-exporter", ""),
        ("registry.invalid/db/shop:master", ""),
        ("robot-shop", ""),
    ],
)
def test_a_sign_is_a_word_of_the_name_itself(name, sign):
    assert sign_in_name(name) == sign
