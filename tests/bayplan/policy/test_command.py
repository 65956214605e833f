"""`bayplan policy`: what people read, what programs read, and the exit codes."""

import json
from pathlib import Path
from typing import Any

import pytest
import yaml
from click.testing import CliRunner, Result

from bayplan.cli import main
from bayplan.policy.command import load_preset, preset_names, preset_text
from policies.model.removed import REMOVED_PRESETS, describe_removed_preset
from policies.model.schema import json_schema
from sources.policy_file import read_policy

KEYS = (
    "apiVersion, kind, enforce, scope, scheduler, signals, slos, objectives, buoyancy, rules, eviction, "
    "steering, plan, drains, preset"
)
HEAD = "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n"


@pytest.fixture
def file(tmp_path: Path) -> Path:
    path = tmp_path / "policy.yaml"
    path.write_text(HEAD + "slos: [{name: web, selector: {}, indicator: q, age: a, atMost: 1}]\n")
    return path


def run(*arguments: str) -> Result:
    """Run `bayplan policy` on a terminal of 200 columns."""
    return CliRunner(env={"COLUMNS": "200"}).invoke(main, ["policy", *arguments])


def as_json(result: Result) -> dict[str, Any]:
    """Return what a program reads."""
    answer = json.loads(result.stdout)
    assert isinstance(answer, dict)
    return answer


def test_short_policy_is_shown_by_its_differences_and_whole_on_request(file: Path) -> None:
    file.write_text("preset: recommended-v2\neviction: {minReadyReplicas: 3, paused: false}\n")
    short = read_policy(file).hash

    table, answer = run("check", str(file)).stdout, as_json(run("check", str(file), "-o", "json"))
    file.write_text(run("check", str(file), "--effective").stdout)

    assert "eviction.minReadyReplicas │ 2 │ 3" in " ".join(table.split())
    assert answer["differences"] == [{"path": "eviction.minReadyReplicas", "preset": 2, "value": 3}]
    assert (read_policy(file).hash, read_policy(file).preset) == (short, None)


def test_valid_policy_is_summed_up_with_its_warnings(file: Path) -> None:
    result = run("check", str(file))

    assert result.exit_code == 0
    assert f"{file} is valid, hash " in result.output
    assert all(text in result.output for text in ("observe", "prometheus, every 15s", "web", "10 per cluster in 10m"))
    assert "eviction.onlyIfNodeBelow" in result.output
    assert "so SLOs cannot cause evictions" in result.output


def test_a_query_that_nobody_can_read_makes_a_check_fail_and_no_service(file: Path) -> None:
    file.write_text(HEAD + "slos: [{name: web, selector: {}, indicator: 'up{a=“b”}', age: a, atMost: 1}]\n")

    result = run("check", str(file))

    assert result.exit_code == 3
    assert result.stderr.startswith(f"{file}:3: slos[0].indicator: expected \" or ', got the typographic quote “")
    assert [error["path"] for error in as_json(run("check", str(file), "--output", "json"))["errors"]] == [
        "slos[0].indicator"
    ]
    assert read_policy(file).policy.slos[0].name == "web"


def test_policy_without_warnings_shows_none() -> None:
    assert "Warnings" not in run("check", "--preset", "recommended-v2").output


def test_paused_and_unlimited_show(file: Path) -> None:
    file.write_text(HEAD + "eviction: {paused: true, limits: []}\n")

    output = run("check", str(file)).output

    assert "are observed, paused" in output
    assert "none" in output


def test_invalid_policy_prints_every_error_and_ends_with_3(file: Path) -> None:
    file.write_text(HEAD + "buoyancy: {maxHold: 5}\nzzz: 1\n")

    result = run("check", str(file))

    assert (result.exit_code, result.stdout) == (3, "")
    first, second = result.stderr.splitlines()
    assert first.startswith(f"{file}:3: buoyancy.maxHold: invalid duration 5: expected")
    assert second == f"{file}:4: zzz: unknown key; valid keys: {KEYS}"


@pytest.mark.parametrize("text", ['{url: "%s"}', '{"%s": a}', '"%s"'], ids=["in its place", "as a key", "as a section"])
def test_a_password_in_the_address_of_prometheus_is_never_printed(file: Path, text: str) -> None:
    file.write_text(HEAD + f"signals: {{prometheus: {text % 'http://me:secret@prometheus:9090'}}}\n")

    result = run("check", str(file))

    assert result.exit_code == 3
    assert "http://***@prometheus:9090" in result.stderr
    assert "secret" not in result.output


def test_programs_read_the_effective_policy(file: Path) -> None:
    answer = as_json(run("check", str(file), "--output", "json"))

    assert (answer["valid"], answer["errors"]) == (True, [])
    assert answer["policy"]["buoyancy"]["clearAbove"] == 0.05
    assert len(answer["hash"]) == 12
    assert [(warning["line"], warning["path"]) for warning in answer["warnings"]] == [
        (1, "eviction.onlyIfNodeBelow"),
        (1, "signals.resources"),
    ]


