# Older preset. The descheduler alone, without metrics: fixes broken placement and removes stuck pods.
#
# It moves pods whose placement is no longer allowed, restarts pods that keep crashing, and removes failed pods.
# docs/reference/policy.md has more rules.
apiVersion: bayplan.dev/v1alpha1  # the version of this format
kind: Policy  # the document type
signals:  # where values come from
  source: none  # nothing is measured, so no pod is moved for load
rules:  # what is fixed
  nodeTaints: {enabled: true}  # the pod does not tolerate a NoSchedule taint of its node
  nodeAffinity: {enabled: true}  # the node no longer matches the pod's nodeSelector or required affinity
  podAntiAffinity: {enabled: true}  # the pod runs beside one that it must avoid
  podAffinity: {enabled: true}  # the pod runs apart from those that it needs
  topologySpread: {enabled: true}  # the workload exceeds the maxSkew of a DoNotSchedule constraint
  tooManyRestarts:  # a new pod starts afresh, perhaps on a healthier node
    threshold: 100  # about eight hours of crashing
    states: [CrashLoopBackOff]  # a pod that has recovered stays
    includeInitContainers: true  # sidecars are init containers
  failedPods:  # Kubernetes keeps them until the cluster has 12,500
    olderThan: 1d  # since the pod's creation; its logs go with it
    scope: {ownerKinds: {exclude: [Job]}}  # Jobs have history limits of their own
eviction:  # what every eviction must respect
  mode: observe  # decide and record everything, evict nothing; review the records, then set enforce
  surge: {enabled: false}  # true also moves single replicas, without downtime; needs permission to patch pods
