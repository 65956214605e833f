"""Under the shipped preset, a workload that has not opted in suffers nothing that it would not without Bayplan.

`SEEDS=500 pytest -m slow` on this file plays more scenes.
"""

import os

import pytest

from tests.scenarios.eviction.generated import Scene, harms

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("seed", range(int(os.environ.get("SEEDS", "20"))))
def test_no_workload_is_harmed(seed):
    scene = Scene(seed)

    assert [*harms(scene, scene.play(None), scene.play({}))] == [], scene.trouble


def test_pods_move_in_these_scenes():
    scenes = (scene for scene in map(Scene, range(20)) if scene.trouble != "drain")

    assert any(scene.play({}).gone.total() for scene in scenes)


def test_every_kind_of_harm_is_found_without_the_setting():
    kinds = {"fewer Ready pods", "a lost task, volume or route", "a second copy", "another version"}
    for scene in map(Scene, range(20)):
        found = harms(scene, scene.play(None), scene.play({"eviction": {"onlySafeMoves": False}}))
        kinds -= {harm.partition(":")[0] for harm in found}
        if not kinds:
            break

    assert kinds == set()
