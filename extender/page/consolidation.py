"""The page's data about consolidation: the nodes that could go, those that are closed, and why the others stay."""

from collections.abc import Iterable
from operator import attrgetter

from extender.page.timeline import Json
from policies.values.cluster import Node, is_closed
from policies.values.handover import ConsolidationReport, closed_until


def describe_consolidation(report: ConsolidationReport | None, nodes: Iterable[Node], *, mode: str) -> Json:
    """Return the descheduler's last finding, and the closed nodes. `mode` is used if there is no report.

    The nodes themselves say which are closed, so a taint that outlived the descheduler is shown too.
    """
    pods_left = {} if report is None else {closed.name: closed.pods for closed in report.closed}
    return {
        "mode": mode if report is None else report.mode,
        "at": report and report.at,
        "closed": [
            {"name": node.name, "until": closed_until(node), "pods": pods_left.get(node.name)}
            for node in sorted(filter(is_closed, nodes), key=attrgetter("name"))
        ],
        "finding": report and _describe_finding(report),
    }


def _describe_finding(report: ConsolidationReport) -> Json:
    return {
        "nodeCount": report.node_count,
        "moves": report.moves,
        "bound": report.bound,
        "waiting": report.waiting,
        "removable": [{"name": name, "moves": moves} for name, moves in report.removable.items()],
        "staying": [
            {"name": staying.name, "reason": staying.reason, "pod": staying.pod, "message": staying.message}
            for staying in report.staying
        ],
        "reasons": [
            {"reason": reason, "nodes": count}
            for reason, count in sorted(report.staying_by_reason.items(), key=lambda item: (-item[1], item[0]))
        ],
    }
