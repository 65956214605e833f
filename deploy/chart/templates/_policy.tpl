{{/*
The text of the policy: `policyText` as written, or else the preset's name, followed by patches. The services merge
them. Nothing that the user wrote as text passes through Helm's YAML 1.1, in which `on` and `no` are booleans.
*/}}
{{- define "bayplan.policy" -}}
  {{- .Values.policyText | default (printf "preset: %s" (include "bayplan.preset" .)) | trimSuffix "\n" -}}
  {{- range list (include "bayplan.layoutPatch" . | fromJson) (omit (.Values.policy | default dict) "kind") -}}
    {{- with . }}{{ printf "\n---\nkind: PolicyPatch\n%s" (toYaml .) }}{{ end -}}
  {{- end -}}
{{- end -}}

{{/* The documents of `policyText`, as a JSON list. */}}
{{- define "bayplan.policyDocuments" -}}
  {{- $documents := list -}}
  {{- range regexSplit "(?m)^---([ \t].*)?\r?$" (.Values.policyText | default "") -1 -}}
    {{- $document := fromYaml . -}}
    {{- with $document.Error -}}
      {{- fail (printf "policyText is not a policy; pass a file with --set-file policyText=FILE (%s)" .) -}}
    {{- end -}}
    {{- if and $document $documents (ne (toString $document.kind) "PolicyPatch") -}}
      {{- fail "policyText: expected one policy, got a second document" -}}
    {{- end -}}
    {{- with $document }}{{ $documents = append $documents (omit . "kind") }}{{ end -}}
  {{- end -}}
  {{- toJson $documents -}}
{{- end -}}

{{/* The name of the preset that the policy is based on. It is empty if `policyText` is a whole policy. */}}
{{- define "bayplan.preset" -}}
  {{- $name := .Values.preset -}}
  {{- /* The default preset has rules for measured load only, which need the extender. */ -}}
  {{- if and (eq .Values.layout "descheduler") (eq $name "kubelet-psi") }}{{ $name = "standalone" }}{{ end -}}
  {{- if and .Values.kubelets (eq $name "kubelet-psi") }}{{ $name = "recommended" }}{{ end -}}
  {{- if .Values.policyText -}}
    {{- $name = (include "bayplan.policyDocuments" . | fromJsonArray | first | default dict).preset | default "" | toString -}}
  {{- end -}}
  {{- if and (or $name (not .Values.policyText)) (not (.Files.Get (printf "files/presets/%s.yaml" $name))) -}}
    {{- fail (printf "no preset %q: `bayplan policy preset` lists them" $name) -}}
  {{- end -}}
  {{- $name -}}
{{- end -}}

{{/* What adapts a preset to the release's namespace, layout and `kubelets`, as JSON. Settings in `policyText` are left alone. */}}
{{- define "bayplan.layoutPatch" -}}
  {{- $patch := dict -}}
  {{- with include "bayplan.preset" . -}}
    {{- $preset := $.Files.Get (printf "files/presets/%s.yaml" .) | fromYaml -}}
    {{- $own := dict -}}
    {{- range include "bayplan.policyDocuments" $ | fromJsonArray -}}
      {{- include "bayplan.merge" (dict "into" $own "patch" .) -}}
    {{- end -}}
    {{- $scope := dict -}}
    {{- if and (ne $.Release.Namespace "bayplan-system") (not (hasKey (dig "scope" "namespaces" dict $own) "exclude")) -}}
      {{- $default := ($.Files.Get "policy.schema.json" | fromJson).definitions.Namespaces.properties.exclude.default -}}
      {{- $excluded := dig "scope" "namespaces" "exclude" $default $preset | toJson | replace "bayplan-system" $.Release.Namespace -}}
      {{- $_ := set $scope "namespaces" (dict "exclude" (fromJsonArray $excluded)) -}}
    {{- end -}}
    {{- if and (ne $.Values.layout "base") (or $preset.scope (ne $.Values.layout "descheduler")) -}}
      {{- $_ := set $scope "schedulerNames" (list "default-scheduler") -}}
      {{- if ($preset.scope).enrolment }}{{ $_ := set $scope "enrolment" false }}{{ end -}}
    {{- end -}}
    {{- range list "schedulerNames" "enrolment" -}}
      {{- if hasKey ($own.scope | default dict) . }}{{ $_ := unset $scope . }}{{ end -}}
    {{- end -}}
    {{- with $scope }}{{ $_ := set $patch "scope" . }}{{ end -}}
    {{- if and (eq $.Values.layout "descheduler") (ne $preset.signals.source "none") (not ($own.signals).source) -}}
      {{- $_ := set $patch "signals" (dict "source" "none") -}}
    {{- end -}}
  {{- end -}}
  {{- with .Values.kubelets -}}
    {{- if not (include "bayplan.preset" $) -}}
      {{- fail "kubelets: expected a policyText that names a preset; in a whole policy, set signals.source instead" -}}
    {{- end -}}
    {{- $_ := set $patch "signals" (dict "source" "kubelet" "kubelet" (dict "insecureSkipVerify" (eq . "unverified"))) -}}
  {{- end -}}
  {{- toJson $patch -}}
{{- end -}}

