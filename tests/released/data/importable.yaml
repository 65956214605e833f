bayplan.consoles:
  console: ''
bayplan.exits:
  Exit: '*, OK=, INTERNAL=, USAGE=, BAD_POLICY=, NO_LEASE=, UNREACHABLE=, BAD_SNAPSHOT=, NO_SIGNALS=, BAD_SIGNALS=, UNHEALTHY=, UNCHECKED=, INTERRUPTED='
  BadPolicy: problems
  policy_that_must_be_valid: ''
  NoLease: message
  Unreachable: message
  BadSnapshot: message
  NotInstalled: message
  exit_on_bad_policy: ''
  ClusterUnreachable: message
  require_listed: unreadable
bayplan.extender:
  AdminAddress: '*, host, port, page=, private_diagnostics='
bayplan.lazy:
  Lazy: module, attribute, help
  LazyGroup: '*args, table, **kwargs'
bayplan.live:
  Whence: '*, kubeconfig, namespace'
  policy_of: path
  cluster: kubeconfig
  live_snapshot: whence, policy, *, installed=
  ClusterAccess: '*, kubeconfig, namespace'
  policy_or_default: path
  cluster_connection: kubeconfig
  check_destination: file
  live_policy: whence, path
  MeasuredCluster: snapshot, troubles, why_unmeasured=
  measure_cluster: api, policy, *, namespace, installed=, query=
bayplan.logs:
  set_up: level, log_format, *, stream=
  TextLines: fmt=, datefmt=, style=, validate=, *, defaults=
  JsonLines: fmt=, datefmt=, style=, validate=, *, defaults=
  LogLevel: '*, DEBUG=, INFO=, WARNING=, ERROR='
  LogFormat: '*, TEXT=, JSON='
  set_up_logging: level, log_format, *, stream=
bayplan.options:
  duration: _ctx, _param, text
  common_options: command
  port_option: flag, *, default, meaning
  ProcessSettings: '*, kubeconfig=, policy=, log_level=, log_format=, namespace=, pod_name=, node_name=, context='
  is_preset: name
  policy_file: name
  default_kubeconfig_path: ''
  in_pod: ''
  kube_context: ''
  kubeconfig_option: command
  live_kubeconfig_option: command
  offline_kubeconfig_option: command
  kubeconfig_unless_files_option: command
  host_option: flag, *, meaning
  diagnostics_access_option: diagnostics
  in_writable_folder: _ctx, _param, file
  refuse_overwriting: file, *, inputs
  check_whole: '*, whole, live'
bayplan.plan_abort:
  asked: api, namespace, *, name, reason
  request_plan_abort: api, namespace, *, name, reason
bayplan.plan_show:
  found: api, namespace, name
  print_found: plans, *, single, output
  find_plans: api, namespace, name
  output_plans: plans, *, single, output
  request_plan_abort: api, namespace, *, name, reason
bayplan.presets:
  names: ''
  text: name
  preset: name
bayplan.reference:
  write: folder
bayplan.settings:
  LogLevel: '*, DEBUG=, INFO=, WARNING=, ERROR='
  LogFormat: '*, TEXT=, JSON='
  ProcessSettings: '*, kubeconfig=, policy=, log_level=, log_format=, namespace=, pod_name=, node_name='
bayplan.solvers:
  changed: policy, changes
  opened: policy
bayplan.stopping:
  stop_on_signals: stop=
descheduler.acting:
  Attempt: '*, victim, record=, answer=, refusal='
  Revalidate: '*args, **kwargs'
  Orders: '*, observing, evictor, retry_for, good_for, draft, waited_for='
  Hands: '*, keeper, leads, stopping, outdated, pause, clock, rng, pauses='
  act: victims, *, orders, hands, revalidate
  draft_of: victim, *, policy_hash
descheduler.answers:
  AnswerKind: '*, ACCEPTED=, BACKGROUND=, OBSERVED=, NOT_CALLED=, NOT_REACHED=, GIVEN_UP=, GONE=, REPLACED=, TERMINATING=, VETOED=, BARRED=, CONFLICT=, BUDGET=, THROTTLED=,
    FORBIDDEN=, SEVERAL_BUDGETS=, UNKNOWN=, OTHER='
  EvictionAnswer: kind, text=, retry_after=
  classify: error
descheduler.cycle:
  Cycle: tools
  ClusterSource: '*args, **kwargs'
  MeasurementSink: '*args, **kwargs'
  CycleDependencies: '*, api, clusters, signals, keeper, reporter, events, metrics, clock, leads, stopping, policy, pause, own_namespace, seed=, rules=, gate=, ask=,
    tell_plans=, rejection=, tell_handover='
  Recheck: tools, scene, again, at
descheduler.decisions:
  Kind: '*, EVICTED=, OBSERVED=, UNKNOWN=, REFUSED='
  Decision: '*, kind, rule, trouble, node, pod=, workload=, destination=, reason=, rail=, message=, answer=, evidence='
  CycleResult: '*, at, mode, policy_hash, leading, duration=, decisions=, landed=, troubles=, status=, moves=, judged=, top_users='
  decisions_of: outcomes, attempts
  DecisionKind: '*, EVICTED=, OBSERVED=, SURGING=, UNKNOWN=, REFUSED='
  EvictionDecision: '*, kind, rule, trouble, node, pod=, workload=, destination=, reason=, rail=, message=, answer=, evidence=, surge='
  notices: result, cluster
  DecisionLogger: ''
  describe_surge: record
descheduler.elector:
  Terms: '*, namespace, holder, name=, duration=, deadline=, retry='
  Elector: api, terms, *, clock, seed=
descheduler.eventing:
  Notice: '*, kind, namespace, name, uid=, reason, message, key=, type='
  about_pod: pod, *, reason, message, key=
  about_workload: ref, uid, *, reason, message, key=
  about_node: name, uid, *, reason, message, key=
  EventWriter: api, *, instance, clock, repeat=, most=
descheduler.evictor:
  Evictor: '*args, **kwargs'
  ApiEvictor: api, *, barred, halted=
  barring: '*, leads, stopping, outdated'
  RecordingEvictor: api
  look: api, pod
  still_runs: api, pod
  pod_path: pod
  AnswerKind: '*, ACCEPTED=, BACKGROUND=, OBSERVED=, DETACHED=, NOT_CALLED=, NOT_REACHED=, GIVEN_UP=, GONE=, REPLACED=, TERMINATING=, VETOED=, BARRED=, CONFLICT=,
    BUDGET=, BUDGET_UNSETTLED=, THROTTLED=, FORBIDDEN=, SEVERAL_BUDGETS=, DENIED=, UNKNOWN=, OTHER='
  EvictionAnswer: kind, text=, retry_after=, timed_out=
  classify: error
  last_check_for: '*, leads, stopping, outdated'
  recheck_pod: api, pod
  recorded_pod_runs: api, record
  check_unchanged: seen, pod
  delete_unbound: api, pod
descheduler.ledger:
  LedgerUnreadable: '*args'
  Ledger: '*, records, now'
  LedgerKeeper: api, *, namespace, writer, clock
  name_for: pod_uid, records, *, observing
  settled: '*, runs, since_call'
  retention: policy
  expired_records: records, policy, *, now
  is_open: record
  deletable_records: records, cluster, policy
  crd_is_missing: kube, namespace
  EmptyLedgerKeeper: api, *, namespace, writer, clock
descheduler.measuring:
  measure: metrics, scene, result, *, situation
  grids: history
descheduler.metrics:
  Metrics: ''
  record_cycle: metrics, scene, result, *, situation
  grids: history
descheduler.observing:
  Scene: '*, cluster, ledger, policy, history, world=, standings=, coverage=, troubles='
  evaluate: cluster, ledger, history, policy, *, inhabitants=
  on_one_clock: cluster, ledger
  CycleState: '*, cluster, ledger, policy, history, world=, standings=, coverage=, troubles=, mixed=, idle=, expected=, controls=, top_users='
  requested_by_workload: pods
  inventory_of: cluster, inhabitants=
  history_scope: cluster, ledger, policy
  propose: scene, rules=, *, context=
  measure_landed: scene
  settling_time: policy
  without_destination: outcome
  without_signals: cluster, ledger, policy
  stranded_pods: outcomes, troubled
descheduler.optimiser.baselines.ground:
  Ground: '*, rooms, reach, homes'
  survey: problem, *, ties
  oversized: problem
  tied: problem
descheduler.optimiser.baselines.phases:
  invalid: problem, options, *, solver
  Purse: unused
  total_of: options
  Phase: '*, status, solver, used'
  run: model, limit, options, stop, *, symmetry
descheduler.optimiser.baselines.pods:
  Metric: terms, constant=
  PodModel: problem, ground
descheduler.optimiser.baselines.released:
  ReleasedSolver: ''
descheduler.optimiser.baselines.repaired:
  RepairedSolver: ''
descheduler.optimiser.baselines.scheduling:
  least_allocated: problem, *, preempting
descheduler.optimiser.bounds:
  hopeless: tables
  least_unplaced: tables, lost
  least_without_eviction: tables, lost
descheduler.optimiser.checking.attractions:
  violations: judged
descheduler.optimiser.checking.budgets:
  violations: judged
descheduler.optimiser.checking.capacity:
  violations: judged
descheduler.optimiser.checking.checker:
  check: problem, assignment, options, *, steps=
descheduler.optimiser.checking.eligibility:
  violations: judged
descheduler.optimiser.checking.evictions:
  violations: judged
descheduler.optimiser.checking.exclusives:
  violations: judged
descheduler.optimiser.checking.fates:
  violations: problem, assignment
descheduler.optimiser.checking.gains:
  violations: judged
descheduler.optimiser.checking.judged:
  Judged: '*, problem, assignment, options, steps, places, comers'
  lay_out: problem, assignment, options, steps
descheduler.optimiser.checking.ordering:
  violations: judged
descheduler.optimiser.checking.separations:
  violations: judged
  by_domain: judged, members, separation
descheduler.optimiser.checking.spreads:
  violations: judged
descheduler.optimiser.checking.violations:
  Rule: '*, FATE=, CAPACITY=, ELIGIBILITY=, EXCLUSIVE=, SEPARATION=, ATTRACTION=, SPREAD=, BUDGET=, EVICTION=, VECTOR=, USAGE=, STEP='
  Violation: '*, rule, where, seen, allowed'
descheduler.optimiser.classes:
  Classes: '*, of, sample, size, run, order, start'
  classify: problem, tables
  binding: problem, tables
descheduler.optimiser.clock:
  Clock: options, stop, *, pods
descheduler.optimiser.columns.choosing:
  Choice: frame, loads, allowance, found
descheduler.optimiser.columns.closing:
  Closer: search, frame
descheduler.optimiser.columns.fillings:
  Effort: each, narrow=
  Fillings: '*, node, value, counts, bound, complete'
  Asked: '*, values, worth, floor'
  fillings: loads, asked, effort, *, over
descheduler.optimiser.columns.generating:
  Bound: '*, cost, prices, worth, tops'
  Generator: loads, allowance
descheduler.optimiser.columns.loads:
  Loads: '*, size, weight, own, most, sizes, room, share, left, scale, kind, allowed, saved'
  load: frame
descheduler.optimiser.columns.master:
  Allowance: '*, tier, pending, unplaced'
  Mix: '*, cost, prices, nodes, missing'
  Master: loads, allowance
descheduler.optimiser.columns.multipliers:
  multipliers: loads, values, start
descheduler.optimiser.columns.opened:
  Opened: '*, forced, item, is_open, first, reduced, rest'
  opened: loads, reduced, gap
descheduler.optimiser.concluding:
  Findings: '*, solver, proven=, path=, timings=, counts=, troubles='
  conclude: problem, assignment, options, findings
  point: problem, assignment, *, at
descheduler.optimiser.documents:
  MalformedError: faults
  Request: '*, version=, problem, options'
  Answer: '*, version=, assignment, proven='
  Rejected: '*, version=, solver, problem, options, assignment, violations'
  encode: document
  decode_request: content
  decode_answer: content, problem
  decode_rejected: content
descheduler.optimiser.engine:
  Status: '*, OPTIMAL=, FEASIBLE=, INFEASIBLE=, UNKNOWN=, MODEL_INVALID='
  Outcome: '*, status, values, bound, effort'
  Effort: '*, limit, workers, seed, deterministic, first='
  Engine: stop
descheduler.optimiser.external:
  ExternalError: kind, message
  CommandSolver: command
descheduler.optimiser.guarding:
  GuardedSolver: solver, *, folder=
  has_failed: solution
descheduler.optimiser.heuristic.components:
  Components: state, rules
descheduler.optimiser.heuristic.draining:
  drain: state, pod, candidates, *, price, over=
descheduler.optimiser.heuristic.ejections:
  Movers: allowed, cost
  movers: state, pod, *, frozen
  eject_one: state, classes, pod, candidates
  eject_two: state, classes, pod, candidates
  eject_chain: state, classes, pod, candidates
descheduler.optimiser.heuristic.ends:
  Ends: state, classes, pods
descheduler.optimiser.heuristic.filling:
  fill: state, classes, options, *, hopeless, after
  preempt: state, options, *, hopeless, over
  waiting: state, hopeless
descheduler.optimiser.heuristic.finding:
  Search: pod, candidates, most
  find: state, ends, search, random
descheduler.optimiser.heuristic.parts:
  Parts: state, rules
descheduler.optimiser.heuristic.returning:
  go_home: state, *, over
descheduler.optimiser.heuristic.reworking:
  rework: state, rules, *, over, better
descheduler.optimiser.heuristic.rules:
  Rules: '*, classes, options, hopeless, random'
  make_room: state, classes, pod, candidates, *, price
  disturbed: state
descheduler.optimiser.heuristic.state:
  State: tables, ties, limit
descheduler.optimiser.heuristic.victims:
  evict_few: state, pod, most
descheduler.optimiser.heuristic.ways:
  Ways: who, before, after, node, cost, touched, asked
  Steps: node, who, after
  weigh: tables, where, pod, steps
  join: first, second
  learned: tables, where, pod, changed
  matching: left, right
descheduler.optimiser.identities:
  identify: tables, classes, where
descheduler.optimiser.ladder:
  Known: least, without_eviction, weight=, beside=
  Ladder: search, model, known
descheduler.optimiser.limits:
  floors: model, held
  price: search, model, gained, now
  settled: search, model, tier
descheduler.optimiser.lns:
  Neighbourhoods: search, *, hopeless
descheduler.optimiser.model.assembling:
  Model: frame, *, evict_for_count, exact=
  total: sums
descheduler.optimiser.model.concerns:
  ByMember: constraints, members
  Concerns: problem
descheduler.optimiser.model.draft:
  Sum: variables=, coefficients=, constant=
  Draft: ''
descheduler.optimiser.model.frame:
  Cast: problem, tables, classes
  Frame: '*, cast, where, pods, sites, kinds, count, kind, site, most, present, free'
  whole: cast, where
  around: cast, where, sites, waiting
  frame: cast, where, *, pods, sites
descheduler.optimiser.model.layout:
  Layout: '*, frame, put, stay, out, evict, spare'
  lay_out: draft, frame
descheduler.optimiser.model.rows.attractions:
  add: draft, layout
descheduler.optimiser.model.rows.budgets:
  add: draft, layout
  disruptions: layout, members
descheduler.optimiser.model.rows.capacity:
  add: draft, layout, *, exact
descheduler.optimiser.model.rows.exclusives:
  add: draft, layout
descheduler.optimiser.model.rows.regions:
  Region: standing=, staying=, coming=, most=, arrived=
  regions: layout, members, domains
  taking: draft, region
  implied: draft, region, condition
  closed: draft, region
descheduler.optimiser.model.rows.separations:
  add: draft, layout
descheduler.optimiser.model.rows.spreads:
  add: draft, layout
descheduler.optimiser.model.rows.usage:
  add: draft, layout, *, unplaced, evicted
descheduler.optimiser.opening:
  open_solver: plan, *, resident, folder=
  options_of: plan, *, seed=, workers=, deterministic=
  in_process: name
descheduler.optimiser.problem:
  Site: '*, name, room, allocatable, accepts='
  Item: '*, key, requests, tier, eligible, node=, owner=, weight=, must_leave=, keep_first='
  Budget: '*, name, members, allowed'
  Exclusive: '*, name, members'
  Separation: '*, name, carriers, others, domains'
  Attraction: '*, name, carriers, matching, domains, fixed=, first_exempt='
  Spread: '*, name, carriers, counted, domains, least_over, max_skew, min_domains=, fixed='
  Problem: '*, resources, sites, items, eligibility, tiers, primary=, budgets=, exclusives=, separations=, attractions=, spreads=, max_disruptions='
descheduler.optimiser.proving:
  Prover: search, model, known
descheduler.optimiser.replaying:
  replay: saved, solver, stop
descheduler.optimiser.resident:
  Task: number, problem, options
  Ready: ''
  Cancel: number
  ResidentSolver: name, *, late_after=
descheduler.optimiser.resident_child:
  serve: line, solver
  main: ''
descheduler.optimiser.run:
  Run: problem, options, stop, engine, failures
descheduler.optimiser.scores:
  Score: '*, unplaced, evicted, weights, disruptions'
  score: tables, where
  ordering: options
descheduler.optimiser.search:
  Formulation: '*args, **kwargs'
  Search: cast, options, clock, engine
descheduler.optimiser.solution:
  Proof: '*, IMPROVED_PROVEN=, IMPROVED=, NOTHING_BETTER=, NOTHING_FOUND='
  Options: '*, time_limit=, order=, evict_for_count=, price=, seed=, workers=, deterministic='
  Point: '*, at, placed, disruptions'
  Solution: '*, assignment, proof, solver, vector=, baseline=, bounds=, disruptions_bound=, path=, timings=, counts=, troubles='
  Stop: '*args, **kwargs'
  Solver: '*args, **kwargs'
  doing_nothing: problem
descheduler.optimiser.solving:
  BayplanSolver: failures=
descheduler.optimiser.soundness:
  all_faults: problem, options
  faults: problem
  option_faults: options
descheduler.optimiser.tables:
  Tables: '*, requests, room, scale, tier, weight, origin, left, home, running, leaving, keep_first, mask_of, masks, closed, tiers, exact'
  tabulate: problem
  covers: have, asked
  shares: amounts, scale
descheduler.optimiser.ties.attractions:
  AttractionTie: attraction, tables, regions, settled
descheduler.optimiser.ties.budgets:
  BudgetTie: tables, members, allowed
descheduler.optimiser.ties.counts:
  Counts: '*args'
descheduler.optimiser.ties.opening:
  open_ties: problem, tables
descheduler.optimiser.ties.regions:
  Regions: domains
  Once: make
descheduler.optimiser.ties.separations:
  roles: separation
  SeparationTie: separation, tables, regions
descheduler.optimiser.ties.spreads:
  Over: domains, named
  SpreadTie: spread, tables, regions, over
descheduler.optimiser.ties.tie:
  Tie: '*args, **kwargs'
descheduler.optimiser.ties.waiting:
  waits_for_nobody: attractions
  circular: attractions
descheduler.optimiser.vectors:
  Tally: '*, placed, unplaced, moved, evicted, weights'
  tally: problem, assignment
  disturbed: item, node
  whereabouts: item, node
  disruptions: problem, assignment
  vector: problem, assignment, *, order, evict_for_count
  vector_of: problem, assignment, options
  smaller: left, right
  better: problem, left, right, options
  usage: problem, assignment
descheduler.pausing:
  Pauses: '*, first=, factor=, longest=, jitter='
descheduler.planning.attempt:
  Attempt: inquiry
descheduler.planning.attempting:
  Attempts: desk, planner, policy, clock, _failures=, _ready_at=, _rests_until=
descheduler.planning.carrying:
  Carrier: guard, loaded, *, resting=
descheduler.planning.computing:
  Question: '*, situation, time_limit, policy_hash=, solved=, relief=, measured=, resting='
  Computed: '*, plan=, why_none=, refusal=, built=, solution=, state=, seconds='
  Computer: '*, solver, clock, seed='
  pose: question
descheduler.planning.desk:
  Asked: '*, trigger, relief=, otherwise=, measured=, at='
  Desk: _lock=, _waiting=, _asked=, _cancelled=, _computing=, _measured=, _busy=
  of_relief: candidates, measured, *, at
descheduler.planning.ending:
  Stay: '*, word, reason, passing='
  End: '*, phase, word=, reason='
  Carried: '*, plan, end, evicted=, written=, ours='
  aborted: stay
  overtaken: progress
descheduler.planning.evicting:
  Evictions: tools, plan, loaded, *, guard, overtaken=
  victim_of: step, pod, *, rule
  rule_of: plan
descheduler.planning.figures:
  PlanMetrics: registry
descheduler.planning.following:
  Followed: watch, plan, clock
descheduler.planning.gate:
  Gate: ''
descheduler.planning.guarding:
  Guard: tools, plan, policy_hash, good_until=
  Hearing: guard, _read_at=
  patiently: tools, attempt
  GuardedEvictor: guard, stay=
descheduler.planning.inquiring:
  Inquiry: '*, tools, computer, memory, asked, loaded, ledger, desk'
  good_until: asked, policy
descheduler.planning.installing:
  enter: tools, name
  let_replicas_show: tools
  install: guard
  take: tools, plan
  acknowledged: guard
descheduler.planning.journal:
  Journal: tools, plan
descheduler.planning.nominating:
  Nominator: api, plan
  places: plan, cluster
descheduler.planning.planner:
  Planner: tools, computer
descheduler.planning.printing:
  Row: '*, name, meaning, plan, nothing, bound='
  rows: built, solution
  as_json: computed, curve
  print_tables: computed, curve, console
descheduler.planning.problems.amounts:
  Amounts: '*, resources, requests, allocatable, room'
  requested: layout
descheduler.planning.problems.attractions:
  attractions: layout
descheduler.planning.problems.budgets:
  budgets: layout
  most_disruptions: layout
descheduler.planning.problems.building:
  Built: '*, situation, problem, pods, nodes, priorities, fixed=, left_out='
  build: situation, *, measured=, relief=, resting=
descheduler.planning.problems.demand:
  Demand: '*, amounts, crowded'
descheduler.planning.problems.eligibility:
  Eligibility: sets, of
  eligibility: layout, demand
descheduler.planning.problems.exclusives:
  exclusives: layout
descheduler.planning.problems.fates:
  Fates: '*, movable=, leaving=, pending=, standing=, fixed=, left_out='
  tell_apart: situation, *, relief=, resting=
descheduler.planning.problems.headcounts:
  counts: built, assignment, kinds
descheduler.planning.problems.layout:
  Layout: '*, situation, fates, pods'
  grouped: pairs
descheduler.planning.problems.loads:
  carried: layout, measured
  accepting: layout, measured
descheduler.planning.problems.measured:
  Measured: '*, standings=, use=, ratios='
  measured: scene, *, pods, workloads
descheduler.planning.problems.plans:
  to_plan: built, solution, template
descheduler.planning.problems.reasons:
  Reasons: '*, built, assignment, coming, going'
descheduler.planning.problems.separations:
  separations: layout
descheduler.planning.problems.slots:
  Slots: '*, driver, needs, most, left'
  attach_slots: layout
  attaching: layout
descheduler.planning.problems.spreads:
  spreads: layout
descheduler.planning.problems.steps:
  Steps: disruptions, placements
  steps: problem, assignment
descheduler.planning.remembering:
  Memory: tools
descheduler.planning.replicas:
  Sighting: '*, name, version, plan, dropped, watched_since, changed_after, changed_at, left_out='
  Replicas: api, *, namespace, clock
descheduler.planning.results:
  Result: '*, outcome, detail=, plan=, computed='
descheduler.planning.service:
  PlanSetting: '*, api, namespace, holder, policy, leads, sight, pods, registry, clock, stop, seed=, failed_solves='
  PlanService: setting, gate
descheduler.planning.showing:
  as_json: plans
  print_plans: plans, console
  print_plan: plan, console
  named: header
  whole: plan
descheduler.planning.sights:
  WatchedSight: watch, api, clock
  ListedSight: api, clock
descheduler.planning.slot:
  SlotTaken: '*args'
  SlotKeeper: api, *, namespace, holder, clock
descheduler.planning.stepping:
  Steps: watch, journal
descheduler.planning.store:
  PlanStore: api, *, namespace, clock
  closed: plan, phase, reason, *, at
descheduler.planning.succession:
  Owed: '*, plan, word, counted='
  Succession: tools, _recent=, _settled=, _looked_at=, _doubtful_until=, _owed=, _trouble=
descheduler.planning.telling:
  log: plan
  begun: plan, namespace
  ended: plan, namespace, evicted=
descheduler.planning.tooling:
  Sight: '*args, **kwargs'
  Tools: '*, api, namespace, sight, store, slot, replicas, keeper, events, reporter, metrics, gate, clock, leads, stopping, policy, pause, rng='
descheduler.planning.triggers:
  pending: pods
  stuck: pods
  Triggers: desk, policy, pods, clock, nudged=, _failed=, _failed_again=, _asked_at=, _waiting=, _stable_since=, _searched_at=
descheduler.planning.trying:
  Point: '*, price, placed=, moved=, evicted=, proof=, seconds='
  Bench: '*, snapshot, policy, own_namespace, solver, clock, seed='
  point: computed, price
descheduler.planning.waiting:
  Watch: guard, loaded, surroundings, validated=, since=, evicted_at=, _seen=
descheduler.printing:
  as_json: result, planned=
  print_table: result, console
  print_planned: planned, console
descheduler.probing:
  Pages: '*, metrics, readiness'
  ProbeServer: pages, *, host, port
descheduler.process:
  OpenSignals: '*args, **kwargs'
  PolicySource: '*args, **kwargs'
  Setting: '*, api, policy, open_signals, namespace, holder, clock=, stop=, interval=, seed=, failed_solves='
  Process: setting
  NotLeading: '*args'
  CycleRunner: '*, cycle, keeper, elector, policy, metrics, clock, stop, interval=, listeners='
  DeschedulerConfig: '*, api, policy, open_signals, namespace, holder, clock=, stop=, interval=, seed=, failed_solves=, open_solver=, run_probes='
  LoopComponents: '*, watch, plans, runner'
  CrdsMissing: '*args'
  report_rejected_policy: api, cause, *, namespace, holder
descheduler.proposing:
  inventory_of: cluster
  propose: scene
  measured_again: scene
  settling_time: policy
  stuck: outcome
descheduler.rechecking:
  Recheck: tools, scene, again, at
descheduler.recording:
  name_for: pod_uid, records, *, observing
  settled: '*, runs, since_call'
  retention: policy
  forgettable: records, policy, *, now
  is_open: record
descheduler.reporting:
  Reporter: api, *, namespace, clock=
  last_plan: plan
  last_run: result
  added: totals, result
  updated_totals: totals, result
  encode_state: status, before, *, at
descheduler.running:
  NotLeading: '*args'
  Runner: '*, cycle, keeper, elector, policy, metrics, clock, stop, interval='
descheduler.snapshots:
  WatchedClusters: watch
  ListedClusters: api, clock
descheduler.taking:
  take: api, policy, *, namespace, open_signals, clock
descheduler.telling:
  notices: result, cluster
  Teller: ''
descheduler.tooling:
  Clusters: '*args, **kwargs'
  TellPlans: '*args, **kwargs'
  Tools: '*, api, clusters, signals, keeper, reporter, events, metrics, clock, leads, stopping, policy, pause, own_namespace, seed=, gate=, ask=, tell_plans='
descheduler.verifying:
  Patience: '*, ready_for, timeout'
  verify: records, cluster, patience
  Figures: '*, headroom, slack'
  unmeasured: records, *, now, settled_after
  measure: records, figures
  LandingTimes: '*, ready_for, timeout'
  HeadroomAndSlack: '*, headroom, slack'
extender.admin:
  create_admin_app: readiness, registry, explain, *, nodes=, private_diagnostics=
  AdminServer: app, *, host, port
  Readiness: '*, rulings, health, conditions, remarks, plan=, resources=, awaits_signals=, standby='
extender.app:
  create_app: judge, meters, *, clock=, on_call=
  answer: verb, call, *, now
  VerbCall: body, judge, meters
  Verb: name, answer, give_up, refuse
  FastPathMiddleware: app, verbs, serve, longest
extender.board:
  Readings: '*, history, slacks='
  Measured: value=, age=
  Board: census, rulings, *, freed
extender.census:
  Census: '*, memory='
extender.claiming:
  Claiming: census, waiting, *, nudged
extender.codec:
  RequestError: '*args'
  NodesRequest: pod, names, items=
  Victims: uids, violations, priorities
  PreemptRequest: pod, nodes, whole=
  read_nodes_request: body, decode=
  read_preempt_request: body
  filter_answer: request, decision
  pass_all: request
  filter_reply: names, *, nodes=, failed=, error=
  prioritize_reply: names, scores
  score_line: name, score
  lines_reply: lines
  error_reply: cause
  preempt_reply: kept, nodes
  packed_reply: names, scores
extender.explaining:
  explain: pod, names, *, judge, nodes
extender.following:
  watched_kinds: namespace
  Follower: '*, memory, clock'
extender.gauges:
  Gauges: memory, policy_file, *, clock, standby=
extender.holding:
  Hold: since, until, asleep=, wakes=
  Holding: ''
extender.judging:
  Nodes: '*args, **kwargs'
  State: '*, rulings, nodes, ledger, holding, clock, plans=, nudged='
  Judge: state
extender.ledger:
  Ledger: ''
extender.memory:
  Memory: '*, rulings, census, board, plans, nudged, ledger=, reports=, holding=, meters='
  ReplicaState: '*, rulings, census, board, plans, nudged, ledger=, reports=, holding=, meters='
  watched_kinds: namespace, pods=
  WatchDispatcher: '*, memory, clock, election='
extender.metrics:
  Fault: '*, MALFORMED=, UNREADABLE_POD=, INTERNAL=, TOO_LARGE='
  Meters: ''
  RequestFault: '*, MALFORMED=, UNREADABLE_POD=, INTERNAL=, TOO_LARGE='
  RequestMetrics: ''
extender.opening:
  Opening: '*, policy, inventory, pods, health, clock'
  opener: api
extender.orders:
  Orders: ''
extender.plan_word:
  PlanWord: plans, synced, clock
extender.plans:
  Figures: '*, plan, nodes, awaited, claims, waiting, held, dropped, omissions'
  Plans: census=, *, nudged=
  ActivePlanStats: '*, plan, nodes, awaited, claims, waiting, held, dropped, omissions'
  PlanTracker: census=, *, nudged=
extender.polling:
  NodeSignals: '*args, **kwargs'
  Slacks: '*args, **kwargs'
  Sources: '*, signals, slacks=, close='
  Poller: memory, sources, *, clock, asks_at=, standby=
  Ager: memory, *, clock
  SignalExpirer: memory, *, clock
  SignalReadRequest: at, addresses=, nodes=, kept=
  SubprocessSignalReader: policy, inventory, *, start_worker=
  SignalSourceConfig: '*, policy, inventory, pods, health, clock, by_workload=, rests='
  signal_source_opener: api
extender.readiness:
  Readiness: '*, rulings, health, conditions, remarks, plan='
extender.reading_apart:
  Question: at, addresses=
  ReadingApart: policy, inventory
extender.reading_child:
  Known: ''
  serve: line
  main: ''
extender.replica_lease:
  Replica: namespace, name
  Word: '*args, **kwargs'
  ReplicaLease: api, replica, *, clock, word
extender.reports:
  Reports: ''
  decode_totals: raw
extender.rulings:
  Ruling: policy, digest, reach
  Rulings: first
extender.sampling:
  Omission: '*, pod, node, plan, at'
  Sampling: ''
extender.service:
  Surroundings: '*, api, policy_file, open_sources, namespace, identity, close, tls_trouble=, admin_host=, admin_port=, clock='
  Service: around
  ExtenderDependencies: '*, api, policy_file, open_sources, namespace, identity, close, tls_trouble=, admin_host=, admin_port=, clock=, run_probes=, page=, private_diagnostics=,
    scheduler_lease='
  ExtenderService: around
extender.serving:
  Served: '*args, **kwargs'
  Listening: '*, host=, port=, certificate=, key=, client_ca=, threads='
  Server: listening, make
extender.shortcut:
  Shortcut: app, verbs, serve, longest
extender.verbs:
  Call: body, judge, meters
  Verb: name, answer, give_up, refuse
extender.waiting:
  Wait: '*, at, pod=, held=, claimed=, kind='
  Waiting: ''
  FirstCalls: ''
extender.waking:
  OwnPod: namespace, name
  Waker: api, pod, memory, *, clock
policies.budgets.cool_down:
  check: candidate, situation
  unhelpful_streak: records
  helped: record
  is_unhelpful: record
  grown: cool_down, *, times
policies.budgets.counting:
  counted: candidate, limit, situation
