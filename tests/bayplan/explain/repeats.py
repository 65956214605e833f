"""Finds what an explanation says twice. It reads only the text, so it knows nothing of how `explain` avoids that."""

import re
from collections import Counter

_CLAUSE_END = re.compile(r"\n|[:;.,] | {2,}| \([-a-z]+\)$", re.MULTILINE)
_FEWEST_WORDS = 5
# These begin a line about one pod of several, and are no causes.
_LEADS = re.compile(
    r"because (a safety check|Bayplan has no reason)|but Bayplan has no reason|if Bayplan finds|whether it stays"
    r"|as some objects|Bayplan wants it|Bayplan sees a problem|but moves no pod|its replacement (cannot )?starts? first"
    r"|but eviction\.\w+ is"
)


def repeated_causes(text):
    """Return the clauses that occur more than once, whatever their figures. Nodes' rows and gaps are not compared."""
    findings = re.sub(r"\n\n(Nodes that Bayplan would allow|Not known).*(\n .*)*", "", text)
    clauses = (re.sub(r"(?<= )[\d.]+", "N", clause.strip(" .")) for clause in _CLAUSE_END.split(findings))
    counts = Counter(clause for clause in clauses if len(clause.split()) >= _FEWEST_WORDS and not _LEADS.match(clause))
    return [clause for clause, count in counts.items() if count > 1]
