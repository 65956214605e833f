{{/*
The values of the webhook that .object belongs to, as JSON; empty for other objects. The defaults are repeated here,
because Helm drops that of a key which is left blank.
*/}}
{{- define "bayplan.webhookValues" -}}
  {{- $values := dict -}}
  {{- with get (dict "bayplan-webhook" "drains" "bayplan-drains" "drains" "bayplan-steering" "steering" "zzz-bayplan-steering" "steering") .object.metadata.name -}}
    {{- $values = dict "section" . "replicas" 2 "port" 10250 -}}
    {{- range $key, $value := get $.root.Values . | default dict }}{{ $_ := set $values $key $value }}{{ end -}}
  {{- end -}}
  {{- toJson $values -}}
{{- end -}}

{{/* Fails if .own, the values of a webhook on the host's network, name a port that is taken there. */}}
{{- define "bayplan.checkHostPort" -}}
  {{- $taken := list 10249 10250 -}}
  {{- $steers := eq .own.section "steering" -}}
  {{- $drains := .root.Values.drains | default dict -}}
  {{- if and $steers (include "bayplan.drains" .root) $drains.hostNetwork -}}
    {{- range list -1 0 1 }}{{ $taken = append $taken (add $drains.port . | int) }}{{ end -}}
  {{- end -}}
  {{- if has (int .own.port) $taken -}}
    {{- fail (printf "%s.port: with hostNetwork, expected the first of two ports that are free on the nodes, such as %d, got %v" .own.section (ternary 10272 10270 $steers) .own.port) -}}
  {{- end -}}
{{- end -}}

{{/* Applies the values that only a webhook has to .object, its Deployment, in place. */}}
{{- define "bayplan.webhookDeployment" -}}
  {{- $own := include "bayplan.webhookValues" . | fromJson -}}
  {{- $pod := .object.spec.template.spec -}}
  {{- $container := first $pod.containers -}}
  {{- $port := int $own.port -}}
  {{- $admin := ternary (add1 $port) 8080 (or (eq $port 8080) (not (empty $own.hostNetwork))) -}}
  {{- $_ := set (first $container.ports) "containerPort" $port -}}
  {{- $_ := set (last $container.ports) "containerPort" $admin -}}
  {{- $args := list -}}
  {{- range $container.args -}}
    {{- $args = append $args (. | replace "--port=10250" (print "--port=" $port) | replace "--admin-port=8080" (print "--admin-port=" $admin)) -}}
  {{- end -}}
  {{- if $own.hostNetwork -}}
    {{- include "bayplan.checkHostPort" (dict "root" .root "own" $own) -}}
    {{- $_ := merge $pod (dict "hostNetwork" true "dnsPolicy" "ClusterFirstWithHostNet") -}}
    {{- /* A third pod may find no node on which the ports are free. */ -}}
    {{- $_ := set .object.spec.strategy.rollingUpdate "maxUnavailable" 1 -}}
  {{- end -}}
  {{- if $own.certManager -}}
    {{- $args = append $args "--tls-dir=/etc/bayplan-tls" -}}
    {{- $_ := set $container "volumeMounts" (append $container.volumeMounts (dict "name" "tls" "mountPath" "/etc/bayplan-tls" "readOnly" true)) -}}
    {{- $_ := set $pod "volumes" (append $pod.volumes (dict "name" "tls" "secret" (dict "secretName" (print .object.metadata.name "-issued")))) -}}
  {{- end -}}
  {{- if and ($own.issuerRef).name (not $own.certManager) -}}
    {{- fail (printf "%[1]s.issuerRef needs `certManager: true` under `%[1]s`" $own.section) -}}
  {{- end -}}
  {{- $_ := set $container "args" $args -}}
  {{- if $own.clientCA }}{{ include "bayplan.webhookClientCA" (dict "root" .root "object" .object "own" $own) }}{{ end -}}
{{- end -}}