policies.budgets.limits:
  check: candidate, situation
policies.budgets.per_cycle:
  check: candidate, situation
policies.buoyancy.assumed_load:
  Change: at, use
  Sampling: '*, newest, rate_window'
  Changes: '*, rows, at, use'
  unseen_share: at, sampling
  use_ratio: use, requested
  assumed: changes, *, sampling, full_capacity
  assumed_loads: changes, *, newest, rate_window, full_capacity
  with_load: scores, loads
policies.buoyancy.averages:
  samples_wanted: window, step
  samples_kept: window, step
  average_slack: slack, *, wanted, kept
policies.buoyancy.capacities:
  amount: resources, resource
  per_unit: resource
  capacity: allocatable, resource
  capacity_ratio: source, destination, resource
policies.buoyancy.contention:
  Contention: '*, saturation, scores, headroom, contested, trouble, yes, remembers'
  contend: saturation, trigger
policies.buoyancy.corrections:
  Departure: '*, node, at, scores='
  Arithmetic: '*, additive, rate_windows'
  without_departed: saturation, departures, *, arithmetic
policies.buoyancy.coverage:
  coverage: saturation, *, among
policies.buoyancy.debounce:
  Trigger: '*, below, clear_above, needed'
  evaluations_over: duration, step
  in_trouble: values, trigger
  says_yes: values, trigger
policies.buoyancy.headroom:
  largest_score: scores
  headroom: scores
  contested: scores
  pod_buoyancy: slack, scores
policies.buoyancy.history:
  recent: history, *, span
policies.buoyancy.moves:
  Move: '*, source, destination, pod, additive, contested, ratios='
  Consequence: '*, source, destination, headroom, fits, gains'
  taken_off: score, pod
  put_on: score, pod, *, ratio=
  consequence: move, *, keep
policies.buoyancy.node_buoyancy:
  filter_buoyancy: headroom, slack, include
  score_buoyancy: headroom, slack, include
policies.buoyancy.node_score:
  node_score: buoyancy
  node_scores: buoyancy
  neutral_score: known
  median_of_counts: counts
policies.buoyancy.recent_pods:
  as_requested: _pod, _resource
  Population: '*, nodes, pods=, gone=, ratio='
  full_capacity: node, resource, anchors
  newest_samples: saturation, k
  loads_of: saturation, signals, population
policies.buoyancy.saturation:
  Saturation: '*, times, step, nodes, row, resources, scores, states, whole, verified, newest_sample, pressure, gates'
  saturate: history, signals, *, nodes
  fresh_values: grid
policies.buoyancy.scores:
  Anchors: zero=, full=
  normalise: raw, anchors
  gated: use, pressure, gate
  pressure_lacking: use, pressure, gate
  shares_of: use, capacity, anchors
policies.buoyancy.slack:
  slack_at_most: measured, objective
  slack_at_least: measured, objective
policies.buoyancy.soft_limit:
  SoftLimit: '*, objective, more_is_better, window, trigger'
  Samples: '*, values, times, step, since, judged_from'
  Verdicts: '*, average, trouble, breaching'
  slacks_of: values, limit
  judge: samples, limit
policies.buoyancy.standing:
  NodeSlacks: '*, any=, verified='
  Standings: '*, nodes, row, headroom, filter_buoyancy, score_buoyancy, scores, full, known, loads, newest'
  stand: saturation, *, include_slack, slacks=, loads=
policies.buoyancy.tolerance:
  below: value, threshold
  above: value, threshold
  level: value
policies.checking:
  choose: proposals, situation, standings, troubled
  recheck: victim, situation, standings, troubled
policies.feasibility.affinity:
  closures: pod, occupancy
policies.feasibility.anti_affinity:
  closures: pod, occupancy
policies.feasibility.attach_limits:
  closures: pod, occupancy
policies.feasibility.attached:
  Attached: rows, cluster
policies.feasibility.attachments:
  attachments: pod, cluster
  alike: pod, cluster, *, of
  attached: cluster
  without_users: cluster, pods
  unread: cluster
  limit: node, driver, cluster
  limits: rows, driver, cluster
policies.feasibility.crowd:
  Group: pods=
  Opposition: term, pods
  Crowd: cluster, pods
policies.feasibility.csi_drivers:
  closures: pod, occupancy
policies.feasibility.destinations:
  Destination: node, headroom
  Search: '*, ranked=, closed, useless, afterwards='
  destinations: candidate, situation, *, standings, troubled
  search: candidate, outlook, *, only=
policies.feasibility.host_ports:
  closures: pod, occupancy
  clash: mine, theirs
policies.feasibility.node_affinity:
  closures: pod, occupancy
  wanted: constraints, occupancy
policies.feasibility.node_state:
  why_unusable: node
policies.feasibility.node_usable:
  closures: _pod, occupancy
policies.feasibility.occupancy:
  Occupancy: view, *, ignored=
  NodeRows: nodes
  term_matches_pod: term, pod, cluster, *, unknown
  LabelGroup: pods=
  AntiAffinityGroup: term, pods
  PodIndex: cluster, pods, *, constrained=
  attachments: pod, cluster
  replica_attachments: pod, cluster, *, of
  attached_volumes: cluster
  attachments_unused_by: cluster, pods
  why_attach_limits_unknown: cluster
  node_attach_limit: node, driver, cluster
  node_attach_limits: rows, driver, cluster
  AttachedVolumes: rows, cluster
  shortlist: term, view
policies.feasibility.outlook:
  Outlook: '*, situation, standings, troubled, occupancy, unsized=, expecting=, giving='
  look_ahead: situation, standings, troubled
  awaited: situation
  stand_in: record, situation
policies.feasibility.predicate:
  Closure: reason, rows
  Predicate: name, closures
policies.feasibility.predicates:
  Sieve: open, reasons
  sift: pod, occupancy, *, among
  feasible: pod, node, occupancy
policies.feasibility.prospects:
  Moves: '*, source, pod, contested, destinations, ratios'
  Prospects: '*, headroom, fits, gains'
  prospects: moves, *, keep
policies.feasibility.resources:
  closures: pod, occupancy
policies.feasibility.rows:
  Rows: nodes
policies.feasibility.spread:
  closures: pod, occupancy
  eligible_nodes: pod, constraint, occupancy
policies.feasibility.taints:
  closures: pod, occupancy
  tolerated: taints, tolerations
policies.feasibility.terms:
  speaks_of: term, pod, cluster, *, unknown
policies.feasibility.volumes:
  closures: pod, occupancy
policies.model.buoyancy:
  Buoyancy: '*, filterBelow=, descheduleBelow=, descheduleAfter=, clearAbove=, includeSlack=, maxRefusedNodes=, maxHold='
policies.model.dumping:
  plain: policy
  dump: policy
  content_hash: policy
policies.model.eviction:
  Eviction: '*, mode=, paused=, limits=, victimsPerNode=, minReadyReplicas=, minPodAge=, misplacedFor=, readyFor=, consecutive=, coolDown=, restAfter=, onlyIfNodeBelow=,
    maxBreachedShare=, fallBack=, destination=, netGain=, minRelief=, placeholderRoom=, maxUnusableNodes=, maxFailedWorkloads=, evictPodsWithClaims=, protectedStorageClasses=,
    evictPodsWithHostPaths=, discardEmptyDirs=, likeRollingUpdate=, moveCost=, statefulSetsForLoad=, deschedulerAnnotations=, surge=, scalableOwners=, protectedNamespaces=,
    retryFor=, landingTimeout=, maxRecords='
  Steering: '*, by=, gates=, avoidSource=, reserveDestination=, sampleNodes=, requireExtender='
  Limit: '*, scope, max, window, orShare='
  duplicate_limits: limits
  limit_warnings: limits
  CoolDown: '*, initial=, factor=, max='
  EmptyDirs: '*, all=, memory=, injected=, maxSizeLimit=, matching='
  ScalableOwner: '**data'
  MoveCost: '*, statefulSet=, claims='
  DeschedulerAnnotations: '*, evictLiftsRails=, noEvictionPolicy='
  Surging: '*, enabled=, withoutProbe=, argoRollouts='
  tightened: limits
policies.model.explaining:
  explain: error, *, written
policies.model.fields:
  shown: value
  seconds: value
  duration_text: value
  share: value
  objective: value
  threshold_or_off: value
  count_or_any: value
  url: value
  without_login: text, *, instead=
  size_or_off: value
  quantity: value
  matchers: value
  Remark: '*, at, message, about=, chosen=, only_with='
  Section: '**data'
  all_warnings: section
  Matching: pattern, kind, allowed, longest=
policies.model.limits:
  Limit: '*, scope, max, window'
  given_twice: limits
  doubtful: limits
  CoolDown: '*, initial=, factor=, max='
policies.model.loading:
  Loaded: '*, policy, hash, warnings='
  load: text, *, file
  fields_by_yaml_key: section
  section_at: at, root=, *, data=
  field_at: at, root=, *, data=
  describe_validation_error: error, *, written, root=, data=
  LoadedPolicy: '*, policy, hash, warnings=, broken=, preset='
  validate_document: document, root
  policy_to_dict: policy
  dump: policy
  content_hash: policy
  load_preset: name
  yaml_text: settings
policies.model.plan:
  PlanEviction: '*, limits=, victimsPerWorkload=, minReadyReplicas=, minPodAge=, coolDown='
  Plan: '*, trigger=, mode=, relief=, violations=, blocking=, repairs=, blockFor=, interval=, stableFor=, timeLimit=, solver=, command=, order=, evictForCount=, forNegativePriority=,
    alsoFor=, price=, maxDisruptions=, maxGrace=, waitForSlowPods=, waitForJobs=, waitForAutoscaler=, hold=, maxHeld=, beforePreemption=, realiseWithin=, nominate=,
    keeper=, keepRoom=, room=, consolidation=, eviction='
  RoomToleration: '**data'
  KeepRoom: '**data'
  RoomLimits: '*, quietFor=, maxMoves=, maxMovesPerDay='
  ConsolidationSettings: '*, mode=, nodeSelector=, requestedBelow=, margin=, peakWindow=, prices=, keepZones=, lastPods=, maxDaemonShare=, pack=, quietFor=, maxNodes=,
    limits=, removeWithin='
policies.model.policy:
  Policy: '*, apiVersion, kind, enforce=, adaptToSingleRuns=, scope=, scheduler=, signals=, slos=, objectives=, buoyancy=, rules=, eviction=, steering=, plan=, drains='
  scrape_interval: moments
  rate_window: between
  adaptive_queries: policy
  with_rate_windows: policy, windows
  needs_loop: signals
  with_prometheus: policy_, **changes
  move_cost: pod, policy
  memory_rules: policy
  swapping_rules: policy
policies.model.problems:
  Problem: '*, file, line, path, message'
  PolicyErrors: problems
  path_text: at
policies.model.prometheus:
  BasicAuth: '*, username, passwordFile'
  Prometheus: '*, url=, timeout=, bearerTokenFile=, caFile=, insecureSkipVerify=, basicAuth=, headers='
policies.model.reference:
  render: ''
  json_schema: ''
  default_text: value
  render_rules: ''
policies.model.schema:
  json_schema: ''
  default_text: value
policies.model.scope:
  Namespaces: '*, include=, exclude='
  SelectorRequirement: '*, key, operator, values='
  Selector: '*, matchLabels=, matchExpressions='
  Scope: '*, namespaces=, podSelector=, schedulerNames=, enrolment=, excludeNodes='
  Scheduler: '*, ignoredResources=, ignoredResourceGroups=, profiles='
policies.model.sections:
  Remark: '*, at, message, about='
  Section: ''
  all_warnings: section
policies.model.signals:
  ResourceSignal: '*, node=, pressure=, gate=, pod=, podPer=, workload=, age=, podAge=, zero=, full=, rateWindow=, additive='
  Signals: '*, source=, prometheus=, kubelet=, step=, calmStep=, staleAfter=, pinned=, minCoverage=, estimatePressure=, countUnmeasurableNodes=, nodeLabel=, podLabel=,
    namespaceLabel=, workloadLabel=, resources='
  BasicAuth: '**data'
  Prometheus: '*, url=, selector=, timeout=, bearerTokenFile=, caFile=, insecureSkipVerify=, basicAuth=, cloudAuth=, headers='
  window_text: window
  samples_wanted: window, step
policies.model.slos:
  Slo: '*, name, selector, namespaces=, indicator, age=, per=, atMost=, atLeast=, window=, evictBelow=, clearAbove='
  samples_wanted: window, step
policies.model.structure:
  keys: section
  section_at: at
  field_at: at
policies.model.text:
  use_core_schema: kind
  Document: file, data=, lines=, problems=
  value_at: data, at
  read: text, *, file
policies.placement.aging:
  aged: history, *, at, stale_after
  with_last_known: latest, last, *, stale_after
  next_expiry: history, *, stale_after
policies.placement.congestion:
  check: _pod, field, view
policies.placement.expected_load:
  Resident: pod, workload
  Turn: at, pod, workload, ended=
  Expectations: '*, saturation, signals, nodes, ratios='
policies.placement.filtering:
  FilterDecision: '*, passed, refused=, exempt='
  decide_filter: pod, names, view
policies.placement.holds:
  most_refusals: asked, *, share
  may_empty: '*, share, hold_over'
  hold_left: '*, max_hold, held_for, unschedulable_for'
policies.placement.plans:
  check_destination: _pod, field, view
  check_hold: _pod, field, view
  check_room: _pod, field, view
  check_company: _pod, field, view
policies.placement.preempting:
  Sight: standing=, relief=
  Option: node, priorities=, violations=, look=, most=, victims=
  PreemptDecision: '*, kept=, dropped=, exempt=, veto=, held='
  decide_preempt: pod, options, view
  buoyancy_without: sight, *, include_slack
policies.placement.prioritizing:
  decide_prioritize: pod, names, view
  neutral: scores
policies.placement.ratings:
  Ratings: '*, below=, scores=, capped='
  Rating: below=, score=, capped=
  rate: standing, *, filter_below
  rate_all: standings, *, filter_below
policies.placement.reasons:
  Reason: '*, BUOYANCY=, STEERING=, PLANNED=, HELD=, RESERVED=, SHUTS_OUT='
policies.placement.scope:
  Reach: '*, scope, selector, own_namespace'
  PodScope: '*, scope, selector, own_namespace'
  owners: pod
  workload_of: pod
  steers: record, *, now, avoid_source
  steered_nodes: records, *, now, avoid_source
policies.placement.steering:
  owners: pod
  workload_of: pod
  steers: record, *, now, avoid_source
  steered_nodes: records, *, now, avoid_source
  check: _pod, field, view
policies.placement.use_ratios:
  use_ratios: history, *, signals, requested, turns
policies.placement.views:
  View: '*, reach, buoyancy, ratings=, steered=, hold_over=, emptied=, plan=, plan_first=, passing='
  Field: asked, left, safe
policies.plans.absence:
  missed: plan, cluster
policies.plans.bypass:
  unexplained: plan, before, now
policies.plans.claims:
  Claim: '*, pod, at, until, behind=, place=, nodes='
  claim_place: pod, place, *, now
  claim_room: pod, nodes, *, now
  Claims: ''
  PlacementClaim: '*, pod, at, until, behind=, place=, nodes='
policies.plans.closing:
  outcome: plan, cluster
  cost_something: plan
  resting: plans, policy, *, now
  pairs: plan
  forgettable: plans, policy, *, now
policies.plans.company:
  barred: pod, names, force, nodes
policies.plans.converging:
  Progress: '*, counts, standing=, ending=, waiting=, abort='
  progress: plan, now, *, before=
  deadline: plan, evicted_at, *, since, realise_within
policies.plans.end_state:
  EndState: '*, cluster, coming='
  end_state: plan, cluster, *, scheduler=
  why_not: plan, cluster
  check_end_state: plan, cluster, *, scheduler=
policies.plans.force:
  PlanInForce: plan, nodes, pods=
policies.plans.gains:
  in_vain: plan, step, cluster, *, left=
  left_by_itself: plan, step, cluster
  still_wanted: plan, cluster, *, counted=
  at_stake: plan, step, cluster
  stands: entry, cluster
  GangNeed: '*, group, waiting, least'
  gang_needs: waiting, cluster
  PlanLoss: '*, gone=, fallen=, dropped=, undone='
  reduce_plan: plan, loss, counted
  why_step_is_needless: plan, step, cluster, *, left=
  victim_is_running: entry, cluster
  check_absent_pods: plan, cluster
  find_loss: plan, cluster, counted
  job_owes_pods: tally
policies.plans.holding:
  Crowd: '*, others, most, already='
  is_held: plan, crowd, *, everybody
  may_come: policy, *, leader_silent_for
policies.plans.lessening:
  Loss: '*, gone=, fallen=, dropped='
  without: plan, loss, counted
policies.plans.obeying:
  Heard: slot, at
  Obeyed: plan, since, told_at=
  obey: before, heard, plan, *, dropped, now
policies.plans.owners:
  rollout: plan, before, now
  growth: headcount, workloads, now
  workloads_by_controller: plan
policies.plans.quotas:
  Kind: controller, requests
  Place: kind, node
  kind_of: pod
  kind_among: pod, controllers
  kind: controller, requests
  place_of: quota
  place_for: entry
  kinds_of: plan
  leaving: plan
  live: pod
  wanted: plan
  bound: plan, pods, *, places=
  remaining: plan, pods
  making_way: plan, pods, *, left=
  unbound_pins: plan, pods
policies.plans.rails:
  under_plan_rules: policy
  under_plan: situation
  first_plan_refusal: candidate, situation, *, resting=
policies.plans.reservations:
  Promise: '*, whom, count, priority, requests=, host_ports='
  Share: '*, quotas=, pins='
  Room: left, host_ports=
  Reserve: '*, free=, promises=, nominated='
  times: requests, count
  ports_clash: mine, theirs
  shares: plan
  reserve: share, node, pods, *, leaving, nominated=
  PodKind: controller, requests
  KindOnNode: kind, node
  kind_of: pod
  kind_among: pod, controllers
  kind: controller, requests
  place_of: quota
  place_for: entry
  kinds_of: plan
  plan_victim_uids: plan
  live: pod
  wanted_counts: plan
  bound_counts: plan, pods, *, places=
  remaining_counts: plan, pods
  terminating_predecessors: plan, pods, *, left=
  unbound_pins: plan, pods
  Reservation: '*, whom, count, priority, requests=, host_ports='
  NodeTargets: '*, quotas=, pins=, kinds='
  UnreservedCapacity: left, host_ports=, beside_devices=
  NodeReservations: '*, free=, promises=, nominated='
  scale_requests: requests, count
  targets_by_node: plan
  node_reservations: share, node, pods, *, leaving, nominated=
  kinds_among: pods, controllers
  PlanKinds: kinds, covering=
  move_sources: plan
  with_current_devices: plan, pods
policies.plans.sameness:
  Circumstances: '*, policy_hash=, hot=, fixed=, allowed='
  state_hash: cluster, circumstances
  SolvedStates: tries=
policies.plans.sights:
  PlanSight: '*, pod, force, claims, nodes=, whom=, awaited=, open=, held=, rivals='
  look: pod, force, claims, *, nodes, held=
policies.plans.surroundings:
  Surroundings: plan
  alike: before, after
  node_of: pod
policies.plans.tallies:
  Tally: '*, controller, wanted, bound, pending, unplaced, grown, by_number'
  tallies: plan, now
  detect_rollout: plan, before, now
  replica_change: headcount, workloads, now
  workloads_by_controller: plan
  ControllerTally: '*, controller, wanted, bound, pending, unplaced, grown, by_number, sources='
policies.plans.validating:
  invalid: plan, situation, *, resting=
  step_still_good: plan, entry, situation
  doomed: plan, entry, situation
policies.rails.bare:
  check: candidate, situation
policies.rails.claims:
  check: candidate, situation
policies.rails.completed:
  check: candidate, _situation
policies.rails.critical:
  check: candidate, _situation
policies.rails.daemon_set:
  check: candidate, situation
policies.rails.device_claims:
  check: candidate, _situation
policies.rails.in_flight:
  check: candidate, situation
  is_in_flight: record, situation
policies.rails.job:
  check: candidate, situation
policies.rails.just_moved:
  check: candidate, situation
  ordinal_words: moves
policies.rails.ledger:
  check: _candidate, situation
policies.rails.local_storage:
  check: candidate, _situation
policies.rails.min_age:
  check: candidate, situation
policies.rails.node_bound_volume:
  check: candidate, situation
policies.rails.order:
  Rail: name, check, prose
  first_refusal: candidate, situation
policies.rails.paused:
  check: _candidate, situation
policies.rails.pdb:
  check: candidate, situation
  budgets_of: pod, situation
  uses_nothing: pod, pdb
policies.rails.pending:
  check: candidate, _situation
policies.rails.protected:
  check: candidate, situation
policies.rails.readable:
  check: candidate, situation
policies.rails.ready_floor:
  check: candidate, situation
policies.rails.recorded:
  check: candidate, situation
policies.rails.reference:
  render: ''
policies.rails.refused_lately:
  check: candidate, situation
policies.rails.revision:
  check: candidate, situation
policies.rails.rollout:
  check: candidate, situation
policies.rails.scope:
  check: candidate, situation
policies.rails.situation:
  Situation: '*, cluster, policy, observing, records=, victims=, proposed=, own_namespace=, section=, view='
policies.rails.source_node:
  check: candidate, situation
policies.rails.starting:
  check: candidate, situation
policies.rails.stateful_set_order:
  check: candidate, situation
policies.rails.static:
  check: candidate, _situation
policies.rails.terminating:
  check: candidate, _situation
policies.rails.unusable_nodes:
  check: _candidate, situation
policies.rails.vetoes:
  check: candidate, situation
policies.rails.view:
  View: cluster, records
policies.rules.buoyancy:
  propose: world
policies.rules.evictions:
  Evictions: '*, departures=, last_by_node=, last_by_workload='
  read_ledger: records, cluster
policies.rules.evidence:
  evidence: '*, node, pod, **figures'
  grace_in: recorded
  pod_scores_in: recorded
policies.rules.inhabitants:
  Inhabitants: '*, by_node, by_name, workload_of'
policies.rules.nominating:
  nominate: world, pod, *, rule, reason, slack
policies.rules.objectives:
  Subject: row, pods, workload
  Reading: '*, pods, average, trouble, breaching'
  Objective: '*, slo, subjects, verdicts, verified, remembers'
  measure: history, inhabitants, *, policy, evictions
  soft_limit: slo, *, consecutive
  slack_by_pod: objectives
  node_slacks: objectives
  reach: slo, policy
policies.rules.ordering:
  offered: pods, *, fall_back
  could_ever_go: pod
policies.rules.pod_use:
  sources: world
  wanted: world
  compared: world
  with_pod_use: world, use
  pod_scores: world, grid, *, resource
policies.rules.soft_slo:
  propose: world
policies.rules.world:
  World: '*, cluster, policy, inhabitants, saturation, contention, evictions, objectives, pod_scores='
  observe: cluster, history, *, records, policy
  buoyancy_trigger: policy, *, step
  arithmetic: signals
policies.values.candidates:
  Candidate: '*, pod, node, rule, reason, workload=, evidence=, scores='
  Proposal: '*, rule, trouble, node=, workload=, candidates=, refusal='
  Victim: '*, candidate, destination, destination_headroom='
  Outcome: '*, proposal, victim=, refused='
policies.values.clusters:
  Cluster: '*, now, nodes=, pods=, workloads=, workload_of=, pdbs=, claims=, volumes=, storage_classes=, csi_nodes=, csi_drivers=, volume_attachments=, namespace_labels=,
    unreadable='
policies.values.kinds:
  list_of: workload, controller
policies.values.nodes:
  Taint: key, value, effect
  Node: '*, name, uid=, labels=, annotations=, addresses=, taints=, allocatable=, cordoned=, ready=, terminating=, created_at='
policies.values.pdbs:
  Pdb: '*, namespace, name, selector, disruptions_allowed, healthy=, desired_healthy=, always_allows_unhealthy='
policies.values.plans:
  PlanPhase: '*, COMPUTING=, INSTALLING=, EVICTING=, REALISING=, COMPLETED=, TIMED_OUT=, ABORTED='
  PlanAction: '*, PLACE=, MOVE=, EVICT='
  PlanEntry: '*, action, namespace, pod, uid, source=, target=, workload=, controller=, requests=, host_ports=, priority=, grace_seconds=, reason=, surge=, tie='
  Quota: '*, controller, node, wanted, requests=, host_ports=, priority='
  Headcount: '*, controller, requests, unplaced, replicas=, or_smaller='
  PlanCondition: '*, kind, met, reason=, message=, at='
  PlanProgress: '*, placed=, moved=, evicted='
  Plan: '*, name, uid=, revision=, phase=, reason=, trigger=, hold=, blocking=, block_for=, observing=, entries=, quotas=, headcounts=, ignored_resources=, preempts_up_to=,
    abort=, writer=, policy_hash=, started_at=, finished_at=, vector=, progress=, conditions=, resource_version='
  PlanSlot: '*, plan=, plan_uid=, revision=, holder=, renewal=, resource_version='
  Tie: '*, DAEMON_SET=, RESIZE='
policies.values.pods:
  Phase: '*, PENDING=, RUNNING=, SUCCEEDED=, FAILED=, UNKNOWN='
  Owner: kind, name, uid=
  Toleration: key=, operator=, value=, effect=
  PodTerm: topology_key, selector, namespaces=, namespace_selector=
  SpreadConstraint: topology_key, max_skew, selector, min_domains=, honour_affinity=, honour_taints=
  HostPort: port, protocol=, address=
  Constraints: '*, node_selector=, node_terms=, tolerations=, affinity=, anti_affinity=, spread=, host_ports=, node_features=, added_node_terms=, preferences='
  Pod: '*, namespace, name, uid, labels=, annotations=, owner=, node=, nominated_node=, scheduler_name=, phase=, ready=, created_at=, bound_at=, started_at=, ready_since=,
    unschedulable_since=, unscheduled=, terminating=, grace_ends_at=, gated=, static=, grace_seconds=, priority=, priority_class=, preempts=, pauses=, requests=,
    limits=, constraints=, local_storage=, node_volumes=, claims=, read_only_claims=, writable_shares=, data_store=, state_sign=, disks=, devices=, device_claims=,
    device_problem=, groups=, request_parts=, as_created=, soft_spread=, detached=, health=, deferred='
  relevant_annotations: annotations
  volume_names: value
  duration: value
  Group: '*, kind, namespace, name, minimum=, singly=, whole='
  NodeVolume: '*, name, host_path=, memory=, size_limit=, mounts='
  live_pods: pods
  Preferences: '*, nodes=, pods=, spread='
  is_stateful: pod
  has_lasting_volume: pod
  asks_to_go_last: pod
  ExpectedPod: '*, namespace, name, uid, labels=, annotations=, owner=, node=, nominated_node=, scheduler_name=, phase=, ready=, created_at=, bound_at=, started_at=,
    ready_since=, unschedulable_since=, unscheduled=, terminating=, grace_ends_at=, gated=, static=, grace_seconds=, priority=, priority_class=, preempts=, pauses=,
    requests=, limits=, constraints=, local_storage=, node_volumes=, claims=, read_only_claims=, writable_shares=, data_store=, state_sign=, disks=, devices=, device_claims=,
    device_problem=, groups=, request_parts=, as_created=, soft_spread=, detached=, health=, deferred=, replaces'
  DeviceClaim: name, template=, claim=
policies.values.quantities:
  QuantityError: '*args'
  parse_quantity: text
  milli: text
  whole: text
policies.values.records:
  RecordState: '*, INTENT=, ACCEPTED=, REFUSED=, UNKNOWN=, OBSERVED='
  Landing: '*, PENDING=, MOVED=, RETURNED=, SCALED_DOWN=, TIMED_OUT='
  Verification: '*, landing=, replacement=, replacement_uid=, node=, ready_at=, before=, after='
  EvictionRecord: '*, name, pod_uid, pod, namespace, node, rule, reason, at, state=, workload=, controller=, destination=, writer=, policy_hash=, answer=, evidence=,
    verification=, resource_version='
policies.values.refusals:
  Scope: '*, POD=, WORKLOAD=, NODE=, NAMESPACE=, CLUSTER='
  Refusal: rail, message, scope=
policies.values.resources:
  Resources: amounts=
  total: parts
  QuantityError: '*args'
  parse_quantity: text
  milli: text
  whole: text
  is_extended: name
  Operator: '*, IN=, NOT_IN=, EXISTS=, DOES_NOT_EXIST=, GREATER=, LESS='
  Requirement: key, operator, values=
  LabelSelector: requirements=
  NodeSelectorTerm: expressions=, fields=
  ContainerRequests: name, requests, ends=
  RequestParts: '*, containers=, pod_level=, overhead='
  has_devices: resources
policies.values.selectors:
  Operator: '*, IN=, NOT_IN=, EXISTS=, DOES_NOT_EXIST=, GREATER=, LESS='
  Requirement: key, operator, values=
  LabelSelector: requirements=
  NodeSelectorTerm: expressions=, fields=
policies.values.signals:
  Freshness: '*, FRESH=, STALE=, MISSING=, NAN='
  Grid: '*, objects=, values, states, ages, verified=, row=, carried='
  ResourceReadings: '*, node, pressure=, cache=, pod=, workload=, history=, by_use=, unsupported=, replicas='
  SignalHistory: '*, times, step, resources=, slos=, failures=, lost=, rate_windows=, slo_ranges=, unmeasured='
  Traces: '*, times=, use=, nodes='
  Undecided: '*, resources, slos'
  Confidence: '*, FULL=, PARTIAL=, UNKNOWN='
  NodeStanding: '*, node, confidence, headroom=, slack=, filter_buoyancy=, score_buoyancy=, contested=, refusable=, scores=, assumed=, absent=, pressure='
  UseHistory: '*, times=, row=, values='
policies.values.standings:
  Confidence: '*, FULL=, PARTIAL=, UNKNOWN='
  NodeStanding: '*, node, confidence, headroom=, slack=, filter_buoyancy=, score_buoyancy=, contested=, refusable=, scores=, assumed=, absent='
policies.values.volumes:
  Attachment: driver, volume
  Claim: '*, namespace, name, volume=, node=, storage_class=, access_modes=, owners=, terminating='
  Volume: '*, name, node_terms=, driver=, handle=, local=, claimed='
  StorageClass: '*, name, waits_for_first_consumer=, allowed_topologies=, driver=, static='
  CsiNode: '*, name, attachable=, drivers='
  CsiDriver: '*, name, needed=, finite='
  VolumeAttachment: '*, name, node, driver, volume'
  NodeStorage: '*, node_terms, host_path=, claims='
policies.values.workloads:
  WorkloadRef: kind, namespace, name
  Workload: '*, ref, uid=, wanted=, rollout=, update_revision=, annotations='
simulator.admission:
  admit: kind, raw, store
simulator.api_server:
  Controller: '*args, **kwargs'
  ApiServer: clock=, *, controllers=, reaction_time=
simulator.calls:
  Call: '*, user, method, path, target, query=, body=, at='
  Calls: ''
simulator.clock:
  ManualClock: now=
  SteppingEvent: clock, *, stop_at=
  CooperativeThreads: clock
  CooperativeEvent: turns
simulator.connection:
  Server: '*args, **kwargs'
  Connection: server, user, rights=
simulator.controllers.collecting:
  Collector: ''
simulator.controllers.deployments:
  Deployments: ''
simulator.controllers.disruption:
  Disruption: ''
simulator.controllers.nodes:
  Kubelets: '*, start_after=, gets_ready='
  Binder: place
simulator.controllers.owning:
  kind_named: plural, group=
  controller_of: raw
  owned: store, kind, owner
  owner_in: store, kind, raw
  concerned: store, kind, change, *, makes
  reference_to: owner
  active: pods
  pod_from: template, owner, **meta
simulator.controllers.replica_sets:
  ReplicaSets: ''
simulator.controllers.standard:
  standard_controllers: place=, *, kubelets=
  DisruptionController: ''
  Kubelets: '*, start_after=, gets_ready='
  Binder: place
  stop_kubelet: node, writer
  QuotaController: ''
  set_ready: key, writer, *, ready
simulator.controllers.stateful_sets:
  StatefulSets: ''
simulator.dispatching:
  Desk: '*, lister, writer'
simulator.evicting:
  evict: writer, key, body, query
  is_ready: pod
  matching_pdbs: writer, pod
simulator.failures:
  Cause: type, message
  Failure: status, reason, message, causes=, retry_after=, details=
  not_found: plural, name
  conflict: plural, name, why
  invalid: plural, name, why
  bad_request: why
  expired: why
simulator.faults:
  Fault: '*args, **kwargs'
  Fail: failure
  Unconnected: ''
  LostAnswer: ''
  LostRequest: ''
  Delayed: seconds
  Before: happen
  After: happen
  Faults: ''
