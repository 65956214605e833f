{{/*
The text of the policy: `policyText` as written, or else the preset's name, followed by patches. The services merge
them. Nothing that the user wrote as text passes through Helm's YAML 1.1, in which `on` and `no` are booleans.
*/}}
{{- define "bayplan.policy" -}}
  {{- .Values.policyText | default (printf "preset: %s" (include "bayplan.preset" .)) | trimSuffix "\n" -}}
  {{- range prepend (include "bayplan.valuePatches" . | fromJsonArray) (include "bayplan.layoutPatch" . | fromJson) -}}
    {{- with . }}{{ printf "\n---\nkind: PolicyPatch\n%s" (toYaml .) }}{{ end -}}
  {{- end -}}
{{- end -}}

{{/* The documents of `policyText`, as a JSON list. */}}
{{- define "bayplan.policyDocuments" -}}
  {{- $documents := list -}}
  {{- range regexSplit "(?m)^---([ \t].*)?\r?$" (.Values.policyText | default "") -1 -}}
    {{- $document := include "bayplan.readDocument" . | fromJson -}}
    {{- if and $document.Error (regexMatch `(?m)^[^#"']*([\[{,]|[-:] )\s*\*\s*([\]},#]|$)` .) -}}
      {{- fail `policyText: a bare * is not valid YAML; put it in quotes, as in enforce: ["*"]` -}}
    {{- end -}}
    {{- with $document.Error -}}
      {{- fail (printf "policyText is not a policy: expected the text of a policy file, indented below `policyText: |` in values.yaml (%s)" .) -}}
    {{- end -}}
    {{- if and $document $documents (ne (toString $document.kind) "PolicyPatch") -}}
      {{- fail "policyText: expected one policy, got a second document" -}}
    {{- end -}}
    {{- include "bayplan.refuseBracesInText" $document -}}
    {{- with $document }}{{ $documents = append $documents (omit . "kind") }}{{ end -}}
  {{- end -}}
  {{- toJson $documents -}}
{{- end -}}

{{/* The patches that values make, as a JSON list: `assessed`, `policy`, and then `enforce` and `drains.enforce`. */}}
{{- define "bayplan.valuePatches" -}}
  {{- $assessed := omit (.Values.assessed | default dict) "kind" | deepCopy -}}
  {{- $policy := omit (.Values.policy | default dict) "kind" | deepCopy -}}
  {{- $lists := dict -}}
  {{- if not (kindIs "invalid" .Values.enforce) }}{{ $_ := set $lists "enforce" .Values.enforce }}{{ end -}}
  {{- if not (kindIs "invalid" (.Values.drains).enforce) }}{{ $_ := set $lists "drains" (pick .Values.drains "enforce") }}{{ end -}}
  {{- $sections := dict "policy.enforce" $policy "policy.drains.enforce" $policy.drains "enforce" $lists "drains.enforce" $lists.drains -}}
  {{- if or (hasKey $assessed "enforce") (hasKey ($assessed.drains | default dict) "enforce") -}}
    {{- fail "assessed: expected no list of namespaces here. Write `enforce` or `drains.enforce` at the top of values.yaml" -}}
  {{- end -}}
  {{- /* bayplan.layoutPatch has this already, unless the value drains.enabled overrules it. */ -}}
  {{- with $assessed.drains }}{{ $_ := unset . "enabled" }}{{ end -}}
  {{- if not $assessed.drains }}{{ $_ := unset $assessed "drains" }}{{ end -}}
  {{- range $path, $section := $sections -}}
    {{- if not (kindIs "invalid" ($section).enforce) -}}
      {{- include "bayplan.cleanList" (dict "of" $section "key" "enforce" "path" $path) -}}
    {{- end -}}
  {{- end -}}
  {{- list $assessed $policy $lists | toJson -}}
{{- end -}}

{{/* The preset with `policyText` merged over it, as JSON. Unlike bayplan.effectivePolicy, it leaves `add` and `off` as they are. */}}
{{- define "bayplan.basePolicy" -}}
  {{- $policy := .Files.Get (printf "files/presets/%s.yaml" (include "bayplan.preset" .)) | fromYaml -}}
  {{- range include "bayplan.policyDocuments" . | fromJsonArray -}}
    {{- include "bayplan.merge" (dict "into" $policy "patch" .) -}}
  {{- end -}}
  {{- toJson $policy -}}
{{- end -}}