{{/*
The policy as the services will see it, as JSON. The chart only reads this, to derive rights and ports and to refuse
mistakes; it is never deployed.
*/}}
{{- define "bayplan.effectivePolicy" -}}
  {{- $policy := dict -}}
  {{- with include "bayplan.preset" . -}}
    {{- $policy = $.Files.Get (printf "files/presets/%s.yaml" .) | fromYaml -}}
  {{- end -}}
  {{- $patches := list (include "bayplan.layoutPatch" . | fromJson) (.Values.policy | default dict) -}}
  {{- range concat (include "bayplan.policyDocuments" . | fromJsonArray) $patches -}}
    {{- include "bayplan.merge" (dict "into" $policy "patch" .) -}}
  {{- end -}}
  {{- omit $policy "preset" | toJson -}}
{{- end -}}

{{/* Merges .patch into .into, in place: mappings merge, lists replace, null drops. */}}
{{- define "bayplan.merge" -}}
  {{- range $key, $value := .patch -}}
    {{- if kindIs "invalid" $value -}}
      {{- $_ := unset $.into $key -}}
    {{- else if kindIs "map" $value -}}
      {{- if not (kindIs "map" (get $.into $key)) }}{{ $_ := set $.into $key dict }}{{ end -}}
      {{- include "bayplan.merge" (dict "into" (get $.into $key) "patch" $value) -}}
    {{- else -}}
      {{- $_ := set $.into $key $value -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* "true" if the preset is recommended, by `policyText` or else by `preset`. */}}
{{- define "bayplan.recommended" -}}
  {{- if eq (include "bayplan.preset" . | default .Values.preset) "recommended" }}true{{ end -}}
{{- end -}}

{{/* "true" if the component surge is installed. Unless it is set, it comes with the preset recommended, or with the
policy of the layout descheduler. */}}
{{- define "bayplan.surge" -}}
  {{- $set := (.Values.surge).enabled -}}
  {{- $wanted := include "bayplan.recommended" . -}}
  {{- if eq .Values.layout "descheduler" -}}
    {{- $wanted = include "bayplan.effectivePolicy" . | fromJson | dig "eviction" "surge" "enabled" false -}}
  {{- end -}}
  {{- if ternary $set $wanted (kindIs "bool" $set) }}true{{ end -}}
{{- end -}}

{{/* The same for the component enrolment, which the preset brings only where it can work. */}}
{{- define "bayplan.enrolment" -}}
  {{- $set := (.Values.enrolment).enabled -}}
  {{- $works := and (eq .Values.layout "base") (semverCompare ">=1.36-0" .Capabilities.KubeVersion.Version) -}}
  {{- if ternary $set (and $works (include "bayplan.recommended" .)) (kindIs "bool" $set) }}true{{ end -}}
{{- end -}}
