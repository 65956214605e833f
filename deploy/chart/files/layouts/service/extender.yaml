apiVersion: apps/v1
kind: Deployment
metadata:
  name: bayplan-extender
  namespace: bayplan-system
spec:
  replicas: 2  # each has the whole view; kube-scheduler keeps its connection to one of them
  selector:
    matchLabels: {app.kubernetes.io/component: extender}
  minReadySeconds: 30  # an extender is Ready before it has read its first signals, and refuses no node until then
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  template:
    metadata:
      labels: {app.kubernetes.io/component: extender}
    spec:
      serviceAccountName: bayplan-extender
      nodeSelector: {kubernetes.io/os: linux}
      enableServiceLinks: false  # a Service named `bayplan` would set BAYPLAN_PORT, which Bayplan reads
      priorityClassName: system-cluster-critical
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        matchLabelKeys: [pod-template-hash]  # if old pods counted, an update could put both new ones on one node
        labelSelector:
          matchLabels: {app.kubernetes.io/component: extender}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532  # reads the secret's files
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: extender
        image: bayplan-extender
        args:
        - extender
        - run
        - --host=0.0.0.0
        - --port=8443
        - --tls-certificate=/etc/bayplan-tls/tls.crt
        - --tls-key=/etc/bayplan-tls/tls.key
        - --tls-client-ca=/etc/bayplan-tls/ca.crt
        - --admin-host=0.0.0.0
        - --admin-port=8889
        - --log-format=json
        env:
        - name: BAYPLAN_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        - name: NODE_NAME
          valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
        - {name: BAYPLAN_DIAGNOSTICS_ACCESS, value: loopback}  # routes that reveal pod names need port forwarding
        - {name: TMPDIR, value: /dev/shm}  # writable without an emptyDir, which would stop `kubectl drain`
        ports:
        - {name: webhook, containerPort: 8443}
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
          initialDelaySeconds: 10  # longer than preStop, so that kube-scheduler reconnects to the replica that has signals
          periodSeconds: 2  # the drain of the last node waits for three failures
          timeoutSeconds: 5
        lifecycle:
          preStop:
            sleep: {seconds: 5}  # wait until the pod is removed from the Service's endpoints
        resources:
          requests: {cpu: 200m, memory: 256Mi}
          limits: {memory: 1536Mi}  # above 500 nodes, see docs/setup/large-clusters.md; no CPU limit, to avoid throttling
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: policy, mountPath: /etc/bayplan, readOnly: true}
        - {name: tls, mountPath: /etc/bayplan-tls, readOnly: true}
      volumes:
      - name: policy
        configMap: {name: bayplan-policy}
      - name: tls
        secret: {secretName: bayplan-extender-tls}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: bayplan-extender
  namespace: bayplan-system
spec:
  minAvailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow  # the last replica reports not ready if the other fits on no node
  selector:
    matchLabels: {app.kubernetes.io/component: extender}
