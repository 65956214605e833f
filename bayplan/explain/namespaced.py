"""Explains a pod or workload from its own namespace alone. It does not read the policy."""

import re
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from concurrent.futures import Executor
from dataclasses import replace
from functools import cached_property
from typing import Final

import click

from bayplan.cluster.live_sources import Json
from bayplan.exits import ClusterUnreachable
from bayplan.explain.opt_ins import describe_opt_ins
from descheduler.reporting.events import COMPONENT
from policies.eviction.checks.pod import veto_since_decision
from policies.eviction.checks.stateful import why_store_runs_alone
from policies.eviction.checks.two_copies import strategy_objections, why_opted_out
from policies.values.cluster import PDBS, PODS, Cluster, Workload, WorkloadRef
from policies.values.drains import OWN_DURATION
from policies.values.enrolment import ENROLL
from policies.values.formatting import format_count
from policies.values.index import ClusterIndex
from policies.values.pods import OWNERS_ANNOTATIONS, Pod
from policies.values.steering import MOVED_BECAUSE, REPLACES
from policies.values.surges import SURGE
from sources.kube import listing
from sources.kube.api import ApiError, KubeApi
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.kube.listing import named
from sources.kube.related import RelatedObjects

_NAME: Final = r"([a-z0-9](?:[-.a-z0-9]*[a-z0-9])?)"
_REPLACEMENT: Final = re.compile(f"replacement {_NAME}")
_EXPIRY: Final = "Events expire, by default after an hour"


def choose_workload(cluster: Cluster, namespace: str, name: str, *, kind: str | None) -> WorkloadRef:
    refs = sorted(ref for ref in cluster.workloads if (ref.namespace, ref.name) == (namespace, name))
    refs = [ref for ref in refs if kind is None or ref.kind.lower() == kind.lower()]
    if not refs:
        hint = "for a custom resource, explain one of its pods"
        raise click.UsageError(f"there is no {kind or 'workload'} {namespace}/{name}; {hint}")
    if len(refs) > 1:
        raise click.UsageError(f"there are {' and '.join(map(str, refs))}; choose one with --kind")
    return refs[0]


