- name: a pod of kube-system
  pod: {namespace: kube-system}
  refused: namespace kube-system is in eviction.protectedNamespaces
  scope: namespace
- name: Bayplan's own namespace stays protected when the list is emptied
  pod: {namespace: bayplan-system}
  policy: {protectedNamespaces: []}
  refused: bayplan-system is Bayplan's own namespace
  scope: namespace
- name: a pod of monitoring, wherever Prometheus is
  pod: {namespace: monitoring}
  prometheus: https://prometheus.example.com
  refused: eviction.protectedNamespaces
  scope: namespace
- name: a pod of the namespace that Prometheus' Service is in
  pod: {namespace: observability}
  prometheus: http://prometheus-server.observability.svc.cluster.local:9090
  refused: observability hosts the Service in signals.prometheus.url
  scope: namespace
- name: a pod of a namespace that only looks like it
  pod: {namespace: example}
  prometheus: https://prometheus.example.com
- name: any other namespace
