"""Which tags float, and when two pods run the same version."""

import pytest

from sources.kube.decode.images import decode_version

ONE, TWO = (f"sha256:{digit * 64}" for digit in "12")


def version(image, image_id="", **more):
    spec = {"containers": [{"name": "main", "image": image}], **more}
    return decode_version(spec, {"containerStatuses": [{"name": "main", "imageID": image_id}]})


@pytest.mark.parametrize(
    ("image", "tag"),
    [
        ("shop", "latest"),
        ("registry.invalid:5000/team/shop", "latest"),
        ("shop:latest", "latest"),
        ("registry.invalid:5000/shop:stable", "stable"),
        ("shop:main", "main"),
        ("shop:1.4", ""),
        ("shop:main-3f9a1c", ""),
        ("registry.invalid/main:2", ""),
        (f"shop:latest@{ONE}", ""),
        (f"shop@{ONE}", ""),
    ],
)
def test_a_tag_floats_without_a_digest(image, tag):
    assert version(image)[0] == tag


def test_an_init_containers_tag_counts_and_its_digest_is_awaited():
    assert version("shop:1", f"shop@{ONE}", initContainers=[{"name": "migrate", "image": "shop"}]) == ("latest", "")


def test_the_digest_decides_and_not_the_repository():
    first, mirrored, moved = (
        version("shop:1", pulled)[1] for pulled in (f"a/shop@{ONE}", f"b/shop@{ONE}", f"a/shop@{TWO}")
    )

    assert "" != first == mirrored != moved


def test_a_digest_in_the_spec_is_the_same_on_every_platform():
    assert version(f"shop@{ONE}", f"shop@{ONE}") == version(f"shop@{ONE}", f"shop@{TWO}")
