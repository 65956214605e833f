{{/* Prints .object as a document, with Bayplan's label and the user's. */}}
{{- define "bayplan.print" }}
---
{{ merge .object (include "bayplan.labels" .root | fromJson) | toYaml }}
{{ end -}}

{{/* The labels of every object, as JSON that can be merged into one. */}}
{{- define "bayplan.labels" -}}
  {{- $labels := merge (dict "app.kubernetes.io/name" "bayplan") (.Values.commonLabels | default dict) -}}
  {{- dict "metadata" (dict "labels" $labels) | toJson -}}
{{- end -}}

{{/* The tag of the second kube-scheduler. Distributions append to the version, and Argo CD before 3.4 drops the patch. */}}
{{- define "bayplan.schedulerTag" -}}
  {{- $version := regexFind "[0-9]+([.][0-9]+)+" .Capabilities.KubeVersion.Version | semver -}}
  {{- .Values.scheduler.tag | default (printf "v%d.%d.%d" $version.Major $version.Minor $version.Patch) -}}
{{- end -}}

{{/* The second scheduler's configuration. Consolidation draws pods to a few nodes, which a sample would miss. */}}
{{- define "bayplan.schedulerConfiguration" -}}
  {{- $text := .Files.Get "files/kube-scheduler.yaml" -}}
  {{- $policy := include "bayplan.effectivePolicy" . | fromJson -}}
  {{- if not (and $policy.enforce (eq (dig "plan" "consolidation" "mode" "" $policy | toString) "enforce")) -}}
    {{- $text = regexReplaceAll "(?m)^percentageOfNodesToScore:.*$" $text "percentageOfNodesToScore: 1  # 100 nodes; Bayplan nominates the node of a moved pod" -}}
  {{- end -}}
  {{- $text -}}
{{- end -}}

{{/* The name changes with the content, because kube-scheduler reads its configuration only at start. */}}
{{- define "bayplan.schedulerConfigMap" -}}
bayplan-scheduler-configuration-{{ include "bayplan.schedulerConfiguration" . | sha256sum | trunc 10 }}
{{- end -}}

