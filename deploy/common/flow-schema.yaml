# ServiceAccounts outside kube-system share the API priority level workload-low with every workload. A Lease that is
# renewed late there costs a leader its term or ends a plan, so Leases get the same level as the control plane's.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: bayplan-leases
spec:
  priorityLevelConfiguration: {name: leader-election}
  matchingPrecedence: 250  # before bayplan-scheduler (850) and the built-in service-accounts (9000)
  distinguisherMethod: {type: ByUser}
  rules:
  - subjects:
    - {kind: ServiceAccount, serviceAccount: {name: bayplan-scheduler, namespace: bayplan-system}}
    - {kind: ServiceAccount, serviceAccount: {name: bayplan-extender, namespace: bayplan-system}}
    - {kind: ServiceAccount, serviceAccount: {name: bayplan-descheduler, namespace: bayplan-system}}
    resourceRules:
    - apiGroups: [coordination.k8s.io]
      resources: [leases]
      namespaces: [bayplan-system]
      verbs: [get, list, create, update, patch]  # extenders renew by patch; the descheduler lists their few Leases
