"""Text and small pictures as HTML."""

import math
import re
from html import escape

from policies.values.formatting import printable


def text(words: str) -> str:
    return escape(printable(words))


def prose(words: str) -> str:
    """Escape a sentence, and set what it has in backticks as code."""
    return re.sub("`([^`]+)`", r"<code>\1</code>", text(words))


def bar(*layers: tuple[str, float]) -> str:
    """Draw shares over one another, each in the colour of its class. An unknown share is left out."""
    known = ((name, min(max(share, 0), 1)) for name, share in layers if not math.isnan(share))
    boxes = "".join(f'<rect class="{name}" width="{share:.1%}" height="100%"/>' for name, share in known)
    return f'<svg class="bar" aria-hidden="true">{boxes}</svg>'
