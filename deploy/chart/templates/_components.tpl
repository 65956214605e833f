{{/* "true" if the descheduler is a CronJob. */}}
{{- define "bayplan.singleRuns" -}}
  {{- if eq (toString .Values.descheduler.kind) "CronJob" }}true{{ end -}}
{{- end -}}

{{/* "true" if the webhook for drains is installed. Unless a value decides, it follows the policy. A CronJob cannot serve it. */}}
{{- define "bayplan.drains" -}}
  {{- $on := (.Values.drains).enabled -}}
  {{- if not (or (kindIs "bool" $on) (include "bayplan.singleRuns" .)) -}}
    {{- $on = include "bayplan.asksFor" (dict "root" . "section" "drains" "key" "enabled") -}}
  {{- end -}}
  {{- if $on }}true{{ end -}}
{{- end -}}

{{/* "true" if the component extender-nominate is installed. The other layouts have no extender, or a scheduler's rights. */}}
{{- define "bayplan.extenderNominates" -}}
  {{- if and (.Values.extender).nominate (has .Values.layout (list "control-plane-host" "service")) }}true{{ end -}}
{{- end -}}

{{/* "true" if the page is served. No setting of the policy asks for it, so it comes with the shipped preset. */}}
{{- define "bayplan.page" -}}
  {{- $on := (.Values.page).enabled -}}
  {{- if not (kindIs "bool" $on) -}}
    {{- $on = and (ne .Values.layout "descheduler") (eq (include "bayplan.preset" .) "recommended-v2") -}}
  {{- end -}}
  {{- if $on }}true{{ end -}}
{{- end -}}

{{/* Fails where a CronJob meets a component that needs a running descheduler. */}}
{{- define "bayplan.checkComponents" -}}
  {{- range list "drains" "consolidation" -}}
    {{- if and (get $.Values . | default dict).enabled (include "bayplan.singleRuns" $) -}}
      {{- fail (printf "%[1]s.enabled needs a descheduler that keeps running: in values.yaml, write `kind: Deployment` under `descheduler`, or `enabled: false` under `%[1]s`" .) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* The name of the release's chart, if this one is its subchart. */}}
{{- define "bayplan.parent" -}}
  {{- if contains "/charts/" .Template.BasePath }}{{ splitList "/" .Template.BasePath | first }}{{ end -}}
{{- end -}}

{{/* Fails if this chart is about to replace its parent, as the commands in `bayplan status` and the manual would. */}}
{{- define "bayplan.checkParent" -}}
  {{- if and .Release.IsUpgrade (not (include "bayplan.parent" .)) -}}
    {{- with lookup "v1" "ConfigMap" .Release.Namespace "bayplan-policy" | dig "metadata" "annotations" "bayplan.dev/parent-chart" "" -}}
      {{- fail (printf "Bayplan is a subchart of %[1]s, whose other objects this upgrade would delete. Upgrade with the chart %[1]s, and put these values under Bayplan's key. To replace it all the same: kubectl -n %s annotate configmap bayplan-policy bayplan.dev/parent-chart-" . $.Release.Namespace) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* "true" if the descheduler may patch pods, which it needs to start a replacement first. */}}
{{- define "bayplan.surge" -}}
  {{- $surges := include "bayplan.effectivePolicy" . | fromJson | dig "eviction" "surge" "enabled" false -}}
  {{- if or $surges (include "bayplan.drains" .) }}true{{ end -}}
{{- end -}}

{{/* "true" if the component enrolment is installed. */}}
{{- define "bayplan.enrolment" -}}
  {{- if not (include "bayplan.enrolmentLeftOut" .) }}{{ include "bayplan.enrolmentWanted" . }}{{ end -}}
{{- end -}}

{{/* "true" if it would be on a cluster that is new enough. Unless a value decides, it follows the policy in the layout base. */}}
{{- define "bayplan.enrolmentWanted" -}}
  {{- $on := (.Values.enrolment).enabled -}}
  {{- if and (not (kindIs "bool" $on)) (eq .Values.layout "base") -}}
    {{- $on = include "bayplan.asksFor" (dict "root" . "section" "scope" "key" "enrolment") -}}
  {{- end -}}
  {{- if $on }}true{{ end -}}
{{- end -}}

{{/* "true" if a policy has plans for Pending pods. Helm reads `off` as false. */}}
{{- define "bayplan.makesRoom" -}}
  {{- if not (has (dig "plan" "trigger" "off" . | toString) (list "off" "false")) }}true{{ end -}}
{{- end -}}
