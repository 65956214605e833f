{{- /* The manifests in files/ that the layout and the policy need, with the values applied. */ -}}
{{- include "bayplan.checkUpgrade" . -}}
{{- $policy := include "bayplan.effectivePolicy" . | fromJson -}}
{{- include "bayplan.checkLists" (dict "root" . "policy" $policy) -}}
{{- include "bayplan.checkComponents" . -}}
{{- include "bayplan.checkSteering" (dict "root" . "policy" $policy) -}}
{{- include "bayplan.checkListed" (dict "root" . "policy" $policy) -}}
{{- include "bayplan.checkParent" . -}}
{{- $folders := list "common" (print "layouts/" .Values.layout) -}}
{{- $omitted := list -}}{{/* kinds */}}
{{- $skipped := list -}}{{/* the beginnings of paths */}}
{{- $kubelets := eq (dig "signals" "source" "" $policy) "kubelet" -}}
{{- if $kubelets }}{{ $folders = append $folders "components/kubelet-stats" }}{{ end -}}
{{- $consolidation := (.Values.consolidation).enabled -}}
{{- if $consolidation }}{{ $folders = append $folders "components/consolidation" }}{{ end -}}
{{- $drains := include "bayplan.drains" . -}}
{{- if $drains }}{{ $folders = append $folders "components/drains" }}{{ end -}}
{{- if and $drains (.Values.drains).certManager -}}
  {{- $folders = append $folders "components/drains-cert-manager" -}}
  {{- if (.Values.drains.issuerRef).name }}{{ $skipped = append $skipped "components/drains-cert-manager/authority" }}{{ end -}}
  {{- $skipped = concat $skipped (list "components/drains/certificates-rbac" "components/drains/certificates-secret") -}}
{{- end -}}
{{- $steers := eq .Values.layout "webhook" -}}
{{- if and $steers (.Values.steering).certManager -}}
  {{- $folders = append $folders "components/steering-cert-manager" -}}
  {{- if (.Values.steering.issuerRef).name }}{{ $skipped = append $skipped "components/steering-cert-manager/authority" }}{{ end -}}
  {{- $skipped = concat $skipped (list "layouts/webhook/certificates-rbac" "layouts/webhook/certificates-secret") -}}
{{- end -}}
{{- if include "bayplan.gates" . }}{{ $folders = append $folders "components/steering-gates" }}{{ end -}}
{{- if dig "plan" "keeper" false $policy }}{{ $folders = append $folders "components/plan-keeper" }}{{ end -}}
{{- if dig "plan" "nominate" false $policy -}}
  {{- $folders = append $folders "components/plan-nominate" -}}
  {{- $skipped = append $skipped "components/plan-nominate/rbac" -}}{{/* see optional-rbac.yaml */}}
{{- end -}}
{{- if include "bayplan.extenderNominates" . -}}
  {{- $folders = append $folders "components/extender-nominate" -}}
  {{- $skipped = append $skipped "components/extender-nominate/rbac" -}}{{/* see optional-rbac.yaml */}}
{{- end -}}
{{- if not (include "bayplan.singleRuns" .) -}}
  {{- $folders = append $folders "components/descheduler-deployment" -}}
  {{- $omitted = append $omitted "CronJob" -}}
{{- end -}}
{{- $page := include "bayplan.page" . -}}
{{- $alone := eq .Values.layout "descheduler" -}}
{{- if and $alone $kubelets }}{{ fail "moves for the kubelets' load need another layout than descheduler: write `layout: webhook` into values.yaml" }}{{ end -}}
{{- if and $alone $consolidation }}{{ fail "consolidation needs another layout than descheduler: write `layout: webhook` into values.yaml" }}{{ end -}}
{{- if and $alone $page }}{{ fail "the page needs another layout than descheduler: write `layout: webhook` into values.yaml" }}{{ end -}}
{{- if $page }}{{ $folders = append $folders "components/page" }}{{ end -}}
{{- if and $steers $page -}}
  {{- $folders = append $folders "components/page-deployment" -}}
{{- else if or $alone $steers -}}
  {{- $skipped = append $skipped "components/drains/page-rbac" -}}
{{- end -}}
{{- if not $steers }}{{ $skipped = append $skipped "components/drains/steering-rbac" }}{{ end -}}
{{- if or $alone $steers }}{{ $skipped = append $skipped "common/extender-" }}{{ end -}}
{{- if include "bayplan.enrolment" . }}{{ $folders = append $folders "components/enrolment" }}{{ end -}}
{{- if include "bayplan.surge" . }}{{ $folders = append $folders "components/surge" }}{{ end -}}
{{- if not .Values.networkPolicy.enabled }}{{ $omitted = append $omitted "NetworkPolicy" }}{{ end -}}

