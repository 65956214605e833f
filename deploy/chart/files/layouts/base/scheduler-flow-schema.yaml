# The second scheduler gets the API priority level of the cluster's own, so that busy workloads do not delay its binds.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: bayplan-scheduler
spec:
  priorityLevelConfiguration: {name: workload-high}
  matchingPrecedence: 850  # after bayplan-leases (250), before the built-in service-accounts (9000)
  distinguisherMethod: {type: ByNamespace}
  rules:
  - subjects:
    - {kind: ServiceAccount, serviceAccount: {name: bayplan-scheduler, namespace: bayplan-system}}
    resourceRules:
    - {apiGroups: ["*"], resources: ["*"], namespaces: ["*"], clusterScope: true, verbs: ["*"]}
    nonResourceRules:
    - {nonResourceURLs: ["*"], verbs: ["*"]}
