// The panels below the totals: workloads, moves, blocked moves, rate limits and the plan.
// A panel that has nothing to say is not drawn.

// ---------------------------------------------------------------- workloads

const sloOf = (policy, workload) => policy.slos.find((slo) => slo.name === workload.slo);
const objectiveText = (slo) => `${slo.name} ${slo.atMost == null ? `≥ ${slo.atLeast}` : `≤ ${slo.atMost}`}`;

/** The measured value that a slack stands for, in the unit of its objective. */
function indicatorText(slo, slack) {
  if (!slo || slack == null) return UNKNOWN;
  const rounded = (value) => value.toLocaleString("en", { maximumSignificantDigits: 3 });
  const latency = (seconds) => (seconds < 1 ? `${rounded(1000 * seconds)} ms` : `${rounded(seconds)} s`);
  if (slo.seconds) return latency(slo.seconds * (1 - slack));
  if (slo.atMost != null) return rounded(slo.atMost * (1 - slack));
  return `${slack < 1 ? "" : "≥ "}${rounded(slo.atLeast * (1 + slack))}`; // slack is capped at 1
}

/** A workload's pods as dots on a scale of slack from −1 to 1, with the threshold. */
function WorkloadRow({ workload }) {
  const slo = sloOf(useContext(View).policy, workload);
  if (!slo) return null; // measured under a policy that was just replaced
  const position = (slack) => percent((slack + 1) / 2);
  const dots = slo.per === "pod" ? Object.values(workload.pods) : workload.measured ? [workload.slack] : [];
  const unmeasured = workload.subjects - workload.measured;
  const pods = `${workload.below} of ${plural(workload.subjects, "pod")} beyond it${unmeasured ? `, ${unmeasured} without data` : ""}`;
  return html`<li class="workload">
    ${link("workload", workload.name)}
    <span class="scale">
      <span class="breach" style=${{ width: position(slo.evictBelow) }} />
      ${dots.map((slack) => html`<i class=${slack < slo.evictBelow ? "bad" : "good"} style=${{ left: position(slack) }} />`)}
    </span>
    <b class=${workload.below > 0 && "bad"}>${indicatorText(slo, workload.slack)}</b>
    <span class="muted">
      ${objectiveText(slo)} · threshold ${indicatorText(slo, slo.evictBelow)} ·
      ${" "}${!workload.measured ? "no data" : slo.per === "pod" ? pods : "measured as a whole"}
    </span>
  </li>`;
}

function Workloads() {
  const [shown, more] = useFirst(useContext(View).workloads, 4);
  return shown.length > 0 && html`<${Panel} title="Workloads" hint="the worst first; dots are pods, the line is the threshold">
    <ul>${shown.map((one) => html`<${WorkloadRow} key="${one.slo}/${one.name}" workload=${one} />`)}</ul>
    ${more}
  <//>`;
}

// ---------------------------------------------------------------- decisions

const KINDS = {
  moved: { label: "Moved", tone: "accent" },
  evicted: { label: "Evicted", tone: "accent" },
  observed: { label: "Would evict", tone: "accent" },
  surging: { label: "Starting new pod", tone: "accent" },
  undone: { label: "Rolled back", tone: "warn" },
  unconfirmed: { label: "Unconfirmed", tone: "warn" },
  refused: { label: "Blocked", tone: "warn" },
  plan: { label: "Plan", tone: "plan" },
  event: { label: "Event", tone: "neutral" },
};

const kindLabel = (one) =>
  one.observing ? "Observed plan" : one.kind === "observed" && one.surge ? "Would move" : KINDS[one.kind].label;
const kindTone = (one) => (one.observing || one.kind === "observed" ? "observed" : KINDS[one.kind].tone);