simulator.jsons:
  copied: value
  merged: target, patch
  timestamp: seconds
  seconds: text
simulator.kinds:
  Kind: '*, group, version, plural, name, namespaced=, status=, conditional='
  Target: '*, kind, namespace=, name=, subresource='
  kind_named: plural
  kind_of: raw
  parse_path: path
simulator.listing:
  Snapshot: version, left
  Lister: store, _open=, _tokens=
simulator.rights:
  Grant: '*, groups, resources, verbs, names=, namespace='
  Rights: grants
  rights_of: objects, account, *, namespace
simulator.selecting:
  parse_labels: text
  selector_of: raw
  field: raw, path
  parse_fields: text, kind
  test_of: query, kind, namespace
simulator.store:
  Change: '*, version, kind, type, now, before='
  key_of: raw
  Store: clock
simulator.watching:
  Stream: '*, path, target, query, position, frozen=, ended=, broken=, pending=, idle_at='
  Watches: '*, store, clock, changed, _open='
  bookmark: kind, version
simulator.writing:
  DeleteOptions: '*, grace=, uid=, resource_version=, dry_run='
  Writer: '*, store, clock, later'
  with_condition: status, kind, value, *, at, **more
sources.children:
  on_pipe: module, *arguments
  on_standard_streams: module
  end: child
sources.clocks:
  Clock: '*args, **kwargs'
  SystemClock: ''
sources.deadlines:
  NotConnectedError: '*args'
  bound: manager
  enforce_deadlines: manager
sources.garbage:
  Collector: ''
sources.kube.api:
  Answer: status, body=, date=
  KubeApi: '*args, **kwargs'
  ApiError: '*args'
  Unreachable: '*args'
  Unanswered: '*args'
  TimedOut: '*args'
  Interrupted: '*args'
  Misconfigured: '*args'
  Undecodable: '*args'
  StatusCause: reason=, message=
  StatusError: status, *, reason=, message=, causes=, retry_after=, about=
  Unauthorized: status, *, reason=, message=, causes=, retry_after=, about=
  Forbidden: status, *, reason=, message=, causes=, retry_after=, about=
  NotFound: status, *, reason=, message=, causes=, retry_after=, about=
  Conflict: status, *, reason=, message=, causes=, retry_after=, about=
  AlreadyExists: status, *, reason=, message=, causes=, retry_after=, about=
  Gone: status, *, reason=, message=, causes=, retry_after=, about=
  TooManyRequests: status, *, reason=, message=, causes=, retry_after=, about=
  ServerError: status, *, reason=, message=, causes=, retry_after=, about=
  GatewayTimeout: status, *, reason=, message=, causes=, retry_after=, about=
  status_error: status, body, *, retry_after=
  ApiResponse: status, body=, date=
  ServerTime: clock=
  TimedApi: api, server_time
  who_am_i: api
  may_evict: api, namespace
  may_patch_pods: api, namespace
  may: api, **attributes
sources.kube.assembling:
  assemble: stores, *, now, unreadable, skipped
  workload_of: pod, find
  workloads_of: stores
sources.kube.calling:
  Call: '*, method, url, headers, body='
  exchange: pool, call, timeout
  open_stream: pool, call, timeout
  json_lines: response, call
sources.kube.client:
  connect: kubeconfig=, *, trim=, context=
  KubeClient: kubeconfig, *, trim=, context=
  PreparedApiRequest: '*, method, url, headers, body='
  exchange: pool, call, timeout, *, trim=
  open_stream: pool, call, timeout
  json_lines: response, call
  json_object: payload, *, trim=
  http_date: text
sources.kube.cluster_watch:
  Change: kind, before, after
  WatchSettings: '*, kinds=, server_time=, health=, clock=, stale_after=, seed='
  ClusterWatch: api, *, settings=, on_change=
sources.kube.credentials:
  load: kubeconfig, *, context=
  authorization: configuration
  kubeconfig_files: given
  apply_kubeconfig: given, configuration, *, context=
  KubeConfiguration: host=, api_key=, api_key_prefix=, username=, password=, access_token=, server_index=, server_variables=, server_operation_index=, server_operation_variables=,
    ignore_operation_servers=, ssl_ca_cert=, retries=, ca_cert_data=, cert_file=, key_file=, verify_ssl=, assert_hostname=, tls_server_name=, connection_pool_maxsize=,
    proxy=, no_proxy=, proxy_headers=, proxy_ssl_context=, safe_chars_for_path_param=, client_side_validation=, socket_options=, datetime_format=, date_format=, *,
    debug=
sources.kube.custom:
  custom_path: namespace, plural, name
  member: kind, text, otherwise
  encode_ref: ref
  decode_ref: raw
  finite: figures
sources.kube.decoding.amounts:
  resources: raw
sources.kube.decoding.constraints:
  pod_constraints: spec, *, namespace, labels
  repelling_constraints: spec, *, namespace
sources.kube.decoding.migrated:
  driver_of: provisioner
  disk_of: source
sources.kube.decoding.nodes:
  decode_node: raw
sources.kube.decoding.pdbs:
  decode_pdb: raw
sources.kube.decoding.pods:
  decode_pod: raw
  decode_lean_pod: raw
  controller_of: metadata
sources.kube.decoding.requests:
  pod_requests: spec, status
sources.kube.decoding.selectors:
  label_selector: raw
  node_terms: raw
  topology_terms: raw
sources.kube.decoding.sharing:
  Shared: decode, *, limit=
  word: text
  word_or_none: text
  labels_of: raw
sources.kube.decoding.times:
  unix_seconds: text
  unix_seconds_or_none: text
  rfc3339: seconds
sources.kube.decoding.tolerant:
  MalformedObject: '*args'
  tolerant: decode, raw
  name_of: raw
sources.kube.decoding.volumes:
  decode_claim: raw
  decode_volume: raw
  decode_storage_class: raw
  decode_csi_node: raw
  decode_csi_driver: raw
  decode_volume_attachment: raw
sources.kube.decoding.workloads:
  Controller: '*, workload, owner='
  decode_deployment: raw
  decode_replica_set: raw
  decode_stateful_set: raw
  decode_daemon_set: raw
  decode_job: raw
sources.kube.errors:
  ApiError: '*args'
  Unreachable: '*args'
  Unanswered: '*args'
  TimedOut: '*args'
  Interrupted: '*args'
  Misconfigured: '*args'
  Undecodable: '*args'
  Cause: reason=, message=
  StatusError: status, *, reason=, message=, causes=, retry_after=
  Unauthorized: status, *, reason=, message=, causes=, retry_after=
  Forbidden: status, *, reason=, message=, causes=, retry_after=
  NotFound: status, *, reason=, message=, causes=, retry_after=
  Conflict: status, *, reason=, message=, causes=, retry_after=
  AlreadyExists: status, *, reason=, message=, causes=, retry_after=
  Gone: status, *, reason=, message=, causes=, retry_after=
  TooManyRequests: status, *, reason=, message=, causes=, retry_after=
  ServerError: status, *, reason=, message=, causes=, retry_after=
  GatewayTimeout: status, *, reason=, message=, causes=, retry_after=
  status_error: status, body, *, retry_after=
sources.kube.kinds:
  Kind: '*, name, path, decode, key, page=, select='
  by_uid: raw
  by_name: raw
  by_path: raw
  records_of: namespace
  plans_of: namespace
  slots_of: namespace
  leader_of: namespace
  extender_kinds: namespace
sources.kube.listing:
  RawList: items, date, resource_version=
  Listed: '*, values, resource_version, skipped='
  raw_pages: api, path, *, limit=, select=
  list_raw: api, path, *, limit=, select=
  list_kind: api, kind, *, path=, select=
  list_cluster: api, *, kinds=, server_time=
  WatchedKind: '*, name, path, decode, key, page=, select=, older=, optional=, needs='
  by_uid: raw
  by_name: raw
  by_path: raw
  remembering: kind
  records_of: namespace
  plans_of: namespace
  slots_of: namespace
  leader_of: namespace
  extender_kinds: namespace
  DecodedList: '*, values, resource_version, skipped='
  path_of: api, kind
  ClusterLists: '*, listed, unreadable, now'
  list_kinds: api, kinds, *, server_time=
sources.kube.plans:
  plans_path: namespace, name=
  slots_path: namespace, name=
  oversize: plan, namespace
  encode_plan: plan, namespace
  encode_plan_status: plan
  decode_plan: raw
  encode_slot: slot, namespace
  decode_slot: raw
sources.kube.records:
  records_path: namespace, name=
  reports_path: namespace, name=
  encode_record: record, namespace
  encode_status: record
  decode_record: raw
sources.kube.refreshing:
  Focus: '*, pod, workload, destination='
  Refreshed: '*, stores, skipped'
  refresh: api, stores, focus
  RefreshTarget: '*, pod, workload, destination='
  sibling_selector: stores, pod
  selector_query: selector
  with_changes: objects, read
  is_same: before, after
sources.kube.server_time:
  ServerTime: clock=
  TimedApi: api, server_time
sources.kube.watching:
  OnChange: '*args, **kwargs'
  Pace: '*, clock=, seed='
  Reflector: api, kind, on_change, *, pace=
sources.metrics_server:
  Use: '*, name, at, amounts='
  MetricsServerReader: policy, api, inventory
sources.policy_file:
  PolicyListener: '*args, **kwargs'
  read_policy: path
  PolicyFile: path, *, listener=, clock=, once=
  read_yaml_text: path
  log_single_run_warnings: loaded
sources.prometheus.adapter:
  PrometheusSource: settings, *, clock=
sources.prometheus.errors:
  QueryError: '*args'
  SourceUnreachable: '*args'
  SourceTimedOut: '*args'
  QueryRefused: status, message
  AnswerMalformed: '*args'
sources.prometheus.matrices:
  decode: body
sources.prometheus.series:
  Dated: date, received
  Series: labels, times=, values=, fault=
  Span: '*, start, end, step'
  Samples: times, values
  shown: labels
  vector: result
  matrix: result
  compact: answer
sources.signals.asking:
  Failed: words
  Asker: '*, timeout, clock'
sources.signals.folding:
  SlackFolder: policy, pods, *, clock=, decoding=
sources.signals.folding_child:
  pod_slos: policy
  Folder: policy, source
  serve: folder, incoming, outgoing
  main: ''
sources.signals.frames:
  Closed: '*args'
  write: pipe, message
  read: pipe
sources.signals.gridding:
  Table: '*, objects, values, present, trouble='
  Ages: '*, table, stale_after'
  tabulate: series, naming, times
  grid_of: table, ages
sources.signals.naming:
  Naming: '*args, **kwargs'
  NodeNames: nodes, labels
  PodNames: live, *, namespaces, pods
  WorkloadNames: '*, namespaces, workloads'
  without_port: value
sources.signals.opening:
  open_signals: policy, inventory, *, api=, clock=, past=
  keeps_reader: old, new
  open_load: policy, inventory, *, api=, clock=, past=
sources.signals.probing:
  Probe: '*, name, query, series=, matched=, trouble=, kind=, expected=, fresh=, age=, interval=, window=, warnings=, note='
  probe: policy, source, inventory, *, at
  Targets: '*, at, inventory, expected=, left_out=, by_node=, sample=, routine='
  Report: '*, policy, probes=, lost=, troubles=, left_out='
  probe_prometheus: policy, source, targets
  probe_metrics_server: policy, api, targets
  probe_kubelets: policy, api, targets
sources.signals.prometheus_reader:
  QuerySource: '*args, **kwargs'
  PrometheusReader: policy, source, inventory, *, clock=, asker=
  Namings: policy, inventory
  QueryRound: '*, asked, tables, errors, times, carried='
  NameResolvers: policy, inventory, *, nodes=
  clock_skew: dated, *, at, began
sources.signals.queries:
  resource_queries: policy, fields, *, resource=
  slo_queries: policy
  slo_name: name
  age_name: name, queries
  all_queries: policy
  is_age: name
  age_as_timestamp: name, query
  selectors: query
  with_matcher: query, matcher
  recent_labels_query: query, labels, *, window
  duplicate_objects_query: selector, objects, *, by
  describe_mixed_clusters: found, naming
  QueryFailure: words, misread=
  QueryRunner: '*args, **kwargs'
  ThreadedQueryRunner: '*, timeout, clock'
  SampleSource: '*args, **kwargs'
  ScrapeIntervals: policy, source, clock, *, also=
  is_history: name
  is_optional: name
  without_any_value: query, label
  is_misread: error
  is_overloaded: refusal
  suppress_refusal: ''
  newest_queries: policy, resource
  pod_pressure_query: policy
sources.signals.reader:
  SignalReader: '*args, **kwargs'
  OpenReader: '*args, **kwargs'
  Inventory: '*, nodes=, pods=, history=, traces=, age=, goals=, only_new_pods=, bound='
  HistoryScope: '*, slo_evaluations, undecided, moving='
  TraceScope: '*, nodes, pods'
  QueryErrorLog: ''
  first_and_count: names
  pod_use_failure: use, failures, resource
  NewestSampleReader: '*args, **kwargs'
  PodPressureReader: '*args, **kwargs'
sources.signals.slack_columns:
  SlackColumns: limit, *, step
sources.signals.troubles:
  Troubles: ''
sources.snapshots.flaws:
  Flaw: file, path, message
  SnapshotErrors: flaws
  explain: error, *, file
  members_at: at
  shown: value
sources.snapshots.masking:
  mask: snapshot, *, salt, ignored=
  name_masker: salt
  gate_only: unscheduled
sources.snapshots.reading:
  read_snapshot: path, *, whole=
  parse_snapshot: content, *, file
  SnapshotProblem: file, path, message
  SnapshotErrors: flaws
  explain: error, *, file
  members_at: at
  shown: value
  DictWithDuplicates: pairs
  parse_snapshot_json: content, file
  too_deep: file
  snapshot_in: content, path, *, whole=
  read_kubectl_files: paths, *, read=, whole=
sources.snapshots.snapshot:
  Snapshot: '*, cluster, records=, standings=, use=, deviations=, lacks=, partial=, doubt=, missing_nodes=, tolerances=, autoscaler_waits='
  Document: '*, kind, version, now, nodes=, pods=, workloads=, workload_of=, pdbs=, claims=, volumes=, storage_classes=, csi_nodes=, csi_drivers=, volume_attachments=,
    namespace_labels=, unreadable=, records=, standings=, use='
  document: snapshot
  snapshot_of: saved
  SnapshotDocument: '*, kind, version, now, nodes=, pods=, workloads=, workload_of=, templates=, pdbs=, claims=, volumes=, storage_classes=, csi_nodes=, csi_drivers=,
    volume_attachments=, dra_resources=, namespace_labels=, enrolled=, groups=, unreadable=, records=, standings=, use=, deviations=, tolerances=, autoscaler_waits='
  dump_snapshot: snapshot
  write_snapshot: snapshot, path
  write_private: content, path
sources.snapshots.texts:
  Doubled: pairs
  values: content, file
  too_deep: file
sources.snapshots.writing:
  dump_snapshot: snapshot
  write_snapshot: snapshot, path
sources.supervising:
  TaskState: '*, STARTING=, RUNNING=, FAILING=, STOPPED='
  TaskHealth: '*, state=, restarts=, detail='
  Health: ''
  supervise: name, run, *, stop, health, clock=
bayplan.cli:
  LazyCommand: module, attribute, help
  LazyGroup: '*args, table, **kwargs'
  run: ''
bayplan.common:
  LogLevel: '*, DEBUG=, INFO=, WARNING=, ERROR='
  LogFormat: '*, TEXT=, JSON='
  ProcessSettings: '*, kubeconfig=, policy=, log_level=, log_format=, namespace=, pod_name=, node_name=, context='
  duration: _ctx, _param, text
  default_kubeconfig_path: ''
  in_pod: ''
  common_options: command
  port_option: flag, *, default, meaning
  in_writable_folder: _ctx, _param, file
  refuse_overwriting: file, *, inputs
  console: ''
  set_up_logging: level, log_format, *, stream=
  TextLines: fmt=, datefmt=, style=, validate=, *, defaults=
  JsonLines: fmt=, datefmt=, style=, validate=, *, defaults=
  Exit: '*, OK=, INTERNAL=, USAGE=, BAD_POLICY=, NO_LEASE=, UNREACHABLE=, BAD_SNAPSHOT=, NO_SIGNALS=, BAD_SIGNALS=, UNHEALTHY=, UNCHECKED=, INTERRUPTED='
  BadPolicy: problems
  exit_on_bad_policy: ''
  NoLease: message
  ClusterUnreachable: message
  BadSnapshot: message
  NotInstalled: message
  stop_on_signals: stop=
  kube_context: ''
  kubeconfig_option: command
  live_kubeconfig_option: command
  offline_kubeconfig_option: command
  kubeconfig_unless_files_option: command
  diagnostics_access_option: diagnostics
bayplan.demo:
  render_progress: title, moment, told, *, height
  demand_bar: demand
  comparison_table: alone, ours
  render_assertions: found
  Screen: '*args, **kwargs'
bayplan.doctor.command:
  diagnose: site, *, skip=
bayplan.doctor.crds:
  outline: version
  render: folder
  check_crds: site
bayplan.doctor.findings:
  Severity: '*, ERROR=, UNCHECKED=, WARNING=, NOTE='
  Finding: severity, seen, fix
  error: seen, fix
  warning: seen, fix
  unchecked: seen, fix
  CannotCheckError: seen, fix
  DoctorResult: checks, schedulers=, own_pods=
  note: seen, fix
bayplan.doctor.installation:
  MountedFile: '*, config_map, key, text, changed_at='
  InstalledContainer: '*, kind, workload, pod_spec, spec'
  InstallationReader: api, namespace, *, get_page, scheduler_config=, prometheus_url=
  check_installed: site
  check_policy: site
  title_of: service
bayplan.doctor.pods:
  check_scheduler_names: site
  check_placed: site
  check_bypassed: site
  check_evictable: site
  check_reservations: site
bayplan.doctor.replicas:
  ReplicaStatus: '*, name, readyz=, samples=, failure=, remarks_failure='
  read_replicas: get_page, pods
  read_deschedulers: get_page, pods
  read_readiness: get_page, pods, path=
bayplan.doctor.rights:
  NeededRight: verb, resource, namespace=, name=
  extender_rights: policy, own
  descheduler_rights: policy, own, *, once, optional=
  check_rights: site, *, service
  is_allowed: installation, account, right
  eviction_namespaces: policy
  surge_namespaces: policy
bayplan.doctor.scheduler:
  ExtenderEntry: '*, urlPrefix=, filterVerb=, prioritizeVerb=, preemptVerb=, bindVerb=, httpTimeout=, nodeCacheCapable=, ignorable=, managedResources='
  ProfileEntry: '*, schedulerName=, percentageOfNodesToScore=, plugins=, pluginConfig='
  LeaderElectionEntry: '*, leaderElect=, resourceNamespace=, resourceName='
  KubeSchedulerConfiguration: '*, origin, extenders=, profiles=, percentageOfNodesToScore=, leaderElection='
  parse_configuration: text, origin
  mounted_configuration: site, container
  configurations: site
  check_entries: site
  check_timeout: site
  nodes_searched: percentage, nodes
  check_sampling: site
  check_calls: site
  lacks_entry: installation
bayplan.doctor.services:
  check_extender: site
  check_extender_policy: site
  check_descheduler: site
  longest_gap: schedule
  check_last_run: site
  is_ready: pod
  check_pods: installation, container
bayplan.doctor.signals:
  about_signals: remark, policy
  check_signals: site
  check_prometheus_clock: site
  written_at: lease
  check_node_clocks: site
  connect_from_here: installation
bayplan.explain.answers:
  explain_pod: inputs, namespace, name
  explain_node: inputs, name
  explain_workload: inputs, namespace, name, *, kind
  explain_eviction: inputs, uid
  explain_plan: inputs, name
bayplan.explain.inputs:
  LiveInputs: api, pool, *, namespace, policy
  SavedInputs: snapshot, *, namespace, policy
bayplan.explain.printing:
  render: answer, *, everything
  sparkline: values, *, threshold, bad
  columns: rows
  service_cells: service
bayplan.page:
  PageForwarder: client, namespace
  create_forwarding_app: forwarder
bayplan.plan_solve:
  with_plan_overrides: policy, changes
  require_solver: policy
bayplan.policy:
  preset_names: ''
  preset_text: name
  load_preset: name
  checked_prometheus_url: url
  with_prometheus: policy_, **changes
bayplan.policy_live:
  probe_cluster: policy, kubeconfig, *, direct=, namespace=, installed=
  open_prometheus: settings, api, *, at, namespace, direct
  probe_signals: policy, api, listed, *, namespace=, direct=
  exit_code: report
  as_json: report
  print_report: report
bayplan.trials.printing:
  TrialReport: '*, source, seed, duration, notes, start=, description=, outcomes='
  report_as_dict: report
  print_report: report, out
  total_rows: outcomes
descheduler.events:
  Notice: '*, kind, namespace, name, uid=, reason, message, key=, type='
  about_pod: pod, *, reason, message, key=
  about_workload: ref, uid, *, reason, message, key=
  about_node: name, uid, *, reason, message, key=
  EventWriter: api, *, instance, clock, repeat=, most=, on_failure=
  MutedEventWriter: api, *, instance, clock, repeat=, most=, on_failure=
descheduler.evicting:
  RetryBackoff: '*, first=, factor=, longest=, jitter='
  EvictionAttempt: '*, victim, record=, answer=, refusal='
  Revalidate: '*args, **kwargs'
  EvictionOptions: '*, observing, evictor, retry_for, good_for, draft, waited_for=, mover=, plan=, announce='
  EvictionDependencies: '*, keeper, leads, stopping, outdated, pause, clock, rng, pauses='
  evict_victims: victims, *, orders, hands, revalidate
  draft_record: victim, *, policy_hash
  EvictionGate: ''
descheduler.leader_election:
  LeaseSettings: '*, namespace, holder, name=, duration=, deadline=, retry='
  Elector: api, terms, *, clock, seed=
descheduler.live_snapshot:
  take_live_snapshot: api, policy, *, namespace, open_signals, clock
descheduler.plans.cluster_view:
  IncrementalPlanView: watch, plan, clock
  WatchingClusterReader: watch, api, clock
  ListingClusterReader: api, clock
  ScalableOwnersReader: sight, scales, policy, enrolment=
descheduler.plans.constraints:
  Eligibility: sets, of
  eligibility: layout, demand, *, within=, allowed=, placing=
  host_port_constraints: layout
  anti_affinity_constraints: layout
  affinity_constraints: layout
  spreads: layout, *, pods=
  budgets: layout
  most_disruptions: layout
  schedulable_nodes: layout
  nodes_that_fit_if_empty: pod, occupancy
  all_budgets: layout
descheduler.plans.context:
  PlanMetrics: registry
  ClusterReader: '*args, **kwargs'
  PlanDependencies: '*, api, namespace, sight, store, slot, replicas, keeper, events, reporter, metrics, gate, clock, leads, stopping, policy, pause, measured_nodes=,
    standings=, rng=, rejection=, stops=, latest=, keeper_image='
descheduler.plans.dry_run:
  PricePoint: '*, price, placed=, moved=, evicted=, proof=, seconds='
  RoomDryRun: '*, now, after, computed, moves_left, waits'
  DryRunner: '*, snapshot, policy, own_namespace, solver, clock, seed='
  price_point: computed, price
descheduler.plans.execution:
  PlanProgressMonitor: guard, loaded, surroundings, validated=, since=, evicted_at=, _seen=
  DisruptionRunner: watch, journal
  enter_gate: tools, name
  await_replica_liveness: tools
  install: guard
  take_slot: tools, plan
  await_acknowledgement: guard
  PlanExecutor: guard, loaded, *, resting=, repair=
  Nominator: api, plan
  pending_nominations: plan, cluster
descheduler.plans.from_solution:
  StepOrder: disruptions, placements
  order_steps: problem, assignment
  EntryReasons: '*, built, assignment, coming, going'
  quotas_and_headcounts: built, assignment, kinds
  to_plan: built, solution, template
  count_pods: cluster, assigned, kinds
  entry_for: pod, target, cluster, reason
descheduler.plans.guard:
  PlanGuard: tools, plan, policy_hash, good_until=, confirmed_until=, requested_for=, find_rival=
  AbortWatcher: guard, _read_at=
  RepairStop: watcher, reason=
  BlockingSolveStop: asked, hearing
  retry_transient: tools, attempt
  GuardedEvictor: guard, stay=
  PlanEvictions: tools, plan, loaded, *, guard, overtaken=, purpose=
  victim_of: step, pod, *, rule
  rule_of: plan
descheduler.plans.layout:
  PodPartition: '*, movable=, leaving=, pending=, standing=, fixed=, left_out=, surge_only='
  partition_pods: situation, *, relief=, resting=, rule=
  ProblemLayout: '*, situation, fates, pods, arriving='
  gangs: layout
  incomplete_gangs: layout
  grouped: pairs
  Amounts: '*, resources, requests, allocatable, room'
  requested: layout
  CsiAttachSlots: '*, driver, needs, most, left'
  attach_slots: layout
  attachment_amounts: layout
  ResourceDemand: '*, amounts, crowded'
  check_shared_volumes: pod, context
  expected_replacements: context
  replacement_amounts: layout
  grown_resources: layout
descheduler.plans.measurements:
  LoadMeasurements: '*, ratios=, replicas=, residents=, standings=, use=, idle=, meter='
  collect_measurements: scene, *, pods, workloads
  LoadMeter: '*args, **kwargs'
  LastCycle: '*args, **kwargs'
descheduler.plans.outcome:
  StopReason: '*, word, reason, passing=, overtaken='
  PlanEnd: '*, phase, word=, reason=, overtaken='
  ExecutionResult: '*, plan, end, evicted=, written=, ours='
  aborted: stay
  overtaken: progress
  PlanStatusWriter: tools, plan
  log_entries: plan
  start_events: plan, namespace, *, unlisted=
  report_repair: tools, before, after, *, cause
  end_events: plan, namespace, evicted=
  no_plan_events: pods, why, *, key=
descheduler.plans.planner:
  PlanRun: inquiry
  Planner: tools, computer, handover=
descheduler.plans.printing:
  ObjectiveRow: '*, name, meaning, plan, nothing, bound='
  rows: built, solution
  as_json: computed, curve, verdict=, *, room=
  print_tables: computed, curve, console, verdict=
  print_room: room, console
  plans_as_json: plans
  print_plans: plans, console
  print_plan: plan, console
  wrapping_column: header
  plan_as_dict: plan
descheduler.plans.problem:
  load_amounts: layout, measured
  accepting: layout, measured
  BuiltProblem: '*, situation, problem, pods, nodes, priorities, fixed=, left_out=, ignored_resources=, arriving=, preempts_up_to=, surge_only=, misplaced=, contested=,
    limits=, tied=, shortlist=, admission=, outright='
  build: situation, *, measured=, relief=, resting=, placeholders=, misplaced=, to_judge=
  item_of: pod, layout, *, requests, eligible, priorities
descheduler.plans.recovery:
  UnwrittenResult: '*, plan, word, counted='
  PlanRecovery: tools, _recent=, _settled=, _looked_at=, _doubtful_until=, _owed=, _trouble=
descheduler.plans.replicas:
  ObservedLease: '*, name, version, plan, dropped, watched_since, changed_after, changed_at, left_out=, schedulers='
  Replicas: api, *, namespace, clock, prefix=
descheduler.plans.requests:
  PlanRequest: '*, trigger, relief=, otherwise=, measured=, at=, purpose=, waiting=, repeated=, observed='
  PlanRequestQueue: _lock=, _waiting=, _asked=, _cancelled=, _computing=, _measured=, _busy=
  StopOnRequest: desk
  relief_request: candidates, measured, *, at, rule=
  pending: pods
  unschedulable_uids: pods
  Triggers: desk, policy, pods, clock, nudged=, _failed=, _failed_again=, _asked_at=, _waiting=, _stable_since=, _searched_at=, _room_asked_at=
  waiting_in_scope: pods, policy
descheduler.plans.room:
  build_for_room: situation, room, *, measured, resting
descheduler.plans.service:
  PlanLoop: desk, planner, policy, clock, _failures=, _ready_at=, _rests_until=, _overtaken_state=, pods=, awaits_cycle=, pace=, between_attempts=, observed_pace=
  PlanServiceSettings: '*, api, namespace, holder, policy, leads, sight, pods, registry, clock, stop, seed=, failed_solves=, keeper_image=, open_solver=, on_failed_event=,
    rejection=, installed=, handover=, stops='
  PlanService: setting, gate
descheduler.plans.solving:
  SolveInput: '*, situation, time_limit, policy_hash=, solved=, relief=, measured=, resting=, for_room=, only_if_quiet=, start='
  ComputedPlan: '*, plan=, why_none=, refusal=, built=, solution=, state=, seconds=, question='
  PlanSolver: '*, solver, clock, seed='
  problem_to_solve: question
  PendingExplanation: '*, pods=, moves=, evictions=, barriers=, cause='
  PlanningResult: '*, outcome, detail=, plan=, computed=, for_nothing=, held_pods=, verdict='
  PlannerState: tools
  RequestSolver: '*, tools, computer, memory, asked, loaded, ledger, desk, give_way='
  good_until: asked, policy
descheduler.plans.store:
  PlanStore: api, *, namespace, clock
  closed: plan, phase, reason, *, at
  SlotTaken: '*args'
  SlotKeeper: api, *, namespace, holder, clock
descheduler.plans.why_not:
  waiting: computed
  explain: computed, computer, stop
  as_fields: verdict
  left_out_among: pods, computed
descheduler.probes:
  ProbeCallbacks: '*, metrics, readiness'
  ProbeServer: pages, *, host, port, private_diagnostics=
descheduler.solver.arrays:
  ProblemArrays: '*, requests, room, scale, tier, weight, origin, left, home, running, leaving, keep_first, mask_of, masks, closed, tiers, exact'
  tabulate: problem
  covers: have, asked
  shares: amounts, scale
  PodClasses: '*, of, sample, size, run, order, start'
  classify: problem, tables
  binding_member_sets: problem, tables
  hopeless: tables
  least_unplaced: tables, lost
  least_without_eviction: tables, lost
  assign_within_classes: tables, classes, where
  PlanScore: '*, unplaced, evicted, weights, disruptions'
  score: tables, where
  ordering: options
descheduler.solver.baselines.default_scheduler:
  SearchSpace: '*, rooms, reach, homes'
  build_search_space: problem, *, ties
  oversized: problem
  constrained_pods: problem
  least_allocated: problem, *, preempting
descheduler.solver.baselines.released:
  invalid_solution: problem, options, *, solver
  TimeBudget: unused
  total_solve_time: options
  PhaseResult: '*, status, solver, used'
  solve_phase: model, limit, options, stop, *, symmetry
  ReleasedSolver: ''
descheduler.solver.baselines.repaired:
  Metric: terms, constant=
  PodModel: problem, ground
  RepairedSolver: ''
descheduler.solver.checker.assignment:
  ViolationKind: '*, FATE=, CAPACITY=, ELIGIBILITY=, EXCLUSIVE=, SEPARATION=, ATTRACTION=, SPREAD=, GANG=, BUDGET=, EVICTION=, VECTOR=, USAGE=, STEP=, NODE=, MARGIN='
  Violation: '*, rule, where, seen, allowed'
  ResolvedAssignment: '*, problem, assignment, options, steps, places, comers'
  resolve_assignment: problem, assignment, options, steps
  check_assignment: problem, assignment
descheduler.solver.checker.placement:
  check_capacity: judged
  check_eligibility: judged
  check_host_ports: judged
  check_anti_affinity: judged
  by_domain: judged, members, separation
  check_affinity: judged
  check_spreads: judged
  check_gangs: judged
descheduler.solver.checker.plan:
  check_budgets: judged
  check_evictions: judged
  check_gains: judged
  check_ordering: judged
  check: problem, assignment, options, *, steps=
descheduler.solver.columns.generation:
  UnplacedAllowance: '*, tier, pending, unplaced'
  MasterSolution: '*, cost, prices, nodes, missing'
  MasterProblem: loads, allowance
  LagrangianBound: '*, cost, prices, worth, tops'
  ColumnGenerator: loads, allowance
  ColumnSelection: frame, loads, allowance, found
  GapCloser: search, frame
descheduler.solver.columns.pricing:
  Knapsacks: '*, size, weight, own, most, sizes, room, share, left, scale, kind, allowed, saved'
  build_knapsacks: frame
  multipliers: loads, values, start
  UndecidedItems: '*, forced, item, is_open, first, reduced, rest'
  undecided_items: loads, reduced, gap
  PricingEffort: each, narrow=
  PricedColumns: '*, node, value, counts, bound, complete'
  PricingProblem: '*, values, worth, floor'
  price_columns: loads, asked, effort, *, over
