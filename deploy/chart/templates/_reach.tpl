{{/*
Where .policy lets Bayplan act, as JSON: in `enforced`, and for drains in `drained`. There "*" stands for all but the
`protected` ones. It is `observing` if the policy lists none. `namespaces` is its scope, or empty for all.
The cluster lacks the `absent` ones. Roles, selectors and the admission policy bayplan-reach follow this.
*/}}
{{- define "bayplan.reach" -}}
  {{- if not (hasKey .root "reach") }}{{ $_ := set .root "reach" (include "bayplan.deriveReach" .) }}{{ end -}}
  {{- .root.reach -}}
{{- end -}}

{{- define "bayplan.deriveReach" -}}
  {{- $default := (.root.Files.Get "policy.schema.json" | fromJson).definitions.Eviction.properties.protectedNamespaces.default -}}
  {{- $named := dig "eviction" "protectedNamespaces" $default .policy | toStrings -}}
  {{- $reach := dict
    "observing" (not (or .policy.enforce .policy.drains.enforce))
    "namespaces" (dig "scope" "namespaces" "include" list .policy)
    "protected" (concat $named (list .root.Release.Namespace (include "bayplan.prometheusNamespace" .policy)) | compact | uniq | sortAlpha)
    "absent" list -}}
  {{- $drains := and (include "bayplan.drains" .root) .policy.drains.enabled .policy.drains.enforce | default list -}}
  {{- range $key, $names := dict "enforced" .policy.enforce "drained" $drains -}}
    {{- $names = without (toStrings $names) "" $.root.Release.Namespace -}}
    {{- if and $reach.namespaces (has "*" $names) -}}
      {{- $names = without $names "*" -}}
      {{- range $reach.namespaces }}{{ if not (has . $reach.protected) }}{{ $names = append $names . }}{{ end }}{{ end -}}
    {{- end -}}
    {{- $_ := set $reach $key (uniq $names | sortAlpha) -}}
  {{- end -}}
  {{- if and (not $reach.observing) (lookup "v1" "Namespace" "" "kube-system") -}}
    {{- range without (concat $reach.enforced $reach.drained) "*" | uniq -}}
      {{- if ne (lookup "v1" "Namespace" "" . | dig "status" "phase" "") "Active" }}{{ $_ := set $reach "absent" (append $reach.absent .) }}{{ end -}}
    {{- end -}}
  {{- end -}}
  {{- toJson $reach -}}
{{- end -}}

{{/* The namespaces that were deleted while on a list, as JSON. They get no Role, and stop no upgrade. */}}
{{- define "bayplan.deletedNamespaces" -}}
  {{- $deleted := list -}}
  {{- with (include "bayplan.reach" . | fromJson).absent -}}
    {{- $was := (include "bayplan.installedLists" $.root | fromJson).lists -}}
    {{- range . }}{{ if or (has . $was.enforce) (has . $was.drains) }}{{ $deleted = append $deleted . }}{{ end }}{{ end -}}
  {{- end -}}
  {{- toJson $deleted -}}
{{- end -}}

{{/* Fails if a list gains a namespace that the cluster lacks. A parent chart may be about to create it. */}}
{{- define "bayplan.checkListed" -}}
  {{- $reach := include "bayplan.reach" . | fromJson -}}
  {{- $deleted := include "bayplan.deletedNamespaces" . | fromJsonArray -}}
  {{- $problems := list -}}
  {{- range $reach.absent -}}
    {{- if or (has . $deleted) (include "bayplan.parent" $.root) }}{{ continue }}{{ end -}}
    {{- $setting := ternary "enforce" "drains.enforce" (has . $reach.enforced) -}}
    {{- $problems = append $problems (printf "%s: the namespace %s does not exist. Create it, or take it off the list" $setting .) -}}
  {{- end -}}
  {{- with $problems }}{{ fail (join "\n" .) }}{{ end -}}
{{- end -}}

{{/* The terms of a namespaceSelector for a list of names, as JSON. `In` takes no empty list. */}}
{{- define "bayplan.selectListed" -}}
  {{- $term := ternary (dict "operator" "DoesNotExist") (dict "operator" "In" "values" .) (empty .) -}}
  {{- ternary list (list (set $term "key" "kubernetes.io/metadata.name")) (has "*" .) | toJson -}}
{{- end -}}

{{/* Narrows .object, enrolment's admission policy, to the namespaces in `enforce`. */}}
{{- define "bayplan.enrolListed" -}}
  {{- $reach := include "bayplan.reach" . | fromJson -}}
  {{- $spared := dict "key" "kubernetes.io/metadata.name" "operator" "NotIn" "values" $reach.protected -}}
  {{- $terms := prepend (include "bayplan.selectListed" $reach.enforced | fromJsonArray) $spared -}}
  {{- $_ := set .object.spec.matchConstraints "namespaceSelector" (dict "matchExpressions" $terms) -}}
{{- end -}}

