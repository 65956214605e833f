- &floats
  name: the tag latest
  policy: &safe {onlySafeMoves: true}
  pod: &latest {floatingTag: latest}
  refused: >-
    default/web-0: an image has the tag "latest", so a new pod may get another version; pin the image, or annotate it
    bayplan.dev/move-for-load: "true"
- {<<: *floats, name: by a surge, surge: true}
- {<<: *floats, name: a pinned image, pod: {}, refused: null}
- {<<: *floats, name: without the setting, policy: {}, refused: null}
- {<<: *floats, name: it opts in, workload: {annotations: {bayplan.dev/move-for-load: "true"}}, refused: null}
- {<<: *floats, name: only its namespace opts in, namespace: {bayplan.dev/move-for-load: "true"}}