descheduler.solver.command:
  ExternalError: kind, message
  CommandSolver: command
descheduler.solver.constraints.affinity:
  AffinityTracker: attraction, tables, regions, settled
  add_affinity: draft, layout
descheduler.solver.constraints.affinity_order:
  independent_matches: attractions
  has_affinity_cycle: attractions
descheduler.solver.constraints.all:
  build_trackers: problem, tables
descheduler.solver.constraints.anti_affinity:
  roles: separation
  AntiAffinityTracker: separation, tables, regions
  add_anti_affinity: draft, layout
  add_host_ports: draft, layout
descheduler.solver.constraints.budgets:
  BudgetTracker: tables, members, allowed
  add_budgets: draft, layout
  disruptions: layout, members
descheduler.solver.constraints.capacity:
  add_capacity: draft, layout, *, exact
  add_usage: draft, layout, *, unplaced, evicted
descheduler.solver.constraints.common:
  ConstraintTracker: '*args, **kwargs'
  PodsPerDomain: '*args'
  DomainNodes: domains
  IdentityMemo: make
  DomainSums: standing=, staying=, coming=, most=, arrived=
  domain_sums: layout, members, domains
  arrival_literal: draft, region
  allow_arrivals_if: draft, region, condition
  forbid_arrivals: draft, region
descheduler.solver.constraints.spread:
  MinimumDomains: domains, named
  SpreadTracker: spread, tables, regions, over
  add_spreads: draft, layout
descheduler.solver.cpsat.model:
  Model: frame, *, evict_for_count, exact=
  total: sums
descheduler.solver.cpsat.variables:
  ByMember: constraints, members
  ConstraintIndex: problem
  Sum: variables=, coefficients=, constant=
  ModelBuilder: ''
  PreparedProblem: problem, tables, classes
  Subproblem: '*, cast, where, pods, sites, kinds, count, kind, site, most, present, free'
  full_subproblem: cast, where
  subproblem_around: cast, where, sites, waiting
  build_subproblem: cast, where, *, pods, sites
  ModelVariables: '*, frame, put, stay, out, evict, spare'
  add_variables: draft, frame
descheduler.solver.exact:
  placement_limits: model, held
  price_limits: search, model, gained, now
  frozen_tier_limits: search, model, tier
  LowerBounds: least, without_eviction, weight=, beside=
  TargetLadder: search, model, known
  Prover: search, model, known
descheduler.solver.heuristic.draining:
  drain: state, pod, candidates, *, price, over=
descheduler.solver.heuristic.ejections:
  Movers: allowed, cost
  movers: state, pod, *, frozen
  eject_one: state, classes, pod, candidates
  eject_two: state, classes, pod, candidates
  eject_chain: state, classes, pod, candidates
descheduler.solver.heuristic.moves:
  FittingNodes: state, classes, pods
  Insertions: who, before, after, node, cost, touched, asked
  InsertionMoves: node, who, after
  price_insertions: tables, where, pod, steps
  merge_insertions: first, second
  insertion_from_changes: tables, where, pod, changed
  fit_matrix: left, right
  InsertionQuery: pod, candidates, most
  find_insertions: state, ends, search, random
descheduler.solver.heuristic.placing:
  evict_few: state, pod, most
  HeuristicContext: '*, classes, options, hopeless, random'
  make_room: state, classes, pod, candidates, *, price
  disrupted_weight: state
  fill: state, classes, options, *, hopeless, after
  resume: state, start, rules
  preempt: state, options, *, hopeless, over
  waiting: state, hopeless
  undo_unneeded_moves: state, *, over, among=
descheduler.solver.heuristic.rework:
  PodTrials: state, rules
  ComponentTrials: state, rules
  rework: state, rules, *, over, better
descheduler.solver.heuristic.state:
  WorkingPlan: tables, ties, limit, *, over=
  DrainStep: leaver, comer, node, cost
descheduler.solver.limits:
  DisruptionLimits: problem, tables
  rank_within: group, key
  least_within_limits: tables, limits, lost
descheduler.solver.neighbourhoods:
  NeighbourhoodSearch: search, *, hopeless
descheduler.solver.opening:
  solve_with_gangs: solver, problem, options, stop
  GuardedSolver: solver, *, folder=
  has_failed: solution
  open_solver: plan, *, resident, folder=
  options_of: plan, *, seed=, workers=, deterministic=
  in_process: name
  replay: saved, solver, stop
  why_no_solver: plan
descheduler.solver.problem:
  Site: '*, name, room, allocatable, accepts='
  Item: '*, key, requests, tier, eligible, node=, owner=, weight=, must_leave=, keep_first='
  Budget: '*, name, members, allowed'
  HostPortConflict: '*, name, members'
  PodAntiAffinity: '*, name, carriers, others, domains'
  PodAffinity: '*, name, carriers, matching, domains, fixed=, first_exempt='
  Spread: '*, name, carriers, counted, domains, least_over, max_skew, min_domains=, fixed='
  Gang: '*, name, members, least'
  Problem: '*, resources, sites, items, eligibility, tiers, primary=, budgets=, exclusives=, separations=, attractions=, spreads=, gangs=, max_disruptions='
descheduler.solver.protocol:
  MalformedError: faults
  Request: '*, version=, problem, options'
  Answer: '*, version=, assignment, proven='
  Rejected: '*, version=, solver, problem, options, assignment, violations'
  encode: document
  decode_request: content
  decode_answer: content, problem
  last_complete_object: content
  decode_rejected: content
descheduler.solver.search:
  SolveClock: options, stop, *, pods
  Status: '*, OPTIMAL=, FEASIBLE=, INFEASIBLE=, UNKNOWN=, MODEL_INVALID='
  CpSatResult: '*, status, values, bound, effort'
  CpSatSettings: '*, limit, workers, seed, deterministic, first='
  CpSatRunner: stop
  Formulation: '*args, **kwargs'
  IncumbentSearch: cast, options, clock, engine
descheduler.solver.sizes.engine:
  SizeSearch: search, limits, state, rules
  apply_patterns: state, cluster, patterns
descheduler.solver.sizes.patterns:
  Pattern: group, leaving, slots
  SlotPrices: '*, slot, departure, node'
  distinct_rows: rows
  SizedCluster: search, limits, *, pending, movable
  PatternPricer: cluster, clock, random
descheduler.solver.sizes.program:
  PatternProgram: cluster, *, worth, wanted
descheduler.solver.solution:
  Proof: '*, IMPROVED_PROVEN=, IMPROVED=, NOTHING_BETTER=, NOTHING_FOUND='
  Options: '*, time_limit=, order=, evict_for_count=, price=, seed=, workers=, deterministic=, start='
  ProgressPoint: '*, at, placed, disruptions'
  Solution: '*, assignment, proof, solver, vector=, baseline=, bounds=, disruptions_bound=, path=, timings=, counts=, troubles='
  Stop: '*args, **kwargs'
  Solver: '*args, **kwargs'
  doing_nothing: problem
  TierCounts: '*, placed, unplaced, moved, evicted, weights'
  tally: problem, assignment
  disturbed: item, node
  effective_node: item, node
  disruptions: problem, assignment
  vector: problem, assignment, *, order, evict_for_count
  vector_of: problem, assignment, options
  smaller: left, right
  better: problem, left, right, options
  usage: problem, assignment
  SolverReport: '*, solver, proven=, path=, timings=, counts=, troubles='
  conclude: problem, assignment, options, findings
  point: problem, assignment, *, at
descheduler.solver.stages:
  SolveState: problem, options, stop, engine, failures
  BayplanSolver: failures=
descheduler.solver.validation:
  all_faults: problem, options
  faults: problem
  option_faults: options
descheduler.solver.worker:
  Task: number, problem, options
  Ready: ''
  Cancel: number
  ResidentSolver: name, *, late_after=
descheduler.solver.worker_main:
  serve: line, solver
  main: ''
extender.active_plan:
  ActivePlan: ''
  ClaimTracker: census, waiting, *, nudged
  Omission: '*, pod, node, plan, at'
  OmissionTracker: ''
extender.decisions:
  NodeScoreSource: '*args, **kwargs'
  HandlerState: '*, rulings, nodes, ledger, holding, clock, plans=, nudged=, refused_at=, kept_room=, congests=, replicas=, reservations=, detours=, pins=, node_objects='
  ExtenderHandler: state
  explain: pod, names, *, judge, nodes, objects=
  Gathered: scores, node
extender.holds:
  Hold: since, until, asleep=, wakes=, congested=
  BuoyancyHolds: ''
  PlanWait: '*, at, pod=, held=, claimed=, kind=, plan_uid='
  PlanWaitList: ''
  FirstPreemptCalls: ''
extender.lease:
  PlanAcknowledgement: plans, synced, clock, schedulers=, reservations=, enforce=
  Replica: namespace, name
  LeaseAnnotations: '*args, **kwargs'
  ReplicaLease: api, replica, *, clock, word
extender.node_scores:
  Readings: '*, history, slacks='
  ResourceSample: value=, age=
  NodeScoreCache: census, rulings, *, freed
extender.page.document:
  render_document: title, recording=
  csp_hash: source
extender.page.frames:
  FrameReader: memory, *, paced=, holds=
  describe_pod: pod
extender.page.live:
  loopback_blueprint: ''
  error_response: status, message
  LivePage: reader, *, title, clock, warnings, on_view=
extender.page.timeline:
  RefusalLog: ''
  describe_rails: report
  describe_record: record
  describe_plan: plan
  describe_budgets: policy, records, *, now, pods=
  describe_benefits: records
  describe_slo: slo
  describe_rule_budgets: policy, records, *, now
extender.room:
  RoomTracker: census, rulings, *, left_out=
extender.server:
  DirectWebhooks: '*args, **kwargs'
  ServedApplication: '*args, **kwargs'
  ListenerConfig: '*, host=, port=, certificate=, key=, client_ca=, threads='
  ExtenderServer: listening, make
extender.signal_reader:
  KnownNodes: ''
  serve: line
  main: ''
  ReadServer: open_reader, *, parent=
extender.state:
  PodAndNodeCache: '*, memory='
  LedgerCache: ''
  ReportStatus: '*, totals=, last_run=, last_run_at=, no_plan=, state=, cause=, cause_kind=, stale_at=, consolidation=, tolerances=, daily_text=, blind_since='
  ReportTotals: ''
  decode_report: raw
  decode_totals: raw
  CompiledPolicy: policy, digest, reach, decode_pod=
  CompiledPolicyCache: first
policies.eviction.choosing:
  choose: proposals, situation, standings, troubled
  recheck: victim, situation, standings, troubled
  promising_destinations: candidate, situation, ranked
policies.eviction.context:
  ClusterIndex: cluster, records
  EvictionContext: '*, cluster, policy, observing, records=, victims=, proposed=, own_namespace=, section=, per_workload=, purpose=, for_rule=, unheld=, single_limits=,
    hypothetical=, controls=, measured=, standings=, sightings=, idle=, heating=, expected=, surge_obstacle=, autoscaler_of=, beside_plan=, troubled=, samples=, has_ledger=,
    autoscaler_waits=, tolerances=, view=, chosen='
  VictimIndex: victims, cluster
  SurgeLookups: '*args, **kwargs'
  live_context: cluster, policy, *, own_namespace, observing, controls, records, load, lookups
  preview_context: cluster, policy, *, observing, own_namespace=, records=, load=, hypothetical=
policies.eviction.destinations:
  ClusterForecast: '*, situation, standings, troubled, occupancy, unsized=, expecting=, giving='
  forecast_cluster: situation, standings, troubled
  awaiting_replacement: situation
  representative_pod: record, situation
  Destination: node, headroom
  DestinationSearch: '*, ranked=, closed, useless, afterwards=, preempts_up_to='
  destinations: candidate, situation, *, standings, troubled
  search_destinations: candidate, outlook, *, only=
  nodes_that_cause_repairs: pod, forecast
policies.eviction.rails.cluster:
  check_paused: _candidate, situation
  check_readable: candidate, situation
  check_ledger: _candidate, situation
  check_unusable_nodes: _candidate, situation
  check_policy_rejected: _candidate, context
  check_extender: candidate, context
  is_paused: policy, controls
  find_lagging_replica: policy, controls, namespace=
policies.eviction.rails.history:
  check_recorded: candidate, situation
  check_refused_lately: candidate, situation
  check_in_flight: candidate, situation
  in_flight: ref, situation
  is_in_flight: record, situation
  check_starting: candidate, situation
  starting_siblings: candidate, situation
  check_cool_down: candidate, situation
  unhelpful_streak: records
  helped: record
  is_unhelpful: record
  cool_down_seconds: cool_down, *, times
  check_just_moved: candidate, situation
  describe_move_count: moves
  check_back_off: candidate, context
  next_attempt: pod, context
  check_resting: candidate, context
  resting_rules: context
  moves_that_led_to: candidate, context
policies.eviction.rails.limits:
  check_per_cycle: candidate, situation
  evictions_in_window: candidate, limit, situation, *, rule=
  check_limits: candidate, situation
  check_pdb: candidate, situation
  budgets_of: pod, situation
  exempt_from_pdb: pod, pdb
  limit_key_of: candidate, limit, context
  sized_limit: limit, candidate, context
  sized_for_key: limit, key, view
  limits_for: candidate, context
  limit_key: limit, *, workload, namespace, node
  limit_usage: limit, records, *, now
  frees_at: limit, times
  Allowance: limit, section, rule=, kept=
  allowances: candidate, context
  urgent_part: most
  kept_places: most, candidate, context
  limits_never_allow: candidate, context
  check_window: candidate, context
  pdb_never_allows: candidate, context
  check_node_limits: candidate, context
policies.eviction.rails.order:
  Rail: name, check, prose=, *, hold=, lasts=, reads=, traits=, state=, protects=, remedy=
  first_refusal: candidate, situation
  under_plan_rules: policy
  under_plan: situation
  first_plan_refusal: candidate, situation, *, resting=
  waived_for: candidate
  rails_for: candidate
  first_halt: candidate, context
  check_max_grace: candidate, context
  check_failed_plan: candidate, context, resting
  Hold: '*, PACE=, BRIEF=, LONG=, OPEN_ENDED=, LASTING='
  Reads: '*, POD=, OTHER=, WORKLOAD=, SIBLINGS='
  Trait: '*, NONE=, NOT_FOR_RESTARTS=, NOT_FOR_UNREADY_RESTARTS=, NOT_FOR_CLEAN_UPS=, ONLY_FOR_SURGES=, ONLY_AT_START=, LIFTED_BY_SURGE=, EVICTION_WAITS=, SURGE_WAITS=,
    PLAN_WAITS=, BEHIND_A_SURGE=, AFTER_EVICTION=, FAILURE=, OUTAGE=, PART_OF_NODE='
  state_under: stop
  cluster_halts: context
  check_needs_surge: candidate, context
  refusal_in_turn: candidate, context, *, resting=
  longest_grace: context
policies.eviction.rails.pod:
  check_static: candidate, _situation
  check_daemon_set: candidate, situation
  check_critical: candidate, _situation
  check_protected: candidate, situation
  check_scope: candidate, situation
  check_bare: candidate, situation
  check_pod_group: candidate, situation
  check_job: candidate, situation
  check_completed: candidate, _situation
  check_terminating: candidate, _situation
  check_pending: candidate, _situation
  check_vetoes: candidate, situation
  veto_since_decision: before, now
  find_vetoes: candidate, context, *, pod_as=
  check_detached: candidate, _context
policies.eviction.rails.reference:
  render: ''
policies.eviction.rails.storage:
  check_local_storage: candidate, situation
  check_claims: candidate, situation
  check_node_bound_volume: candidate, situation
  check_device_claims: candidate, _situation
  check_stateful_set: candidate, context
  kept_volumes: candidate, context
  why_devices_uncounted: pod, policy
policies.eviction.rails.workload:
  check_source_node: candidate, situation
  check_rollout: candidate, situation
  check_revision: candidate, situation
  check_stateful_set_order: candidate, situation
  check_ready_floor: candidate, situation
  check_min_age: candidate, situation
  check_template: candidate, context
  wait_of: rule, policy
  check_just_misplaced: candidate, context
  check_gateway: candidate, context
  why_gateway_misses_one: pod, workload
  why_gateway_misses_all: pod, workload
policies.eviction.rules.analysis:
  SignalAnalysis: '*, cluster, policy, inhabitants, saturation, contention, evictions, objectives, pod_scores=, memory=, page_cache=, page_cache_failure=, pod_memory_failure=,
    past_cpu=, pod_pressure=, tolerances=, examines_misses=, examines_unlisted_misses=, passed_over=, goals=, unmeasured=, memo='
  analyse_signals: cluster, history, *, records, policy, inhabitants=
  undecided: recent, *, cluster, records, policy
  nodes_of_concern: world
  without_departed_load: seen, history, traces
  buoyancy_trigger: policy, *, step
  arithmetic: signals
  troubled_source_nodes: world
  resources_to_query: world
  pods_to_compare: world
  with_pod_use: world, use
  pod_scores: world, grid, *, resource
  build_candidate: world, pod, *, rule, reason, slack
  apply_fall_back: pods, *, fall_back
  is_evictable_kind: pod
  pods_to_size: analysis
  with_memory: analysis, wanted, use, past
  with_memory_growth: analysis, loads
  use_without_pressure: analysis, node
  pods_to_check_for_throttling: analysis
  past_memory_failure: analysis, past
  check_memory_known: analysis
  present_saturation: analysis
  short_of_memory: contention, policy, *, after=
  lasting_misses: analysis
  examined_objectives: analysis
  examines_misses_in: analysis, namespace
  overloaded_nodes: analysis
  memory_sources: analysis
policies.eviction.rules.buoyancy:
  propose: world
  propose_for: analysis, wanted, *, cheapest_first
  relieve: analysis, node, resource, *, since, rise
  blind_spot: analysis
  without_slow_followers: analysis, proposal, resource
policies.eviction.rules.departures:
  evidence: '*, node, pod, **figures'
  grace_in: recorded
  pod_scores_in: recorded
  requests_of: requests
  requests_in: recorded
  PastEvictions: '*, departures=, left_at=, last_by_node=, last_by_workload=, origins=, terminating='
  read_ledger: records, cluster, *, policy=
  PossibleDepartures: staying=
  possible_departures: cluster, *, since
  DepartedSince: bound, since
  leaving_pods: cluster, nodes
  departed_loads: traces, cluster, *, resource, signal
  long_ago: cluster, policy
  has_left: record, cluster
  patience_for: resource
  split_by_grace: candidates, resource, *, policy
policies.eviction.rules.objectives:
  LiveBoundPods: '*, by_node, by_name, workload_of'
  SloSubject: row, pods, workload
  SloReading: '*, pods, average, trouble, breaching'
  Objective: '*, slo, subjects, verdicts, verified, remembers, goal='
  evaluate_objectives: history, inhabitants, *, policy, evictions, goals=
  soft_limit: slo, *, consecutive
  evaluations_averaged: policy
  possibly_breaching: slo, history
  slack_by_pod: objectives
  node_slacks: objectives
  slo_matcher: slo, policy
policies.eviction.rules.registry:
  RuleInput: cluster, policy, analysis
  Rule: '*, name, propose, needs_signals=, gain='
  rules_for: policy, built_in=
  typical_candidate: pod, context
policies.eviction.rules.soft_slo:
  propose: world
  blind_spot: analysis
policies.eviction.what_if:
  EvictionCase: '*, context, history=, pod_use=, measured=, standings=, use=, siblings_unknown='
  EvictionVerdict: '*, proposed, wanted, declined, refusals, destination'
  judge_eviction: case, uid
  EvictionChange: '*, changes, lifts, leaves'
  nearest_changes: case, uid
policies.feasibility.node_filters:
  RejectedNodes: reason, rows, cause=, lacks=
  Predicate: name, closures
  filter_node_usable: _pod, occupancy
  filter_node_affinity: pod, occupancy
  node_affinity_mask: constraints, occupancy
  filter_taints: pod, occupancy
  tolerated: taints, tolerations
  filter_resources: pod, occupancy
  ignored_resources: cluster, scheduler
  filter_extended_resources: pod, occupancy
  filter_host_ports: pod, occupancy
  host_ports_conflict: mine, theirs
  FilterCause: '*, OTHER=, NO_TOPOLOGY_LABEL=, OWN_ANTI_AFFINITY=, VOLUME_AFFINITY=, CLAIM_UNBOUND=, NO_CLAIM=, NO_VOLUME=, USED_BY_POD=, USED_ON_NODE='
  matches_node_affinity: constraints, node
policies.feasibility.pod_filters:
  filter_volumes: pod, occupancy
  filter_csi_drivers: pod, occupancy
  filter_attach_limits: pod, occupancy
  filter_anti_affinity: pod, occupancy
  filter_affinity: pod, occupancy
  held_by_terminating: pod, occupancy, *, waiting=
  filter_spread: pod, occupancy
  eligible_nodes: pod, constraint, occupancy
  RemainingNodes: open, reasons
  run_predicates: pod, occupancy, *, among
  why_infeasible: pod, node, occupancy
policies.model.document:
  PolicyProblem: '*, file, line, path, message, chosen=, only_with='
  PolicyErrors: problems
  path_text: at
  use_core_schema: kind
  YamlDocument: file, data=, lines=, problems=, blank=, merged=
  value_at: data, at
  parse_yaml_document: text, *, file, kind=
  parse_yaml_documents: text, *, file
policies.model.queries:
  expand: query, texts
  fixed_ranges: query
  placeholders_in: query
  find_syntax_error: query
policies.placement.filter:
  Reason: '*, BUOYANCY=, STEERING=, PLANNED=, HELD=, RESERVED=, SHUTS_OUT=, KEPT_ROOM=, PLACEHOLDERS=, SURGE=, LEFT_OUT=, DESTINATION=, AWAITING=, CONDITION=, PLATFORM=,
    SAMPLE='
  PlacementView: '*, reach, buoyancy, ratings=, steered=, hold_over=, emptied=, plan=, plan_first=, passing=, replaces_last=, kept_room=, preemption=, confined_to=,
    reserved=, gathering=, packing=, congests=, nodes='
  CandidateNodes: asked, left, safe
  most_refusals: asked, *, share
  may_empty: '*, share, hold_over'
  hold_left: '*, max_hold, held_for, unschedulable_for'
  check_destination: _pod, field, view
  check_hold: _pod, field, view
  check_reservations: _pod, field, view
  check_plan_anti_affinity: _pod, field, view
  check_congestion: _pod, field, view
  check_steering: _pod, field, view
  check_kept_room: pod, field, view
  FilterDecision: '*, passed, refused=, exempt='
  decide_filter: pod, names, view, *, asked=
  special_nodes: pod, view
  check_placeholders: _pod, field, view
  check_surge: _pod, field, view
  check_left_out: _pod, field, view
  check_checked_node: _pod, field, view
  check_awaiting: pod, field, view
  check_conditions: _pod, field, view
policies.placement.preempt:
  VictimRelief: standing=, relief=
  PreemptionOption: node, priorities=, violations=, look=, most=, victims=
  PreemptDecision: '*, kept=, dropped=, exempt=, veto=, held='
  decide_preempt: pod, options, view
  buoyancy_without: sight, *, include_slack
  averts_outage: pod, replicas, nodes, *, evicted, now
policies.placement.prioritize:
  decide_prioritize: pod, names, view
  neutral: scores
  unrated_score: node, middle, ratings
  pinned_node_for: pod, names, view
  fullest_node_for: pod, names, view
policies.placement.verdicts:
  FilterAnswer: pod, view, decision, opened
  ask_filter: pod, names, view, standing
  view_of_snapshot: pod, context, standings
  describe_placement: answer, nodes, standing
  describe_nodes: nodes, ratings, standing, *, pod=
  describe_standings: nodes, standings, *, left_out, below
policies.plans.barriers:
  BarrierKind: '*, PDB=, JOB=, FLOOR=, GRACE=, AGE=, PRICE=, SIZE=, TOGETHER=, CLUSTER=, NAMESPACE=, NODE=, WORKLOAD='
  Barrier: '*, name, allowed, enough, says='
  lift: situation, bounds
  barriers: situation, entries
policies.plans.in_force:
  SlotObservation: slot, at
  ObeyedPlan: plan, since, told_at=
  obey: before, heard, plan, *, dropped, now
  PlanInForce: plan, nodes, pods=
policies.plans.lifecycle:
  orphaned_plan_outcome: plan, cluster
  passed_validation: plan
  failed_plan_cool_downs: plans, policy, *, now
  disruption_pairs: plan
  plans_to_prune: plans, policy, *, now
  SolveConditions: '*, policy_hash=, hot=, young=, fixed=, allowed='
  state_hash: cluster, circumstances
  SolvedStates: tries=, _lowest_loads=, _cooler_since=
  SolveLoad: '*, at, node_scores, measured_pods, unknown_uses='
policies.plans.pod_tracker:
  PlanPodTracker: plan
  same_for_progress: before, after
  node_of: pod
policies.plans.pod_view:
  barred_by_anti_affinity: pod, names, force, nodes
  HeldPodCount: '*, others, most, already='
  is_held: plan, crowd, *, everybody
  plan_may_come: policy, *, leader_silent_for
  PodPlanView: '*, pod, force, claims, nodes=, whom=, awaited=, open=, held=, rivals='
  pod_plan_view: pod, force, claims, *, nodes, held=
policies.plans.progress:
  broken_reservation: plan, before, now
  Progress: '*, counts, standing=, ending=, waiting=, abort=, needless=, awaits_job='
  progress: plan, now, *, before=
  deadline: plan, evicted_at, *, since, realise_within
policies.plans.room:
  Placeholder: '*, namespace, name, uid, labels=, annotations=, owner=, node=, nominated_node=, scheduler_name=, phase=, ready=, created_at=, bound_at=, started_at=,
    ready_since=, unschedulable_since=, unscheduled=, terminating=, gated=, static=, grace_seconds=, priority=, priority_class=, preempts=, pauses=, requests=, constraints=,
    local_storage=, node_volumes=, claims=, disks=, devices=, groups=, request_parts=, as_created=, soft_spread=, detached=, health='
  placeholder: entry, node_terms=
  KeptRoom: '*, entries=, places=, largest=, spare=, placeholder_room=, node_terms='
  RoomIndex: entries, nodes, pods, *, placeholder_room=, node_terms=
  kept_room: situation, pods=
  newly_unschedulable: situation, *, besides=, near=
  why_not_quiet: situation, room
  moves_left: situation
  moved_lately: pod, situation
  scheduler_node_terms: policy
  suits: node, pod
policies.plans.validation:
  validate_plan: plan, situation, *, resting=, purpose=
  validate_step: plan, entry, situation, *, purpose=
  validate_later_steps: plan, entry, situation, *, purpose=
  check_room_plan: plan, situation
  check_room_gain: plan, situation, *, waiting=
  check_awaited_room: plan, node, context, purpose
policies.scoring.assumed_load:
  LoadChange: at, use
  SampleWindow: '*, newest, rate_window'
  LoadChanges: '*, rows, at, use'
  unseen_share: at, sampling
  use_ratio: use, requested
  assumed_node_load: changes, *, sampling, full_capacity
  assumed_loads: changes, *, newest, rate_window, full_capacity
  with_load: scores, loads
  as_requested: _pod, _resource
  PodPopulation: '*, nodes, pods=, gone=, ratio='
  full_capacity: node, resource, anchors
  newest_samples: saturation, k
  loads_of: saturation, signals, population
  PodTransition: at, pod, workload, ended=
  use_ratios: history, *, signals, requested, turns
  WorkloadPod: pod, workload
  LoadEstimator: '*, ratios=, replicas=, residents=, saturation, signals, nodes'
  estimate_use: history, *, signals, requested, turns
  estimate_use_of: by_node, history, *, signals, ratios_for
  workloads_by_node: by_node
  recent_bindings: pods, *, signals, now
  requested_by_workload: pods
policies.scoring.contention:
  largest_score: scores
  headroom: scores
  contested: scores
  pod_buoyancy: slack, scores
  Trigger: '*, below, clear_above, needed'
  evaluations_over: duration, step
  in_trouble: values, trigger
  ends_trouble: values, trigger
  breaches_now: values, trigger
  Departure: '*, node, at, scores='
  ResourceArithmetic: '*, additive, rate_windows'
  DepartedLoad: '*, node, resource, scores, evicted='
  without_departed: saturation, departures, *, arithmetic, gone=
  NodeContention: '*, saturation, scores, headroom, contested, trouble, yes, remembers'
  detect_contention: saturation, trigger
policies.scoring.moves:
  MoveScores: '*, source, destination, pod, additive, contested, ratios='
  MoveEffect: '*, source, destination, headroom, fits, gains'
  taken_off: score, pod
  put_on: score, pod, *, ratio=
  move_effect: move, *, keep
  BatchMoveScores: '*, source, pod, contested, destinations, ratios'
  BatchMoveEffects: '*, headroom, fits, gains'
  move_effects: moves, *, keep
  headroom_with: scores, added
policies.scoring.node_scores:
  filter_buoyancy: headroom, slack, include
  score_buoyancy: headroom, slack, include
  node_score: buoyancy
  node_scores: buoyancy
  neutral_score: known
  median_of_counts: counts
  SloCompliance: slack, compliance
  WorkloadSlack: '*args'
  NodeSlacks: '*, any=, verified=, objectives=, workloads='
  Standings: '*, nodes, row, headroom, filter_buoyancy, score_buoyancy, scores, full, known, loads, newest'
  score_nodes: saturation, *, include_slack, slacks=, loads=
  Ratings: '*, below=, scores=, capped=, left_out=, ranking='
  Rating: below=, score=, capped=
  rate_node: standing, *, filter_below
  rate_all: standings, *, filter_below
  aged: history, *, at, stale_after
  with_last_known: latest, last, *, stale_after
  next_expiry: history, *, stale_after
policies.scoring.resource_scores:
  below: value, threshold
  above: value, threshold
  round_to_tolerance: value
  amount: resources, resource
  per_unit: resource
  capacity: allocatable, resource
  capacity_ratio: source, destination, resource
  Anchors: zero=, full=
  normalise: raw, anchors
  gated: use, pressure, gate
  pressure_lacking: use, pressure, gate
  shares_of: use, capacity, anchors
  trim_history: history, *, span
  Saturation: '*, times, step, nodes, row, resources, scores, states, whole, verified, newest_sample, pressure, gates, by_use='
  compute_saturation: history, signals, *, nodes
  fresh_values: grid
  coverage: saturation, *, among
  estimated_pressure: use
  Measured: '*, nodes=, fresh=, ever=, unsupported='
policies.scoring.slack:
  slack_at_most: measured, objective
  slack_at_least: measured, objective
  samples_wanted: window, step
  samples_kept: window, step
  average_slack: slack, *, wanted, kept
  SoftLimit: '*, objective, more_is_better, window, trigger'
  IndicatorSamples: '*, values, times, step, since, judged_from, ranges='
  SoftLimitResults: '*, average, trouble, breaching'
  slacks_of: values, limit
  evaluate_soft_limit: samples, limit
policies.values.cluster:
  Taint: key, value, effect
  Node: '*, name, uid=, labels=, annotations=, addresses=, taints=, allocatable=, cordoned=, ready=, terminating=, created_at=, ready_since=, declared_features=,
    conditions=, reserved='
  why_unusable: node
  ready_for: node, now
  WorkloadRef: kind, namespace, name
  Workload: '*, ref, uid=, wanted=, rollout=, update_revision=, annotations=, strategy=, node_storage=, gateway='
  Pdb: '*, namespace, name, selector, disruptions_allowed, healthy=, desired_healthy=, always_allows_unhealthy=, failure=, never_allows='
  Cluster: '*, now, nodes=, pods=, workloads=, workload_of=, pdbs=, claims=, volumes=, storage_classes=, csi_nodes=, csi_drivers=, volume_attachments=, namespace_labels=,
    groups=, dra_resources=, unreadable=, templates=, enrolled='
  newly_ready: cluster, min_age
  list_of: workload, controller
  NodeCondition: type, status, since=
  is_closed: node
  has_latency_annotation: cluster
  wanted_by_job: ref, cluster
