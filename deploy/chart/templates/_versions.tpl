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

{{/* The lines of the notes on what the cluster's version lacks for .policy. */}}
{{- define "bayplan.versionNotes" -}}
{{- $version := .root.Capabilities.KubeVersion.Version -}}
{{- if include "bayplan.enrolmentLeftOut" .root }}
Enrolment is left out: it needs Kubernetes 1.36, and this is {{ $version }}. The layout webhook needs none.
{{- end }}
{{- if and (eq (dig "signals" "source" "" .policy) "kubelet") (semverCompare "<1.34-0" $version) }}
Kubelets report no pressure before Kubernetes 1.34, so Bayplan goes by use.
{{- end }}
{{- end -}}
