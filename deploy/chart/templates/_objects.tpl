{{/* Prints an object as a document, with Bayplan's label. */}}
{{- define "bayplan.print" }}
---
{{ merge . (dict "metadata" (dict "labels" (dict "app.kubernetes.io/name" "bayplan"))) | toYaml }}
{{ end -}}

{{/* The name changes with the content, because kube-scheduler reads its configuration only at start. */}}
{{- define "bayplan.schedulerConfigMap" -}}
bayplan-scheduler-configuration-{{ .Files.Get "files/kube-scheduler.yaml" | sha256sum | trunc 10 }}
{{- end -}}

{{/* Applies the values to .object, a Deployment, DaemonSet or CronJob, in place. */}}
{{- define "bayplan.workload" -}}
  {{- $values := .root.Values -}}
  {{- $own := ternary $values.descheduler $values.extender (eq .object.metadata.name "bayplan-descheduler") -}}
  {{- $label := dict "metadata" (dict "labels" (dict "app.kubernetes.io/name" "bayplan")) -}}
  {{- $spec := .object.spec -}}
  {{- if eq .object.kind "CronJob" -}}
    {{- $_ := set $spec "schedule" $own.schedule -}}
    {{- $spec = (merge $spec.jobTemplate $label).spec -}}
  {{- else if eq .object.kind "Deployment" -}}
    {{- $_ := set $spec "replicas" $own.replicas -}}
  {{- end -}}

  {{- $pod := (merge $spec.template $label).spec -}}
  {{- with $values.podAnnotations }}{{ $_ := set $spec.template.metadata "annotations" . }}{{ end -}}
  {{- with $own.nodeSelector }}{{ $_ := mergeOverwrite $pod (dict "nodeSelector" .) }}{{ end -}}
  {{- with $own.tolerations }}{{ $_ := set $pod "tolerations" (concat (default list $pod.tolerations) .) }}{{ end -}}
  {{- range $values.image.pullSecrets -}}
    {{- $_ := set $pod "imagePullSecrets" (append (default list $pod.imagePullSecrets) (dict "name" .)) -}}
  {{- end -}}
  {{- if not $values.fixedUser -}}
    {{- $_ := set $pod "securityContext" (omit $pod.securityContext "runAsUser" "runAsGroup" "fsGroup") -}}
  {{- end -}}
  {{- range $pod.volumes -}}
    {{- if eq .name "scheduler-configuration" -}}
      {{- $_ := set .configMap "name" (include "bayplan.schedulerConfigMap" $.root) -}}
    {{- end -}}
  {{- end -}}
  {{- $_ := set $pod "volumes" (concat $pod.volumes $values.extraVolumes) -}}

  {{- range $pod.containers -}}
    {{- if eq .name "kube-scheduler" -}}
      {{- /* Distributions append to the version, as in v1.37.2+k3s1. */ -}}
      {{- $tag := $values.scheduler.tag | default (regexFind "^v[0-9.]+" $.root.Capabilities.KubeVersion.Version) -}}
      {{- $_ := set . "image" (printf "%s:%s" $values.scheduler.repository $tag) -}}
      {{- $_ := mergeOverwrite .resources $values.scheduler.resources -}}
    {{- else -}}
      {{- $name := list (trimSuffix "/" $values.image.registry) .image | compact | join "/" -}}
      {{- $_ := set . "image" (printf "%s:%s" $name ($values.image.tag | default $.root.Chart.AppVersion)) -}}
      {{- $_ := mergeOverwrite .resources $own.resources -}}
      {{- $_ := set . "volumeMounts" (concat .volumeMounts $values.extraVolumeMounts) -}}
      {{- range .env -}}
        {{- if and $values.diagnosticsAccess (eq .name "BAYPLAN_DIAGNOSTICS_ACCESS") -}}
          {{- $_ := set . "value" $values.diagnosticsAccess -}}
        {{- end -}}
      {{- end -}}
      {{- if and ($values.page).enabled (eq .name "extender") -}}
        {{- $_ := set . "env" (append .env (dict "name" "BAYPLAN_PAGE" "value" "true")) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* Prints a Job that runs the descheduler's image with .args as a hook. With an .account of its own, it mounts nothing. */}}
{{- define "bayplan.hookJob" -}}
  {{- $cron := .root.Files.Get "files/common/descheduler-cronjob.yaml" | fromYaml -}}
  {{- include "bayplan.workload" (dict "root" .root "object" $cron) -}}
  {{- $spec := $cron.spec.jobTemplate.spec -}}
  {{- $container := first $spec.template.spec.containers -}}
  {{- $_ := set $spec "backoffLimit" 2 -}}
  {{- $_ := set $spec.template.metadata.labels "app.kubernetes.io/component" "uninstall" -}}
  {{- $_ := set $container "args" .args -}}
  {{- with .account -}}
    {{- $_ := set $spec.template.spec "serviceAccountName" . -}}
    {{- $_ := unset $spec.template.spec "volumes" -}}
    {{- $_ := unset $container "volumeMounts" -}}
  {{- end -}}
  {{- $metadata := dict "name" .name "namespace" .root.Release.Namespace "annotations" .annotations -}}
  {{- include "bayplan.print" (dict "apiVersion" "batch/v1" "kind" "Job" "metadata" $metadata "spec" $spec) -}}
{{- end -}}

{{/* Applies the values to .object, a NetworkPolicy, in place. */}}
{{- define "bayplan.networkPolicy" -}}
  {{- /* The release's namespace may hold other pods, which must not be cut off. */ -}}
  {{- $_ := merge .object.spec (dict "podSelector" (dict "matchLabels" (dict "app.kubernetes.io/name" "bayplan"))) -}}
  {{- range .object.spec.egress -}}
    {{- $ports := concat .ports $.root.Values.networkPolicy.extraEgressPorts -}}
    {{- with dig "signals" "prometheus" "url" "" $.policy -}}
      {{- $url := urlParse (ternary . (print "http://" .) (contains "://" .)) -}}
      {{- $port := regexFind ":[0-9]+$" $url.host | trimPrefix ":" | default (ternary 443 80 (eq $url.scheme "https")) -}}
      {{- $ports = append $ports (dict "port" (float64 $port) "protocol" "TCP") -}}
    {{- end -}}
    {{- $_ := set . "ports" (uniq $ports) -}}
  {{- end -}}
{{- end -}}
