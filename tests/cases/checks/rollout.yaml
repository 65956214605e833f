- name: a Deployment in a rollout
  workload: {rollout: 1 of 3 replicas updated}
  refused: "Deployment default/web is in a rollout: 1 of 3 replicas updated"
  scope: workload
- name: a workload whose state was not read
  unread: true
  refused: the state of Deployment default/web is unknown
  scope: workload
- name: a Deployment at rest
  workload: {}
