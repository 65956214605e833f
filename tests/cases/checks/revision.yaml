- name: the pod would come back as another revision
  pod: {owner: {kind: StatefulSet, name: web}, labels: {app: web, controller-revision-hash: web-1}}
  workload: {kind: StatefulSet, updateRevision: web-2}
  refused: runs revision web-1 but would come back as web-2
- name: the set's revision is not known
  pod: {owner: {kind: StatefulSet, name: web}, labels: {app: web, controller-revision-hash: web-1}}
  workload: {kind: StatefulSet}
  refused: runs revision web-1 but would come back as unknown
- name: the pod's revision is not known
  pod: {owner: {kind: StatefulSet, name: web}}
  workload: {kind: StatefulSet, updateRevision: web-2}
  refused: runs revision unknown but would come back as web-2
- name: both are the same
  pod: {owner: {kind: StatefulSet, name: web}, labels: {app: web, controller-revision-hash: web-2}}
  workload: {kind: StatefulSet, updateRevision: web-2}
- name: a Deployment's revisions are the rollout's business
- name: an unknown workload (another check refuses it)
  unread: true