{{/* Applies the values to .object, a Deployment, DaemonSet or CronJob, in place. */}}
{{- define "bayplan.workload" -}}
  {{- $values := .root.Values -}}
  {{- $own := ternary $values.descheduler $values.extender (eq .object.metadata.name "bayplan-descheduler") -}}
  {{- if eq .object.metadata.name "bayplan-page" }}{{ $own = merge (dict "replicas" 1) $own }}{{ end -}}
  {{- with include "bayplan.webhookValues" . | fromJson -}}
    {{- $own = . -}}
    {{- /* A webhook reads no signals, so it gets none of their credentials. */ -}}
    {{- $values = omit $values "sidecars" "extraVolumes" "extraVolumeMounts" "extraEnv" -}}
  {{- end -}}
  {{- $spec := .object.spec -}}
  {{- if eq .object.kind "CronJob" -}}
    {{- $_ := set $spec "schedule" $own.schedule -}}
    {{- $spec = (merge $spec.jobTemplate (include "bayplan.labels" .root | fromJson)).spec -}}
    {{- with $own.activeDeadlineSeconds }}{{ $_ := set $spec "activeDeadlineSeconds" . }}{{ end -}}
  {{- else if eq .object.kind "Deployment" -}}
    {{- $_ := set $spec "replicas" $own.replicas -}}
  {{- end -}}

  {{- $pod := (merge $spec.template (include "bayplan.labels" .root | fromJson)).spec -}}
  {{- with $values.podLabels }}{{ $_ := mergeOverwrite $spec.template.metadata.labels . }}{{ end -}}
  {{- with $values.podAnnotations }}{{ $_ := set $spec.template.metadata "annotations" (merge (deepCopy .) ($spec.template.metadata.annotations | default dict)) }}{{ end -}}
  {{- with $values.image.architecture }}{{ $_ := set $pod.nodeSelector "kubernetes.io/arch" . }}{{ end -}}
  {{- with $own.nodeSelector }}{{ $_ := mergeOverwrite $pod (dict "nodeSelector" .) }}{{ end -}}
  {{- with $own.tolerations }}{{ $_ := set $pod "tolerations" (concat (default list $pod.tolerations) .) }}{{ end -}}
  {{- with $own.affinity }}{{ include "bayplan.setAffinity" (dict "pod" $pod "affinity" (deepCopy .)) }}{{ end -}}
  {{- with $own.priorityClassName }}{{ $_ := set $pod "priorityClassName" . }}{{ end -}}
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
  {{- $_ := set $pod "volumes" (concat $pod.volumes (default list $values.extraVolumes)) -}}

  {{- range $pod.containers -}}
    {{- $_ := set . "image" (include "bayplan.image" (dict "root" $.root "container" .)) -}}
    {{- if eq .name "kube-scheduler" -}}
      {{- include "bayplan.mergeResources" (dict "into" .resources "patch" $values.scheduler.resources) -}}
    {{- else -}}
      {{- include "bayplan.mergeResources" (dict "into" .resources "patch" $own.resources) -}}
      {{- $_ := set . "volumeMounts" (concat .volumeMounts (default list $values.extraVolumeMounts)) -}}
      {{- range .env -}}
        {{- if and $values.diagnosticsAccess (eq .name "BAYPLAN_DIAGNOSTICS_ACCESS") -}}
          {{- $_ := set . "value" $values.diagnosticsAccess -}}
        {{- end -}}
      {{- end -}}
      {{- if and (eq .name "extender") (include "bayplan.page" $.root) -}}
        {{- $_ := set . "env" (append .env (dict "name" "BAYPLAN_PAGE" "value" "true")) -}}
      {{- end -}}
      {{- $_ := set . "env" (include "bayplan.env" (dict "own" .env "extra" $values.extraEnv) | fromJsonArray) -}}
    {{- end -}}
  {{- end -}}

  {{- /* A Job ends only if its sidecars are native ones. Elsewhere those would keep kube-scheduler from starting. */ -}}
  {{- range $values.sidecars -}}
    {{- if eq $.object.kind "CronJob" -}}
      {{- $_ := set $pod "initContainers" (append (default list $pod.initContainers) (merge (dict "restartPolicy" "Always") .)) -}}
    {{- else -}}
      {{- $_ := set $pod "containers" (append $pod.containers (omit . "restartPolicy")) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* Gives .pod the user's .affinity, in place. The pod's own node affinity still holds, so the user's can only narrow it. */}}
{{- define "bayplan.setAffinity" -}}
  {{- with (.pod.affinity).nodeAffinity -}}
    {{- $own := (first .requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms).matchExpressions -}}
    {{- range (($.affinity.nodeAffinity).requiredDuringSchedulingIgnoredDuringExecution).nodeSelectorTerms -}}
      {{- $_ := set . "matchExpressions" (concat $own (.matchExpressions | default list)) -}}
    {{- end -}}
    {{- $_ := merge $.affinity (dict "nodeAffinity" .) -}}
  {{- end -}}
  {{- $_ := set .pod "affinity" .affinity -}}
{{- end -}}

{{/* Merges .patch into .into, a container's resources. `off`, which Helm may read as false, drops a request or limit. */}}
{{- define "bayplan.mergeResources" -}}
  {{- include "bayplan.merge" . -}}
  {{- range $amounts := .into -}}
    {{- range $name, $amount := $amounts }}{{ if has $amount (list "off" false) }}{{ $_ := unset $amounts $name }}{{ end }}{{ end -}}
  {{- end -}}
{{- end -}}

{{/* The variables .own followed by .extra, as JSON. A name occurs once, as server-side apply demands. */}}
{{- define "bayplan.env" -}}
  {{- $names := list -}}
  {{- range .extra }}{{ $names = append $names .name }}{{ end -}}
  {{- $kept := list -}}
  {{- range .own }}{{ if not (has .name $names) }}{{ $kept = append $kept . }}{{ end }}{{ end -}}
  {{- concat $kept (.extra | default list) | toJson -}}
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
  {{- $_ := unset $spec.template.spec "initContainers" -}}
  {{- with .account -}}
    {{- $_ := set $spec.template.spec "serviceAccountName" . -}}
    {{- $_ := unset $spec.template.spec "volumes" -}}
    {{- $_ := unset $container "volumeMounts" -}}
  {{- end -}}
  {{- $metadata := dict "name" .name "namespace" .root.Release.Namespace "annotations" .annotations -}}
  {{- include "bayplan.print" (dict "root" .root "object" (dict "apiVersion" "batch/v1" "kind" "Job" "metadata" $metadata "spec" $spec)) -}}
{{- end -}}

{{/* Applies the values to .object, a NetworkPolicy, in place. */}}
{{- define "bayplan.networkPolicy" -}}
  {{- /* The release's namespace may hold other pods, which must not be cut off. */ -}}
  {{- $_ := merge .object.spec (dict "podSelector" (dict "matchLabels" (dict "app.kubernetes.io/name" "bayplan"))) -}}
  {{- range .object.spec.egress -}}
    {{- $ports := concat .ports (default list $.root.Values.networkPolicy.extraEgressPorts) -}}
    {{- with dig "signals" "prometheus" "url" "" $.policy -}}
      {{- $url := urlParse (ternary . (print "http://" .) (contains "://" .)) -}}
      {{- $port := regexFind ":[0-9]+$" $url.host | trimPrefix ":" | default (ternary 443 80 (eq $url.scheme "https")) -}}
      {{- $ports = append $ports (dict "port" (float64 $port) "protocol" "TCP") -}}
    {{- end -}}
    {{- $_ := set . "ports" (uniq $ports) -}}
  {{- end -}}
  {{- with (include "bayplan.webhookValues" . | fromJson).allowFrom -}}
    {{- $_ := set (first $.object.spec.ingress) "from" . -}}
  {{- end -}}
  {{- if eq .object.metadata.name "bayplan-egress" }}{{ include "bayplan.apiServerEgress" . }}{{ end -}}
{{- end -}}

{{/*
Adds a rule for the API server to .object, if its own port, which most network plugins see, is not open yet.
Managed API servers, whose addresses change, listen on 443. Renderers without a cluster find nothing.
*/}}
{{- define "bayplan.apiServerEgress" -}}
  {{- $slice := lookup "discovery.k8s.io/v1" "EndpointSlice" "default" "kubernetes" -}}
  {{- $open := (first .object.spec.egress).ports -}}
  {{- $ports := list -}}
  {{- range $slice.ports -}}
    {{- $port := dict "port" (float64 .port) "protocol" "TCP" -}}
    {{- if not (has $port $open) }}{{ $ports = append $ports $port }}{{ end -}}
  {{- end -}}
  {{- $rule := dict "ports" $ports -}}
  {{- /* Cilium matches no node of the cluster by its address. */ -}}
  {{- if and (ne (toString $slice.addressType) "FQDN") (not (.root.Capabilities.APIVersions.Has "cilium.io/v2")) -}}
    {{- range $slice.endpoints -}}
      {{- range .addresses -}}
        {{- $peer := dict "ipBlock" (dict "cidr" (print . (ternary "/128" "/32" (contains ":" .)))) -}}
        {{- $_ := set $rule "to" (append ($rule.to | default list) $peer) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- if $ports }}{{ $_ := set .object.spec "egress" (append .object.spec.egress $rule) }}{{ end -}}
{{- end -}}