policies.values.evictions:
  Scope: '*, POD=, WORKLOAD=, NODE=, NAMESPACE=, CLUSTER='
  Refusal: rail, message, scope=, no_surge=
  PlacementGain: otherwise, holds
  Candidate: '*, pod, node, rule, reason, workload=, evidence=, scores=, hypothetical=, gain=, needs_extender=, action=, surge=, replacement=, memory_lasts='
  Proposal: '*, rule, trouble, node=, workload=, candidates=, refusal=, overload=, max_victims='
  Victim: '*, candidate, destination, destination_headroom=, alternatives='
  Outcome: '*, proposal, victim=, refused='
  RecordState: '*, INTENT=, ACCEPTED=, REFUSED=, DENIED=, UNKNOWN=, OBSERVED='
  Landing: '*, PENDING=, MOVED=, RETURNED=, SCALED_DOWN=, TIMED_OUT='
  Verification: '*, landing=, replacement=, replacement_uid=, node=, ready_at=, before=, after=, benefit=, left_at='
  EvictionRecord: '*, name, pod_uid, pod, namespace, node, rule, reason, at, ended_at=, state=, workload=, controller=, destination=, alternatives=, writer=, policy_hash=,
    answer=, evidence=, verification=, resource_version=, surge='
  Action: '*, MOVE=, RESTART=, CLEAN_UP='
  Gain: '*args, **kwargs'
  Overload: '*, resource, additive, score, gap, needed, pressure=, leverage=, pods=, unmeasured=, for_objective='
  Verdict: '*, HELPED=, IN_VAIN=, UNKNOWN='
  Benefit: '*, verdict=, removed=, seconds=, at=, final='
  ObstacleKind: '*, UNSUITED=, NO_PROBE=, BUSY=, NO_NODE='
  SurgeObstacle: kind, message
  Urgency: '*, MEMORY=, LOAD=, REPAIR=, OPTIONAL='
  as_evidence: '**facts'
simulator.cluster:
  node: name, *, cores=, gigabytes=
  deployment: name, *, namespace, replicas, cores, annotations=, spec=
  budget: name, *, namespace, unavailable=
  spread_over_nodes: name, *, strictly=
  SimulatedCluster: seed=, machine=, loads=, start_after=, preemption=, solve_pace=, memory=, packs=
  daemon_set: name, *, namespace, cores
  as_job: workload, **spec
simulator.controllers.workloads:
  kind_named: plural, group=
  owned: store, kind, owner
  owner_in: store, kind, raw
  object_to_reconcile: store, kind, change, *, makes
  reference_to: owner
  active: pods
  pod_from: template, owner, **meta
  GarbageCollectorController: ''
  ReplicaSets: ''
  Deployments: ''
  StatefulSets: ''
  counts_of: store, owner
simulator.kube.connection:
  ApiBackend: '*args, **kwargs'
  Connection: server, user, rights=
simulator.kube.encoding:
  manifest: plural, **metadata
  encode_node: node, *, now
  encode_pod: pod, *, now
  encode_owner: owner
  encode_selector: selector
  encode_pod_group: group
  encode_storage: cluster
  encode_template: template
  encode_node_storage: entries
simulator.kube.faults:
  RecordedCall: '*, user, method, path, target, query=, body=, at='
  ApiCallLog: ''
  InjectedFault: '*args, **kwargs'
  Fail: failure
  Unconnected: ''
  LostAnswer: ''
  LostRequest: ''
  Delayed: seconds
  Before: happen
  After: happen
  Faults: ''
simulator.kube.objects:
  copied: value
  merged: target, patch
  timestamp: seconds
  seconds: text
  FailureCause: type, message
  Failure: status, reason, message, causes=, retry_after=, details=
  not_found: plural, name
  conflict: plural, name, why
  invalid: plural, name, why
  bad_request: why
  too_many_requests: ''
  expired: why
  ServedKind: '*, group, version, plural, name, namespaced=, status=, conditional='
  Target: '*, kind, namespace=, name=, subresource='
  kind_named: plural
  kind_of: raw
  parse_path: path
simulator.kube.rbac:
  Grant: '*, groups, resources, verbs, names=, namespace='
  Rights: grants
  rights_of: objects, account, *, namespace
simulator.kube.server:
  RequestRouter: '*, lister, writer, webhooks='
  SimulatedController: '*args, **kwargs'
  ApiServer: clock=, *, controllers=, reaction_time=, share_lists=
  NonBlockingApi: server, user, rights=
simulator.kube.store:
  StoreChange: '*, version, kind, type, now, before='
  key_of: raw
  controller_of: raw
  Store: clock
  parse_labels: text
  selector_of: raw
  field_value: raw, path
  parse_fields: text, kind
  request_predicate: query, kind, namespace
  ListContinuation: version, left
  Lister: store, _open=, _tokens=
  Index: '*args, **kwargs'
simulator.kube.watches:
  Stream: '*, path, target, query, position, frozen=, ended=, broken=, pending=, idle_at='
  Watches: '*, store, clock, changed, _open='
  bookmark: kind, version
simulator.kube.writes:
  admit: kind, raw, store
  DeleteOptions: '*, grace=, uid=, resource_version=, dry_run='
  Writer: '*, store, clock, later, lost_nodes=, pod_webhooks='
  with_condition: status, kind, value, *, at, **more
  evict: writer, key, body, query
  is_ready: pod
  matching_pdbs: writer, pod
simulator.loads:
  Profile: '*, cores, cache=, bandwidth=, latency=, sways=, curve='
  Machine: '*, cores=, cache=, bandwidth='
  NodeDemand: cpu=, cache=, bandwidth=
  DemandModel: profiles=, surges=, idle=
  demand_oscillation: pod, moment, *, share=
  contention: demands, machine
  cpu_pressure: demand
  cache_misses: demand
simulator.page:
  PageRecorder: cluster, *, name, policy=
  write_page: file, runs, *, title, notes=, summary=
  RunSummary: '*, description=, totals=, warnings='
simulator.prometheus:
  SimulatedScrape: '*, at, values, places'
  RunningPod: name, app, node
  ReplaySource: '*args, **kwargs'
  Scraper: '*, server, loads, machine=, memory=, interval=, lag=, noise=, seed=, silent=, scrapes=, archive=, replayed='
  running: pods
  contentions: pods, demands, machine
  SimulatedPrometheus: policy, scraper, down=
  series_of: labels, times, found
  SequentialQueries: ''
  simulated_reader: policy, scraper, inventory, clock
  InProcessSlacks: policy, scraper, pods, clock, *, by_workload=
  extender_reader: policy, scraper, inventory, clock
simulator.replay.controller:
  DisplacedPod: recorded, name, node
  ReplayController: server, recording, *, opt_in=
simulator.replay.objects:
  recorded_states: recording
  supporting_objects: cluster
  pdb_object: pdb
simulator.replay.signals:
  ReplayedSignals: policy, series, *, times, step, pods
simulator.replay.trial:
  ReplayTrial: recording, policy, *, seed=, enrol_all=
  recording_notes: recording
simulator.scenarios.model:
  NodePool: '**data'
  PodRequests: '**data'
  PodUsage: '**data'
  ServiceLatency: '**data'
  WorkloadSpec: '**data'
  ScaleAction: '**data'
  SurgeAction: '**data'
  ScenarioEvent: '**data'
  ScenarioSpec: '**data'
  shipped_scenarios: ''
  read_scenario: path
  AutoscalerSpec: '**data'
  PodReadiness: '*, probe=, after='
  NodeChange: '**data'
  DrainAction: '**data'
  ResizeAction: '*, workload, pods=, cpu=, memory='
  DaemonSetAction: '**data'
simulator.scenarios.trial:
  ScenarioTrial: scenario, policy, *, seed=, installed=, downtime=
simulator.scheduling.cache:
  ClusterEventKind: '*, NODE_ADDED=, NODE_CHANGED=, NODE_REMOVED=, POD_BOUND=, POD_CHANGED=, POD_GONE=, POD_TOUCHED=, ITSELF=, STORAGE=, DEVICES='
  Event: '*, what, node=, old_node=, pod=, old_pod=, most='
  SchedulerOccupancy: cluster
  Cache: _standing, raw_nodes=, bound=, _nodes=, _pods=, _others=, _services=, _owners=, _budgets=, _renewed=
  read_bound: change, known
  has_ended: raw
simulator.scheduling.extenders:
  ExtenderError: text, *, seconds=
  Extender: '*args, **kwargs'
  WsgiExtender: '*, app, name=, path=, verbs=, weight=, managed_resources=, ignorable=, node_cache_capable=, latency=, timeout=, down='
  ExtenderChain: extenders, cache
simulator.scheduling.filters:
  fit_error: nodes, reasons, more=
  Plugin: name, predicate, says, lasting
  insufficient_message: resource
  Diagnosis: '*, open, unresolvable, reasons=, plugins='
  diagnose: pod, standing, *, among
  FilterRejection: reasons, plugins, lasting
  NodeTrial: '*args, **kwargs'
  node_trial: info, node, standing, nominated
  ResourcesTrial: info, node, standing, nominated
  AllFiltersTrial: info, node, standing, nominated
simulator.scheduling.pods:
  SoftConstraints: '*, spread=, nodes=, pods='
  PodInfo: pod, raw, counted, wishes
  read_pod: raw
  PreemptionPdb: namespace, selector, allowed, disrupted
  read_budget: raw
  split_by_pdb_violation: pods, budgets
  Nominations: _on=, _node_of=
simulator.scheduling.preemption:
  DryRunCandidate: node, victims, violations
  PostFilterResult: says, nominate=, victims=
  Preemption: '*, standing, nominations, budgets, consult, random'
simulator.scheduling.queue:
  worth_requeuing: event, pod, refused_by
  Pool: '*, ACTIVE=, BACKOFF=, ERRORS=, ASLEEP='
  QueuedPodInfo: info, since, pool=, ticket=, refusals=, errors=, refused_by=, tried_at=, tries=
  Queue: _all=, _heaps=, _asleep=, _tickets=
simulator.scheduling.scheduler:
  KubeScheduler: server, *, name=, extenders=, preemption=, seed=, other_names=, packs=, samples=
  existing_objects: writer
simulator.scheduling.scores:
  spread_scores: info, standing, chosen, siblings
  affinity_scores: info, standing, chosen
  score: info, standing, chosen, siblings, *, packs=
  least_allocated: info, standing, chosen
  balanced_allocation: info, standing, chosen
  taint_scores: info, standing, chosen
  node_affinity_scores: info, standing, chosen
simulator.services:
  SolvePace: '*, seconds=, effort=, resident='
  policy_file: text
  own_pod: name
  WatchPollTrigger: server
  SimulatedExtender: server, scraper, policy, *, name=, page=
  SimulatedDescheduler: server, scraper, policy, *, seed=, pace=, name=, rights=
  PacedSolver: solver, wait, seconds=, effort=
simulator.story.observations:
  ReportedDecision: '*, kind, rule, node, pod, rail, why'
  RecordedMove: '*, pod, workload, rule, reason, source, state, landing, replacement, node, surge='
  decisions: report
  move: record
  GroundTruth: '*, at, waiting, demand, pods, slowest, slow_on, free'
  read_ground_truth: cluster, *, began
  BusiestNode: name, use, load
simulator.story.results:
  ScenarioAssertion: sentence, true
  scenario_assertions: alone, ours
  minutes: story, what
  picture: alone, ours
  overloaded_minutes: story
simulator.story.run:
  ScenarioFrame: '*, moment, news, injected=, busiest='
  Refused: at, decision
  ScenarioRun: policy, seed=, frames=, refused=, evicted=, moves=, plans=, beginning=, ending=, granted=, open_recorder=, recorder=
simulator.story.scenario:
  ScenarioWorkload: '*, name, replicas, request, profile, vetoed=, beside='
  PodSurge: pod, cores
  latency_surge: pods
  overload_surge: pods
  policy: preset
  demo_policy: ''
simulator.traces.files:
  TraceWorkload: '*, name, arrival, departure, replicas=, milliCpu, memoryBytes, priority='
  WorkloadTrace: '*, kind, seconds, nodes, nodeMilliCpu=, nodeMemoryBytes=, workloads'
  TraceFileError: path, *errors
  generate_trace: shape, seed
  encode_trace: content
  read_trace: path
simulator.traces.generator:
  Pareto: low, high, exponent
  pareto_with_mean: low, high, mean
  FleetWorkload: '*, name, requests, tier, replicas'
  geometric: count, *, ratio=
  WorkloadGenerator: chance, *, tiers
  Shape: '*, nodes=, tiers=, gap=, lasts='
  WorkloadLifetime: '*, workload, comes, goes'
  trace: shape, seed
  average_demand: stays, shape
simulator.traces.monitor:
  PodHistory: '*, workload, created, started=, deleted=, node=, disruption='
  TraceMetrics: '*, usage, usage_bound, pods, never_ran, latency, wait_per_replica, sampled_latency, natural_ends, preemptions, evictions, sampled_deletions, placed_by_plans,
    plans, plans_completed, plans_repaired, solves'
  TraceMonitor: trace
simulator.traces.playback:
  TracePlayback: trace, policy=, *, preemption=, pace=
simulator.trials.comparison:
  PodDifference: at, pod, kind, sides
  format_elapsed: seconds
  changed_settings: first, second
  pod_differences: outcomes
  landing_node: record
  eviction_text: record, outcome
  wait_text: wait
simulator.trials.outcome:
  Trial: '*args, **kwargs'
  RefusalSpan: '*, subject, rail, message, first, last, cycles='
  PodWait: '*, pod, since, message, seconds=, pending=, node='
  TrialOutcome: '*, name, policy, start, records=, refusals=, plans=, waits=, preempted=, cycles=, troubles=, no_plan=, measures=, missing_queries=, warnings=, overload=,
    holds='
  OutcomeCollector: trial, *, name, policy
  selection_warnings: policy, pods
sources.kube.custom_resources:
  custom_path: namespace, plural, name
  decode_enum: kind, text, otherwise
  encode_ref: ref
  decode_ref: raw
  finite: figures
  records_path: namespace, name=
  reports_path: namespace, name=
  encode_record: record, namespace
  encode_record_status: record
  decode_record: raw
  plans_path: namespace, name=
  slots_path: namespace, name=
  oversize: plan, namespace
  encode_plan: plan, namespace
  encode_plan_status: plan
  decode_plan: raw
  encode_slot: slot, namespace
  decode_slot: raw
  encode_benefit: benefit
sources.kube.decode:
  decode_node: raw
  decode_device_class: raw
  decode_pdb: raw
  decode_claim: raw
  decode_volume: raw
  decode_storage_class: raw
  decode_csi_node: raw
  decode_csi_driver: raw
  decode_volume_attachment: raw
  groups_of: spec, *, namespace, labels, annotations, owner
  decode_pod_group: raw
  decode_coscheduled: raw
  decode_cordoner: raw
sources.kube.decode_fields:
  MalformedObject: '*args'
  decode_checked: decode, raw
  name_of: raw
  DecodeCache: decode, *, limit=
  intern_text: text
  intern_or_none: text
  labels_of: raw
  unix_seconds: text
  unix_seconds_or_none: text
  rfc3339: seconds
  resources: raw
  label_selector: raw
  node_terms: raw
  topology_terms: raw
  driver_of: provisioner
  disk_of: source
  in_tree_source: disk
  ListDecoder: decode
  describe_fault: fault
  pod_constraints: spec, *, namespace, labels
  has_soft_spread: spec
  repelling_constraints: spec, *, namespace
sources.kube.decode_pods:
  pod_requests: spec, status
  pod_constraints: spec, *, namespace, labels
  repelling_constraints: spec, *, namespace
  decode_pod: raw
  decode_lean_pod: raw
  controller_of: metadata
  has_soft_spread: spec
  decode_lean_pod_with_protections: raw
  decode_health: status, *, ready
  handed_out: status, side
  decode_lean_pod_with_constraints: raw
  decode_device_claims: spec, status
sources.kube.extender_proxy:
  ExtenderPod: '*, namespace, name, port, node=, phase=, ready=, loopback=, service='
  AdminPage: status, body
  find_replicas: api, namespace, *, service=
  get_page: client, replica, path, *, query=, timeout=
  ForwardingForbidden: '*args'
sources.kube.informers:
  OnChange: '*args, **kwargs'
  ReflectorTiming: '*, clock=, seed='
  Reflector: api, kind, on_change, *, pace=
  ObjectChange: kind, before, after
  WatchSettings: '*, kinds=, server_time=, health=, clock=, stale_after=, seed='
  ClusterWatch: api, *, settings=, on_change=
sources.kube.related:
  ObjectQuery: kind, namespace=, fields=, labels=
  named: kind, name, namespace=
  RelatedObjects: api, pool
sources.kube.workloads:
  PodController: '*, workload, owner=, selector=, template=, terminating=, failure='
  decode_deployment: raw
  decode_replica_set: raw
  decode_stateful_set: raw
  decode_daemon_set: raw
  decode_job: raw
  assemble_cluster: stores, *, now, unreadable, skipped, resolver=
  workload_of: pod, find
  workloads_of: stores
  ScaleReader: api, clock
  controller_refs: pod
  WorkloadResolver: ''
  replica_test: owner, ref, find
  speaks_for_siblings: replica
sources.prometheus.client:
  PrometheusSource: settings, *, clock=
  require_complete: answer
sources.prometheus.responses:
  QueryError: '*args'
  SourceUnreachable: '*args'
  SourceTimedOut: '*args'
  QueryRefused: status, message
  AnswerMalformed: '*args'
  AnswerPartial: '*args'
  DateHeader: date, received
  Series: labels, times=, values=, fault=
  Span: '*, start, end, step'
  PackedSamples: times, values
  format_series_labels: labels
  vector: result
  matrix: result
  compact: answer
  decode: body
  without_annotations: warnings
  label_name: name
sources.recordings.format:
  RecordingLine: ''
  RecordingHeader: '*, kind=, version=, start, step, masked=, namespace=, queries=, rate_windows='
  SamplesLine: '*, kind=, start, count, values=, failed='
  ClusterChange: '*, changed, removed'
  exceeded_limit: '*, nodes=, pods=, samples=, size='
  with_queries: policy
  query_digests: policy, *, recorded=
  change_between: before, after
  apply_change: before, change
  for_recording: snapshot, *, keep_ended=
  HistoryLine: '*, kind=, at, values='
  differs: old, new
  digest_of: kind, query
sources.recordings.reading:
  RecordedSeries: '*, row, values, failed_steps=, times='
  Recording: '*, header, snapshot, times, changes=, series=, truncated=, from_snapshot='
  read_recording: path, *, whole=
sources.recordings.recorder:
  RecordingTooLargeError: '*args'
  NoSignalsError: '*args'
  SignalSampler: '*args, **kwargs'
  PrometheusSampler: policy, source, clock
  MetricsServerSampler: policy, api, *, beside=
  ClusterRecorder: '*, path, api, clock, namespace, samplers, stop, warn, masked='
sources.runtime:
  Clock: '*args, **kwargs'
  SystemClock: ''
  TaskState: '*, STARTING=, RUNNING=, FAILING=, STOPPED='
  TaskHealth: '*, state=, restarts=, detail='
  Health: ''
  supervise: name, run, *, stop, health, clock=
  spawn_with_pipe: module, *arguments
  spawn_with_stdio: module
  wait_or_kill: child
  GcControl: ''
  keep_freed_memory: ''
sources.signals.grids:
  NameResolver: '*args, **kwargs'
  NodeNameResolver: nodes, labels
  PodNameResolver: live, *, namespaces, pods
  WorkloadNameResolver: '*, namespaces, workloads'
  without_port: value
  SampleTable: '*, objects, values, present, trouble='
  Ages: '*, table, stale_after'
  tabulate: series, naming, times, *, resolved=, merge=
  ages_of: moments, times
  grid_of: table, ages
  align_to_step: at, step
  ResolvedNames: _known=
sources.signals.metrics_server:
  UsageSample: '*, name, at, amounts='
  MetricsServerReader: policy, api, inventory
  read_pod_usage: api, pod
sources.signals.narrowing:
  narrow: query, labels, pattern
  NarrowingReader: policy, source, inventory, *, clock=, asker=
  NarrowedQueryRunner: policy, inventory, *, residents, replicas
  ProxiedPrometheus: api, path, *, name, timeout
  node_pattern: nodes
  sample_nodes: nodes
  on_sampled_nodes: selector, policy, nodes
  only_for: objects, ask, *, name, policy, inventory
sources.signals.prober:
  Prober: run_probes, *, policy, targets, clock
  probe_in_child: policy, targets, stop
  main: ''
sources.signals.slack:
  SlackWorker: '*args, **kwargs'
  SlackPoller: policy, pods, *, clock=, decoding=, open_child=, by_workload=, start_worker=, windows=, rests=
  placement_messages: told, places
sources.signals.slack_worker:
  PipeClosed: '*args'
  write_frame: pipe, message
  read_frame: pipe
  SlackColumns: limit, *, step
  pod_slos: policy
  polled_slos: policy, *, by_workload
  SlackAggregator: policy, source, *, by_workload=
  serve: folder, incoming, outgoing
  main: ''
  serve_requests: connection, aggregator
sources.text_files:
  read_utf8: path, *, most=
  read_secret: path
  read_token: path
  as_utf8: content
  reject_bom: file
extender.packed_calls:
  filter_packed: pod, names, view, table
  score_packed: names, table, ratings, pod=
  score_fullest: pod, names, view, table
extender.packed_names:
  PackedNames: text, count
  IndexedNames: text, data, starts, lengths
  NodeTable: nodes=
sources.kube.catching_up:
  catch_up: api, kind, known
sources.kube.trimming:
  trimmed_list: payload
  is_one_cordoned_node: payload
sources.prometheus.columns:
  Columns: labels, counts, times, values
  ColumnarSeries: initlist=
  decode_columns: body, expected
bayplan.assess.advice:
  Invocation: '*, arguments=, kubeconfig=, context=, namespace=, registry=, values=, wrote_values='
  write_policy_text: assessment, prometheus
  next_commands: assessment, written, given
  setup_lines: assessment, prometheus
  gains_from_drains: assessment
  scope_lines: layout
  prometheus_lines: signals, given
bayplan.assess.assessment:
  Assessment: '*, at, pods, has_nodes, basis, prometheus_url, use, seconds, overloads, misplaced, stuck, waiting, gain, mobility, unknown, consolidation=, by_signals=,
    judged_by=, estimated_for=, hot_now=, drains=, layout=, partial=, health=, workloads=, requests=, proposals=, price=, knows_budgets=, missing_nodes=, unsized=,
    saving_doubt=, input_doubt=, writes='
  assess_cluster: inputs, *, past, chosen=, namespace=, asked=, writes=
  as_json: assessment, *, policy, commands
  default_choice: ''
bayplan.assess.fewer_nodes:
  find_fewer_nodes: cluster, policy, use, *, known=, search=
  Search: '*, namespace=, seed=, most_nodes=, time_limit=, gains=, stop='
  needs_use: inputs
  consolidate_inputs: inputs, chosen, search, *, use
  peak_standings: use, policy
  why_not_judged: inputs
  find_unsized: cluster
  why_requests_mislead: answer, cluster
bayplan.assess.gain:
  Gain: '*, start, end, nodes, overload_without, overload_with, moves, cluster_full'
  PresentCluster: '*, cluster, occupancy, workloads, movable'
  estimate_gain: present, use, source, policy, *, swaps=
bayplan.assess.inputs:
  AssessInputs: '*, cluster, source, basis, prometheus_url=, unknown=, hot_now=, server_version=, snapshot=, surroundings='
  read_live: api, stack, *, prometheus
  read_saved: paths, stack, *, prometheus, whole=
  policy_of: chosen, inputs
  with_snapshot: inputs, snapshot, *, keep_load
  prometheus_inputs: cluster, use, url, unknown
  saved_metrics: cluster, objects
bayplan.assess.overload:
  Cause: '*, workload, use, requests'
  Overload: '*, node, resource, seconds, peak, causes='
  Workloads: cluster
  find_overloads: use
  find_causes: overload, use, source, workloads
bayplan.assess.pods:
  PodTrouble: '*, pod, kind, reason'
  Hold: '*, rail, reason, pods, example, remedy'
  Mobility: '*, pods, movable, holds'
  find_misplaced: cluster, *, has_all_pods=
  find_stuck: cluster
  admitting_nodes: pod, occupancy, nodes
  find_waiting: cluster, occupancy
  find_mobility: cluster, policy
bayplan.assess.report:
  render_report: assessment, *, policy, commands, values=
bayplan.assess.screen:
  screen_lines: assessment, commands, *, wrote_values=
bayplan.assess.wording:
  Detail: subject, text, notes=
  Section: headline, details=, is_gain=, is_whole=
  describe_source: assessment
  sections: assessment
  moment: seconds
  in_hours: seconds
  alerts: assessment
bayplan.chart_schema:
  definitions: ''
  render: folder=
bayplan.consolidation:
  as_json: answer, cluster
  headline: answer
  answer_lines: answer, policy
  pins_by_rail: answer
  describe_gain: gain, answer, *, priced
bayplan.doctor.consolidation:
  check_component: installation
  check_nodes: installation
  check_cluster_autoscaler: installation
  check_karpenter: installation
  check_other_descheduler: installation
  check_packing: installation
  check_local_data: installation
bayplan.doctor.enrolment:
  check_enrolment: installation
  is_installed: installation
  can_be_enrolled: installation, pod
  enrolment_step: installation, pods
  opt_in_step: policy, namespaces
bayplan.doctor.history:
  check_history: policy, source, inventory, *, at
bayplan.doctor.rules:
  check_rule_scopes: installation
bayplan.doctor.scheduler_rules:
  check_profiles: installation
bayplan.doctor.scope_fixes:
  extended_schedulers: installation
  scheduler_steps: installation, pods
  scope_steps: installation, pod, live
  can_be_in_scope: pod, scope
  webhook_steps: installation, pods
bayplan.doctor.state:
  check_pause: reader
  check_state: reader
  why_starting: reader, status
bayplan.doctor.surge:
  check_component: installation
  why_unfenced: installation, account, *, fence, fenced=
  check_detached: installation
  check_fence: installation
  check_admission: installation
bayplan.doctor.versions:
  check_scheduler_version: installation
  lacks_enrolment: installation
  check_cluster_version: installation
bayplan.explain.consolidation:
  explain_pin: context, pod
  explain_emptying: inputs, context, name
bayplan.explain.load:
  LoadUnreadableError: '*args'
  LoadReader: api, pool, policy, prometheus
  measured_scores: row
  describe_load: scores, full_at=, *, pressure=
  reported_users: report, node, resource, *, pods, policy, now
  describe_user: user
  full_shares: policy
  measured_pressure: row
  newest_scores: found
  newest_pressure: found, node
bayplan.explain.replacement:
  replacement_differences: pod, cluster, scheduler
bayplan.importing.command:
  import_policy: file, *, interval, pick
bayplan.importing.evictor:
  Evictor: '*, scope, evicts_local_storage, protects_claims, protected_classes, is_preference_mandatory'
  read_evictor: args
bayplan.importing.finding:
  FoundPolicy: '*, policy, origin, running=, caveats='
  find_policies: text
bayplan.importing.packing:
  Packing: '*, plan, scope, eviction, evictor, taken'
  read_packing: profiles, rules, schedule, limits
bayplan.importing.plugins:
  validate: section, settings
  percentages: args, key
  Plugin: point, translate, difference=, selects_by=
bayplan.importing.profiles:
  Profile: '*, name, evictor, plugins'
  read_profiles: policy
bayplan.importing.schedule:
  Schedule: interval, windows=
  read_schedule: running, flags
bayplan.importing.scopes:
  selector: args, key, *, to
  lists: args, key, *, to
  owner_kinds: args
  excluded_owners: args
  both: first, second
  other_nodes: text
bayplan.importing.settings:
  CannotImportError: '*args'
  Outcome: '*, SAME=, OTHERWISE=, NOT_HERE=, NEVER_RAN='
  Note: outcome, setting, text
  Settings: values, label, notes, written_as=, _read=
bayplan.importing.translation:
  Translation: '*, policy, notes'
  translate: found, *, interval=
bayplan.interrupts:
  interruptible: ''
  stop_on_signals: stop=
bayplan.status.moves:
  describe_moves: records, *, acting=
  describe_plan: plan
bayplan.status.printing:
  render: status
bayplan.status.reading:
  StatusReader: api, pool, *, namespace
bayplan.tables:
  FilteredConsole: '*, width'
  console: ''
bayplan.terminal:
  echo: '*lines, err='
  echo_document: document
  escape_document: text
  LogHandler: stream=
  writing: '*, err='
  Task: title, share=, began=
  progress: title
descheduler.closing:
  close_node: api, name, *, by, until, only_if
  open_node: api, name, cause, *, at, only_if
  unmark_node: api, name, *, only_if
  list_marked: api
  open_all: api, cause, *, at
descheduler.controls:
  ControlsReader: '*, api, namespace, clock, rejection=, schedulers='
descheduler.cycle_moves:
  CycleMoves: deps
descheduler.cycle_signals:
  CycleSignals: open_reader, *, rules, timed
descheduler.detaching:
  read_pod: api, pod
  is_attached: raw
  list_detached: api
  detach: api, raw, *, move, deadline, dry_run=
  give_back: api, pod, *, move
descheduler.enrolment:
  EnrolmentKeeper: '*, api, namespace, clock, leads, wait'
  wait_for_admission: api, namespace, *, enrols, wait
  recreate_stranded: api, *, wait, may_go_on=
descheduler.handover:
  HandoverDependencies: '*, api, namespace, holder, watch, controls, events, reporter, metrics, clock, leads, stopping, policy'
  HandoverKeeper: deps
descheduler.judging:
  judge: state, open_reader
descheduler.ledger_archive:
  period_at: now
  period_of: raw
  LedgerArchive: periods=, listed_at=
descheduler.moving:
  Mover: api, *, keeper, clock, controls, policy, leads, stopping
descheduler.obstacles:
  ObstacleFinder: api, *, clock, namespace
descheduler.plans.consolidation.answers:
  CancelledError: '*args'
  Answers: latest=, _state=, _policy_hash=, _solved_at=, _due_at=, _dip=, _single=, _searched=, _peaks=
  summarize: answer
  to_report: answer, policy
descheduler.plans.consolidation.dry_run:
  consolidate_snapshot: snapshot, policy, *, own_namespace, stop, seed=, enrolled=, most_nodes=
  consolidation_as_dict: answer
  pin_as_dict: pin
descheduler.plans.consolidation.emptying:
  Consolidator: keeper, answers=, _moves=, _doubted_at=, _planned=, _waits_for=, _failures=, _checked_at=, _forbidden_until=
descheduler.plans.consolidation.finding:
  find_consolidation: question, stop, *, solver=
descheduler.plans.consolidation.load:
  PeakLoad: context, measured, *, enforcing
descheduler.plans.consolidation.placement:
  PlacementGuards: layout, *, closed
descheduler.plans.consolidation.problem:
  PosedConsolidation: '*, survey, layout, problem, unit_price'
  pose: survey
descheduler.plans.consolidation.recheck:
  check_moves: context, moves, nodes, *, measured
descheduler.plans.consolidation.surge_checks:
  find_checking_surges_last: question, find
descheduler.plans.consolidation.survey:
  ConsolidationInput: '*, context, time_limit, measured=, must_empty=, most_nodes=, only=, avoid=, resting=, enforcing=, seed='
  pinned: pins
  Survey: question, *, moving=
descheduler.plans.disruptions:
  PlanProgressMonitor: guard, loaded, surroundings, validated=, since=, evicted_at=, _seen=
  DisruptionRunner: watch, journal
descheduler.plans.given:
  plan_given_moves: moves, question, template
descheduler.plans.installation:
  enter_gate: tools, name
  await_replica_liveness: tools
  install: guard
  take_slot: tools, plan
  await_acknowledgement: guard
descheduler.plans.nominations:
  Nominator: api, plan
  pending_nominations: plan, cluster
descheduler.plans.posing:
  SolveInput: '*, situation, time_limit, policy_hash=, solved=, relief=, measured=, resting=, purpose=, for_room=, only_if_quiet=, start=, named=, give_way=, to_judge='
  ComputedPlan: '*, plan=, why_none=, refusal=, built=, solution=, state=, seconds=, question=, skipped_load='
  GivenMoves: '*, targets, surge_only='
  given_moves: question
  problem_to_solve: question
descheduler.plans.preferred_targets:
  with_preferred_targets: built, solution, options
descheduler.plans.surges:
  PlanSurges: guard, *, evicted, failed=
descheduler.plans.violation_requests:
  ViolationRequests: ask
descheduler.plans.violations:
  build_for_violations: context, misplaced, *, measured, resting
descheduler.reserving:
  ReservationWaiter: '*, api, namespace, clock, pause'
descheduler.solver.checker.consolidation:
  check_consolidation: consolidation, nodes, moves
descheduler.solver.checker.steps:
  Replay: problem, moving
  least_count: spread, counts, domains
descheduler.solver.clock:
  SolveClock: options, stop, *, pods
descheduler.solver.consolidation.bounds:
  Relaxation: bound, taken, gain
  Choice: chosen, weight, most, least
  Knapsack: cluster, solve
  solve_by_tightest_row: values, uses, limits
descheduler.solver.consolidation.cluster:
  MarginRoom: '*, name, inside, room, request, spare, partial, outside'
  Cluster: consolidation
  covers: room, request
  usable_amounts: amounts, requests
  distinct_rows: rows
