"""Recognises JSON that is within a size limit, but would take too much memory to decode.

Each `{},` takes three bytes to send, and up to 400 once it is decoded.
"""

from typing import Final

_BYTES_PER_VALUE: Final = 16  # Kubernetes' objects have more


def most_values(size_limit: int) -> int:
    """Return how many values a body may have where it may have `size_limit` bytes."""
    return size_limit // _BYTES_PER_VALUE


def is_too_dense(body: bytes, *, size_limit: int) -> bool:
    """Return whether a body has too many values, without decoding it.

    Each comma and opening bracket counts as a value, even in a string.
    """
    most = most_values(size_limit)
    return len(body) > most and sum(map(body.count, b",[{")) > most