{{/* "true" if the policy switches .key of .section on, before the chart adapts it to the components. */}}
{{- define "bayplan.asksFor" -}}
  {{- $policy := include "bayplan.basePolicy" .root | fromJson -}}
  {{- range list .root.Values.assessed .root.Values.policy -}}
    {{- include "bayplan.merge" (dict "into" $policy "patch" .) -}}
  {{- end -}}
  {{- $section := get $policy .section -}}
  {{- if and (kindIs "map" $section) (get $section .key) }}true{{ end -}}
{{- end -}}

{{/* The name of the preset that the policy is based on. It is empty if `policyText` is a whole policy. */}}
{{- define "bayplan.preset" -}}
  {{- $name := .Values.preset | default "recommended-v2" -}}
  {{- if .Values.policyText -}}
    {{- $name = (include "bayplan.policyDocuments" . | fromJsonArray | first | default dict).preset | default "" | toString -}}
  {{- end -}}
  {{- if and $name (not (.Files.Get (printf "files/presets/%s.yaml" $name))) -}}
    {{- $removed := get (.Files.Get "removed.json" | fromJson).presets $name -}}
    {{- fail ($removed | default (printf "no preset %q: `bayplan policy preset` lists them" $name)) -}}
  {{- end -}}
  {{- $name -}}
{{- end -}}

{{/* What adapts a preset to the release's namespace, layout, `kubelets`, `steering` and `drains`, as JSON. Settings in `policyText` are left alone. */}}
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
    {{- if eq $.Values.layout "webhook" -}}
      {{- $_ := set $scope "schedulerNames" (include "bayplan.steeredSchedulers" $ | fromJsonArray) -}}
    {{- else if ne $.Values.layout "base" -}}
      {{- $_ := set $scope "schedulerNames" (list "default-scheduler") -}}
      {{- if $preset.scope.enrolment }}{{ $_ := set $scope "enrolment" false }}{{ end -}}
    {{- end -}}
    {{- if include "bayplan.enrolmentLeftOut" $ }}{{ $_ := set $scope "enrolment" false }}{{ end -}}
    {{- range $key, $value := pick ($own.scope | default dict) "schedulerNames" "enrolment" -}}
      {{- if and (kindIs "slice" (get $scope $key)) (kindIs "map" $value) (kindIs "slice" $value.add) -}}
        {{- if ne $.Values.layout "webhook" }}{{ $_ := set $scope $key (dict "add" (get $scope $key)) }}{{ end -}}
      {{- else -}}
        {{- $_ := unset $scope $key -}}
      {{- end -}}
    {{- end -}}
    {{- with $scope }}{{ $_ := set $patch "scope" . }}{{ end -}}
    {{- if and (eq $.Values.layout "descheduler") (not ($own.signals).source) -}}
      {{- $_ := set $patch "signals" (dict "source" "none") -}}
    {{- end -}}
    {{- if eq $.Values.layout "descheduler" -}}
      {{- $plan := dict "trigger" "off" "relief" false -}}
      {{- range keys ($own.plan | default dict) }}{{ $_ := unset $plan . }}{{ end -}}
      {{- with $plan }}{{ $_ := set $patch "plan" . }}{{ end -}}
    {{- end -}}
  {{- end -}}
  {{- with .Values.kubelets -}}
    {{- if not (include "bayplan.preset" $) -}}
      {{- fail "kubelets: expected a policyText that names a preset; in a whole policy, set signals.source instead" -}}
    {{- end -}}
    {{- $_ := set $patch "signals" (merge (dict "source" "kubelet" "kubelet" (dict "insecureSkipVerify" (eq . "unverified"))) ($patch.signals | default dict)) -}}
  {{- end -}}
  {{- if eq .Values.layout "webhook" -}}
    {{- $_ := set $patch "steering" (dict "by" "webhook") -}}
    {{- if eq (toString ((include "bayplan.basePolicy" . | fromJson).steering).reserveDestination) "false" -}}
      {{- $_ := set $patch.steering "reserveDestination" true -}}
    {{- end -}}
  {{- end -}}
  {{- if include "bayplan.gates" . }}{{ $_ := set $patch.steering "gates" true }}{{ end -}}
  {{- $drains := eq (include "bayplan.drains" .) "true" -}}
  {{- if or $drains ((include "bayplan.basePolicy" . | fromJson).drains).enabled -}}
    {{- $_ := set $patch "drains" (dict "enabled" $drains) -}}
  {{- end -}}
  {{- toJson $patch -}}
{{- end -}}

