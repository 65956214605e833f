"""Under `recommended-v2`, a Deployment moves as in its own rolling update, unless there is a sign of state."""

from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path

import pytest

from bayplan.assess.inputs import read_saved
from bayplan.assess.mobility import find_mobility
from policies.model.loading import load_preset
from policies.values.pods import SAFE_TO_EVICT, SAFE_VOLUMES, NodeVolume
from policies.values.state_signs import NO_PORT, may_hold_data, sign_in_name
from policies.values.surges import SURGE
from simulator.kube.encoding import encode_pod
from sources.kube.decode.pods import decode_pod
from sources.snapshots.masking import mask
from tests.bayplan.assess.saved_workload import CLAIM, MAIN, WEB, app, policy_with, row, run, save
from tests.sources.kube.raw import raw_pod

V2 = ("--policy", "recommended-v2")
PROXY = {"name": "istio-proxy", "image": "proxyv2", "ports": [{"containerPort": 15090}]}
SQL_PROXY = {"name": "cloud-sql-proxy", "image": "cloud-sql-proxy:2", "ports": [{"containerPort": 5432}]}
LOSES = "the emptyDir extra at /plugins; requests sent before the new pod listens (no readiness probe)"


@pytest.fixture(autouse=True)
def _in_own_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def with_vault(spec):
    """Add what Vault's injector adds."""

    def agent(name, home):
        mounts = [{"name": home, "mountPath": "/home/vault"}, {"name": "vault-secrets", "mountPath": "/vault/secrets"}]
        return {"name": name, "image": "hashicorp/vault:1.20", "volumeMounts": mounts}

    added = [{"name": one, "emptyDir": {"medium": "Memory"}} for one in ("home-init", "home-sidecar", "vault-secrets")]
    return {
        "initContainers": [agent("vault-agent-init", "home-init")],
        "containers": [*spec["containers"], agent("vault-agent", "home-sidecar")],
        "volumes": [*spec["volumes"], *added],
    }


def annotated(key, value):
    return {"template": {"metadata": {"annotations": {key: value}}}}


def saved(spec):
    save(spec)
    with ExitStack() as stack:
        return read_saved([Path("saved.json")], stack, prometheus=None).snapshot


def movable(cluster):
    return find_mobility(cluster, load_preset("recommended-v2").policy)[0].movable


def test_only_like_rolling_update_frees_it_and_says_what_it_loses():
    save(app())

    found = row(*V2)

    assert (found["moves"], found["loses"]) == ("surge", LOSES)
    assert f"shop/app loses {LOSES}" in " ".join(run("assess", "saved.json", *V2).split())
    assert row(policy_with({"likeRollingUpdate": False}))["moves"] == "no"


@pytest.mark.parametrize(("replicas", "moves"), [(2, "surge"), (3, "eviction")])
def test_without_a_probe_it_surges_only_if_no_replica_can_be_spared(replicas, moves):
    save(app(), replicas=replicas)

    assert row(*V2)["moves"] == moves


KEPT = {
    "its volume extra suggests data": {"spec": app("/var/lib/shop")},
    "its volume uploads suggests data": {"spec": app(volume="uploads")},
    "its volume logs suggests data": {"spec": app("/opt/kafka-logs", volume="logs")},
    "its volume site suggests data": {"spec": app("/usr/share/nginx/html", volume="site")},
    "it has the host path socket": {"spec": app(more=[{"name": "socket", "hostPath": {"path": "/run"}}])},
    "it uses PVC data": {"spec": app(more=[CLAIM]), "replicas": 3},
    "may be lost leaves out extra": {"spec": app(), **annotated(SAFE_VOLUMES, "other")},
    "it runs redis": {"spec": app(image="redis:7"), "replicas": 3},
    "its port 5432 suggests PostgreSQL": {"spec": app(ports=[{"containerPort": 5432}])},
    '"runner" in its name or image suggests work in progress': {"spec": app(image="ci.invalid:5000/actions-runner:2")},
    '"notebook" in its name': {"spec": app(name="notebook")},
    "its grace period of 600 s": {"spec": app() | {"terminationGracePeriodSeconds": 600}},
    "declares no port": {"spec": {"containers": [WEB | {"ports": []}, PROXY]}},
    "it has the strategy Recreate": {"spec": app(), "replicas": 3, "strategy": {"type": "Recreate"}},
    "it has maxSurge 0": {"spec": app(), "replicas": 3, "strategy": {"rollingUpdate": {"maxSurge": 0}}},
    "forbids a second copy": {"spec": app(), "replicas": 3, **annotated(SURGE, "false")},
    SAFE_TO_EVICT: {"spec": app(), **annotated(SAFE_TO_EVICT, "false")},
    "extra at /plugins": {"spec": app(), "kind": "StatefulSet"},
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
        (app(volume="istio-data"), 1),
        (app("/run", **MAIN | {"name": "cron"}), 1),  # it needs neither permission
        (with_vault(app()), 1),
        (with_vault(app(image="hashicorp/vault")), 0),
        (with_vault(app("/data")), 0),
        ({"containers": [WEB, SQL_PROXY]}, 1),
        ({"containers": [SQL_PROXY]}, 0),
        (app("/data"), 0),
        (app("/data", **MAIN, ports=[]), 0),
        (app(image="jenkins"), 0),
        (app(ports=[{"containerPort": 6379}]), 0),
        (app(ports=[]), 0),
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
        ("shop-workers", "worker"),
        ("nodered/node-red:4", "nodered"),
        ("jenkins-controller", "jenkins"),
        ("redis-exporter", ""),
        ("registry.invalid/db/shop:master", ""),
        ("robot-shop", ""),
    ],
)
def test_a_sign_is_a_word_of_the_name_itself(name, sign):
    assert sign_in_name(name) == sign


@pytest.mark.parametrize(
    "folder", ["photos", "attachments", "userUploads", "uploaded", "databases", "sqlite", "heapdumps", "outbox"]
)
def test_what_users_made_stays_even_in_memory_and_under_a_harmless_name(folder):
    assert may_hold_data(NodeVolume(name="tmp", memory=True, mounts=(f"/app/{folder}",)))


@pytest.mark.parametrize(
    ("name", "path", "kept"),
    [
        ("app-logs", "/var/log/shop", False),
        ("logs", "/srv/shop/log", False),
        ("plugins-home", "/home/argocd", False),
        ("scratch", "/mnt/scratch", False),
        ("consul-connect-inject-data", "/consul/connect-inject", False),
        ("home", "/home/shop", True),
        ("logs", "/var/lib/shop/log", True),
        ("logs", "/var/log/audit", True),
    ],
)
def test_logs_plugins_and_scratch_space_may_go_unless_a_word_suggests_data(name, path, kept):
    assert may_hold_data(NodeVolume(name=name, mounts=(path,))) == kept


@pytest.mark.parametrize(("name", "sign"), [("shop-api", ""), ("pdf-exporter", NO_PORT), ("wiki-web", "wiki")])
def test_a_server_need_not_declare_its_port(name, sign):
    owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": f"{name}-5f7c", "uid": "u", "controller": True}

    assert (
        decode_pod(raw_pod(metadata__ownerReferences=[owner], spec__containers=[WEB | {"ports": []}])).state_sign
        == sign
    )