descheduler.solver.consolidation.exact:
  ExactResult: nodes, places, score, bound
  ExactModel: cluster, prepared, areas
  exact_models: cluster, areas
descheduler.solver.consolidation.exchanges:
  NodeSearch: placer, knapsack
descheduler.solver.consolidation.heuristic:
  HeuristicSearch: cluster, clock, stop, *, seed, solve=
descheduler.solver.consolidation.incumbent:
  Incumbent: placer, knapsack, stop
descheduler.solver.consolidation.obstacles:
  find_obstacles: packing
descheduler.solver.consolidation.optimising:
  OptimisingSearch: cluster, clock, stop, *, seed
descheduler.solver.consolidation.ordering:
  OrderedPlan: nodes=, moves=, score=
  put_in_order: placer
descheduler.solver.consolidation.packing:
  Score: closed, weight, saving
  Packing: cluster
descheduler.solver.consolidation.pattern_program:
  PatternProgram: sizes, knapsack, placer, most_weight, clock
  follow: patterns, sizes, placer, may_empty
descheduler.solver.consolidation.patterns:
  Pattern: group, leaving, slots=, emptied=
  Sizes: cluster, size_of
descheduler.solver.consolidation.placing:
  Placer: packing, clock, random
descheduler.solver.consolidation.problem:
  Margin: '*, resource, share, sites, credit='
  ConsolidationProblem: '*, problem, weights, closed=, margins=, max_nodes=, max_departures=, all_or_nothing='
  Move: item, site, serves
  ObstacleKind: '*, NO_DESTINATION=, BUDGET=, MARGIN=, MAX_NODES=, CONSTRAINT=, NO_ROOM='
  Obstacle: kind, item=, name=
  Consolidation: '*, nodes=, moves=, weight=, cost=, nodes_bound=, weight_bound=, cost_bound=, proven=, obstacles=, timings=, troubles='
descheduler.solver.consolidation.programs:
  solve_linear: values, uses, limits
  SmallSolver: clock, seed
descheduler.solver.consolidation.solving:
  Consolidating: '*args, **kwargs'
  consolidate: consolidation, options, stop, *, solver=
descheduler.solver.consolidation.stages:
  search: consolidation, options, stop
descheduler.solver.consolidation.ties:
  DomainChoice: domains, only=
  Tie: name, regions, home, *roles
  SpreadArea: regions, over
  Ties: problem, home
descheduler.solver.constraints.domains:
  PodsPerDomain: '*args'
  DomainNodes: domains
  IdentityMemo: make
descheduler.status:
  status_of: state, context, outcomes, *, denied=
  cluster_halts: context
  EvictionRight: api, clock
descheduler.swapping:
  search: outcomes, state, context, *, open_reader
  mention: swaps, outcomes
  swap_request: swaps, state, *, at
descheduler.top_users:
  hottest_nodes: saturation, policy
  top_users: pods, use, resource, *, shares
  in_shares: policy, resource
descheduler.undoing:
  Undoer: api, *, keeper, clock, namespace, leads
extender.page.consolidation:
  describe_consolidation: report, nodes, *, mode
extender.pinning:
  PinTracker: cache, compiled_policies
extender.reservations:
  ReservationTracker: cache
policies.enrolment:
  excluded_namespaces: policy, own_namespace
  wanted_enrolment: current, policy, *, own_namespace, live
  labelled_namespaces: cluster
  with_enrolment: cluster, enrolment
  was_enrolled: pod
  opts_out: pod, cluster
  scheduler_by_enrolment: pod, cluster
  next_scheduler: pod, cluster
  relies_on_enrolment: pod, policy
  is_stranded: pod
policies.eviction.benefit:
  verdict_of: record
  is_no_better: record
  is_for_load: record
  describe_benefit: benefit
  unjudged: records, *, now, settled_after
  is_due: record, now
  MeasuredUse: '*, nodes, pods'
  judge_moves: moves, use, *, cluster, policy
  beneficiary: record
  with_newest_slack: record, slack
  was_proposed_for_load: record
  describe_effect: record, benefit
policies.eviction.bystanders:
  ReliefCheck: overload, forecast, check, _too_small=
  check_relief: victim, overload, context, *, check, forecast
policies.eviction.cost:
  is_stateful: pod
  asks_to_go_last: pod
  move_cost: pod, policy
policies.eviction.failed_surges:
  Rest: '*, record, message, left'
  find_rest: ref, context
  find_unstarted: ref, context
  recently_unstarted: context
policies.eviction.forecast:
  ClusterForecast: '*, situation, standings, troubled, occupancy, unsized=, expecting=, giving=, shifted=, _memos='
  forecast_cluster: situation, standings, troubled
  awaiting_replacement: situation
  representative_pod: record, situation
  is_fully_measured: standing
  forecast_of: context
  without_moves: context, occupancy
policies.eviction.gains:
  ForecastGain: '*, otherwise=, by_node=, rejects=, is_needed=, check_timing=, check_landing=, advise='
  check_needed: candidate, forecast
  check_landing: victim, forecast
  with_advice: refusal, candidate, forecast
policies.eviction.lasting:
  lasting_refusals: pod, context
policies.eviction.limit_usage:
  limit_key: limit, *, workload, namespace, node
  limit_usage: limit, records, *, now
  frees_at: limit, times
policies.eviction.memory:
  memory_rules: policy
  short_of_memory: contention, policy, *, after=
  PodsToSize: '*, candidates=, young=, oldest='
  PodMemory: '*, size, requested, siblings=, replaced=, moved_for_memory=, growing=, young='
  MemoryOutlook: '*, pods=, growth='
  memory_outlook: wanted, use, past, *, cluster, policy, origins
  bytes_at_limit: node, cluster, policy
  grows_steadily: values, times
policies.eviction.moves:
  MoveState: '*, context, failure=, troubled=, rules='
  surge_of: record
  begin: candidate, context, *, plan=
  in_phase: record, phase, **changes
  giving_back: record, cause, message
  ended: record, phase, *, now
  next_step: record, state
  after_refusal: record, refusal, state
  last_refusal: candidate, context
  is_halted: context
  is_stray: marks, moving, *, namespace, now
  candidate_of: record, pod
  after_undoing: record, *, obstacle, evicted
  cause_of_ending: record, policy, *, now
policies.eviction.obstacles:
  EvictionCase: '*, context, history=, pod_use=, measured=, standings=, use=, siblings_unknown=, past_memory=, settled=, past_cpu=, pod_memory_failure=, newest=,
    pod_pressure='
  EvictionVerdict: '*, proposed, wanted, declined, refusals, destination, no_surge=, surge_drawback='
  judge_eviction: case, uid
  unproposed_candidate: case, uid
  lasting_refusals: pod, context
policies.eviction.optional_history:
  landed_badly: record, node
  ruled_out_by_history: candidate, context
  moves_that_led_to: candidate, context
policies.eviction.optional_moves:
  may_propose: pod, given
  optional_candidate: pod, reason, given, *, gain=
  gain_in: aim
  gain_in_evenness: useless, is_needed
  worse_to_scheduler: candidate, forecast
policies.eviction.overload_gain:
  capacities: nodes, resource, signals
  OverloadGain: resource, model, pressure=, otherwise=
  best_first: candidates, forecast, check
policies.eviction.packed_nodes:
  packed_nodes: context
  empty_packed_nodes: context
policies.eviction.placeholders:
  looks_like_placeholder: pod
  idle_workloads: cores
  find_placeholders: context, *, is_idle
  only_placeholders_up_to: priority, context
  is_among: pod, idle
policies.eviction.rails.back_off:
  check_back_off: candidate, context
  next_attempt: pod, context
policies.eviction.rails.failed_starts:
  check_failed_replacement: candidate, context
  check_pods_not_starting: _candidate, context
  overdue_records: context
  LandingTimes: '*, ready_for, timeout'
  can_judge: record, view
  why_broken: pod, now
  never_ready: record
  is_overdue: record, now, times
  has_failed: record, view, times
  recovered_at: record, view, times
  may_stop_cluster: context
  Rest: '*, record, message, left'
  find_rest: ref, context
  find_unstarted: ref, context
  recently_unstarted: context
  check_failed_surge: candidate, context
  stopped_namespaces: context
  nodes_with_failed_starts: pod, context
policies.eviction.rails.resting:
  check_resting: candidate, context
  resting_rules: context
policies.eviction.rails.surge:
  check_detached: candidate, _context
  check_no_surge: candidate, context
  check_failed_surge: candidate, context
  find_obstacle: candidate, context
  why_not_covered: candidate, context
  why_no_surge: candidate, context
  ask_for_obstacle: candidate, context
  why_evict_instead: candidate, context
  why_replica_is_added: candidate, context
  why_opted_out: pod, workload
  runs_alone: pod, workload, cluster
  why_unavailable: workload, view
  detached_labels: pod
  why_selection_changes: pod, selectors
  why_adopted: pod, selectors
  strategy_objections: workload, strategy
  pod_objections: pod, context
  why_budgets_change: pod, view
  why_unhealthy: pdb
policies.eviction.rails.template:
  check_template: candidate, context
policies.eviction.rails.window:
  check_window: candidate, context
policies.eviction.replacement_health:
  LandingTimes: '*, ready_for, timeout'
  can_judge: record, view
  never_ready: record
  is_overdue: record, now, times
  has_failed: record, view, times
  recovered_at: record, view, times
policies.eviction.reservations:
  reserve_destination: draft, pod, context
  Reservation: record, node, until
  ReservedNodes: '*, own=, others='
  reserved_nodes: pod, records, *, now
  LandedOn: '*, DESTINATION=, ALTERNATIVE=, OTHER='
  landed_on: record, seen
  with_reservation: draft, pod, policy
policies.eviction.rule_reasons:
  why_not_proposed: case, pod, verdict
policies.eviction.rule_scope:
  CompiledRuleScope: scope, view
policies.eviction.rules.expected_overload:
  build: settings
  propose: given, *, settings
  pressure_by_node: analysis, resource
policies.eviction.rules.low_utilization:
  build: settings
policies.eviction.rules.memory:
  build: settings
  running_out: analysis
policies.eviction.rules.rule:
  RuleInput: cluster, policy, analysis, shared=, settings=, rule=, only_unlisted=
  Rule: '*, name=, propose, needs_signals=, gain=, action=, otherwise=, is_local=, rations=, settings='
policies.eviction.rules.soft_placement:
  build: settings
policies.eviction.rules.stuck:
  build_too_many_restarts: settings
  build_failed_pods: settings
  build_pod_lifetime: settings
  why_stuck: settings, pod, now
policies.eviction.rules.violations:
  build: rule
policies.eviction.surge:
  why_no_surge: candidate, context
  why_never_surges: candidate, context
  explain_no_surge: refusal, why
  why_opted_out: pod, workload
  why_unavailable: workload, view
  detached_labels: pod
  why_selection_changes: pod, selectors
  why_adopted: pod, selectors
policies.eviction.swaps:
  Swap: '*, leaving, partner, surge_only='
  swapping_rules: policy
  stuck_proposals: outcomes, policy, *, now
  find_swaps: stuck, forecast, measure
  turn_at: now, policy
policies.feasibility.preferences:
  preferences_of: pod
  avoids: constraints, taint
  avoided_taints: pod, occupancy
  node_affinity_weights: pod, occupancy
  pod_affinity_weights: pod, occupancy, *, counts, original=
  count_by_domain: pods, key, occupancy, *, on=
  spread_term: constraint, namespace
  spread_nodes: pod, constraint, occupancy, *, together
  spread_excess: pod, occupancy
  duplicate_excess: pod, occupancy
  even_share: pod, replicas, occupancy
  pods_by_controller: occupancy
  with_room: pod, occupancy
  allowed_nodes: pod, occupancy
  Aim: name, cost
  bound_pods: occupancy
  TermIndex: terms_of, by_label=
  nodes_that_could_help: pod, occupancy
  preference_costs: pod, occupancy
policies.feasibility.replacement:
  expected_replacement: pod, template
  beside_original: replacement
  replacement_scheduler: pod, template
  Replacements: cluster, scheduler=
policies.feasibility.scheduler_scores:
  PodToPlace: '*, pod, original=, default_spread=, built_in='
  score_nodes: placing, occupancy, feasible, *, added=
  scored_share: nodes, feasible
  chance_to_score: wanted, feasible
policies.feasibility.violations.affinity:
  AffinityCheck: ''
  is_partner: pod, terms, occupancy
  partners_of: terms, occupancy
  nodes_that_break_affinity: pod, replacement, occupancy
policies.feasibility.violations.anti_affinity:
  AntiAffinityCheck: ''
policies.feasibility.violations.base:
  Violation: '*, constraint, pods, reasons, moves='
  Check: '*args, **kwargs'
  EnforcedByScheduler: ''
  remains: pod, occupancy
  is_movable: pod, occupancy
  constrained_pods: occupancy
  domain_of: pod, key, occupancy
  by_disruption: pod
  broken_groups: occupancy, terms_of, is_broken
policies.feasibility.violations.landing:
  harmful_nodes: pod, replacement, occupancy, check
  possible_nodes: pod, replacement, occupancy, *, surge
policies.feasibility.violations.listing:
  list_violations: cluster, checks=
policies.feasibility.violations.of_nodes:
  TaintCheck: included=, excluded=
  NodeAffinityCheck: ''
  ConditionCheck: conditions=
policies.feasibility.violations.spread:
  SpreadCheck: ''
  nodes_that_break_spread: pod, replacement, occupancy
  spread_counts: pod, occupancy
policies.model.consolidation:
  ConsolidationSettings: '*, mode=, nodeSelector=, requestedBelow=, margin=, peakWindow=, prices=, quietFor=, maxNodes=, limits=, removeWithin='
policies.model.differences:
  changed_settings: first, second
policies.model.kubelet:
  Kubelet: '*, timeout=, caFile=, insecureSkipVerify='
policies.model.merging:
  MergedPolicy: text, *, file, keys_at, default_list=
policies.model.presets:
  preset_names: ''
  preset_text: name
  preset_purpose: name
  builds_on: name, base
policies.model.rules.base:
  condition_status: value
  RuleNamespaces: '*, include=, exclude='
  OwnerKinds: '*, include=, exclude='
  RuleScope: '*, namespaces=, namespaceSelector=, podSelector=, nodeSelector=, ownerKinds=, priorityBelow=, minReplicas=, minPodAge=, onlyWithPdb='
  RuleSettings: '**data'
policies.model.rules.catalog:
  settings_class: name, written
  name_conflicts: listed
policies.model.rules.expected_overload:
  ExpectedOverloadRule: '*, type=, enabled=, scope=, limits=, windows=, withoutDestination=, price=, swaps='
policies.model.rules.load:
  SoftSloRule: '**data'
  BuoyancyRule: '**data'
policies.model.rules.memory:
  MemoryRule: '*, type=, enabled=, scope=, limits=, windows=, withoutDestination=, after='
policies.model.rules.soft:
  LowNodeUtilizationRule: '**data'
  PreferNoScheduleRule: '**data'
  PreferredNodeAffinityRule: '**data'
  PreferredPodAffinityRule: '**data'
  SoftTopologySpreadRule: '**data'
  DuplicatesRule: '**data'
  EvenOutRule: '*, type=, enabled=, scope=, limits=, windows=, withoutDestination='
policies.model.rules.stuck:
  TooManyRestarts: '*, type=, enabled=, scope=, limits=, windows=, withoutDestination=, threshold=, states=, includeInitContainers='
  FailedPods: '*, type=, enabled=, scope=, limits=, windows=, withoutDestination=, olderThan=, reasons=, exitCodes=, includeInitContainers='
  PodConditionMatch: '**data'
  PodLifetime: '*, type=, enabled=, scope=, limits=, windows=, withoutDestination=, olderThan=, states=, conditions=, exitCodes=, includeInitContainers=, includeEphemeralContainers='
policies.model.rules.violations:
  NodeTaintsRule: '*, type=, enabled=, scope=, limits=, windows=, withoutDestination=, includedTaints=, excludedTaints='
  NodeAffinityRule: '*, type=, enabled=, scope=, limits=, windows=, withoutDestination='
  NamedCondition: '**data'
  NodeConditionsRule: '**data'
  PodAntiAffinityRule: '*, type=, enabled=, scope=, limits=, windows=, withoutDestination='
  PodAffinityRule: '*, type=, enabled=, scope=, limits=, windows=, withoutDestination='
  TopologySpreadRule: '*, type=, enabled=, scope=, limits=, windows=, withoutDestination='
policies.model.rules.windows:
  TimeWindow: '**data'
  seconds_until_open: windows, now
policies.model.scheduler_profiles:
  DefaultConstraint: '**data'
  NodeRequirement: '**data'
  NodeTerm: '**data'
  RequiredNodes: '**data'
  AddedAffinity: '**data'
  SchedulerProfile: '**data'
policies.model.scratch:
  MountMatch: '**data'
policies.node_scope:
  unmeasurable_kind: node
  excluded_nodes: nodes, policy
  left_out_nodes: nodes, policy, *, measured=
  nodes_with_series: history
policies.placement.gathering:
  Gathering: '*, rail, pinned, zones, replicas, measured'
  choose_pinned_node: pod, names, gathering, ratings, *, avoid
  emptiest_zones: names, zone_of, replicas
policies.placement.pinned_nodes:
  PinnedNodes: policy, own_namespace, nodes, pods
policies.placement.placeholders:
  ExpectedPreemption: nodes, up_to
  expected_preemption: pod, records, *, now
policies.placement.saved_ranking:
  save_deviations: expected, pods
  rank_snapshot: context, standings, *, use, deviations
  saved_replica_use: pods, *, use, deviations
policies.plans.consolidation.immovable:
  goes_with_node: pod
  ImmovablePods: policy, own_namespace
policies.plans.consolidation.limits:
  under_consolidation: context
policies.plans.consolidation.nodes:
  why_never_emptied: node, policy
  why_too_full: node, context
  evened_out_by: node, policy
  why_out_of_service: node, context, *, closed
  why_not_yet: node, context
  is_control_plane: node
  may_attract_pods: node, policy
  why_runs_control_plane: node, context
policies.plans.consolidation.opening:
  Opening: cause, message
  why_abandoned: node, *, namespace, now
  why_halted: policy, controls
  why_overdue: node, policy, *, now, pods, empty_for
  is_waiting: pod
  pods_that_fit: cluster, policy, nodes, *, stranded=
  outlasts_leader: policy
  may_take_over: node, policy, *, namespace, now
  expects_successor: cluster, *, namespace, pod_name
policies.plans.consolidation.pacing:
  NextMoves: '*, moves=, refusal=, failure='
  group_by_node: answer
  outstanding: moves, context
  next_moves: moves, context
  seconds_needed: moves, context
  own_moves: moves
policies.plans.consolidation.peaks:
  RequestPeaks: _totals=
  with_wider_margin: context, dip
  explain_dip: answer, dip
policies.plans.consolidation.pins:
  is_leaving: pod, context
  can_wait_for: pin
  pin_by: pod, refusal, *, lasting=
  PinFinder: context, *, resting
  as_candidate: pod
policies.plans.consolidation.quiet:
  why_not_quiet: context, remembered
  Trouble: what, at, pods=
  unquiet_nodes: context, remembered
policies.plans.consolidation.spare:
  Pool: '*, nodes, extra_pods='
  find_pools: context, occupancy, *, among
  fitting_nodes: requests, free
  largest_extra_pods: pool, free, *, among, before=
  pods_without_node: context, out_of_service
  place_pods: pods, occupancy, *, among, rank
  highest: values, among
  kept_places: context
  free_room: context
policies.plans.purposes.base:
  PlanPurpose: ''
  PlacePendingPods: ''
  RelieveNodes: rule=
policies.plans.purposes.consolidation:
  EmptyNodes: targets=, surge_only=, node=
policies.plans.purposes.kept_room:
  KeepRoomFree: ''
  check_room_plan: plan, situation
  check_room_gain: plan, situation, *, waiting=
policies.plans.purposes.registry:
  purpose_of: trigger
  enabled_purposes: policy
policies.plans.purposes.swap:
  SwapPods: swaps=, found_in=
policies.plans.purposes.violations:
  MisplacedPod: candidate, check
  MendViolations: misplaced=
policies.plans.surges:
  check_surge_instead: refusal, candidate, context, *, resting
  TargetRoom: plan, context
  order_surges: plan, context, *, surge_only, tight=
  can_surge: step, context
  why_order_fails: plan, context
  check_target_is_free: plan, step, context
policies.scope:
  PodScope: '*, scope, selector, own_namespace, cluster=, by_label=, listing=, as_if_listed='
  owners: pod
  workload_of: pod
  steers: record, *, now, avoid_source
  steered_nodes: records, *, now, avoid_source
  confining_nodes: records, *, now
  sick_nodes: nodes, policy
  excluded_namespaces: policy, own_namespace
  wanted_enrolment: current, policy, *, own_namespace, live
  labelled_namespaces: cluster
  uses_enrolment: cluster, policy
  with_enrolment: cluster, enrolment, policy=
  was_enrolled: pod
  opts_out: pod, cluster
  why_not_opted_in: pod, cluster, policy=
  scheduler_by_enrolment: pod, cluster, *, assumed=
  next_scheduler: pod, cluster
  relies_on_enrolment: pod, policy
  is_stranded: pod
  unmeasurable_kind: node
  excluded_nodes: nodes, policy
  left_out_nodes: nodes, policy, *, measured=
  nodes_with_series: history
  protected_namespaces: policy, own_namespace
  opted_in_namespaces: cluster, policy
  is_unbound: pod
  is_fargate: node
  is_serverless: node
policies.scoring.estimating:
  estimate_use: history, *, signals, requested, turns
  estimate_use_of: by_node, history, *, signals, ratios_for
  workloads_by_node: by_node
  recent_bindings: pods, *, signals, now
  requested_by_workload: pods
policies.scoring.expected_use:
  history_times: now
  deviations: present, history
  expected_use: present, deviation
  ReplicaUse: '*, row, present, deviations'
  ExpectedUse: '*, ratios=, replicas=, residents='
policies.scoring.overload:
  RiskModel: '*, limit=, penalty=, error=, present=, price=, doubling='
  risk_model: buoyancy
  present_load: scores, pressure, buoyancy
  time_over_limit: load, model
  expected_overload: load, model, *, crowding=
  NodeLoads: '*, use, capacity, pods=, model='
  move_price: model, *, recent_moves, pods
  is_cluster_overloaded: nodes
  relief: nodes, source, use
  added_overload: nodes, use
  move_gains: nodes, source, use
  swap_gains: nodes, source, use, *, partner_use, partner_nodes
  Choice: pod, target, gain
  best_choice: gains, *, prices, allowed=
  marginal_overload: nodes
  exposure: nodes, *, pods_per_node
  placement_scores: added
  matters: nodes, source, use
  expected_misses: load, limits, model
policies.scoring.ranking:
  ExpectedLoad: '*args'
  RiskRanking: standings, estimator, workloads, buoyancy, *, tolerances=
  Ratings: '*, below=, scores=, capped=, left_out=, ranking=, sick='
  Rating: below=, score=, capped=
  rate_node: standing, *, filter_below
  rate_all: standings, *, filter_below
policies.values.consolidation:
  StayReason: '*, CONTROL_PLANE=, NOT_SELECTED=, UNUSABLE=, PROTECTED=, EVENED_OUT=, DAEMONS=, PINNED=, LOCAL_DATA=, KEPT_ROOM=, NEW=, RESTING=, NEEDED=, MARGIN=,
    CONSTRAINT=, HEADROOM=, NO_ROOM=, NO_PLAN=, NOT_CHOSEN='
  Pin: '*, uid, pod, rail, message, lasting='
  Stay: '*, reason, message, pins='
  Move: '*, uid, pod, workload, source, target, surge_only=, serves=, by_drain='
  EmptiedNode: '*, name, price=, moves='
  Consolidation: '*, at=, nodes=, moves=, stays=, bound=, nodes_bound=, proven=, margin=, free=, by_load=, duration=, notes=, failure=, gains='
  Remedy: '*, changes=, max_grace=, by_drain='
  PinGain: '*, nodes, saving, workloads, changes'
policies.values.controls:
  Pause: '*, by=, at=, reason='
  Controls: '*, pause=, schedulers=, unreadable=, rejection=, lasting_stops=, unreached=, replica_lists='
policies.values.enrolment:
  Enrolment: '*, enabled=, stopped=, include=, exclude=, working=, message='
policies.values.formatting:
  printable: text
  format_number: value
  format_share: share
  format_headroom: headroom
  format_slack: slack
  format_duration: seconds
  format_quantity: resource, amount
  format_count: count, noun
  format_alternatives: items
  name_some: names, *, most=
  format_milliseconds: seconds
policies.values.handover:
  OpenCause: '*, NOT_REMOVED=, NOT_EMPTIED=, CANNOT_EMPTY=, POD_PENDING=, HOT_NODE=, PAUSED=, SWITCHED_OFF=, POLICY_REJECTED=, BLIND=, STOPPED=, SHUTDOWN=, ABANDONED=,
    GIVEN_BACK='
  is_closed: node
  is_being_removed: node
  is_deletion_candidate: node
  closed_by: node
  closed_until: node
  opened_at: node
  rests_until: node
  format_time: seconds
  ClosedNode: '*, name, deadline, pods'
  StayingNode: '*, name, reason, message=, pod='
  ConsolidationReport: '*, at, mode, node_count=, moves=, bound=, removable=, staying=, staying_by_reason=, closed=, waiting='
policies.values.health:
  ContainerHealth: '*, role=, restarts=, state=, exit_code=, out_of_memory='
  PodCondition: '*, type, status, cause=, since='
  PodHealth: '*, state=, containers=, conditions='
policies.values.index:
  ClusterIndex: cluster, records, *, left_out=
  bound_node: pod
  occupied_node: pod
  PodGroup: pods=, epoch=, notes=
  labels_key: pod
policies.values.status:
  State: '*, PAUSED=, POLICY_REJECTED=, NO_RIGHT_TO_EVICT=, BLIND=, STOPPED=, RESTING=, OBSERVING=, ACTING='
  Status: causes, kinds=, pause=
  CauseKind: '*, PAUSE_COMMAND=, LISTING=, NO_HISTORY=, NO_EXTENDER=, NAMESPACE_STOPPED=, RUN_ERROR=, OTHER='
  is_starting: state, kind, *, builds_history
policies.values.surges:
  Detachment: '*, template_hash, move=, deadline=, controlled='
  SurgePhase: '*, RECORDED=, DETACHED=, LANDED=, EVICTING=, GIVING_BACK=, DONE=, UNDONE=, ABANDONED=, OBSERVED='
  Cause: '*, NOT_DETACHED=, NOT_CREATED=, UNSCHEDULABLE=, NOT_READY=, BAD_NODE=, LOST_CONSTRAINT=, REFUSED=, HALTED=, DRAIN=, WORKLOAD_CHANGED=, POD_ENDED=, PLAN_ENDED='
  Surge: '*, phase, started_at=, deadline=, generation=, plan=, confined=, cause=, message=, replicas=, added=, standby=, called_at=, stalled=, postscript='
  Strategy: '*, recreate=, max_surge=, max_unavailable=, paused=, min_ready_seconds=, generation=, plain='
  Autoscaler: '*, name, max_replicas, memory_ratio='
policies.values.taints:
  belongs_to_drain: key
  is_temporary: key
  is_selected: taint, *, included, excluded
policies.values.templates:
  PodTemplate: '*, controller_uid, selector=, edited=, labels=, node=, scheduler_name=, request_parts=, constraints=, soft_spread=, claims=, device_claims=, probed=,
    empty_dirs=, job='
simulator.autoscaling.fitting:
  FitSimulation: cache, daemon_sets
  is_daemon: pod
  blocks_drain: pod, writer
simulator.autoscaling.nodes:
  NodeGroup: '*, template, min_size=, max_size=, boot_time=, threshold=, unneeded_time=, delay_after_add='
  ScalingLog: ordered=, deleted=, evicted=, node_seconds=
  ClusterAutoscaler: server, group
simulator.autoscaling.replicas:
  ReplicaAutoscaler: '*, target, min_replicas, max_replicas, _recommended='
simulator.controllers.budgets:
  DisruptionController: ''
simulator.controllers.daemons:
  DaemonSets: ''
  daemon_pod: daemon_set, node
  ScheduledDaemonSets: '*, named_by_node='
simulator.controllers.ranking:
  ready_since: pod
  in_deletion_order: pods, *, related, now
simulator.controllers.replicas:
  is_active: pod
  OwnedPods: total=, ready=, ordinals=, revisions=, active=, active_ready=, hashes=, ready_since=
  ReplicaCounts: store
  template_hash: labels
simulator.controllers.rollouts:
  size_of: workload
  count_of: workload, name
  recreates: deployment
  grown_size: deployment, current, old
  shrunk_sizes: deployment, new, old
simulator.estimate.buoyancy:
  ExtenderStrategy: policy
  BuoyancyStrategy: policy
simulator.estimate.cluster:
  Move: '*, slot, pod, source, destination, checked=, partner='
  Strategy: ''
  ModelCluster: history, strategy, *, seed=
  spread_points: siblings, feasible
simulator.estimate.history:
  ClusterHistory: '*, allocatable, requests, demand, node, workload, movable, start=, step=, namespace=, allowed=, background=, rollouts='
  fill_gaps: samples, default
simulator.estimate.outcome:
  Estimate: '*, hot_pod_time, hot_node_time, excess, unavoidable_excess, moves, moves_per_pod_day, in_vain, landed, node_demand'
  estimate: history, strategy, *, seed=
simulator.estimate.overload:
  OverloadStrategy: policy, model=, *, swaps=
simulator.estimate.rails:
  ModelRails: cluster, eviction
simulator.kube.enrolment:
  enrol: kind, raw, store
  is_selected: namespace, store
simulator.kube.quotas:
  quota_use: quota, store
  check_quotas: pod, store
simulator.memory:
  MemoryProfile: '*, size=, warm_up=, cache='
  MemoryGrowth: '*, since, size=, over=, leak='
  MemoryModel: '*, profiles=, growth=, system=, started='
  is_working_set: name, signal
  MemoryEnforcer: server, model
simulator.replay.overload:
  OverloadSum: seconds=, excess=
  OverloadMeter: before=, after=, measured=
simulator.samples:
  RunningPod: name, app, node
  running: pods
  RunningPods: ''
  Samples: names, samples
  ScrapeTargets: nodes, pods
simulator.scenarios.gaps:
  GapMeter: clock
simulator.scenarios.nodes:
  NodeChanges: server, clock
  describe_change: change
simulator.story.assertions:
  ScenarioAssertion: sentence, true, evidence=
  check_vetoes: vetoed, *, running, refused
  check_evictions: granted, *, moves, lost
simulator.story.surges:
  PodSurge: pod, cores, ratio=
  size_surge: pod, ratio, *, pods, profiles, machine
sources.connections:
  verify_like_go: context
  accept_like_go: manager
  extend_connections: manager, mixin, *, schemes
sources.input_files:
  InputError: '*args'
  read_input: path, *, limit=
  parse_foreign_yaml: content, *, appended=, repeated=
  line_at: content, offset
  reading_errors: kind=
  refuse_large_file: path, *, limit
  unpacked: file
  read_rest: stream, *, limit, head=
sources.kube.consolidation_report:
  encode_consolidation: report
  encode_closed: nodes
  decode_consolidation: status
sources.kube.decode_health:
  decode_health: status, *, ready
sources.kube.decode_templates:
  decode_template: controller, *, selector, edited=, added_labels=
sources.kube.enrolment:
  enrolments_path: namespace, name=
  decode_enrolment: raw
  StoredEnrolment: value=, metadata=
  read_enrolment: api, namespace
  write_enrolment: api, namespace, stored, value
  scheduler_is_live: api, namespace, *, now, grace=
  admission_enrols: api, namespace
  stranded_pods: api
  EnrolmentReader: api, namespace, clock
  labels_after_admission: api, namespace, event, *, timeout
sources.kube.leases:
  leases_path: namespace, name=
  encode_pause: pause, namespace
  decode_pause: raw
  read_controls: api, namespace, *, schedulers, now, prefix=
  replicas_without_reservation: api, namespace, record, *, now
  served_schedulers: raw
  heartbeat_prefix: policy
  is_live: raw, now, *, grace=
  encode_enforce: names
sources.kube.quotas:
  quota_shortfall: quota, pod, *, copies=
sources.kube.replicas:
  replica_test: owner, ref, find
  speaks_for_siblings: replica
  read_replica_set: api, detached, *, now
sources.kube.reviews:
  who_am_i: api
  may_evict: api, namespace
  may_patch_pods: api, namespace
sources.kube.surroundings:
  Surroundings: '*, selectors, controllers, full_quota, has_network_policies='
  read_surroundings: api, pod
  MoveReader: api, server_time
  find_scaled_budget: api, pod
  find_full_quota: api, pod, *, copies=
