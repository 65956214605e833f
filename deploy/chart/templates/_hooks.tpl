{{/* "true" unless the hooks that clean up are left out. */}}
{{- define "bayplan.cleansUp" -}}
  {{- if ne (toString (.Values.hooks).cleanUp) "false" }}true{{ end -}}
{{- end -}}

{{/* The Job in which the services' own loader judges the policy, as JSON. It fits where the descheduler's next pod does. */}}
{{- define "bayplan.checkJob" -}}
  {{- /* Pull secrets and OpenShift's SCCs may hang on the descheduler's account, and admission may forbid `default`. */ -}}
  {{- $account := lookup "v1" "ServiceAccount" .Release.Namespace "bayplan-descheduler" | dig "metadata" "name" "default" -}}
  {{- $hook := dict "root" . "name" "bayplan-check-policy" "account" $account "args" (list "policy" "check" "/etc/bayplan/policy.yaml") -}}
  {{- $job := include "bayplan.hookJob" $hook | fromYaml -}}
  {{- $template := $job.spec.template -}}
  {{- /* It ends before Helm's five minutes do. A failed one keeps its log for an hour. */ -}}
  {{- include "bayplan.merge" (dict "into" $job.spec "patch" (dict "backoffLimit" 0 "activeDeadlineSeconds" 180 "ttlSecondsAfterFinished" 3600)) -}}
  {{- $disrupted := dict "action" "Ignore" "onPodConditions" (list (dict "type" "DisruptionTarget" "status" "True")) -}}
  {{- $_ := set $job.spec "podFailurePolicy" (dict "rules" (list $disrupted)) -}}

  {{- /* An injected sidecar would keep the Job from ending. */ -}}
  {{- $labels := dict "app.kubernetes.io/component" "check-policy" "sidecar.istio.io/inject" "false" "kuma.io/sidecar-injection" "disabled" -}}
  {{- $annotations := dict "linkerd.io/inject" "disabled" "consul.hashicorp.com/connect-inject" "false" "vault.hashicorp.com/agent-inject" "false" -}}
  {{- include "bayplan.merge" (dict "into" $template.metadata "patch" (dict "labels" $labels "annotations" $annotations)) -}}

  {{- /* Its priority class may need a quota that is not installed yet. */ -}}
  {{- $pod := dict "automountServiceAccountToken" false "priorityClassName" nil -}}
  {{- if $template.spec.affinity }}{{ $_ := set $pod "affinity" (dict "podAffinity" nil "podAntiAffinity" nil) }}{{ end -}}
  {{- $_ := set $pod "volumes" (list (dict "name" "policy" "configMap" (dict "name" $hook.name))) -}}
  {{- include "bayplan.merge" (dict "into" $template.spec "patch" $pod) -}}

  {{- $container := first $template.spec.containers -}}
  {{- $_ := set $container "name" "check" -}}
  {{- $_ := set $container "terminationMessagePolicy" "FallbackToLogsOnError" -}}
  {{- $_ := set $container "volumeMounts" (list (dict "name" "policy" "mountPath" "/etc/bayplan" "readOnly" true)) -}}
  {{- $_ := set $container "env" (list (dict "name" "BAYPLAN_AS_SERVICES" "value" "true")) -}}
  {{- toJson $job -}}
{{- end -}}

{{/*
How the policy is checked, as JSON: `events` of the hook if it runs, `whyNot` if it is needed but left out, and `passed`,
which marks the installed policy as checked. It is decided once, since it may list the nodes.
*/}}
{{- define "bayplan.policyCheck" -}}
  {{- if not (hasKey . "policyCheck") }}{{ $_ := set . "policyCheck" (include "bayplan.decidePolicyCheck" .) }}{{ end -}}
  {{- .policyCheck -}}
{{- end -}}

