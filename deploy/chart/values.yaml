# Most installations need only the first five values, which `bayplan assess --write-values values.yaml` chooses.

# Name recommended-v2. It brings surges, drains, plans, objectives and the page, and runs as a Deployment.
preset: ""  # default: standalone in the layout descheduler, recommended in webhook and with `kubelets`, else kubelet-psi

# Where Bayplan acts: [shop, search], [] for nowhere, or ["*"] for all but the protected namespaces.
# Quote a name that looks like a number or a boolean: ["007", "no"].
# Bayplan observes all others, and its rights follow the list. Without a list, the policy's modes and scope decide.
enforce: null  # --set 'enforce={shop}'

# base: a second kube-scheduler with the extender as its sidecar. Before Kubernetes 1.36, pods must name it.
# webhook: a mutating webhook steers each moved pod's replacement, with no extender.
# control-plane-host, service: the cluster's own kube-scheduler calls the extender (docs/reference/deployment.md).
# descheduler: the descheduler alone, which measures no load.
layout: base

# Reads load from the kubelets instead of Prometheus. Latencies still come from policy.signals.prometheus.
# verified: their serving certificates must be signed by the cluster's CA.
# unverified: self-signed ones are accepted, as on kubeadm and kind. Whoever impersonates a kubelet can falsify its load.
kubelets: ""

image:
  registry: ""  # where you pushed bayplan-extender and bayplan-descheduler
  tag: ""  # default: the chart's appVersion
  # Each as sha256:..., which wins over the tag. A published chart knows those of its own images and of the keeper's.
  digests: {extender: "", descheduler: "", scheduler: "", keeper: ""}
  pullSecrets: []  # names of Secrets
  architecture: ""  # amd64 or arm64, if the images have only that one: all pods then keep to such nodes

# The policy is `policyText`, or else the preset, with `policy` merged over it: mappings merge, lists replace unless
# written as {add: [...]}, and `off` switches off a rule, resource, query or objective. RBAC is derived from the result.
# Avoid null: Helm 4.2 loses it when this is a subchart, and what it dropped is on again.
policyText: ""  # --set-file policyText=policy.yaml
policy: {}
#  signals: {prometheus: {url: "http://prometheus.monitoring:9090"}}
#  signals: {source: metrics-server}  # with recommended-v2: needs no Prometheus, and sends no token to any node
#  rules: {tooManyRestarts: off}

# Each `resources` is merged over the shipped requests and limits, which suit up to 100 nodes (docs/large-clusters.md).
# `limits: {memory: off}` drops one.
scheduler:  # layout base
  repository: registry.k8s.io/kube-scheduler
  tag: ""  # default: the cluster's version, which `helm template` needs as --kube-version
  resources: {}

extender:  # in layout base these also apply to the scheduler's pod; in webhook, to the page's single pod
  replicas: 2  # ignored by control-plane-host, which runs one per host
  clusterIP: 10.96.99.99  # layout service: a free address of your Service range, IPv4 or IPv6
  # For over 100 nodes in the layouts control-plane-host and service, where kube-scheduler weighs only a sample of them.
  nominate: false  # grants the fenced right to nominate a pod's node, in the namespaces of `enforce`
  resources: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""  # default: a system class, since scheduling depends on these pods

descheduler:
  # CronJob or Deployment. recommended-v2 defaults to a Deployment; as a CronJob, it does without what Helm's notes name.
  # Other presets default to a CronJob, but always get a Deployment if a feature needs one.
  kind: ""
  schedule: "*/2 * * * *"  # CronJob
  activeDeadlineSeconds: 300  # CronJob
  replicas: 2  # Deployment
  resources: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""

# For extender and descheduler, for example to mount Prometheus' token or CA certificate.
extraVolumes: []
extraVolumeMounts: []
extraEnv: []  # as {name: HTTPS_PROXY, value: ...}
sidecars: []  # containers, such as a proxy that signs requests to a managed Prometheus
podAnnotations: {}
podLabels: {}
serviceAccount:
  annotations: {}  # for a cloud's workload identity
