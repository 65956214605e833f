- name: a pod that succeeded
  pod: {phase: Succeeded}
  refused: "default/web-0 has finished: phase Succeeded"
- name: a pod that failed
  pod: {phase: Failed}
  refused: phase Failed
- name: a running pod
