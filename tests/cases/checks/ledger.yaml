- name: there are too many records
  policy: {maxRecords: 2}
  records: [{pod: a, ago: 90000, state: Refused}, {pod: b, ago: 50}]
  refused: 2 records, eviction.maxRecords allows 2
  scope: cluster
- name: an observed record blocks no real move
  policy: {maxRecords: 2}
  records: [{pod: a, ago: 90000, state: Refused}, {pod: b, ago: 50, state: Observed}]
- name: an observed record blocks an observed move
  policy: {maxRecords: 2}
  observing: true
  records: [{pod: a, ago: 90000, state: Refused}, {pod: b, ago: 50, state: Observed}]
  refused: 2 records, eviction.maxRecords allows 2
  scope: cluster
- name: there is room for one more record
  policy: {maxRecords: 3}
  records: [{pod: a, ago: 90000}, {pod: b, ago: 50}]
- name: this cycle's victims will have records too
  policy: {maxRecords: 2}
  records: [{pod: a, ago: 90000}]
  victims: [web-1]
  refused: 1 records, eviction.maxRecords allows 2
  scope: cluster
