{{- $files := dict "bayplan-policy" (dict "policy.yaml" (print (include "bayplan.policy" .) "\n")) -}}
{{- if eq .Values.layout "base" -}}
  {{- $configuration := .Files.Get "files/kube-scheduler.yaml" | replace "bayplan-system" .Release.Namespace -}}
  {{- $_ := set $files (include "bayplan.schedulerConfigMap" .) (dict "config.yaml" $configuration) -}}
{{- end -}}
{{- range $name, $data := $files -}}
  {{- $metadata := dict "name" $name "namespace" $.Release.Namespace -}}
  {{- include "bayplan.print" (dict "root" $ "object" (dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" $metadata "data" $data)) -}}
{{- end -}}