/** The headline and the reason of an entry in the timeline. */
function decisionText(one) {
  if (one.kind === "event") return [null, one.reason];
  if (one.kind === "plan") return [planProgress(one), [!one.observing && one.phase, one.reason].filter(Boolean).join(": ")];
  const subject = (one.pod ?? one.workload ?? one.node ?? one.trouble ?? "") + (one.more ? ` and ${one.more} more` : "");
  if (one.kind === "undone") return [subject, one.surge];
  if (one.kind !== "refused") return [subject, one.reason];
  return [subject, one.rail ? (one.message?.replace(`${one.pod}: `, "") ?? one.rail) : one.answer];
}

function DecisionList({ decisions, step = 6 }) {
  const { time, open } = useContext(View);
  const [shown, more] = useFirst(decisions, step);
  const row = (one) => {
    const [headline, reason] = decisionText(one);
    const target = one.kind !== "refused" && (one.outcome?.node ?? one.destination);
    return html`<li key=${one.id}>
      <button class="decision" onClick=${() => open("decision", one.id)}>
        <span class="muted">${time(one.at)}</span>
        <span>
          <span class="headline">
            <${Badge} tone=${kindTone(one)}>${kindLabel(one)}<//>
            <b>${headline}</b>
            <span class="muted">${one.pod && hostName(one.node ?? "")}${target && ` → ${hostName(target)}`}</span>
          </span>
          <span class="reason muted">${reason}${one.until > one.at && ` (repeated until ${time(one.until)})`}</span>
        </span>
      </button>
    </li>`;
  };
  return shown.length > 0 && html`<ol>${shown.map(row)}</ol>${more}`;
}

const isRefusal = (decision) => decision.kind === "refused";
const isMove = (decision) => !isRefusal(decision) && decision.kind !== "event";

/** Evictions, surges and plans, between the events of a simulation. Refusals are far more, so they have their own panel. */
function Moves() {
  const shown = useContext(View).decisions.filter((one) => !isRefusal(one));
  return shown.length > 0 && html`<${Panel} title=${shown.some(isMove) ? "Moves" : "Events"} hint="newest first">
    <${DecisionList} step=${7} decisions=${shown} />
  <//>`;
}

function Refusals() {
  const { rails: checks, decisions } = useContext(View);
  const refusals = decisions.filter(isRefusal);
  const rows = checks.map((one) => [
    link("check", one.rail),
    html`<${Bar} tone="warn" fraction=${one.total / checks[0].total} />${count(one.total)}`,
    count(one.last),
  ]);
  return rows.length + refusals.length > 0 && html`<${Panel} title="Blocked moves" hint="why pods stay">
    ${rows.length > 0 && html`<${Table} head=${["Safety check", "All cycles", "Last cycle"]} rows=${rows} step=${5} />`}
    <${DecisionList} step=${3} decisions=${refusals} />
  <//>`;
}

function Benefits() {
  const { benefits } = useContext(View);
  const rows = benefits.map((one) => [
    one.rule,
    count(one.Helped),
    html`<span class=${one.InVain > 0 && "warn"}>${count(one.InVain)}</span>`,
    count(one.Unknown),
  ]);
  return rows.length > 0 && html`<${Panel} title="Moves for load" hint="compared with leaving each pod where it was">
    <div class="wrap"><${Table} head=${["Rule", "Helped", "Did not help", "Not known"]} rows=${rows} /></div>
  <//>`;
}

const isInUse = (budget) => budget.left < budget.max || !budget.max;

function Budgets() {
  const { budgets, at } = useContext(View);
  const [wanted, setSection] = useState("eviction");
  const sections = Map.groupBy(budgets.filter(isInUse), (one) => one.section);
  const section = sections.has(wanted) ? wanted : [...sections.keys()][0];
  const options = [["eviction", "Evictions"], ["plan.eviction", "Plans"], ["plan.consolidation", "Consolidation"]]
    .filter(([name]) => sections.has(name));
  const row = (one) => [
    html`${one.scope} <span class="muted">per ${duration(one.window)}</span>
      <small class="muted">${one.member}</small>`,
    html`<${Bar} tone="good" fraction=${one.left / (one.max || 1)} />
      <span class=${!one.left && "bad"}>${one.left} of ${one.max}</span>
      <small class="muted">${one.freesAt && `one more in ${duration(one.freesAt - at)}`}</small>`,
  ];
  return section && html`<${Panel} title="Rate limits in use"
    tools=${sections.size > 1 && html`<${Switch} label="Limits of" options=${options} value=${section} onChange=${setSection} />`}>
    <${Table} head=${["Limit, and who used most of it", "Left"]} rows=${sections.get(section).map(row)} />
  <//>`;
}

