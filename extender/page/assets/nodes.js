// The heat map of nodes.

const MAX_TILES = 48; // more nodes are drawn as small cells
const MAX_LARGE_CELLS = 1000;
const BUSIEST_TILES = 6;
const TOLERANCE = 1e-9; // a node that is exactly at a threshold is not above it
const NO_DATA = { stale: "stale", missing: "no data", "left out": "left out" };

const overloadedAbove = (policy) => 1 - policy.filterBelow;

/** The colours of the map, each with the score above which it applies, the highest first. */
function heatBands(policy) {
  const limit = overloadedAbove(policy);
  const beyond = limit < 1 ? [[1, "heat-0"]] : [];
  const within = [[0.75, "heat-2"], [0.5, "heat-3"], [-Infinity, "heat-4"]].filter(([bound]) => bound < limit);
  return [...beyond, [limit, "heat-1"], ...within];
}

/** A node's measured resources as `bayplan status` shows them, the busiest first. Load assumed for new pods is apart. */
function measuredLoads(scores, assumed, pressure, policy) {
  const loads = policy.resources.flatMap((resource, at) => {
    if (typeof scores[at] !== "number") return [];
    const [added, full] = [assumed[at] ?? 0, policy.fullAt[resource] ?? 1];
    const score = scores[at] - added;
    return { resource, score, full, load: score * full, use: (score - (pressure[at] ?? 0)) * full, assumed: added * full };
  });
  return loads.sort((a, b) => b.score - a.score);
}

/** The order of a row is that of `_NodeRow` in frames.py. */
function decodeNodes({ nodes, policy, consolidation, objectives }) {
  const suspects = new Set(objectives?.suspects.map((one) => one.node));
  const closedNodes = new Set(consolidation.closed.map((one) => one.name));
  const bands = heatBands(policy);
  return nodes.map(([name, unusable, signals, headroom, , slack, buoyancy, avoided, scores, assumed, leftOut, pressure = []]) => {
    const loads = measuredLoads(scores, assumed, pressure, policy);
    const above = (bound) => loads.length > 0 && loads[0].score > bound + TOLERANCE;
    const heat = bands.find(([bound]) => above(bound))?.[1] ?? "heat-none";
    const [overloaded, closed, suspect] = [above(overloadedAbove(policy)), closedNodes.has(name), suspects.has(name)];
    return { name, unusable, signals, headroom, slack, buoyancy, avoided, scores, leftOut, loads, heat, overloaded, closed, suspect };
  });
}

const byLoad = (a, b) => (b.loads[0]?.score ?? -1) - (a.loads[0]?.score ?? -1);
const nodeGroup = (node) => node.loads[0]?.resource ?? NO_DATA[node.signals];

/** What pressure adds to use, rounded so that both add up to the load; empty if there is none. */
function pressureText({ load, use }) {
  const points = Math.round(100 * load) - Math.round(100 * use);
  return points > 0 ? ` + ${points}% pressure` : "";
}

function usageText(one) {
  if (one.full !== 1) return `${share(one.load)} (limit ${share(one.full)})`;
  return share(one.load) + (pressureText(one) && ` (${share(one.use)} usage${pressureText(one)})`);
}

const loadText = (node) => node.loads.map((one) => `${one.resource} ${usageText(one)}`).join(", ") || nodeGroup(node);
const nodeRemark = (node) =>
  node.unusable ??
  (node.closed ? "being emptied" : ["overloaded", "suspect", "avoided"].find((state) => node[state])) ??
  (node.signals === "partial" && "partial data");
const nodeLabel = (node) => [node.name, loadText(node), node.leftOut, nodeRemark(node)].filter(Boolean).join(", ");

function tileContent(node) {
  const [first, second] = node.loads;
  return html`<span class="name"><bdi>${hostName(node.name)}</bdi></span>
    <span><b>${share(first?.use)}</b> ${nodeGroup(node)}</span>
    ${first && pressureText(first) && html`<span class="pressure">${pressureText(first)}</span>`}
    ${first && html`<${Bar} tone="gauge" fraction=${first.use} />`}
    <span>${nodeRemark(node) || (second && `${share(second.use)} ${second.resource}`)}</span>`;
}

