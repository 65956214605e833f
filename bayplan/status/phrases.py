"""The parts of a status's sentences that its text shows apart or leaves out. The JSON has only whole sentences."""

from dataclasses import dataclass, field


@dataclass(slots=True, kw_only=True)
class Phrases:
    """What the reader of a status has learned about its sentences.

    Attributes:
        moves: by service, the verb and the object of its recent move, such as `moving` and `its neighbour`.
        commands: by next step, the command with which it ends.
    """

    moves: dict[str, tuple[str, str]] = field(default_factory=dict)
    commands: dict[str, str] = field(default_factory=dict)
