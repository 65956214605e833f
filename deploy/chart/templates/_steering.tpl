{{/* "true" if the component steering-gates is installed. Other layouts ignore the values under `steering`. */}}
{{- define "bayplan.gates" -}}
  {{- if and (eq .Values.layout "webhook") (.Values.steering).gates }}true{{ end -}}
{{- end -}}

{{/* "true" if this is an upgrade of a release that has the layout webhook. */}}
{{- define "bayplan.steeringInstalled" -}}
  {{- if and .Release.IsUpgrade (lookup "v1" "ServiceAccount" .Release.Namespace "bayplan-steering") }}true{{ end -}}
{{- end -}}

{{/* The schedulers of the layout webhook, as JSON. `policyText` adds to these, not to the preset's bayplan-scheduler. */}}
{{- define "bayplan.steeredSchedulers" -}}
  {{- $scope := dict "schedulerNames" (list "default-scheduler" "gke.io/optimize-utilization-scheduler") -}}
  {{- $definitions := (.Files.Get "policy.schema.json" | fromJson).definitions -}}
  {{- range include "bayplan.policyDocuments" . | fromJsonArray -}}
    {{- $patch := pick (.scope | default dict) "schedulerNames" -}}
    {{- include "bayplan.expandLists" (dict "patch" $patch "base" $scope "schema" $definitions.Scope "definitions" $definitions) -}}
    {{- include "bayplan.merge" (dict "into" $scope "patch" $patch) -}}
  {{- end -}}
  {{- toJson $scope.schedulerNames -}}
{{- end -}}

{{/* Fails if .policy and the values disagree on how replacements are steered. */}}
{{- define "bayplan.checkSteering" -}}
  {{- $layout := .root.Values.layout -}}
  {{- $expected := ternary "webhook" "extender" (eq $layout "webhook") -}}
  {{- $by := dig "steering" "by" "extender" .policy -}}
  {{- if ne $by $expected -}}
    {{- fail (printf "policy.steering.by: expected %s in the layout %s, got %s. Take steering.by and the other layout's scope.schedulerNames out of your policy: the chart adapts a preset to the layout" $expected $layout $by) -}}
  {{- end -}}
  {{- $gates := include "bayplan.gates" .root -}}
  {{- if and (dig "steering" "gates" false .policy) (not $gates) -}}
    {{- fail "policy.steering.gates needs the rights to lift gates: write `layout: webhook` and `steering: {gates: true}` into values.yaml, or take the setting out of your policy" -}}
  {{- else if and $gates (not (include "bayplan.surge" .root)) -}}
    {{- fail "steering.gates applies only to surges: in values.yaml, turn policy.eviction.surge.enabled on, or steering.gates off" -}}
  {{- end -}}
  {{- if eq $layout "webhook" -}}
    {{- if not .policy.steering.reserveDestination -}}
      {{- fail "policy.steering.reserveDestination: expected true in the layout webhook, got false. Take the setting out of your policy" -}}
    {{- end -}}
    {{- range $key, $value := pick .policy.plan "keepRoom" "violations" -}}
      {{- if and $value (ne (toString $value) "off") -}}
        {{- fail (printf "policy.plan.%s needs the extender, and the layout webhook has none: turn it off in the policy, or write another `layout` into values.yaml" $key) -}}
      {{- end -}}
    {{- end -}}
    {{- if not (without (dig "scope" "schedulerNames" list .policy) "bayplan-scheduler") -}}
      {{- fail "policy.scope.schedulerNames: the layout webhook has no bayplan-scheduler; expected the cluster's own, such as default-scheduler" -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
