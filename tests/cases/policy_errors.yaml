# What an operator reads about a policy. `body` follows the two lines of apiVersion and kind, so that it begins at
# line 3; `policy` is a whole document. `errors` and `warnings` are complete and in order.

- name: a policy of two lines is valid, but measures nothing
  body: ""
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"

# --- the document ---

- name: an empty file
  policy: ""
  errors: ["p.yaml:1: expected one Policy, got an empty file"]

- name: only comments
  policy: "# later\n"
  errors: ["p.yaml:1: expected one Policy, got an empty file"]

- name: a list
  policy: "- 1\n"
  errors: ["p.yaml:1: expected one Policy (a mapping), got a list"]

- name: a word
  policy: "policy\n"
  errors: ["p.yaml:1: expected one Policy (a mapping), got the string 'policy'"]

- name: a syntax error names its line
  policy: "apiVersion: x\nscope: [a\n"
  errors: ["p.yaml:3: invalid YAML: while parsing a flow sequence, expected ',' or ']', but got '<stream end>'"]

- name: a tab as indentation
  policy: "scope:\n\tnamespaces: {}\n"
  errors: ["p.yaml:2: invalid YAML: while scanning for the next token, found character '\\t' that cannot start any token"]

- name: a no-break space after a key
  policy: "eviction:\n  mode:\u00a0observe\n  paused: true\n"
  errors: ["p.yaml:2: invalid YAML: expected a plain space, got U+00A0 (no-break space)"]

- name: a control character
  policy: "kind: Policy\nx: \a\n"
  errors: ["p.yaml:2: invalid YAML: character '\\x07' is not allowed"]

- name: half a surrogate pair
  body: "slos: [{name: a, selector: {}, indicator: \"\\ud800\", atMost: 1}]\n"
  errors: ["p.yaml:3: slos[0].indicator: invalid Unicode: unpaired surrogate"]

- name: two documents
  policy: "kind: Policy\n---\nkind: Policy\n"
  errors: ["p.yaml:3: expected one policy, got a second document; only `kind: PolicyPatch` may follow"]

- name: an alias hides which value counts
  policy: "a: &x {}\nb: *x\n"
  errors: ["p.yaml:2: invalid YAML: aliases are not allowed; write the value out"]

- name: a tag asks for another type
  policy: "a: !!python/name:os.system x\n"
  errors: ["p.yaml:1: invalid YAML: tags are not allowed, got 'tag:yaml.org,2002:python/name:os.system'"]

- name: a key that is no word
  body: "? [a]\n: 1\n"
  errors: ["p.yaml:1: line 3 has a key that is not a string"]

- name: duplicate keys are errors, and the first is checked
  body: |
    steering: {avoidSource: 5}
    steering: {avoidSource: 6m}
  errors:
  - "p.yaml:3: steering.avoidSource: invalid duration 5: expected a number with ms, s, m, h or d, such as 90s or 1h30m"
  - "p.yaml:4: steering: duplicate key (first defined on line 3)"

- name: version and kind must be given
  policy: "steering: {}\n"
  errors:
  - "p.yaml:1: apiVersion: required field is missing"
  - "p.yaml:1: kind: required field is missing"

- name: another version
  policy: "apiVersion: bayplan.dev/v1\nkind: Policies\n"
  errors:
  - "p.yaml:1: apiVersion: expected 'bayplan.dev/v1alpha1', got 'bayplan.dev/v1' (a string)"
  - "p.yaml:2: kind: expected 'Policy', got 'Policies' (a string)"

- name: an unknown key names the nearest known one
  body: |
    buoyancy: {filterBellow: 0.2}
  errors:
  - "p.yaml:3: buoyancy.filterBellow: unknown key; did you mean filterBelow? valid keys: filterBelow, descheduleBelow, descheduleAfter, clearAbove, includeSlack, maxRefusedNodes, maxHold"

- name: keys are written in camelCase only
  body: |
    steering: {avoid_source: 1m}
  errors: ["p.yaml:3: steering.avoid_source: unknown key; did you mean avoidSource? valid keys: by, gates, avoidSource, reserveDestination, requireExtender"]

- name: an unknown key that resembles nothing
  body: |
    zzz: 1
  errors:
  - "p.yaml:3: zzz: unknown key; valid keys: apiVersion, kind, enforce, scope, scheduler, signals, slos, objectives, buoyancy, rules, eviction, steering, plan, drains, preset"

- name: another kind of value than a section, a list, a mapping
  body: |
    steering: 5m
    slos: {}
    scope: {podSelector: {matchLabels: [a]}}
    buoyancy:
  errors:
  - "p.yaml:3: steering: expected a mapping, got '5m' (a string)"
  - "p.yaml:4: slos: expected a list, {add: [...]} or {replace: [...]}, got an empty mapping"
  - "p.yaml:5: scope.podSelector.matchLabels: expected a mapping, got a list with 1 item"
  - "p.yaml:6: buoyancy: expected a mapping, got nothing"

# --- kinds of value ---

