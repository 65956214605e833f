- name: a running pod without a controller (FC-045)
  pod: {name: bare-run, owner: null}
  refused: default/bare-run has no controller, so it would not be recreated
- name: a failed pod without a controller (FC-045)
  pod: {name: bare-failed, owner: null, phase: Failed}
  refused: has no controller
- name: a controller that could not be found
  unknown: true
  refused: the workload behind ReplicaSet default/web-rs is unknown
- name: a pod of a Deployment
