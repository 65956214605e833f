apiVersion: apps/v1
kind: Deployment
metadata:
  name: bayplan-webhook
  namespace: bayplan-system
spec:
  replicas: 2  # both answer
  selector:
    matchLabels: {app.kubernetes.io/name: bayplan, app.kubernetes.io/component: webhook}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  template:
    metadata:
      labels: {app.kubernetes.io/name: bayplan, app.kubernetes.io/component: webhook}
    spec:
      serviceAccountName: bayplan-webhook
      nodeSelector: {kubernetes.io/os: linux}
      enableServiceLinks: false  # a Service named `bayplan` would set BAYPLAN_PORT, which Bayplan reads
      terminationGracePeriodSeconds: 30  # it keeps answering until it has left the Service's endpoints
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway  # a replica that stayed Pending would use up the budget
        matchLabelKeys: [pod-template-hash]  # if old pods counted, an update could put both new ones on one node
        labelSelector:
          matchLabels: {app.kubernetes.io/component: webhook}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: webhook
        image: bayplan-descheduler
        args: [webhook, serve, --host=0.0.0.0, --port=10250, --admin-port=8080, --log-format=json]
        env:
        - name: BAYPLAN_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - {name: TMPDIR, value: /dev/shm}  # writable without an emptyDir, which would stop `kubectl drain`
        ports:
        - {name: webhook, containerPort: 10250}  # the kubelet's, so firewalls let the control plane through
        - {name: admin, containerPort: 8080}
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
          periodSeconds: 2  # a replica that steps down is then let go at the drainer's next retry
          failureThreshold: 1
          timeoutSeconds: 5
        resources:
          requests: {cpu: 100m, memory: 128Mi}
          limits: {memory: 1536Mi}  # as the extender, which also watches every pod
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: policy, mountPath: /etc/bayplan, readOnly: true}
      volumes:  # no emptyDir, at which `kubectl drain` and Cluster Autoscaler would stop
      - name: policy
        configMap: {name: bayplan-policy}
