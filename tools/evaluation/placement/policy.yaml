# The policy of the placement experiment. Not for a real cluster: as in the paper, any pod may be moved at any time.
# It has no signals, so only plans act. Solver, order, price and hold are Bayplan's defaults.
apiVersion: bayplan.dev/v1alpha1
kind: Policy
enforce: ["*"]
scope:
  schedulerNames: [default-scheduler]
signals:
  calmStep: 0s  # plans are not paced
eviction:
  limits: []
  readyFor: 0s
  coolDown: {initial: 0s, factor: 1, max: 0s}
steering:
  avoidSource: 0s
  reserveDestination: false
plan:
  trigger: periodic
  timeLimit: 0.5s
  realiseWithin: 4s
  waitForSlowPods: 0s
  waitForJobs: 0s
  waitForAutoscaler: 0s
  eviction:
    limits: []
    victimsPerWorkload: any
    minReadyReplicas: 0
    minPodAge: 0s
    coolDown: {initial: 0s, factor: 1, max: 0s}
