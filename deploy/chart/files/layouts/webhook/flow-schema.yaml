# A replacement's creation waits for its claim, and a late heartbeat stops moves, so both get the control plane's level.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: bayplan-steering
spec:
  priorityLevelConfiguration: {name: leader-election}
  matchingPrecedence: 251  # before the built-in service-accounts (9000)
  distinguisherMethod: {type: ByUser}
  rules:
  - subjects:
    - {kind: ServiceAccount, serviceAccount: {name: bayplan-steering, namespace: bayplan-system}}
    resourceRules:
    - apiGroups: [coordination.k8s.io]
      resources: [leases]
      namespaces: [bayplan-system]
      verbs: [get, create, patch]
