{{- /* The permissions that single settings need. Those that concern pods reach only the namespaces in scope. */ -}}
{{- $policy := include "bayplan.effectivePolicy" . | fromJson -}}
{{- $scope := dict "root" . "namespaces" (include "bayplan.reach" (dict "root" . "policy" $policy) | fromJson).namespaces -}}
{{- $cluster := dict "root" . -}}
{{- $roles := dict -}}{{/* each with its `name` and `rules` */}}
{{- range $_, $file := .Files.Glob "files/components/{devices,extender-nominate,plan-autoscalers,plan-nominate,scalable-owners}/rbac.yaml" -}}
  {{- range toString $file | splitList "\n---\n" -}}
    {{- $role := fromYaml . -}}
    {{- with $role.rules }}{{ $_ := set $roles $role.metadata.name (dict "name" $role.metadata.name "rules" .) }}{{ end -}}
  {{- end -}}
{{- end -}}

{{- if dig "plan" "nominate" false $policy -}}
  {{- include "bayplan.grant" (merge (get $roles "bayplan-plan-nominate") $scope) -}}
{{- end -}}

{{- $moved := include "bayplan.movedNamespaces" (dict "root" . "policy" $policy) | fromJsonArray -}}
{{- if and (include "bayplan.extenderNominates" .) $moved -}}
  {{- $enforced := dict "root" . "account" "bayplan-extender" "namespaces" (ternary list $moved (has "*" $moved)) -}}
  {{- include "bayplan.grant" (merge (get $roles "bayplan-extender-nominate") $enforced) -}}
{{- end -}}

{{- $plans := include "bayplan.makesRoom" $policy -}}
{{- if $plans -}}
  {{- include "bayplan.grant" (merge (get $roles "bayplan-devices") $cluster) -}}
{{- end -}}

{{- with dig "eviction" "scalableOwners" list $policy -}}
  {{- $role := get $roles "bayplan-scalable-owners" -}}
  {{- $rules := list -}}
  {{- range . -}}
    {{- $group := splitList "/" .apiVersion | initial | join "" -}}
    {{- $kind := dict "apiGroups" (list $group) "resources" (list (print .resource "/scale")) -}}
    {{- $rules = append $rules (merge $kind (first $role.rules)) -}}
  {{- end -}}
  {{- include "bayplan.grant" (merge (set $role "rules" $rules) $scope) -}}
{{- end -}}

{{- if and $plans (regexMatch "[1-9]" (toString $policy.plan.waitForAutoscaler)) -}}
  {{- include "bayplan.grant" (merge (get $roles "bayplan-plan-autoscalers") $cluster) -}}
  {{- include "bayplan.grant" (merge (get $roles "bayplan-plan-autoscaler-events") $scope) -}}
{{- end -}}
