{{- /* Before anything is uninstalled, stop admission and recreate the enrolled pods that wait for a node. */ -}}
{{- if (.Values.enrolment).enabled -}}
  {{- if ne .Values.layout "base" -}}
    {{- fail "enrolment needs layout=base; in the other layouts the cluster's own scheduler calls the extender" -}}
  {{- end -}}
  {{- $cron := .Files.Get "files/common/descheduler-cronjob.yaml" | fromYaml -}}
  {{- include "bayplan.workload" (dict "root" . "object" $cron) -}}
  {{- $spec := $cron.spec.jobTemplate.spec -}}
  {{- $_ := set $spec "backoffLimit" 2 -}}
  {{- $_ := set $spec.template.metadata.labels "app.kubernetes.io/component" "uninstall" -}}
  {{- $_ := set (first $spec.template.spec.containers) "args" (list "enrolment" "stop") -}}
  {{- $hook := dict "helm.sh/hook" "pre-delete" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
  {{- $metadata := dict "name" "bayplan-enrolment-stop" "namespace" .Release.Namespace "annotations" $hook -}}
  {{- include "bayplan.print" (dict "apiVersion" "batch/v1" "kind" "Job" "metadata" $metadata "spec" $spec) -}}
{{- end -}}
