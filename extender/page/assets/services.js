// The panel on services: who meets its objective, how busy a node each tolerates, and which nodes are suspect.

const SERVICE_TONES = { missed: "bad", disabled: "warn", unmeasured: "neutral", met: "good" };

const serviceCount = ({ counts }) => Object.values(counts).reduce((sum, one) => sum + one);
const serviceOf = (objectives, name) => objectives?.services.find((one) => one.name === name);
const suspectOf = (objectives, node) => objectives?.suspects.find((one) => one.node === node);

function ServiceRow({ service }) {
  const { name, state, replicas, message, action, request, evidence } = service;
  return html`<li class="service">
    <span class="headline">
      <${Badge} tone=${SERVICE_TONES[state]}>${state}<//>
      ${link("workload", name)}
      ${state === "missed" && html`<span class="muted">by ${count(replicas.missing)} of ${plural(replicas.measured, "replica")}</span>`}
    </span>
    <p>${message}${action && `; ${action}`}</p>
    ${request && html`<p>${request.message}</p>`}
    ${evidence && html`<small class="muted">Evidence: ${evidence}</small>`}
  </li>`;
}

function ServicesPanel() {
  const { objectives, time, at } = useContext(View);
  const [shown, more] = useFirst(objectives?.services ?? [], 4);
  const [suspects, moreSuspects] = useFirst(objectives?.suspects ?? [], 3);
  if (!objectives) return null;
  const { counts, services, stale, age } = objectives;
  const states = Object.entries(counts).filter(([, number]) => number).map(([state, number]) => `${count(number)} ${state}`);
  return html`<${Panel} title="Services" hint="objectives, by the slowest replica: ${states.join(", ")} at ${time(at - age)}">
    ${stale && html`<p class="notice">Last measured ${duration(age)} ago.</p>`}
    ${suspects.map((one) => html`<p class="notice">${link("node", one.node)} is suspect: ${one.message}</p>`)}${moreSuspects}
    <ul>${shown.map((one) => html`<${ServiceRow} key=${one.name} service=${one} />`)}</ul>
    ${more}
    ${serviceCount(objectives) > services.length &&
    html`<small class="muted">${count(services.length)} are listed; bayplan status -o json lists all.</small>`}
  <//>`;
}

/** The limit that the services among a node's pods set, as `Tolerances.node_limit` has it, and those services. */
function NodeServices({ pods }) {
  const { objectives } = useContext(View);
  if (!objectives) return null;
  const names = new Set(pods.filter((pod) => pod.status !== "Terminating").map((pod) => pod.workload));
  const lowest = Math.min(...[...names].map((name) => objectives.limits[name] ?? Infinity));
  const setters = [...names].filter((name) => objectives.limits[name] === lowest).sort();
  const services = objectives.services.filter((one) => names.has(one.name));
  const floor = lowest < objectives.sharedUpTo && ` (which needs ${share(lowest)}, but gets no node to itself)`;
  return (services.length > 0 || lowest < 1) && html`<h3>Services</h3>
    ${lowest < 1 &&
    html`<p class="node-limit">Limit: ${share(Math.max(lowest, objectives.sharedUpTo))} CPU usage, set by ${setters.join(", ")}${floor}</p>`}
    <ul>${services.map((one) => html`<${ServiceRow} service=${one} />`)}</ul>`;
}
