// The dialog with the numbers of a node, pod, workload, safety check or decision, and with search results.

/** A list of terms and values; those without a value are left out. */
function Facts({ facts }) {
  const known = Object.entries(facts).filter(([, value]) => value || value === 0);
  return html`<dl>${known.map(([term, value]) => html`<dt>${term}</dt><dd>${value}</dd>`)}</dl>`;
}

function Section({ title, head, rows }) {
  return rows.length > 0 && html`<h3>${title}</h3><${Table} head=${head} rows=${rows} />`;
}

const podsOf = (decision) =>
  [decision, decision.outcome, ...(decision.others ?? decision.steps ?? [])].flatMap((part) => part?.pod || []);

function RelatedDecisions({ test }) {
  const decisions = useContext(View).decisions.filter(test).sort((a, b) => isRefusal(a) - isRefusal(b));
  return decisions.length > 0 && html`<h3>Decisions</h3><${DecisionList} decisions=${decisions} />`;
}

/** Looks pods up once, since that is a pass over all pods in the extender. Returns `pods`, or a `status` to show. */
function usePods(by, value) {
  const { findPods } = useContext(View);
  const [result, setResult] = useState({ status: "Loading…" });
  useEffect(() => {
    findPods(by, value).then(setResult, (error) => setResult({ status: `Pods cannot be read: ${error.message}` }));
  }, []);
  return result;
}

function quantity(resource, amount) {
  if (amount == null) return UNKNOWN;
  if (resource === "cpu") return figure(amount / 1000);
  if (!/memory|storage|hugepages/.test(resource)) return count(amount);
  return amount < 2 ** 30 ? `${Math.round(amount / 2 ** 20)}Mi` : `${+(amount / 2 ** 30).toFixed(1)}Gi`;
}

/** What was measured for the objective that a pod meets worst. */
function podIndicator(workloads, policy, { name }) {
  const [worst] = workloads.filter((one) => one.pods[name] != null).sort((a, b) => a.pods[name] - b.pods[name]);
  return worst ? `${worst.slo} ${indicatorText(sloOf(policy, worst), worst.pods[name])}` : UNKNOWN;
}

function PodTable({ by, value }) {
  const { workloads, policy } = useContext(View);
  const { pods, truncated, status } = usePods(by, value);
  if (!pods?.length) return html`<h3>Pods</h3><${Empty}>${status ?? "There are no such pods at this time."}<//>`;
  const rows = pods.toSorted((a, b) => compareNames(a.name, b.name)).map((pod) => [
    link("pod", pod.name),
    (by !== "node" && link("node", pod.node)) || pod.status,
    quantity("cpu", pod.requests.cpu),
    quantity("memory", pod.requests.memory),
    ...(policy.slos.length ? [podIndicator(workloads, policy, pod)] : []),
  ]);
  return html`${by === "node" && value && html`<${NodeServices} pods=${pods} />`}
    <${Section} title="Pods and their requests (${truncated ? "the first " : ""}${count(pods.length)})"
    head=${["Pod", by === "node" ? "Status" : "Node", "CPU", "Memory", ...(policy.slos.length ? ["Measured"] : [])]} rows=${rows} />`;
}

/** The load that leaves this much spare capacity, and on which side of a setting's threshold it is. */
function loadAgainst(spare, threshold, setting) {
  if (spare == null) return "unknown";
  const side = spare < threshold ? "above" : spare > threshold ? "below" : "at";
  return html`<span class=${side === "above" && "bad"}>${share(1 - spare)}</span>, ${side} the threshold of
    ${" "}${share(1 - threshold)} <span class="muted">(from ${setting})</span>`;
}

