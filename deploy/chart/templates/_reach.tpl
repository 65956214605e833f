{{/*
Where .policy lets Bayplan act, as JSON: nowhere while `observing`, else in `namespaces` (all if empty) but not in
the `protected` ones. If it is `listed`, then only in `enforced`, and for drains in `drained`; these may have "*".
The cluster lacks the `absent` ones. Roles, selectors and the fence bayplan-reach follow this.
*/}}
{{- define "bayplan.reach" -}}
  {{- if not (hasKey .root "reach") }}{{ $_ := set .root "reach" (include "bayplan.deriveReach" .) }}{{ end -}}
  {{- .root.reach -}}
{{- end -}}

{{- define "bayplan.deriveReach" -}}
  {{- $default := (.root.Files.Get "policy.schema.json" | fromJson).definitions.Eviction.properties.protectedNamespaces.default -}}
  {{- $named := dig "eviction" "protectedNamespaces" $default .policy | toStrings -}}
  {{- $reach := dict
    "observing" (ne (dig "eviction" "mode" "" .policy | toString) "enforce")
    "namespaces" (dig "scope" "namespaces" "include" list .policy)
    "protected" (concat $named (list .root.Release.Namespace (include "bayplan.prometheusNamespace" .policy)) | compact | uniq | sortAlpha)
    "absent" list
    "listed" (kindIs "slice" .policy.enforce) -}}
  {{- if $reach.listed -}}
    {{- $drains := and (.policy.drains).enabled .policy.drains.enforce | default list -}}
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

{{/* Makes .object, enrolment's admission policy, go by the list in place of the label. */}}
{{- define "bayplan.enrolListed" -}}
  {{- $reach := include "bayplan.reach" . | fromJson -}}
  {{- if $reach.listed -}}
    {{- $spared := dict "key" "kubernetes.io/metadata.name" "operator" "NotIn" "values" $reach.protected -}}
    {{- $terms := prepend (include "bayplan.selectListed" $reach.enforced | fromJsonArray) $spared -}}
    {{- $_ := set .object.spec.matchConstraints "namespaceSelector" (dict "matchExpressions" $terms) -}}
  {{- end -}}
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
  {{- else if and $reach.listed (not $was.observing) (include "bayplan.mayHaveMoves" .root) -}}
    {{- $left = list "*" -}}
  {{- end -}}
  {{- /* Bayplan can write records and holds, so they may keep a namespace here, but add none. */ -}}
  {{- $earlier := ternary (list "*") (fromJsonArray $was.left) (and $reach.listed (eq (toString $was.windingDown) "true")) -}}
  {{- range list "EvictionRecord" "EvictionHold" -}}
    {{- if not (and $earlier ($.root.Capabilities.APIVersions.Has (print "bayplan.dev/v1alpha1/" .))) }}{{ continue }}{{ end -}}
    {{- range (lookup "bayplan.dev/v1alpha1" . $.root.Release.Namespace "").items -}}
      {{- $name := .spec.pod.namespace -}}
      {{- $kept := or (has $name $earlier) (and (has "*" $earlier) (not (has $name $reach.protected))) -}}
      {{- if and $kept (eq (toString .spec.mode) "enforce") (not (has $name $left)) }}{{ $left = append $left $name }}{{ end -}}
    {{- end -}}
  {{- end -}}
  {{- /* Without the list, windingDown stands for "*". */ -}}
  {{- range ternary (ternary list $reach.enforced $reach.observing) (list "*") $reach.listed -}}
    {{- $left = without $left . -}}
  {{- end -}}
  {{- if not $reach.observing -}}
    {{- range $reach.drained }}{{ if has . (fromJsonArray $was.drained) }}{{ $left = without $left . }}{{ end }}{{ end -}}
  {{- end -}}
  {{- uniq $left | sortAlpha | toJson -}}
{{- end -}}

