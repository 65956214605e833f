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
  {{- $sources := "Load needs Prometheus, metrics-server, or signed kubelet certificates (`kubelets: verified`)." -}}
  {{- $address := "`url: ADDRESS` under `policy.signals.prometheus`" -}}
  {{- $reason := "" }}{{ $advice := "" -}}
  {{- if and (eq $layout "base") (not $enrols) (not $others) (eq (include "bayplan.schedulerInUse" $root) "no") -}}
    {{- $reason = "no pod uses bayplan-scheduler" -}}
    {{- $advice = print "To change that, write " (ternary "`layout: webhook`" "`enrolment: true` under `policy.scope`" (empty $canEnrol)) -}}
  {{- else if and $measures (include "bayplan.lacksPrometheus" .) -}}
    {{- $reason = print "there is no Prometheus at " .policy.signals.prometheus.url -}}
    {{- $advice = print $sources " To name your Prometheus, write " $address -}}
    {{- if $hasMetrics }}{{ $advice = print "Write " $address " if you have one, or else `source: metrics-server` under `policy.signals`" }}{{ end -}}
  {{- else if and $measures (eq (toString .policy.signals.source) "metrics-server") (not $hasMetrics) -}}
    {{- $reason = "there is no metrics-server" -}}
    {{- $advice = print $sources " If the cluster's CA signs those, write `kubelets: verified` and, under `policy.signals`, `source: kubelet`" -}}
  {{- else if not (or $measures (include "bayplan.worksUnaided" .)) -}}
    {{- $reason = "the policy has no rule that works in this layout" -}}
    {{- $advice = "To change that, write a rule under `policy.rules`" -}}
  {{- end -}}
  {{- /* The chart adapts only a preset to these values. */ -}}
  {{- $advice = ternary "Change that under `policyText` in" (print $advice " into") (empty (include "bayplan.preset" $root)) -}}
  {{- dict "reason" $reason "remedy" (print $advice " " (include "bayplan.applyValues" .)) | toJson -}}
{{- end -}}

{{/*
The end of all advice, from the file's name on. bayplan/installation/applying.py has the same words, and bayplan/helm.py the
reason for the flag. Helm does not tell a chart where it came from.
*/}}
{{- define "bayplan.applyValues" -}}
  values.yaml, {{ with .policy.enforce }}keep `enforce: {{ toJson . }}` there, {{ end -}}
  and run: helm upgrade {{ .root.Release.Name }} CHART -n {{ .root.Release.Namespace }} --reuse-values -f values.yaml
{{- end -}}

{{/* A list such as `enforce`, in words. */}}
{{- define "bayplan.where" -}}
  {{- join ", " . | replace "*, " "*, and in " | replace "*" "every namespace in scope that is not protected" -}}
{{- end -}}

{{/* Says where .policy acts, or how to let it. */}}
{{- define "bayplan.actingNote" -}}
  {{- $names := .policy.enforce -}}
  {{- $drained := and (include "bayplan.drains" .root) .policy.drains.enabled .policy.drains.enforce -}}
  {{- $apply := print "into " (include "bayplan.applyValues" .) -}}
  {{- $how := print "write `enforce: [NAMESPACE]` " $apply -}}
  {{- if not (or $names $drained) -}}
    Bayplan only observes. To let it act, {{ $how }}
  {{- else if dig "eviction" "paused" false .policy -}}
    Bayplan's evictions are paused. To go on, write `paused: false` under `policy.eviction` {{ $apply }}
  {{- else if not $names -}}
    Bayplan only protects drains, in {{ include "bayplan.where" $drained }}, and may evict pods there. To let it act in a namespace, {{ $how }}
  {{- else -}}
    Bayplan acts in {{ include "bayplan.where" $names }}{{ if not (has "*" $names) }}, and observes the other namespaces in scope{{ end }}.
    {{- with $drained }} It also protects drains in {{ include "bayplan.where" . }}, and may evict pods there.{{ end -}}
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
This upgrade took {{ join ", " $dropped }} off {{ if eq $key "drains" }}drains.{{ end }}enforce. If you did not mean that, write the whole list into values.yaml, and upgrade again.
    {{- end -}}
  {{- end -}}
  {{- range include "bayplan.deletedNamespaces" . | fromJsonArray }}
The namespace {{ . }} does not exist. Create it, or correct the list in values.yaml, and upgrade again.
  {{- end -}}
{{- end -}}

{{/* The line of policies/model/single_runs.py on what a CronJob leaves out of a policy. */}}
{{- define "bayplan.singleRunsNote" -}}
  {{- $parts := list -}}
  {{- if has (.signals).source (list "kubelet" "metrics-server") }}{{ $parts = append $parts "moves for load and objectives" }}{{ end -}}
  {{- if .drains.enabled }}{{ $parts = append $parts "holding drains" }}{{ end -}}
  {{- if include "bayplan.makesRoom" . -}}
    {{- $parts = concat $parts (list "plans between runs" "plans that wait for slow pods or Jobs") -}}
  {{- end -}}
  {{- if ne (dig "plan" "consolidation" "mode" "off" . | default "off") "off" }}{{ $parts = append $parts "closing nodes" }}{{ end -}}
  {{- with $parts }}A CronJob leaves out what needs a living process: {{ join ", " . }}.{{ end -}}
{{- end -}}
