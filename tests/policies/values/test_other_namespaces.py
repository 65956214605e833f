"""What the team of `shop` may read of a text."""

import pytest

from policies.placement.filter_reasons import TEXTS
from policies.values.controls import Pause
from policies.values.other_namespaces import WITHHELD, confined_to

KNOWN = {"shop", "lab", "2024", "shop-eu", "my-shop"}


@pytest.mark.parametrize(
    ("shown", "withheld"),
    [
        ("shop/web-0 has p99 310 ms: n1 is at 81% CPU. Its neighbour ", "lab/model-0 uses 3 cores"),
        ("Rule objectives: ", "lab/web-0 has p99 310 ms: this service does well below 60%. shop/db-0 uses 1.5 cores"),
        ("no longer valid: pdb: ", "0 Ready replicas of Deployment lab/model would be left"),
        ("makes room on n1 for ", "lab/model-0, and fits on n2"),
        ("the surge of ", "lab/model-0 ended: model-1 is not Ready; ResourceQuota gpus has no room"),
        ("no plan places it: ", "2 moves would place shop/a, lab/b, but PDB shop/db allows 0"),
        ("no start in Deployment shop/one, Deployment ", "lab/cart (eviction.maxFailedWorkloads is 1)"),
        ("no start: ", "shop/one waits for 2/3 replicas of lab/cart"),
        ("timed out: ", "(2024/7-zip) is not bound"),
        ("timed out: ", "shop-eu/web-0 is not bound"),
        ("timed out: ", "my-shop/web-0 is not bound"),
        ("no answer: ", "POST /api/v1/namespaces/lab/pods/model-0/eviction"),
        ("403 Forbidden: ", 'cannot get pods "model-0" in the namespace "lab"'),
        ("Prometheus could not be read: ", 'cannot parse up{namespace=~"shop|lab"}'),
        ("Prometheus could not be read: ", r"duplicate series {k8s_pod_name=\"model-0\"}"),
        ("the newest policy was rejected: ", "objectives.latency.lab/model: expected a latency"),
    ],
)
@pytest.mark.parametrize("known", [None, KNOWN])
def test_a_text_ends_before_another_namespace_and_its_figures(shown, withheld, known):
    assert confined_to("shop", shown + withheld, known) == shown + WITHHELD


def test_no_team_reads_who_has_paused_bayplan_or_why():
    pause = Pause(by="alice@example.com", at=0, reason="the payments team has an incident")

    assert confined_to("shop", f"rolled back: {pause}", KNOWN) == f"rolled back: paused by {WITHHELD}"


@pytest.mark.parametrize("text", ["label team/owner is required", 'failed to pull image "myorg/app:1.2"'])
def test_a_word_that_is_no_namespace_stays_unless_the_namespaces_are_unknown(text):
    assert confined_to("shop", text, KNOWN) == text
    assert confined_to("shop", f"{text}; lab/model uses 3 cores", KNOWN) == f"{text}; {WITHHELD}"
    assert confined_to("shop", text).endswith(WITHHELD)


def test_a_list_keeps_the_teams_own_objects_wherever_they_stand():
    text = "no start in Deployment lab/cart, Deployment shop/one, Job my-shop/a, Job shop/two and 2 more"

    assert confined_to("shop", text) == f"no start in Deployment shop/one, Job shop/two, Deployment {WITHHELD}"


def test_a_namespace_that_an_error_calls_one_need_not_be_known():
    assert confined_to("shop", "404: GET /api/v1/namespaces/gone/pods/a", KNOWN).endswith(WITHHELD)


@pytest.mark.parametrize(
    "text",
    [
        "shop/web-0 of Deployment shop/web is moving from n1 to n2: it uses 1.5 cores",
        "0/3 other nodes are available: 1 taint dedicated/gpu, 2 not enough nvidia.com/gpu",
        "annotation cluster-autoscaler.kubernetes.io/safe-to-evict='false' on the pod",
        "cache at /var/cache/app (emptyDir); host port 80/TCP",
        "namespace limit of 5 per 1 h; its namespace is no longer in enforce",
        'PATCH /api/v1/namespaces/shop/pods/web-0: cannot create pods/eviction in the namespace "shop"',
    ],
)
def test_a_text_about_its_own_namespace_and_the_nodes_stays_whole(text):
    assert confined_to("shop", text) == text


def test_the_extenders_reasons_suit_every_namespace():
    """kube-scheduler copies them into a pod's Events and conditions."""
    assert [text for text in TEXTS.values() if confined_to("shop", text) != text or "{" in text] == []
