"""How long a pod's probes let it start."""

import orjson
import pytest

from sources.kube.decode.probes import decode_start_allowance
from sources.kube.decode.trimming import trimmed_list

TEN_MINUTES = {"startupProbe": {"failureThreshold": 60}}


@pytest.mark.parametrize(
    ("containers", "init_containers", "seconds"),
    [
        ([{}], [], 0),
        ([{"startupProbe": {"tcpSocket": {"port": 80}}}], [], 30),
        ([{"startupProbe": {"initialDelaySeconds": 60, "failureThreshold": 40, "periodSeconds": 30}}], [], 1260),
        ([{"startupProbe": {"failureThreshold": 60, "periodSeconds": 5, "timeoutSeconds": 20}}], [], 1200),
        ([{"readinessProbe": {"initialDelaySeconds": 900, "failureThreshold": 500}}], [], 900),
        ([{"livenessProbe": {"initialDelaySeconds": 800}, "readinessProbe": {"initialDelaySeconds": 5}}], [], 800),
        ([TEN_MINUTES, TEN_MINUTES], [], 600),
        ([TEN_MINUTES], [TEN_MINUTES | {"restartPolicy": "Always"}], 1200),
        ([{}], [{"name": "storage-initializer"}], 1800),
        ([{}], [{"name": "wait-for-db"}], 0),
    ],
)
def test_the_allowance_is_read_from_whole_and_from_trimmed_pods(containers, init_containers, seconds):
    spec = {"containers": containers, "initContainers": init_containers}

    trimmed = trimmed_list(orjson.dumps({"kind": "PodList", "items": [{"spec": spec}]}))

    assert decode_start_allowance(spec) == seconds
    assert decode_start_allowance(trimmed["items"][0]["spec"]) == seconds
