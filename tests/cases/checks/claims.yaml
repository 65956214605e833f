- name: the switch excludes pods with claims (FC-017)
  pod: {claims: [data, logs]}
  policy: {evictPodsWithClaims: false}
  refused: eviction.evictPodsWithClaims is false and the pod uses PVC data, logs
- name: with the switch on, claims are no reason by themselves (FC-017)
  pod: {claims: [data]}
  policy: {evictPodsWithClaims: true}
- name: the switch does not concern pods without claims (FC-017)
  policy: {evictPodsWithClaims: false}
- name: evict lifts it in an imported policy
  pod: {claims: [data], annotations: {descheduler.alpha.kubernetes.io/evict: "true"}}
  policy: {evictPodsWithClaims: false, deschedulerAnnotations: {evictLiftsRails: true}}
- name: evict lifts nothing by default
  pod: {claims: [data], annotations: {descheduler.alpha.kubernetes.io/evict: "true"}}
  policy: {evictPodsWithClaims: false}
  refused: uses PVC data
