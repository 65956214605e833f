{{/*
"yes" if a pod or a workload names the second scheduler, "no" if none does. Helm can only list all pods at once, so in a
large cluster it skips the numerous kinds, and says "unknown" for "no". A Deployment's past revisions do not count.
*/}}
{{- define "bayplan.schedulerInUse" -}}
  {{- $used := ternary "unknown" "no" (gt (len ((lookup "v1" "Node" "" "").items | default list)) 200) -}}
  {{- $kinds := list "apps/v1/Deployment" "apps/v1/StatefulSet" "apps/v1/DaemonSet" "batch/v1/CronJob" -}}
  {{- if eq $used "no" }}{{ $kinds = concat $kinds (list "v1/Pod" "batch/v1/Job" "apps/v1/ReplicaSet") }}{{ end -}}
  {{- range $kinds -}}
    {{- if eq $used "yes" }}{{ break }}{{ end -}}
    {{- range (lookup (dir .) (base .) "" "").items -}}
      {{- $owner := .metadata.ownerReferences | default (list dict) | first -}}
      {{- if and (eq .kind "ReplicaSet") (eq (toString $owner.kind) "Deployment") }}{{ continue }}{{ end -}}
      {{- $pod := (.spec.jobTemplate | default .).spec.template | default . -}}
      {{- if eq (toString $pod.spec.schedulerName) "bayplan-scheduler" }}{{ $used = "yes" }}{{ end -}}
    {{- end -}}
  {{- end -}}
  {{- $used -}}
{{- end -}}

{{/* "true" if .policy reads load from the presets' address of Prometheus, and no such Service exists. */}}
{{- define "bayplan.lacksPrometheus" -}}
  {{- $signals := .policy.signals | default dict -}}
  {{- $reads := and (eq ($signals.source | default "prometheus") "prometheus") $signals.resources -}}
  {{- $usual := eq (dig "prometheus" "url" "" $signals) "http://prometheus.monitoring:9090" -}}
  {{- if and $reads $usual (not (lookup "v1" "Service" "monitoring" "prometheus")) }}true{{ end -}}
{{- end -}}

{{/* "true" if .policy has work that needs neither load nor a say in placing: repairs, clean-ups or drains. */}}
{{- define "bayplan.worksUnaided" -}}
  {{- $works := include "bayplan.drains" .root -}}
  {{- range $name, $rule := .policy.rules -}}
    {{- $forLoad := has ($rule.type | default $name) (list "buoyancy" "expectedOverload" "memory" "objectives" "soft-slo") -}}
    {{- $works = or $works (and (dig "enabled" true $rule) (not $forLoad)) -}}
  {{- end -}}
  {{- if $works }}true{{ end -}}
{{- end -}}

{{/*
Why the installation cannot do its work, as JSON: `reason` continues "Bayplan can do nothing", and `remedy` says how
to end that. `bayplan status` and `bayplan doctor` print the same.
*/}}
{{- define "bayplan.idle" -}}
  {{- $root := .root }}{{ $layout := .root.Values.layout -}}
  {{- $canEnrol := include "bayplan.enrolment" $root -}}
  {{- $enrols := and $canEnrol (dig "scope" "enrolment" false .policy) -}}
  {{- $others := without (dig "scope" "schedulerNames" list .policy) "bayplan-scheduler" -}}
  {{- $measures := ne $layout "descheduler" -}}
  {{- $hasMetrics := $root.Capabilities.APIVersions.Has "metrics.k8s.io/v1beta1" -}}
  {{- $reasons := list }}{{ $sets := list -}}
  {{- if and (eq $layout "base") (not $enrols) (not $others) (eq (include "bayplan.schedulerInUse" $root) "no") -}}
    {{- $reasons = append $reasons "no pod uses bayplan-scheduler" -}}
    {{- $sets = append $sets (ternary "layout=webhook" "policy.scope.enrolment=true" (empty $canEnrol)) -}}
  {{- end -}}
  {{- if and $measures (include "bayplan.lacksPrometheus" .) -}}
    {{- $reasons = append $reasons (print "there is no Prometheus at " .policy.signals.prometheus.url) -}}
    {{- $sets = append $sets (ternary "policy.signals.source=metrics-server" "kubelets=unverified" $hasMetrics) -}}
  {{- else if and $measures (eq (toString .policy.signals.source) "metrics-server") (not $hasMetrics) -}}
    {{- $reasons = append $reasons "there is no metrics-server" -}}
    {{- $sets = concat $sets (list "policy.signals.source=kubelet" "kubelets=unverified") -}}
  {{- else if not (or $measures (include "bayplan.worksUnaided" .)) -}}
    {{- $reasons = append $reasons "the policy has no rule that works in this layout" -}}
  {{- end -}}
  {{- $command := print (include "bayplan.upgrade" $root) " --reset-then-reuse-values" -}}
  {{- $remedy := printf "To change that: %s --set %s" $command (join " --set " $sets) -}}
  {{- /* The chart adapts only a preset to these values. */ -}}
  {{- if not (include "bayplan.preset" $root) -}}
    {{- $remedy = printf "Change that in your policy, and run: %s --set-file policyText=FILE" $command -}}
  {{- else if not $sets -}}
    {{- $remedy = printf "To change that, write a rule under `policy.rules` into values.yaml, and run: %s -f values.yaml" $command -}}
  {{- end -}}
  {{- dict "reason" (first $reasons) "remedy" $remedy | toJson -}}
{{- end -}}

