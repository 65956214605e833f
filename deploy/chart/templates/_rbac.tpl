{{/*
Prints a role with .rules and its binding to the descheduler: in each of .namespaces, or else cluster-wide.
A hook gives its own .account and .annotations, and the extender its .account.
*/}}
{{- define "bayplan.grant" -}}
  {{- $group := "rbac.authorization.k8s.io" -}}
  {{- $account := dict "kind" "ServiceAccount" "name" (.account | default "bayplan-descheduler") "namespace" .root.Release.Namespace -}}
  {{- $context := dict "root" .root "policy" (include "bayplan.effectivePolicy" .root | fromJson) -}}
  {{- $deleted := include "bayplan.deletedNamespaces" $context | fromJsonArray -}}
  {{- range .namespaces | default (list "") | uniq -}}
    {{- if has . $deleted }}{{ continue }}{{ end -}}
    {{- $kind := ternary "ClusterRole" "Role" (empty .) -}}
    {{- $head := dict "apiVersion" (print $group "/v1") "metadata" (dict "name" $.name) -}}
    {{- with . }}{{ $_ := set $head.metadata "namespace" . }}{{ end -}}
    {{- with $.annotations }}{{ $_ := set $head.metadata "annotations" . }}{{ end -}}
    {{- $role := dict "apiGroup" $group "kind" $kind "name" $.name -}}
    {{- include "bayplan.print" (dict "root" $.root "object" (merge (dict "kind" $kind "rules" $.rules) $head)) -}}
    {{- include "bayplan.print" (dict "root" $.root "object" (merge (dict "kind" (print $kind "Binding") "roleRef" $role "subjects" (list $account)) $head)) -}}
  {{- end -}}
{{- end -}}

{{/* The namespaces in which .policy moves pods, as JSON. "*" stands for all. */}}
{{- define "bayplan.movedNamespaces" -}}
  {{- $reach := include "bayplan.reach" . | fromJson -}}
  {{- $moved := $reach.enforced -}}
  {{- range $reach.protected }}{{ $moved = without $moved . }}{{ end -}}
  {{- toJson $moved -}}
{{- end -}}

{{/* The namespaces in which it may evict only because `drains.enforce` lists them, as JSON. */}}
{{- define "bayplan.onlyDrainedNamespaces" -}}
  {{- $reach := include "bayplan.reach" . | fromJson -}}
  {{- $moved := include "bayplan.movedNamespaces" . | fromJsonArray -}}
  {{- $spared := concat $reach.protected (dig "scope" "namespaces" "exclude" list .policy | toStrings) -}}
  {{- $names := list -}}
  {{- range $reach.drained -}}
    {{- $isMoved := or (has . $moved) (and (has "*" $moved) (not (has . $spared))) -}}
    {{- if not $isMoved }}{{ $names = append $names . }}{{ end -}}
  {{- end -}}
  {{- toJson $names -}}
{{- end -}}

{{/*
Drops from .object, a ClusterRole, the rules that the policy does not need. Where the policy names namespaces, the
rules that write are printed as Roles there. Reading stays cluster-wide: every pod takes room on its node.
The lists `enforce` and `drains.enforce` narrow only the right to evict. Undoing needs the others after a namespace has left it, so the admission policy narrows those.
*/}}
{{- define "bayplan.clusterRole" -}}
  {{- $reach := include "bayplan.reach" . | fromJson -}}
  {{- $namespaces := $reach.namespaces -}}
  {{- if $namespaces -}}
    {{- $namespaces = concat $namespaces $reach.drained -}}
    {{- /* A protected namespace that was named for drains need not be in scope. */ -}}
    {{- range include "bayplan.leftNamespaces" . | fromJsonArray -}}
      {{- if and (ne . "*") (not (has . $namespaces)) (lookup "v1" "Namespace" "" .) }}{{ $namespaces = append $namespaces . }}{{ end -}}
    {{- end -}}
  {{- end -}}
  {{- $evicted := concat (include "bayplan.movedNamespaces" . | fromJsonArray) $reach.drained | uniq -}}
  {{- $kept := list -}}
  {{- range .object.rules -}}
    {{- $evicts := has "pods/eviction" .resources -}}
    {{- $unused := or
      (and $evicts (not $evicted))
      (and (has "metrics.k8s.io" .apiGroups) (ne (dig "signals" "source" "" $.policy) "metrics-server")) -}}
    {{- if $unused }}{{ continue }}{{ end -}}
    {{- if and $evicts (not (has "*" $evicted)) -}}
      {{- include "bayplan.grant" (dict "root" $.root "name" "bayplan-evictions" "rules" (list .) "namespaces" $evicted) -}}
    {{- else if and $namespaces (has "events" .resources) -}}
      {{- /* Events about nodes go to default, those about plans to Bayplan's own namespace. */ -}}
      {{- $all := concat $namespaces (list "default" $.root.Release.Namespace) -}}
      {{- include "bayplan.grant" (dict "root" $.root "name" "bayplan-events" "rules" (list .) "namespaces" $all) -}}
    {{- else -}}
      {{- $kept = append $kept . -}}
    {{- end -}}
  {{- end -}}
  {{- if and $namespaces (has .object.metadata.name (list "bayplan-enrolment" "bayplan-surge" "bayplan-surge-extended")) -}}
    {{- include "bayplan.grant" (dict "root" .root "name" .object.metadata.name "rules" $kept "namespaces" $namespaces) -}}
    {{- $kept = list -}}
  {{- end -}}
  {{- $_ := set .object "rules" $kept -}}
{{- end -}}

{{/* Changes a Role in place: it may close a plan that another layout left open, but make none. Plans need the extender. */}}
{{- define "bayplan.withoutPlans" -}}
  {{- range .rules -}}
    {{- if not (without .resources "placementplans" "planslots") }}{{ $_ := set . "verbs" (without .verbs "create" "delete") }}{{ end -}}
  {{- end -}}
{{- end -}}