{{/* Prints a ConfigMap with .own.clientCA, and makes .object, a webhook's Deployment, verify its callers by it. */}}
{{- define "bayplan.webhookClientCA" -}}
  {{- if or (not (contains "-----BEGIN CERTIFICATE-----" .own.clientCA)) (contains "PRIVATE KEY" .own.clientCA) -}}
    {{- fail (printf "%[1]s.clientCA: expected PEM certificates and no key, indented below `clientCA: |`" .own.section) -}}
  {{- end -}}
  {{- $name := print .object.metadata.name "-client-ca" -}}
  {{- $template := .object.spec.template -}}
  {{- $container := first $template.spec.containers -}}
  {{- $_ := set $container "args" (append $container.args "--tls-client-ca=/etc/bayplan-client-ca/ca.crt") -}}
  {{- $_ := set $container "volumeMounts" (append $container.volumeMounts (dict "name" "client-ca" "mountPath" "/etc/bayplan-client-ca" "readOnly" true)) -}}
  {{- $_ := set $template.spec "volumes" (append $template.spec.volumes (dict "name" "client-ca" "configMap" (dict "name" $name))) -}}
  {{- /* Another CA restarts the pods, which also ends the connections that the last one admitted. */ -}}
  {{- $_ := merge $template.metadata (dict "annotations" (dict "checksum/client-ca" (sha256sum .own.clientCA))) -}}
  {{- $metadata := dict "name" $name "namespace" .root.Release.Namespace -}}
  {{- include "bayplan.print" (dict "root" .root "object" (dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" $metadata "data" (dict "ca.crt" .own.clientCA))) -}}
{{- end -}}

{{/* Has .object, a webhook's Certificate, signed by the issuer of the values, in place. */}}
{{- define "bayplan.webhookCertificate" -}}
  {{- $issuer := (include "bayplan.webhookValues" . | fromJson).issuerRef -}}
  {{- if ($issuer).name -}}
    {{- $_ := set .object.spec "issuerRef" $issuer -}}
    {{- /* A company's issuer may insist on RSA, cert-manager's default, and on a common name, which has 64 bytes at most. */ -}}
    {{- $_ := unset .object.spec.privateKey "algorithm" -}}
    {{- $host := first .object.spec.dnsNames -}}
    {{- if le (len $host) 64 }}{{ $_ := set .object.spec "commonName" $host }}{{ end -}}
  {{- end -}}
{{- end -}}

{{/* Narrows .object, a webhook's configuration, to the namespaces that .policy serves, in place. */}}
{{- define "bayplan.webhookConfiguration" -}}
  {{- $definitions := (.root.Files.Get "policy.schema.json" | fromJson).definitions -}}
  {{- $spared := concat
    (list .root.Release.Namespace (include "bayplan.prometheusNamespace" .policy))
    (dig "scope" "namespaces" "exclude" $definitions.Namespaces.properties.exclude.default .policy)
    (dig "eviction" "protectedNamespaces" $definitions.Eviction.properties.protectedNamespaces.default .policy) -}}
  {{- $own := include "bayplan.webhookValues" . | fromJson -}}
  {{- $entry := first .object.webhooks -}}
  {{- $selector := dict -}}
  {{- if eq $own.section "drains" }}{{ $selector = dig "drains" "namespaceSelector" dict .policy | deepCopy }}{{ end -}}
  {{- $names := concat $spared (values ($selector.matchLabels | default dict)) -}}
  {{- range $selector.matchExpressions }}{{ $names = concat $names (.values | default list) }}{{ end -}}
  {{- range $names -}}
    {{- if not (kindIs "string" .) -}}
      {{- fail (printf "policy: Helm reads a namespace or a value of drains.namespaceSelector as %v; put it in quotes" .) -}}
    {{- end -}}
  {{- end -}}

  {{- $reach := include "bayplan.reach" . | fromJson -}}
  {{- $included := $reach.namespaces -}}
  {{- if eq $own.section "drains" -}}
    {{- range $reach.drained -}}
      {{- $spared = without $spared . -}}
      {{- if $included }}{{ $included = append $included . | uniq }}{{ end -}}
    {{- end -}}
  {{- else -}}
    {{- $selector = dict "matchExpressions" (include "bayplan.selectListed" $reach.enforced | fromJsonArray) -}}
  {{- end -}}
  {{- $terms := list (dict "key" "kubernetes.io/metadata.name" "operator" "NotIn" "values" (compact $spared | uniq | sortAlpha)) -}}
  {{- with $included -}}
    {{- $terms = append $terms (dict "key" "kubernetes.io/metadata.name" "operator" "In" "values" .) -}}
  {{- end -}}
  {{- $_ := set $selector "matchExpressions" (concat $terms ($selector.matchExpressions | default list)) -}}
  {{- $_ := set $entry "namespaceSelector" $selector -}}
  {{- if $own.certManager -}}
    {{- $_ := set .object.metadata.annotations "cert-manager.io/inject-ca-from" (print .root.Release.Namespace "/" $entry.clientConfig.service.name) -}}
  {{- end -}}
{{- end -}}

{{/* The namespace of the Service in a policy's signals.prometheus.url, if it names one. The services protect it too. */}}
{{- define "bayplan.prometheusNamespace" -}}
  {{- if or (eq (dig "signals" "source" "prometheus" .) "prometheus") (include "bayplan.hasObjectives" .) -}}
    {{- $url := .signals.prometheus.url -}}
    {{- $host := (urlParse (ternary $url (print "http://" $url) (contains "://" $url))).hostname | lower -}}
    {{- if regexMatch "^[^.]+[.][^.]+([.]svc([.].*)?)?$" $host }}{{ index (splitList "." $host) 1 }}{{ end -}}
  {{- end -}}
{{- end -}}
