{{- /*
Gives all detached pods back when the release is uninstalled, or upgraded to surge.enabled=false. It runs afterwards,
when the descheduler has lost the right to detach another pod, so it brings its own account, rights and fence.
*/ -}}
{{- $enabled := eq (include "bayplan.surge" .) "true" -}}
{{- if or $enabled (and .Release.IsUpgrade (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "bayplan-surge")) -}}
  {{- $name := "bayplan-give-back" -}}
  {{- $hook := dict "helm.sh/hook" (ternary "post-delete" "post-upgrade" $enabled) -}}
  {{- $_ := set $hook "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}

  {{- range .Files.Get "files/components/surge/fence.yaml" | replace "bayplan-surge" $name | splitList "\n---\n" -}}
    {{- $first := merge (dict "helm.sh/hook-weight" "-1") $hook -}}
    {{- include "bayplan.print" (dict "root" $ "object" (merge (fromYaml .) (dict "metadata" (dict "annotations" $first)))) -}}
  {{- end -}}

  {{- $metadata := dict "name" $name "namespace" .Release.Namespace "annotations" $hook -}}
  {{- include "bayplan.print" (dict "root" $ "object" (dict "apiVersion" "v1" "kind" "ServiceAccount" "metadata" $metadata)) -}}
  {{- $own := dict "root" . "account" $name "annotations" $hook -}}
  {{- /* Cluster-wide, because the scope may have been wider when a pod was detached. */ -}}
  {{- $pods := dict "apiGroups" (list "") "resources" (list "pods") "verbs" (list "get" "list" "patch") -}}
  {{- include "bayplan.grant" (merge (dict "name" $name "rules" (list $pods)) $own) -}}
  {{- $records := dict "apiGroups" (list "bayplan.dev") "resources" (list "evictionrecords") "verbs" (list "list" "patch") -}}
  {{- include "bayplan.grant" (merge (dict "name" $name "rules" (list $records) "namespaces" (list .Release.Namespace)) $own) -}}

  {{- $last := merge (dict "helm.sh/hook-weight" "1") $hook -}}
  {{- include "bayplan.hookJob" (dict "root" . "name" $name "account" $name "args" (list "give-back") "annotations" $last) -}}
{{- end -}}
