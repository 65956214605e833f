# For the host of each kube-scheduler, /etc/kubernetes/bayplan/scheduler.yaml.
# This is for kubeadm's default flags. With --config, kube-scheduler ignores --kubeconfig, --profiling,
# --contention-profiling and --kube-api-*, so copy yours here. For example, --profiling=false is enableProfiling: false.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection:
  kubeconfig: /etc/kubernetes/scheduler.conf  # kubeadm's; with --config the flag --kubeconfig is ignored
  qps: 500  # a bind is one request: the default allows only 50 pods a second. Bursts then hit the API server harder
  burst: 1000  # twice qps, as by default
leaderElection:
  leaderElect: true
percentageOfNodesToScore: 100  # the extender sees every node that fits; a sample binds faster but may omit the best one
extenders:
- urlPrefix: http://127.0.0.1:8888/v1  # loopback of the host: no TLS, no name, no network between the two
  filterVerb: filter
  prioritizeVerb: prioritize
  preemptVerb: preempt  # without it pods would preempt others for nodes that the filter then refuses
  weight: 4  # a full score gives 160 points: more than resource scores (100), less than soft spread (200), taints (300)
  httpTimeout: 500ms  # the extender answers within 10 ms; the default of 5 s would stop scheduling when it hangs
  nodeCacheCapable: true  # names only. With whole nodes kube-scheduler's own scores see every node as empty (#141781)
  ignorable: true  # fails open: without the extender pods are placed as without Bayplan
profiles:
- schedulerName: default-scheduler
  pluginConfig:
  - name: DefaultPreemption
    args:
      minCandidateNodesPercentage: 100  # preemption may choose among all nodes, so the extender's choice is among the candidates
      minCandidateNodesAbsolute: 100