sources.kube.transport:
  proxy_from_environment: url
  open_pools: configuration, *, proxy
  open_socket: manager, url, *, timeout
sources.kubelet.client:
  KubeletError: '*args'
  Endpoint: '*, node, url, cores, host_name='
  list_endpoints: api
  KubeletClient: settings, *, authorization, cluster_ca
  connect_kubelets: settings, api
sources.kubelet.polling:
  SummarySource: '*args, **kwargs'
  Answer: '*, endpoint, summary, at'
  KubeletPoller: source, list_endpoints, *, timeout
sources.kubelet.rates:
  Rates: '*, names, values, lags, present'
  RateWindow: window
sources.kubelet.summary:
  Summary: '*, node, names, uids, times, started, counters, averages, working_sets, available_memory, page_cache='
  decode_summary: raw
sources.loopback:
  is_loopback_host: host
  is_loopback_request: peer, host
sources.output_files:
  write_whole: content, path, *, private=
sources.prometheus.cloud:
  CloudAuth: settings
sources.prometheus.discovery:
  find_prometheus_urls: api
sources.prometheus.proxied:
  ProxiedPrometheus: api, path, *, name, timeout, service=
sources.signals.allocatable:
  share_of_allocatable: used, available, nodes, *, resource
sources.signals.history:
  HistoryCache: '*, name=, key=, store='
sources.signals.kubelet_reader:
  KubeletReader: policy, poller, inventory
sources.signals.past_use:
  NodeUse: '*, nodes, times, step, shares, problems='
  PodUse: pod, node, values
  UseSource: '*args, **kwargs'
  capacity: node, resource
  in_base_units: resource, amount
  PrometheusUse: source, cluster, *, selector=
  PresentUse: cluster, pods, nodes
sources.signals.pushdown:
  preserved_labels: query, labels
sources.signals.sample_log:
  SampleLog: ''
  evaluation_times: at, *, span, step
  timed_grid: names, cells, *, stale_after
sources.signals.unmeasured:
  EmptyReader: step, *, lost=
sources.snapshots.from_objects:
  MalformedObjectsError: problems, objects=
  snapshot_from_objects: objects, *, saved_at
sources.snapshots.kubectl:
  is_kubectl_output: content
  files_in: path
  parse_objects: content
  is_archive: content
  field_at: raw, *path
  text_at: raw, *path
  mappings_at: raw, *path
  kind_by_path: path
  objects_in: printed, *, default_kind=
sources.workers:
  WorkerError: '*args'
  WorkerTimeoutError: '*args'
  StopFlag: '*args, **kwargs'
  Worker: module, *arguments, stop_interval=, kept=
  parent_connection: ''
  spawn_with_pipe: module, *arguments
  spawn_module: module, *arguments, **options
  WorkerHandle: '*args, **kwargs'
  ParentLine: connection
bayplan.assess.drains:
  DrainedPod: '*, pod, node, with_drains, without_drains, needs_node=, needs_naming='
  DrainOutlook: '*, enabled, why_off, with_drains, without_drains, pods'
  preview_drains: cluster, policy, *, namespace, has_nodes, has_all_pods=, provider=
  with_missing_nodes: cluster
bayplan.assess.export:
  as_csv: rows
  as_json: assessment, *, policy, commands, values=
bayplan.assess.fitting.autoscalers:
  AutoscalerAdvice: '*, settings=, against_drains=, against_steering='
  advise_on_autoscalers: inputs, api, preset
bayplan.assess.fitting.distribution:
  minor_of: version
  find_version: inputs
  why_not_installable: version, *, of_kubelets
  is_openshift: cluster
  chart_values: cluster, version, *, on_hosts
  KubeletCertificates: signed=, evidence=
  find_kubelet_certificates: api, cluster, version
  is_talos: api, cluster
bayplan.assess.fitting.series:
  Needed: '*, POD_CPU=, POD_MEMORY=, PAGE_CACHE=, MACHINE=, NODE_CPU=, NODE_MEMORY=, CPU_PRESSURE=, IO_PRESSURE='
  find_missing: use, cluster, preset
  describe_missing: missing
  resource_lines: missing, preset
  nested: key, lines
bayplan.assess.fitting.signals:
  SignalsChoice: '*, url=, selector=, missing=, ports=, why_kubelets=, certificates=, warnings=, metrics_server=, latency_url=, or_kubelets='
  choose_signals: inputs, api, preset
  is_local: url
bayplan.assess.health:
  Health: '*, not_ready_nodes=, pods='
  check_health: cluster
bayplan.assess.html.markup:
  text: words
  prose: words
  bar: '*layers'
bayplan.assess.html.node_map:
  render_node_map: assessment
bayplan.assess.html.workload_table:
  render_workload_table: assessment
bayplan.assess.installation:
  with_installation: inputs, api, chosen, *, namespace
bayplan.assess.layout:
  Layout: '*, WEBHOOK=, BASE=, HOST=, ALONE='
  LayoutChoice: '*, name=, why=, version=, managed_by=, schedulers=, served=, by_label=, warnings=, signals=, autoscalers=, pods=, values=, obstacle=, instead=, platform='
  choose_layout: inputs, *, pods_wait, asked=
bayplan.assess.live_inputs:
  with_server_version: inputs, api
  read_live: api, stack, *, prometheus, installed=, namespace=, taken=
bayplan.assess.mobility:
  Hold: '*, rail, reason, pods, example, remedy, names='
  Mobility: '*, pods, movable, holds, releases='
  PodVerdicts: cluster, policy, *, namespace, enrolled, served
  find_mobility: cluster, policy, *, namespace=, enrolled=, served=
  describe_hold: refusal, pod, context
  sign_of: pod, context
bayplan.assess.outline:
  outline: assessment
  steps_title: assessment, commands=
bayplan.assess.policy_text:
  write_policy_text: assessment, prometheus
bayplan.assess.proposals:
  Proposal: '*, setting, alone, with_others, workloads, volumes'
  Proposals: '*, pods=, movable=, more=, settings='
  propose_settings: verdicts
bayplan.assess.reading:
  read_files: paths, stack, *, given, prometheus=, whole=
  read_cluster: api, stack, *, namespace, given, prometheus=
bayplan.assess.releases:
  Release: '*, settings, pods, names, volumes'
  find_releases: held, context
  with_released: policy, settings, *, matching=
bayplan.assess.remedies:
  find_remedies: pod, refusals, context
  with_surge: context, **settings
  seems_to_keep_data: pod, context
  loses_data: pod, context
bayplan.assess.summary:
  Statement: gist, sentence
  summarise: assessment
  why_gain_is_open: assessment
bayplan.assess.surroundings:
  Surroundings: '*, saved=, live='
bayplan.assess.usage:
  Usage: '*, request, mean=, peak='
  sample_workloads: source, use, workloads, *, resource, pods
  NodeRequests: '*, allocatable, shares'
  sum_requests: view, nodes, *, has_all_pods
bayplan.assess.workloads:
  Method: '*, SURGE=, EVICTION=, NONE=, UNKNOWN='
  Movement: method, why=, change=
  WorkloadRow: '*, ref, pods, ready, movable, cpu, memory, moves, why, drain, drain_with_bayplan, drain_why, change, review, loses_data, requests=, needs_node=, loses=,
    needs_naming='
  WorkloadTable: verdicts, drains, *, occupancy, requests=
bayplan.crontab:
  Crontab: '*, starts, days, months, weekdays, either_day'
  split_fields: text
  parse_crontab: text
  weekday_values: field
  field_values: field, low, high
bayplan.doctor.autoscalers.advice:
  OwnDrains: '*, enabled, seen, switch, restore='
  as_findings: found, installation
  advise_on_drains: drains, installation
  check_wait: who, seconds, policy, *, setting
bayplan.doctor.autoscalers.budgets:
  Blocked: share, longest
  find_blocked: budgets, reason, *, now
bayplan.doctor.autoscalers.cluster_autoscaler:
  check_cluster_autoscaler: installation
  inspect_cluster_autoscaler: installation
bayplan.doctor.autoscalers.finding:
  DeployedAutoscaler: name, flags
  find_deployed: installation
  has_live_status: installation
bayplan.doctor.autoscalers.node_pools:
  check_karpenter: installation
  inspect_node_pools: installation
bayplan.doctor.closable:
  closable_nodes: installation
  about_hand_over: check
bayplan.doctor.daemon_sets:
  check_tolerations: installation
bayplan.doctor.drain_probe:
  check_calls: installation
bayplan.doctor.drains:
  why_not_held: installation
  check_component: installation
  check_fences: installation
  check_holds: installation
bayplan.doctor.karpenter:
  check_for_steering: installation
  check_for_drains: installation
bayplan.doctor.other_schedulers:
  check_race: installation
  check_chosen_at_admission: installation
bayplan.doctor.steered_pods:
  check_scope: installation
  check_second_scheduler: installation
  check_gates: installation
  check_landings: installation
bayplan.doctor.steering:
  check_policy: installation
  check_replicas: installation
  check_fences: installation
  check_calls: installation
  is_called_for_pods: entry
  served_namespaces: installation, labels
bayplan.doctor.webhook_calls:
  read_namespaces: installation
  infer_cause: installation, container, entry, *, values, timed_out
bayplan.explain.drains:
  explain_drain: inputs, case, pods
bayplan.explain.live_drains:
  LiveDrainPreviewer: '*, api, pool, objects, namespace, missing'
bayplan.explain.live_inputs:
  eviction_context: cluster, policy, records, namespace, *, measured, tolerances=
  LiveInputs: api, pool, *, namespace, policy
bayplan.explain.reported:
  ServiceFindings: inputs, case, placement
bayplan.explain.saved_inputs:
  SavedInputs: snapshot, *, namespace, policy
bayplan.explain.steering:
  explain_steering: pod, context
  explain_sampling: pod, policy, placement
bayplan.holds:
  read_holds: api, namespace, settings, *, halted, only=
bayplan.importing.running:
  settings_in_flags: flags, policy
  note_running: running, flags
bayplan.installations:
  Installations: current, former=, complete=
  find_installations: api, namespace, *, read_only=
  has_leader: api, namespace, clock
  Activity: '*, leader, state, cause=, trouble=, kind=, pause='
  read_activity: api, namespace
  cause_kind: status
bayplan.live_signals:
  NoExtenderError: '*args'
  connect_prometheus: api, settings, *, namespace, installed
  ask_extender: api, namespace, path=, query=
  ask_for_scores: api, namespace, policy
  ServiceMeasurements: '*, standings, use'
  read_measurements: api, namespace, cluster, policy
  open_prometheus: settings, api, *, at, namespace, direct
bayplan.policy_choice:
  Origin: '*, FILE=, PRESET=, INSTALLED=, DEFAULT='
  ChosenPolicy: loaded, origin, name=, installations=
  NoInstalledPolicy: where, cause, *, absent
  given_policy: path
  read_installed_text: api, namespace
  installed_policy: api, namespace
  installed_or: default, api, namespace, *, expected=
  with_installations: chosen, api, namespace
bayplan.powers:
  Right: words, verb, resource, for_gates=, own_namespace=
  powers_of: policy
  describe_powers: powers
  lists_of: policy
  describe_lists: lists
bayplan.providers:
  find_provider: cluster, server_version
  runs_own_scheduler: cluster
  is_replaced_first: node, provider
bayplan.schedulers:
  FoundScheduler: name, pods, at_admission=
  find_schedulers: cluster, pods=
  is_chosen_at_admission: pod, cluster
  describe_admission: found
bayplan.status.granted:
  granted_rights: installation, policy, pool
  enrolled_namespaces: installation, policy=
  steered_namespaces: installation, policy
  is_fenced_to_observe: installation
  fenced_lists: installation, policy
descheduler.consolidation.answers:
  CancelledError: '*args'
  Answers: latest=, _state=, _policy_hash=, _solved_at=, _due_at=, _dip=, _single=, _searched=, _peaks=
  summarize: answer
  to_report: answer, policy
descheduler.consolidation.closing:
  close_node: api, name, *, by, until, only_if
  open_node: api, name, cause, *, at, only_if
  unmark_node: api, name, *, only_if
  list_marked: api
  open_all: api, cause, *, at
descheduler.consolidation.dry_run:
  consolidate_snapshot: snapshot, policy, *, own_namespace, stop, seed=, enrolled=, most_nodes=, gains=
  consolidation_as_dict: answer
  pin_as_dict: pin
descheduler.consolidation.emptying:
  Consolidator: keeper, answers=, _moves=, _doubted_at=, _planned=, _waits_for=, _failures=, _checked_at=, _forbidden_until=
descheduler.consolidation.finding:
  find_consolidation: question, stop, *, solver=
descheduler.consolidation.gains:
  find_gains: question, answer, stop
descheduler.consolidation.handover:
  HandoverDependencies: '*, api, namespace, holder, watch, controls, events, reporter, metrics, clock, leads, stopping, policy'
  HandoverKeeper: deps
descheduler.consolidation.load:
  fully_measured: measured
  PeakLoad: context, measured, *, enforcing
descheduler.consolidation.placement:
  PlacementGuards: layout, *, closed
descheduler.consolidation.problem:
  PosedConsolidation: '*, survey, layout, problem, unit_price, zone_keepers=, requested=, confined=, limits='
  pose: survey, *, zones=
  intent_of: survey
descheduler.consolidation.recheck:
  check_moves: context, moves, nodes, *, measured, when_found=
descheduler.consolidation.surge_checks:
  find_checking_surges_last: question, find
descheduler.consolidation.survey:
  ConsolidationInput: '*, context, time_limit, measured=, must_empty=, most_nodes=, only=, avoid=, resting=, enforcing=, seed=, lifted='
  pinned: pins
  Survey: question, *, moving=
descheduler.consolidation.tie_breaking:
  break_ties: posed, found
descheduler.consolidation.zones:
  ZoneGuard: within, apart
  guard_zones: layout, closed, *, staying
  why_fewer_zones: layout, closed, targets
descheduler.cycle.dependencies:
  MeasurementSink: '*args, **kwargs'
  CycleDependencies: '*, api, clusters, signals, keeper, reporter, events, metrics, clock, leads, stopping, policy, pause, own_namespace, seed=, rules=, gate=, ask=,
    tell_plans=, rejection=, tell_handover=, tell_misses=, stops=, holds=, plans=, warm_up='
descheduler.cycle.enrolment:
  EnrolmentKeeper: '*, api, namespace, clock, leads, wait'
  wait_for_admission: api, namespace, *, enrols, wait
  recreate_stranded: api, *, wait, may_go_on=
descheduler.cycle.gates:
  lift_forgotten_gates: api, cluster, policy
descheduler.cycle.live_snapshot:
  take_live_snapshot: api, policy, *, namespace, open_signals, clock
descheduler.cycle.scored_nodes:
  ScoredNodes: '*, at, loaded, nodes, standings'
descheduler.cycle.sightings:
  SightingKeeper: reporter, *, leads
descheduler.cycle.signals:
  CycleSignals: open_reader, *, rules, timed, pause=, learn=, last_measured=
  judge: state, open_reader, *, share=
  measure_pods: pods, *, state, open_reader
descheduler.cycle.state:
  CycleState: '*, cluster, ledger, policy, history, world=, standings=, coverage=, troubles=, mixed=, idle=, expected=, controls=, top_users=, samples=, lookups=,
    passed_over=, repeated=, replacements=, for_unlisted='
  evaluate: cluster, ledger, history, policy, *, inhabitants=
  without_signals: cluster, ledger, policy
  inventory_of: cluster, inhabitants=
  history_scope: cluster, ledger, policy
  propose: scene, rules=, *, context=
  measure_landed: scene
  settling_time: policy
  stranded_pods: outcomes, troubled, urgent=
  without_destination: outcome
  collect_measurements: scene, *, pods, workloads
  propose_for_unlisted: state, rules, *, context
  rules_for_nodes: policy
  refuse_whole_nodes: state, context
  slack_after_moves: state
  use_by_uid: analysis, resource, grid
descheduler.cycle.status:
  status_of: state, context, outcomes, *, denied=
  automatic_stops: context
  EvictionRight: api, clock
  record_cycle: metrics, scene, result, *, situation
  grids: history
descheduler.cycle.steps:
  Recheck: tools, scene, again, at, newest=
  Cycle: tools
descheduler.cycle.surges:
  CycleMoves: deps
descheduler.cycle.swapping:
  search: outcomes, state, context, *, open_reader
  after: outcomes, context, swap=
  mention: swaps, outcomes
  swap_request: swaps, state, *, at
descheduler.drains.keeper:
  HoldDependencies: '*, api, watch, controls, events, metrics, clock, leads, policy'
  HoldKeeper: deps
descheduler.drains.starting:
  SharedReads: api, clock
  SurgeStarter: api, *, clock, namespace, leads
descheduler.ledger.keeper:
  name_for: pod_uid, records, *, observing
  settled: '*, runs, since_call'
  retention: policy
  expired_records: records, policy, *, now, besides=
  deletable_records: records, cluster, policy
  is_open: record
  LedgerUnreadable: '*args'
  Ledger: '*, records, now'
  crd_is_missing: kube, namespace
  period_at: now
  period_of: raw
  LedgerArchive: periods=, listed_at=
  LedgerKeeper: api, *, namespace, writer, clock
  EmptyLedgerKeeper: api, *, namespace, writer, clock
  on_one_clock: cluster, ledger
descheduler.ledger.streaks:
  in_streaks: records, policy, *, horizon, kept
descheduler.ledger.verifying:
  verify: records, cluster, patience
  HeadroomAndSlack: '*, headroom, slack'
  unmeasured: records, *, now, settled_after
  measure: records, figures
descheduler.moves.detaching:
  read_pod: api, pod
  is_attached: raw
  list_detached: api
  read_detached: api, pod, *, move
  read_stand_in: api, pod
  detach: api, raw, *, move, deadline, stand_in=, dry_run=, uncounting=
  shorten_veto: api, pod, veto
  attach: api, raw, *, dry_run=
  cheapen: api, pod
descheduler.moves.evicting:
  RetryBackoff: '*, first=, factor=, longest=, jitter='
  EvictionAttempt: '*, victim, record=, answer=, refusal='
  Revalidate: '*args, **kwargs'
  EvictionOptions: '*, observing, evictor, retry_for, good_for, draft, waited_for=, mover=, plan=, announce=, confirm='
  EvictionDependencies: '*, keeper, leads, stopping, outdated, pause, clock, rng, pauses=, lock='
  evict_victims: victims, *, orders, hands, revalidate
  draft_record: victim, *, policy_hash
  EvictionGate: ''
  ReservationWaiter: '*, api, namespace, clock, pause'
  noting_gap: victim, context
descheduler.moves.obstacles:
  ObstacleFinder: api, *, clock, namespace
descheduler.moves.rereading:
  StopTracker: ''
  ControlsReader: '*, api, namespace, clock, rejection=, schedulers=, stops='
  ClusterSource: '*args, **kwargs'
  WatchedClusters: watch
  ListedClusters: api, clock
  KnownLoad: '*, measured=, standings=, troubled=, heating=, idle=, expected='
  ContextReader: clusters, controls, scales=
descheduler.moves.surging:
  Mover: api, *, keeper, clock, controls, policy, leads, stopping
descheduler.moves.undoing:
  Reattachment: '*, patched=, obstacle=, evicted=, removed='
  reattach: api, pod, *, move, record, now, leads
  Undoer: api, *, keeper, clock, namespace, leads
descheduler.plans.rivals:
  RivalSearch: running, _tried=
descheduler.process.leader_election:
  LeaseSettings: '*, namespace, holder, name=, duration=, deadline=, retry='
  Elector: api, terms, *, clock, seed=
descheduler.process.printing:
  as_json: result, planned=
  print_table: result, console
  print_planned: planned, console
descheduler.process.probes:
  ProbeCallbacks: '*, metrics, readiness, nodes='
  ProbeServer: pages, *, host, port, private_diagnostics=
descheduler.process.service:
  NotLeading: '*args'
  CrdsMissing: '*args'
  CycleRunner: '*, cycle, keeper, elector, policy, metrics, clock, stop, interval=, listeners=, is_reported='
  report_rejected_policy: api, cause, *, namespace, holder
  OpenSignals: '*args, **kwargs'
  PolicySource: '*args, **kwargs'
  DeschedulerConfig: '*, api, policy, open_signals, namespace, holder, clock=, stop=, interval=, seed=, failed_solves=, keeper_image=, open_solver=, run_probes='
  LoopComponents: '*, watch, plans, runner'
  Process: setting
descheduler.reporting.decisions:
  DecisionKind: '*, EVICTED=, OBSERVED=, SURGING=, UNKNOWN=, REFUSED='
  EvictionDecision: '*, kind, rule, trouble, node, pod=, workload=, destination=, reason=, rail=, message=, answer=, answer_kind=, evidence=, surge=, sufferers=,
    holds_node='
  CycleResult: '*, at, mode, policy_hash, leading, duration=, decisions=, landed=, troubles=, status=, moves=, judged=, top_users='
  decisions_of: outcomes, attempts
  notices: result, cluster
  describe_surge: record
  DecisionLogger: '*, warm_up='
  objective_notices: seen
descheduler.reporting.events:
  Notice: '*, kind, namespace, name, uid=, reason, message, key=, type='
  about_pod: pod, *, reason, message, key=
  about_workload: ref, uid, *, reason, message, key=
  about_node: name, uid, *, reason, message, key=
  EventWriter: api, *, instance, clock, repeat=, most=, on_failure=
  MutedEventWriter: api, *, instance, clock, repeat=, most=, on_failure=
descheduler.reporting.metrics:
  Metrics: ''
descheduler.reporting.reporter:
  Reporter: api, *, namespace, clock=, once=
  encode_state: status, before, *, at
  last_plan: plan
  last_run: result
  updated_totals: totals, result
  hottest_nodes: saturation, policy
  top_users: pods, use, resource, *, shares
  in_shares: policy, resource
extender.page.drains:
  HoldWatch: api, memory, *, namespace, clock
policies.drains.answers:
  Answer: reason, message, held=, note=, quiet=
  answer_eviction: request, pod, hold, context, around=
policies.drains.autoscalers:
  uncounting_annotations: hold, pod, *, has_pdb
  end_of_veto: hold, now
  shorter_veto: pod, *, until
  why_looping: hold, pod, others, context
policies.drains.deadlines:
  identify_drainer: caller, node, settings, *, cordoned_by
  longest_hold: drainer, node, settings
  deadline_of: hold, settings
  slowdown_of: pods
  end_by_notice: hold, pod, context
policies.drains.eligibility:
  find_drain_halt: policy, controls, namespace=
  why_out_of_scope: pod, context
  why_not_serving: pod, context
  why_cannot_surge: pod, context
  why_never_evicted: pod, context
  why_budget_is_short: pod, context
  why_budget_is_shared: pod, context
  why_host_path_is_shared: pod, context, *, closed
  is_evictable: pod, context
  why_not_held: pod, context
  can_be_spared: pod, context, *, leaving
  why_not_needed: pod, context, *, leaving
  why_in_the_way: pod
  needs_own_node: pod
  is_observed: policy, namespace
  why_observed: policy, namespace
  would_have_gone: pod, context, *, at, ready_since_then
  keeps_serving: pod, node, *, ready_for, now
policies.drains.holds:
  HoldState: '*, context, others=, surges=, requested=, failure=, is_growing='
  next_step: hold, state
  in_phase: hold, phase, now, message, cause=
  is_detached_for_drain: pod, namespace
  steady_after: hold, workload, context
  why_waiting: hold, pod, context
  as_record: hold
  expired_holds: holds, *, now
  hidden_siblings: hold, pod, context
policies.drains.preview:
  Outcome: '*, HANGS=, GAP=, UNKNOWN=, SURGES=, NO_GAP=, STAYS='
  Effect: outcome, message
  PodPreview: pod, held, plain
  kubectl_flags: pod
  DrainPreviewer: context, *, occupancy=, siblings_unknown=, added=
policies.drains.summary:
  describe_holds: holds, settings, *, now, halted=
  was_avoidable: hold, settings
policies.eviction.halting:
  Halt: state, message
  find_halt: policy, controls
  find_standstill: controls
policies.eviction.injected:
  injected_empty_dirs: pod, cluster
policies.eviction.kept_room:
  Placeholder: '*, namespace, name, uid, labels=, annotations=, owner=, node=, nominated_node=, scheduler_name=, phase=, ready=, created_at=, bound_at=, started_at=,
    ready_since=, unschedulable_since=, unscheduled=, terminating=, grace_ends_at=, gated=, static=, grace_seconds=, priority=, priority_class=, preempts=, pauses=,
    requests=, limits=, constraints=, local_storage=, node_volumes=, claims=, read_only_claims=, writable_shares=, data_store=, state_sign=, disks=, devices=, device_claims=,
    device_problem=, groups=, request_parts=, as_created=, soft_spread=, detached=, health=, deferred='
  scheduler_node_terms: policy
  placeholder: entry, node_terms=
  suits: node, pod
  KeptRoom: '*, entries=, places=, largest=, spare=, placeholder_room=, node_terms='
  RoomIndex: entries, nodes, pods, *, placeholder_room=, node_terms=
  kept_room: situation, pods=
policies.eviction.landing:
  predict_scheduling: candidate, forecast
  predict_scores: candidate, forecast
  replacement_to_place: pod, forecast
policies.eviction.needless_surges:
  may_become_needless: record, policy
  needless_surges: context
policies.eviction.own_limits:
  describe_throttling: analysis, pod
  explain_pressure: analysis, node
  describe_unknown_use: analysis, pod
  limit_troubles: pod, cores
  pods_to_check_for_pressure: analysis
policies.eviction.rails.state:
  check_data_store: candidate, context
  find_second_writer: pod, workload, cluster
  written_volumes: pod, cluster
  is_single: workload
  opts_in: annotation, pod, workload
  why_store_runs_alone: pod, workload
policies.eviction.steering:
  why_move_would_miss: victim, forecast
  likelier_landings: victim, ranked, forecast
  node_at_risk: candidate, forecast
  why_plans_would_miss: context
  likely_node: scores, among, forecast
policies.eviction.surge_history:
  why_not_again: workload, view
  is_known_standby: workload, view
  why_never_finished: workload, view
  remembered_records: workload, view
  why_leader_only: workload, view
  why_grown: workload, view
  why_constraint_is_at_risk: pod, view, *, surging
policies.eviction.undoing:
  Replica: '*, pod, cost=, ready_at=, restarts=, adopted='
  ReplicaSetState: '*, old, related, wanted, now, size=, least=, surging='
  Risk: '*, message, cheapen=, evict=, slight='
  find_risk: state, record
  is_orphan: pod
  why_orphan_stays: state
  choose_replacement: pods, *, known, since, destination=
policies.eviction.verdict.destinations:
  Destination: node, headroom
  DestinationSearch: '*, ranked=, closed, useless, afterwards=, preempts_up_to='
  destinations: candidate, situation, *, standings, troubled
  search_destinations: candidate, outlook, *, only=
  promising_destinations: candidate, situation, ranked
policies.eviction.verdict.intents:
  Nodes: '*, NONE=, LEFT_OUT=, UNMEASURED=, YOUNG=, CLOSED=, TROUBLED=, SICK=, UNSIZED=, EMPTY=, CONGESTED=, CAUSING_REPAIRS=, STEERED=, LEFT_LATELY=, KEPT_ROOM=,
    RELIEVED=, OTHER_PLATFORM=, FAILED_THERE=, SUSPECT='
  Intent: '*, ignores=, last_resort=, for_load=, cures=, may_slow_services=, needs_signals=, may_congest=, yields_to_relief=, reserves=, waives='
  intent_for: rule, action, policy
  intent_of: candidate, policy
  ForecastGain: '*, otherwise=, by_node=, rejects=, is_needed=, check_timing=, check_landing=, advise=, order=, explain='
  gain_of: candidate
  check_needed: candidate, forecast
  check_landing: victim, forecast
  is_for_webhook: candidate, context
  check_steering: victim, forecast
  with_advice: refusal, candidate, forecast
policies.eviction.verdict.judging:
  judge: candidate, forecast
  recheck: victim, situation, standings, troubled
  check_move: victim, intent, forecast, *, shift, freed
policies.eviction.verdict.method:
  surge_or_evict: candidate, context, check, *, surge_first, asking=
  explain_no_surge: refusal, why
  release_for_plan: candidate, context, *, resting=, asking=
  Protection: refusal, hold
  find_protections: candidate, context, rails, *, surge_first
policies.eviction.verdict.nodes:
  closed_nodes: pod, intent, forecast
  allowed_nodes: intent, forecast
  last_resorts: pod, intent, forecast
  nodes_that_cause_repairs: pod, forecast
  nodes_with_kept_room: pod, forecast
  why_closed: pod, node, intent, forecast
  nodes_of_other_platforms: pod, occupancy
policies.model.drains:
  Drains: '*, enabled=, enforce=, namespaceSelector=, deadline=, longDeadline=, patientCallers=, heldCallers=, exemptCallers=, fullCapacity=, waitForNodes=, maxSurges=,
    quiet='
policies.model.lists:
  operation_of: value
  is_inherited: at
  describe_wrong_change: written
  describe_loss: at, *, preset, written
policies.model.query_corrections:
  revert_corrections: query
policies.model.workload_names:
  measured_name_of_pod: pod
  measured_name: workload
  full_names: workloads, *, measured
policies.placement.admission:
  awaiting: pod, reservations
  preference_for: pod, own, reservations, policy, *, can_lift
  node_to_nominate: pod, reservations
  is_nominated_in_vain: pod
policies.placement.packing:
  Packing: '*, requested, zones, replicas, coming, order='
  choose_fullest_node: pod, names, packing, ratings, *, avoid
  FullestFirst: ''
  choose_fullest_row: pod, rows, packing, ratings, *, avoid
policies.placement.requested_shares:
  RequestedShares: policy, nodes, pods
policies.plans.claimed:
  PlanClaims: plan, purpose, context
policies.plans.consolidation.last_pods:
  DrainObstacle: message, remedy
  is_bayplan: pod, context
  find_drain_obstacles: pod, context
  release_volumes: pod, ref
  why_too_full_to_drain: node, remaining
  is_only_observed: pod, context
policies.plans.consolidation.local_data:
  why_data_is_unknown: cluster
  why_volumes_are_missing: cluster
  why_data_is_not_located: cluster
  nodes_with_data: cluster
policies.plans.consolidation.remedies:
  Remedies: context
  condition_to_move: pod
policies.plans.failures:
  without_steps: plan, failed, *, evicted
  overtaken_steps: plan, now, *, before
  part_for: plan, node
policies.values.drains:
  Drainer: '*, UNKNOWN=, KUBECTL=, KARPENTER=, CLUSTER_AUTOSCALER=, PATIENT='
  HoldPhase: '*, WAITING=, SURGING=, LANDED=, PASSING=, GIVING_BACK=, EVICTED=, DONE=, CANCELLED='
  PassCause: '*, OBSERVING=, HALTED=, DEADLINE=, CANNOT_SURGE=, NOT_NEEDED=, FAILED=, STRANDED='
  EvictionRequest: '*, namespace, pod, caller, uid=, dry_run=, opts_out=, grace_seconds=, has_options='
  EvictionHold: '*, pod_uid, pod, namespace, node, workload=, caller=, requested_at=, retried_at=, attempt=, release_by=, impatient=, stranded=, observed=, phase=,
    changed_at=, drainer=, deadline=, slowdown=, cause=, message=, started_at=, veto_until=, replicas=, earlier=, replacement=, replacement_uid=, gap=, stake=, resource_version='
  mark_of: pod_uid, *, namespace
  Stake: '*, GAP=, HANG='
policies.values.indexer:
  Indexer: objects
  as_indexer: objects
  index_by: objects, key
  summarise: objects, key, summary, *, only=
  select: objects, test
  derive: objects, compute, *arguments
  changed_keys: now, before
policies.values.node_sizes:
  accelerators_in: resources
  count_accelerators: node
  weight_in_cores: node
policies.values.sightings:
  sighting_key: candidate
  Sightings: '*, at=, since='
policies.values.steering:
  NodeTerm: weight, node, against=
  Preference: '*, node, alternatives=, avoided=, gated=, replaces=, cause='
policies.values.workload_kinds:
  Replicas: '*, SPEC=, INDIRECT=, UNCOUNTED='
  WorkloadKind: '*, name, api_version=, resource=, watched=, replicas=, through=, delegate=, replaces_at_once=, ordered=, per_node=, finishes=, hash_label=, surges=,
    native='
  Reference: '*args, **kwargs'
  traits_of: reference
  traits_named: kind
  kind_by_hash: labels
  find_mark: labels
  namesake_of: reference
