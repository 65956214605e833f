- name: a StatefulSet that has not opted in
  pod: {name: db-0, owner: {kind: StatefulSet, name: db}}
  refused: 'eviction.statefulSetsForLoad is opt-in, and default/db-0 is not annotated bayplan.dev/move-for-load: "true"'
- name: the StatefulSet opts in
  pod: {name: db-0, owner: {kind: StatefulSet, name: db}}
  workload: {name: db, kind: StatefulSet, annotations: {bayplan.dev/move-for-load: "true"}}
- name: the StatefulSet opts in, its primary does not
  pod: {name: db-0, owner: {kind: StatefulSet, name: db}, annotations: {bayplan.dev/move-for-load: "false"}}
  workload: {name: db, kind: StatefulSet, annotations: {bayplan.dev/move-for-load: "true"}}
  refused: is not annotated
- name: a Deployment needs no annotation
- name: nor does a StatefulSet, if the policy moves all
  policy: {statefulSetsForLoad: always}
  pod: {name: db-0, owner: {kind: StatefulSet, name: db}}