def test_programs_read_errors_and_the_same_exit_code(file: Path) -> None:
    file.write_text(HEAD + "zzz: 1\n")

    result = run("check", str(file), "--output", "json")

    assert result.exit_code == 3
    assert as_json(result)["errors"] == [
        {
            "file": str(file),
            "line": 3,
            "path": "zzz",
            "message": f"unknown key; valid keys: {KEYS}",
        }
    ]


@pytest.mark.parametrize(
    ("arguments", "text"),
    [
        (["check"], "expected either FILE or --preset NAME"),
        (["check", "--preset", "psi"], "unknown preset 'psi'; expected one of paper, recommended-v2"),
        (["preset", "psi"], "unknown preset 'psi'; expected one of"),
        (["check", "/nowhere.yaml"], "File '/nowhere.yaml' does not exist"),
    ],
)
def test_usage_errors_end_with_2(arguments: list[str], text: str) -> None:
    result = run(*arguments)

    assert result.exit_code == 2
    assert text in result.stderr


def test_file_and_preset_together_are_a_usage_error(file: Path) -> None:
    assert run("check", str(file), "--preset", "paper").exit_code == 2


def test_schema_is_printed_as_json() -> None:
    assert as_json(run("schema")) == json_schema()


def test_presets_are_listed_and_printed_as_written() -> None:
    assert run("preset").output.split() == list(preset_names())
    assert run("preset", "paper").output == preset_text("paper")


def test_presets_are_described_on_request_and_on_a_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    text = run("preset", "--describe").output
    monkeypatch.setattr("click.testing._NamedTextIOWrapper.isatty", lambda _: True)

    rows = [line.split(maxsplit=1) for line in text.splitlines() if not line.startswith(" ")]
    assert tuple(dict(rows)) == preset_names()
    assert run("preset").output == text
    assert run("preset", "paper").output == preset_text("paper")
    one = " ".join(run("preset", "recommended-v2", "--describe").output.split())
    assert [name for name, purpose in rows if purpose.startswith("Begin here.")] == ["recommended-v2"]
    assert one.startswith("recommended-v2 Begin here.")
    assert one.endswith("until the new pods are Ready.")


def test_printed_preset_is_a_policy_file(file: Path) -> None:
    file.write_text(run("preset", "paper").output)

    answer = as_json(run("check", str(file), "--output", "json"))

    assert answer["valid"]
    assert answer["hash"] == load_preset("paper").hash
    assert yaml.safe_load(file.read_text())["kind"] == "Policy"


def test_an_address_in_brackets_is_no_markup(file: Path) -> None:
    file.write_text(HEAD + 'signals: {prometheus: {url: "http://[fe80::1]:9090", caFile: /ca.pem}}\n')

    assert "has no effect: http://[fe80::1]:9090 is plain http" in run("check", str(file)).stdout


def test_a_word_between_colons_is_no_emoji(tmp_path: Path) -> None:
    file = tmp_path / "policy:new:1.yaml"
    file.write_text(HEAD)

    assert "policy:new:1.yaml is valid" in run("check", str(file)).stdout


def test_a_removed_key_that_changes_nothing_gets_a_note(file: Path) -> None:
    file.write_text("preset: recommended-v2\nsteering:\n  sampleNodes: true\n")

    result = run("check", str(file))

    assert result.exit_code == 0
    assert "3 │ steering.sampleNodes │ was removed, and changes nothing here" in " ".join(result.stdout.split())


def test_any_other_removed_key_is_an_error_with_its_remedy(file: Path) -> None:
    file.write_text("preset: recommended-v2\nenforce: [shop]\neviction:\n  mode: observe\n")

    result = run("check", str(file))

    assert result.exit_code == 3
    assert result.stderr.startswith(f"{file}:4: eviction.mode: was removed: delete this line, and list in `enforce`")


@pytest.mark.parametrize("name", REMOVED_PRESETS)
@pytest.mark.parametrize(
    "command",
    ["policy preset", "policy check", "policy check --preset", "simulate hot-node --policy", "plan solve --policy"],
)
def test_a_removed_preset_is_named_with_its_remedy(command: str, name: str) -> None:
    result = CliRunner().invoke(main, [*command.split(), name])

    assert result.exit_code == 2
    assert describe_removed_preset(name) in result.stderr


@pytest.mark.parametrize("command", ["policy check", "simulate hot-node --policy"])
@pytest.mark.parametrize("values", ["layout: webhook\ndrains: {replicas: 2}", "policy: {eviction: {paused: true}}"])
def test_a_values_file_gets_one_error_that_says_what_to_do(file: Path, command: str, values: str) -> None:
    file.write_text(f"preset: recommended-v2\n{values}\n")

    result = CliRunner().invoke(main, [*command.split(), str(file)])

    (error,) = result.stderr.splitlines()
    assert result.exit_code == 3
    assert error.startswith(f"{file}:2: {values.partition(':')[0]}: this key belongs in Helm's values.yaml, but ")
    assert "`helm upgrade` checks the policy" in error


def test_helms_hook_does_not_take_a_misplaced_value_for_a_values_file(file: Path) -> None:
    file.write_text("preset: recommended-v2\nlayout: webhook\n")

    assert ":2: layout: unknown key" in run("check", str(file), "--as-services").stderr
