"""No member of an archive or a folder is lost silently, and logs neither take memory nor refuse a dump."""

import gzip
import io
import json
import lzma
import os
import tarfile
import tracemalloc
from pathlib import Path

import pytest
import yaml

from sources.recordings.reading import read_recording
from sources.snapshots.reading import SnapshotErrors, read_snapshot
from tests.raw import raw_dump, raw_namespace, raw_pdb, raw_service
from tests.sources.snapshots.kubectl_output import LOGS, NODES, PODS, WORKLOAD, listed, read, timeless, typed_lists

CLUSTER = {"cluster.json": json.dumps(raw_dump([*NODES, *WORKLOAD, raw_service()])).encode()}
BUDGETS = json.dumps(listed([raw_pdb("web")]), indent=4).encode()
JSON_LOG = (json.dumps({"level": "info", "saw": PODS[0]}) + "\n").encode() * 9


def pack(files):
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return packed.getvalue()


@pytest.fixture(params=["archive", "folder"])
def read_files(request, tmp_path):
    def run(files):
        if request.param == "archive":
            return read(tmp_path, gzip.compress(pack(files), 1))
        for name, content in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_bytes(content)
        return read_snapshot(tmp_path)

    return run


@pytest.mark.parametrize("name", ["pdbs/shop.json.gz", "shop.json", "logs/" + "long" * 40 + ".JSON.GZ"])
def test_a_gzipped_member_is_read(name, read_files):
    snapshot = read_files(CLUSTER | {name: gzip.compress(BUDGETS)})

    assert (len(snapshot.cluster.pdbs), snapshot.lacks, snapshot.partial) == (1, {}, None)


@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("pod-disruption-budgets/shop.json", b""),
        ("policy/poddisruptionbudgets.yaml", b"---\n"),
        ("shop-pdbs.json.gz", gzip.compress(b"")),
        ("pdb.json", bytes(99)),
        ("pdb.json", b"Error from server (Forbidden): no\n"),
        ("pdbs.json.xz", lzma.compress(BUDGETS, preset=0)),
        ("pdbs.tar", pack({"shop.json": BUDGETS})),
    ],
    ids=["empty", "no document", "empty once unpacked", "zeros", "an error", "xz", "an archive"],
)
def test_objects_that_cannot_be_read_are_not_known(name, content, read_files):
    snapshot = read_files(CLUSTER | {name: content})

    assert snapshot.partial.startswith(f"The objects in {name} (")
    assert name in snapshot.as_whole().lacks["not read"]


@pytest.mark.parametrize(
    "content",
    [BUDGETS, gzip.compress(BUDGETS), yaml.safe_dump(json.loads(BUDGETS)).encode()],
    ids=["JSON", "gzip", "YAML"],
)
def test_a_member_is_named_wherever_it_is_cut(content, read_files):
    for size in (*range(45), *range(45, len(content) - 10, 37)):
        try:
            said = read_files(CLUSTER | {"pdbs.yaml": content[:size]}).partial
        except SnapshotErrors as errors:
            said = str(errors)
        assert "pdbs.yaml" in (said or ""), size


@pytest.mark.parametrize(
    "content",
    [b"", JSON_LOG[:-50], gzip.compress(JSON_LOG)[:-50], gzip.compress(b"started\n" * 99)[:-9], b"\x1f\x8b\xff"],
    ids=["empty", "cut", "cut gzip", "cut text", "no gzip"],
)
def test_a_damaged_log_is_only_named(content, read_files):
    snapshot = read_files(CLUSTER | {"pods/web-0/logs.json.gz": content})

    assert (len(snapshot.cluster.pods), snapshot.partial) == (3, None)
    assert "web-0/logs.json.gz" in str(snapshot.lacks)


@pytest.mark.parametrize(
    ("name", "matters"),
    [
        ("default.json", True),
        ("more/default.yaml.xz", True),
        ("each/unlisted.json", True),
        ("each/podmetrics.json", False),
        ("report.json", False),  # the shell creates it before the command reads the folder
        ("logs/default.json", False),
        ("cluster-resources/ingress/default.json", False),
    ],
)
def test_an_empty_file_of_a_namespace_is_not_known(name, matters, read_files):
    shop = json.dumps(raw_namespace("shop")).encode()

    snapshot = read_files(CLUSTER | {"each/default.json": BUDGETS, "each/shop.json": shop, name: b""})

    assert snapshot.doubt == ("some files could not be read" if matters else None)
    assert bool(snapshot.partial) == matters


