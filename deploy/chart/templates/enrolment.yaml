{{- /* Before anything is uninstalled, stop admission and recreate the enrolled pods that wait for a node. */ -}}
{{- if include "bayplan.enrolment" . -}}
  {{- if ne .Values.layout "base" -}}
    {{- fail "enrolment needs layout=base; in the other layouts the cluster's own scheduler calls the extender" -}}
  {{- end -}}
  {{- $hook := dict "helm.sh/hook" "pre-delete" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
  {{- include "bayplan.hookJob" (dict "root" . "name" "bayplan-enrolment-stop" "args" (list "enrolment" "stop") "annotations" $hook) -}}
{{- end -}}
