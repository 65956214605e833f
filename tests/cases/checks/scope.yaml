- name: a pod that another scheduler places
  pod: {schedulerName: default-scheduler}
  refused: "default/web-0: out of scope: scheduler default-scheduler (scope.schedulerNames has bayplan-scheduler)"
- name: the same in an observed plan
  observing: true
  pod: {schedulerName: default-scheduler}
  refused: scope.schedulerNames
- name: an excluded namespace
  pod: {namespace: monitoring}
  refused: namespace monitoring (scope.namespaces)
- name: a pod of the scheduler that Bayplan extends