commonLabels: {}  # on every object

hooks:
  checkPolicy: auto  # a Job lets the services' loader judge a changed policy, if it can run; true: always; false: never
  cleanUp: true  # Jobs give pods and nodes back at removal; set false under Argo CD (docs/jobs/remove.md)

fixedUser: true  # false lets the cluster assign user and group IDs (OpenShift)
criticalPodsQuota: false  # a ResourceQuota that admits the system priority classes (GKE)

# These two are on with the presets recommended and recommended-v2, where they can work, and off otherwise.
# true or false overrides that. In the layouts descheduler and webhook, surge follows the policy.
surge:  # Kubernetes 1.30; the policy needs eviction.surge.enabled: true
  enabled: null  # the right to detach pods from their ReplicaSets, and the admission policy that fences it
  # extended grants more than basic, so that surges get along with drains, autoscalers, Cilium and OpenShift (docs/surge.md).
  fence: ""  # default: extended with recommended-v2, else basic

enrolment:  # layout base, Kubernetes 1.36; the policy needs scope.enrolment: true
  enabled: null  # gives bayplan-scheduler the pods of the namespaces in `enforce`, or else of those labelled bayplan.dev/enroll=true

consolidation:  # Kubernetes 1.30; the policy needs plan.consolidation.mode: enforce
  enabled: false  # the right to taint nodes, and the admission policy that fences it; makes the descheduler a Deployment

# Everybody's evictions wait for a Ready replacement (docs/drains.md), where Bayplan acts.
# Deadlines are set under policy.drains.
drains:
  enabled: null  # the webhook, which needs the extended fence and a Deployment; default: on with recommended-v2
  enforce: null  # where drains are held besides `enforce`: ["*", kube-system] takes in CoreDNS
  certManager: false  # cert-manager issues the webhook's certificate; otherwise it makes its own
  issuerRef: {}  # with certManager, your own issuer: {kind: ClusterIssuer, name: company}; without a name, a self-signed CA
  clientCA: ""  # callers must show a certificate from this CA: --set-file drains.clientCA=ca.crt (docs/security.md)
  port: 10250  # the control planes of EKS and GKE reach it; on Fargate and the host's network, the kubelet has it
  hostNetwork: false  # for an overlay network on EKS; takes `port` and the next one on the node
  allowFrom: []  # who may call it, as the peers of a NetworkPolicy, which `bayplan doctor` prints; default: anyone
  replicas: 2
  resources: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""

# The webhook of the layout webhook (docs/steering.md). All values but the first mean what they do under `drains`.
steering:
  gates: false  # for over 100 nodes: a surge's replacement waits until its node is nominated; grants fenced rights to patch pods
  certManager: false
  issuerRef: {}
  clientCA: ""
  port: 10250
  hostNetwork: false
  allowFrom: []
  replicas: 2
  resources: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""

page:
  enabled: null  # for `bayplan page`, with the Role bayplan-page to bind to its viewers; default: on with recommended-v2

# Who may read /explain, /nodes and the details of /readyz, which reveal pod names from all namespaces.
diagnosticsAccess: loopback  # users who may forward a port; `any` opens them to every pod

networkPolicy:
  enabled: true
  extraEgressPorts: []  # as {port: 5353, protocol: UDP}; 53, 443, 6443, 9090, the API server and Prometheus' port are open

monitoring:  # set `labels` to match the selectors of your Prometheus Operator or Grafana
  podMonitor: {enabled: false, labels: {}}
  prometheusRule: {enabled: false, labels: {}}
  dashboard: {enabled: false, labels: {grafana_dashboard: "1"}}

valuesVersion: 3  # leave this alone: it tells these defaults from an earlier chart's, which --reuse-values brings along
