- name: the first restart in a workload
  candidate: {action: restart, evidence: {restart.attempt: 1}}
- name: the last restart gave no healthy pod
  candidate: {action: restart, evidence: {restart.attempt: 3}}
  records: [{pod: web-9, ago: 900, landing: TimedOut, evidence: {restart.attempt: 2}}]
  refused: 2 restarts in Deployment default/web did not help; the next is in 5 min
- name: the wait is over
  candidate: {action: restart, evidence: {restart.attempt: 3}}
  records: [{pod: web-9, ago: 1200, landing: TimedOut, evidence: {restart.attempt: 2}}]
- name: a pod that is merely old does not wait
  candidate: {action: restart}
  records: [{pod: web-9, ago: 900, landing: TimedOut, evidence: {restart.attempt: 2}}]
