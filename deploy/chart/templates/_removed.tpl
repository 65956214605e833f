{{/*
Takes the removed keys of .table out of .from, in place. Fails with the remedy unless one of a key's harmless cases
applies. removed.json is generated from policies/model/removed.py, which says how to read a case.
*/}}
{{- define "bayplan.dropRemoved" -}}
  {{- range $at, $key := get (.root.Files.Get "removed.json" | fromJson) .table -}}
    {{- if eq (include "bayplan.valueAt" (dict "in" $.from "path" $at)) "null" }}{{ continue }}{{ end -}}
    {{- $harmless := false -}}
    {{- range $case := $key.harmless -}}
      {{- $applies := true -}}
      {{- range $path, $allowed := $case -}}
        {{- $value := include "bayplan.valueAt" (dict "in" $.from "path" $path) -}}
        {{- $among := and (has "written" $allowed) (ne $value "null") -}}
        {{- range without $allowed "written" }}{{ $among = or $among (eq (toJson .) $value) }}{{ end -}}
        {{- $applies = and $applies $among -}}
      {{- end -}}
      {{- $harmless = or $harmless $applies -}}
    {{- end -}}
    {{- if not $harmless }}{{ fail (printf "%s%s was removed: %s" $.prefix $at $key.remedy) }}{{ end -}}
    {{- $section := $.from -}}
    {{- range splitList "." $at | initial }}{{ $section = get $section . }}{{ end -}}
    {{- $_ := unset $section (splitList "." $at | last) -}}
  {{- end -}}
{{- end -}}

{{/* The value at the dotted .path of .in, as JSON. A list is sorted, and a missing key is null. */}}
{{- define "bayplan.valueAt" -}}
  {{- $value := .in -}}
  {{- range splitList "." .path -}}
    {{- $value = index (ternary $value dict (kindIs "map" $value)) . -}}
  {{- end -}}
  {{- if kindIs "slice" $value }}{{ $value = sortAlpha $value }}{{ end -}}
  {{- toJson $value -}}
{{- end -}}

{{/*
Fails if the first upgrade from chart 0.3.0 or earlier would change the release only because the defaults differ.
Helm cannot tell a default from a written value, so a deliberate change takes a second upgrade.
*/}}
{{- define "bayplan.checkUpgrade" -}}
  {{- $map := lookup "v1" "ConfigMap" .Release.Namespace "bayplan-policy" -}}
  {{- if and .Release.IsUpgrade $map (not (dig "metadata" "annotations" "bayplan.dev/layout" "" $map)) -}}
    {{- $was := dict -}}
    {{- range regexSplit "(?m)^---([ \t].*)?\r?$" (dig "data" "policy.yaml" "" $map) -1 -}}
      {{- include "bayplan.merge" (dict "into" $was "patch" (include "bayplan.readDocument" . | fromJson)) -}}
    {{- end -}}
    {{- $installed := $was.preset | default "" -}}
    {{- $preset := include "bayplan.preset" . -}}
    {{- $problems := list -}}

    {{- if and (ne $installed $preset) (not (or .Values.preset .Values.policyText)) -}}
      {{- $removed := get (.Files.Get "removed.json" | fromJson).presets $installed -}}
      {{- $remedy := $removed | default "write `preset` or `policyText`" -}}
      {{- $problems = append $problems (printf "preset: %s is installed, and your values name no policy; %s" ($installed | default "your own policy") $remedy) -}}
    {{- end -}}

    {{- if and (eq .Values.layout "webhook") (lookup "v1" "ServiceAccount" .Release.Namespace "bayplan-scheduler") -}}
      {{- $problems = append $problems "layout: base is installed, and the default is webhook. Write `layout: base`. To change the layout, do that in a second upgrade" -}}
    {{- end -}}

    {{- if and (eq $installed $preset) (not (include "bayplan.singleRuns" .)) (lookup "batch/v1" "CronJob" .Release.Namespace "bayplan-descheduler") -}}
      {{- $problems = append $problems "descheduler.kind: a CronJob is installed, and the default is Deployment. Write `kind: CronJob` under `descheduler`. To change the kind, do that in a second upgrade" -}}
    {{- end -}}

    {{- $acted := or (eq (toString ($was.eviction).mode) "enforce") (lookup "v1" "ServiceAccount" .Release.Namespace "bayplan-extender") -}}
    {{- $lists := (include "bayplan.listsAndRest" (include "bayplan.policy" .) | fromJson).lists -}}
    {{- if and $acted (not (hasKey $was "enforce")) (not (hasKey $lists "enforce")) -}}
      {{- $problems = append $problems "enforce: the installed release places or moves pods without this list. List their namespaces in `enforce`, or write `enforce: []` for a dry run" -}}
    {{- end -}}

    {{- /* The installed policy may ask for a component that its chart withheld. Another preset is a deliberate change. */ -}}
    {{- $components := list
      (dict "name" "surge" "asked" (($was.eviction).surge).enabled "value" "policy.eviction.surge.enabled")
      (dict "name" "drains" "asked" (and ($was.drains).enabled (not (.Values.drains).enabled)) "value" "drains.enabled")
      (dict "name" "enrolment" "asked" (and ($was.scope).enrolment (not (.Values.enrolment).enabled)) "value" "enrolment.enabled") -}}
    {{- range $components -}}
      {{- $role := print "bayplan-" .name -}}
      {{- if and .asked (eq $installed $preset) (include (print "bayplan." .name) $) (not (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" $role)) -}}
        {{- $problems = append $problems (printf "%s: the permissions follow the policy, so this upgrade would add the ClusterRole %s. Set it to false. To grant them, turn it on in a second upgrade" .value $role) -}}
      {{- end -}}
    {{- end -}}

    {{- /* `drains.enforce` gave no right to evict. No value can accept that, as the old values may have it already. */ -}}
    {{- $policy := include "bayplan.effectivePolicy" . | fromJson -}}
    {{- with include "bayplan.onlyDrainedNamespaces" (dict "root" . "policy" $policy) | fromJsonArray -}}
      {{- $problems = append $problems (printf "drains.enforce: to finish a drain's move, this upgrade would add the right to evict pods in %s. Shorten the list. To grant that right, restore it in a second upgrade" (include "bayplan.where" .)) -}}
    {{- end -}}

    {{- /* Under any policy but the shipped preset, these features had fewer permissions. Writing the setting accepts more. */ -}}
    {{- if ne $preset "recommended-v2" -}}
      {{- $written := .Values.policy | default dict -}}
      {{- $features := list
        (dict "role" "bayplan-surge-extended" "on" (dig "eviction" "surge" "enabled" false $policy) "value" "eviction.surge.enabled")
        (dict "role" "bayplan-devices" "on" (and (include "bayplan.makesRoom" $policy) $policy.plan.trigger) "value" "plan.trigger") -}}
      {{- range $features -}}
        {{- $accepted := ne (include "bayplan.valueAt" (dict "in" $written "path" .value)) "null" -}}
        {{- if and .on (not $accepted) (not (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" .role)) -}}
          {{- $problems = append $problems (printf "policy.%s: this upgrade would add the ClusterRole %s, which the setting needs. To accept that, write `policy.%[1]s: %[3]v` into your values" .value .role .on) -}}
        {{- end -}}
      {{- end -}}
    {{- end -}}
    {{- with $problems }}{{ fail (join "\n" .) }}{{ end -}}
  {{- end -}}
{{- end -}}
