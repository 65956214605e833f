"""A background task that probes the policy's queries and keeps the findings for `/readyz`.

Each round runs this module in a short-lived child process: decoding a series for every pod would hold up the extender's
requests.
"""

import logging
import os
import threading
import time
from collections.abc import Callable
from contextlib import closing
from dataclasses import replace
from typing import Final

from policies.model.policy import Policy
from policies.values.messages import RemarkCause, with_cause
from sources.prometheus.client import PrometheusSource
from sources.runtime import Clock
from sources.signals.node_copies import for_signals
from sources.signals.probing import Report, Targets, probe_prometheus
from sources.signals.prometheus.retrying import RetryingSource
from sources.workers import ParentLine, Worker, WorkerError, WorkerTimeoutError, parent_connection

NOT_YET: Final = with_cause("signals: the queries of this policy have not been checked yet", RemarkCause.UNCHECKED)
_PERIOD: Final = 3600.0  # in between, the polls report the queries that fail
_LONGEST_RETRY: Final = 1200.0
_TIMEOUT: Final = 600.0  # without progress; the child has a low priority
_RETRY: Final = 60.0
_TICK: Final = 0.5
_NICENESS: Final = 5
type RunProbes = Callable[[Policy, Targets, threading.Event], Report | None]


class Prober:
    """Periodically checks that the policy's queries return usable data.

    It runs at startup, after each policy change and every hour. After finding a problem, it retries sooner.

    `targets` returns None until the cluster is known, and on standby. Without `run_probes`, probing is disabled.
    """

    def __init__(
        self,
        run_probes: RunProbes | None,
        *,
        policy: Callable[[], Policy],
        targets: Callable[[Policy], Targets | None],
        clock: Clock,
    ) -> None:
        self._run_probes = run_probes
        self._policy = policy
        self._targets = targets
        self._clock = clock
        self._last: tuple[Policy | None, list[str]] = None, []
        self._due = 0.0
        self._retry = _RETRY

    def findings(self) -> list[str] | None:
        """Return the findings for the active policy, or None if it has not been checked yet."""
        policy = self._policy()
        probed, findings = self._last
        if self._run_probes is None or not _has_queries(policy):
            return []
        return findings if probed is policy else None

    def remarks(self) -> list[str]:
        """Return the findings, or a line saying that they are still to come."""
        findings = self.findings()
        return [NOT_YET] if findings is None else findings

    def run(self, stop: threading.Event) -> None:
        """Check the queries on schedule until `stop` is set."""
        while not stop.wait(_TICK):
            self.step(stop)

    def step(self, stop: threading.Event) -> None:
        """Check the queries if the policy has changed or the next check is due."""
        policy = self._policy()
        due = self._last[0] is not policy or self._clock.monotonic() >= self._due
        if self._run_probes is None or not due or not _has_queries(policy):
            return
        targets = self._targets(policy)
        report = None if targets is None else self._run_probes(policy, targets, stop)
        if report is None:
            return
        findings = [*report.errors, *report.warnings]
        # Findings may last for months, so retries back off, except for an unreachable server, which they do not load.
        lasting = self._last[0] is policy and self._last[1] and not report.lost
        self._retry = min(_LONGEST_RETRY, 2 * self._retry) if lasting else _RETRY
        self._due = self._clock.monotonic() + (self._retry if findings else _PERIOD)
        self._last = policy, findings


def _has_queries(policy: Policy) -> bool:
    return policy.signals.source == "prometheus" and bool(policy.signals.resources or policy.slos)


def probe_in_child(policy: Policy, targets: Targets, stop: threading.Event) -> Report | None:
    """Run the probes in a child process and return its report, or None if `stop` is set first."""
    began = time.monotonic()
    nodes = {name: for_signals(node) for name, node in targets.inventory.nodes.items()}
    request = policy, replace(targets, inventory=replace(targets.inventory, nodes=nodes)), began
    with closing(Worker(__name__)) as worker:
        try:
            report: Report | None = worker.request([request], timeout=_TIMEOUT, stop=stop)
        except WorkerTimeoutError:
            return Report(policy=policy, troubles=(f"signals: the query check timed out after {_TIMEOUT:.0f} s",))
        except WorkerError:
            return Report(policy=policy, troubles=("signals: the process that checks the queries has died",))
    return report


def main() -> None:
    """Serve one probe request of the parent process."""
    logging.disable()
    os.nice(_NICENESS)
    with parent_connection() as connection:
        policy, targets, began = connection.recv()
        # The time that this process took to start would look like clock skew.
        targets = replace(targets, at=targets.at + time.monotonic() - began)
        with closing(RetryingSource(PrometheusSource(policy.signals.prometheus))) as source:
            ParentLine(connection).answer(lambda: probe_prometheus(policy, source, replace(targets, routine=True)))


if __name__ == "__main__":
    main()