- name: numbers, switches, whole numbers
  body: |
    buoyancy: {filterBelow: "0.1", descheduleBelow: true}
    eviction: {paused: yes, consecutive: 0, victimsPerNode: 1.5, minReadyReplicas: -1, maxRecords: many}
  errors:
  - "p.yaml:3: buoyancy.filterBelow: expected a number, got '0.1' (a string)"
  - "p.yaml:3: buoyancy.descheduleBelow: expected a number, got True (a boolean)"
  - "p.yaml:4: eviction.paused: expected true or false, got 'yes' (a string)"
  - "p.yaml:4: eviction.victimsPerNode: expected a whole number, got 1.5 (a number)"
  - "p.yaml:4: eviction.minReadyReplicas: expected at least 0, got -1 (a number)"
  - "p.yaml:4: eviction.consecutive: expected at least 1, got 0 (a number)"
  - "p.yaml:4: eviction.maxRecords: expected a whole number, got 'many' (a string)"

- name: thresholds beyond what headroom can be
  body: |
    buoyancy: {filterBelow: 1.5}
    eviction: {onlyIfNodeBelow: 2}
  errors:
  - "p.yaml:3: buoyancy.filterBelow: expected at most 1, got 1.5 (a number)"
  - "p.yaml:4: eviction.onlyIfNodeBelow: invalid headroom threshold 2: expected a number up to 1, or off"

- name: a threshold that is a word
  body: |
    eviction: {onlyIfNodeBelow: never}
  errors: ["p.yaml:3: eviction.onlyIfNodeBelow: invalid headroom threshold 'never': expected a number up to 1, or off"]

- name: infinity and NaN are no numbers
  body: |
    buoyancy: {filterBelow: .inf, descheduleBelow: .nan}
  errors:
  - "p.yaml:3: buoyancy.filterBelow: expected a number, got '.inf' (a string)"
  - "p.yaml:3: buoyancy.descheduleBelow: expected a number, got '.nan' (a string)"

- name: a number too large for a number
  body: |
    signals: {resources: {cpu: {node: a, age: b, pod: c, podAge: d, full: 1e999}}}
  errors: ["p.yaml:3: signals.resources.cpu.full: expected a finite number, got inf (a number)"]

- name: durations need units and are not negative
  body: |
    buoyancy: {descheduleAfter: 180, maxHold: -5m}
    eviction: {minPodAge: soon, readyFor: true, landingTimeout: 0s}
  errors:
  - "p.yaml:3: buoyancy.descheduleAfter: invalid duration 180: expected a number with ms, s, m, h or d, such as 90s or 1h30m"
  - "p.yaml:3: buoyancy.maxHold: invalid duration '-5m': expected a number with ms, s, m, h or d, such as 90s or 1h30m"
  - "p.yaml:4: eviction.minPodAge: invalid duration 'soon': expected a number with ms, s, m, h or d, such as 90s or 1h30m"
  - "p.yaml:4: eviction.readyFor: invalid duration True: expected a number with ms, s, m, h or d, such as 90s or 1h30m"
  - "p.yaml:4: eviction.landingTimeout: expected more than 0, got '0s' (a string)"

- name: shares
  body: |
    signals: {minCoverage: 120%}
    buoyancy: {maxRefusedNodes: 1}
    eviction: {maxBreachedShare: half, maxUnusableNodes: 35}
  errors:
  - "p.yaml:3: signals.minCoverage: invalid share '120%': expected 0% to 100%, or a number from 0.0 to 1.0"
  - "p.yaml:4: buoyancy.maxRefusedNodes: 1 is ambiguous: write 100% or 1.0 for all, or 1% for one percent"
  - "p.yaml:5: eviction.maxBreachedShare: invalid share 'half': expected 0% to 100%, or a number from 0.0 to 1.0"
  - "p.yaml:5: eviction.maxUnusableNodes: invalid share 35: expected 0% to 100%, or a number from 0.0 to 1.0"

- name: a long value is cut
  body: |
    signals: {source: prometheus-prometheus-prometheus-prometheus-prometheus-prometheus}
  errors:
  - "p.yaml:3: signals.source: expected 'prometheus', 'kubelet', 'metrics-server' or 'none', got 'prometheus-prometheus-prometheus-prometheus-prometheus-prom… (a string)"

# --- scope ---

- name: namespaces are names, in or out
  body: |
    scope:
      namespaces: {include: [shop, kube-system], exclude: [Shop_1, 7, kube-system]}
      schedulerNames: []
  errors:
  - "p.yaml:4: scope.namespaces.exclude[0]: invalid namespace 'Shop_1': expected up to 63 lowercase letters, digits and -, beginning and ending with a letter or digit"
  - "p.yaml:4: scope.namespaces.exclude[1]: expected a string (quote it if it looks like another type), got 7 (a number)"
  - "p.yaml:5: scope.schedulerNames: expected at least 1 item, got a list with 0 items"

- name: a namespace in and out at once, even by the default
  body: |
    scope: {namespaces: {include: [monitoring]}}
  errors:
  - "p.yaml:3: scope.namespaces.include[0]: 'monitoring' is also in exclude (kube-system, bayplan-system, monitoring); remove it from one of the lists"

