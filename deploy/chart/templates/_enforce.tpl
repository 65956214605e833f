{{/* Fails unless `enforce` and `drains.enforce` of a merged policy are lists. */}}
{{- define "bayplan.requireLists" -}}
  {{- range $path, $names := dict "enforce" .enforce "drains.enforce" .drains.enforce -}}
    {{- if not (kindIs "slice" $names) -}}
      {{- fail (printf "%s: expected a list such as [shop] or [], got %s" $path (toJson $names)) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* Fails on lists of .policy that the services would reject. Rights follow the lists, also where no hook checks them. */}}
{{- define "bayplan.checkLists" -}}
  {{- $definitions := (.root.Files.Get "policy.schema.json" | fromJson).definitions -}}
  {{- $drains := .policy.drains -}}
  {{- if and $drains.enforce (include "bayplan.singleRuns" .root) -}}
    {{- fail "drains.enforce needs a descheduler that keeps running: write `kind: Deployment` under `descheduler` in values.yaml" -}}
  {{- end -}}
  {{- $barred := dict
    "is in policy.eviction.protectedNamespaces" (dig "eviction" "protectedNamespaces" $definitions.Eviction.properties.protectedNamespaces.default .policy)
    "is in policy.scope.namespaces.exclude" (dig "scope" "namespaces" "exclude" $definitions.Namespaces.properties.exclude.default .policy)
    "hosts the Service in policy.signals.prometheus.url" (list (include "bayplan.prometheusNamespace" .policy)) -}}
  {{- $included := dig "scope" "namespaces" "include" list .policy -}}
  {{- range $setting, $names := dict "enforce" .policy.enforce "drains.enforce" $drains.enforce -}}
    {{- range $names -}}
      {{- if has . (list $.root.Release.Namespace (and (ne $setting "enforce") "bayplan-system")) -}}
        {{- fail (printf "%s: %s is Bayplan's own namespace, in which it never acts" $setting .) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- range $name := without .policy.enforce "*" -}}
    {{- range $how, $names := $barred -}}
      {{- if has $name $names -}}
        {{- fail (printf "enforce: %s %s, so no pod may move there; to protect only its drains, name it in drains.enforce" $name $how) -}}
      {{- end -}}
    {{- end -}}
    {{- if and $included (not (has $name $included)) -}}
      {{- fail (printf "enforce: %s is not in policy.scope.namespaces.include; add it there in values.yaml" $name) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* A policy's text as JSON: its `lists`, and the `rest` of its documents without eviction.paused. */}}
{{- define "bayplan.listsAndRest" -}}
  {{- $lists := dict }}{{ $rest := list -}}
  {{- range regexSplit "(?m)^---([ \t].*)?\r?$" . -1 -}}
    {{- $document := omit (include "bayplan.readDocument" . | fromJson) "kind" -}}
    {{- range $name, $section := dict "enforce" $document "drains" $document.drains -}}
      {{- if not (and (kindIs "map" $section) (hasKey $section "enforce")) }}{{ continue }}{{ end -}}
      {{- $names := $section.enforce -}}
      {{- if kindIs "map" $names -}}
        {{- $names = ternary (concat (get $lists $name | default list) (toStrings $names.add)) $names.replace (hasKey $names "add") -}}
      {{- end -}}
      {{- $_ := unset $lists $name -}}
      {{- if kindIs "slice" $names }}{{ $_ := set $lists $name (toStrings $names) }}{{ end -}}
    {{- end -}}
    {{- include "bayplan.merge" (dict "into" $document "patch" (dict "enforce" nil "drains" (dict "enforce" nil) "eviction" (dict "paused" nil))) -}}
    {{- range list "drains" "eviction" }}{{ if not (get $document .) }}{{ $_ := unset $document . }}{{ end }}{{ end -}}
    {{- with $document }}{{ $rest = append $rest . }}{{ end -}}
  {{- end -}}
  {{- dict "lists" $lists "rest" $rest | toJson -}}
{{- end -}}

{{/* The same of the installed policy. */}}
{{- define "bayplan.installedLists" -}}
  {{- include "bayplan.listsAndRest" (lookup "v1" "ConfigMap" .Release.Namespace "bayplan-policy" | dig "data" "policy.yaml" "") -}}
{{- end -}}

{{/* "true" if the policy differs from the installed one only by narrower lists. That must work when no pod can start. */}}
{{- define "bayplan.onlyNarrows" -}}
  {{- $old := include "bayplan.installedLists" . | fromJson -}}
  {{- $new := include "bayplan.listsAndRest" (print (include "bayplan.policy" .) "\n") | fromJson -}}
  {{- $narrows := and (deepEqual $old.rest $new.rest) (not (deepEqual $old.lists $new.lists)) -}}
  {{- $acted := $old.lists.enforce | default list -}}
  {{- range $name, $names := $new.lists -}}
    {{- $before := concat $acted (get $old.lists $name | default list) -}}
    {{- range $names }}{{ $narrows = and $narrows (or (has . $before) (has "*" $before)) }}{{ end -}}
  {{- end -}}
  {{- if $narrows }}true{{ end -}}
{{- end -}}