function NodeDetails({ id }) {
  const view = useContext(View);
  const { nodes, policy } = view;
  const node = nodes.find((one) => one.name === id);
  const places = (one) =>
    [one.node, one.destination, one.outcome?.node, ...(one.steps ?? []).flatMap((step) => [step.source, step.target])];
  const related = html`<${RelatedDecisions} test=${(one) => places(one).includes(id)} />`;
  if (!node) return html`<${Empty}>There is no such node at this time.<//>${related}`;
  const rows = policy.resources.map((name, index) => {
    const load = node.loads.find((one) => one.resource === name);
    if (!load) return [name, node.scores[index] ?? "missing", UNKNOWN];
    const tone = load.score > overloadedAbove(policy) + TOLERANCE ? "bad" : "accent";
    return [name, html`<${Bar} tone=${tone} fraction=${load.use} />${usageText(load)}`, share(load.assumed)];
  });
  const newPods = byWebhook(policy) ? "other new pods may be scheduled here" : "new pods go elsewhere if they can";
  const facts = {
    [node.overloaded ? "Overloaded" : "Avoided"]: view.installed && node.avoided && `takes no moved pods; ${newPods}`,
    Suspect: suspectOf(view.objectives, id)?.message,
    "Load, as moves count it": loadAgainst(node.headroom, policy.descheduleBelow, "descheduleBelow"),
    "Load, as scheduling counts it": !byWebhook(policy) && loadAgainst(node.buoyancy, policy.filterBelow, "filterBelow"),
    "Worst pod": node.slack != null && `${share(Math.abs(node.slack))} ${node.slack < 0 ? "worse" : "better"} than its objective`,
    Metrics: !node.leftOut && node.signals,
    "Left out": node.leftOut,
    Unusable: node.unusable,
    ...consolidationFacts(id, view),
  };
  return html`<div class="wrap"><${Section} title="Resources" head=${["Resource", "Load", "Expected from new pods"]} rows=${rows} /></div>
    <${Facts} facts=${facts} />
    <${PodTable} by="node" value=${id} />${related}`;
}

function PodDetails({ id }) {
  const { workloads, objectives, policy, at } = useContext(View);
  const { pods: [pod] = [], status } = usePods("name", id);
  const facts = pod && {
    Status: pod.status,
    Unscheduled: pod.unscheduled,
    Node: link("node", pod.node),
    Workload: link("workload", pod.workload),
    Service: serviceOf(objectives, pod.workload)?.message,
    Measured: workloads.length > 0 && podIndicator(workloads, policy, pod),
    Requests: Object.entries(pod.requests).map(([name, amount]) => `${name} ${quantity(name, amount)}`).join(", "),
    "Waits to grow by": pod.deferred,
    Priority: pod.priority,
    Scheduler: pod.scheduler,
    Age: duration(at - pod.createdAt),
  };
  return html`${pod ? html`<${Facts} facts=${facts} />` : html`<${Empty}>${status ?? "There is no such pod at this time."}<//>`}
    <${RelatedDecisions} test=${(decision) => podsOf(decision).includes(id)} />`;
}

function WorkloadDetails({ id }) {
  const { workloads, objectives } = useContext(View);
  const [measured, service] = [workloads.filter((one) => one.name === id), serviceOf(objectives, id)];
  return html`<ul>
      ${service && html`<${ServiceRow} service=${service} />`}
      ${measured.map((one) => html`<${WorkloadRow} workload=${one} />`)}
    </ul>
    <${PodTable} by="workload" value=${id} />
    <${RelatedDecisions} test=${(one) => one.workload?.endsWith(` ${id}`)} />`;
}

function CheckDetails({ id }) {
  const check = useContext(View).rails.find((one) => one.rail === id);
  return html`<${Facts} facts=${{ "All cycles": check?.total, "Last cycle": check?.last, "Last message": check?.message }} />
    <${RelatedDecisions} test=${(one) => one.rail === id} />`;
}

function DecisionDetails({ id }) {
  const { decisions, time } = useContext(View);
  const one = decisions.find((decision) => decision.id === id);
  if (!one) return html`<${Empty}>This decision is no longer kept.<//>`;
  const { before = {}, after = {}, ...outcome } = (["moved", "evicted", "surging"].includes(one.kind) && one.outcome) || {};
  const facts = {
    Kind: html`<${Badge} tone=${kindTone(one)}>${kindLabel(one)}<//>`,
    Time: time(one.at) + (one.until > one.at ? `, repeated until ${time(one.until)}` : ""),
    Plan: one.steps && `${one.id}: ${one.phase}, ${planProgress(one)}`,
    Trigger: one.trigger,
    Pod: link("pod", one.pod),
    Workload: link("workload", one.workload?.replace(/^\S+ /, "")),
    Node: link("node", one.node),
    Destination: link("node", one.destination),
    Rule: one.rule,
    Reason: one.reason ?? one.trouble,
    "Safety check": link("check", one.rail),
    "Blocked because": one.message,
    "New pod first": one.surge,
    "Eviction API": one.answer,
    Outcome: outcome.landing,
    Result: [outcome.verdict, outcome.benefit].filter(Boolean).join(": "),
    Replacement: outcome.pod && html`${link("pod", outcome.pod)} on ${link("node", outcome.node) ?? "no node"}`,
  };
  const evidence = Object.entries(one.evidence ?? {}).map(([name, value]) => [name, figure(value)]);
  const effect = Object.keys(after).map((name) => [name, figure(before[name]), figure(after[name])]);
  return html`<${Facts} facts=${facts} />
    ${one.steps && html`<${PlanMoves} plan=${one} />`}
    ${evidence.length + effect.length > 0 && html`<details>
      <summary>The numbers behind it</summary>
      <${Section} title="Evidence" head=${["Figure", "Value"]} rows=${evidence} />
      <${Section} title="Effect" head=${["Figure", "Before", "After"]} rows=${effect} />
    </details>`}
    <${Section} title="Also blocked" head=${["Pod and reason"]}
      rows=${(one.others ?? []).map((other) => [html`${link("pod", other.pod)}<small class="muted">${other.message}</small>`])} />`;
}