- name: operators of selectors
  body: |
    scope:
      podSelector:
        matchLabels: {version: 1.10, "bad key": x, app: "-"}
        matchExpressions:
        - {key: role, operator: in, values: [a]}
        - {key: role, operator: NotIn}
        - {key: role, operator: Exists, values: [a]}
        - {operator: Exists}
  errors:
  - "p.yaml:5: scope.podSelector.matchLabels.version: expected a string (quote it if it looks like another type), got 1.1 (a number)"
  - "p.yaml:5: scope.podSelector.matchLabels[\"bad key\"]: invalid label key 'bad key': expected [domain/]name, where name is up to 63 letters, digits, -, _ and ., beginning and ending with a letter or digit"
  - "p.yaml:5: scope.podSelector.matchLabels.app: invalid label value '-': expected an empty string, or up to 63 letters, digits, -, _ and ., beginning and ending with a letter or digit"
  - "p.yaml:7: scope.podSelector.matchExpressions[0].operator: expected 'In', 'NotIn', 'Exists' or 'DoesNotExist', got 'in' (a string)"
  - "p.yaml:8: scope.podSelector.matchExpressions[1].values: expected at least one value for operator NotIn, got 0"
  - "p.yaml:9: scope.podSelector.matchExpressions[2].values: expected no values for operator Exists, got 1"
  - "p.yaml:10: scope.podSelector.matchExpressions[3].key: required field is missing"

- name: a selector that matches no pod
  body: |
    signals: {resources: {cpu: {node: a, age: b, pod: c, podAge: d}}}
    scope:
      podSelector:
        matchLabels: {role: a}
        matchExpressions:
        - {key: role, operator: In, values: [b, c]}
        - {key: tier, operator: Exists}
  warnings:
  - "p.yaml:5: scope.podSelector: role In (a) and role In (b, c) contradict each other: the selector matches no pod"

- name: a label that must be there and must not
  body: |
    signals: {resources: {cpu: {node: a, age: b, pod: c, podAge: d}}}
    scope:
      podSelector:
        matchExpressions:
        - {key: role, operator: Exists}
        - {key: role, operator: DoesNotExist}
  warnings:
  - "p.yaml:5: scope.podSelector: role Exists and role DoesNotExist contradict each other: the selector matches no pod"

# --- signals ---

- name: how Prometheus is reached
  body: |
    signals:
      prometheus:
        url: ftp://prometheus
        timeout: 0s
        bearerTokenFile: token
        basicAuth: {username: ""}
        headers: {"X Tenant": a, X-Scope-OrgID: "a\nb"}
  errors:
  - "p.yaml:5: signals.prometheus.url: invalid URL 'ftp://prometheus': expected http://host:port/path, https://host:port/path or host:port, without user, password, query or fragment"
  - "p.yaml:6: signals.prometheus.timeout: expected more than 0, got '0s' (a string)"
  - "p.yaml:7: signals.prometheus.bearerTokenFile: invalid file 'token': expected an absolute path, such as /etc/bayplan/token"
  - "p.yaml:8: signals.prometheus.basicAuth.username: expected at least 1 character, got '' (a string)"
  - "p.yaml:8: signals.prometheus.basicAuth.passwordFile: required field is missing"
  - "p.yaml:9: signals.prometheus.headers[\"X Tenant\"]: invalid header name 'X Tenant': expected letters, digits and -"
  - "p.yaml:9: signals.prometheus.headers.X-Scope-OrgID: invalid header value 'a\\nb': expected one line of printable ASCII"

- name: two ways to prove who asks, and a secret in a header
  body: |
    signals:
      prometheus:
        bearerTokenFile: /etc/token
        basicAuth: {username: a, passwordFile: /etc/password}
        headers: {Authorization: Bearer abc}
  errors:
  - "p.yaml:6: signals.prometheus.basicAuth: cannot be combined with bearerTokenFile"
  - "p.yaml:7: signals.prometheus.headers.Authorization: secrets do not belong in the policy; use bearerTokenFile or basicAuth"

- name: certificates that are not checked
  body: |
    signals:
      prometheus: {url: "https://prometheus:9090", insecureSkipVerify: true}
      resources: {cpu: {node: a, age: b, pod: c, podAge: d}}
  warnings:
  - "p.yaml:4: signals.prometheus.insecureSkipVerify: certificates are not checked: anyone who can impersonate Prometheus can cause evictions"

- name: certificates for plain http, and a patient timeout
  body: |
    signals:
      prometheus:
        url: prometheus:9090
        caFile: /etc/ca.pem
        timeout: 20s
      resources: {cpu: {node: a, age: b, pod: c, podAge: d}}
  warnings:
  - "p.yaml:6: signals.prometheus.caFile: has no effect: http://prometheus:9090 is plain http"
  - "p.yaml:7: signals.prometheus.timeout: 20s is longer than step (15s): a slow answer delays the next poll"

