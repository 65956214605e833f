# The rules of the hooks in templates/give-back.yaml. Each hook gets those that its component needs.
# Cluster-wide, because the scope may have been wider when a pod was detached.
cluster:
  pods:
    # To remove scheduling gates.
    {apiGroups: [""], resources: [pods], verbs: [get, list, patch]}
  ownedPods:
    # To re-attach pods, or to delete one whose ReplicaSet is gone.
    {apiGroups: [""], resources: [pods], verbs: [get, list, patch, delete]}
  evictions:
    # To evict the replacement of a pod that is re-attached. An admission policy limits this to the listed namespaces.
    {apiGroups: [""], resources: [pods/eviction], verbs: [create]}
  replicaSets:
    # To see whether re-attaching a pod is safe.
    {apiGroups: [apps], resources: [replicasets], verbs: [list]}
  nodes:
    # To remove Bayplan's taint.
    {apiGroups: [""], resources: [nodes], verbs: [list, patch]}
ownNamespace:
  records:
    # To close the moves that are under way.
    {apiGroups: [bayplan.dev], resources: [evictionrecords], verbs: [list, patch]}
