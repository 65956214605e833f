"""Reads which version of its program a pod runs, and whether a new pod might get another."""

import hashlib
from collections.abc import Mapping
from typing import Any, Final

from policies.values.pods import FLOATING_TAGS
from sources.kube.decode.fields import DecodeCache

_Raw = Mapping[str, Any]
_DEFAULT_TAG: Final = "latest"


def decode_version(spec: _Raw, status: _Raw) -> tuple[str, str]:
    """Return a pod's `floating_tag` and `version`. Init containers count too, since they may migrate data."""
    containers = (*spec["containers"], *(spec.get("initContainers") or ()))
    statuses = (*(status.get("containerStatuses") or ()), *(status.get("initContainerStatuses") or ()))
    images = [(container.get("name"), container.get("image") or "") for container in containers]
    pulled = [(container.get("name"), container.get("imageID") or "") for container in statuses]
    mounted = [volume["image"].get("reference") or "" for volume in spec.get("volumes") or () if volume.get("image")]
    return _VERSIONS.of(images, pulled, mounted)


def _find_version(images: list[tuple[str, str]], pulled: list[tuple[str, str]], mounted: list[str]) -> tuple[str, str]:
    references = (*(image for _, image in images), *mounted)
    floating_tag = next(filter(None, map(_floating_tag_of, references)), "")
    image_ids = dict(pulled)
    by_name = sorted(images, key=lambda image: image[0] or "")
    # A digest in the spec goes first: for one such image, runtimes may report either the index or one platform.
    digests = [_digest_in(image if "@" in image else image_ids.get(name, "")) for name, image in by_name]
    hashes = (digest and hashlib.blake2b(digest.encode(), digest_size=8).hexdigest() for digest in digests)
    return floating_tag, ",".join(hashes) if any(digests) else ""


def _floating_tag_of(image: str) -> str:
    if not image or "@" in image:
        return ""
    name = image.rpartition("/")[2]  # a registry's port has a colon too
    tag = name.partition(":")[2] or _DEFAULT_TAG
    return tag if tag in FLOATING_TAGS else ""


def _digest_in(reference: str) -> str:
    """Drop the repository, which a mirror changes."""
    return reference.rpartition("@")[2]


_VERSIONS: Final = DecodeCache(_find_version)