- name: a selector whose value has no quotes
  body: |
    signals:
      prometheus: {selector: 'region="eu", cluster=prod-eu'}
    slos: []
  errors:
  - "p.yaml:4: signals.prometheus.selector: invalid label matcher at 'cluster=prod-eu': expected comma-separated matchers with quoted values and no braces, such as cluster=\"prod-eu\""

- name: a selector that some queries do not ask for, and a placeholder that nobody knows
  body: |
    signals:
      prometheus:
        selector: cluster="eu", region!~'us-.*'
      resources:
        cpu: {node: "a{$selector}", age: 'b{$selector}', pod: "c{x='1',$selector}", podAge: d}
    slos: [{name: a, selector: {}, indicator: "e{$selctor}", age: "f{$selector}", atMost: 1}]
  warnings:
  - "p.yaml:5: signals.prometheus.selector: $selector is missing from signals.resources.cpu.podAge, slos[0].indicator: without it, a query counts the series of every cluster"
  - "p.yaml:8: slos[0].indicator: unknown placeholder $selctor: expected one of $selector, $rateWindow"

- name: values that would be stale before the next
  body: |
    signals: {step: 2m, staleAfter: 60s}
  errors:
  - "p.yaml:3: signals.staleAfter: expected at least step (2m), got 1m: every value would be stale before the next arrives"

- name: values that one late sample makes stale
  body: |
    signals:
      step: 60s
      staleAfter: 90s
      resources: {cpu: {node: a, age: b, pod: c, podAge: d}}
  warnings:
  - "p.yaml:5: signals.staleAfter: 90s is less than two steps (1m each): one late sample makes a value stale"

- name: labels of series
  body: |
    signals: {nodeLabel: [], podLabel: [pod-name]}
  errors:
  - "p.yaml:3: signals.nodeLabel: expected at least 1 item, got a list with 0 items"
  - "p.yaml:3: signals.podLabel[0]: invalid series label 'pod-name': expected letters, digits, _ and dots"

- name: resources
  body: |
    signals:
      resources:
        cpu: {node: " ", gate: -1}
        io: {node: a, zero: 2, full: 2}
        llc: {pod: b, podPer: allocatable}
        Memory: {node: c}
  errors:
  - "p.yaml:5: signals.resources.cpu.node: invalid query ' ': expected a PromQL expression"
  - "p.yaml:5: signals.resources.cpu.gate: expected at least 0, got -1 (a number)"
  - "p.yaml:6: signals.resources.io.full: expected 'full' and 'zero' to differ, got 2 for both"
  - "p.yaml:7: signals.resources.llc.node: missing: expected a PromQL query with one series per node"
  - "p.yaml:7: signals.resources.llc.podPer: nodes have no allocatable 'llc': use 'one'; 'allocatable' works only for cpu, memory, ephemeral-storage"
  - "p.yaml:8: signals.resources.Memory: invalid name 'Memory': expected up to 63 lowercase letters, digits and -, beginning and ending with a letter or digit"

- name: resources that can only score, and fields without effect
  body: |
    signals:
      resources:
        cpu: {node: a, pod: b, gate: 0.5, workload: c}
        io: {node: a, age: b}
  warnings:
  - "p.yaml:5: signals.resources.cpu: has no age query: it can score nodes, but never refuse one or evict a pod"
  - "p.yaml:5: signals.resources.cpu: has no podAge query: no pod is ever evicted for it"
  - "p.yaml:5: signals.resources.cpu.workload: has no effect: the resource is not additive"
  - "p.yaml:5: signals.resources.cpu.gate: has no effect: there is no pressure query"
  - "p.yaml:6: signals.resources.io: has no pod query: no pod is ever evicted for it"

- name: metrics-server measures no query, no SLO and nothing else than CPU and memory
  body: |
    signals:
      source: metrics-server
      resources:
        cpu: {node: a, podAge: b, podPer: allocatable}
        io: {}
    slos:
    - {name: a, selector: {}, indicator: q, age: b, atMost: 1}
  errors:
  - "p.yaml:6: signals.resources.cpu.node: expected 'usage' with source: metrics-server, which runs no queries"
  - "p.yaml:6: signals.resources.cpu.podAge: expected nothing with source: metrics-server, which runs no queries"
  - "p.yaml:7: signals.resources.io: metrics-server does not measure 'io', only cpu and memory"

- name: a history longer than Prometheus answers
  body: |
    signals: {step: 1s}
    buoyancy: {descheduleAfter: 4h}
  errors:
  - "p.yaml:3: signals.step: 1s is too short: the history of 250m (2 x longest window + longest debounce + 10m) has 15000 steps, expected at most 11000"

# --- objectives ---

- name: exactly one objective, which is positive
  body: |
    slos:
    - name: none
      selector: {}
      indicator: q
    - {name: both, selector: {}, indicator: q, atMost: 1, atLeast: 1}
    - {name: zero, selector: {}, indicator: q, atMost: 0}
    - {name: words, selector: {}, indicator: q, atLeast: fast}
    - {name: switch, selector: {}, indicator: q, atLeast: true}
  errors:
  - "p.yaml:4: slos[0]: expected exactly one of atMost and atLeast, got neither"
  - "p.yaml:7: slos[1]: expected exactly one of atMost and atLeast, got both"
  - "p.yaml:8: slos[2].atMost: expected more than 0, got 0 (a number)"
  - "p.yaml:9: slos[3].atLeast: invalid objective 'fast': expected a number in the indicator's unit, or a duration such as 250ms, which is compared in seconds"
  - "p.yaml:10: slos[4].atLeast: invalid objective True: expected a number in the indicator's unit, or a duration such as 250ms, which is compared in seconds"

