{{- $files := dict "bayplan-policy" (dict "policy.yaml" (print (include "bayplan.policy" .) "\n")) -}}
{{- if eq .Values.layout "base" -}}
  {{- $configuration := include "bayplan.schedulerConfiguration" . | replace "bayplan-system" .Release.Namespace -}}
  {{- $_ := set $files (include "bayplan.schedulerConfigMap" .) (dict "config.yaml" $configuration) -}}
{{- end -}}
{{- range $name, $data := $files -}}
  {{- $metadata := dict "name" $name "namespace" $.Release.Namespace -}}
  {{- if eq $name "bayplan-policy" -}}
    {{- /* Tells bayplan.checkUpgrade that the release has had this chart's defaults. */ -}}
    {{- $_ := set $metadata "annotations" (dict "bayplan.dev/layout" $.Values.layout) -}}
    {{- with include "bayplan.parent" $ }}{{ $_ := set $metadata.annotations "bayplan.dev/parent-chart" . }}{{ end -}}
    {{- with (include "bayplan.policyCheck" $ | fromJson).passed }}{{ $_ := set $metadata.annotations "bayplan.dev/checked" . }}{{ end -}}
  {{- end -}}
  {{- include "bayplan.print" (dict "root" $ "object" (dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" $metadata "data" $data)) -}}
{{- end -}}
