- name: PDBs could not be listed (FC-037)
  unreadable: {poddisruptionbudgets: 403 Forbidden}
  refused: "poddisruptionbudgets could not be read: 403 Forbidden"
  scope: cluster
- name: the records could not be listed
  unreadable: {evictionrecords: timed out}
  refused: evictionrecords could not be read
  scope: cluster
- name: Deployments could not be listed and the pod belongs to one
  unreadable: {deployments: 403 Forbidden}
  refused: deployments could not be read
- name: StatefulSets could not be listed and the pod belongs to one
  pod: {owner: {kind: StatefulSet, name: web}}
  unreadable: {statefulsets: 403 Forbidden}
  refused: statefulsets could not be read
- name: StatefulSets could not be listed, but the pod belongs to a Deployment
  unreadable: {statefulsets: 403 Forbidden}
- name: volumes could not be listed and the pod has a claim
  pod: {claims: [data]}
  unreadable: {persistentvolumes: 403 Forbidden}
  refused: persistentvolumes could not be read
- name: volumes could not be listed, but the pod has no claim
  unreadable: {persistentvolumes: 403 Forbidden}
- name: a bare pod needs no controllers (another check refuses it)
  pod: {owner: null}
  unreadable: {deployments: 403 Forbidden}
- name: CSINodes could not be listed and the pod has a claim
  pod: {claims: [data]}
  unreadable: {csinodes: 403 Forbidden}
  refused: "csinodes could not be read: 403 Forbidden"
- name: CSINodes could not be listed, but the pod has no claim
  unreadable: {csinodes: 403 Forbidden}
- name: VolumeAttachments could not be listed and the pod has a claim
  pod: {claims: [data]}
  unreadable: {volumeattachments: 403 Forbidden}
  refused: "volumeattachments could not be read: 403 Forbidden"
- name: CSIDrivers could not be listed and the pod has a claim
  pod: {claims: [data]}
  unreadable: {csidrivers: 403 Forbidden}
  refused: "csidrivers could not be read: 403 Forbidden"