{{/* "true" if the cluster shows that a move may be left from enforcing, so never for a renderer without a cluster. */}}
{{- define "bayplan.mayHaveMoves" -}}
  {{- $installed := lookup "v1" "ConfigMap" .Release.Namespace "bayplan-policy" | dig "data" "policy.yaml" "" -}}
  {{- $mode := "" -}}
  {{- range regexSplit "(?m)^---([ \t].*)?\r?$" $installed -1 -}}
    {{- $eviction := (fromYaml .).eviction -}}
    {{- if (fromYaml .).enforce }}{{ $mode = "enforce" }}{{ end -}}
    {{- if kindIs "map" $eviction }}{{ $mode = dig "mode" $mode $eviction | toString }}{{ end -}}
  {{- end -}}
  {{- $fence := lookup "admissionregistration.k8s.io/v1" "ValidatingAdmissionPolicy" "" "bayplan-reach" | dig "spec" "variables" list -}}
  {{- $observed := has (dict "name" "observing" "expression" "true") $fence -}}
  {{- $may := and (not $observed) (eq $mode "enforce") -}}
  {{- /* An observer can write records, so they may keep the fence open, but not open it. */ -}}
  {{- $shut := and $observed (has (dict "name" "windingDown" "expression" "false") $fence) -}}
  {{- if and (not $may) (not $shut) (.Capabilities.APIVersions.Has "bayplan.dev/v1alpha1/EvictionRecord") -}}
    {{- range (lookup "bayplan.dev/v1alpha1" "EvictionRecord" .Release.Namespace "").items -}}
      {{- $may = or $may (eq (dig "spec" "mode" "" .) "enforce") -}}
    {{- end -}}
  {{- end -}}
  {{- if $may }}true{{ end -}}
{{- end -}}

{{/* Fills in .object, the fence bayplan-reach, in place. The copy for a hook's .account admits nothing but undoing. */}}
{{- define "bayplan.reachFence" -}}
  {{- $reach := include "bayplan.reach" . | fromJson -}}
  {{- $_ := set $reach "left" (include "bayplan.leftNamespaces" . | fromJsonArray) -}}
  {{- if .account -}}
    {{- $left := concat $reach.left ($reach.drained | default list) | uniq -}}
    {{- $reach = dict "observing" true "windingDown" true "protected" $reach.protected "left" $left -}}
  {{- else if not $reach.listed -}}
    {{- $_ := set $reach "windingDown" (and $reach.observing (not (empty (include "bayplan.mayHaveMoves" .root)))) -}}
  {{- else if has "*" (concat $reach.enforced $reach.drained) -}}
    {{- $excluded := dig "scope" "namespaces" "exclude" list .policy | toStrings -}}
    {{- $_ := set $reach "protected" (concat $reach.protected $excluded | uniq | sortAlpha) -}}
  {{- end -}}
  {{- range .object.spec.variables -}}
    {{- if hasKey $reach .name }}{{ $_ := set . "expression" (get $reach .name | toJson) }}{{ end -}}
  {{- end -}}
  {{- with .account -}}
    {{- $user := printf "request.userInfo.username == 'system:serviceaccount:%s:%s'" $.root.Release.Namespace . -}}
    {{- $_ := set $.object.spec "matchConditions" (list (dict "name" "by-the-hook" "expression" $user)) -}}
    {{- $_ := set (last $.object.spec.validations) "message" "a hook may only undo Bayplan's changes" -}}
  {{- end -}}
{{- end -}}

{{/* Prints that copy and its binding, with .annotations. */}}
{{- define "bayplan.hookReach" -}}
  {{- range .root.Files.Get "files/common/reach-fence.yaml" | replace "bayplan-reach" (print .account "-reach") | splitList "\n---\n" -}}
    {{- $object := merge (fromYaml .) (dict "metadata" (dict "annotations" $.annotations)) -}}
    {{- $_ := unset $object.spec "matchResources" -}}
    {{- if $object.spec.variables -}}
      {{- include "bayplan.reachFence" (dict "root" $.root "policy" $.policy "account" $.account "object" $object) -}}
    {{- end -}}
    {{- include "bayplan.print" (dict "root" $.root "object" $object) -}}
  {{- end -}}
{{- end -}}
