"""Keeps a signal reader's data between single runs, compressed, in annotations of PlanSlots that name no plan.

Installations may already write PlanSlots of any name, and every release watches only `active`. The report would not do:
it is watched, its annotations are taken, and older extenders would mistake a second one for the first.
"""

import base64
import logging
import re
import zlib
from collections.abc import Callable
from typing import Final

from sources.kube.api import ApiError, KubeApi, NotFound
from sources.kube.custom_resources import API_VERSION, slots_path

_LOG: Final = logging.getLogger(__name__)
_DATA: Final = "bayplan.dev/cached-signals"
"""On the PlanSlots `signals-*`: metrics that a CronJob run caches for the next. Deleting them costs only queries."""
_PART: Final = 180 * 1024  # 240 KiB in base64; an object's annotations may have 256
_MOST_PARTS: Final = 16  # the history of about 19,000 workloads
_LARGEST: Final = 32 * 2**20  # unpacked
_TIMEOUT: Final = 5.0


class ClusterSignalStore:
    """A `SignalStore` that only the leader writes. zlib's checksum exposes parts of different writes."""

    def __init__(self, api: KubeApi, *, namespace: str, leads: Callable[[], bool]) -> None:
        self._api = api
        self._namespace = namespace
        self._leads = leads
        self._versions: dict[str, str | None] = {}  # None for an object that does not exist

    def load(self, name: str) -> bytes | None:
        """Return the stored data, or None if it is missing, unreadable or damaged."""
        unpacker = zlib.decompressobj()
        data = b""
        try:
            for part in range(_MOST_PARTS):
                if len(data) >= _LARGEST or not (text := self._read(_object_name(name, part))):
                    break
                data += unpacker.decompress(base64.b64decode(text), _LARGEST - len(data))
                if unpacker.eof:
                    return data
        except (ApiError, ValueError, zlib.error) as error:
            _LOG.info("cannot use the cached %s: %s", name, error)
        return None

    def save(self, name: str, data: bytes) -> None:
        """Store the data in as many objects as it takes."""
        if not self._leads():
            return
        packed = zlib.compress(data)
        if len(packed) > (most := _PART * _MOST_PARTS):
            _LOG.warning("cannot cache %s for the next run: expected at most %d bytes, got %d", name, most, len(packed))
            return
        try:
            for part, start in enumerate(range(0, len(packed), _PART)):
                self._write(_object_name(name, part), base64.b64encode(packed[start : start + _PART]).decode())
        except ApiError as error:
            self._versions.clear()
            _LOG.warning("cannot cache %s for the next run: %s", name, error)

    def _read(self, name: str) -> str:
        try:
            metadata = self._api.request("GET", slots_path(self._namespace, name), timeout=_TIMEOUT).body["metadata"]
        except NotFound:
            metadata = {}
        self._versions[name] = metadata.get("resourceVersion")
        return str((metadata.get("annotations") or {}).get(_DATA, ""))

    def _write(self, name: str, text: str) -> None:
        if name not in self._versions:
            self._read(name)
        version = self._versions.pop(name, None)
        metadata = {"name": name, "namespace": self._namespace, "annotations": {_DATA: text}}
        if version:
            metadata["resourceVersion"] = version
        body = {"apiVersion": API_VERSION, "kind": "PlanSlot", "metadata": metadata, "spec": {}}
        path = slots_path(self._namespace, name if version else None)
        self._api.request("PUT" if version else "POST", path, body=body, timeout=_TIMEOUT)


def _object_name(name: str, part: int) -> str:
    return f"signals-{re.sub('[^a-z0-9]', '-', name.lower())}-{part}"