class NamespaceReader:
    """Reads what the role `view` shows in one namespace, and adds what it may not read to `missing`."""

    def __init__(self, api: KubeApi, pool: Executor, namespace: str, *, missing: dict[str, str]) -> None:
        self._api = api
        self._namespace = namespace
        self._missing = missing
        self._objects = RelatedObjects(api, pool)

    def explain_pod(self, name: str) -> Json:
        """Tell what happened to a pod, which may be gone, and to the pod that it replaces."""
        self._objects.read([named(listing.PODS, name, self._namespace)])
        pod = next(iter(self._cluster().pods.values()), None)
        if pod is None:
            past = self.trace_gone_pod(name)
            if not any(past.values()):
                why = self._missing.get("events", _EXPIRY)
                raise click.UsageError(f"there is no pod {self._namespace}/{name}, and no sign that it moved: {why}")
            return self._answer([], None) | past | {"node": None, "gone": True}
        moves = self.read_moves(name)
        events = self._events_about({name, *(move["replaces"] for move in moves), *self._replaced_by(name)})
        return self._answer([pod], None) | {"node": pod.node, "gone": False, "moves": moves, "events": events}

    def explain_workload(self, name: str, *, kind: str | None) -> Json:
        """Tell what happened to a workload's pods."""
        self._objects.read_workload(self._namespace, name)
        cluster = self._cluster()
        if not cluster.workloads and cluster.unreadable:
            what, cause = next(iter(cluster.unreadable.items()))
            raise ClusterUnreachable(f"the {what} cannot be listed: {cause}")
        ref = choose_workload(cluster, self._namespace, name, kind=kind)
        pods = [pod for pod in cluster.pods.values() if cluster.workload_of.get(pod.uid) == ref and not pod.ended]
        names = {pod.name for pod in pods}
        moves = [move for move in self.read_moves() if move["pod"] in names]
        names |= {move["replaces"] for move in moves} | self._replaced_by(*names)
        return self._answer(pods, ref) | {"moves": moves, "events": self._events_about(names, ref)}

    def trace_gone_pod(self, name: str) -> Json:
        """Return what Events and its replacement say about a pod that is gone."""
        moves = [move for move in self.read_moves() if move["replaces"] == name]
        return {"moves": moves, "events": self._events_about({name})}

    def read_moves(self, name: str = "") -> list[Json]:
        """Return what admission wrote on one replacement, or on all, newest first."""
        found = [
            {
                "at": raw["metadata"]["creationTimestamp"],
                "pod": raw["metadata"]["name"],
                "replaces": marks.get(REPLACES, ""),
                "cause": marks[MOVED_BECAUSE],
            }
            for raw in self._list(PODS, f"metadata.name={name}" if name else "")
            if MOVED_BECAUSE in (marks := raw["metadata"].get("annotations") or {})
        ]
        return sorted(found, key=lambda move: move["at"], reverse=True)

    def _cluster(self) -> Cluster:
        cluster = self._objects.cluster()
        if PODS in cluster.unreadable:
            raise ClusterUnreachable(f"the pods cannot be listed: {cluster.unreadable[PODS]}")
        return cluster

    def _answer(self, pods: Sequence[Pod], ref: WorkloadRef | None) -> Json:
        self._objects.read_protections(pods)
        cluster = self._objects.cluster()
        self._missing |= cluster.unreadable
        self._missing["mode, rules and limits"] = "they are in Bayplan's policy; an administrator's `explain` has them"
        self._missing["earlier moves"] = _EXPIRY
        ref = ref or next((cluster.workload_of.get(pod.uid) for pod in pods), None)
        workload = cluster.workloads.get(ref) if ref else None
        settings = [*_annotations(pods, workload), *_protections(pods, workload, cluster), *_labels(pods)]
        inherited = self._read_namespace_annotations() if pods else {}
        settings += [f"annotation {key}={value!r} on the namespace" for key, value in inherited.items()]
        settings += describe_opt_ins(pods, replace(cluster, namespace_annotations={self._namespace: inherited}))
        waiting = {pod.name: pod.unscheduled or "no scheduler has tried it yet" for pod in pods if pod.node is None}
        return {"namespaceOnly": True, "mode": None, "settings": [*dict.fromkeys(settings)], "waiting": waiting}

    def _read_namespace_annotations(self) -> Mapping[str, str]:
        """The role `view` may get its own namespace, but not list it."""
        try:
            raw = self._api.request("GET", f"/api/v1/namespaces/{self._namespace}").body
            return decode_checked(listing.NAMESPACES.decode, raw).annotations
        except (ApiError, MalformedObject) as error:
            self._missing["the namespace's annotations"] = str(error)
            return {}

    @cached_property
    def _events(self) -> list[Json]:
        """Bayplan's Events, newest first. Their times are whole seconds, so the version breaks ties."""

        def age(raw: Json) -> tuple[str, str]:
            return raw.get("lastTimestamp") or "", raw["metadata"]["resourceVersion"].zfill(20)

        listed = self._list("events", f"source={COMPONENT}")
        return sorted((raw for raw in listed if raw.get("message")), key=age, reverse=True)

    def _pods_in(self, event: Json) -> set[str]:
        """Return the pod that an Event is on, or those that a workload's Event names."""
        about = event["involvedObject"]
        if about.get("kind") == "Pod":
            return {about.get("name")}
        found = re.findall(rf"(?:^| ){re.escape(self._namespace)}/{_NAME}", event["message"])
        return {*found} - {about.get("name")}

    def _replaced_by(self, *names: str) -> set[str]:
        """Return the pods whose Events name one of these as their replacement."""
        wanted = set(names)
        naming = (event for event in self._events if wanted.intersection(_REPLACEMENT.findall(event["message"])))
        return {name for event in naming for name in self._pods_in(event)}

    def _events_about(self, pods: Collection[str], ref: WorkloadRef | None = None) -> list[Json]:
        found: dict[str, Json] = {}  # most Events stand both on the pod and on its workload
        for raw in self._events:
            about = raw["involvedObject"]
            is_own = ref is not None and (about.get("kind"), about.get("name")) == (ref.kind, ref.name)
            if is_own or self._pods_in(raw).intersection(pods):
                event = {"at": raw.get("lastTimestamp"), "reason": raw.get("reason"), "message": raw["message"]}
                found.setdefault(raw["message"], event)
        return [*found.values()]

    def _list(self, plural: str, fields: str) -> Sequence[Json]:
        path = f"/api/v1/namespaces/{self._namespace}/{plural}"
        try:
            body = self._api.request("GET", path, query={"fieldSelector": fields} if fields else {}).body
        except ApiError as error:
            self._missing[plural] = str(error)
            return []
        return body.get("items") or []


def _annotations(pods: Sequence[Pod], workload: Workload | None) -> Iterator[str]:
    found = [(pair, str(workload.ref)) for pair in workload.annotations.items()] if workload else []
    for pair, count in Counter(pair for pod in pods for pair in pod.annotations.items()).items():
        found.append((pair, "the pod" if len(pods) == 1 else f"{count} of {len(pods)} pods"))
    for (key, value), where in found:
        opts_out_of_surges = key == SURGE and value != "true" and workload is not None  # `_protections` says so
        if key in OWNERS_ANNOTATIONS and not value.endswith(OWN_DURATION) and not opts_out_of_surges:
            is_veto = veto_since_decision({key: value}, {key: value}) is not None  # under every policy
            effect = ": Bayplan does not move it, but a drain does" if is_veto else ""
            yield f"annotation {key}={value!r} on {where}{effect}"


def _labels(pods: Sequence[Pod]) -> Iterator[str]:
    return (f"label {ENROLL}={pod.labels[ENROLL]!r} on the pod" for pod in pods if ENROLL in pod.labels)


def _protections(pods: Sequence[Pod], workload: Workload | None, cluster: Cluster) -> Iterator[str]:
    view = ClusterIndex(cluster, ())
    for pod in pods:
        for pdb in view.pdbs_of(pod):
            known = pdb.disruptions_allowed
            yield f"PDB {pdb} " + ("has no status" if known is None else f"allows {format_count(known, 'disruption')}")
        if workload is not None:
            by_strategy = strategy_objections(workload, workload.strategy) if workload.strategy else ()
            reasons = why_opted_out(pod, workload), why_store_runs_alone(pod, workload), *by_strategy
            yield from (f"no replacement starts first: {why}" for why in reasons if why)
    if pods and PDBS not in cluster.unreadable and not any(map(view.pdbs_of, pods)):
        yield "no PDB selects it"
