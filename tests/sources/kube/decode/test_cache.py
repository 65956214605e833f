"""The caches of decoded parts stay small."""

import tracemalloc

from sources.kube.decode.fields import DecodeCache


def test_a_cache_entry_takes_little_more_memory_than_its_key():
    cache = DecodeCache(len)
    tracemalloc.start()
    try:
        for number in range(1000):
            cache.of({"app": f"web-{number}"})
        held = tracemalloc.take_snapshot().filter_traces(
            [tracemalloc.Filter(inclusive=True, filename_pattern="*/decode/fields.py")]
        )
    finally:
        tracemalloc.stop()
    assert 0 < sum(trace.size for trace in held.traces) < 1000 * 300
