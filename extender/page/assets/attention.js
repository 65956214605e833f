// What the page opens with: warnings about Bayplan itself, and the nodes, objectives and pods that need attention.

const CYCLE_OVERDUE = 600; // seconds; five runs of the shipped CronJob
const STATE_WORDS = { blind: "lacks data", resting: "backing off" };

/** For each kind of entry in `waiting`: its badge, and the dialog that its name opens. */
const CONCERNS = {
  node: { label: "Node", tone: "bad", details: "node" },
  objective: { label: "Objective", tone: "bad", details: "workload" },
  pod: { label: "Pending", tone: "warn", details: "pod" },
  policy: { label: "Policy", tone: "accent" },
};

const isHalted = ({ state }) => Boolean(state) && state !== "acting" && state !== "observing";
const stateOf = ({ state, starting }) => (starting ? "starting" : state);
const stateText = (cycle) => STATE_WORDS[stateOf(cycle)] ?? stateOf(cycle);

function warningsOf({ warnings, nodes, policy, cycle, at }) {
  const counted = nodes.filter((node) => !node.leftOut);
  const lacking = ["stale", "missing"].map((state) => {
    const number = policy.resources.length && counted.filter((node) => node.signals === state).length;
    return number && `Metrics are ${state} for ${count(number)} of ${plural(counted.length, "node")}, so their load is unknown.`;
  });
  const overdue = cycle.at != null && at - cycle.at > CYCLE_OVERDUE;
  return [
    isHalted(cycle) && !["stale", "paused"].includes(cycle.state) && `Descheduler (${stateText(cycle)}): ${cycle.cause}`,
    ...lacking,
    overdue && `The descheduler last reported ${duration(at - cycle.at)} ago.`,
    ...warnings,
    ...Object.entries(cycle.troubles).map(([step, text]) => `Descheduler, ${step}: ${text}`),
  ].filter(Boolean);
}

function overloadedNodes({ nodes }) {
  const overloaded = nodes.filter((node) => node.overloaded).sort(byLoad);
  return overloaded.map(({ name, loads: [busiest] }) => ({
    kind: "node",
    name,
    message: `${name} is overloaded: its ${busiest.resource} load is ${usageText(busiest)}.`,
  }));
}

function missedObjectives({ objectives, workloads, policy }) {
  const services = objectives?.stale ? [] : (objectives?.services ?? []);
  const findings = new Map();
  for (const workload of workloads.filter((workload) => workload.below).reverse()) {
    const slo = sloOf(policy, workload);
    if (slo) findings.set(workload.name, `${indicatorText(slo, workload.slack)} against ${objectiveText(slo)}`);
  }
  for (const service of services.filter((service) => service.state === "missed")) {
    findings.set(service.name, service.message);
  }
  return [...findings].map(([name, finding]) => ({ kind: "objective", name, message: `${name} misses its objective: ${finding}.` }));
}

function pendingPods({ summary: { pending } }) {
  const name = plural(pending, "pod");
  const message = `${name} ${pending === 1 ? "is" : "are"} Pending.`;
  return pending > 0 ? [{ kind: "pod", name, message, details: "pending" }] : [];
}

/**
 * The entries of `waiting`, which say what happens next, and then whatever else the frame shows to be wrong.
 * A saved page has no `waiting`, and a live one can see a problem before the descheduler has reported on it.
 */
function concernsOf(view) {
  const waiting = view.waiting ?? [];
  const keyOf = ({ kind, name }) => (kind === "pod" ? kind : `${kind} ${name}`);
  const explained = new Set(waiting.map(keyOf));
  const seen = [...missedObjectives(view), ...pendingPods(view), ...overloadedNodes(view)];
  return [...waiting, ...seen.filter((concern) => !explained.has(keyOf(concern)))];
}

/** A concern's message, in which the name opens its details. */
function Concern({ concern }) {
  const { label, tone, details, name, message } = { ...CONCERNS[concern.kind], ...concern };
  const start = name && details ? message.indexOf(name) : -1;
  const text = start < 0 ? message : [message.slice(0, start), link(details, name), message.slice(start + name.length)];
  return html`<li class="concern"><${Badge} tone=${tone}>${label}<//><p>${text}</p></li>`;
}

function Attention({ outdated }) {
  const view = useContext(View);
  const [warnings, moreWarnings] = useFirst(warningsOf(view), 3);
  const [concerns, moreConcerns] = useFirst(concernsOf(view), 7);
  const { cycle, nodes, objectives } = view;
  const paused = cycle.state === "paused";
  // Without current data an empty list proves nothing, so the page must not call the cluster well.
  const informed = nodes.length > 0 && !outdated && !isHalted(cycle) && !objectives?.stale;
  return html`
    ${paused && html`<p class="notice paused" role="status">
      <b>Evictions are paused.</b> Scheduling continues. ${cycle.cause.replace(/^paused/, "Paused")}
    </p>`}
    ${warnings.length > 0 && html`<section class="notice" aria-label="Warnings">
      ${warnings.map((text) => html`<p>${text}</p>`)}${moreWarnings}
    </section>`}
    ${concerns.length > 0 && html`<${Panel} title="Needs attention">
      <ul>${concerns.map((concern) => html`<${Concern} concern=${concern} />`)}</ul>
      ${moreConcerns}
    <//>`}
    ${informed && !warnings.length && !concerns.length && html`<p class="panel all-well good">Nothing needs attention.</p>`}`;
}
