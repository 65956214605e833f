# The extender's program, which no scheduler calls here.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: bayplan-page
  namespace: bayplan-system
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: bayplan, app.kubernetes.io/component: page}
  template:
    metadata:
      labels: {app.kubernetes.io/name: bayplan, app.kubernetes.io/component: page}
    spec:
      serviceAccountName: bayplan-extender
      nodeSelector: {kubernetes.io/os: linux}
      enableServiceLinks: false  # a Service named `bayplan` would set BAYPLAN_PORT, which Bayplan reads
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: page
        image: bayplan-extender
        args: [extender, run, --page, --host=127.0.0.1, --admin-host=0.0.0.0, --admin-port=8889, --log-format=json]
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
        - {name: admin, containerPort: 8889}
        terminationMessagePath: /dev/bayplan-termination-log  # names a task that kept failing, for `bayplan status`
        startupProbe:
          httpGet: {path: /healthz, port: admin}
          periodSeconds: 2
          failureThreshold: 60
        livenessProbe:
          httpGet: {path: /healthz, port: admin}
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        readinessProbe:
          httpGet: {path: /readyz, port: admin}
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          requests: {cpu: 50m, memory: 128Mi}
          limits: {memory: 1536Mi}  # above 100 nodes, see docs/setup/large-clusters.md
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: policy, mountPath: /etc/bayplan, readOnly: true}
      volumes:
      - name: policy
        configMap: {name: bayplan-policy}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: bayplan-page
  namespace: bayplan-system
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: bayplan, app.kubernetes.io/component: page}
  policyTypes: [Ingress]
  ingress:
  - ports:
    - {port: admin, protocol: TCP}  # probes and metrics; the page itself is loopback-only
