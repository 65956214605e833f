"""`bayplan trace`, and the files that it reads and writes."""

import json
from pathlib import Path

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from simulator.traces.files import generate_trace, read_trace
from simulator.traces.generator import Shape

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs/reference/formats.md").read_text().partition("## Traces")[2].partition("\n## ")[0]
EXAMPLE = PAGE.partition("```json\n")[2].partition("```")[0]


def trace(*arguments):
    return CliRunner().invoke(main, ["trace", *map(str, arguments)])


@pytest.fixture
def file(tmp_path):
    path = tmp_path / "trace.json"
    path.write_text(EXAMPLE)
    return path


def test_a_generated_file_reads_back_as_the_same_trace(file):
    assert trace("generate", file, "--nodes", 16, "--duration", "10m", "--seed", 1).exit_code == 0
    assert read_trace(file) == generate_trace(Shape(nodes=16, lasts=600), 1)


@pytest.mark.parametrize(("gap", "message"), [("1ms", "50,000 times --gap"), ("24h", "cannot fill 32 nodes to 90%")])
def test_an_impossible_trace_is_refused_and_overwrites_nothing(file, gap, message):
    result = trace("generate", file, "--gap", gap)

    assert (result.exit_code, file.read_text()) == (2, EXAMPLE)
    assert message in result.stderr


@pytest.mark.slow
def test_the_documented_example_is_played_twice_and_every_figure_is_documented(file):
    result = trace("run", file, "--policy", ROOT / "tools/evaluation/placement/policy.yaml", "-o", "json")

    found = json.loads(result.stdout)
    assert (found["default"]["neverRan"], found["bayplan"]["neverRan"]) == (1, 0)
    assert [name for name in found["default"] if f"`{name}`" not in PAGE] == []


def test_a_policy_that_makes_no_plans_gets_a_warning(file):
    policy = file.with_name("policy.yaml")
    policy.write_text("apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n")

    result = trace("run", file, "--policy", policy)

    assert "no plan will place a pod without a plan.trigger; a namespace in enforce" in result.stderr
    assert "usage 39.83% 39.83%" in " ".join(result.stdout.split())


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_file_saved_on_windows_reads_the_same(file, encoding):
    plain = read_trace(file)
    file.write_text(EXAMPLE, encoding=encoding, newline="\r\n")

    assert read_trace(file) == plain


@pytest.mark.parametrize(
    ("text", "errors"),
    [
        (EXAMPLE[:50], ["Invalid JSON"]),
        (
            EXAMPLE.replace(": 2,", ": 0,"),
            ["nodes: expected at least 1, got 0", "workloads[0].replicas: expected at least 1, got 0"],
        ),
        (
            EXAMPLE.replace("batch", "web").replace("50", "5"),
            ["workloads[1].name", "workloads[1].departure: expected 10 or later, got 5"],
        ),
        (
            EXAMPLE.replace('"replicas": 2', '"replicas": 200000'),
            ["workloads: expected at most 200,000 replicas in total, got 200,001"],
        ),
    ],
    ids=["cut off", "ranges", "conflicts", "too large"],
)
def test_errors_name_their_place(file, text, errors):
    file.write_text(text)

    result = trace("run", file)

    assert result.exit_code == 6
    for line, error in zip(result.stderr.splitlines(), errors, strict=True):
        assert line.startswith(f"{file}: {error}")


def test_the_help_shows_whole_summaries():
    assert "..." not in CliRunner().invoke(main, ["trace", "--help"]).stdout.split("Commands:")[1]


def test_a_trace_goes_to_standard_output_but_not_into_a_missing_folder(tmp_path):
    small = ("--nodes", 16, "--duration", "10m", "--seed", 1)
    assert json.loads(trace("generate", "-", *small).stdout)

    result = trace("generate", tmp_path / "no/file", *small)
    assert (result.exit_code, "cannot be written" in result.stderr) == (2, True)
