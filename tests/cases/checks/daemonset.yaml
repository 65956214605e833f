- name: a DaemonSet's pod
  pod: {owner: {kind: DaemonSet, name: agent}}
  refused: belongs to a DaemonSet and would come back to n1
- name: a pod of a Deployment
- name: a bare pod
  pod: {owner: null}
