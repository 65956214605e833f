{{/*
Reads lists of namespaces as the user wrote them. Helm parses YAML 1.1 before a template runs, so `007` arrives as the
number 7, `0x10` as 16 and `no` as false. Rights follow these lists, so a name that may have been changed is refused.
*/}}

{{/* Makes a list of names of .key in .of, in place. .path names the setting in messages. */}}
{{- define "bayplan.cleanList" -}}
  {{- $value := get .of .key -}}
  {{- if kindIs "map" $value -}}
    {{- include "bayplan.refuseBraces" (dict "mapping" $value "path" .path) -}}
    {{- range keys $value -}}
      {{- include "bayplan.cleanList" (dict "of" $value "key" . "path" (print $.path "." .)) -}}
    {{- end -}}
  {{- else -}}
    {{- /* `--set x=shop` gives a string, and `--set x={}` gives [""]. */ -}}
    {{- if typeIs "string" $value }}{{ $value = trim $value | trimAll "[]{}" | splitList "," }}{{ end -}}
    {{- $names := list -}}
    {{- range $name := ternary $value (list $value) (kindIs "slice" $value) -}}
      {{- /* Only `--set` gives an int64, and it leaves 007 and 0x10 as strings. So these digits are the typed ones. */ -}}
      {{- if typeIs "int64" $name }}{{ $name = toString $name }}{{ end -}}
      {{- include "bayplan.requireText" (dict "name" $name "path" $.path) -}}
      {{- $names = append $names (trim $name | trimAll `"'`) -}}
    {{- end -}}
    {{- $_ := set .of .key (compact $names | uniq) -}}
  {{- end -}}
{{- end -}}

{{/*
Fails if .mapping is a list in the spelling of `--set`, such as {shop,search}. Its keys cannot stand for the names:
Helm merges the mappings of several files, so a namespace that was taken off the list would keep its rights.
*/}}
{{- define "bayplan.refuseBraces" -}}
  {{- $changesList := not (empty .mapping) -}}
  {{- range $key, $value := .mapping -}}
    {{- if or (not (has $key (list "add" "replace"))) (kindIs "invalid" $value) }}{{ $changesList = false }}{{ end -}}
  {{- end -}}
  {{- if not $changesList -}}
    {{- $names := list -}}
    {{- range keys .mapping | sortAlpha -}}
      {{- /* Helm has made the key "7" of 007, so that is no name to suggest. */ -}}
      {{- $names = append $names (ternary "NAME" . (regexMatch "^([0-9][0-9.e+]*|true|false)$" .) | quote) -}}
    {{- end -}}
    {{- /* The whole path is shown: a bare `enforce` in place of drains.enforce would let Bayplan move pods. */ -}}
    {{- $keys := splitList "." .path | reverse -}}
    {{- $example := printf "%s: [%s]" (first $keys) (join ", " $names) -}}
    {{- range rest $keys }}{{ $example = printf "%s: {%s}" . $example }}{{ end -}}
    {{- fail (printf "%s: expected a list, got a mapping. Braces make a list only after --set. In %s, write %s" .path (.file | default "a values file") $example) -}}
  {{- end -}}
{{- end -}}

{{/* Fails if a document of `policyText` has braces for a list of namespaces. Merging it would drop the names. */}}
{{- define "bayplan.refuseBracesInText" -}}
  {{- range $path := list "enforce" "drains.enforce" "scope.namespaces.include" "scope.namespaces.exclude" "eviction.protectedNamespaces" -}}
    {{- $value := $ -}}
    {{- range splitList "." $path -}}
      {{- if kindIs "map" $value }}{{ $value = get $value . }}{{ else }}{{ $value = "" }}{{ end -}}
    {{- end -}}
    {{- if kindIs "map" $value -}}
      {{- include "bayplan.refuseBraces" (dict "mapping" $value "path" $path "file" "the file for policyText") -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/* Fails unless .name, an entry of the list at .path, has reached the chart as text. */}}
{{- define "bayplan.requireText" -}}
  {{- if not (typeIs "string" .name) -}}
    {{- fail (printf `%s: Helm reads a name as %s; put it in quotes, as in ["007", "no"]` .path (toJson .name)) -}}
  {{- end -}}
{{- end -}}

{{/* Fails unless the lists of a merged policy from which the chart derives rights are lists of text. */}}
{{- define "bayplan.checkNames" -}}
  {{- range $path := list "enforce" "drains.enforce" "scope.namespaces.include" "scope.namespaces.exclude" "eviction.protectedNamespaces" -}}
    {{- $value := $ -}}
    {{- range splitList "." $path -}}
      {{- if kindIs "map" $value }}{{ $value = get $value . }}{{ end -}}
    {{- end -}}
    {{- if kindIs "slice" $value -}}
      {{- range $value }}{{ include "bayplan.requireText" (dict "name" . "path" (print "policy." $path)) }}{{ end -}}
    {{- else if $value -}}
      {{- fail (printf "policy.%s: expected a list such as [shop] or [], got %s" $path (toJson $value)) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}

{{/*
One document of a policy's text, as JSON. The services read YAML 1.2, in which `no` and `0x10` are names.
So that Helm agrees, such entries of a list carry a suffix while it parses them.
*/}}
{{- define "bayplan.readDocument" -}}
  {{- $suffix := "~bayplan~text" -}}
  {{- $entry := `(?m)([\[,]\s*|^[ \t]*-[ \t]+)(y|yes|n|no|on|off|0x[0-9a-f]+|0o[0-7]+|0b[01]+|[0-9]{19,})([ \t]*[,\]]|[ \t]+#|[ \t\r]*$)` -}}
  {{- $text := . -}}
  {{- /* Neighbours share a comma, so one pass finds only every second entry. */ -}}
  {{- range until 2 }}{{ $text = regexReplaceAll $entry $text (print "${1}${2}" $suffix "${3}") }}{{ end -}}
  {{- fromYaml $text | toJson | replace $suffix "" -}}
{{- end -}}
