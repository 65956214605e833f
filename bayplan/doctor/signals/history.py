"""Checks how much of the workloads' history Prometheus has, which expected use is based on."""

from collections.abc import Iterator
from contextlib import closing
from typing import Final

import numpy as np

from bayplan.findings import Finding, note, warning
from bayplan.helm import VALUES_FILE
from policies.model.policy import Policy
from policies.values.formatting import format_duration
from sources.signals.prometheus.large_clusters import SparingSource
from sources.signals.prometheus.narrowing import NarrowingReader
from sources.signals.prometheus.reader import QuerySource
from sources.signals.reader import Inventory

_HOUR: Final = 3600


def check_history(policy: Policy, source: QuerySource, inventory: Inventory, *, at: float) -> Iterator[Finding]:
    """Read each resource's history as the services do, and report a failure or a short one. Closes `source`."""
    source = SparingSource(source, policy.signals, lambda: inventory)
    with closing(NarrowingReader(policy, source, lambda: inventory)) as reader:
        for resource in policy.signals.with_history:
            name = f"{resource}.history"
            history = reader.use_history(resource, at)
            measured = history.times[np.isfinite(history.values).any(axis=0)]
            if failure := reader.failures().get(name):
                yield warning(
                    f"{name}: past usage cannot be read, so decisions rest on present usage alone: {failure}",
                    f"raise `policy.signals.prometheus.timeout` in {VALUES_FILE}, "
                    "or use a recording rule for this query",
                )
            elif not len(measured) or measured[0] > history.times[0]:
                hours = (at - measured[0]) // _HOUR if len(measured) else 0
                found = format_duration(hours * _HOUR) if hours else "less than an hour"
                yield note(
                    f"{name}: found {found} of past usage; daily peaks are foreseen only with a whole day",
                    "none if Prometheus is new or the cluster is very large; otherwise keep its data for at least 2d",
                )
