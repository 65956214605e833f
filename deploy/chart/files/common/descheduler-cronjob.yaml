# The descheduler as a CronJob: it keeps only caches between runs and decides exactly as the loop does.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: bayplan-descheduler
  namespace: bayplan-system
spec:
  schedule: "*/2 * * * *"
  # A Job on an unreachable node never finishes, deadline or not, so Forbid would stop all later runs.
  concurrencyPolicy: Allow  # only the holder of the Lease evicts
  startingDeadlineSeconds: 60  # a late run still uses fresh state, but two at once are pointless
  successfulJobsHistoryLimit: 3
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 0  # the next run comes anyway, and sees what this one did
      activeDeadlineSeconds: 300  # a run takes seconds, an unanswered eviction is watched for 70 s, a plan takes 2 min
      template:
        metadata:
          labels: {app.kubernetes.io/component: descheduler}
        spec:
          serviceAccountName: bayplan-descheduler
          nodeSelector: {kubernetes.io/os: linux}
          enableServiceLinks: false  # a Service named `bayplan` would set BAYPLAN_PORT, which Bayplan reads
          restartPolicy: Never
          terminationGracePeriodSeconds: 30  # time to finish the current write and release the Lease
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          containers:
          - name: descheduler
            image: bayplan-descheduler
            args: [descheduler, run, --once, --log-format=json]
            env:
            - name: BAYPLAN_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - {name: TMPDIR, value: /dev/shm}  # writable without an emptyDir, which would stop `kubectl drain`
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