{{- range $folders -}}
  {{- range $path, $_ := $.Files.Glob (printf "files/%s/**" .) -}}
    {{- if and $skipped (regexMatch (printf "^files/(%s)" (join "|" $skipped)) $path) }}{{ continue }}{{ end -}}
    {{- range $.Files.Get $path | replace "bayplan-system" $.Release.Namespace | splitList "\n---\n" -}}
      {{- $object := fromYaml . -}}
      {{- if has $object.kind $omitted }}{{ continue }}{{ end -}}
      {{- /* The extender's budget would block every drain of a single replica. */ -}}
      {{- if and (eq $object.kind "PodDisruptionBudget") $object.spec.minAvailable (lt (int $.Values.extender.replicas) 2) }}{{ continue }}{{ end -}}
      {{- $context := dict "root" $ "object" $object "policy" $policy -}}
      {{- if has "components/plan-keeper" $folders }}{{ include "bayplan.pinKeepers" $context }}{{ end -}}
      {{- $ofWebhook := include "bayplan.webhookValues" $context | fromJson -}}
      {{- if has $object.kind (list "Deployment" "DaemonSet" "CronJob") -}}
        {{- include "bayplan.workload" $context -}}
        {{- if $ofWebhook }}{{ include "bayplan.webhookDeployment" $context }}{{ end -}}
      {{- else if eq $object.kind "Certificate" -}}
        {{- include "bayplan.webhookCertificate" $context -}}
      {{- else if $object.webhooks -}}
        {{- include "bayplan.webhookConfiguration" $context -}}
      {{- else if and (eq $object.kind "ValidatingAdmissionPolicy") (eq $object.metadata.name "bayplan-reach") -}}
        {{- include "bayplan.reachAdmissionPolicy" $context -}}
      {{- else if eq $object.kind "MutatingAdmissionPolicy" -}}
        {{- include "bayplan.enrolListed" $context -}}
      {{- else if eq $object.kind "ClusterRole" -}}
        {{- include "bayplan.clusterRole" $context -}}
      {{- else if and $alone (eq $object.kind "Role") -}}
        {{- include "bayplan.withoutPlans" $object -}}
      {{- else if eq $object.kind "NetworkPolicy" -}}
        {{- include "bayplan.networkPolicy" $context -}}
      {{- else if eq $path "files/components/kubelet-stats/rbac.yaml" -}}
        {{- /* Every node sees this account's tokens, so it gets no cloud identity from serviceAccount.annotations. */ -}}
      {{- else if and (eq $object.kind "ServiceAccount") (not $ofWebhook) ($.Values.serviceAccount).annotations -}}
        {{- $_ := set $object.metadata "annotations" $.Values.serviceAccount.annotations -}}
      {{- else if and (eq $object.kind "Service") (not $ofWebhook) -}}
        {{- $_ := set $object.spec "clusterIP" $.Values.extender.clusterIP -}}
      {{- else if and (eq $object.kind "CustomResourceDefinition") (hasPrefix "files/common/" $path) -}}
        {{- /* Not in crds/, which Helm never upgrades. Kept at uninstall, since the records would go with them. */ -}}
        {{- $_ := merge $object.metadata (dict "annotations" (dict "helm.sh/resource-policy" "keep")) -}}
      {{- end -}}
      {{- if regexMatch "^files/(common/descheduler-rbac|components/surge/(rbac|admission-policy))" $path -}}
        {{- /* Argo CD deletes a lower wave later, so the descheduler can re-attach its pods as it shuts down. */ -}}
        {{- $_ := set $object.metadata "annotations" (merge (dict) ($object.metadata.annotations | default dict) (dict "argocd.argoproj.io/sync-wave" "-1")) -}}
      {{- end -}}
      {{- include "bayplan.print" (dict "root" $ "object" $object) -}}
      {{- if and (eq $path "files/layouts/base/scheduler.yaml") (eq $object.kind "Deployment") (not $.Values.scheduler.tag) -}}
        {{- print "# kube-scheduler must match the cluster's version: pass --kube-version to `helm template`, or set scheduler.tag.\n" -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
