// The panel on consolidation: which nodes could go, which are closed, and why the others stay.

const nodeLink = (name) => html`<${Link} kind="node" id=${name} text=${hostName(name)} />`;

/** When a closed node opens again, unless the autoscaler removes it first. */
function deadlineText(closed, { at, time }) {
  if (closed.until == null) return "no deadline";
  return `${time(closed.until)} (${closed.until > at ? `in ${duration(closed.until - at)}` : "overdue"})`;
}

function findingText({ nodeCount, moves, bound }, all) {
  if (!nodeCount) return `No node could go${bound > 0 ? `; the upper bound is ${count(bound)}` : ""}.`;
  const most = bound == null ? "" : bound > nodeCount ? ` The upper bound is ${plural(bound, "node")}.` : " No more can.";
  return `${count(nodeCount)} of ${plural(Math.max(all, nodeCount), "node")} could go, for ${plural(moves, "move")}.${most}`;
}

function ClosedNodes() {
  const view = useContext(View);
  const rows = view.consolidation.closed.map((one) => [
    nodeLink(one.name),
    one.pods == null ? UNKNOWN : one.pods ? count(one.pods) : "none, awaits removal",
    deadlineText(one, view),
  ]);
  return rows.length > 0 && html`<${Table} head=${["Tainted for removal", "Pods left", "Until"]} rows=${rows} step=${5} />`;
}

/** The report lists only some nodes of a large cluster, but counts all. */
const listedOnly = (listed, all) =>
  listed < all && html`<small class="muted">${count(listed)} of ${count(all)} are listed; bayplan plan solve --consolidate lists all.</small>`;

function RemovableNodes({ finding }) {
  const [shown, more] = useFirst(finding.removable, 12);
  return shown.length > 0 && html`<div>
    <small class="muted">Could go, cheapest first</small>
    <ul class="chips">${shown.map((one) => html`<li>${nodeLink(one.name)} <span class="muted">· ${plural(one.moves, "move")}</span></li>`)}</ul>
    ${more || listedOnly(shown.length, finding.nodeCount)}
  </div>`;
}

function StayingNodes({ finding }) {
  const [wanted, setReason] = useState(null);
  const chosen = finding.reasons.filter((one) => one.reason === wanted);
  const reason = chosen.length ? wanted : null;
  const total = (reasons) => reasons.reduce((sum, one) => sum + one.nodes, 0);
  const listed = finding.staying.filter((one) => reason == null || one.reason === reason);
  const options = finding.reasons.map((one) => [one.reason, `${one.reason} (${count(one.nodes)})`]);
  const rows = listed.map((one) => [
    nodeLink(one.name),
    html`<${Badge} tone=${one.pod ? "warn" : "neutral"}>${one.reason}<//> ${link("pod", one.pod)}
      <small class="muted">${one.message}</small>`,
  ]);
  return options.length > 0 && html`<div class="staying">
    <${Switch} label="Why nodes stay" value=${reason} onChange=${setReason}
      options=${[[null, `All that stay (${count(total(finding.reasons))})`], ...options]} />
    ${rows.length > 0 && html`<${Table} key=${reason} head=${["Node", "Why it stays"]} rows=${rows} step=${5} />`}
    ${listedOnly(listed.length, total(reason == null ? finding.reasons : chosen))}
  </div>`;
}

const showsConsolidation = ({ mode, closed }) => mode !== "off" || closed.length > 0;

function ConsolidationPanel() {
  const { consolidation, nodes, time } = useContext(View);
  const { mode, at, finding } = consolidation;
  return showsConsolidation(consolidation) && html`<${Panel} title="Consolidation" hint=${at != null && `as of ${time(at)}`}
    tools=${html`<${Badge} tone=${mode === "enforce" ? "accent" : "neutral"}>${mode}<//>`}>
    <div class="consolidation wrap">
      ${finding
        ? html`<p><b>${findingText(finding, nodes.length)}</b>
            ${finding.waiting && html`<small class="muted">Waiting: ${finding.waiting}</small>`}</p>`
        : mode !== "off" && html`<${Empty}>The descheduler has not reported on consolidation.<//>`}
      ${consolidation.closed.length > 0 && html`<div><${ClosedNodes} /></div>`}
      ${finding && html`<${RemovableNodes} finding=${finding} /><${StayingNodes} finding=${finding} />`}
    </div>
  <//>`;
}

/** What consolidation says about one node, for its details. */
function consolidationFacts(name, view) {
  const { closed, finding } = view.consolidation;
  const [shut, going, staying] = [closed, finding?.removable, finding?.staying].map((all) => all?.find((one) => one.name === name));
  return {
    "Tainted until": shut && deadlineText(shut, view),
    "Could go": going && `for ${plural(going.moves, "move")}`,
    Stays: staying && [staying.reason, staying.message].filter(Boolean).join(": "),
    "Blocked by": link("pod", staying?.pod),
  };
}
