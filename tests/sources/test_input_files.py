"""Every kind of input is read with the same encodings, compression and limits."""

import gzip

import pytest

from bayplan.findings import CannotCheckError
from bayplan.installation.scheduler_config import parse_configuration
from policies.model.presets import preset_text
from policies.values.cluster import Cluster
from simulator.traces.files import encode_trace, generate_trace, read_trace
from simulator.traces.generator import Shape
from sources.input_files import InputError, parse_foreign_yaml, read_input
from sources.policy_file import read_policy
from sources.recordings.reading import read_recording
from sources.snapshots.reading import SnapshotErrors, read_snapshot
from sources.snapshots.snapshot import Snapshot, dump_snapshot

SNAPSHOT = dump_snapshot(Snapshot(cluster=Cluster(now=1.8e9))).decode()
SCHEDULER = "kind: KubeSchedulerConfiguration\n"
ALIASES = "a0: &a0 [x, x, x, x, x, x, x, x, x]\n" + "".join(
    f"a{n + 1}: &a{n + 1} [{f'*a{n}, ' * 9}]\n" for n in range(9)
)
CHAIN = "a0: &a0 [x]\n" + "".join(f"a{n + 1}: &a{n + 1} [*a{n}]\n" for n in range(200))


@pytest.mark.parametrize(
    ("read", "text"),
    [
        (lambda file: read_policy(file).hash, preset_text("paper")),
        (read_snapshot, SNAPSHOT),
        (lambda file: read_recording(file).start, SNAPSHOT),
        (read_trace, encode_trace(generate_trace(Shape(nodes=2, tiers=1, gap=8, lasts=60), 1))),
    ],
    ids=["policy", "snapshot", "recording", "trace"],
)
def test_a_gzipped_file_from_powershell_reads_like_a_clean_one(read, text, tmp_path):
    (tmp_path / "clean").write_text(text)
    (tmp_path / "odd").write_bytes(gzip.compress(text.replace("\n", "\r\n").encode("utf-16")))

    assert read(tmp_path / "odd") == read(tmp_path / "clean")


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (bytes(2**20 + 1), "exceeds the limit of 1 MiB"),
        (gzip.compress(bytes(2**23)), "exceeds the limit of 1 MiB"),
        (gzip.compress(b"{}")[:-5], "the gzip file is damaged or incomplete"),
        ("{}".encode("utf-16")[:-1], "the text is damaged or incomplete: byte 0x7d at offset 4 is not UTF-16"),
    ],
    ids=["large", "large once unpacked", "cut off", "cut in a character"],
)
def test_what_cannot_be_read_is_refused_with_its_cause(content, message, tmp_path):
    (tmp_path / "file").write_bytes(content)

    with pytest.raises(InputError, match=message):
        read_input(tmp_path / "file", limit=2**20)


def test_a_snapshot_in_milliseconds_is_refused(tmp_path):
    (tmp_path / "file").write_bytes(dump_snapshot(Snapshot(cluster=Cluster(now=1.8e12))))

    with pytest.raises(SnapshotErrors, match=r"now: expected Unix seconds, got 1.8e\+12"):
        read_snapshot(tmp_path / "file")


def test_foreign_yaml_may_have_aliases_empty_documents_and_odd_dates():
    text = "---\na: &a {b: 2026-13-45}\nc: {<<: *a, d: =}\n---\n"

    assert parse_foreign_yaml(text) == [{"a": {"b": "2026-13-45"}, "c": {"b": "2026-13-45", "d": "="}}]
    assert parse_configuration(f"{SCHEDULER}{text[4:]}", "file").origin == "file"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (ALIASES, "line 7: aliases expand to more than 100,000 values"),
        ("a: " + "[" * 600, "line 2: nested deeper than 100 levels"),
        (CHAIN, "nested deeper than 100 levels"),
        ("a: &a [*a]", r"line 2: the alias \*a refers to itself"),
        ("a: *b", "line 2: invalid YAML: found undefined alias"),
        ("a: !!int x", "invalid YAML"),
        ("PK\3\4", "invalid YAML: control characters are not allowed; expected text, so unpack any archive"),
    ],
    ids=["aliases", "brackets", "a chain of aliases", "a cycle", "no anchor", "a tag", "a zero byte"],
)
def test_foreign_yaml_that_would_exhaust_the_reader_is_refused(text, message):
    with pytest.raises(CannotCheckError, match=message):
        parse_configuration(SCHEDULER + text, "file")