- name: names are given once
  body: |
    slos:
    - {name: web, selector: {}, indicator: q, atMost: 1}
    - {name: web, selector: {}, indicator: q, atMost: 2}
    - {name: Web, selector: {}, indicator: q, atMost: 2}
  errors:
  - "p.yaml:5: slos[1].name: duplicate name 'web', already used by slos[0]"
  - "p.yaml:6: slos[2].name: invalid name 'Web': expected up to 63 lowercase letters, digits and -, beginning and ending with a letter or digit"

- name: trouble that ends before it begins
  body: |
    slos:
    - {name: web, selector: {}, indicator: q, atMost: 1, evictBelow: -0.1, clearAbove: -0.2}
    buoyancy: {filterBelow: -0.2, descheduleBelow: -0.1, clearAbove: -0.15}
  errors:
  - "p.yaml:4: slos[0].clearAbove: expected at least evictBelow (-0.1), got -0.2: the breach would clear before it begins"
  - "p.yaml:5: buoyancy.filterBelow: expected at least descheduleBelow (-0.1), got -0.2: a node would take new pods while others are evicted from it"
  - "p.yaml:5: buoyancy.clearAbove: expected at least descheduleBelow (-0.1), got -0.15: a node would count as recovered while still overloaded"

- name: an entry that is no objective at all
  body: |
    slos:
    - 250ms
    - name: web
  errors:
  - "p.yaml:4: slos[0]: expected a mapping, got '250ms' (a string)"
  - "p.yaml:5: slos[1].selector: required field is missing"
  - "p.yaml:5: slos[1].indicator: required field is missing"
  - "p.yaml:5: slos[1]: expected exactly one of atMost and atLeast, got neither"

- name: a hard limit, no age, and namespaces out of scope
  body: |
    signals: {resources: {cpu: {node: a, age: b, pod: c, podAge: d}}}
    scope: {namespaces: {include: [shop]}}
    slos:
    - name: web
      namespaces: [shop, kube-system, billing]
      selector: {}
      indicator: q
      atMost: 250ms
      window: 20s
  warnings:
  - "p.yaml:6: slos[0]: has no age query: no pod is ever evicted for this objective"
  - "p.yaml:7: slos[0].namespaces: 'kube-system' is not in scope: no pod is evicted there"
  - "p.yaml:7: slos[0].namespaces: 'billing' is not in scope: no pod is evicted there"
  - "p.yaml:11: slos[0].window: 20s holds only one sample at step 15s, so the indicator is not averaged"

- name: an objective on nodes whose headroom nobody knows
  body: |
    slos: [{name: web, selector: {}, indicator: q, age: a, atMost: 1}]
    eviction: {maxRecords: 6000}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"
  - "p.yaml:4: eviction.onlyIfNodeBelow: headroom is unknown without signals.resources, so SLOs cannot cause evictions; add a resource, or set this to off"

# --- buoyancy and eviction ---

- name: a node that takes pods while in trouble, a hold that never is, slack of nobody
  body: |
    signals: {resources: {cpu: {node: a, age: b, pod: c, podAge: d}}}
    buoyancy:
      clearAbove: 0.2
      includeSlack: filter
      maxRefusedNodes: 100%
      maxHold: 0s
  warnings:
  - "p.yaml:5: buoyancy.clearAbove: 0.2 is above filterBelow (0.1): a node takes new pods again while others may still be moved off it"
  - "p.yaml:6: buoyancy.includeSlack: 'filter' has no effect without any SLO"
  - "p.yaml:8: buoyancy.maxHold: 0s means that no pod is kept pending, even though maxRefusedNodes is 100%"

- name: limits and cool-down
  body: |
    eviction:
      limits:
      - {scope: cluster, max: 1, window: 10m}
      - {scope: pod, max: -1, window: 0s}
      - {scope: cluster, max: 2, window: 600s}
      coolDown: {initial: 2d, factor: 0.5}
  errors:
  - "p.yaml:6: eviction.limits[1].scope: expected 'workload', 'namespace', 'node' or 'cluster', got 'pod' (a string)"
  - "p.yaml:6: eviction.limits[1].max: expected at least 0, got -1 (a number)"
  - "p.yaml:6: eviction.limits[1].window: expected more than 0, got '0s' (a string)"
  - "p.yaml:7: eviction.limits[2]: duplicate of limits[0] (scope cluster, window 10m): expected one limit per scope and window"
  - "p.yaml:8: eviction.coolDown.factor: expected at least 1, got 0.5 (a number)"
  - "p.yaml:8: eviction.coolDown.max: expected at least initial (2d), got 1d"

