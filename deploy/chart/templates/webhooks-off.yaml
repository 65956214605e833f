{{- /*
An upgrade that removes a webhook would delete its configuration last. This hook takes its name, so Helm deletes it before
all else. `helm uninstall` begins with these kinds anyway.
*/ -}}
{{- $removed := dict -}}
{{- if and .Release.IsUpgrade (not (include "bayplan.drains" .)) (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "bayplan-drains") -}}
  {{- $_ := set $removed "bayplan-drains" "ValidatingWebhookConfiguration" -}}
{{- end -}}
{{- if and (ne .Values.layout "webhook") (include "bayplan.steeringInstalled" .) -}}
  {{- $_ := set $removed "zzz-bayplan-steering" "MutatingWebhookConfiguration" -}}
{{- end -}}
{{- if not (include "bayplan.cleansUp" .) }}{{ $removed = dict }}{{ end -}}
{{- range $name, $kind := $removed -}}
  {{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
  {{- $object := dict "apiVersion" "admissionregistration.k8s.io/v1" "kind" $kind "metadata" (dict "name" $name "annotations" $hook) -}}
  {{- include "bayplan.print" (dict "root" $ "object" $object) -}}
{{- end -}}
