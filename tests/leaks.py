"""A fixture that fails a test if an Event or a pod in a simulated cluster names something of another namespace.

It goes by the objects that the cluster has had, and shares no code with the rule that keeps them out.
"""

import re

import pytest

from simulator.kube.server import ApiServer
from simulator.services import OWN

_WORD = re.compile(r"[-\w./]*\w")
_TEAMS_OBJECTS = frozenset({"pods", "deployments", "replicasets", "statefulsets", "jobs", "poddisruptionbudgets"})


class LeakAuditor:
    """Watches the writes to one cluster."""

    def __init__(self):
        self.names = {}  # the namespaces in which each name exists
        self.texts = set()

    def hear(self, change):
        """Note a write's texts and names."""
        metadata = change.now["metadata"]
        namespace = metadata.get("namespace")
        if change.kind.plural == "events":
            self.texts.add((namespace, change.now.get("message") or ""))
        elif change.kind.plural == "pods":
            self.texts.update((namespace, str(text)) for text in (metadata.get("annotations") or {}).values())
        if change.type == "ADDED" and change.kind.plural in _TEAMS_OBJECTS and namespace != OWN:
            self.names.setdefault(f"{namespace}/{metadata['name']}", set()).add(namespace)
            if metadata.get("ownerReferences"):  # a generated name is no word of a sentence, as `web` might be
                self.names.setdefault(metadata["name"], set()).add(namespace)

    def leaks(self):
        """Return each text that names an object which only other namespaces have had."""
        return sorted(
            f"in {namespace}: {text}"
            for namespace, text in self.texts
            if any(namespace not in self.names.get(word, {namespace}) for word in _WORD.findall(text))
        )


@pytest.fixture(autouse=True)
def no_leak():
    """Audit every cluster that the test starts."""
    auditors = []
    start = ApiServer.__init__

    def start_audited(server, *arguments, **options):
        start(server, *arguments, **options)
        auditors.append(LeakAuditor())
        server._store.listeners.append(auditors[-1].hear)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(ApiServer, "__init__", start_audited)
        yield
    assert [leak for auditor in auditors for leak in auditor.leaks()] == []
