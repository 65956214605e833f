"""The names and commands that suggest work in progress, such as a build or a queue's task.

This module only reads words. `policies/eviction/checks/work_in_progress.py` decides whether such a pod may move.
"""

import re
from collections.abc import Iterable, Sequence
from itertools import pairwise
from typing import Final, NamedTuple

from policies.values.state_signs import CLIENT_SIDECARS

WEB_SERVER: Final = "answers-requests"
"""Not a sign of work: the pod's names say that it answers requests."""
COSTLY_TO_DELETE: Final = "pod-deletion-cost"
"""The pod has a positive deletion cost, by which workers tell their ReplicaSet that they are busy."""

_QUEUE_PROGRAMS: Final = frozenset(
    {"celery", "celeryd", "sidekiq", "resque", "rqworker", "dramatiq", "huey", "shoryuken", "qcluster", "hangfire"}
    | {"arq", "taskiq"}
)
_CLEAR_WORDS: Final = _QUEUE_PROGRAMS | frozenset(
    {"worker", "consumer", "executor", "taskmanager", "jobmanager", "spark", "flink", "airflow", "trainer"}
    | {"runner", "jenkins", "jnlp", "buildkite", "buildkit", "buildkitd", "dind", "kaniko", "atlantis"}
    | {"buildagent", "ciagent", "pipelinesagent", "devopsagent", "azdevopsagent", "azpagent", "teamcityagent"}
    | {"jupyter", "jupyterlab", "notebook", "rstudio", "zeppelin", "vscode", "codeserver", "ssh", "sshd", "bastion"}
    | {"selenium", "locust", "jmeter", "k6", "gatling", "compactor", "transcoder", "ffmpeg"}
    | {"taskqueue", "jobqueue", "workqueue"}
)
# Web applications use these words too, as in job-board. They count at the end of a name, or if the pod has no port.
_VAGUE_WORDS: Final = frozenset({"agent", "job", "builder", "workspace", "desktop", "jupyterhub"})
# Services use these words too, as in payment-processor. They count if the pod has no port, or its name has a queue.
_QUEUE_READERS: Final = frozenset({"consumer", "processor", "listener", "subscriber"})
WORDS_WITHOUT_PROBE: Final = frozenset({"batch", "training", "backup", "migration"})
"""These name a topic, which a service may have too. They count only for a pod without a readiness probe."""
WORK_WORDS: Final = _CLEAR_WORDS | _VAGUE_WORDS | _QUEUE_READERS | WORDS_WITHOUT_PROBE
WORK_SIGNS: Final = frozenset({WEB_SERVER, COSTLY_TO_DELETE, *WORK_WORDS})
"""The values of `Pod.work_sign`."""