/** Nodes as buttons. The grid is a single tab stop, and arrow keys move within it. */
function NodeGrid({ nodes, size, label }) {
  const { open } = useContext(View);
  const focused = useRef();
  const onKeyDown = (event) => {
    const grid = event.currentTarget;
    const columns = getComputedStyle(grid).gridTemplateColumns.split(" ").length;
    const at = [...grid.children].indexOf(event.target);
    const steps = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns };
    const step = { ...steps, Home: -at, End: nodes.length - 1 - at }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    grid.children[at + step]?.focus();
  };
  // The tab stop is moved in the DOM, so that a key press does not render 5,000 cells.
  const moveTabStop = (cell) => {
    if (focused.current) focused.current.tabIndex = -1;
    focused.current = cell;
    if (cell) cell.tabIndex = 0;
  };
  const ensureTabStop = (grid) => {
    if (grid && !focused.current?.isConnected) moveTabStop(grid.firstElementChild);
  };
  const onClick = (event) => {
    const cell = event.target.closest("button");
    if (cell) open("node", cell.value);
  };
  const isTile = size === "tiles"; // a tile is named by its visible text, as voice control needs
  const cell = (node) => {
    const text = nodeLabel(node);
    // Thousands of cells are recoloured in place: matching them by key after a sort takes quadratic time.
    const key = nodes.length <= MAX_LARGE_CELLS ? node.name : undefined;
    return html`<button key=${key} value=${node.name} class=${node.heat + (node.closed ? " closed" : "")} tabindex="-1"
      title=${text} aria-label=${isTile ? undefined : text}>${isTile && tileContent(node)}</button>`;
  };
  const cells = useMemo(() => nodes.map(cell), [nodes, size]);
  return html`<div class="nodes ${size}" role="toolbar" aria-label=${label} ref=${ensureTabStop}
    onKeyDown=${onKeyDown} onFocusIn=${(event) => moveTabStop(event.target)} onClick=${onClick}>${cells}</div>`;
}

function HeatLegend() {
  const { nodes, policy } = useContext(View);
  const bands = heatBands(policy).reverse();
  const text = (bound, at) => (at ? `above ${share(bound)}` : `up to ${share(bands[1][0])}`);
  return html`<p class="legend">
    ${nodes.some((node) => node.loads.length) &&
    bands.map(([bound, heat], at) => html`<span><i class=${heat} />${text(bound, at)}${heat === "heat-1" && ": overloaded"}</span>`)}
    ${nodes.some((node) => !node.loads.length) && html`<span><i class="heat-none" />unknown</span>`}
    ${nodes.some((node) => node.closed) && html`<span><i class="closed" />being emptied</span>`}
  </p>`;
}

function Nodes() {
  const { nodes, policy, installed } = useContext(View);
  const [order, setOrder] = useState("name");
  const [wanted, setGroup] = useState(null);
  const groups = useMemo(() => Map.groupBy(nodes, nodeGroup), [nodes]);
  const group = groups.has(wanted) ? wanted : null;
  const named = groups.get(group) ?? nodes;
  const busiest = useMemo(() => named.toSorted(byLoad), [named]);
  if (!nodes.length) return html`<${Panel} title="Nodes"><${Empty}>No nodes are known.<//><//>`;

  const size = named.length <= MAX_TILES ? "tiles" : named.length <= MAX_LARGE_CELLS ? "cells" : "cells small";
  const orders = [["name", "By name"], ["load", "By load"]];
  const filters = [...groups.keys()].sort().map((name) => [name, `${name} (${count(groups.get(name).length)})`]);
  return html`<${Panel} title="Nodes" hint="usage of the busiest resource; colours include pressure"
    tools=${html`<${Switch} label="Order of nodes" options=${orders} value=${order} onChange=${setOrder} />`}>
    ${size !== "tiles" &&
    html`<small class="muted">Busiest</small>
      <${NodeGrid} label="Busiest" size="tiles" nodes=${busiest.slice(0, BUSIEST_TILES)} />
      <small class="muted">${plural(named.length, "node")}</small>`}
    <${NodeGrid} label="Heat map" size=${size} nodes=${order === "name" ? named : busiest} />
    <div class="panel-foot">
      <${HeatLegend} />
      ${groups.size > 1 &&
      html`<${Switch} label="Busiest resource" options=${[[null, "All"], ...filters]} value=${group} onChange=${setGroup} />`}
    </div>
    ${installed && byWebhook(policy) &&
    html`<small class="muted">Load guides only Bayplan's moves. The scheduler still places other new pods on overloaded nodes.</small>`}
  <//>`;
}
