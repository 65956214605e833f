- &mixed
  name: a sibling runs other digests
  policy: {onlySafeMoves: true}
  pod: {version: one}
  others: [{name: web-1, version: one}, {name: web-2, version: two}]
  refused: "default/web-0: web-2 runs other image digests, so a move may change its version"
- {<<: *mixed, name: no opt-in lifts it, workload: {annotations: {bayplan.dev/move-for-load: "true"}}}
- {<<: *mixed, name: without the setting, policy: {}, refused: null}
- {<<: *mixed, name: all run the same, others: &same [{name: web-1, version: one}], refused: null}
- {<<: *mixed, name: a sibling is still pulling, others: [{name: web-1}], refused: null}
- name: a replacement ran other digests
  policy: {onlySafeMoves: true}
  pod: {version: one}
  others: *same
  records: &undone [{pod: web-1, ago: 600, state: Refused, surge: {phase: Undone, cause: other-version}}]
  refused: the replacement of default/web-1 ran other image digests
- name: it has been restarted since
  policy: {onlySafeMoves: true}
  pod: {version: two, createdAt: 1799999700.0}
  others: []
  records: *undone
