"""Puts into words which nodes would accept a pod, and how they are scored."""

from collections.abc import Iterator, Mapping
from typing import Final

from bayplan.cluster.load import measured_scores
from bayplan.explain.text.layout import Detail, Json
from bayplan.terminal import columns
from policies.values.formatting import format_share, format_slack
from policies.values.resources import CPU, MEMORY

_NOT_PACKED: Final = "the pod is not packed: its peak is unknown, or no suitable node has room for that"
_NOTABLE_LOAD: Final = 0.05  # of a node


def describe_usage(scores: Mapping[str, float], full_at: Mapping[str, float]) -> str:
    """Describe a node's load as `kubectl top` would: `cpu 5%, memory 2%`. Unused resources are left out."""
    return ", ".join(
        f"{name} {format_share(max(score, 0.0) * full_at.get(name, 1.0))}"
        for name, score in scores.items()
        if name in {CPU, MEMORY} or round(score, 2)
    )


def describe_placement(answer: Json, detail: Detail) -> Iterator[str]:
    """Yield the nodes in groups, by whether and why the extender allows them."""
    placement = answer["placement"]
    if placement["exempt"]:
        yield f"every node passes: {placement['exempt']}"
    if immovable := placement.get("immovable"):
        node = immovable["pinnedNode"]
        result = f"so it prefers {node}, which has such pods already" if node else "but no node with such pods suits it"
        yield f"the pod can never move ({immovable['rail']}), {result}"
    if "packedOn" in placement:
        node = placement["packedOn"]
        yield f"the pod is packed on {node}, the fullest node with room at its peak" if node else _NOT_PACKED
    yield from placement.get("sampling", ())
    groups: dict[tuple[int, str], list[Json]] = {}
    for row in placement["nodes"]:
        rank, text = _group(row)
        groups.setdefault((-1, f"(its own) {text}") if row["node"] == answer.get("node") else (rank, text), []).append(
            row
        )
    for (_, text), rows in sorted(groups.items()):
        yield f"{len(rows)} {text}"
        rows.sort(key=lambda row: (-row["score"], -(row.get("headroom") or 0)))
        cells = [_node_cells(row, answer.get("fullAt", {}), detail) for row in rows[: detail.most]]
        yield from columns(cells)
        yield from detail.rest(rows, indent="  ")


def _group(row: Json) -> tuple[int, str]:
    if row["reason"] == "buoyancy":
        return 0, "filtered out: too busy for new pods (which causes no scale-up)"
    if row["reason"]:
        return 0, f"filtered out: {row['text'].removeprefix('node(s) ')}"
    if row["spared"]:
        return 1, "allowed, although busy"
    if row.get("unusable"):
        return 2, f"allowed, but {row['unusable']}"
    if row.get("leftOut"):
        return 2, f"allowed, but left out ({row['leftOut']})"
    return (4, "allowed") if row["confidence"] == "full" else (3, "allowed, not fully measured")


def _node_cells(row: Json, full_at: Mapping[str, float], detail: Detail) -> tuple[str, ...]:
    reason = row.get("scoreReason")
    if detail.wide:
        return "", row["node"], describe_scores(row), f"score {row['score']}" + (f": {reason}" if reason else "")
    readings = row["resources"]
    unmeasured = [f"{name} not measured" for name, reading in readings.items() if reading["score"] is None]
    load = ", ".join(filter(None, (describe_usage(measured_scores(row), full_at), *unmeasured)))
    notes = [f"less preferred: {reason}"] if reason else []
    if any(reading["assumed"] >= _NOTABLE_LOAD for reading in readings.values()):
        notes.append("more load is expected from new pods")
    if (row.get("slack") or 0) < 0:
        notes.append(f"a service there is {format_slack(row['slack'])}")
    return "", row["node"], load, "; ".join(notes)


def describe_scores(row: Json) -> str:
    """Describe a node by the numbers that the extender uses."""

    def number(value: float | None) -> str:
        return "unknown" if value is None else f"{value:.2f}"

    resources = ", ".join(
        f"{name} {reading['state'] if reading['score'] is None else number(reading['score'])}"
        + (f" ({reading['pressure']:.2f} of it pressure)" if round(reading.get("pressure", 0), 2) else "")
        + (f" ({reading['assumed']:+.2f} assumed)" if round(reading["assumed"], 2) else "")
        for name, reading in row["resources"].items()
    )
    slack = "" if row.get("slack") is None else f", slack {row['slack']:.2f}"
    return f"headroom {number(row.get('headroom'))}{slack}  {resources}{_expected(row)}"


def _expected(row: Json) -> str:
    """Describe a node's expected load, if nodes are ranked by it."""
    return "".join(
        f"; {name} expected to peak at {expected['peak']:.0%}"
        + (
            f", above {expected['limit']:.0%} for {share:.0%} of the time"
            if (share := round(expected["timeOverLimit"], 2))
            else ""
        )
        for name, expected in row.get("expected", {}).items()
    )
