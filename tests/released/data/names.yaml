on objects:
  app.kubernetes.io/component: {}
  app.kubernetes.io/name: {documented: true}
  apps.kubernetes.io/pod-index: {}
  bayplan.dev/no-evict: {documented: true}
  bayplan.dev/plan: {documented: true}
  bayplan.dev/plan-dropped: {documented: true}
  bayplan.dev/plan-left-out: {documented: true}
  bayplan.dev/woken-at: {documented: true}
  cluster-autoscaler.kubernetes.io/safe-to-evict: {documented: true}
  cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: {documented: true}
  deployment.kubernetes.io/revision: {}
  descheduler.alpha.kubernetes.io/evict: {documented: true}
  descheduler.alpha.kubernetes.io/prefer-no-eviction: {documented: true}
  failure-domain.beta.kubernetes.io/region: {}
  failure-domain.beta.kubernetes.io/zone: {}
  karpenter.sh/disrupted: {documented: true}
  karpenter.sh/disruption: {}
  karpenter.sh/do-not-consolidate: {documented: true}
  karpenter.sh/do-not-disrupt: {documented: true}
  karpenter.sh/do-not-evict: {documented: true}
  kubectl.kubernetes.io/last-applied-configuration: {}
  kubernetes.io/arch: {documented: true}
  kubernetes.io/aws-ebs: {}
  kubernetes.io/azure-disk: {}
  kubernetes.io/cinder: {}
  kubernetes.io/config.mirror: {}
  kubernetes.io/config.source: {}
  kubernetes.io/gce-pd: {}
  kubernetes.io/hostname: {}
  kubernetes.io/metadata.name: {}
  kubernetes.io/no-provisioner: {}
  kubernetes.io/os: {documented: true}
  kubernetes.io/portworx-volume: {}
  node-role.kubernetes.io/control-plane: {documented: true}
  node.kubernetes.io/instance-type: {}
  node.kubernetes.io/not-ready: {}
  node.kubernetes.io/out-of-service: {}
  node.kubernetes.io/unreachable: {}
  node.kubernetes.io/unschedulable: {}
  statefulset.kubernetes.io/pod-name: {}
  topology.kubernetes.io/region: {}
  topology.kubernetes.io/zone: {}
  volume.kubernetes.io/selected-node: {}
  gang.scheduling.koordinator.sh/min-available: {}
  gang.scheduling.koordinator.sh/name: {}
  jobset.sigs.k8s.io/jobset-name: {}
  kueue.x-k8s.io/pod-group-name: {}
  kueue.x-k8s.io/pod-group-total-count: {}
  pod-group.scheduling.sigs.k8s.io/min-available: {}
  pod-group.scheduling.sigs.k8s.io/name: {}
  scheduling.k8s.io/group-name: {}
  scheduling.volcano.sh/group-min-member: {}
  scheduling.volcano.sh/group-name: {}
  scheduling.x-k8s.io/pod-group: {}
  bayplan.dev/closed-by: {documented: true}
  bayplan.dev/closed-until: {}
  bayplan.dev/detached: {documented: true}
  bayplan.dev/enroll: {documented: true}
  bayplan.dev/enrolled: {}
  bayplan.dev/move: {documented: true}
  bayplan.dev/move-deadline: {}
  bayplan.dev/move-for-load: {documented: true}
  bayplan.dev/opened-at: {}
  bayplan.dev/opened-because: {}
  bayplan.dev/pause-reason: {documented: true}
  bayplan.dev/period: {documented: true}
  bayplan.dev/reservations: {documented: true}
  bayplan.dev/schedulers: {documented: true}
  bayplan.dev/surge: {documented: true}
  cluster-autoscaler.kubernetes.io/scale-down-disabled: {documented: true}
  controller.kubernetes.io/pod-deletion-cost: {}
  karpenter.sh/nodepool: {}
  node-role.kubernetes.io/master: {}
  node.cloudprovider.kubernetes.io/shutdown: {}
  node.kubernetes.io/memory-pressure: {}
  status-taint.cluster-autoscaler.kubernetes.io/bayplan: {documented: true}
  virtual-kubelet.io/provider: {}
  app.kubernetes.io/version: {}
  bayplan.dev/claims: {}
  bayplan.dev/fence: {}
  bayplan.dev/hold: {documented: true}
  bayplan.dev/misplaced-since: {documented: true}
  bayplan.dev/probe-answered: {}
  bayplan.dev/steered-to: {documented: true}
  bayplan.dev/steering: {documented: true}
  bayplan.dev/uncounted: {documented: true}
  cluster-autoscaler.kubernetes.io/daemonset-pod: {documented: true}
  cluster-autoscaler.kubernetes.io/last-updated: {}
  gke.io/optimize-utilization-scheduler: {documented: true}
  karpenter.sh/capacity-type: {}
  node.openshift.io/os_id: {}
  batch.kubernetes.io/controller-uid: {}
  batch.kubernetes.io/job-index-failure-count: {}
  bayplan.dev/at-stake: {documented: true}
  bayplan.dev/cached-signals: {documented: true}
  bayplan.dev/checkpoints: {documented: true}
  bayplan.dev/daily-totals: {documented: true}
  bayplan.dev/enforce: {documented: true}
  bayplan.dev/latency: {documented: true}
  bayplan.dev/moved-because: {documented: true}
  bayplan.dev/prometheus-usage: {documented: true}
  bayplan.dev/replaces: {documented: true}
  bayplan.dev/tolerances: {documented: true}
  cluster.x-k8s.io/interruptible: {}
  kubernetes.io/job-controller: {}
  kubernetes.io/role: {}
  machine.openshift.io/interruptible-instance: {}
  meta.helm.sh/release-name: {}
  node-role.kubernetes.io/api-server: {}
  node-role.kubernetes.io/arbiter: {}
  node-role.kubernetes.io/controller: {}
  node-role.kubernetes.io/controlplane: {}
  node-role.kubernetes.io/etcd: {}
  node-role.kubernetes.io/spot-worker: {}
  node.k0sproject.io/role: {}
  node.kubernetes.io/lifecycle: {}
  node.kubernetes.io/role: {}
  serving.knative.dev/revision: {documented: true}
in the environment:
  COLUMNS: {documented: true}
  HOME: {}
  KUBERNETES_SERVICE_HOST: {}
  PYTHONPATH: {}
  BAYPLAN_KUBECONFIG: {documented: true}
  TERM: {documented: true}
  AZURE_AUTHORITY_HOST: {}
  NO_PROXY: {}
  no_proxy: {}
