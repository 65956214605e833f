- &local
  name: a local traffic policy
  policy: {onlySafeMoves: true}
  services: [{name: inside}, {name: outside, local: true}]
  refused: >-
    default/web-0: clients reach it through its node, because Service outside has the traffic policy Local; if
    connections may be lost, annotate it bayplan.dev/move-for-load: "true"
- {<<: *local, name: by a surge, surge: true}
- {<<: *local, name: an ordinary Service, services: [{name: inside}], refused: null}
- {<<: *local, name: of other pods, services: [{name: outside, local: true, selector: {app: web, tier: edge}}], refused: null}
- {<<: *local, name: of another namespace, services: [{name: outside, local: true, namespace: other}], refused: null}
- {<<: *local, name: the host's network, services: [], pod: {hostNetwork: true}, refused: it uses the host's network}
- {<<: *local, name: a host port, services: [], pod: {hostPort: 443}, refused: it has the host port 443}
- {<<: *local, name: without the setting, policy: {}, refused: null}
- {<<: *local, name: it opts in, workload: {annotations: {bayplan.dev/move-for-load: "true"}}, refused: null}
