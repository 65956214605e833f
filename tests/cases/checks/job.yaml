- name: a pod of a Job
  pod: {owner: {kind: Job, name: report-1}}
  refused: runs a Job, which moves only to make room for a waiting pod
  scope: workload
- name: a pod whose workload is a CronJob
  pod: {owner: {kind: CronJob, name: report}}
  refused: runs a Job
  scope: workload
- name: a pod of a Deployment
- name: a bare pod
  pod: {owner: null}
- name: a Job's pod that has failed
  pod: {owner: {kind: Job, name: report-1}, phase: Failed}
  candidate: {action: clean-up, rule: failedPods}
  rules: {failedPods: {}}
  refused: has run a Job and would lose its logs
  scope: workload
- name: a rule that names Jobs removes it
  pod: {owner: {kind: Job, name: report-1}, phase: Failed}
  candidate: {action: clean-up, rule: failedPods}
  rules: {failedPods: {scope: {ownerKinds: {include: [Job]}}}}
- name: but no rule restarts one that runs
  pod: {owner: {kind: Job, name: report-1}}
  candidate: {action: restart, rule: tooManyRestarts}
  rules: {tooManyRestarts: {scope: {ownerKinds: {include: [Job]}}}}
  refused: runs a Job
  scope: workload
