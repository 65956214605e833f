- &held
  name: the only Redis, for load
  pod: {dataStore: redis}
  others: []
  workload: {wanted: 1}
  rules: {memory: {}, nodeTaints: {}, tooManyRestarts: {}, podLifetime: {olderThan: 1h}}
  refused: 'the only replica of Deployment default/web runs redis, and is not annotated bayplan.dev/move-for-load: "true"'
- {<<: *held, name: by a surge, surge: true}
- {<<: *held, name: for memory, candidate: {rule: memory}}
- {<<: *held, name: for its age, candidate: {rule: podLifetime, action: restart}}
- {<<: *held, name: for a taint, candidate: {rule: nodeTaints}, refused: null}
- {<<: *held, name: for crashing, candidate: {rule: tooManyRestarts, action: restart}, refused: null}
- {<<: *held, name: before it has started, pod: {dataStore: redis, phase: Pending}, refused: null}
- {<<: *held, name: one of two, workload: {wanted: 2}, refused: null}
- {<<: *held, name: another program, pod: {}, refused: null}
- {<<: *held, name: it opts in, workload: &willing {wanted: 1, annotations: {bayplan.dev/move-for-load: "true"}}, refused: null}
- <<: *held
  name: the workload opts in, its pod does not
  workload: *willing
  pod: {dataStore: redis, annotations: {bayplan.dev/move-for-load: "false"}}
