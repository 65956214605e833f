{{/*
The image .name, pinned by its .key in image.digests, or else by what a release wrote into files/digests.yaml. That is no
value, and goes by the whole name, so that neither --reuse-values nor another tag or registry inherits a digest.
*/}}
{{- define "bayplan.pinned" -}}
  {{- $released := get (.root.Files.Get "files/digests.yaml" | fromYaml) .name -}}
  {{- $digest := get (.root.Values.image.digests | default dict) .key -}}
  {{- if and $digest (contains "@" .name) }}{{ fail (printf "image.digests.%s: expected a tag without a digest, got %s" .key .name) }}{{ end -}}
  {{- list .name ($digest | default $released) | compact | join "@" -}}
{{- end -}}

{{/* The image of a .container of the manifests. */}}
{{- define "bayplan.image" -}}
  {{- $values := .root.Values -}}
  {{- if eq .container.name "kube-scheduler" -}}
    {{- if and ($values.image.digests).scheduler (not $values.scheduler.tag) -}}
      {{- fail "image.digests.scheduler needs scheduler.tag: the default tag follows the cluster's version, and a digest does not" -}}
    {{- end -}}
    {{- $repository := required "scheduler.repository: expected an image, got nothing" ($values.scheduler).repository -}}
    {{- $name := printf "%s:%s" $repository (include "bayplan.schedulerTag" .root) -}}
    {{- include "bayplan.pinned" (dict "root" .root "key" "scheduler" "name" $name) -}}
  {{- else -}}
    {{- $repository := list (trimSuffix "/" $values.image.registry) .container.image | compact | join "/" -}}
    {{- $name := printf "%s:%s" $repository ($values.image.tag | default .root.Chart.AppVersion) -}}
    {{- include "bayplan.pinned" (dict "root" .root "key" (trimPrefix "bayplan-" .container.image) "name" $name) -}}
  {{- end -}}
{{- end -}}

{{/* Gives the digest of the keepers' image to .object in place, if it is the descheduler or the keepers' admission policy. */}}
{{- define "bayplan.pinKeepers" -}}
  {{- $name := "registry.k8s.io/pause:3.10" -}}
  {{- $image := include "bayplan.pinned" (dict "root" .root "key" "keeper" "name" $name) -}}
  {{- $what := print .object.kind "/" .object.metadata.name -}}
  {{- if eq $image $name -}}
  {{- else if eq $what "ValidatingAdmissionPolicy/bayplan-plan-keeper" -}}
    {{- /* The tag stays allowed, for the descheduler that an upgrade replaces. */ -}}
    {{- range .object.spec.validations -}}
      {{- $_ := set . "expression" (replace (printf "== '%s'" $name) (printf "in ['%s', '%s']" $name $image) .expression) -}}
    {{- end -}}
  {{- else if has $what (list "Deployment/bayplan-descheduler" "CronJob/bayplan-descheduler") -}}
    {{- $container := first (.object.spec.jobTemplate | default .object).spec.template.spec.containers -}}
    {{- $_ := set $container "env" (append $container.env (dict "name" "BAYPLAN_KEEPER_IMAGE" "value" $image)) -}}
  {{- end -}}
{{- end -}}
