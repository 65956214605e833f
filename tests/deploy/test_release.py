"""What the workflows promise: one build for all, and nothing published unscanned or by a rehearsal."""

import yaml

from tests.manifests import DEPLOY

WORKFLOWS = {path.stem: yaml.safe_load(path.read_text()) for path in DEPLOY.parent.glob(".github/workflows/*.yaml")}
JOBS = WORKFLOWS["release"]["jobs"]


def with_predecessors(job):
    needs = JOBS[job].get("needs", [])
    return {job}.union(*map(with_predecessors, [needs] if isinstance(needs, str) else needs))


def test_pull_requests_build_as_the_release_does():
    assert WORKFLOWS["ci"]["jobs"]["assemble"] == JOBS["assemble"]


def test_every_installation_runs_each_night_and_for_a_release():
    installations = WORKFLOWS["installations"]
    (schedule,) = installations[True]["schedule"]
    runs = installations["jobs"]["install"]["strategy"]["matrix"]["include"]

    assert schedule["cron"].endswith(" * * *")
    assert {run["suite"] for run in runs} == {"installations", "jobs"}
    assert JOBS["installations"]["uses"].endswith("/installations.yaml")


def test_only_a_pushed_tag_publishes_and_only_after_the_scan():
    writing = {name for name, job in JOBS.items() if "write" in job.get("permissions", {}).values()}
    triggers = WORKFLOWS["release"][True]  # YAML reads `on` so

    assert triggers == {"push": {"tags": ["v*"]}, "workflow_dispatch": None}
    assert all(one["permissions"] == {"contents": "read"} for one in WORKFLOWS.values())
    assert {name: job["if"] for name, job in JOBS.items() if "if" in job} == {"push": "github.event_name == 'push'"}
    for name in writing:
        assert {"test", "installations", "scan", "push"} <= with_predecessors(name)
        assert "actions/checkout" not in str(JOBS[name])
