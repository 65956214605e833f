{{- /* What the Kustomize components plan-nominate, extender-nominate, devices and scalable-owners grant, where it is asked for. */ -}}
{{- $policy := include "bayplan.effectivePolicy" . | fromJson -}}
{{- $scope := dict "root" . "namespaces" (include "bayplan.reach" (dict "root" . "policy" $policy) | fromJson).namespaces -}}

{{- if dig "plan" "nominate" false $policy -}}
  {{- $rule := dict "apiGroups" (list "") "resources" (list "pods/status") "verbs" (list "patch") -}}
  {{- include "bayplan.grant" (merge (dict "name" "bayplan-plan-nominate" "rules" (list $rule)) $scope) -}}
{{- end -}}

{{- $moved := include "bayplan.movedNamespaces" (dict "root" . "policy" $policy) | fromJsonArray -}}
{{- if and (include "bayplan.extenderNominates" .) $moved -}}
  {{- $rule := dict "apiGroups" (list "") "resources" (list "pods/status") "verbs" (list "patch") -}}
  {{- $namespaces := ternary list $moved (has "*" $moved) -}}
  {{- include "bayplan.grant" (dict "root" . "name" "bayplan-extender-nominate" "account" "bayplan-extender" "rules" (list $rule) "namespaces" $namespaces) -}}
{{- end -}}

{{- $plans := include "bayplan.makesRoom" $policy -}}
{{- if $plans -}}
  {{- $resources := list "resourceslices" "resourceclaims" "resourceclaimtemplates" "devicetaintrules" -}}
  {{- $rule := dict "apiGroups" (list "resource.k8s.io") "resources" $resources "verbs" (list "list" "watch") -}}
  {{- include "bayplan.grant" (dict "root" . "name" "bayplan-devices" "rules" (list $rule)) -}}
{{- end -}}

{{- with dig "eviction" "scalableOwners" list $policy -}}
  {{- $rules := list -}}
  {{- range . -}}
    {{- $group := splitList "/" .apiVersion | initial | join "" -}}
    {{- $rules = append $rules (dict "apiGroups" (list $group) "resources" (list (print .resource "/scale")) "verbs" (list "get")) -}}
  {{- end -}}
  {{- include "bayplan.grant" (merge (dict "name" "bayplan-scalable-owners" "rules" $rules) $scope) -}}
{{- end -}}

{{- if and $plans (regexMatch "[1-9]" (toString $policy.plan.waitForAutoscaler)) -}}
  {{- $status := dict "apiGroups" (list "") "resources" (list "configmaps") "resourceNames" (list "cluster-autoscaler-status") "verbs" (list "get") -}}
  {{- $claims := dict "apiGroups" (list "karpenter.sh") "resources" (list "nodepools" "nodeclaims") "verbs" (list "list") -}}
  {{- include "bayplan.grant" (dict "root" . "name" "bayplan-plan-autoscalers" "rules" (list $status $claims)) -}}
  {{- $events := dict "apiGroups" (list "") "resources" (list "events") "verbs" (list "list") -}}
  {{- include "bayplan.grant" (merge (dict "name" "bayplan-plan-autoscaler-events" "rules" (list $events)) $scope) -}}
{{- end -}}
