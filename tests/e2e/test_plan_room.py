"""Kept room on a real control plane: a single run makes it, a small pod stays off it, and a large pod gets it."""

from tests.e2e.planning import Lot, Planning, small


def test_room_is_made_kept_and_used(plans: Planning) -> None:
    nodes = plans.scene.nodes(2, small())
    for node in nodes:
        plans.api.patch(f"/api/v1/nodes/{node}", {"metadata": {"labels": {"pool": "room"}}})
    entry = {"requests": {"cpu": "900m"}, "nodeSelector": {"pool": "room"}, "tolerations": [{"operator": "Exists"}]}
    policy = plans.policy(keepRoom=[entry], room={"quietFor": "0s"})
    extender = plans.launch_extender(policy)
    plans.lay_out(Lot(name="web", cpu="300m", nodes=nodes))
    plans.serve(extender)

    plans.placing.services.once(policy, kubeconfig=plans.rights())

    assert plans.phases() == ["Completed"]
    (move,) = plans.plans()[0]["spec"]["entries"]
    plans.wait_released()
    plans.workload("small", 1, "200m")
    plans.wait_on("small", move["target"])
    plans.workload("large", 1, "900m")
    plans.wait_on("large", move["source"])
    assert plans.evicted() == [move["pod"]]