{{- define "bayplan.decidePolicyCheck" -}}
  {{- $wanted := toString (.Values.hooks).checkPolicy -}}
  {{- $forced := eq $wanted "true" -}}
  {{- $check := dict "events" "pre-install,pre-upgrade" -}}
  {{- /* Pausing makes no policy invalid, and must work when no pod can start. */ -}}
  {{- $judged := omit (.Values.policy | default dict) "eviction" -}}
  {{- with omit ((.Values.policy).eviction | default dict) "paused" }}{{ $_ := set $judged "eviction" . }}{{ end -}}
  {{- with .Values.assessed }}{{ $_ := set $judged "assessed" . }}{{ end -}}
  {{- with include "bayplan.valuePatches" . | fromJsonArray | last }}{{ $_ := set $judged "lists" . }}{{ end -}}
  {{- if eq $wanted "false" -}}
    {{- $check = dict "whyNot" "hooks.checkPolicy is false" -}}
  {{- else if lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "cluster-admin" -}}
    {{- $pod := (include "bayplan.checkJob" . | fromJson).spec.template.spec -}}
    {{- $policy := list (include "bayplan.preset" .) .Values.policyText (include "bayplan.layoutPatch" .) $judged -}}
    {{- $mark := list $policy (first $pod.containers).image .Chart.Version | toJson | sha256sum | trunc 16 -}}
    {{- $installed := lookup "v1" "ConfigMap" .Release.Namespace "bayplan-policy" | dig "metadata" "annotations" "bayplan.dev/checked" "" -}}
    {{- $context := dict "namespace" .Release.Namespace "pod" $pod -}}
    {{- $narrows := include "bayplan.onlyNarrows" . -}}
    {{- $obstacle := and (not $forced) (not $narrows) (ne $installed $mark) (or (include "bayplan.lackInNamespace" $context) (include "bayplan.lackOfNode" $pod)) -}}
    {{- if and (eq $installed $mark) (not $forced) -}}
      {{- $check = dict "passed" $mark -}}
    {{- else if $narrows -}}
      {{- $check = ternary (dict "whyNot" "this upgrade only narrows where Bayplan acts") (dict "passed" $mark) (empty $installed) -}}
    {{- else if $obstacle -}}
      {{- $check = dict "whyNot" $obstacle -}}
    {{- else if and .Release.IsInstall (include "bayplan.enrolment" .) (eq $pod.serviceAccountName "default") -}}
      {{- /* Uninstalling the failed release would wait for enrolment's hook, which needs the release's account. */ -}}
      {{- $check = dict "events" "post-install" -}}
    {{- else -}}
      {{- $_ := set $check "passed" $mark -}}
    {{- end -}}
  {{- else if not (or $forced (.Capabilities.APIVersions.Has "apps/v1/Deployment")) -}}
    {{- /* Argo CD names the cluster's kinds, and runs hooks. After `helm template`, nobody would wait for the Job. */ -}}
    {{- $check = dict "whyNot" "Helm has no cluster" -}}
  {{- else if and (not $forced) (eq (toJson (include "bayplan.effectivePolicy" . | fromJson).enforce) "[]") -}}
    {{- /* Argo CD does not show what is installed, so any sync may be the one that empties the list. */ -}}
    {{- $check = dict "whyNot" "enforce is empty" -}}
  {{- end -}}
  {{- toJson $check -}}
{{- end -}}

{{/* Says so if no node takes a pod with this spec. KWOK's nodes only pretend to run pods. */}}
{{- define "bayplan.lackOfNode" -}}
  {{- $fits := false -}}
  {{- range $node := (lookup "v1" "Node" "" "").items -}}
    {{- $fits = not (dig "metadata" "annotations" "kwok.x-k8s.io/node" "" $node) -}}
    {{- range $key, $value := $.nodeSelector -}}
      {{- $fits = and $fits (eq (dig "metadata" "labels" $key "?" $node) (toString $value)) -}}
    {{- end -}}
    {{- /* Cordoned and unready nodes have taints too. */ -}}
    {{- range $taint := ($node.spec).taints -}}
      {{- $tolerated := eq $taint.effect "PreferNoSchedule" -}}
      {{- range $.tolerations -}}
        {{- $applies := and (eq (.key | default $taint.key) $taint.key) (eq (.effect | default $taint.effect) $taint.effect) -}}
        {{- $accepts := or (eq (toString .operator) "Exists") (eq (.value | default "" | toString) ($taint.value | default "")) -}}
        {{- $tolerated = or $tolerated (and $applies $accepts) -}}
      {{- end -}}
      {{- $fits = and $fits $tolerated (not (has $taint.key (list "node.kubernetes.io/not-ready" "node.kubernetes.io/unreachable"))) -}}
    {{- end -}}
    {{- if $fits }}{{ break }}{{ end -}}
  {{- end -}}
  {{- if not $fits }}no node can run the descheduler's image now{{ end -}}
{{- end -}}

{{/* Says what .namespace lacks for a Job with the spec .pod. A parent chart may be about to create the pull secret. */}}
{{- define "bayplan.lackInNamespace" -}}
  {{- $lack := "" -}}
  {{- range .pod.imagePullSecrets -}}
    {{- if not (lookup "v1" "Secret" $.namespace .name) }}{{ $lack = printf "the pull secret %s does not exist yet" .name }}{{ end -}}
  {{- end -}}
  {{- $needs := dict "pods" 1 "count/pods" 1 "count/jobs.batch" 1 "configmaps" 1 "count/configmaps" 1 -}}
  {{- range $kind, $amounts := (first .pod.containers).resources -}}
    {{- range $name, $amount := $amounts -}}
      {{- $_ := set $needs (printf "%s.%s" $kind $name) $amount -}}
      {{- if eq $kind "requests" }}{{ $_ := set $needs $name $amount }}{{ end -}}
    {{- end -}}
  {{- end -}}
  {{- range $quota := (lookup "v1" "ResourceQuota" .namespace "").items -}}
    {{- range $name, $hard := $quota.spec.hard -}}
      {{- with get $needs $name -}}
        {{- $after := addf (include "bayplan.quantity" .) (include "bayplan.quantity" (dig "status" "used" $name 0 $quota)) -}}
        {{- if gt $after (include "bayplan.quantity" $hard | float64) -}}
          {{- $lack = printf "the ResourceQuota %s has no room in %s" $quota.metadata.name $name -}}
        {{- end -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- $lack -}}
{{- end -}}

{{/* A quantity such as 100m or 1Gi as a plain number. */}}
{{- define "bayplan.quantity" -}}
  {{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 -}}
  {{- $unit := regexFind "[A-Za-z]+$" (toString .) -}}
  {{- mulf (toString . | trimSuffix $unit) (get $units $unit | default 1) -}}
{{- end -}}
