"""A row can call the shipped code of a commit from before a module moved."""

import sys
from types import SimpleNamespace

from bench import commits
from bench.pairs.old_paths import stand_ins_for


def test_module_is_found_under_its_older_name(tmp_path, monkeypatch):
    (tmp_path / "sources" / "kube").mkdir(parents=True)
    (tmp_path / "sources" / "kube" / "decode_pods.py").touch()
    monkeypatch.setitem(sys.modules, "sources.kube.decode_pods", SimpleNamespace(decode_pod="the old function"))

    stand_ins = stand_ins_for(tmp_path)

    assert list(stand_ins) == ["sources.kube.decode.pods"]
    assert stand_ins["sources.kube.decode.pods"].decode_pod == "the old function"


def test_this_checkout_needs_no_stand_in():
    assert stand_ins_for(commits.ROOT) == {}
