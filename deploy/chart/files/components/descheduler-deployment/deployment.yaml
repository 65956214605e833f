apiVersion: apps/v1
kind: Deployment
metadata:
  name: bayplan-descheduler
  namespace: bayplan-system
spec:
  replicas: 2  # one holds the Lease and acts, the other takes over
  selector:
    matchLabels: {app.kubernetes.io/component: descheduler}
  template:
    metadata:
      labels: {app.kubernetes.io/component: descheduler}
    spec:
      serviceAccountName: bayplan-descheduler
      nodeSelector: {kubernetes.io/os: linux}
      enableServiceLinks: false  # a Service named `bayplan` would set BAYPLAN_PORT, which Bayplan reads
      terminationGracePeriodSeconds: 30  # time to finish the current write and release the Lease
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: ScheduleAnyway
        matchLabelKeys: [pod-template-hash]  # if old pods counted, an update could put both new ones on one node
        labelSelector:
          matchLabels: {app.kubernetes.io/component: descheduler}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: descheduler
        image: bayplan-descheduler
        args: [descheduler, run, --host=0.0.0.0, --port=8889, --log-format=json, --failed-solves=/dev/shm/failed-solves]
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
          requests: {cpu: 100m, memory: 128Mi}
          limits: {memory: 1Gi}  # with room for the solver; above 100 nodes, see docs/setup/large-clusters.md
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: policy, mountPath: /etc/bayplan, readOnly: true}
      volumes:
      - name: policy
        configMap: {name: bayplan-policy}
