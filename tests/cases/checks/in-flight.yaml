- name: an eviction whose replacement was not seen yet
  records: [{pod: web-9, ago: 20}]
  refused: default/web-9 of Deployment default/web was evicted 20 s ago; waiting for its replacement
  scope: workload
- name: a replacement that is not Ready (FC-032)
  records: [{pod: web-9, ago: 20, landing: Moved, replacement: web-1, landedOn: n2}]
  others: [{name: web-1, ready: false}, {name: web-2}]
  refused: waiting for its replacement
  scope: workload
- name: a replacement that has been Ready for 20 s (FC-032)
  records: [{pod: web-9, ago: 80, landing: Moved, replacement: web-1, landedOn: n2, readyAgo: 40}]
  others: [{name: web-1, readyAge: 20}, {name: web-2}]
  refused: waiting for its replacement
  scope: workload
- name: a replacement that has been Ready for 30 s (FC-032)
  records: [{pod: web-9, ago: 90, landing: Moved, replacement: web-1, landedOn: n2, readyAgo: 50}]
  others: [{name: web-1, readyAge: 30}, {name: web-2}]
- name: a replacement that has gone again, Ready long enough before
  records: [{pod: web-9, ago: 90, landing: Moved, replacement: web-8, landedOn: n2, readyAgo: 30}]
- name: nothing was heard of it within landingTimeout (FC-033)
  records: [{pod: web-9, ago: 600}]
- name: the outcome is TimedOut (FC-033)
  records: [{pod: web-9, ago: 500, landing: TimedOut}]
- name: the workload was scaled down, so no replacement comes
  records: [{pod: web-9, ago: 20, landing: ScaledDown}]
- name: an attempt that was refused
  records: [{pod: web-9, ago: 20, state: Refused}]
- name: an intent of another process
  records: [{pod: web-9, ago: 20, state: Intent}]
  refused: waiting for its replacement
  scope: workload
- name: an observed eviction never left, so nothing is in flight
  observing: true
  records: [{pod: web-9, ago: 20, state: Observed}]
- name: another workload's eviction
  records: [{pod: api-9, workload: api, ago: 20}]
- name: another pod of the workload was chosen in this cycle
  victims: [web-1]
  refused: default/web-1 of Deployment default/web was chosen in this cycle
  scope: workload
- name: an open surge, however old
  records: [{ago: 900, state: Intent, surge: {phase: Landed}}]
  refused: is surging
  scope: workload
