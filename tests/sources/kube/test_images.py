"""Which tags float, and when two pods run the same version."""

import pytest

from policies.eviction.checks.versions import runs_other_version
from sources.kube.decode.images import decode_version
from tests.builders import make_pod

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


def test_the_tags_of_init_containers_and_image_volumes_count():
    assert version("shop:1", initContainers=[{"name": "migrate", "image": "shop"}]) == ("latest", "")
    assert version("shop:1", volumes=[{"name": "plugins", "image": {"reference": "plugins:main"}}]) == ("main", "")


@pytest.mark.parametrize(("pulled", "differs"), [("", False), (ONE, False), (TWO, True)])
def test_a_container_is_compared_before_the_others_have_started(pulled, differs):
    spec = {"containers": [{"name": "main", "image": "shop:1"}]}
    spec["initContainers"] = [{"name": "migrate", "image": "shop:1"}]

    def pod(main, migrate):
        status = {"containerStatuses": [{"name": "main", "imageID": main}]}
        status["initContainerStatuses"] = [{"name": "migrate", "imageID": migrate}]
        return make_pod("shop", version=decode_version(spec, status)[1])

    assert runs_other_version(pod(ONE, ONE), pod("", pulled)) == differs


def test_the_digest_decides_and_not_the_repository():
    first, mirrored, moved = (
        version("shop:1", pulled)[1] for pulled in (f"a/shop@{ONE}", f"b/shop@{ONE}", f"a/shop@{TWO}")
    )

    assert "" != first == mirrored != moved


def test_a_digest_in_the_spec_is_the_same_on_every_platform():
    assert version(f"shop@{ONE}", f"shop@{ONE}") == version(f"shop@{ONE}", f"shop@{TWO}")
