"""A placement plan whose pods take real time to stop, to pull their image and to become Ready."""

from controlplane import objects
from controlplane.nodes import images, software
from tests.e2e.placing import SCHEDULER
from tests.e2e.scenes import is_ready
from tests.nodes.sites import watched
from tests.nodes.workloads import workload

IMAGE = "registry.invalid/catalogue:1"
GRACE, PULL, WARM_UP = 15, 15, 20


def test_plan_waits_for_a_grace_period_and_survives_a_slow_start(start_cluster, record_property, tmp_path):
    """Three nodes of one core have 590, 500 and 100 millicores free; 800 fit once a pod of 400 has moved to node-2."""
    cluster = start_cluster(3, scheduler=None)
    image = images.ProgramImage(IMAGE, software.current().workload.folder / "workload")
    for node in ("node-1", "node-3"):
        cluster.nodes[node].import_image(image.write(tmp_path / "image.tar"), IMAGE)
    with images.registry(image, pull_seconds=PULL), watched(cluster, record_property) as site:
        plans = site.plans
        slow = (f"-ready-after={WARM_UP}s", "-linger=1h")  # only the kubelet's SIGKILL ends it
        site.deploy(
            "catalogue", ["node-1", "node-3"], *slow, cpu="400m", image=IMAGE, terminationGracePeriodSeconds=GRACE
        )
        site.deploy("database", ["node-2", "node-3"], cpu="500m")
        site.wait_ready()
        plans.keep("catalogue", healthy=1)
        plans.guard("database")
        (victim,) = site.names("catalogue", "node-1")
        policy = plans.policy()
        site.start_extender(policy)

        with site.descheduler(policy):
            site.scene.create(objects.deployment("trainer", 1, workload(cpu="800m", schedulerName=SCHEDULER)))
            plan = plans.wait_end(timeout=180)
            assert plans.told_of(plan) == ("Completed", {"place": ["node-1"], "move": ["node-2"]})
            replacement = site.wait_moved(victim)["status"]["replacement"]["name"]
            site.wait_ready()
            plans.wait_released()

        assert (plans.nodes_of("trainer"), plans.nodes_of("catalogue")) == (["node-1"], ["node-2", "node-3"])
        assert plans.phases() == ["Completed"]
        assert [event["involvedObject"]["name"] for event in site.scene.events("Pulling")] == [replacement]
        assert site.scene.events("OutOfcpu") == []  # no kubelet rejected a pod that came too early
        (eviction,) = (one for one in site.scene.evictions() if one.granted)
        changes = (one for one in plans.witness.pods.changes if one.body["metadata"]["name"] == replacement)
        moments = {
            "victim gone": plans.gone_at(victim),
            "trainer bound": plans.bound_at("trainer")[0],
            "plan completed": plans.first_seen("Completed"),
            "replacement bound": plans.bound_at("catalogue")[-1],
            "replacement Ready": next(one.at for one in changes if is_ready(one.body)),
        }
        after = {name: round(at - eviction.asked, 1) for name, at in moments.items()}
        record_property("seconds_after_the_eviction", after)
        assert after["trainer bound"] >= GRACE
        assert after["replacement Ready"] >= PULL + WARM_UP
