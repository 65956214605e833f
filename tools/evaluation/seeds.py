"""Plays the seeds of a long run on several cores."""

import gc
import logging
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
from typing import Final, TypeVar

_Result = TypeVar("_Result")
_COLLECT_AFTER: Final = 50_000  # allocations; a run keeps its whole history, which each full collection would walk


def play_seeds(
    play: Callable[[int], _Result], seeds: range, *, jobs: int | None, log: bool
) -> Iterator[tuple[int, _Result]]:
    """Yield each seed with its result, in order. With `log`, the services' logs are printed."""
    with ProcessPoolExecutor(jobs, initializer=_prepare, initargs=(logging.INFO if log else logging.CRITICAL,)) as pool:
        yield from zip(seeds, pool.map(play, seeds), strict=True)


def _prepare(level: int) -> None:
    logging.basicConfig(level=level)
    gc.freeze()
    gc.set_threshold(_COLLECT_AFTER)
