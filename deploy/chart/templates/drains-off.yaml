{{- /*
An upgrade that turns drains off would delete the webhook's configuration last. This hook takes its name, so Helm deletes
it before all else. `helm uninstall` begins with that kind anyway.
*/ -}}
{{- $object := dict "apiVersion" "admissionregistration.k8s.io/v1" "kind" "ValidatingWebhookConfiguration" -}}
{{- if and .Release.IsUpgrade (not (.Values.drains).enabled) (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "bayplan-drains") -}}
  {{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
  {{- include "bayplan.print" (dict "root" . "object" (set $object "metadata" (dict "name" "bayplan-drains" "annotations" $hook))) -}}
{{- end -}}
