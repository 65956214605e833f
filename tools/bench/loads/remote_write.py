"""Fills a real Prometheus with samples of any time, so that nobody waits for scrapes."""

import struct
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache

import requests

from controlplane.processes import RunSandbox
from controlplane.programs.prometheus import PrometheusProcess


def receiving_prometheus(run: RunSandbox, name: str = "prometheus", *flags: str) -> PrometheusProcess:
    """Return a Prometheus that scrapes nothing. It takes samples as old as half a block, so its blocks are long."""
    blocks = ("--storage.tsdb.min-block-duration=4d", "--storage.tsdb.max-block-duration=4d")
    return PrometheusProcess(run, [], name=name, flags=("--web.enable-remote-write-receiver", *blocks, *flags))


def encode_samples(samples: Iterable[tuple[float, float]]) -> bytes:
    """Encode times and values, oldest first."""
    return b"".join(_message(2, b"\x09" + struct.pack("<d", value) + _time(at)) for at, value in samples)


def encode_native(at: float, counts: Sequence[float], *, schema: int, first: int, bounds: Sequence[float]) -> bytes:
    """Encode a sample of a native histogram, whose buckets begin at the index `first`. `bounds` are for schema -53."""
    span = b"\x08" + _signed(first) + b"\x10" + _number(len(counts))
    totals = b"\x11" + _doubles([sum(counts)]) + b"\x19" + _doubles([1]) + b"\x39" + _doubles([0])
    buckets = b"\x20" + _signed(schema) + _message(11, span) + _message(13, _doubles(counts))
    custom = _message(16, _doubles(bounds)) if bounds else b""
    return _message(4, totals + buckets + b"\x78" + _number(round(at * 1000)) + custom)


def encode_labels(labels: Mapping[str, str]) -> bytes:
    """Encode the labels of a series, with its name as `__name__`."""
    return b"".join(map(_label, sorted(labels.items())))


def write(url: str, series: Iterable[tuple[Mapping[str, str], bytes]]) -> None:
    """Send labels and encoded samples as one `WriteRequest`."""
    write_encoded(url, (encode_labels(labels) + samples for labels, samples in series))


def write_encoded(url: str, series: Iterable[bytes]) -> None:
    """Send one `WriteRequest`. Each series is its encoded labels, followed by its encoded samples."""
    request = b"".join(_message(1, encoded) for encoded in series)
    # Snappy allows a block that is not compressed: the tag 63 announces its length in four bytes.
    body = _number(len(request)) + struct.pack("<BI", 63 << 2, len(request) - 1) + request
    headers = {"Content-Type": "application/x-protobuf", "Content-Encoding": "snappy"}
    with requests.Session() as session:
        session.trust_env = False
        session.post(f"{url}/api/v1/write", data=body, headers=headers, timeout=120).raise_for_status()


@lru_cache(maxsize=1024)
def _label(pair: tuple[str, str]) -> bytes:
    return _message(1, _message(1, pair[0].encode()) + _message(2, pair[1].encode()))


def _doubles(values: Sequence[float]) -> bytes:
    return struct.pack(f"<{len(values)}d", *values)


def _signed(value: int) -> bytes:
    return _number(2 * value if value >= 0 else -2 * value - 1)


def _time(at: float) -> bytes:
    return b"\x10" + _number(round(at * 1000))


def _message(number: int, content: bytes) -> bytes:
    return _number(number * 8 + 2) + _number(len(content)) + content


@lru_cache(maxsize=4096)
def _number(value: int) -> bytes:
    *low, high = (value >> shift & 0x7F for shift in range(0, max(1, value.bit_length()), 7))
    return bytes([*(one | 0x80 for one in low), high])
