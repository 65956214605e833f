- &plain
  name: a plain eviction
  policy: &safe {onlySafeMoves: true}
  services: [{name: web}]
  refused: Deployment default/web would lose a Ready pod
- {<<: *plain, name: for a fix, rules: {nodeTaints: {}}, candidate: {rule: nodeTaints}}
- {<<: *plain, name: a surge, surge: true, refused: null}
- {<<: *plain, name: a pod that has failed a probe, pod: {ready: false}, refused: would lose a pod that may turn Ready}
- {<<: *plain, name: a pod that is restarted for it, pod: {ready: false}, candidate: {action: restart}, refused: null}
- {<<: *plain, name: a Ready pod that is restarted, candidate: {action: restart}}
- {<<: *plain, name: without the setting, policy: {}, refused: null}
- {<<: *plain, name: it opts in, workload: {annotations: {bayplan.dev/move-for-load: "true"}}, refused: null}
- {<<: *plain, name: only its namespace opts in, namespace: &willing {bayplan.dev/move-for-load: "true"}}
- {<<: *plain, name: memory runs out before a surge would end, candidate: &dying {memory_lasts: 10}, refused: null}
- {<<: *plain, name: memory lasts, candidate: {memory_lasts: 900}}
- {<<: *plain, name: a busy worker may only surge for memory, services: [], namespace: *willing, workload: {wanted: 3}, candidate: *dying}
- &stateful
  <<: *plain
  name: a StatefulSet whose node runs out of memory
  pod: {owner: {kind: StatefulSet, name: web}}
  workload: {kind: StatefulSet}
  candidate: *dying
  refused: StatefulSet default/web would lose a Ready pod
- {<<: *stateful, name: all StatefulSets may move, policy: {<<: *safe, statefulSetsForLoad: always}, refused: null}
