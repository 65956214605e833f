# Keep your own values in a file, values.yaml, and apply every change with `helm upgrade ... -f values.yaml`.
# `bayplan assess --write-values values.yaml` writes a first one for your cluster.
# docs/reference/policy.md describes the settings under `policy`.
#
# A cluster can have only one release of this chart. In a parent chart, put all values under Bayplan's key.
# The chart does not own its namespace, so label that yourself for Pod Security: Bayplan's pods meet `restricted`,
# except on the host's network, which needs `privileged`.
#
# `make docs` makes docs/reference/chart-values.md of this file. A comment describes the keys that follow it.

## Main values

# The built-in policy that yours is based on. Empty means `recommended-v2`. The other one is `paper`, for experiments.
preset: ""

# The namespaces in which Bayplan places and moves pods, such as `[shop, search]`. It only observes the others, and its
# permissions follow this list. `[]` is a dry run, and `["*"]` means all but the protected namespaces. Quote `*`, and a
# name that looks like a number or a boolean: `["007", "no"]`. If you leave this unset, the list in `policy` or
# `policyText` applies, or else `[]`.
enforce: null

# Which parts are installed. With `webhook`, a mutating webhook sends moved pods to their nodes; that suits managed
# clusters. With `control-plane-host` or `service`, your kube-scheduler calls the extender. `base` runs a second
# scheduler with the extender. `descheduler` runs only the descheduler, which then measures no load.
layout: webhook

# Reads load from the kubelets instead of Prometheus. With `verified`, the cluster's CA must have signed their
# certificates. `unverified` accepts self-signed ones, as on kubeadm and kind; whoever impersonates a kubelet can then
# falsify its load. Latencies still come from Prometheus.
kubelets: ""

# Your changes to the settings of the preset. Maps are merged, and a list replaces the preset's unless you write it as
# `{add: [...]}`. Bayplan's permissions follow the result, so change the policy here and not in its ConfigMap.
policy: {}
#  signals: {prometheus: {url: "http://prometheus.monitoring:9090"}}
#  rules: {tooManyRestarts: off}

# Settings of the policy that describe your cluster, such as Prometheus' address. `bayplan assess` writes them here, so
# that no `policy` which you add can replace them by accident. `policy` is merged over them.
assessed: {}

# The text of a policy file, which takes the place of `preset`. `assessed` and `policy` are merged over it. Only
# the hook `checkPolicy` checks this text, so without hooks, run `bayplan policy check` on it.
policyText: ""

## Images

image:
  # The registry and path that hold the images `bayplan-extender` and `bayplan-descheduler`.
  registry: ""
  # Their tag. Empty means the chart's `appVersion`.
  tag: ""
  # Pins images by digest, as `sha256:...`. A digest wins over the tag, so change it at each upgrade. `scheduler` is the
  # second kube-scheduler, and needs `scheduler.tag` too. `keeper` is the pause image of `plan.keeper`.
  digests: {extender: "", descheduler: "", scheduler: "", keeper: ""}
  # The names of image pull Secrets.
  pullSecrets: []
  # `amd64` or `arm64`, if your images have only that architecture. Bayplan's pods then run only on such nodes.
  architecture: ""

## Descheduler

descheduler:
  # `Deployment` or `CronJob`. A CronJob cannot help with drains or empty nodes, and moves pods for load only with
  # Prometheus.
  kind: Deployment
  # When the CronJob runs.
  schedule: "*/2 * * * *"
  # How long one run of the CronJob may take.
  activeDeadlineSeconds: 300
  # The replicas of the Deployment, for high availability. Only the leader evicts.
  replicas: 2
  # CPU and memory requests and limits. Yours are merged over the chart's, which suit up to 100 nodes.
  # `limits: {memory: off}` removes one.
  resources: {}
  # As in a pod's spec.
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""

## Extender and second scheduler

extender:
  # The replicas of the extender. The layout `control-plane-host` ignores this, and runs one on each host.
  replicas: 2
  # In the layout `service`: a free IPv4 or IPv6 address of your Service range, which kube-scheduler calls.
  clusterIP: 10.96.99.99
  # Set this above 100 nodes in the layouts `control-plane-host` and `service`, where kube-scheduler looks at only a
  # sample of the nodes. The extender may then nominate a node for pods in the namespaces of `enforce`.
  nominate: false
  # As under `descheduler`. In the layout `webhook`, these apply to the pod of the web UI.
  resources: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  # Empty means a system class, because scheduling depends on these pods.
  priorityClassName: ""

scheduler:
  # The image of the second kube-scheduler, in the layout `base`. It shares the extender's pod.
  repository: registry.k8s.io/kube-scheduler
  # Empty means the cluster's version. `helm template` needs that as `--kube-version`.
  tag: ""
  # As under `descheduler`.
  resources: {}

enrolment:
  # In the layout `base`, assigns new pods in the namespaces of `enforce` to the second scheduler. Unset, it follows the
  # policy's `scope.enrolment`. Before Kubernetes 1.36, pods must name `bayplan-scheduler` themselves.
  enabled: null