function SearchResults({ id }) {
  const nodes = useContext(View).nodes.filter((node) => matches(node.name, id));
  const rows = nodes.map((node) => [link("node", node.name), loadText(node)]);
  return html`<div class="wrap"><${Section} title="Nodes" head=${["Node", "Load"]} rows=${rows} /></div>
    <${PodTable} by="search" value=${id} />
    <${RelatedDecisions} test=${(decision) => podsOf(decision).some((pod) => matches(pod, id))} />`;
}

const DETAILS = {
  node: [(id) => `Node ${id}`, NodeDetails],
  pod: [(id) => `Pod ${id}`, PodDetails],
  workload: [(id) => `Workload ${id}`, WorkloadDetails],
  check: [(id) => `Safety check ${id}`, CheckDetails],
  decision: [() => "Decision", DecisionDetails],
  search: [(id) => `Names containing “${id}”`, SearchResults],
  pending: [() => "Pending pods", () => html`<${PodTable} by="node" value="" />`],
};

/**
 * The dialogs that led to the open one. They share one entry in the browser's history, so that its Back closes them.
 * Setting an empty trail leaves that entry.
 */
function useTrail() {
  const [trail, show] = useState(history.state ?? []);
  const isLeaving = useRef(false); // going back takes a moment, and a second step would leave the page
  useLayoutEffect(() => {
    const follow = () => {
      isLeaving.current = false;
      show(history.state ?? []);
    };
    addEventListener("popstate", follow);
    return () => removeEventListener("popstate", follow);
  }, []);
  const setTrail = (next) => {
    if (isLeaving.current) return;
    isLeaving.current = !next.length;
    if (isLeaving.current) return history.back();
    history[history.state ? "replaceState" : "pushState"](next, "");
    show(next);
  };
  return [trail, setTrail];
}

/** Shows the last entry of `trail`. The native dialog traps focus, closes on Escape and gives focus back. */
function Details({ trail, setTrail }) {
  const dialog = useRef();
  const { kind, id } = trail.at(-1);
  const [title, Content] = DETAILS[kind];
  useLayoutEffect(() => {
    if (!dialog.current.open) dialog.current.showModal();
    dialog.current.querySelector("h2").focus();
  }, [trail]);
  useLayoutEffect(() => {
    const opened = dialog.current;
    return () => opened.close();
  }, []);
  const close = (event) => {
    event.preventDefault();
    setTrail([]);
  };
  return html`<dialog ref=${dialog} aria-labelledby="details-title" onCancel=${close}
    onClick=${(event) => event.target === dialog.current && close(event)}>
    <div>
      <div class="panel-head">
        <h2 id="details-title" class="grow" tabindex="-1">${title(id)}</h2>
        ${trail.length > 1 && html`<button class="control" onClick=${() => setTrail(trail.slice(0, -1))}>Back</button>`}
        <button class="control" onClick=${close}>Close</button>
      </div>
      <${OwnConcerns} kind=${kind} id=${id} />
      <${Content} key="${kind}/${id}" id=${id} />
    </div>
  </dialog>`;
}
