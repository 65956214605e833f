"""The inputs of an explanation, which come from a live cluster or a saved snapshot."""

from typing import TypeAlias

from bayplan.explain.live_inputs import Json, LiveInputs
from bayplan.explain.saved_inputs import SavedInputs

__all__ = ["Inputs", "Json", "LiveInputs", "SavedInputs"]

Inputs: TypeAlias = LiveInputs | SavedInputs
