"""Keeps other namespaces out of a text that one team can read, such as an Event.

Write an object as `namespace/name` before you say anything about it. Its figures and the bare names of its relatives
may then follow, because the text is cut there.
"""

import re
from collections.abc import Container
from typing import Final

WITHHELD: Final = "[withheld, as it may concern another namespace]"

_NAMESPACE: Final = r"[a-z0-9][-a-z0-9]*"
# A match without a group is withheld from everybody.
_MENTION: Final = re.compile(
    rf"""
      (?<![-\w./]) (?<!taint\ ) (?!\d+/\d+\s|pods/eviction)              # no count, label key or file
      (?P<prefix>{_NAMESPACE}) /[a-z0-9]
    | (?:/namespaces/|namespace\ \\?") ({_NAMESPACE})                    # in the API server's errors
    | (?:namespace|pod)\w*=~?\\?"                                        # a query or series in Prometheus' errors
    | (?<=policy\ was\ rejected:\ ) .                                    # the error quotes the policy
    | (?<=paused\ by\ ) . | (?<=abort\ requested:\ ) .                 # an administrator's name and words
    """,
    re.VERBOSE,
)
_OBJECT: Final = rf"\b[A-Z]\w+ {_NAMESPACE}/[-\w.]*\w"
_LIST: Final = re.compile(rf"{_OBJECT}(?:, {_OBJECT})+")  # Deployment lab/cart, Deployment shop/web


def confined_to(namespace: str, text: str, known: Container[str] | None = None) -> str:
    """Return a text up to its first mention of another namespace.

    `known` has the cluster's namespaces. Without it, the `team` of any `team/owner` counts as one.
    """
    text = _LIST.sub(lambda found: _own_first(found[0], namespace), text)
    for mention in _MENTION.finditer(text):
        is_other_word = known is not None and mention["prefix"] and mention["prefix"] not in known
        if namespace not in mention.groups() and not is_other_word:
            return _harmless_start(text[: mention.start()], namespace) + WITHHELD
    return text


def _own_first(objects: str, namespace: str) -> str:
    return ", ".join(sorted(objects.split(", "), key=lambda one: f" {namespace}/" not in one))


def _harmless_start(text: str, namespace: str) -> str:
    """Keep whole clauses. Keep the last one unless it has a figure or a quotation, which may be of what follows."""
    word = rf"(?:[A-Za-z]|{re.escape(namespace)}/)[-\w.]*"
    kept = re.match(rf"(?s:.*[.:;]\s)?(?:(?:{word},? )+\Z)?", text)
    return kept[0] if kept else ""
