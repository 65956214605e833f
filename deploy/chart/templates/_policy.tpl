{{/* The text of the policy. Without overrides it keeps its comments. */}}
{{- define "bayplan.policy" -}}
  {{- $text := .Values.policyText -}}
  {{- if not $text -}}
    {{- $text = .Files.Get (printf "files/presets/%s.yaml" .Values.preset)
      | required (printf "no preset %q: `bayplan policy preset` lists them" .Values.preset)
      | replace "bayplan-system" .Release.Namespace -}}
    {{- if ne .Values.layout "base" -}}
      {{- $text = regexReplaceAll "schedulerNames: .*" $text "schedulerNames: [default-scheduler]" -}}
      {{- $text = regexReplaceAll "  enrolment: true.*\n" $text "" -}}
    {{- end -}}
  {{- end -}}
  {{- $policy := fromYaml $text -}}
  {{- with $policy.Error -}}
    {{- fail (printf "policyText is not a policy; pass a file with --set-file policyText=FILE (%s)" .) -}}
  {{- end -}}
  {{- if .Values.policy -}}
    {{- $text = mergeOverwrite $policy (deepCopy .Values.policy) | toYaml -}}
    {{- /* Helm reads YAML 1.1, in which the word off means false. */ -}}
    {{- $fields := "includeSlack|onlyIfNodeBelow|destination|netGain|maxSizeLimit|trigger" -}}
    {{- $text = regexReplaceAll (printf "(?m)^( +(?:%s)): false$" $fields) $text "${1}: 'off'" -}}
  {{- end -}}
  {{- $text -}}
{{- end -}}

{{/* "true" if the component surge is installed. Unless it is set, it comes with the preset recommended. */}}
{{- define "bayplan.surge" -}}
  {{- $set := (.Values.surge).enabled -}}
  {{- if ternary $set (eq .Values.preset "recommended") (kindIs "bool" $set) }}true{{ end -}}
{{- end -}}

{{/* The same for the component enrolment, which the preset brings only where it can work. */}}
{{- define "bayplan.enrolment" -}}
  {{- $set := (.Values.enrolment).enabled -}}
  {{- $works := and (eq .Values.layout "base") (semverCompare ">=1.36-0" .Capabilities.KubeVersion.Version) -}}
  {{- if ternary $set (and $works (eq .Values.preset "recommended")) (kindIs "bool" $set) }}true{{ end -}}
{{- end -}}
