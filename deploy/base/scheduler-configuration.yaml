# kube-scheduler with Bayplan's extender beside it; each value has its reason.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection:
  qps: 500  # a bind is one request: the default allows only 50 pods a second. Bursts then hit the API server harder
  burst: 1000  # twice qps, as by default
leaderElection:
  leaderElect: true
  retryPeriod: 3s  # a third fewer writes than the default; a leader that cannot renew still ends before its Lease does
  resourceName: bayplan-scheduler  # not the stock scheduler's Lease
  resourceNamespace: bayplan-system
percentageOfNodesToScore: 100  # the extender sees every node that fits; a sample binds faster but may omit the best one
extenders:
- urlPrefix: http://127.0.0.1:8888/v1  # loopback: no TLS, no name, no network between the two
  filterVerb: filter
  prioritizeVerb: prioritize
  preemptVerb: preempt  # without it pods would preempt others for nodes that the filter then refuses
  weight: 4  # a full score gives 160 points: more than resource scores (100), less than soft spread (200), taints (300)
  httpTimeout: 500ms  # the extender answers within 10 ms; the default of 5 s would stop scheduling when it hangs
  nodeCacheCapable: true  # names only. With whole nodes kube-scheduler's own scores see every node as empty (#141781)
  ignorable: true  # fails open: without the extender pods are placed as without Bayplan
profiles:
- schedulerName: bayplan-scheduler  # pods ask for it by spec.schedulerName; every other pod is not touched
  pluginConfig:
  - name: DefaultPreemption
    args:
      minCandidateNodesPercentage: 100  # preemption may choose among all nodes, so the extender's choice is among the candidates
      minCandidateNodesAbsolute: 100
