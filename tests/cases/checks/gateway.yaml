- &held
  name: one of three behind Sablier
  workload: {wanted: 3, gateway: Sablier}
  rules: {nodeTaints: {}}
  refused: 'Sablier may take Deployment default/web for down while a replacement starts, and it is not annotated bayplan.dev/move-for-load: "true"'
- {<<: *held, name: by a surge, surge: true}
- {<<: *held, name: for a taint, candidate: {rule: nodeTaints}}
- {<<: *held, name: an unready pod is not counted anyway, pod: {ready: false}, refused: null}
- {<<: *held, name: it opts in, pod: {annotations: {bayplan.dev/move-for-load: "true"}}, refused: null}
- {<<: *held, name: it asks for surges, pod: {annotations: {bayplan.dev/surge: "true"}}, refused: null}
- {<<: *held, name: no gateway, workload: {wanted: 3}, refused: null}
- &function
  name: the only replica of a function
  workload: {wanted: 1, gateway: OpenFaaS}
  policy: {surge: {enabled: true}}
  refused: 'OpenFaaS may take Deployment default/web for down while a replacement starts, and it is not annotated bayplan.dev/move-for-load: "true"'
- {<<: *function, name: one of two, workload: {wanted: 2, gateway: OpenFaaS}, refused: null}
- {<<: *function, name: a policy without surges, policy: {surge: {enabled: false}}, refused: null}
