- name: a replacement that cannot pull its image, a week later
  pod: {createdAt: 0}
  records: [{pod: web-9, ago: 604800, landing: TimedOut, replacement: web-1}]
  others: [{name: web-1, ready: false}]
  refused: the replacement of default/web-9 did not become Ready; waiting for a new pod of Deployment default/web
  scope: workload
- name: a replacement that was never created
  records: [{pod: web-9, ago: 700, landing: TimedOut}]
  refused: did not become Ready
  scope: workload
- name: a landing that is overdue and not verified yet
  records: [{pod: web-9, ago: 600}]
  refused: did not become Ready
  scope: workload
- name: a replacement that still has time
  records: [{pod: web-9, ago: 599}]
- name: a replacement that came back to its node and did not start
  records: [{pod: web-9, ago: 700, landing: Returned, replacement: web-1}]
  others: [{name: web-1, node: n1, ready: false}]
  refused: did not become Ready
  scope: workload
- name: a replacement that is Ready for a moment
  records: [{pod: web-9, ago: 700, landing: TimedOut, replacement: web-1}]
  others: [{name: web-1, readyAge: 29}]
  refused: did not become Ready
  scope: workload
- name: a replacement that started late
  records: [{pod: web-9, ago: 700, landing: TimedOut, replacement: web-1}]
  others: [{name: web-1, readyAge: 30}]
- name: a replacement that landed and then crashed
  records: [{pod: web-9, ago: 700, landing: Moved, replacement: web-1, readyAgo: 690}]
  others: [{name: web-1, ready: false}]
  refused: did not stay Ready
  scope: workload
- name: a replacement between two crashes
  records: [{pod: web-9, ago: 700, landing: Moved, replacement: web-1, readyAgo: 690}]
  others: [{name: web-1, readyAge: 60}]
  refused: did not stay Ready
  scope: workload
- name: a replacement that stopped crashing
  records: [{pod: web-9, ago: 700, landing: Moved, replacement: web-1, readyAgo: 690}]
  others: [{name: web-1, readyAge: 300}]
- name: of two pods that a plan evicted, one was replaced
  pod: {createdAt: 0}
  records:
  - {pod: web-8, ago: 4001, landing: TimedOut, replacement: web-2}
  - {pod: web-9, ago: 4000, landing: Moved, replacement: web-1, readyAgo: 3600}
  others: [{name: web-1}, {name: web-2, ready: false}]
  refused: the replacement of default/web-8 did not become Ready
  scope: workload
- name: another new pod is Ready
  pod: {createdAt: 0}
  records: [{pod: web-9, ago: 4000, landing: TimedOut, replacement: web-2}]
  others: [{name: web-1}, {name: web-2, ready: false}]
- name: the pod that showed the recovery was scaled away
  records: [{pod: web-9, ago: 900, landing: TimedOut, replacement: web-8, readyAgo: 200}]
- name: an attempt that took no pod
  records: [{pod: web-1, ago: 700, state: Unknown, landing: TimedOut}]
- name: no replacement was wanted
  records: [{pod: web-9, ago: 700, landing: ScaledDown}]
- name: an observed eviction
  observing: true
  records: [{pod: web-9, ago: 700, state: Observed}]
- name: another workload's replacement
  records: [{pod: api-9, workload: api, ago: 700, landing: TimedOut}]
- name: no plain eviction after the replacement of a surge did not start
  records: &unstarted [{ago: 3000, state: Refused, surge: {phase: Undone, cause: not-ready}}]
  refused: did not become Ready
  scope: workload
- name: another surge may try
  surge: true
  records: *unstarted
- name: a pod has started since that surge
  records: [{ago: 4000, state: Refused, surge: {phase: Undone, cause: not-ready}}]
