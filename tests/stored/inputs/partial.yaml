apiVersion: v1
kind: Node
metadata: {name: n1, uid: uid-n1, creationTimestamp: '2026-12-01T00:00:00Z'}
spec: {}
status:
  allocatable: {cpu: '4', memory: 8Gi, pods: '110'}
