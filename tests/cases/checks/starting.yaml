- name: a replica that scaling up made a minute ago
  others: [{name: web-1}, {name: web-2}, {name: web-3, ready: false, createdAt: 1799999940}]
  refused: default/web-3 of Deployment default/web has not become Ready yet
  scope: workload
- name: several replicas of a rollout's end
  others:
    - {name: web-1}
    - {name: web-2}
    - {name: web-3, ready: false, createdAt: 1799999940}
    - {name: web-4, ready: false, createdAt: 1799999950}
  refused: default/web-3 and 1 more of Deployment default/web have not become Ready yet
  scope: workload
- name: a replica that waits for a node
  others: [{name: web-1}, {name: web-2}, {name: web-3, node: null, phase: Pending, createdAt: 1799999940}]
  refused: default/web-3 of Deployment default/web has not become Ready yet
  scope: workload
- name: a replica that has failed for longer than landingTimeout
  others: [{name: web-1}, {name: web-2}, {name: web-3, ready: false, createdAt: 1799999400}]
- name: a replica that was bound a minute ago, after an hour behind scheduling gates
  others: [{name: web-1}, {name: web-2}, {name: web-3, ready: false, createdAt: 1799996400, boundAt: 1799999940}]
  refused: default/web-3 of Deployment default/web has not become Ready yet
  scope: workload
- name: a young replica that is Ready
  others: [{name: web-1}, {name: web-2, createdAt: 1799999990}]
- name: a young one that is going already
  others: [{name: web-1}, {name: web-2}, {name: web-3, ready: false, terminating: true, createdAt: 1799999940}]
- name: the pod itself is not a reason
  pod: {ready: false, createdAt: 1799999990}
- name: a young pod of another workload
  others: [{name: web-1}, {name: web-2}, {name: api-0, workload: api, ready: false, createdAt: 1799999990, owner: {kind: ReplicaSet, name: api-rs}}]
