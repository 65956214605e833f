"""Plays the seeds of a long run on several cores."""

import gc
import logging
import multiprocessing
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from typing import Final

from evaluation.incidents import watching

_COLLECT_AFTER: Final = 50_000  # allocations; a run keeps its whole history, which each full collection would walk


def play_seeds[Result](
    play: Callable[[int], Result], seeds: range, *, jobs: int | None, log: bool
) -> Iterator[tuple[int, Result, list[str]]]:
    """Yield each seed with its result and its services' incidents, in order. With `log`, their logs are printed."""
    level = logging.INFO if log else logging.CRITICAL
    forking = multiprocessing.get_context("fork")  # any other child could not import `play` from a package's __main__
    with ProcessPoolExecutor(jobs, forking, initializer=_prepare, initargs=(level,)) as pool:
        yield from pool.map(partial(_play_watched, play), seeds)


def _play_watched[Result](play: Callable[[int], Result], seed: int) -> tuple[int, Result, list[str]]:
    with watching() as collector:
        result = play(seed)
        return seed, result, [str(incident) for incident in collector.take()]


def _prepare(level: int) -> None:
    logging.basicConfig(level=level)
    gc.freeze()
    gc.set_threshold(_COLLECT_AFTER)