def test_an_archive_that_is_all_there_is_is_named(read_files):
    with pytest.raises(SnapshotErrors, match=r"not read: bundle.tar.gz \(unpack it first\)"):
        read_files({"bundle.tar.gz": gzip.compress(pack(CLUSTER))})


def test_an_archive_is_refused_wherever_it_is_cut_or_a_header_is_damaged(tmp_path):
    whole = pack(CLUSTER | {"a.log": b"x" * 999, "pdbs.json": BUDGETS})
    header = whole.index(b"pdbs.json")
    cut = [whole[:size] for size in range(384, len(whole.rstrip(b"\0")), 128)]
    overwritten = [whole[:header] + byte * 512 + whole[header + 512 :] for byte in (b"x", b"\0")]

    for content in (*cut, *overwritten, gzip.compress(whole)[:-4], gzip.compress(whole)[:-400]):
        with pytest.raises(SnapshotErrors, match=r"^\S+saved: the (archive|gzip file) is damaged or incomplete.*$"):
            read(tmp_path, content)


def test_logs_take_no_memory_and_count_towards_no_limit(tmp_path, monkeypatch):
    monkeypatch.setattr("sources.snapshots.gathering.LARGEST_DATA", 2**20)
    monkeypatch.setattr("sources.recordings.reading.MAX_BYTES", 2**20)
    (tmp_path / "saved").write_bytes(pack({"a.log": bytes(2**24), "audit.json": JSON_LOG * 2000} | CLUSTER))
    tracemalloc.start()
    try:
        assert len(read_recording(tmp_path / "saved").snapshot.cluster.pods) == 3
        assert tracemalloc.get_traced_memory()[1] < 2**23
    finally:
        tracemalloc.stop()


def test_an_archive_with_too_many_objects_is_to_be_unpacked(tmp_path, monkeypatch):
    monkeypatch.setattr("sources.snapshots.gathering.LARGEST_DATA", len(BUDGETS))

    with pytest.raises(SnapshotErrors, match="MiB; unpack it first"):
        read(tmp_path, pack({"a.json": BUDGETS, "b.json": BUDGETS}))


def test_an_archive_is_read_from_a_pipe():
    reader, writer = os.pipe()
    os.write(writer, gzip.compress(pack(CLUSTER)))
    os.close(writer)

    with os.fdopen(reader):
        assert len(read_snapshot(Path(f"/dev/fd/{reader}")).cluster.pods) == 3


OTHER_LOG = LOGS.replace("b/c", "b/d")


@pytest.mark.parametrize("write", [lambda one: json.dumps(one, indent=4) + "\n", yaml.safe_dump], ids=["JSON", "YAML"])
@pytest.mark.parametrize(
    "logs",
    [LOGS[:55], LOGS[:-9] + "\n" + OTHER_LOG, LOGS[9:], OTHER_LOG + LOGS[9:], LOGS.replace("{", OTHER_LOG + "{")],
    ids=["no end", "half an end", "no start", "no second start", "a log in a log"],
)
def test_a_log_that_lost_a_mark_takes_no_list_with_it(logs, write, tmp_path):
    *before, budgets = (write(one | {"metadata": {}}) for one in typed_lists().values())
    clean = read(tmp_path, "".join([*before, budgets]))

    snapshot = read(tmp_path, "".join([*before, logs, budgets, LOGS.replace("b/c", "e/f")]))

    assert (timeless(snapshot), snapshot.partial) == (timeless(clean), clean.partial)


def test_a_dump_that_ends_in_a_log_is_read_as_partial(tmp_path):
    snapshot = read(tmp_path, CLUSTER["cluster.json"] + f"\n{LOGS[:55]}".encode())

    assert len(snapshot.cluster.pods) == 3
    assert "end in the log that begins on line 2" in snapshot.partial
