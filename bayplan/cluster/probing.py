"""Runs every query of a policy once, for `doctor` and `policy check --live`."""

import logging
from contextlib import closing
from dataclasses import replace
from time import monotonic

from bayplan.cluster.signals import open_prometheus
from policies.model.policy import Policy
from policies.values.cluster import Cluster
from sources.kube.api import KubeApi
from sources.signals.probing import Report, Targets, probe_kubelets, probe_metrics_server, probe_prometheus


def probe_signals(policy: Policy, api: KubeApi, listed: Cluster, *, namespace: str, direct: bool) -> Report:
    """Run every query, and compare the answers with the listed nodes and pods."""
    targets = Targets.of(policy, nodes=listed.nodes, pods=listed.pods.values(), at=listed.now)
    if policy.signals.source == "none":
        return Report(policy=policy)
    logging.disable(logging.WARNING)  # the report has every warning of the readers
    try:
        if policy.signals.source == "metrics-server":
            return probe_metrics_server(policy, api, targets)
        if policy.signals.source == "kubelet":
            return probe_kubelets(policy, api, targets)
        began = monotonic()
        source, why = open_prometheus(policy.signals.prometheus, api, at=listed.now, namespace=namespace, direct=direct)
        # The wait for a proxy that hangs would otherwise look like a clock that is ahead.
        targets = replace(targets, at=targets.at + monotonic() - began)
        with closing(source):
            report = probe_prometheus(policy, source, targets)
        if report.lost and why:
            return replace(report, lost=f"{why}; directly: {report.lost}; try a port-forward with --prometheus-url")
        return report
    finally:
        logging.disable(logging.NOTSET)
