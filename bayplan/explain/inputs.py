"""The inputs of an explanation, which come from a live cluster or a saved snapshot."""

from bayplan.cluster.live_sources import Json
from bayplan.explain.live_inputs import LiveInputs
from bayplan.explain.saved_inputs import SavedInputs

__all__ = ["Inputs", "Json", "LiveInputs", "SavedInputs"]

type Inputs = LiveInputs | SavedInputs
