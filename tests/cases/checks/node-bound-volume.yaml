- name: a local volume
  pod: {claims: [data]}
  claims: [{name: data, volume: pv-1}]
  volumes: [{name: pv-1, local: true}]
  refused: volume pv-1 of PVC default/data exists on one node only
- name: an unbound claim that waits for its first consumer (FC-017)
  pod: {claims: [data]}
  claims: [{name: data}]
  refused: PVC default/data is unbound
- name: a claim that was not read
  pod: {claims: [data]}
  refused: PVC default/data not found
- name: a volume that was not read
  pod: {claims: [data]}
  claims: [{name: data, volume: pv-1}]
  refused: volume pv-1 of PVC default/data not found
- name: the second of two claims is bound to the node
  pod: {claims: [shared, data]}
  claims: [{name: shared, volume: nfs}, {name: data, volume: pv-1}]
  volumes: [{name: nfs}, {name: pv-1, local: true}]
  refused: volume pv-1 of PVC default/data
- name: a network volume (FC-017)
  pod: {claims: [data]}
  claims: [{name: data, volume: pv-1}]
  volumes: [{name: pv-1}]
- name: a disk of a driver that labels the nodes by a key of its own
  pod: {claims: [data]}
  claims: [{name: data, volume: pv-1}]
  nodes: [{name: n1, labels: {topology.topolvm.io/node: n1}}, {name: n2, labels: {topology.topolvm.io/node: n2}}]
  volumes: [{name: pv-1, nodeTerms: {topology.topolvm.io/node: n1}}]
  refused: volume pv-1 of PVC default/data exists on one node only
- name: a disk that several nodes of a rack reach
  pod: {claims: [data]}
  claims: [{name: data, volume: pv-1}]
  nodes: [{name: n1, labels: {example.com/rack: r1}}, {name: n2, labels: {example.com/rack: r1}}, {name: n3}]
  volumes: [{name: pv-1, nodeTerms: {example.com/rack: r1}}]
- name: a zone of one node, which is for the destination check to say (FC-016)
  pod: {claims: [data]}
  claims: [{name: data, volume: pv-1}]
  nodes: [{name: n1}, {name: n2, labels: {topology.kubernetes.io/zone: b}}]
  volumes: [{name: pv-1, nodeTerms: {topology.kubernetes.io/zone: a}}]
- name: no claims (FC-017)
