# One extender beside each kube-scheduler: if it is missing, that host's scheduler carries on without Bayplan.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: bayplan-extender
  namespace: bayplan-system
spec:
  selector:
    matchLabels: {app.kubernetes.io/component: extender}
  updateStrategy:
    rollingUpdate: {maxUnavailable: 1}  # two pods on one host cannot listen on the same port
  template:
    metadata:
      labels: {app.kubernetes.io/component: extender}
    spec:
      serviceAccountName: bayplan-extender
      enableServiceLinks: false  # a Service named `bayplan` would set BAYPLAN_PORT, which Bayplan reads
      priorityClassName: system-node-critical
      terminationGracePeriodSeconds: 30
      hostNetwork: true  # kube-scheduler is there, and 127.0.0.1 is the one address that both know
      dnsPolicy: ClusterFirstWithHostNet  # to resolve Prometheus' Service name
      nodeSelector: {kubernetes.io/os: linux}
      affinity:
        nodeAffinity:  # the label's value differs: kubeadm's is empty, and that of k3s and RKE2 is "true"
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]
      tolerations:
      - {operator: Exists}  # the affinity chooses the hosts, and each distribution taints them differently
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: extender
        image: bayplan-extender
        # Both ports on loopback: what listens on a host's address can be reached from outside the cluster.
        args: [extender, run, --host=127.0.0.1, --port=8888, --admin-host=127.0.0.1, --admin-port=8889, --log-format=json]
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
        - {name: webhook, containerPort: 8888}
        - {name: admin, containerPort: 8889}
        terminationMessagePath: /dev/bayplan-termination-log  # names a task that kept failing, for `bayplan status`
        startupProbe:
          httpGet: {path: /healthz, port: admin, host: 127.0.0.1}
          periodSeconds: 2
          failureThreshold: 60
        livenessProbe:  # a hang keeps callers waiting, so it must end within 30 s
          httpGet: {path: /healthz, port: admin, host: 127.0.0.1}
          periodSeconds: 5
          timeoutSeconds: 5
          failureThreshold: 3
          terminationGracePeriodSeconds: 2  # a process that hangs would use all of the pod's
        readinessProbe:
          httpGet: {path: /readyz, port: admin, host: 127.0.0.1}
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          requests: {cpu: 200m, memory: 256Mi}
          limits: {memory: 1536Mi}  # above 500 nodes, see docs/setup/large-clusters.md; no CPU limit, to avoid throttling
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: policy, mountPath: /etc/bayplan, readOnly: true}
      volumes:
      - name: policy
        configMap: {name: bayplan-policy}
