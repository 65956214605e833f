{{/*
"true" if enrolment is wanted, but the cluster has no MutatingAdmissionPolicy v1. Without a cluster, Helm knows no
kinds and guesses the version, so there `enrolment.enabled=true` is believed.
*/}}
{{- define "bayplan.enrolmentLeftOut" -}}
  {{- $believed := and (.Values.enrolment).enabled (not (.Capabilities.APIVersions.Has "apps/v1/Deployment")) -}}
  {{- if and (semverCompare "<1.36-0" .Capabilities.KubeVersion.Version) (not $believed) -}}
    {{- include "bayplan.enrolmentWanted" . -}}
  {{- end -}}
{{- end -}}

{{/*
"true" if nodes without PSI are judged by use by default. No released chart installs in the layout webhook or before 1.34,
so no upgrade starts to evict from such nodes. An installed true stays, as kubelets are upgraded after the control plane.
*/}}
{{- define "bayplan.estimatesPressure" -}}
  {{- $text := lookup "v1" "ConfigMap" .Release.Namespace "bayplan-policy" | dig "data" "policy.yaml" "" -}}
  {{- $installed := false -}}
  {{- range regexSplit "(?m)^---([ \t].*)?\r?$" $text -1 -}}
    {{- $signals := (fromYaml .).signals -}}
    {{- if kindIs "map" $signals }}{{ $installed = dig "estimatePressure" $installed $signals }}{{ end -}}
  {{- end -}}
  {{- if or (eq (toString $installed) "true") (eq .Values.layout "webhook") (semverCompare "<1.34-0" .Capabilities.KubeVersion.Version) }}true{{ end -}}
{{- end -}}

{{/* The lines of the notes on what the cluster's version lacks for .policy. */}}
{{- define "bayplan.versionNotes" -}}
{{- $version := .root.Capabilities.KubeVersion.Version -}}
{{- if include "bayplan.enrolmentLeftOut" .root }}
Enrolment is left out: it needs Kubernetes 1.36, and this is {{ $version }}. layout=webhook needs none.
{{- end }}
{{- if and (eq (dig "signals" "source" "" .policy) "kubelet") (semverCompare "<1.34-0" $version) }}
Kubelets report no pressure before Kubernetes 1.34, {{ if .policy.signals.estimatePressure }}so Bayplan goes by use{{ else }}so set signals.estimatePressure to go by use{{ end }}.
{{- end }}
{{- end -}}
