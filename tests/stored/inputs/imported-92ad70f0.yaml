# Imported from kubernetes-sigs/descheduler. While it has `mode: observe`, Bayplan evicts nothing.
apiVersion: bayplan.dev/v1alpha1
kind: Policy
preset: metrics-server
scope:
  schedulerNames: [default-scheduler]
rules:
  buoyancy: {}
eviction:
  mode: observe
  minReadyReplicas: 1
  surge: {enabled: true}
  deschedulerAnnotations: {evictLiftsRails: true, noEvictionPolicy: Preferred}
