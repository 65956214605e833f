"""What the workflows promise: one build for all, and nothing published unscanned or by a rehearsal."""

import os
import subprocess

import pytest
import yaml

from tests.manifests import DEPLOY

WORKFLOWS = {path.stem: yaml.safe_load(path.read_text()) for path in DEPLOY.parent.glob(".github/workflows/*.yaml")}
JOBS = WORKFLOWS["release"]["jobs"]


def with_predecessors(job):
    needs = JOBS[job].get("needs", [])
    return {job}.union(*map(with_predecessors, [needs] if isinstance(needs, str) else needs))


def test_pull_requests_build_as_the_release_does():
    assert WORKFLOWS["ci"]["jobs"]["assemble"]["uses"] == JOBS["assemble"]["uses"]


def test_every_installation_runs_each_night_and_for_a_release():
    installations = WORKFLOWS["installations"]
    (schedule,) = installations[True]["schedule"]
    runs = installations["jobs"]["install"]["strategy"]["matrix"]["include"]

    assert schedule["cron"].endswith(" * * *")
    assert {run["suite"] for run in runs} == {"installations", "jobs", "latency"}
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


def test_every_job_waits_for_the_check_of_the_tag():
    assert all("check" in with_predecessors(name) for name in JOBS)


def test_pypi_comes_last_since_it_cannot_be_undone():
    assert with_predecessors("pypi") == set(JOBS)


def test_job_that_is_run_again_can_upload_again():
    jobs = [*JOBS.values(), *WORKFLOWS["assemble"]["jobs"].values()]
    steps = [step for job in jobs for step in job.get("steps", ())]

    uploads = [step["with"] for step in steps if step.get("uses", "").startswith("actions/upload-artifact")]

    assert {upload["name"] for upload in uploads if upload["overwrite"]} == {"dist", "release", "sbom"}
    assert JOBS["pypi"]["steps"][-1]["with"]["skip-existing"]


@pytest.mark.parametrize(("in_registry", "code"), [("", 0), ("this build", 0), ("another build", 1)])
def test_push_can_be_repeated_but_replaces_no_other_build(tmp_path, in_registry, code):
    (script,) = [step["run"] for step in JOBS["push"]["steps"] if step.get("name", "").startswith("Refuse")]
    helm = 'helm() { echo "$2"; [ -n "$FOUND" ] && printf %s "$FOUND" >published/bayplan-1.2.3.tgz; }\n'
    (tmp_path / "bayplan-1.2.3.tgz").write_text("this build")
    variables = {"HOST": "r.invalid", "GITHUB_REPOSITORY_OWNER": "Acme", "GITHUB_REF_NAME": "v1.2.3"}

    done = subprocess.run(
        ["/bin/bash", "-eo", "pipefail", "-c", helm + script],
        cwd=tmp_path,
        env=variables | {"PATH": os.defpath, "FOUND": in_registry},
        capture_output=True,
        text=True,
        check=False,
    )

    assert done.returncode == code
    assert done.stdout.startswith("oci://r.invalid/acme/charts/bayplan\n")