- name: guards that are off or stop everything
  body: |
    signals: {resources: {cpu: {node: a, age: b, pod: c, podAge: d}}}
    eviction:
      paused: true
      minReadyReplicas: 0
      limits:
      - {scope: workload, max: 0, window: 10m}
  warnings:
  - "p.yaml:5: eviction.paused: nothing is evicted while this is true"
  - "p.yaml:6: eviction.minReadyReplicas: with 0, a workload's only replica may be evicted"
  - "p.yaml:7: eviction.limits: no limit has scope cluster, so total evictions are unlimited"
  - "p.yaml:8: eviction.limits[0].max: a workload limit of 0 blocks all evictions"

- name: more evictions than records
  body: |
    signals: {resources: {cpu: {node: a, age: b, pod: c, podAge: d}}}
    eviction:
      maxRecords: 100
      limits: [{scope: cluster, max: 10, window: 10m}, {scope: cluster, max: 500, window: 1d}]
  warnings:
  - "p.yaml:5: eviction.maxRecords: the limits allow 500 evictions in the 1d that records are kept, more than 100: evictions may stop when that many records exist"

- name: errors of all sections at once, those between fields too
  body: |
    signals:
      step: 2m
      minCoverage: 120%
    slos:
    - {name: a, selector: {}, indicator: q, atMost: 1, atLeast: 2, window: 5}
    - {name: a, selector: {}, indicator: q, atMost: 1, unknown: 2}
    eviction:
      coolDown: {initial: 2d}
      consecutive: none
  errors:
  - "p.yaml:3: signals.staleAfter: expected at least step (2m), got 1m: every value would be stale before the next arrives"
  - "p.yaml:5: signals.minCoverage: invalid share '120%': expected 0% to 100%, or a number from 0.0 to 1.0"
  - "p.yaml:7: slos[0].window: invalid duration 5: expected a number with ms, s, m, h or d, such as 90s or 1h30m"
  - "p.yaml:7: slos[0]: expected exactly one of atMost and atLeast, got both"
  - "p.yaml:8: slos[1].unknown: unknown key; valid keys: name, selector, namespaces, indicator, age, per, atMost, atLeast, window, evictBelow, clearAbove"
  - "p.yaml:8: slos[1].name: duplicate name 'a', already used by slos[0]"
  - "p.yaml:10: eviction.coolDown.max: expected at least initial (2d), got 1d"
  - "p.yaml:11: eviction.consecutive: expected a whole number, got 'none' (a string)"

# --- plans ---

- name: plans with settings of the wrong kind
  body: |
    plan: {trigger: always, price: -1, maxDisruptions: 501, maxGrace: 60, hold: none, realiseWithin: 0s, interval: 0s,
      order: frozen-first, blocking: 1, maxHeld: -2, eviction: {minReadyReplicas: 1.5}}
  errors:
  - "p.yaml:3: plan.trigger: expected 'off', 'periodic', 'stable-queue' or 'scheduling-failure', got 'always' (a string)"
  - "p.yaml:3: plan.interval: expected more than 0, got '0s' (a string)"
  - "p.yaml:3: plan.price: expected a non-negative integer or 'any', got -1"
  - "p.yaml:3: plan.maxDisruptions: expected at most 500, got 501 (a number)"
  - "p.yaml:3: plan.maxGrace: invalid duration 60: expected a number with ms, s, m, h or d, such as 90s or 1h30m"
  - "p.yaml:3: plan.hold: expected 'reservations' or 'all', got 'none' (a string)"
  - "p.yaml:3: plan.realiseWithin: expected more than 0, got '0s' (a string)"
  - "p.yaml:4: plan.blocking: expected true or false, got 1 (a number)"
  - "p.yaml:4: plan.order: expected 'placement-first' or 'frozen', got 'frozen-first' (a string)"
  - "p.yaml:4: plan.maxHeld: expected at least 0, got -2 (a number)"
  - "p.yaml:4: plan.eviction.minReadyReplicas: expected a whole number, got 1.5 (a number)"

- name: a price that is no number
  body: |
    plan: {price: true}
  errors:
  - "p.yaml:3: plan.price: expected a non-negative integer or 'any', got True"

- name: any price
  body: |
    plan: {price: any}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"

- name: a solver that is a command without one
  body: |
    plan: {solver: command}
  errors:
  - "p.yaml:3: plan.command: expected a program and its arguments, as plan.solver is 'command'"

- name: a command that nobody is to run
  body: |
    plan: {command: [/usr/local/bin/my-solver]}
  errors:
  - "p.yaml:3: plan.solver: expected 'command', as plan.command is set, got bayplan"

- name: a command that is to run
  body: |
    plan: {solver: command, command: [/usr/local/bin/my-solver, --fast]}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"

- name: limits of plans twice, and none for the cluster
  body: |
    plan:
      eviction:
        limits:
        - {scope: node, max: 1, window: 10m}
        - {scope: node, max: 2, window: 600s}
  errors:
  - "p.yaml:7: plan.eviction.limits[1]: duplicate of limits[0] (scope node, window 10m): expected one limit per scope and window"

