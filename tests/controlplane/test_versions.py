"""What is compiled for a control plane that comes from conda-forge."""

from pathlib import Path

import pytest

from controlplane import build, versions


@pytest.fixture
def compiled(tmp_path, monkeypatch):
    """The names of the programs that Go is asked for, with an empty cache and stand-ins for Go and micromamba."""
    names = []

    def run_go(command, _module):
        program = Path(command[command.index("-o") + 1])
        program.touch()
        names.append(program.name)

    def fetch(_version, work, _say):
        (work / "bin").mkdir()
        for name in ("kube-apiserver", "kube-scheduler", "kube-controller-manager", "kubectl"):
            (work / "bin" / name).touch()
        return work / "bin"

    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setattr(build, "find_go", lambda *_, **__: Path("go"))
    monkeypatch.setattr(build, "run_go", run_go)
    monkeypatch.setattr(versions, "_fetch", fetch)
    return names


def test_packaged_versions_need_only_etcd_and_kwok_even_while_the_newest_is_compiled(compiled):
    build.cache_root().mkdir()

    with build.only_builder(Path(f"{build.current().folder}.lock"), print):
        assert versions.ensure("1.32").complete
        assert versions.ensure("1.34").complete

    assert compiled == ["etcd", "kwok"]


def test_packaged_version_takes_them_from_the_newest_if_that_is_built(compiled):
    versions.ensure(versions.NEWEST)
    compiled.clear()

    assert versions.ensure("1.32").complete
    assert compiled == []


@pytest.mark.usefixtures("compiled")
@pytest.mark.parametrize("version", ["1.36", "1.38"])
def test_compiled_version_is_downloaded_with_a_go_that_accepts_it(monkeypatch, version):
    def download(_release, *, go, **_):
        raise build.BuildError(go)

    monkeypatch.setenv("KUBERNETES", version)
    monkeypatch.setattr(build, "find_go", lambda needed, **_: needed)
    monkeypatch.setattr(build, "download_module", download)

    with pytest.raises(build.BuildError) as raised:
        versions.ensure(versions.chosen())

    assert raised.value.args == ((1, 27, 0),)
