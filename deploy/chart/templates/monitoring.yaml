{{- if and .Values.monitoring.podMonitor.enabled (eq .Values.layout "control-plane-host") -}}
  {{- fail "monitoring.podMonitor cannot reach the extender of layout control-plane-host: scrape 127.0.0.1:8889 with an agent on each host" -}}
{{- end -}}
{{- $dashboard := dict "bayplan.json" (.Files.Get "files/monitoring/dashboard.json") -}}
{{- $rules := .Files.Get "files/monitoring/prometheus-rule.yaml" -}}
{{- if and (include "bayplan.drains" .) (eq .Values.layout "descheduler") -}}
  {{- $rules = $rules | replace "absent(bayplan_extender_policy)" "absent(bayplan_webhook_ready)" | replace "No extender is" "No webhook is" -}}
{{- end -}}
{{- $rules = fromYaml $rules -}}
{{- if eq .Values.layout "webhook" -}}
  {{- range .Files.Get "files/components/steering-alerts/patch.yaml" | fromYamlArray -}}
    {{- $rule := index (first $rules.spec.groups).rules (dir .path | base | atoi) -}}
    {{- if eq .op "replace" }}{{ $_ := set $rule (base .path) .value }}{{ end -}}
  {{- end -}}
{{- end -}}
{{- /* The alert remembers each webhook for six hours, so it must not look for one that is turned off. */ -}}
{{- if not (include "bayplan.drains" .) -}}
  {{- $group := first $rules.spec.groups -}}
  {{- range $rule := $group.rules -}}
    {{- if and (eq $rule.alert "BayplanWebhookDown") (eq $.Values.layout "webhook") -}}
      {{- $_ := set $rule "expr" ($rule.expr | replace "[6h]" "{container=\"steering\"}[6h]") -}}
    {{- else if eq $rule.alert "BayplanWebhookDown" -}}
      {{- $_ := set $group "rules" (without $group.rules $rule) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- $objects := dict
  "podMonitor" (.Files.Get "files/monitoring/pod-monitor.yaml" | fromYaml)
  "prometheusRule" $rules
  "dashboard" (dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" (dict "name" "bayplan-dashboard") "data" $dashboard) -}}
{{- range $name, $object := $objects -}}
  {{- $option := get $.Values.monitoring $name -}}
  {{- if $option.enabled -}}
    {{- $_ := mergeOverwrite $object.metadata (dict "namespace" $.Release.Namespace "labels" (deepCopy $option.labels)) -}}
    {{- include "bayplan.print" (dict "root" $ "object" $object) -}}
  {{- end -}}
{{- end -}}