# These say what a pod does, whomever it works for: celery-worker-api is the worker of the API.
_WORKER_ROLES: Final = ("worker", "runner", "executor", "taskmanager", "transcoder", "trainer")
# These count at the end of a longer word too, as in orderworker.
_WORD_ENDINGS: Final = ("worker", "runner", "consumer", "processor")
_NOT_WORKERS: Final = frozenset({"coworker", "networker", "serviceworker", "uvicornworker", "roadrunner"})
_QUEUES: Final = frozenset(
    {"queue", "job", "task", "event", "message", "stream", "outbox"}
    | {"kafka", "sqs", "rabbitmq", "amqp", "nats", "pubsub", "kinesis", "servicebus"}
)
# An agent with one of these words in its name runs builds.
_BUILD_SYSTEMS: Final = frozenset(
    {"ci", "build", "pipeline", "ado", "azdo", "azp", "vsts", "devops", "jenkins", "buildkite", "teamcity", "bamboo"}
    | {"gocd", "woodpecker"}
)
# An agent with one of these words in its name or image collects, connects or parses. It runs no tasks.
_OTHER_AGENTS: Final = frozenset(
    {"user", "datadog", "datadoghq", "dd", "newrelic", "dynatrace", "instana", "appdynamics", "elastic", "grafana"}
    | {"prometheus", "otel", "opentelemetry", "jaeger", "zabbix", "cloudwatch", "apm", "log", "logging", "metrics"}
    | {"monitoring", "vault", "openbao", "consul", "spire", "konnectivity", "teleport", "cluster"}
)
_WEB_PROGRAMS: Final = frozenset(
    {"nginx", "httpd", "caddy", "envoy", "haproxy", "traefik", "gunicorn", "uvicorn", "uwsgi", "puma", "unicorn"}
)
# A name that ends in one of these is of a part that only watches workers, as in celery-exporter.
_WATCHING_ROLES: Final = frozenset({"flower", "exporter", "operator", "injector"})
# With a port, these are a queue program's own pages, as in sidekiq-web.
_QUEUE_PAGES: Final = frozenset({"web", "ui", "dashboard"})
# A name that ends in one of these is of a part that answers requests, as in airflow-webserver.
_SERVING_ROLES: Final = (_WEB_PROGRAMS | _WATCHING_ROLES | _QUEUE_PAGES) | frozenset(
    {"webserver", "webapp", "website", "api", "frontend", "portal", "gateway", "proxy", "webhook", "adapter"}
)
_KNATIVE_SIDECAR: Final = "queue-proxy"
# Subcommands that start a queue's worker in Laravel, Symfony, Rails and Django.
_WORKER_COMMANDS: Final = frozenset(
    {"queue:work", "queue:listen", "horizon", "messenger:consume", "jobs:work", "resque:work", "solid_queue:start"}
    | {"delayed_job", "good_job", "bin/jobs", "process_tasks"}
)
_WORD: Final = re.compile(r"[a-z0-9]+")
_SHELL_TOKEN: Final = re.compile(r"""[^\s;&|"'()]+""")
_SCRIPT_ENDING: Final = re.compile(r"\.(py|[cm]?js|ts|rb|php|sh|jar|dll|exe)$")


class Program(NamedTuple):
    """What a container runs. `command` includes the arguments."""

    name: str
    image: str
    command: tuple[str, ...] = ()
    has_port: bool = False


def find_work_word(programs: Sequence[Program], *, workload: str, component: str = "") -> str:
    """Return the member of `WORK_SIGNS` that describes a pod's containers, or an empty string.

    `workload` is the name of the pod's workload, and `component` its label `app.kubernetes.io/component`.
    """
    own_programs = [program for program in programs if program.name not in CLIENT_SIDECARS] or [*programs]
    own_programs = [program for program in own_programs if not _is_other_agent(program)] or own_programs
    has_port = any(program.has_port for program in own_programs)
    is_server = _names_server(workload) or _names_server(component)

    words = []
    for position, program in enumerate(own_programs):
        word = _word_in_program(program, has_port=has_port, is_server=is_server)
        # Sidecars of all kinds are called agents, so only the first container can be a build agent.
        if word != "agent" or (position == 0 and not _is_other_agent(program)):
            words.append(word)
    words.append(_word_in_name(component, has_port=has_port))
    words.append(_word_in_name(workload, has_port=has_port, is_server=is_server))
    if found := [word for word in words if word]:
        return min(found, key=lambda word: word in WORDS_WITHOUT_PROBE)  # the first that counts in any case
    return WEB_SERVER if is_server or any(map(_is_web_program, own_programs)) else ""


def _word_in_program(program: Program, *, has_port: bool, is_server: bool) -> str:
    tokens = _tokens_of(program.command)
    # Celery's dashboard is started as `celery flower`.
    if "flower" in tokens:
        return ""
    if word := next((name for name in map(_program_name, tokens) if name in _QUEUE_PROGRAMS), ""):
        return word
    # gunicorn's and uvicorn's arguments speak of workers too.
    if _WEB_PROGRAMS.isdisjoint(map(_program_name, tokens)) and (word := _word_in_arguments(tokens)):
        return word
    names = [program.name]
    # All parts of an application often share one image, so it says nothing about a server that has a port.
    if not (is_server and has_port):
        names += [_repository_of(program.image).rpartition("/")[2], *map(_program_name, tokens[:1])]
    return next(filter(None, (_word_in_name(name, has_port=has_port, is_server=is_server) for name in names)), "")


def _tokens_of(command: Iterable[str]) -> list[str]:
    """Split a command, also one that is passed to a shell. Of `--role=worker` only the value is kept."""
    tokens = (token.rpartition("=")[2] for part in command for token in _SHELL_TOKEN.findall(part.lower()))
    return [token for token in tokens if not token.startswith("-") and "://" not in token]


