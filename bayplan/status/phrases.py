"""The parts of a status's sentences that its text shows apart or leaves out. The JSON has only whole sentences."""

from dataclasses import dataclass, field


@dataclass(slots=True, kw_only=True)
class Phrases:
    """What the reader of a status has learned about its sentences.

    Attributes:
        outlooks: by a wait's message, what is left of it without the load or latency that its row shows.
        cron_runs: by a wait's message, which run of the CronJob it waits for.
        moves: by service, the verb and the object of its recent move, such as `moving` and `its neighbour`.
        commands: by next step, the command with which it ends.
    """

    outlooks: dict[str, str] = field(default_factory=dict)
    cron_runs: dict[str, str] = field(default_factory=dict)
    moves: dict[str, tuple[str, str]] = field(default_factory=dict)
    commands: dict[str, str] = field(default_factory=dict)
