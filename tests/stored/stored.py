"""Observes the objects that Bayplan keeps in a cluster, which other programs and other releases read."""

import base64
import json
import tempfile
import zlib
from pathlib import Path

import yaml

from sources.kube.custom_resources import decode_record, encode_record
from sources.kube.holds import decode_hold, encode_hold
from sources.kube.report.slo_limits import decode_tolerances, encode_tolerances
from sources.kube.report.totals import DAILY_TOTALS, decode_account, encode_account
from tests.stored import running
from tests.stored.reports import typed_fields

CODECS = {"EvictionRecord": (decode_record, encode_record), "EvictionHold": (decode_hold, encode_hold)}


def stored():
    """Return the fields that a descheduler writes, and the releases' objects after they are read and written again."""
    return {"written": written(), "rewritten": dict(_rewritten()), "annotations": _rewritten_annotations()}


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
    for file in ("ledger.yaml", "marks.yaml", "marks-7c76374b.yaml", "cluster-4ea31606.yaml"):
        for raw in objects_in(file):
            if raw["kind"] in CODECS:
                decode, encode = CODECS[raw["kind"]]
                yield f"{raw['kind']} {raw['metadata']['name']}", _content(encode(decode(raw), "bayplan-system"))


def _rewritten_annotations():
    """Return what a release has learned and counted, after it is read from its report and written again."""
    (report,) = (raw for raw in objects_in("cluster-4ea31606.yaml") if raw["kind"] == "DeschedulerReport")
    tolerances = decode_tolerances(report)
    account = decode_account(report["metadata"]["annotations"][DAILY_TOTALS])
    return {"tolerances": _unpacked(encode_tolerances(tolerances)), "daily totals": _unpacked(encode_account(account))}


def _unpacked(annotation):
    return json.loads(zlib.decompress(base64.b64decode(annotation)))


def _content(raw):
    return {part: raw.get(part) for part in ("spec", "status")}
