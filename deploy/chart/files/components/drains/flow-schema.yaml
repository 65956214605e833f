# Upgrades make the API server busy, and a hold that is written late lets its pod go without a replacement.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: bayplan-drains
spec:
  priorityLevelConfiguration: {name: workload-high}
  matchingPrecedence: 860  # before the built-in service-accounts (9000)
  distinguisherMethod: {type: ByUser}
  rules:
  - subjects:
    - {kind: ServiceAccount, serviceAccount: {name: bayplan-webhook, namespace: bayplan-system}}
    - {kind: ServiceAccount, serviceAccount: {name: bayplan-descheduler, namespace: bayplan-system}}
    resourceRules:
    - apiGroups: [bayplan.dev]
      resources: [evictionholds]
      namespaces: [bayplan-system]
      verbs: [get, list, watch, create, patch]
