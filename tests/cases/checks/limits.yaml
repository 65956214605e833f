- name: the workload's limit is used up (FC-014)
  policy: {limits: [{scope: workload, max: 2, window: 5m}]}
  records: [{pod: a, node: n7, ago: 200}, {pod: b, node: n8, ago: 100}]
  refused: "workload limit of 2 per 5 min in eviction.limits: 2 used, next in 100 s"
  scope: workload
- name: the first eviction has just left the window (FC-014)
  policy: {limits: [{scope: workload, max: 2, window: 5m}]}
  records: [{pod: a, node: n7, ago: 300}, {pod: b, node: n8, ago: 100}]
- name: another workload's evictions (FC-014)
  policy: {limits: [{scope: workload, max: 1, window: 5m}]}
  records: [{pod: api-1, workload: api, ago: 100}]
- name: the namespace's limit
  policy: {limits: [{scope: namespace, max: 1, window: 10m}]}
  records: [{pod: api-1, workload: api, node: n7, ago: 100}]
  refused: "namespace limit of 1 per 10 min in eviction.limits: 1 used, next in 8.3 min"
  scope: namespace
- name: the node's limit
  policy: {limits: [{scope: node, max: 1, window: 3m}]}
  records: [{pod: api-1, workload: api, ago: 100}]
  refused: "node limit of 1 per 3 min in eviction.limits: 1 used, next in 80 s"
  scope: node
- name: the cluster's limit
  policy: {limits: [{scope: cluster, max: 1, window: 10m}]}
  records: [{pod: api-1, workload: api, namespace: other, node: n7, ago: 100}]
  refused: "cluster limit of 1 per 10 min in eviction.limits: 1 used, next in 8.3 min"
  scope: cluster
- name: 0 means none, not unlimited (FC-030)
  policy: {limits: [{scope: cluster, max: 0, window: 10m}]}
  refused: "cluster limit of 0 per 10 min in eviction.limits: no evictions allowed"
  scope: cluster
- name: no limits at all
  policy: {limits: []}
- name: this cycle's victims count
  policy: {limits: [{scope: namespace, max: 1, window: 10m}]}
  victims: [web-1]
  refused: "namespace limit of 1 per 10 min in eviction.limits: 1 used, next in 10 min"
  scope: namespace
- name: a victim of another namespace does not
  policy: {limits: [{scope: namespace, max: 1, window: 10m}]}
  others: [{name: web-1, namespace: other}]
  victims: [web-1]
- name: an attempt without an answer counts
  policy: {limits: [{scope: cluster, max: 1, window: 10m}]}
  records: [{pod: a, ago: 100, state: Unknown}]
  refused: cluster limit
  scope: cluster
- name: an attempt that was refused does not
  policy: {limits: [{scope: cluster, max: 1, window: 10m}]}
  records: [{pod: a, ago: 100, state: Refused}]
- name: an observed eviction does not count while enforcing
  policy: {limits: [{scope: cluster, max: 1, window: 10m}]}
  records: [{pod: a, ago: 100, state: Observed}]
- name: an observed eviction counts while observing
  observing: true
  policy: {limits: [{scope: cluster, max: 1, window: 10m}]}
  records: [{pod: a, ago: 100, state: Observed}]
  refused: cluster limit
  scope: cluster
- name: a real eviction counts while observing too
  observing: true
  policy: {limits: [{scope: cluster, max: 1, window: 10m}]}
  records: [{pod: a, ago: 100, state: Accepted}]
  refused: cluster limit
  scope: cluster
- name: a surge that was undone has used the limit
  records: [{ago: 100, state: Refused, surge: {phase: Undone, cause: halted}}]
  refused: node limit
  scope: node
- name: a surge that never detached its pod has not
  records: [{ago: 100, state: Refused, surge: {phase: Undone, cause: not-detached}}]
