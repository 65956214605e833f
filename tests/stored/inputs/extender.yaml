apiVersion: bayplan.dev/v1alpha1
kind: Policy
signals:
  source: metrics-server
  resources:
    cpu: {podPer: allocatable, additive: true}