// ---------------------------------------------------------------- plan

const ACTIONS = { place: ["placed", "good"], move: ["moved", "plan"], evict: ["evicted", "bad"] };

function planProgress(plan) {
  const parts = [...Map.groupBy(plan.steps, (step) => step.action)].map(([action, steps]) =>
    plan.observing
      ? `${steps.length} would be ${ACTIONS[action][0]}`
      : `${plan.done[action]} of ${steps.length} ${ACTIONS[action][0]}`,
  );
  return parts.join(", ") || "no steps";
}

/** Source nodes on the left, target nodes on the right, and an arrow for each pod. */
function PlanMoves({ plan }) {
  const [steps, more] = useFirst(plan.steps, 12);
  const sources = Map.groupBy(steps, (step) => step.source);
  const left = [...sources.values()].flat();
  const targets = Map.groupBy(left, (step) => step.target);
  const right = [...targets.values()].flat();
  const tone = (step) => ACTIONS[step.action][1];
  const boxes = (groups, none) => html`<div>
    ${[...groups].map(([node, own]) => html`<div class="box ${node ? "" : "none"}" style=${{ gridRow: `span ${own.length}` }}>
      ${node ? html`<${Link} kind="node" id=${node} text=${hostName(node)} />` : none}
    </div>`)}
  </div>`;
  const pod = (step) => html`<li class=${tone(step)}>
    ${link("pod", step.pod)}${step.surge ? " (new pod first)" : step.tie ? ` (${step.tie})` : ""}
    <span class="route">${step.tie === "resize" ? "resize on" : `${step.action} from ${step.source ?? "Pending"} to`} ${step.target ?? "no node"}</span>
  </li>`;
  const curve = (step, row) => {
    const [from, to] = [row + 0.5, right.indexOf(step) + 0.5];
    return html`<path class=${tone(step)} d="M0 ${from}C.5 ${from} .5 ${to} 1 ${to}" />`;
  };
  return html`<div class="moves">
      ${boxes(sources, "Pending")}
      <ul>${left.map(pod)}</ul>
      <div class="curves">
        <svg viewBox="0 0 1 ${left.length}" preserveAspectRatio="none" aria-hidden="true">${left.map(curve)}</svg>
      </div>
      <div>${right.map((step) => html`<i class=${tone(step)} />`)}</div>
      ${boxes(targets, "No node")}
    </div>
    ${more}`;
}

function PlanPanel() {
  const { plans, noPlan, time } = useContext(View);
  const plan = plans.find((one) => one.active) ?? plans.at(-1);
  const why = noPlan && html`<p class="notice">No plan for the waiting pods: ${noPlan}</p>`;
  if (!plan) return why && html`<${Panel} title="Plan">${why}<//>`;
  const tone = plan.observing ? "observed" : plan.active ? "plan" : plan.phase === "Completed" ? "good" : "warn";
  return html`<${Panel} title=${plan.active ? "Active plan" : "Last plan"}
    hint="${time(plan.at)} · ${plan.trigger} · ${planProgress(plan)}"
    tools=${html`<${Badge} tone=${tone}>${plan.observing ? "Observed" : plan.phase}<//>`}>
    ${why}<${PlanMoves} key=${plan.id} plan=${plan} />
    ${(tone === "warn" || plan.observing) && html`<p class="muted">${plan.reason}</p>`}
  <//>`;
}
