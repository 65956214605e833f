"""Keeps other namespaces out of a text that one team can read, such as an Event.

Write an object as `namespace/name` before you say anything about it. Its figures and the bare names of its relatives
may then follow, because the text is cut there.
"""

import re
from typing import Final

WITHHELD: Final = "[withheld, as it may concern another namespace]"

_NAMESPACE: Final = r"[a-z0-9][-a-z0-9]*"
# A match without a group is withheld from everybody.
_MENTION: Final = re.compile(
    rf"""
      (?<![-\w./]) (?<!taint\ ) (?!\d+/\d+\s|pods/eviction) ({_NAMESPACE}) /[a-z0-9]  # but no count, label key or file
    | (?:/namespaces/|namespace\ \\?") ({_NAMESPACE})                    # in the API server's errors
    | (?:namespace|pod)\w*=~?\\?"                                        # a query or series in Prometheus' errors
    | (?<=policy\ was\ rejected:\ ) .                                    # the error quotes the policy
    """,
    re.VERBOSE,
)
# Whole clauses, and the start of the last one unless it has a figure or a quotation, which may be of what follows.
_HARMLESS: Final = re.compile(r"(?s:.*[.:;]\s)?(?:(?:[A-Za-z][-\w.]*,? )+\Z)?")


def confined_to(namespace: str, text: str) -> str:
    """Return a text up to its first mention of another namespace."""
    for mention in _MENTION.finditer(text):
        if namespace not in mention.groups():
            kept = _HARMLESS.match(text, endpos=mention.start())
            return (kept[0] if kept else "") + WITHHELD
    return text
