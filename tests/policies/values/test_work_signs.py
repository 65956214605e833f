"""Workers are recognised by their names and commands, and ordinary web pods are not."""

import shlex

import pytest

from policies.values.surges import DELETION_COST
from policies.values.work_signs import WEB_SERVER
from sources.kube.decode.pods import decode_pod
from tests.raw import raw_pod

PORT = {"ports": [{"containerPort": 8080}]}


def container(image="shop:1", command="", *, name="main", **more):
    return {"name": name, "image": image, "args": shlex.split(command), **more}


def sign_of(workload, *containers, kind="ReplicaSet", **metadata):
    name = f"{workload}-5d9c7b" if kind == "ReplicaSet" else workload
    owner = {"apiVersion": "apps/v1", "kind": kind, "name": name, "uid": "owner", "controller": True}
    raw = raw_pod()
    raw["metadata"] |= {"ownerReferences": [owner], **metadata}
    raw["spec"]["containers"] = [*containers] or [container(**PORT)]
    return decode_pod(raw).work_sign


@pytest.mark.parametrize(
    ("workload", "sign"),
    [
        ("azure-agent", "agent"),
        ("build-agent-linux", "buildagent"),
        ("gitlab-runner", "runner"),
        ("temporal-worker", "worker"),
        ("mail-workers", "worker"),
        ("orders-consumer-eu", "consumer"),
        ("batch-worker", "worker"),
        ("user-agent-parser", ""),
        ("user-agent", ""),
        ("datadog-cluster-agent", ""),
        ("job-board", ""),
        ("network-tools", ""),
        ("consumer-portal", WEB_SERVER),
        ("celery-exporter", WEB_SERVER),
    ],
)
def test_the_name_of_a_workload(workload, sign):
    assert sign_of(workload) == sign


@pytest.mark.parametrize(
    ("workload", "without_port", "with_port"),
    [
        ("gitea-runner-frontend", "runner", "runner"),
        ("mail-workers-api", "worker", "worker"),
        ("teamcity-agent-web", "agent", "agent"),
        ("resque-api", "resque", "resque"),
        ("sidekiq-web", "sidekiq", WEB_SERVER),
        ("consumer-webhook", "consumer", WEB_SERVER),
        ("sqs-consumer-webhook", "consumer", "consumer"),
        ("travel-agent-api", "agent", WEB_SERVER),
        ("user-agent-api", WEB_SERVER, WEB_SERVER),
        ("airflow-webserver", WEB_SERVER, WEB_SERVER),
        ("celery-worker-exporter", WEB_SERVER, WEB_SERVER),
        ("azdo-node-agent", "agent", "agent"),
        ("ci-cluster-agent-linux", "agent", "agent"),
        ("metrics-agent", "", ""),
        ("invoiceworkers", "worker", "worker"),
        ("coworker-search", "", ""),
        ("roadrunner", "", ""),
        ("queue-processor", "processor", "processor"),
        ("payment-processor", "processor", ""),
        ("sqs-listener", "listener", "listener"),
    ],
)
def test_a_port_decides_only_about_a_name_that_a_service_may_have_too(workload, without_port, with_port):
    named = container(f"example/{workload}", name=workload)

    assert sign_of(workload, named) == without_port
    assert sign_of(workload, named | PORT) == with_port


def test_a_serving_word_elsewhere_does_not_hide_a_worker():
    assert sign_of("mail-worker", labels={"app.kubernetes.io/component": "api"}) == "worker"
    assert sign_of("team-web", container("gitlab/gitlab-runner")) == "runner"


def test_the_name_of_a_stateful_set_has_no_hash_to_drop():
    assert sign_of("airflow2-x-worker", kind="StatefulSet") == "airflow"
    assert sign_of("mail-worker", kind="StatefulSet") == "worker"


@pytest.mark.parametrize(
    ("command", "sign"),
    [
        ("celery -A shop worker -l info", "celery"),
        ("sh -c 'migrate && exec bundle exec sidekiq -C config/sidekiq.yml'", "sidekiq"),
        ("php artisan queue:work --tries=3", "worker"),
        ("rq worker high", "worker"),
        ("node dist/order-consumer.js", "consumer"),
        ("/app/shop --role=worker", "worker"),
        ("celery -A shop flower", ""),
        ("node server.js --workers 4 --upstream=http://worker", ""),
        ("gunicorn --workers 4 -k uvicorn.workers.UvicornWorker shop:app", WEB_SERVER),
        ("gunicorn --worker-class shop.worker shop:app", WEB_SERVER),
        ("nginx -g 'worker_processes 4;'", WEB_SERVER),
    ],
)
def test_a_command(command, sign):
    assert sign_of("shop", container(command=command, **PORT)) == sign


@pytest.mark.parametrize(
    ("image", "sign"),
    [
        ("buildkite/agent:3", "agent"),
        ("registry.example:5000/jenkins/inbound-agent@sha256:0a", "agent"),
        ("example/actions-runner:2", "runner"),
        ("registry.example/datadoghq/agent:7", ""),
        ("runner.example/shop:worker", ""),
        ("registry.example/ingress-nginx/controller:v1", WEB_SERVER),
    ],
)
def test_an_image(image, sign):
    assert sign_of("shop", container(image, **PORT)) == sign


@pytest.mark.parametrize("name", ["datadog-agent", "vault-agent", "acme-agent"])
def test_an_agent_beside_a_web_server_is_no_sign(name):
    assert sign_of("shop", container(**PORT), container(f"example/{name}", name=name)) == ""


def test_a_worker_is_found_behind_its_sidecars():
    sidecars = container(name="istio-proxy", **PORT), container(name="datadog-agent", **PORT)

    assert sign_of("ci", *sidecars, container("example/agent-linux")) == "agent"


def test_a_web_server_is_not_judged_by_the_image_that_it_shares_with_its_workers():
    shared = container("apache/airflow:2", "airflow webserver", **PORT)

    assert sign_of("airflow-webserver", shared) == WEB_SERVER
    assert sign_of("airflow-webserver", shared, container(command="celery worker", name="tasks")) == "celery"


def test_the_label_of_a_component_counts_whatever_the_name():
    assert sign_of("shop-api", labels={"app.kubernetes.io/component": "worker"}) == "worker"


@pytest.mark.parametrize(("cost", "sign"), [("100", "pod-deletion-cost"), ("0", ""), ("-100", ""), ("high", "")])
def test_only_a_positive_deletion_cost_is_a_sign(cost, sign):
    assert sign_of("shop", annotations={DELETION_COST: cost}) == sign
