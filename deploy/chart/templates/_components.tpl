{{/* "true" if the preset is recommended-v2, which brings every component that no value turns off. */}}
{{- define "bayplan.v2" -}}
  {{- if eq (include "bayplan.preset" .) "recommended-v2" }}true{{ end -}}
{{- end -}}

{{/* "true" if recommended-v2 is to run as a CronJob. Under other presets, a feature that needs the loop overrides the kind. */}}
{{- define "bayplan.singleRuns" -}}
  {{- if eq (toString .Values.descheduler.kind) "CronJob" }}{{ include "bayplan.v2" . }}{{ end -}}
{{- end -}}

{{/* "true" if the descheduler is a Deployment under .policy. */}}
{{- define "bayplan.loop" -}}
  {{- $values := .root.Values -}}
  {{- /* A waiting pod would have to wait for the next run, and each run would search anew for one that never fits. */ -}}
  {{- $makesRoom := and (ne (dig "plan" "trigger" "off" .policy | default "off") "off") (.policy.plan).alsoFor -}}
  {{- $keepsHistory := or (eq (dig "signals" "source" "" .policy) "kubelet") (include "bayplan.keepsUsage" .) -}}
  {{- $needed := or $makesRoom $keepsHistory ($values.consolidation).enabled (include "bayplan.drains" .root) (eq $values.layout "webhook") -}}
  {{- $asked := or (include "bayplan.v2" .root) (eq (toString $values.descheduler.kind) "Deployment") -}}
  {{- if and (or $needed $asked) (not (include "bayplan.singleRuns" .root)) }}true{{ end -}}
{{- end -}}

{{/* "true" if the webhook for drains is installed. recommended-v2 brings it, unless it or what it needs is turned off. */}}
{{- define "bayplan.drains" -}}
  {{- $on := (.Values.drains).enabled -}}
  {{- if and (not (kindIs "bool" $on)) (include "bayplan.v2" .) -}}
    {{- $written := (include "bayplan.ownSettings" . | fromJson).drains -}}
    {{- $refused := has false (list (.Values.surge).enabled (ternary $written dict (kindIs "map" $written)).enabled) -}}
    {{- $on = not (or $refused (eq (toString (.Values.surge).fence) "basic") (include "bayplan.singleRuns" .)) -}}
  {{- end -}}
  {{- if $on }}true{{ end -}}
{{- end -}}

{{/* "true" if the component extender-nominate is installed. The other layouts have no extender, or a scheduler's rights. */}}
{{- define "bayplan.extenderNominates" -}}
  {{- if and (.Values.extender).nominate (has .Values.layout (list "control-plane-host" "service")) }}true{{ end -}}
{{- end -}}

{{/* "true" if the page is served. */}}
{{- define "bayplan.page" -}}
  {{- $set := (.Values.page).enabled -}}
  {{- if ternary $set (and (ne .Values.layout "descheduler") (include "bayplan.v2" .)) (kindIs "bool" $set) }}true{{ end -}}
{{- end -}}

{{/* Fails where recommended-v2 meets values that contradict each other, or that may only be an earlier chart's defaults. */}}
{{- define "bayplan.checkComponents" -}}
  {{- if and (include "bayplan.v2" .) (lt (int .Values.valuesVersion) 3) -}}
    {{- $doubtful := list -}}
    {{- range list "descheduler.kind=CronJob" "drains.enabled=false" "page.enabled=false" "surge.fence=basic" -}}
      {{- $words := regexSplit "[.=]" . -1 -}}
      {{- $value := get (get $.Values (first $words) | default dict) (index $words 1) -}}
      {{- if eq (toString $value) (last $words) }}{{ $doubtful = append $doubtful . }}{{ end -}}
    {{- end -}}
    {{- with $doubtful -}}
      {{- fail (printf "recommended-v2: use --reset-then-reuse-values in place of --reuse-values, which brings an earlier chart's defaults (%s). If your own file has valuesVersion, take that out, and those of these values that you did not choose" (join ", " .)) -}}
    {{- end -}}
  {{- end -}}
  {{- range list "drains" "consolidation" -}}
    {{- if and (get $.Values . | default dict).enabled (include "bayplan.singleRuns" $) -}}
      {{- fail (printf "%[1]s.enabled needs a descheduler that keeps running: use --set descheduler.kind=Deployment, or --set %[1]s.enabled=false" .) -}}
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

{{/* "true" if the preset is recommended or builds on it, by `policyText` or else by `preset`. */}}
{{- define "bayplan.recommended" -}}
  {{- $name := include "bayplan.preset" . | default .Values.preset | default "" -}}
  {{- if eq (include "bayplan.basePreset" (dict "root" . "name" $name)) "recommended" }}true{{ end -}}
{{- end -}}

{{/* "true" if the component surge is installed. */}}
{{- define "bayplan.surge" -}}
  {{- if or (include "bayplan.drains" .) (include "bayplan.surgeForRules" .) }}true{{ end -}}
{{- end -}}

{{/* "true" if it would be without drains too. Unless it is set, it comes with the preset recommended, or with the
policy of the layouts descheduler and webhook. */}}
{{- define "bayplan.surgeForRules" -}}
  {{- $set := (.Values.surge).enabled -}}
  {{- $wanted := include "bayplan.recommended" . -}}
  {{- if has .Values.layout (list "descheduler" "webhook") -}}
    {{- $wanted = include "bayplan.effectivePolicy" . | fromJson | dig "eviction" "surge" "enabled" false -}}
  {{- end -}}
  {{- if ternary $set $wanted (kindIs "bool" $set) }}true{{ end -}}
{{- end -}}

{{/* "true" if the component surge-extended is installed too. */}}
{{- define "bayplan.extendedFence" -}}
  {{- $fence := (.Values.surge).fence | default (and (include "bayplan.v2" .) "extended") -}}
  {{- if or (include "bayplan.drains" .) (and (include "bayplan.surge" .) (eq $fence "extended")) }}true{{ end -}}
{{- end -}}

{{/* The same for the component enrolment, which the preset brings only where it can work. */}}
{{- define "bayplan.enrolment" -}}
  {{- if not (include "bayplan.enrolmentLeftOut" .) }}{{ include "bayplan.enrolmentWanted" . }}{{ end -}}
{{- end -}}

{{- define "bayplan.enrolmentWanted" -}}
  {{- $set := (.Values.enrolment).enabled -}}
  {{- if ternary $set (and (eq .Values.layout "base") (include "bayplan.recommended" .)) (kindIs "bool" $set) }}true{{ end -}}
{{- end -}}