{{/*
The policy as the services will see it, as JSON, with the defaults that templates read. The chart only reads this,
to derive rights and ports and to refuse mistakes; it is never deployed.
*/}}
{{- define "bayplan.effectivePolicy" -}}
  {{- if not (hasKey . "effectivePolicy") }}{{ $_ := set . "effectivePolicy" (include "bayplan.mergePolicy" .) }}{{ end -}}
  {{- .effectivePolicy -}}
{{- end -}}

{{- define "bayplan.mergePolicy" -}}
  {{- include "bayplan.dropRemoved" (dict "root" . "from" (toJson .Values | fromJson) "table" "values" "prefix" "") -}}
  {{- $policy := dict -}}
  {{- with include "bayplan.preset" . -}}
    {{- $policy = $.Files.Get (printf "files/presets/%s.yaml" .) | fromYaml -}}
  {{- end -}}
  {{- $patches := prepend (include "bayplan.valuePatches" . | fromJsonArray) (include "bayplan.layoutPatch" . | fromJson) -}}
  {{- $schema := .Files.Get "policy.schema.json" | fromJson -}}
  {{- $definitions := $schema.definitions -}}
  {{- range concat (include "bayplan.policyDocuments" . | fromJsonArray) $patches -}}
    {{- $patch := deepCopy . -}}
    {{- include "bayplan.expandLists" (dict "patch" $patch "base" $policy "schema" $definitions.Policy "definitions" $definitions) -}}
    {{- include "bayplan.merge" (dict "into" $policy "patch" $patch) -}}
  {{- end -}}
  {{- include "bayplan.checkNames" $policy -}}
  {{- include "bayplan.dropRemoved" (dict "root" . "from" $policy "table" "settings" "prefix" "policy.") -}}
  {{- $effective := $schema.default -}}
  {{- include "bayplan.merge" (dict "into" $effective "patch" (omit $policy "preset")) -}}
  {{- include "bayplan.requireLists" $effective -}}
  {{- toJson $effective -}}
{{- end -}}

{{/* Turns each `add` and `replace` of .patch into the list that it makes of the one in .base, or of its default, and each `off` into what it stands for. */}}
{{- define "bayplan.expandLists" -}}
  {{- range $key, $value := .patch -}}
    {{- if and (has $value (list "off" false)) (get ($.schema.properties | default dict) $key | default $.schema.additionalProperties | default dict).off -}}
      {{- $_ := set $.patch $key (ternary (dict "enabled" false) nil (hasKey $.schema "types")) -}}
    {{- end -}}
    {{- if not (kindIs "map" $value) }}{{ continue }}{{ end -}}
    {{- $before := get $.base $key -}}
    {{- $base := ternary $before dict (kindIs "map" $before) -}}
    {{- $name := ternary ($value.type | default $base.type | default $key | toString) $key (hasKey $.schema "types") -}}
    {{- $field := get ($.schema.properties | default dict) $name | default $.schema.additionalProperties | default dict -}}
    {{- $schema := $field.else | default $field -}}
    {{- with get $schema "$ref" }}{{ $schema = get $.definitions (base .) }}{{ end -}}
    {{- if not (hasKey $schema "items") -}}
      {{- include "bayplan.expandLists" (dict "patch" $value "base" $base "schema" $schema "definitions" $.definitions) -}}
    {{- else if and (eq (len $value) 1) (kindIs "slice" $value.replace) -}}
      {{- $_ := set $.patch $key $value.replace -}}
    {{- else if and (eq (len $value) 1) (kindIs "slice" $value.add) -}}
      {{- $kept := ternary $before ($field.default | default list) (kindIs "slice" $before) -}}
      {{- $whole := $kept -}}
      {{- range $value.add }}{{ if not (has . $kept) }}{{ $whole = append $whole . }}{{ end }}{{ end -}}
      {{- $_ := set $.patch $key $whole -}}
    {{- end -}}
  {{- end -}}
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

{{/* "true" if a policy measures objectives, for which it may ask Prometheus whatever its source of load. */}}
{{- define "bayplan.hasObjectives" -}}
  {{- if and (ne (dig "signals" "source" "" .) "none") (or .slos (.objectives).namespaces (.objectives).latency) }}true{{ end -}}
{{- end -}}
