- name: a plain eviction is not asked
- &surge
  name: a Deployment at rest with a probe
  surge: true
  policy: {surge: {enabled: true}}
  pod: &pod {labels: {app: web, pod-template-hash: abc}}
  workload: {strategy: {}}
  template: {probed: true}
- {<<: *surge, name: surging is off, policy: {}, refused: eviction.surge.enabled is false}
- {<<: *surge, name: another kind, workload: {kind: Rollout}, refused: Rollout default/web is not a Deployment}
- {<<: *surge, name: Recreate, workload: {strategy: {recreate: true, maxSurge: 0}}, refused: has the strategy Recreate}
- {<<: *surge, name: no surge allowed, workload: {strategy: {maxSurge: 0}}, refused: has maxSurge 0}
- {<<: *surge, name: paused, workload: {strategy: {paused: true}}, refused: is paused}
- {<<: *surge, name: rolling out, workload: {strategy: {}, rollout: scaling}, refused: is in a rollout}
- {<<: *surge, name: a replica missing, workload: {strategy: {}, wanted: 4}, refused: has 3 of 4 pods available}
- <<: *surge
  name: a replica Ready for less than minReadySeconds
  workload: {strategy: {minReadySeconds: 60}}
  others: [{name: web-1}, {name: web-2, readyAge: 10}]
  refused: has 2 of 3 pods available
- <<: *surge
  name: a sibling is detached, and replaced
  others: [{name: web-1}, {name: web-2}, {name: web-3, detached: abc}]
  refused: default/web-3 is detached
- <<: *surge
  name: the workload opts out
  workload: {strategy: {}, annotations: {bayplan.dev/surge: "false"}}
  refused: annotation bayplan.dev/surge='false' on Deployment default/web
- {<<: *surge, name: a misspelt opt-out, pod: {<<: *pod, annotations: {bayplan.dev/surge: "No"}}, refused: on the pod}
- {<<: *surge, name: no hash, pod: {}, refused: its ReplicaSet is not known}
- {<<: *surge, name: no probe, template: {}, refused: it has no readiness probe}
- {<<: *surge, name: "no probe, by leave", template: {}, policy: {surge: {enabled: true, withoutProbe: true}}}
- {<<: *surge, name: a pod group, pod: {<<: *pod, groups: [{kind: PodGroup, name: g}]}, refused: belongs to PodGroup}
- <<: *surge
  name: a claim for one node
  pod: {<<: *pod, claims: [data]}
  claims: [{name: data, access_modes: !!set {ReadWriteOnce}}]
  refused: PVC data cannot be used on two nodes
- <<: *surge
  name: a claim for many nodes
  pod: {<<: *pod, claims: [data]}
  claims: [{name: data, access_modes: !!set {ReadWriteMany}}]
- {<<: *surge, name: a budget without allowance, pdbs: [{name: web, allowed: 0, healthy: 3, desiredHealthy: 3}]}
- <<: *surge
  name: a budget that one more pod would not satisfy
  pdbs: [{name: web, allowed: 0, healthy: 3, desiredHealthy: 4}]
  refused: requires 4 healthy pods but has only 3
- {<<: *surge, name: a budget that says never, pdbs: [{name: web, allowed: 0, neverAllows: true}], refused: never allows}
- <<: *surge
  name: a budget on the hash
  pdbs: [{name: web, allowed: 1, selector: {pod-template-hash: abc}}]
  refused: PDB default/web selects on pod-template-hash
- &writer
  <<: *surge
  name: a single replica that can write to its claim
  pod: {<<: *pod, claims: [data]}
  others: []
  workload: {strategy: {}, wanted: 1}
  claims: [{name: data, access_modes: !!set {ReadWriteMany}}]
  refused: the only replica of Deployment default/web can write to PVC data
- {<<: *writer, name: or to a share, pod: {<<: *pod, writableShares: [nas]}, refused: to the network volume nas}
- {<<: *writer, name: or to a claim of two modes, claims: [{name: data, access_modes: !!set {ReadOnlyMany, ReadWriteOnce}}]}
- {<<: *writer, name: a read-only claim, claims: [{name: data, access_modes: !!set {ReadOnlyMany}}], refused: null}
- {<<: *writer, name: a read-only mount, pod: {<<: *pod, claims: [data], readOnlyClaims: [data]}, refused: null}
- {<<: *writer, name: the pod's own claim, claims: [{name: data, owners: !!set {uid-web-0}}], refused: null}
- &willing
  <<: *writer
  name: the writer opts in
  workload: {strategy: {}, wanted: 1, annotations: {bayplan.dev/surge: "true"}}
  refused: null
- <<: *willing
  name: opting in does not share a claim for one node
  claims: [{name: data, access_modes: !!set {ReadWriteOnce}}]
  refused: cannot be used on two nodes
