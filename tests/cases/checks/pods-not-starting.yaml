- name: replacements failed in two workloads
  records: &two
  - {pod: api-9, workload: api, ago: 700, landing: TimedOut, replacement: api-0}
  - {pod: db-9, workload: db, ago: 800, landing: TimedOut, replacement: db-0}
  others: [&api {name: api-0, workload: api, ready: false}, &db {name: db-0, workload: db, ready: false}]
  refused: replacements did not start in Deployment default/api, Deployment default/db (eviction.maxFailedWorkloads is 1)
  scope: cluster
- name: the policy allows two
  policy: {maxFailedWorkloads: 2}
  records: *two
  others: [*api, *db]
- name: one of them has recovered
  records: *two
  others: [*api, {name: db-0, workload: db}]
- name: one of them was deleted
  records: *two
  others: [*api]
- name: two failures in one workload
  records:
  - {pod: api-9, workload: api, ago: 700, landing: TimedOut}
  - {pod: api-8, workload: api, ago: 800, landing: TimedOut}
  others: [*api]
- name: a pod of another workload has started since
  records: &old
  - {pod: api-9, workload: api, ago: 5000, landing: TimedOut, replacement: api-0}
  - {pod: db-9, workload: db, ago: 5100, landing: TimedOut, replacement: db-0}
  others: [*api, *db]
- name: as many other workloads are stuck as have started
  records: *old
  others: [*api, *db, {name: cart-0, workload: cart, ready: false, readyAge: null}]
  refused: waiting for new pods to become Ready
  scope: cluster
- name: only a Job's pod has started since
  pod: {owner: {kind: Job, name: backup}}
  records: *old
  others: [{<<: *api, owner: {kind: ReplicaSet, name: api-rs}}, {<<: *db, owner: {kind: ReplicaSet, name: db-rs}}]
  refused: waiting for new pods to become Ready
  scope: cluster
- name: only one failure came after the last start
  records:
  - {pod: api-9, workload: api, ago: 700, landing: TimedOut, replacement: api-0}
  - {pod: db-9, workload: db, ago: 5100, landing: TimedOut, replacement: db-0}
  others: [*api, *db]
- name: the replacements of two surges did not start
  records:
  - {pod: a-0, workload: a, ago: 100, state: Refused, surge: &unstarted {phase: Undone, cause: not-ready}}
  - {pod: b-0, workload: b, ago: 100, state: Refused, surge: *unstarted}
  refused: replacements did not start in Deployment default/a, Deployment default/b
  scope: cluster
- name: failed surges count only during their cool-down
  records:
  - {pod: a-0, workload: a, ago: 700, state: Refused, surge: *unstarted}
  - {pod: b-0, workload: b, ago: 100, state: Refused, surge: *unstarted}