- name: limits of plans that stop everything
  body: |
    plan:
      eviction:
        limits: [{scope: cluster, max: 0, window: 10m}]
        minReadyReplicas: 0
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"
  - "p.yaml:5: plan.eviction.limits[0].max: a cluster limit of 0 blocks all evictions"
  - "p.yaml:6: plan.eviction.minReadyReplicas: with 0, a workload's only replica may be moved"

- name: plans that may take nobody of a workload
  body: |
    plan: {eviction: {victimsPerWorkload: 0}}
  errors:
  - "p.yaml:3: plan.eviction.victimsPerWorkload: expected a positive integer or 'any', got 0 (to move no pods, set maxDisruptions: 0)"

- name: plans that take more of a workload than their limits allow
  body: |
    plan: {eviction: {victimsPerWorkload: any}}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"
  - "p.yaml:3: plan.eviction.victimsPerWorkload: set to any, but plan.eviction.limits allow 1 per workload in 10m"

- name: plans off, whatever the scope
  body: |
    scope: {namespaces: {include: [shop]}}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"

- name: plans in a cluster whose own scheduler knows nothing of them
  body: |
    plan: {trigger: periodic, violations: true}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"
  - "p.yaml:3: plan.trigger: scope.schedulerNames lists only bayplan-scheduler: any pods of default-scheduler may take reserved capacity, which aborts the plan"

- name: plans for a part of the pods
  body: |
    scope:
      schedulerNames: [default-scheduler]
      namespaces: {include: [shop, books]}
      podSelector: {matchLabels: {app: web}}
    plan: {trigger: stable-queue, violations: true}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"
  - "p.yaml:7: plan.trigger: scope.namespaces.include is set: pods in other namespaces may take reserved capacity, which aborts the plan"
  - "p.yaml:7: plan.trigger: scope.podSelector is not empty: pods that it does not match may take reserved capacity, which aborts the plan"

- name: plans with all pods in scope
  body: |
    scope: {schedulerNames: [default-scheduler]}
    enforce: [shop]
    plan: {mode: enforce, trigger: scheduling-failure, beforePreemption: 5s}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"

- name: blocking while nothing is computed, preemption that waits for nothing
  body: |
    plan: {blocking: true, beforePreemption: 30s}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"
  - "p.yaml:3: plan.blocking: has no effect while trigger is off and relief is false"
  - "p.yaml:3: plan.beforePreemption: 30s has no effect with trigger off: no plan is computed"

- name: preemption that does not wait long enough
  body: |
    scope: {schedulerNames: [default-scheduler]}
    enforce: [shop]
    plan: {mode: enforce, trigger: periodic, beforePreemption: 8s}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"
  - "p.yaml:5: plan.beforePreemption: 8s has no effect: trigger periodic starts a plan only after 8s, so preemption comes first"

- name: preemption that waits for plans that are only shown
  body: |
    scope: {schedulerNames: [default-scheduler]}
    enforce: [shop]
    plan: {mode: observe, trigger: scheduling-failure, beforePreemption: 5s}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"
  - "p.yaml:5: plan.mode: observe overrides the list enforce, so plans are only shown: remove plan.mode to carry them out"
  - "p.yaml:5: plan.beforePreemption: 5s has no effect with mode observe: no plan is carried out"

- name: plans that may do nothing
  body: |
    scope: {schedulerNames: [default-scheduler]}
    plan: {trigger: periodic, maxDisruptions: 0, maxGrace: 29s, waitForSlowPods: 0s}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"
  - "p.yaml:4: plan.maxDisruptions: with 0, plans place only pods that already fit"
  - "p.yaml:4: plan.maxGrace: with 29s, pods with the default grace period of 30s are not moved"

- name: relief that may move nobody
  body: |
    scope: {schedulerNames: [default-scheduler]}
    signals: {resources: {cpu: {node: a, age: b, pod: c, podAge: d}}}
    plan: {relief: true, maxDisruptions: 0}
  warnings:
  - "p.yaml:5: plan.maxDisruptions: with 0, no node is relieved"

- name: plans that may pay nothing
  body: |
    scope: {schedulerNames: [default-scheduler]}
    plan: {trigger: periodic, price: 0}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"
  - "p.yaml:4: plan.price: with 0, no pod is moved to make room for another"

- name: plans larger than their limits
  body: |
    scope: {schedulerNames: [default-scheduler]}
    plan: {trigger: periodic, maxDisruptions: 41}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"
  - "p.yaml:4: plan.maxDisruptions: 41 cannot be reached: plan.eviction.limits allow 40 evictions in 10m"

- name: plans that block for long
  body: |
    scope: {schedulerNames: [default-scheduler]}
    plan: {trigger: periodic, blocking: true, blockFor: 11s}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"
  - "p.yaml:4: plan.blockFor: every plan may keep all pods in scope waiting for 11s"

- name: plans that block too briefly for any solve
  body: |
    plan: {blocking: true, blockFor: 500ms}
  errors:
  - "p.yaml:3: plan.blockFor: expected more than 0.75, got '500ms' (a string)"