{{/* The namespaces that the installed Bayplan may have a move in, and .policy no longer lists, as JSON. It is decided once. */}}
{{- define "bayplan.leftNamespaces" -}}
  {{- if not (hasKey .root "leftNamespaces") }}{{ $_ := set .root "leftNamespaces" (include "bayplan.findLeftNamespaces" .) }}{{ end -}}
  {{- .root.leftNamespaces -}}
{{- end -}}

{{- define "bayplan.findLeftNamespaces" -}}
  {{- $reach := include "bayplan.reach" . | fromJson -}}
  {{- $was := dict "enforced" `["*"]` "drained" "[]" "left" "[]" -}}
  {{- range lookup "admissionregistration.k8s.io/v1" "ValidatingAdmissionPolicy" "" "bayplan-reach" | dig "spec" "variables" list -}}
    {{- $_ := set $was .name .expression -}}
  {{- end -}}
  {{- $left := list -}}
  {{- if eq (toString $was.observing) "false" -}}
    {{- $left = concat $left (fromJsonArray $was.enforced) (fromJsonArray $was.drained) -}}
  {{- end -}}
  {{- /* Bayplan can write records and holds, so they may keep a namespace here, but add none. */ -}}
  {{- $earlier := ternary (list "*") (fromJsonArray $was.left) (eq (toString $was.windingDown) "true") -}}
  {{- range list "EvictionRecord" "EvictionHold" -}}
    {{- if not (and $earlier ($.root.Capabilities.APIVersions.Has (print "bayplan.dev/v1alpha1/" .))) }}{{ continue }}{{ end -}}
    {{- range (lookup "bayplan.dev/v1alpha1" . $.root.Release.Namespace "").items -}}
      {{- $name := .spec.pod.namespace -}}
      {{- $kept := or (has $name $earlier) (and (has "*" $earlier) (not (has $name $reach.protected))) -}}
      {{- if and $kept (eq (toString .spec.mode) "enforce") (not (has $name $left)) }}{{ $left = append $left $name }}{{ end -}}
    {{- end -}}
  {{- end -}}
  {{- range $reach.enforced }}{{ $left = without $left . }}{{ end -}}
  {{- range $reach.drained }}{{ if has . (fromJsonArray $was.drained) }}{{ $left = without $left . }}{{ end }}{{ end -}}
  {{- uniq $left | sortAlpha | toJson -}}
{{- end -}}

{{/* Fills in .object, the admission policy bayplan-reach, in place. The copy for a hook's .account admits nothing but undoing. */}}
{{- define "bayplan.reachAdmissionPolicy" -}}
  {{- $reach := include "bayplan.reach" . | fromJson -}}
  {{- $_ := set $reach "left" (include "bayplan.leftNamespaces" . | fromJsonArray) -}}
  {{- if .account -}}
    {{- $left := concat $reach.left $reach.drained (include "bayplan.movedNamespaces" . | fromJsonArray) | uniq -}}
    {{- $reach = dict "observing" true "protected" $reach.protected "left" $left -}}
  {{- else if has "*" (concat $reach.enforced $reach.drained) -}}
    {{- $excluded := dig "scope" "namespaces" "exclude" list .policy | toStrings -}}
    {{- $_ := set $reach "protected" (concat $reach.protected $excluded | uniq | sortAlpha) -}}
  {{- end -}}
  {{- range .object.spec.variables -}}
    {{- if hasKey $reach .name }}{{ $_ := set . "expression" (get $reach .name | toJson) }}{{ end -}}
    {{- /* Nothing on a pod shows that it is a replacement, so a hook may evict wherever a move may be left. */ -}}
    {{- if and $.account (eq .name "mayUndo") }}{{ $_ := set . "expression" "variables.target == 'eviction'" }}{{ end -}}
  {{- end -}}
  {{- with .account -}}
    {{- $user := printf "request.userInfo.username == 'system:serviceaccount:%s:%s'" $.root.Release.Namespace . -}}
    {{- $_ := set $.object.spec "matchConditions" (list (dict "name" "by-the-hook" "expression" $user)) -}}
    {{- $_ := set (last $.object.spec.validations) "message" "a hook may only undo Bayplan's changes" -}}
  {{- end -}}
{{- end -}}

{{/* Prints that copy and its binding, with .annotations. */}}
{{- define "bayplan.hookReach" -}}
  {{- range .root.Files.Get "files/common/reach-admission-policy.yaml" | replace "bayplan-reach" (print .account "-reach") | splitList "\n---\n" -}}
    {{- $object := merge (fromYaml .) (dict "metadata" (dict "annotations" $.annotations)) -}}
    {{- $_ := unset $object.spec "matchResources" -}}
    {{- if $object.spec.variables -}}
      {{- include "bayplan.reachAdmissionPolicy" (dict "root" $.root "policy" $.policy "account" $.account "object" $object) -}}
    {{- end -}}
    {{- include "bayplan.print" (dict "root" $.root "object" $object) -}}
  {{- end -}}
{{- end -}}