simulator.drains:
  SimulatedDrain: '*, server, node, user=, manager=, taint=, retry_every=, timeout='
simulator.kube.steering:
  steer: kind, raw, store, replicas, *, dry_run
simulator.preset_changes:
  describe_changes: base, policy
  describe_policy: preset, policy
simulator.scenarios.drains:
  ScenarioDrains: server
simulator.webhooks:
  SimulatedWebhook: server, policy, *, route=, name=, rights=
simulator.workers:
  InProcessWorker: start
sources.kube.autoscalers:
  read_autoscalers: api, namespace
sources.kube.decode_controllers:
  decode_template: controller, *, selector, edited=, added_labels=
  PodController: '*, workload, owner=, selector=, template=, terminating=, failure='
  decode_deployment: raw
  decode_rollout: raw
  decode_replica_set: raw
  decode_stateful_set: raw
  decode_daemon_set: raw
  decode_job: raw
sources.kube.fence:
  is_extended: fence
  has_extended_fence: api
  runs_cilium: api
sources.kube.gates:
  UnboundPod: pod, gates, resource_version
  list_gated: api
  nominate: api, unbound, node
  lift_gate: api, unbound
  may_lift_gates: api, namespace, *, timeout
sources.kube.heartbeats:
  Replica: namespace, name, component=
  LeaseAnnotations: '*args, **kwargs'
  ReplicaLease: api, replica, *, clock, word
sources.kube.holds:
  holds_path: namespace, name=
  holds_of: namespace
  encode_hold: hold, namespace
  decode_hold: raw
  HoldStore: api, namespace
sources.kube.port_forward:
  PodPort: namespace, pod, port
  PodResponse: status, body, date=
  forward_get: client, to, target, *, timeout
sources.kube.preferred_terms:
  with_preference: affinity, preference
  without_preference: affinity
  steered_fields: pod, preference
sources.kube.rollouts:
  RolloutReader: api, clock
sources.kube.sightings:
  encode_sightings: seen, *, first=
  decode_sightings: report
  decode_since: report
sources.kube.steering:
  why_unreached: api, namespace
sources.kube.workload_index:
  workload_name: pod
  WorkloadIndex: watch
sources.prometheus.service:
  Backend: pod, port, labels
  PrometheusService: '*, namespace, name, scheme, port, prefix, spec'
  find_service: api, settings, *, own_namespace
sources.signals.node_copies:
  for_signals: node
  NodeChanges: '*, changed, gone='
sources.signals.own_series:
  OwnSeries: selector=, doubt=
  find_own_series: source, cluster, resolver
sources.signals.scrape_intervals:
  ScrapeIntervals: policy, source, clock, *, also=, sample=, beside=
sources.snapshots.coverage:
  why_partial: objects, cluster
  describe_lost: files
sources.snapshots.gathering:
  Gathered: objects=, file_of=, problems=, passed_over=, saved_at=, yaml_size=, unread=, lost=, parsed_size=
  gather: paths, read
sources.snapshots.printed:
  Printed: content, errors=, cut_log_line=
  separate: content
sources.snapshots.scrubbed:
  restore_uids: objects
  restore_times: objects, *, now
  seconds_of: time
  drop_redacted_addresses: objects
sources.snapshots.shapes:
  why_nameless: raw
  locate_fault: raw, kind, fault
sources.yaml_values:
  build_documents: events, *, appended, repeated
webhook.certificates:
  Identity: '*, certificate, key, authority, hosts, begins_at, expires_at'
  issue_identity: hosts, *, now, lifetime
  read_identity: certificate, key, authority=
  split_bundle: bundle
webhook.drains.budget:
  OwnBudget: caches, pod_name
webhook.drains.caches:
  Caches: api, policy, *, namespace, clock, health
webhook.drains.evictions:
  EvictionReviewer: deps, *, defers=
  decode_request: raw
webhook.drains.notes:
  HoldNotes: store, watched, clock
webhook.metrics:
  WebhookMetrics: ''
  StateCollector: tls, path, reviewer, is_ready
webhook.pauses:
  keep_pauses_short: ''
webhook.reviewer:
  CurrentPolicy: '*args, **kwargs'
  ReviewerDependencies: '*, api, policy, namespace, pod_name, clock, health=, registry='
  Reviewer: '*args, **kwargs'
webhook.reviews:
  ReviewEndpoint: route, reviewer, metrics
webhook.rotation:
  OwnCertificates: api, tls, *, namespace, route, now, lifetime=
webhook.routes:
  Route: '*, path, kinds, configuration, certificates, reviewer'
webhook.server:
  Listeners: '*, host, port, admin_port, linger, read_within='
  serve_until_signalled: service, listeners
  serve: service, listeners, stop
webhook.service:
  WebhookSettings: '*, namespace, pod_name=, tls_dir=, client_ca=, lifetime=, route=, clock='
  WebhookService: api, policy, settings
webhook.steering.claims:
  Claims: api, namespace, clock
webhook.steering.gates:
  GateKeeper: deps, moves
webhook.steering.moves:
  OpenMoves: deps
webhook.steering.pods:
  PodReviewer: deps
webhook.tls:
  ServerTls: client_ca=
  CertificateSource: '*args, **kwargs'
  CertificateFiles: directory, tls
bayplan.assess.fitting.platforms:
  Part: '*, WEBHOOK=, SECOND_SCHEDULER=, HOST_EXTENDER='
  Platform: '*, refused=, discouraged=, settings=, first=, warnings=, own_namespaces=, enforces_pod_security='
  find_platform: api, cluster, version
bayplan.assess.html.document:
  render_file: title, body, *, at, intro
  render_cards: cards
  render_table: heads, rows, *, of
bayplan.assess.requests:
  RequestAdvice: overloads, workloads, occupancy, *, knows_room
bayplan.assess.values_text:
  write_values_text: assessment, prometheus, *, registry
  is_unedited: file
bayplan.doctor.caller_peers:
  CallPaths: '*, api_servers, nodes, system_pods, calls, provider=, cilium='
  propose_peers: paths
  left_out: peers, api_servers
bayplan.doctor.devices:
  check_devices: installation
bayplan.doctor.fences:
  check_fences: installation
  why_unfenced: installation, account, *, fence, fenced=
bayplan.doctor.idle:
  find_idle: installation
  next_steps: installation
bayplan.doctor.keepers:
  check_keepers: installation
bayplan.doctor.kubelets:
  check_tokens: installation
bayplan.doctor.objectives:
  check_objectives: installation
bayplan.doctor.other_admission:
  check_order: installation
  check_refusals: installation
bayplan.doctor.query_load:
  QueryLoad: askers
bayplan.doctor.reach:
  names_in: expression
  read_reach: installation
  check_reach: installation
  compare_lists: policy, reach
  check_nominations: installation
bayplan.doctor.repeats:
  say_once: texts
bayplan.doctor.sizes:
  check_sizes: installation
bayplan.doctor.webhook_callers:
  check_callers: installation, *, service
bayplan.explain.listed:
  as_judged_in: case, namespace
  explain_listing: policy, namespace, *, own_namespace
  why_plans_are_shown: pod, policy
bayplan.explain.namespaced:
  choose_workload: cluster, namespace, name, *, kind
  NamespaceReader: api, pool, namespace, *, missing
bayplan.explain.namespaced_printing:
  describe_state: answer
  describe_moves: moves
  describe_past: answer, most
bayplan.explain.services:
  explain_services: inputs, cluster, pods, *, node
bayplan.helm:
  is_published: ''
  own_kubeconfig: ''
  cluster_flags: ''
  helm_command: verb, *flags, namespace=, release=
bayplan.objective_findings:
  objective_findings: probes
bayplan.objective_probes:
  ObjectiveProbes: '*, policy, goals, here=, reported=, unlisted=, suspects=, lost=, slos='
  needs_prometheus: workload, policy
  read_tolerances: api, namespace, *, policy_hash, at
  probe_objectives: policy, cluster, *, known, connect
bayplan.report.period:
  parse_since: text, *, now
  Period: '*, totals, asked, now, observing=, stopped='
  period_in: report, *, now, asked=
bayplan.report.printing:
  report_lines: period
  report_html: period
descheduler.consolidation.causes:
  lacks_margin: survey
  breaks_constraint: name
  find_causes: posed, found, nodes
descheduler.cycle.confirming:
  NewestSamples: analysis, reader, at, _by_node=, _without_past=
descheduler.cycle.gains:
  add_gains: account, state, ledger
  node_use: seen, resource
descheduler.cycle.open_misses:
  OpenMisses: ''
descheduler.cycle.plan_requests:
  PlanRequester: deps, signals, shared
descheduler.cycle.sharing:
  SharedSignals: signals, deps
descheduler.cycle.stuck_nodes:
  StuckNodes: policy_hash
descheduler.cycle.tolerances:
  is_look_due: signals, *, last, now
  ToleranceKeeper: reporter
descheduler.cycle.totals:
  TotalsKeeper: deps
descheduler.drains.events:
  HoldEvents: writer, clock
descheduler.plans.admission:
  Admission: '*, layout, measured, columns'
  closed_to_moves: problem, sites
descheduler.plans.autoscalers:
  AutoscalerWatch: api, clock
descheduler.plans.contested:
  without_contests: built, contests
descheduler.plans.effort:
  pods_to_judge: bound, pending, context, *, give_way, stop
descheduler.plans.keeping:
  PlanKeepers: deps, plan
  end_abandoned_keepers: deps, plan, cluster
descheduler.plans.lower_priority:
  with_lower_priorities: first, solve
descheduler.plans.no_plan:
  NoPlanReporter: memory, unplanned=, unlisted=
descheduler.plans.outright:
  OutrightBudgets: '*, in_all=, at_once=, broken_before='
  without_members: budget, items
descheduler.plans.own_use:
  solve_with_own_use: question, solve, *, measure, stop
  pods_concerned: moved, targets, context
descheduler.plans.pacing:
  SearchPace: policy_hash=, _tried=, _since=, _again_at=, _new_at=, _paid_off_at=
descheduler.plans.partition:
  PodPartition: '*, movable=, leaving=, pending=, standing=, fixed=, left_out=, surge_only=, cut_short=, shortlist=, tied=, resizing='
  partition_pods: situation, *, relief=, resting=, rule=, to_judge=
  check_shared_volumes: pod, context
  expected_replacements: context
descheduler.plans.second_solves:
  solve_in_stages: built, solve
descheduler.plans.service_limits:
  ServiceLimits: '*, resource, common, capacity, load, ceilings, keepers, brought, original=, final='
  limit_steps: known
descheduler.plans.shortlist:
  shortlisted_pods: bound, pending, context, *, resting, keep=
descheduler.plans.surge_limits:
  within_outright_budgets: built, plan
  first_problem: built
  without_stuck_parts: built, plan, stuck
descheduler.plans.tied_pods:
  with_tied_pods: partition, context, resting
  reserve_tied_sites: problem, partition
descheduler.plans.turns:
  first_turn: purpose, policy
  leaves_unheld_pods: purpose, computed
  has_other_turn: computed
descheduler.plans.unlisted:
  UnlistedFindings: _seated=, _why=, _policy_hash=
descheduler.reporting.totals:
  with_totals: report, *, count, now
extender.budget:
  is_kept_in_vain: cache, *, namespace, name
extender.detours:
  DetourTracker: cache
extender.idling:
  Idler: clock, *, busy
extender.page.services:
  ServiceDescriber: known, *, now
extender.preferences:
  PreferenceTracker: cache
extender.replicas:
  ReplicaTracker: cache
extender.standby:
  Standby: clock, *, spare=
  SchedulerLease: api, name, *, own_pod, clock, on_handover
policies.drains.add_ons:
  is_add_on: pod, policy
  preempts_others: pod
  why_in_doubt: pod
  is_drainer: pod, caller
policies.drains.added_nodes:
  AddedNodes: today
policies.drains.callers:
  is_listed: caller, patterns
  why_exempt: caller, settings
  advice_for: caller, drainer
  is_playbook: caller, around, settings
  has_kept_asking: hold
  is_sign_of_impatience: hold
  has_stopped_at: hold, drainer, around, *, now
  gets_another_round: hold, around, *, now
  why_impatient: new, drainer, around, settings
policies.drains.new_nodes:
  may_grow: nodes, workloads, *, now
  why_no_node_comes: pod, drainer, settings, *, is_growing
  why_room_stays_short: drainer, settings, *, noticed, is_growing
policies.drains.notices:
  is_draining: node
  is_doomed: node, caller=
  notice_of: node, drainer, caller=
  spare_time: node, drainer, caller=, *, shutdown
  shutdown_time: grace, neighbours, node, drainer
policies.drains.replacements:
  with_earlier_pods: hold, context
  with_replacement: hold, others, context
policies.drains.room:
  demand_of: pod
  OpenRoom: nodes, used_on
policies.drains.stakes:
  stake_of: hold, others, context
policies.drains.stranded:
  describe: workload
  is_replica: pod
  is_sure_to_be_replaced: pod, context
  has_place: pod, now
  is_stranded: replicas, now
  may_return: pod, node
  needs_free_room: pod, *, lowest_priority
  blocks_drain: pod, context, replicas=
policies.drains.surroundings:
  Surroundings: pod, context
policies.eviction.arrivals:
  find_arrivals: records, seen
  load_to_come: records, measured, seen
  overloading_surges: records, seen, measure
policies.eviction.evening.heaps:
  count_heaps: cluster
  came_at: pod
policies.eviction.evening.kept_empty:
  nodes_kept_empty: pod, context, occupancy
policies.eviction.evening.piles:
  recent_evenings: context
  maybe_piled: context, occupancy, *, serves=
  Pile: workload, pod, *, context, occupancy
policies.eviction.jobs:
  job_of: pod, cluster
  moves_as_job: pod, context
  moves_with_siblings: pod, context
  keeps_checkpoints: pod, cluster
  why_job_stays: pod, context
  job_obstacles: pod, job, context
  evictions_left: pod, context
  with_willing_jobs: context
policies.eviction.known_load:
  Samples: '*, saturation=, rate_windows=, since=, assumed=, use=, failure=, overloading='
  KnownLoad: '*, measured=, standings=, troubled=, heating=, idle=, expected=, samples=, tolerances='
policies.eviction.lost_constraints:
  find_lost_constraint: old, new
policies.eviction.pace:
  is_paced_plan: context
  is_paced: candidate, context
  most_at_once: candidate, context
  lacks_probe: pod, context
  spare_pods: candidate, context
  scales_up_for: extra, workload, context
  wave_of: candidate, context
  open_surges: candidate, context
  may_join: candidate, context, flying
policies.eviction.rails.outages:
  Outages: '*, cluster=, namespaces=, leaves_nothing='
  find_outages: failed_at, context
policies.eviction.remedies:
  opt_in_command: pod, cluster
  opted_in: pod
  condition_to_move: pod
  steps_to_surge: context, would_surge, *, enable, probe
  with_surge: context, **settings
policies.eviction.rolling_update:
  is_stateless: pod, workload, context
  find_sign: pod, workload, context
  unreleased_volumes: pod, owner_kind, context
  waits_instead_of_probe: pod, workload, context
  ready_wait: pod, workload, context
policies.eviction.rules.ended_load:
  nodes_to_confirm: candidates, analysis
  check_load_lasts: candidate, analysis, newest
  without_ended_load: proposals, analysis, newest
policies.eviction.rules.even_out:
  build: _settings
policies.eviction.rules.missed_objectives:
  build: settings
policies.eviction.services.attempts:
  service_keys: workload
  check_attempts: candidate, context, *, is_trial
policies.eviction.services.cure_gain:
  cure_model: usual, *, price, pods_per_node
  CureGain: resource, model, pressure=, otherwise=, trials=
policies.eviction.services.declared:
  DeclaredObjective: text, problem=, ignored=
  declared_objectives: seen, known=
policies.eviction.services.learning:
  learn: known, seen, *, earlier_use=
policies.eviction.services.replicas:
  Replica: '*, pod, node, use, objective, slack, latency, lasting, is_odd='
  cpu_use: saturation
  replicas_by_service: seen
  unexplained_misses: replicas, curve
  odd_node: replicas, service
  lacks_another_resource: seen, node
policies.eviction.services.residents:
  residents_of: forecast
  expected_cpu_use: forecast
  MissCosts: forecast, nodes
policies.eviction.surge_steps:
  MoveState: '*, context, failure=, troubled=, rules='
  surge_of: record
  begin: candidate, context, *, plan=
  in_phase: record, phase, **changes
  giving_back: record, cause, message
  after_undoing: record, *, obstacle, evicted
  ended: record, phase, *, now
  next_step: record, state
  after_refusal: record, refusal, state
  cause_of_ending: record, policy, *, now
  last_refusal: candidate, context
  is_halted: context
  is_stray: marks, moving, *, namespace, now
  candidate_of: record, pod
policies.eviction.unlisted:
  listed_proposals: proposals, policy
  unlisted_proposals: proposals, real, policy
  is_observed_node: node, context
  listed_refusals: outcomes, context
policies.eviction.verdict.copies:
  Copies: '*, NONE=, UNREAD=, SCALED_TO_ZERO=, OPTED_OUT=, STRATEGY=, PAUSED=, NO_HASH=, NO_TEMPLATE=, NO_PROBE=, GROUPS_AND_DISKS=, BUDGETS_CHANGE=, NEVER_EVICTED=,
    BUDGET_SHORT=, LEADER_ONLY=, GROWN=, SECOND_WRITER=, DATA_STORE=, GATEWAY_MISSES_ONE=, GATEWAY_MISSES_ALL=, BUSY='
  check_copies: candidate, context, *, waived
  why_not_covered: candidate, context
  why_opted_out: pod, workload
  why_unavailable: workload, view
  detached_labels: pod
  why_selection_changes: pod, selectors
  strategy_objections: workload, strategy
  pod_objections: pod, context
  why_budgets_change: pod, view
  why_unhealthy: pdb
  is_only_busy_with: wave, workload, view
  why_never_evicted: pod, context
  why_budget_is_short: pod, context
policies.eviction.verdict.headroom:
  spare_load: score, policy
  lacks_headroom: scores, added, policy, *, freed=, only_rising=
  load_moved_to: target, record, nodes
  BatchMoveScores: '*, source, pod, contested, destinations, ratios'
  BatchMoveEffects: '*, headroom, fits, gains'
  headroom_with: scores, added
  move_effects: moves, *, keep
policies.eviction.verdict.platforms:
  known_platforms: pod, view
  other_platforms: names, nodes, *, checked
policies.eviction.verdict.tolerance:
  intolerable_nodes: candidate, intent, forecast
  check_tolerated: candidate, node, intent, forecast, *, shift, freed
policies.feasibility.devices.counting:
  DeviceCounter: ''
policies.feasibility.devices.demand:
  DeviceDemand: requests, held, problem=
  read_demand: pod, objects, *, template, extended
policies.feasibility.devices.selectors:
  UncountableError: '*args'
  select_devices: part, selectors
policies.feasibility.devices.supply:
  DeviceOffer: '*, resource, own_name, sizes, narrow'
  DeviceSupply: objects, selections
policies.model.enforcing:
  barring_setting: policy, namespace
  conflicts: policy
  warnings: policy
  with_modes: policy, *, held_back=
  enforcing_in: policy, *namespaces
  describe_reach: policy
policies.model.objectives:
  LatencyGoal: percentile=, at_most=
  Histogram: '*, metric, unit=, matchers='
  Objectives: '*, namespaces=, latency=, histograms='
policies.model.rules.objectives:
  ObjectivesRule: '*, type=, enabled=, scope=, limits=, windows=, withoutDestination=, price='
policies.model.single_runs:
  for_single_run: policy
  describe_left_out: policy
policies.model.switches:
  expand: settings, *, is_patch
policies.placement.move_causes:
  describe_cause: record, policy
policies.placement.node_columns:
  NodeColumns: nodes, pods
policies.placement.preferred_nodes:
  preferred_node: pod, sample, view, columns, *, skip
  usable_nodes: columns
policies.placement.sampling:
  draw_sample: feasible, start
  intended_nodes: pod, view
  missed_node: pod, sample, view, *, skip
  nodes_judged: view
  is_closed_sample: sample, view
  last_resorts: view
  is_poor_sample: sample, view
policies.plans.autoscalers:
  may_get_a_node: pods, policy
  cluster_autoscaler_namespaces: cluster
  find_waits: pods, seen, cluster, policy
  check_autoscaler: pod, waits, policy
policies.plans.coming_room:
  left_to_coming_room: pending, bound, context
policies.plans.consolidation.daemons:
  pin_by_pdb: candidate, context
  DaemonBudgets: context, *, lifted
  daemon_share_limit: context
  why_daemons_fill: node, context, *, most
policies.plans.consolidation.misses:
  Miss: pod, movers
  find_misses: cluster, known, use
  pod_that_needs: node, misses, context
  MissTracker: counted=, uncured=, _since=, _accounts=
policies.plans.contests:
  Contest: '*, pod, rival, node'
  queue_order: pod
  are_alike: one, other
  find_contests: plan, context, *, before_keepers=
policies.plans.keepers:
  Keeper: '*, node, key, values, priority, priority_class'
  keepers_for: plan, cluster
policies.plans.observed:
  without_observed_plans: records
  repeats_observed: plan, earlier
  observes_beside: policy
  unlisted_in: plan, policy
  describe_unlisted: names
  why_only_observed: plan, policy
  as_if_listed: context
  for_consolidation: context
policies.plans.purposes.unheld:
  PlaceUnheldPods: ''
policies.plans.targets:
  with_own_use: candidate, context
  PlanTargets: plan, context, purpose
policies.plans.ties:
  tie_of: pod, policy
  why_tie_is_ignored: pod, policy
  tied_node: pod
  granted: pod
  room_at_kubelet: node, pods
  describe_growth: growth
  why_resizes_fail: plan, cluster
  why_lost: entry, cluster
  needs_room: entry, plan, cluster
policies.plans.unheld:
  scope_of_waiting: context
  is_unheld: pod, policy, scope
  why_out_of_reach: pod, policy, scope
  back_off_key: workload, uid
  left_out_of_turn: pending, context, resting
policies.scoring.goals:
  WorkloadGoal: pods, goal, problem=
  find_goals: cluster, policy
  replicas_by_workload: cluster
  live_workload: pod
policies.scoring.latency_curve:
  log_ratio: slack
  faded: curve, seconds
  with_samples: curve, samples
  tolerated_use: curve
  expected_latency: curve, use, *, reach
policies.scoring.service_costs:
  placement_tolerances: known, policy, *, now
  ServiceCosts: known, nodes, *, model, scenarios
policies.totals.adding:
  open_account: since
  add_entries: account, entries, *, now
  add_rows: totals, added
  with_first_moves: account, times
  with_fewer_marks: account, most
  with_fewer_names: totals, most
  digest: key, *, observed
policies.totals.comparing:
  Comparison: moves, readings, *, observed
policies.totals.drains:
  count_holds: holds, policy
policies.totals.following:
  Readings: '*, cluster, policy, records, pods_on, use, slack, tolerances, settling_time'
  recent_moves: records, policy, *, now
  follow_moves: known, readings
  present_use: use, node
policies.totals.gains:
  count_gains: followed, readings
policies.totals.moves:
  count_moves: records
  count_aftermath: records, cluster, policy
  count_plan: plan
  count_removable: report
policies.totals.wording:
  in_hours: seconds
  in_node_hours: seconds
  in_words: seconds
  in_utc: at
  Measure: figure, title, phrase, time=, unit=
  known_figures: sums, *, observed
  Balance: observed, figures
  balances: totals, *, start, observing
  describe_usual_period: totals, *, now, observing
policies.values.devices:
  DeviceId: driver, pool, name
  Device: '*, id, attributes, capacity, problem='
  ResourceSlice: '*, node, pool, generation, parts, devices, selected='
  DeviceClass: '*, selectors, resources'
  Selection: device_class, selectors=
  ClaimSpec: requests=, problem=
  ResourceClaim: '*, spec, devices, owner, deleted_at='
  DeviceObjects: '*, classes, slices, taints, claims, templates'
policies.values.gains:
  PodUse: pod, node
  Miss: resource, load
  FollowedMove: '*, at, observed, source, was_overloaded=, destination=, pod=, settled_at=, measured_at=, use=, misses='
  Followed: '*, at=, moves=, ended='
policies.values.gateways:
  gateway_of: labels, annotations
policies.values.jobs:
  OnEviction: '*, IGNORE=, COUNT=, FAIL='
  JobPhase: '*, RUNNING=, ENDING=, DRAINING=, DELEGATED='
  JobState: '*, namespace, name, wanted=, phase=, checkpoints=, on_eviction=, backoff_limit=, backoff_limit_per_index=, failed=, terminating=, awaits_exit=, has_deadline=,
    has_peers='
policies.values.messages:
  RemarkCause: '*, NO_SERIES=, FOREIGN_SERIES=, GAPS=, STALE=, KUBELETS_UNREADABLE=, NO_PRESSURE=, CLOCK_SKEW=, UNCHECKED=, SIGNALS=, WITHHELD=, OTHER='
  WaitCause: '*, NOT_SCHEDULED=, NOT_READY='
  PatchCause: '*, OWNERS_REFUSED=, OUT_OF_REACH=, PATCH_FAILED='
  IdleCause: '*, NOT_IDLE=, BLIND=, HALTED='
  EnrolmentCause: '*, NOT_LABELLED='
  Message: '*args'
  with_cause: text, cause
  cause_of: text
  prefixed: subject, text
  decode_message: text, stored, kind
  naming: name
policies.values.node_groups:
  is_in_node_group: node
policies.values.scale_ups:
  Buyer: '*, CLUSTER_AUTOSCALER=, KARPENTER='
  ScaleUpAnswer: '*, BUYING=, FAILED=, DECLINED='
  ScaleUpEvent: '*, buyer, answer, first_at, last_at'
  ScaleUps: '*, at=, buying=, events=, refused_at=, unread='
  AutoscalerWait: '*, BUYING=, MAY_FIT=, UNANSWERED=, UNREAD='
policies.values.service_states:
  ServiceState: '*, MISSED=, DISABLED=, UNMEASURED=, MET='
  state_of: service
  describe_service: service
  describe_evidence: service
policies.values.state_signs:
  describe_sign: sign
policies.values.tolerances:
  CurvePoint: use, log_ratio, weight
  Service: '*, objective=, worst=, measured=, missing=, crowded=, tolerates=, problem=, curve=, odd_since='
  Tolerances: '*, at=, services=, suspects=, slow_since='
policies.values.totals:
  Figure: '*, OBJECTIVES_RESTORED=, OBJECTIVE_SECONDS=, OVERLOADS_ENDED=, OVERLOAD_SECONDS=, OUTAGES_AVOIDED=, DRAINS_UNBLOCKED=, PODS_SEATED=, NODES_FREED=, MOVES=,
    MOVES_IN_VAIN=, GAPS=, GAP_SECONDS=, DRAIN_SECONDS='
  day_of: at
  Row: day, observed, namespace
  Totals: '*, since, rows='
  Entry: '*, key, at, amounts, namespace=, observed=, only_grows='
  Mark: minute, observed, amounts
  Account: '*, totals, marks=, closed=, followed='
simulator.autoscaling.announcing:
  Announcer: ''
simulator.controllers.jobs:
  Jobs: ''
simulator.controllers.resizes:
  resize_pod: key, requests, writer
  DeferredResizes: ''
simulator.curves:
  slowdown: curve, demand
simulator.metrics_server:
  metrics_server_reader: policy, scraper, inventory
simulator.scenarios.devices:
  DeviceDriver: count
  claim_template: name, *, namespace, count
simulator.scenarios.objects:
  populate: server, scenario, policy
  change_workload: server, workload, spec
  resize_pods: server, action
  apply_daemon_set: server, action
  is_annotated: workload, policy
  pool_node: scenario, name
simulator.scheduling.devices:
  DeviceAllocator: ''
simulator.shards:
  Shard: pod, copies=
  Shards: cluster
sources.kube.decode_devices:
  decode_class: raw
  decode_slice: raw
  decode_taint_rule: raw
  decode_claim_template: raw
  decode_resource_claim: raw
sources.kube.decode_jobs:
  decode_job_state: raw
sources.kube.followed:
  encode_followed: followed
  decode_followed: stored
sources.kube.run_usage:
  decode_run_usage: report
  encode_run_usage: runs
sources.kube.scale_ups:
  ScaleUpReader: api, clock
  is_live_status: raw, now
sources.kube.signal_store:
  ClusterSignalStore: api, *, namespace, leads
sources.kube.tolerances:
  encode_tolerances: known, use=
  decode_tolerances: report
  decode_last_use: report
sources.kube.totals:
  decode_daily_totals: report
  encode_account: account
sources.kubelet.tokens:
  stats_account_for: account
  StatsTokens: api, clock=
sources.listening:
  is_wildcard: host
  listen: host, port
sources.metrics_server.lists:
  list_node_usage: api
  list_pod_usage: api, within=
sources.metrics_server.nodes:
  NodeSamples: ''
sources.metrics_server.past:
  UsagePast: ''
sources.metrics_server.pods:
  PodSamples: ''
sources.prometheus.totals_metric:
  TotalsCollector: ''
sources.prometheus.usage:
  QueryUsage: queries=, series=, samples=, uncounted=
sources.prometheus.usage_metric:
  UsageCollector: service
sources.recordings.objectives:
  indicator_digests: policy
  recorded_rows: goals, readings
  RecordedGoalReader: policy, evaluate
sources.signals.background:
  BackgroundTask: ''
sources.signals.combined:
  CombinedReader: policy, load, source, inventory, *, clock, open_objectives=
sources.signals.fail_fast:
  FailFastSource: source
sources.signals.fallbacks:
  Fallbacks: ''
sources.signals.interval_queries:
  IntervalMeasurement: source, *, at, span, pod_labels, cancelled
sources.signals.kept_usage:
  KeptUsageReader: policy, api, inventory, past=
sources.signals.latency:
  LatencyReader: policy, source, runner
sources.signals.latency_pacing:
  PacedGoalReader: reader, signals
sources.signals.latency_queries:
  least_requests: percentile
  PodPatterns: namespaces, names
  PodMetric: '*, name, metric, labels, selector, matchers=, unit=, joined='
  pod_patterns: goals
  any_of: names
  histograms: policy
  cgroup_counters: policy
  titled: title, query
  title_of: query
sources.signals.latency_readings:
  Reading: cells=, lack=, histogram=
  GoalReader: '*args, **kwargs'
  unreadable: failure
  in_force: goals
  goal_of: workload
  rows_of: pods, row, values
  pressure_reading: workload, cells, *, cores, throttled
  with_readings: history, goals, readings
sources.signals.matchers:
  with_cheap_matchers: query, *, namespaced
  by_cgroup_ending: rows
  one_of: values
  between: low, high
sources.signals.node_selectors:
  node_pattern: nodes
  on_sampled_nodes: selector, policy, nodes
sources.signals.resolvers:
  NameResolvers: policy, inventory, *, nodes=
sources.signals.screening:
  ScreeningReader: policy, source, inventory, *, clock=, asker=
sources.signals.screening_queries:
  Screen: '*, signal, now, before, change, resource='
  screens_of: signals, resource, *, survey_age=
  screened_signal: query
sources.signals.shared_queries:
  SharedQuery: write, goals, times
  SharedQueryRunner: source, runner, *, step
sources.signals.sparing:
  SparingSource: source, signals, inventory
sources.signals.splitting:
  Splitter: signals, ask_now
sources.signals.stores:
  SignalStore: '*args, **kwargs'
  StoringReader: '*args, **kwargs'
  ParentStore: kept, send
  origin_key: policy, query=
sources.snapshots.archives:
  ArchiveError: '*args'
  Archive: stream, *, head=, stack=
  read_or_open: path, *, limit=
sources.snapshots.members:
  is_named_for_objects: path
  named_for_namespaces: unread, read, objects
  is_packed: path
  is_log: head
  is_bulk: content
  has_saved_objects: content, path
  is_stump: content
  is_manifest: objects
sources.snapshots.mixtures:
  find_mixture: objects
  describe_time_gap: objects
  drop_use_of_other_times: objects
webhook.callers:
  RecentCallers: ''
webhook.connections:
  Connection: manager, *, loop, keepalive_timeout=, tcp_keepalive=, logger=, access_log_class=, access_log=, access_log_format=, debug=, max_line_size=, max_headers=,
    max_field_size=, lingering_time=, read_bufsize=, auto_decompress=, timeout_ceil_threshold=
  IdleCloser: why_unready
webhook.drains.index:
  DrainIndex: now
webhook.drains.room:
  RivalFinder: caches
webhook.drains.stranded:
  StrandedFinder: caches, room
webhook.drains.surroundings:
  ReadNeeded: '*args'
  Replica: api, caches, notes, clock, rivals, stranded, spared=
  WatchedSurroundings: replica, request, pod, context, *, may_read
