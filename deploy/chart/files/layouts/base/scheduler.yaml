# A second kube-scheduler, with the extender as a sidecar on loopback. Both share the pod's ServiceAccount.
#
# This account runs the second kube-scheduler and its extender. Treat its token as a control-plane credential.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: bayplan-scheduler
  namespace: bayplan-system
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: bayplan-scheduler
  namespace: bayplan-system
spec:
  replicas: 2  # one schedules, the other takes over within seconds
  selector:
    matchLabels: {app.kubernetes.io/component: scheduler}
  minReadySeconds: 30  # an extender is Ready before it has read its first signals, and refuses no node until then
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  template:
    metadata:
      labels: {app.kubernetes.io/component: scheduler}
    spec:
      serviceAccountName: bayplan-scheduler
      nodeSelector: {kubernetes.io/os: linux}
      enableServiceLinks: false  # a Service named `bayplan` would set BAYPLAN_PORT, which Bayplan reads
      schedulerName: default-scheduler  # it cannot schedule itself
      priorityClassName: system-cluster-critical
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        matchLabelKeys: [pod-template-hash]  # if old pods counted, an update could put both new ones on one node
        labelSelector:
          matchLabels: {app.kubernetes.io/component: scheduler}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: kube-scheduler
        image: registry.k8s.io/kube-scheduler  # the chart adds the cluster's version as its tag
        command: [kube-scheduler, --config=/etc/kube-scheduler/config.yaml]
        ports:
        - {name: scheduler, containerPort: 10259}
        livenessProbe:
          httpGet: {path: /livez, port: scheduler, scheme: HTTPS}
          periodSeconds: 10
          timeoutSeconds: 15
          failureThreshold: 8
        readinessProbe:
          httpGet: {path: /readyz, port: scheduler, scheme: HTTPS}
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          requests: {cpu: 100m, memory: 128Mi}
        securityContext: &unprivileged
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: scheduler-configuration, mountPath: /etc/kube-scheduler, readOnly: true}
      # Not a native sidecar: kube-scheduler must be able to start without it, as Bayplan fails open.
      - name: extender
        image: bayplan-extender
        args: [extender, run, --host=127.0.0.1, --port=8888, --admin-host=0.0.0.0, --admin-port=8889, --log-format=json]
        env:
        - name: BAYPLAN_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: NODE_NAME
          valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
        - {name: BAYPLAN_DIAGNOSTICS_ACCESS, value: loopback}  # routes that reveal pod names need port forwarding
        - {name: TMPDIR, value: /dev/shm}  # writable without an emptyDir, which would stop `kubectl drain`
        - {name: BAYPLAN_SCHEDULER_LEASE, value: bayplan-scheduler}  # beside the standby, Prometheus is rarely asked
        ports:
        - {name: admin, containerPort: 8889}
        terminationMessagePath: /dev/bayplan-termination-log  # names a task that kept failing, for `bayplan status`
        startupProbe:
          httpGet: {path: /healthz, port: admin}
          periodSeconds: 2
          failureThreshold: 60
        livenessProbe:  # a hang keeps callers waiting, so it must end within 30 s
          httpGet: {path: /healthz, port: admin}
          periodSeconds: 5
          timeoutSeconds: 5
          failureThreshold: 3
          terminationGracePeriodSeconds: 2  # a process that hangs would use all of the pod's
        readinessProbe:
          httpGet: {path: /readyz, port: admin}
          periodSeconds: 2  # the drain of the last node waits for three failures
          timeoutSeconds: 5
        lifecycle:
          preStop:
            sleep: {seconds: 5}  # let kube-scheduler exit first, so that no call hits a closed port
        resources:
          requests: {cpu: 200m, memory: 256Mi}
          limits: {memory: 1536Mi}  # above 500 nodes, see docs/setup/large-clusters.md; no CPU limit, to avoid throttling
        securityContext: *unprivileged
        volumeMounts:
        - {name: policy, mountPath: /etc/bayplan, readOnly: true}
      volumes:
      - name: scheduler-configuration
        configMap: {name: bayplan-scheduler-configuration}
      - name: policy
        configMap: {name: bayplan-policy}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: bayplan-scheduler
  namespace: bayplan-system
spec:
  minAvailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow  # the last replica reports not ready if the other fits on no node
  selector:
    matchLabels: {app.kubernetes.io/component: scheduler}
