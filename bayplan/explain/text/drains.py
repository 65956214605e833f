"""Puts into words which evictions are delayed, and what a drain would do."""

from collections.abc import Iterator
from itertools import pairwise
from typing import Final

from bayplan.explain.text.causes import StatedCauses
from bayplan.explain.text.layout import SHOWN, Detail, Json, to_the_second
from bayplan.terminal import columns
from policies.drains.preview import Outcome
from policies.eviction.checks.limits import PDB
from policies.eviction.checks.surge import NO_SURGE
from policies.values.formatting import format_duration, name_some

_DRAINED: Final = {
    Outcome.HANGS: "would hang",
    Outcome.GAP: "with downtime",
    Outcome.UNKNOWN: "unknown",
    Outcome.SURGES: "replaced first",
    Outcome.NO_GAP: "without downtime",
    Outcome.STAYS: "would stay",
}
_DRAINED_POD: Final = {Outcome.GAP: "downtime", Outcome.SURGES: "no downtime", Outcome.NO_GAP: "no downtime"}


def describe_holds(holds: Json | None, detail: Detail) -> Iterator[str]:
    """Yield the evictions that are delayed now, and then those that have ended."""
    if holds is None:
        return
    rows = [
        (hold["pod"], hold["node"], f"by {hold['caller']}", f"{hold['state']}: {hold['message']}")
        for hold in holds["open"]
    ]
    yield from columns(rows[: detail.most])
    yield from detail.rest(rows)
    if holds["ended"]:
        yield f"ended: {holds['ended']['message']}"
    for hold in holds["last"][: detail.most]:
        downtime = f"; no Ready pod for {format_duration(hold['gapSeconds'])}" if hold["gapSeconds"] else ""
        yield f"  {to_the_second(hold['requestedAt'])} {hold['pod']} by {hold['caller']}: {hold['message']}{downtime}"


def describe_drain(drain: Json | None, detail: Detail, stated: StatedCauses) -> Iterator[str]:
    """Count a drain's outcomes, and name the pods; unless all are asked for, only the first that it harms."""
    if drain is None or not drain["pods"]:
        return
    now, on, off = (
        ", ".join(f"{drain[key][outcome]} {text}" for outcome, text in _DRAINED.items() if drain[key][outcome])
        for key in ("now", "withDrains", "withoutDrains")
    )
    if drain["withDrains"][Outcome.SURGES] and not drain["roomChecked"]:
        on += ", if the replacements find room"
    rows: list[tuple[str, ...]]
    if drain["whyOff"]:
        rows = [("now", f"{off} ({drain['whyOff']})"), ("with drains", on)]
    elif drain["observedIn"]:
        unlisted = f"in neither enforce nor drains.enforce: {name_some(drain['observedIn'], most=SHOWN)}"
        rows = [("now", f"{now} ({unlisted})"), ("with drains", on), ("without drains", off)]
    else:
        rows = [("now, with drains", on), ("without drains", off)]
    yield from [on] if on == off else columns(rows)
    needs = [(flag, pod["pod"]) for pod in drain["pods"] for flag in pod["kubectlNeeds"]]
    for flag in sorted({flag for flag, _ in needs}):
        yield f"kubectl refuses without {flag}: {name_some([pod for other, pod in needs if other == flag], most=SHOWN)}"
    quiet = () if detail.most is None else (Outcome.NO_GAP, Outcome.STAYS)
    pods = [_drained_cells(pod, stated) for pod in drain["pods"] if pod["withDrains"]["outcome"] not in quiet]
    heading = ("", "pod", "without", "with drains", "why")
    rows = [(*row[:-1], "as above") if row[-1] == last[-1] else row for last, row in pairwise([heading, *pods])]
    yield from columns([heading, *rows[: detail.most]]) if pods else ()
    yield from detail.rest(pods, indent="  ")


def _drained_cells(pod: Json, stated: StatedCauses) -> tuple[str, ...]:
    on = pod["withDrains"]
    off = pod["withoutDrains"]
    hangs_as_stated = off["outcome"] == Outcome.HANGS and stated.has(PDB, pod["pod"])
    why = "its PDB blocks it" if hangs_as_stated else off["message"]
    if on["outcome"] != off["outcome"]:
        why += f"; {on['message']}"
    elif on["noSurge"]:
        why += f"; {'its replacement cannot start first' if stated.has(NO_SURGE, pod['pod']) else on['noSurge']}"
    return "", pod["pod"], *(_DRAINED_POD.get(case["outcome"], case["outcome"]) for case in (off, on)), why
