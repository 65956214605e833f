"""What services tolerate, as the report stores it."""

import base64
import zlib

import pytest

from policies.values.tolerances import NO_TOLERANCES, CurvePoint, Service, Tolerances
from sources.kube.report import objective_limits
from sources.kube.report.objective_limits import TOLERANCES, decode_last_use, decode_tolerances, encode_tolerances

CURVE = (CurvePoint(0.5, -0.25, 3.0),)


def decoded(text):
    return decode_tolerances({"metadata": {"annotations": {TOLERANCES: text}}})


def test_everything_is_read_as_it_was_written():
    web = Service(objective="a", worst="b", measured=3, missing=2, crowded=1, tolerates=0.7, problem="c", curve=CURVE)
    known = Tolerances(
        at=5,
        services={"shop/web": web, "shop/new": Service(odd_since=2)},
        suspects={"n": 9},
        slow_since={"m": 1},
        slow_for_one={"o": 2},
        cpu_anchors=(0, 0.85),
    )

    assert decoded(encode_tolerances(known)) == known


@pytest.mark.parametrize("text", ["", "?", "abcd", "ü", base64.b64encode(zlib.compress(b'{"at": "x"}')).decode()])
def test_a_damaged_annotation_means_that_nothing_is_known(text):
    assert decoded(text) is NO_TOLERANCES


@pytest.mark.parametrize(("nodes", "fits"), [(3, True), (500, False)])
def test_the_nodes_use_never_displaces_a_curve(nodes, fits, monkeypatch):
    monkeypatch.setattr(objective_limits, "_MOST_BYTES", 600)
    known, use = Tolerances(services={"shop/web": Service(curve=CURVE)}), {f"n{at}": 0.25 for at in range(nodes)}

    report = {"metadata": {"annotations": {TOLERANCES: encode_tolerances(known, use)}}}

    assert (decode_tolerances(report), decode_last_use(report)) == (known, use if fits else {})


def test_the_most_sensitive_services_are_kept_if_not_all_fit(monkeypatch):
    monkeypatch.setattr(objective_limits, "_MOST_BYTES", 600)
    services = {f"shop/w{at}": Service(tolerates=1 - at / 300, curve=CURVE) for at in range(200)}

    text = encode_tolerances(Tolerances(services=services))

    assert len(text) <= 600
    assert "shop/w199" in decoded(text).services
    assert "shop/w0" not in decoded(text).services
