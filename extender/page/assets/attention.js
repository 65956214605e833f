// What the page opens with: warnings about Bayplan itself, and whatever needs attention in the cluster.

const CYCLE_OVERDUE = 600; // seconds; five runs of the shipped CronJob
const STATE_WORDS = { blind: "lacks data", resting: "backing off" };

/** For each kind of concern: its badge, and the dialog that its name opens. */
const CONCERNS = {
  policy: { label: "Policy", tone: "accent" },
  objective: { label: "Objective", tone: "bad", details: "workload" },
  node: { label: "Node", tone: "bad", details: "node" },
  outage: { label: "Down", tone: "bad", details: "workload" },
  delay: { label: "Drain", tone: "warn", details: "pod" },
  pod: { label: "Pending", tone: "warn", details: "pod" },
  starting: { label: "Pending", tone: "warn", details: "pod" },
  unusable: { label: "Node", tone: "warn", details: "node" },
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
  for (const workload of workloads.filter((workload) => workload.below || workload.slack < 0).reverse()) {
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

function delayedEvictions({ drains }) {
  return (drains?.open ?? []).filter((hold) => hold.held).map(({ pod, node, workload, state, message }) => ({
    kind: "delay",
    name: pod,
    node,
    workload: workload?.replace(/^\S+ /, ""),
    message: `The eviction of ${pod} from ${node} is delayed (${state}): ${message}.`,
  }));
}

/**
 * The entries of `waiting`, which say what happens next, and then whatever else the frame shows to be wrong.
 * A run without Bayplan has no such entries, and a page can see a problem before the descheduler has reported on it.
 */
function concernsOf(view) {
  const keyOf = ({ kind, name }) => (kind === "pod" ? kind : `${kind} ${name}`);
  const delays = delayedEvictions(view);
  const explained = new Set([...view.waiting.map(keyOf), ...delays.map((delay) => `unusable ${delay.node}`)]);
  const seen = [...missedObjectives(view), ...overloadedNodes(view), ...view.troubles, ...delays, ...pendingPods(view)];
  const isNew = (concern) => !explained.has(keyOf(concern)) && explained.add(keyOf(concern));
  return [...view.waiting, ...seen.filter(isNew)];
}

/** What the page does not know, besides what its warnings say. Trouble may hide there. */
function gapsOf({ nodes, policy, cycle, objectives, workloads, drains, installed }) {
  const unmeasured = new Set(workloads.filter((workload) => !workload.measured).map((workload) => workload.name)).size;
  const services = objectives ? objectives.counts.unmeasured + objectives.counts.disabled : unmeasured;
  const nodesLacking = nodes.filter((node) => node.leftOut || node.signals === "partial").length;
  return [
    installed && cycle.at == null && "The descheduler has not reported.",
    isHalted(cycle) && `The descheduler's state is “${stateText(cycle)}”.`,
    objectives?.stale && `Services were last measured ${duration(objectives.age)} ago.`,
    services > 0 && `The objective of ${plural(services, "service")} is not measured.`,
    !objectives && policy.slos.length > 0 && !workloads.length && "No objective of the policy is measured.",
    !policy.resources.length && "The policy measures no load.",
    nodesLacking > 0 && `The load of ${plural(nodesLacking, "node")} is not fully measured.`,
    drains?.unreadable && "Delayed evictions could not be read.",
  ].filter(Boolean);
}

/** A concern's message, in which the name opens its details, unless it is shown `within` them. */
function Concern({ concern, within }) {
  const { label, tone, details, name, message } = { ...CONCERNS[concern.kind], ...concern };
  const start = name && details && name !== within ? message.indexOf(name) : -1;
  const text = start < 0 ? message : [message.slice(0, start), link(details, name), message.slice(start + name.length)];
  // A move's reason may quote a newer measurement of the same service.
  const { objectives, time, at } = useContext(View);
  const isMeasured = concern.kind === "objective" && serviceOf(objectives, name)?.state === "missed";
  const measured = isMeasured && html` <span class="muted">Measured at ${time(at - objectives.age)}.</span>`;
  return html`<li class="concern"><${Badge} tone=${tone}>${label}<//><p>${text}${measured}</p></li>`;
}

/** The concerns about one node, pod or workload, for its dialog. */
function OwnConcerns({ kind, id }) {
  const isOwn = (concern) => concern[kind] === id || (CONCERNS[concern.kind].details === kind && concern.name === id);
  const concerns = concernsOf(useContext(View)).filter(isOwn);
  return concerns.length > 0 && html`<ul>${concerns.map((concern) => html`<${Concern} concern=${concern} within=${id} />`)}</ul>`;
}

/** In place of the concerns if there are none. An empty list proves nothing while data is missing. */
function NoConcerns() {
  const gaps = gapsOf(useContext(View));
  return gaps.length > 0
    ? html`<p class="panel verdict neutral"><b>The page cannot tell whether all is well.</b> ${gaps.join(" ")}</p>`
    : html`<p class="panel verdict good">
        <b>Nothing needs attention.</b>${" "}
        <span class="muted">This covers load, objectives, drains, and the workloads that have pods.</span>
      </p>`;
}

function Attention({ outdated }) {
  const view = useContext(View);
  const [warnings, moreWarnings] = useFirst(warningsOf(view), 3);
  const [concerns, moreConcerns] = useFirst(concernsOf(view), 7);
  const { cycle, nodes } = view;
  const paused = cycle.state === "paused";
  const isQuiet = nodes.length > 0 && !outdated && !paused && !warnings.length && !concerns.length;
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
    ${isQuiet && html`<${NoConcerns} />`}`;
}
