"""Says which scene a seed plays."""

from typing import Final

from evaluation.behaviour import scenes, shipped_scenes

_RUNS_OF_A_SHIPPED_SCENE: Final = 5
_VARIED_SEEDS: Final = range(200)
SHIPPED_SEEDS: Final = range(
    _VARIED_SEEDS.stop, _VARIED_SEEDS.stop + _RUNS_OF_A_SHIPPED_SCENE * len(shipped_scenes.SCENES)
)
USUAL_SEEDS: Final = range(SHIPPED_SEEDS.stop)


def scene_of(seed: int) -> scenes.Scene:
    """Return the scene that a seed plays. From `SHIPPED_SEEDS` on, all seeds play the preset unchanged."""
    if seed in _VARIED_SEEDS:
        return scenes.SCENES[seed % len(scenes.SCENES)]
    return shipped_scenes.SCENES[(seed - SHIPPED_SEEDS.start) % len(shipped_scenes.SCENES)]
