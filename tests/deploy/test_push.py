"""`deploy/images/push`, with an engine that only prints its arguments."""

import os
import shutil
import subprocess

import pytest

from tests.manifests import DEPLOY


@pytest.fixture
def push(tmp_path):
    shutil.copytree(DEPLOY / "images", tmp_path / "deploy/images")
    (tmp_path / "pyproject.toml").write_text('version = "1.2.3"\n')

    def run(registry, *, engine="podman", fails_on="nothing", **variables):
        program = tmp_path / engine
        program.write_text(f'#!/bin/sh\necho "$*"\ncase "$*" in *{fails_on}*) exit 1;; esac\n')
        program.chmod(0o755)
        return subprocess.run(
            [tmp_path / "deploy/images/push", registry],
            env={"PATH": os.defpath, "ENGINE": str(program), **variables},
            capture_output=True,
            text=True,
            check=False,
        )

    return run


@pytest.mark.parametrize("engine", ["podman", "docker"])
def test_both_images_are_pushed_under_the_projects_version(push, engine):
    done = push("localhost:5000/team/", engine=engine)

    assert done.returncode == 0
    assert "localhost:5000/team/bayplan-extender:1.2.3" in done.stdout
    assert "localhost:5000/team/bayplan-descheduler:1.2.3" in done.stdout


def test_nothing_is_pushed_if_the_second_build_fails(push):
    done = push("localhost:5000", fails_on="Containerfile.descheduler")

    assert done.returncode == 1
    assert "manifest push" not in done.stdout


@pytest.mark.parametrize("registry", ["", "team", "https://localhost", "localhost/Team"])
def test_bad_registry_is_refused_before_anything_is_built(push, registry):
    done = push(registry)

    assert (done.returncode, done.stdout) == (2, "")
    assert done.stderr == f"expected REGISTRY as HOST/PATH in lower case, got '{registry}'\n"


def test_a_rehearsal_writes_to_a_folder_and_pushes_nothing(push):
    done, with_docker = (push("localhost:5000", engine=engine, INTO="out") for engine in ("buildah", "docker"))

    assert done.returncode == 0
    assert "oci:out/bayplan-descheduler:1.2.3" in done.stdout
    assert "localhost:5000" not in done.stdout
    assert (with_docker.returncode, with_docker.stdout) == (2, "")


@pytest.mark.parametrize(
    ("platforms", "advice"), [("linux/arm64", ", architecture: arm64"), ("linux/amd64,linux/arm64", "")]
)
def test_images_of_one_platform_are_kept_to_its_nodes(push, platforms, advice):
    assert push("localhost", PLATFORMS=platforms).stdout.endswith(f"image: {{registry: localhost{advice}}}\n")
