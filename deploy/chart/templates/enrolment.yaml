{{- /* Before the second scheduler is removed, stop admission and recreate the enrolled pods that wait for a node. */ -}}
{{- $when := "" -}}
{{- if include "bayplan.enrolment" . -}}
  {{- if eq .Values.layout "webhook" -}}
    {{- fail "enrolment needs the layout base; the layout webhook places moved pods without it, so write `enrolment: {enabled: false}` into values.yaml" -}}
  {{- else if ne .Values.layout "base" -}}
    {{- fail "enrolment needs the layout base; in the other layouts the cluster's own scheduler calls the extender" -}}
  {{- end -}}
  {{- $when = "pre-delete" -}}
{{- else if and .Release.IsUpgrade (eq .Values.layout "webhook") (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "bayplan-enrolment") -}}
  {{- $when = "pre-upgrade" -}}
{{- end -}}
{{- if and $when (include "bayplan.cleansUp" .) -}}
  {{- $hook := dict "helm.sh/hook" $when "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
  {{- include "bayplan.hookJob" (dict "root" . "name" "bayplan-enrolment-stop" "args" (list "enrolment" "stop") "annotations" $hook) -}}
{{- end -}}
