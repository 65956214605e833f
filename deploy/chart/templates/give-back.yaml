{{- /*
Gives detached pods back, lifts gates and opens closed nodes when the release is uninstalled, or upgraded to do without the component.
A hook runs afterwards, when the descheduler has lost the right, so it brings its own account, rights and admission policies.
*/ -}}
{{- $rules := .Files.Get "hook-rules.yaml" | fromYaml -}}
{{- $records := dict "rules" (list $rules.ownNamespace.records) -}}
{{- $_ := set $records "namespaces" (list .Release.Namespace) -}}
{{- $nodes := dict "rules" (list $rules.cluster.nodes) -}}
{{- $pods := dict "rules" (list $rules.cluster.ownedPods $rules.cluster.evictions $rules.cluster.replicaSets) -}}
{{- $surge := dict "component" "surge" "name" "bayplan-reattach" "args" (list "give-back") -}}
{{- $_ := set $surge "grants" (list $pods $records) -}}
{{- $_ := set $surge "enabled" (eq (include "bayplan.surge" .) "true") -}}
{{- $consolidation := dict "component" "consolidation" "name" "bayplan-open-nodes" "args" (list "give-back" "--only=nodes") "grants" (list $nodes) -}}
{{- $_ := set $consolidation "enabled" (not (empty (.Values.consolidation).enabled)) -}}
{{- $hooks := list $surge $consolidation -}}
{{- /* Gates come only with surges, whose hook lifts them at uninstalling. */ -}}
{{- if not (include "bayplan.gates" .) -}}
  {{- $gates := dict "component" "steering-gates" "name" "bayplan-lift-gates" "args" (list "give-back" "--only=gates") -}}
  {{- $hooks = append $hooks (merge (dict "enabled" false "grants" (list (dict "rules" (list $rules.cluster.pods)))) $gates) -}}
{{- end -}}

{{- if not (include "bayplan.cleansUp" .) }}{{ $hooks = list }}{{ end -}}
{{- range $hooks -}}
  {{- $role := print "bayplan-" .component -}}
  {{- if not (or .enabled (and $.Release.IsUpgrade (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" $role))) }}{{ continue }}{{ end -}}
  {{- $hook := dict "helm.sh/hook" (ternary "post-delete" "post-upgrade" .enabled) -}}
  {{- $_ := set $hook "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}

  {{- $first := merge (dict "helm.sh/hook-weight" "-1") $hook -}}
  {{- include "bayplan.hookReach" (dict "root" $ "policy" (include "bayplan.effectivePolicy" $ | fromJson) "account" .name "annotations" $first) -}}
  {{- range $.Files.Get (printf "files/components/%s/admission-policy.yaml" .component) | replace $role .name | splitList "\n---\n" -}}
    {{- include "bayplan.print" (dict "root" $ "object" (merge (fromYaml .) (dict "metadata" (dict "annotations" $first)))) -}}
  {{- end -}}

  {{- $metadata := dict "name" .name "namespace" $.Release.Namespace "annotations" $hook -}}
  {{- include "bayplan.print" (dict "root" $ "object" (dict "apiVersion" "v1" "kind" "ServiceAccount" "metadata" $metadata)) -}}
  {{- $own := dict "root" $ "name" .name "account" .name "annotations" $hook -}}
  {{- range .grants -}}
    {{- include "bayplan.grant" (merge . $own) -}}
  {{- end -}}

  {{- $last := merge (dict "helm.sh/hook-weight" "1") $hook -}}
  {{- include "bayplan.hookJob" (dict "root" $ "name" .name "account" .name "args" .args "annotations" $last) -}}
{{- end -}}
