- &held
  name: the only Grafana
  policy: {onlySafeMoves: true}
  pod: {stateSign: grafana}
  others: []
  workload: {wanted: 1}
  template: {probed: true}
  services: [{name: web}]
  rules: {memory: {}, nodeTaints: {}}
  refused: 'it is the only replica, and "grafana" in its name or image suggests a program that keeps files or sessions'
- {<<: *held, name: by a surge, surge: true}
- {<<: *held, name: for memory, candidate: {rule: memory}}
- {<<: *held, name: for a taint, candidate: {rule: nodeTaints}}
- {<<: *held, name: a second copy is no consent to the loss, workload: {wanted: 1, annotations: {bayplan.dev/surge: "true"}}}
- {<<: *held, name: by its port, pod: {stateSign: "5432"}, refused: PostgreSQL}
- {<<: *held, name: it opts in, workload: {wanted: 1, annotations: {bayplan.dev/move-for-load: "true"}}, refused: null}
- {<<: *held, name: one of two, workload: {wanted: 2}, refused: null}
- {<<: *held, name: its files are on a volume, pod: {stateSign: grafana, claims: [data]}, refused: null}
- {<<: *held, name: a scheduler keeps no files, pod: {stateSign: beat}, refused: null}
- {<<: *held, name: an older snapshot, pod: {}, refused: null}
- {<<: *held, name: its replay, pod: {stateSign: unsaved}, refused: null}
- {<<: *held, name: without the setting, policy: {}, refused: null}
