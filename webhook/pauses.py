"""Keeps the interpreter's own pauses short, since every answer waits for them."""

import asyncio
import gc
import sys
import time
from typing import Final

# An answer gives up the GIL at each system call, and by default a busy watch would then keep it for 5 ms.
_SWITCH_EVERY: Final = 0.0002
_COLLECT_EVERY: Final = 0.25
_LONGEST_PAUSE: Final = 0.002


async def keep_pauses_short() -> None:
    """Take the caches out of garbage collection as they grow, until cancelled.

    A frozen object is still freed unless it is part of a cycle, and cached values have none.
    """
    sys.setswitchinterval(_SWITCH_EVERY)
    while True:
        await asyncio.sleep(_COLLECT_EVERY)
        began = time.thread_time()
        gc.collect()
        if time.thread_time() - began > _LONGEST_PAUSE:
            gc.freeze()