- name: holding nobody
  body: |
    plan: {hold: all, maxHeld: 0}
  warnings:
  - "p.yaml:1: signals.resources: empty: nothing is measured, so every node's buoyancy is unknown"
  - "p.yaml:3: plan.maxHeld: with 0, 'hold: all' acts like 'hold: reservations'"

- name: two profiles of one scheduler
  body: |
    scheduler:
      profiles:
      - schedulerName: batch
      - schedulerName: batch
  errors:
  - "p.yaml:6: scheduler.profiles[1].schedulerName: expected one profile for each scheduler, got 'batch' twice"

- name: excluding every node
  body: |
    scope: {excludeNodes: [{}]}
  errors:
  - "p.yaml:3: scope.excludeNodes[0]: expected matchLabels or matchExpressions, got an empty selector, which matches every node"

- name: a list of drains while they are off
  body: |
    preset: recommended-v2
    enforce: [shop]
    drains: {enabled: false, enforce: [shop]}
  warnings:
  - "p.yaml:5: drains.enforce: has no effect while drains.enabled is false"

- name: victims that are no count
  body: |
    plan: {eviction: {victimsPerWorkload: all}}
  errors:
  - "p.yaml:3: plan.eviction.victimsPerWorkload: expected a positive integer, 'any' or 'rolling-update', got 'all'"

- name: a margin of everything
  body: |
    preset: recommended-v2
    plan: {consolidation: {margin: 100%}}
  warnings:
  - "p.yaml:4: plan.consolidation.margin: with 100%, no node is emptied"

- name: an SLO without a source
  body: |
    signals: {source: none}
    slos: [{name: p99, selector: {matchLabels: {app: web}}, indicator: p99, atMost: 1}]
  errors:
  - "p.yaml:4: slos: signals.source: none cannot measure SLOs: remove them, or set signals.source: prometheus"

- name: packing without the extender
  body: |
    preset: recommended-v2
    steering: {by: webhook}
    scope: {schedulerNames: [default-scheduler]}
    plan: {consolidation: {pack: true}}
  warnings:
  - "p.yaml:6: plan.consolidation.pack: no pod is packed: only the extender places new pods, but steering.by is webhook"

- name: the memory rule without the working set
  body: |
    signals: {resources: {memory: {node: a, pod: b, podPer: one}}}
    rules: {memory: {}}
  warnings:
  - "p.yaml:3: signals.resources.memory: has no age query: it can score nodes, but never refuse one or evict a pod"
  - "p.yaml:3: signals.resources.memory: has no podAge query: no pod is ever evicted for it"
  - "p.yaml:4: rules.memory: has no effect: signals.resources.memory is not the working set; see the preset recommended-v2"

- name: an objective without a source
  body: |
    preset: recommended-v2
    signals: {source: none}
    objectives: {latency: {shop/web: p99 <= 250ms}}
  warnings:
  - "p.yaml:5: objectives.latency: has no effect: signals.source is none"

- name: a histogram that no objective reads
  body: |
    preset: recommended-v2
    objectives: {namespaces: [], histograms: {grpc: {metric: grpc_seconds}}}
  warnings:
  - "p.yaml:4: objectives.histograms: has no effect without namespaces or latency"

- name: objectives out of scope
  body: |
    preset: recommended-v2
    objectives: {namespaces: [kube-system]}
  warnings:
  - "p.yaml:4: objectives.namespaces: 'kube-system' is not in scope: objectives there are ignored"

- name: rules as a list
  body: |
    rules: [failedPods]
  errors:
  - "p.yaml:3: rules: expected a mapping, got a list with 1 item"

- name: a rule as a switch
  body: |
    rules: {failedPods: true}
  errors:
  - "p.yaml:3: rules.failedPods: expected a mapping, got True (a boolean)"

- name: a built-in rule under another name
  body: |
    rules: {mine: {type: buoyancy}}
  errors:
  - "p.yaml:3: rules.mine: there is only one rule of type buoyancy: name it buoyancy"

- name: a condition that matches all
  body: |
    rules: {podLifetime: {conditions: [{}]}}
  errors:
  - "p.yaml:3: rules.podLifetime.conditions[0].type: expected at least one of type, status, reason and lasting"

- name: a history without a workload query
  body: |
    signals: {resources: {cpu: {node: a, pod: b, history: c}}}
  warnings:
  - "p.yaml:3: signals.resources.cpu: has no age query: it can score nodes, but never refuse one or evict a pod"
  - "p.yaml:3: signals.resources.cpu: has no podAge query: no pod is ever evicted for it"
  - "p.yaml:3: signals.resources.cpu.history: has no effect: it needs an additive resource with a workload query"

- name: what is available, of a share
  body: |
    signals: {resources: {memory: {node: a, available: b}}}
  errors:
  - "p.yaml:3: signals.resources.memory.available: requires `nodePer: allocatable`"

- name: a resource that metrics-server lacks
  body: |
    preset: recommended-v2
    signals: {source: metrics-server, resources: {llc: {node: a}}}
  errors:
  - "p.yaml:4: signals.resources.llc: metrics-server does not measure 'llc', only cpu and memory"