{{/* Helm does not tell a chart where it came from. */}}
{{- define "bayplan.upgrade" -}}
helm upgrade {{ .Release.Name }} CHART -n {{ .Release.Namespace }}
{{- end -}}

{{/* A list such as `enforce`, in words. */}}
{{- define "bayplan.where" -}}
  {{- join ", " . | replace "*" "every namespace in scope that is not protected" -}}
{{- end -}}

{{/* Says where .policy acts, or how to let it. */}}
{{- define "bayplan.actingNote" -}}
  {{- $names := .policy.enforce -}}
  {{- $drained := and (include "bayplan.drains" .root) .policy.drains.enabled .policy.drains.enforce -}}
  {{- /* A later upgrade from the values file would undo a --set. --reuse-values keeps what the file lacks. */ -}}
  {{- $apply := printf "into values.yaml, and run: %s --reuse-values -f values.yaml" (include "bayplan.upgrade" .root) -}}
  {{- $how := print "write `enforce: [NAMESPACE]` " $apply -}}
  {{- if not (or $names $drained) -}}
    Bayplan only observes. To let it act, {{ $how }}
  {{- else if dig "eviction" "paused" false .policy -}}
    Bayplan's evictions are paused. To go on, write `paused: false` under `policy.eviction` {{ $apply }}
  {{- else if not $names -}}
    Bayplan only protects drains, in {{ include "bayplan.where" $drained }}. To let it act in a namespace, {{ $how }}
  {{- else -}}
    Bayplan acts in {{ include "bayplan.where" $names }}{{ if not (has "*" $names) }}, and observes the other namespaces in scope{{ end }}.
    {{- with $drained }} It also protects drains in {{ include "bayplan.where" . }}.{{ end -}}
  {{- end -}}
{{- end -}}

{{/* Names what has left the lists of .policy, or the cluster. Each line begins with a line break. */}}
{{- define "bayplan.listNotes" -}}
  {{- $was := (include "bayplan.installedLists" .root | fromJson).lists -}}
  {{- $acts := .policy.enforce -}}
  {{- range $key, $names := dict "enforce" $acts "drains" (concat $acts .policy.drains.enforce) -}}
    {{- $dropped := get $was $key | default list -}}
    {{- range $names }}{{ $dropped = without $dropped . }}{{ end -}}
    {{- if and $dropped (not (and (eq $key "enforce") (has "*" $names))) }}
This upgrade took {{ join ", " $dropped }} off {{ if eq $key "drains" }}drains.{{ end }}enforce. If you did not mean that, write the whole list into your values file: with -f, Helm forgets an earlier --set.
    {{- end -}}
  {{- end -}}
  {{- range include "bayplan.deletedNamespaces" . | fromJsonArray }}
The namespace {{ . }} does not exist. Take it off the list, or create it and upgrade again to grant the rights there.
  {{- end -}}
{{- end -}}

{{/* The line of policies/model/single_runs.py on what a CronJob leaves out of a policy. */}}
{{- define "bayplan.singleRunsNote" -}}
  {{- $parts := list "holding drains" -}}
  {{- if has (.signals).source (list "kubelet" "metrics-server") }}{{ $parts = prepend $parts "moves for load and objectives" }}{{ end -}}
  {{- if ne (dig "plan" "trigger" "off" . | default "off") "off" -}}
    {{- $parts = concat $parts (list "plans between runs" "plans that wait for slow pods or Jobs") -}}
  {{- end -}}
  {{- if ne (dig "plan" "consolidation" "mode" "off" . | default "off") "off" }}{{ $parts = append $parts "closing nodes" }}{{ end -}}
  A CronJob leaves out what needs a living process: {{ join ", " $parts }}.
{{- end -}}