## Permission to empty nodes

consolidation:
  # Grants the permission to taint nodes, narrowed by an admission policy. You need it to set
  # `policy.plan.consolidation.mode` to `enforce`.
  enabled: false

## Webhook for drains

drains:
  # Installs the webhook that delays the evictions of a node drain until the new pods are Ready. Unset, it follows the
  # policy's `drains.enabled`, so it is on by default.
  enabled: null
  # Further namespaces in which Bayplan helps with drains only. It gets the permission to evict there.
  # `["*", kube-system]` covers all that are not protected, and CoreDNS.
  enforce: null
  # Lets cert-manager issue the webhook's certificate. Otherwise the webhook makes and renews its own.
  certManager: false
  # Your own issuer, such as `{kind: ClusterIssuer, name: company}`. It must put its CA into the Secret's `ca.crt`, which
  # ACME issuers do not. Empty means a self-signed CA.
  issuerRef: {}
  # A CA certificate as PEM text. Callers must then show a client certificate from this CA.
  clientCA: ""
  # The port that the API server calls. The control planes of EKS and GKE can reach 10250. On Fargate or the host's
  # network, the kubelet has that port, so choose another, such as 10270.
  port: 10250
  # Runs the webhook on the host's network, which EKS with an overlay network needs. It takes `port` and the next one,
  # and the namespace's Pod Security level must be `privileged`.
  hostNetwork: false
  # Who may connect to the webhook, as the peers of a NetworkPolicy. Empty means anyone. Only the API server is answered.
  allowFrom: []
  # As under `descheduler`.
  replicas: 2
  resources: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""

## Webhook of the layout webhook

steering:
  # For over 100 nodes: a new pod that Bayplan starts waits behind a scheduling gate until its node is nominated. The
  # webhook then gets the permission to patch pods, narrowed by an admission policy.
  gates: false
  # As under `drains`.
  certManager: false
  issuerRef: {}
  clientCA: ""
  allowFrom: []
  # As under `drains`. On the host's network, the two webhooks need different ports, such as 10270 and 10272.
  port: 10250
  hostNetwork: false
  # As under `descheduler`.
  replicas: 2
  resources: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""

## Web UI, monitoring and network

page:
  # Serves the web UI for `bayplan page`. Bind the Role `bayplan-page` to its viewers. On with `recommended-v2`, except in
  # the layout `descheduler`.
  enabled: null

monitoring:
  # A PodMonitor for the Prometheus Operator. Set `labels` to match the selector of your Prometheus.
  podMonitor: {enabled: false, labels: {}}
  # A PrometheusRule with Bayplan's alerts.
  prometheusRule: {enabled: false, labels: {}}
  # A Grafana dashboard, in a ConfigMap for Grafana's sidecar.
  dashboard: {enabled: false, labels: {grafana_dashboard: "1"}}

# Who may read `/explain`, `/nodes` and the details of `/readyz`, which show pod names from all namespaces. `loopback`
# means users who may forward a port, and `any` means every pod.
diagnosticsAccess: loopback

networkPolicy:
  # Installs NetworkPolicies for Bayplan's pods. They allow egress to the API server, to the port in Prometheus' URL, and
  # to the ports 53, 443, 6443 and 9090.
  enabled: true
  # Further ports, each like `{port: 5353, protocol: UDP}`. Add the port of your Prometheus or DNS pods if their Service
  # maps it. Under Argo CD, also add an unusual port of the API server, such as 8443.
  extraEgressPorts: []

## Extra volumes, variables and labels

# Volumes and mounts for the extender and the descheduler, for example with Prometheus' token or CA certificate.
extraVolumes: []
extraVolumeMounts: []
# Environment variables for both, such as `HTTPS_PROXY`.
extraEnv: []
# Further containers for both, such as a proxy that signs requests to Prometheus.
sidecars: []
serviceAccount:
  # Annotations of their ServiceAccounts, for a cloud's workload identity.
  annotations: {}
# Annotations and labels of Bayplan's pods.
podAnnotations: {}
podLabels: {}
# Labels of every object.
commonLabels: {}

## Helm hooks and platforms

hooks:
  # A Job checks a changed policy before Helm applies it. `auto` skips the Job if it could not run, `true` insists, and
  # `false` never runs it. Narrowing `enforce` needs no Job, so that works in an outage. Prefer `false` to Helm's
  # `--no-hooks`, after which the policy counts as checked.
  checkPolicy: auto
  # Jobs roll back unfinished moves and remove Bayplan's taints when you uninstall. Set `false` under Argo CD, and run
  # `bayplan give-back` yourself.
  cleanUp: true

# Set `false` on OpenShift, so that the cluster assigns user and group IDs.
fixedUser: true
# Adds a ResourceQuota for the system priority classes. Set `true` on GKE if Events say "insufficient quota to match
# these scopes".
criticalPodsQuota: false
