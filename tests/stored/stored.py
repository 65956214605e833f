"""Observes the objects that Bayplan keeps in a cluster, which other programs and other releases read."""

import base64
import json
import tempfile
import zlib
from dataclasses import asdict
from pathlib import Path

import yaml

from sources.kube.custom_resources import decode_record, encode_record
from sources.kube.holds import decode_hold, encode_hold
from sources.kube.report.objective_limits import decode_tolerances, encode_tolerances
from sources.kube.report.totals import DAILY_TOTALS, decode_account, encode_account
from sources.kube.report.waiting import decode_reported
from tests.stored import running
from tests.stored.reports import typed_fields

CODECS = {"EvictionRecord": (decode_record, encode_record), "EvictionHold": (decode_hold, encode_hold)}
CLUSTERS = ("cluster-4ea31606.yaml", "cluster-92ad70f0.yaml")


def stored():
    """Return the fields that a descheduler writes, and the releases' objects after they are read and written again."""
    return {
        "written": written(),
        "rewritten": dict(_rewritten()),
        "annotations": _rewritten_annotations("cluster-4ea31606.yaml"),
        "annotations of 92ad70f0": _rewritten_annotations("cluster-92ad70f0.yaml"),
        "waits": {file: _waits(file) for file in CLUSTERS},
    }


def written():
    """Return the type of each field that an observing descheduler stores, by kind."""
    with tempfile.TemporaryDirectory() as folder, running.surroundings(Path(folder)) as cluster:
        running.run("descheduler run --once --policy policy.yaml")
        objects = [*cluster.server.all("evictionrecords"), *cluster.server.all("deschedulerreports")]
    return {raw["kind"]: dict(typed_fields(_content(raw), "")) for raw in objects}


def objects_in(file):
    """Return the objects of an input."""
    return [*yaml.load_all((running.INPUTS / file).read_text(), yaml.CSafeLoader)]


def _rewritten():
    for file in ("ledger.yaml", "marks.yaml", "marks-7c76374b.yaml", *CLUSTERS):
        for raw in objects_in(file):
            if raw["kind"] in CODECS:
                decode, encode = CODECS[raw["kind"]]
                yield f"{raw['kind']} {raw['metadata']['name']}", _content(encode(decode(raw), "bayplan-system"))


def _report_in(file):
    (report,) = (raw for raw in objects_in(file) if raw["kind"] == "DeschedulerReport")
    return report


def _waits(file):
    """Return what is read of the overloads, the blocked moves and the plans in a release's report."""
    reported = decode_reported(_report_in(file)["status"], now=0.0)
    return json.loads(json.dumps(asdict(reported)))


def _rewritten_annotations(file):
    """Return what a release has learned and counted, after it is read from its report and written again."""
    report = _report_in(file)
    tolerances = decode_tolerances(report)
    account = decode_account(report["metadata"]["annotations"][DAILY_TOTALS])
    return {"tolerances": _unpacked(encode_tolerances(tolerances)), "daily totals": _unpacked(encode_account(account))}


def _unpacked(annotation):
    return json.loads(zlib.decompress(base64.b64decode(annotation))) if annotation else None


def _content(raw):
    return {part: raw.get(part) for part in ("spec", "status")}
