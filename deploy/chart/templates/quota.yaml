{{- if .Values.criticalPodsQuota }}
apiVersion: v1
kind: ResourceQuota
metadata:
  name: bayplan-critical
  namespace: {{ .Release.Namespace }}
  labels: {{ (include "bayplan.labels" . | fromJson).metadata.labels | toJson }}
spec:
  hard: {pods: "100"}
  scopeSelector:
    matchExpressions:
    - {scopeName: PriorityClass, operator: In, values: [system-cluster-critical, system-node-critical]}
{{- end }}