def _program_name(token: str) -> str:
    return _SCRIPT_ENDING.sub("", token.rpartition("/")[2])


def _word_in_arguments(tokens: Sequence[str]) -> str:
    """Find the word that ends a subcommand or a script's name, as in `rq worker` or `node dist/order-consumer.js`."""
    if not _WORKER_COMMANDS.isdisjoint(tokens):
        return "worker"
    last_words = (_ending_of(word) for token in tokens for word in _words_of(_program_name(token))[-1:])
    return next((word for word in last_words if word in {"worker", "consumer"}), "")


def _word_in_name(name: str, *, has_port: bool, is_server: bool = False) -> str:
    if is_server or _names_server(name):
        return _worker_in_name(name, has_port=has_port)
    words = _words_of(name)
    singulars = _base_words_of(name)
    pairs = ["".join(pair) for pair in pairwise(words)]  # as in code-server
    if clear := next((word for word in (*singulars, *pairs) if word in _CLEAR_WORDS), ""):
        return clear
    if worker := _worker_in_name(name, has_port=has_port):
        return worker
    telling = singulars[-1:] if has_port else singulars
    vague = next((word for word in telling if word in _VAGUE_WORDS), "")
    if vague and (vague != "agent" or _OTHER_AGENTS.isdisjoint(words)):
        return vague
    return next((word for word in singulars if word in WORDS_WITHOUT_PROBE), "")


def _worker_in_name(name: str, *, has_port: bool) -> str:
    """Find a word that marks a worker even beside a serving word, as in github-runner-frontend."""
    words = _base_words_of(name)
    if not words or words[-1] in _WATCHING_ROLES:
        return ""
    telling = {*_WORKER_ROLES}
    if not (has_port and words[-1] in _QUEUE_PAGES):
        telling |= _QUEUE_PROGRAMS
    if not has_port or not _QUEUES.isdisjoint(words):
        telling |= _QUEUE_READERS
    if not _BUILD_SYSTEMS.isdisjoint(words) or (not has_port and _OTHER_AGENTS.isdisjoint(words)):
        telling.add("agent")
    return next((word for word in words if word in telling), "")


def _base_words_of(name: str) -> list[str]:
    """Return a name's words as the lists above have them: `orderworkers2` becomes `worker`."""
    return [_base_of(word) for word in _words_of(name)]


def _base_of(word: str) -> str:
    singular = word.rstrip("0123456789").removesuffix("s")
    is_listed = any(word in listed for listed in (WORK_WORDS, _QUEUES, _BUILD_SYSTEMS, _OTHER_AGENTS))
    return word if is_listed else _ending_of(singular)


def _ending_of(word: str) -> str:
    endings = () if word in _NOT_WORKERS else _WORD_ENDINGS
    return next(filter(word.endswith, endings), word)


def _is_other_agent(program: Program) -> bool:
    words = {*_words_of(program.name), *_words_of(_repository_of(program.image))}
    runs_tasks = not (_CLEAR_WORDS.isdisjoint(words) and _BUILD_SYSTEMS.isdisjoint(_words_of(program.name)))
    return "agent" in words and not _OTHER_AGENTS.isdisjoint(words) and not runs_tasks


def _is_web_program(program: Program) -> bool:
    """Knative's sidecar counts, because Knative gives all its pods a long grace period."""
    words = {*_words_of(_repository_of(program.image)), *map(_program_name, _tokens_of(program.command))}
    return program.name == _KNATIVE_SIDECAR or not _WEB_PROGRAMS.isdisjoint(words)


def _names_server(name: str) -> bool:
    return not _SERVING_ROLES.isdisjoint(_words_of(name)[-1:])


def _repository_of(image: str) -> str:
    """Return an image without its registry, tag and digest."""
    path = image.partition("@")[0].split("/")
    if len(path) > 1 and not {".", ":"}.isdisjoint(path[0]):
        del path[0]
    return "/".join(path).partition(":")[0]


def _words_of(name: str) -> tuple[str, ...]:
    return tuple(_WORD.findall(name.lower()))
