// The totals below the nodes. A figure or a chart that has nothing to say is not drawn.

const MIN_TREND_POINTS = 4;
const MIN_TREND_CHANGE = 0.05; // of the chart's height; a smaller change looks like a flat line

/** The figures of `bayplan report`. */
function Balances() {
  const { balances, time, at, recorded } = useContext(View);
  const hint = (since) => (recorded ? `by its own count, up to ${time(at)}` : `since ${time(since)}; bayplan report has more`);
  return balances.map(({ title, since, gains, costs }) => {
    const achieved = gains.filter(([, amount]) => amount !== "0");
    const costsSomething = /[1-9]/.test(costs);
    return (achieved.length > 0 || costsSomething) && html`<${Panel} title=${title} hint=${hint(since)}>
      ${achieved.length > 0 && html`<ul class="gains">
        ${achieved.map(([name, amount, lasting]) => html`<li>
          ${name}<b class="good">${amount}</b><small class="muted">${lasting}</small>
        </li>`)}
      </ul>`}
      ${costsSomething && html`<p><b>Cost:</b> ${costs}</p>`}
    <//>`;
  });
}

/** One field of each run's summaries over time; the first run is the one shown. Unknown values leave gaps. */
function Trend({ field }) {
  const { trends, at } = useContext(View);
  const isKnown = (summary) => summary?.[field] != null;
  const valueOf = (summary) => (field === "slack" ? 1 - summary.slack : summary[field]); // up is worse, as in the others
  const values = trends.flat().filter(isKnown).map(valueOf);
  if (values.length < MIN_TREND_POINTS) return null;
  const lowest = values.reduce((a, b) => Math.min(a, b));
  const highest = values.reduce((a, b) => Math.max(a, b));
  const bottom = Math.min(lowest, 0);
  const height = Math.max(highest, 0) - bottom;
  if (highest - lowest <= MIN_TREND_CHANGE * height) return null;

  const [start, end] = [trends[0][0].at, trends[0].at(-1).at];
  const x = (time) => (100 * (time - start)) / (end - start || 1);
  const y = (value) => 95 - (90 * (value - bottom)) / height;
  const point = (summary, index, run) =>
    isKnown(summary) ? `${isKnown(run[index - 1]) ? "L" : "M"}${x(summary.at)} ${y(valueOf(summary))}` : "";
  const lines = trends.map((run, index) => html`<path class=${index ? "other" : "shown"} d=${run.map(point).join("")} />`);
  return html`<svg class="trend" viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
    <path class="axis" d="M0 ${y(0)}H100" />
    ${lines.reverse()} ${at < end && html`<path class="cursor" d="M${x(at)} 0V100" />`}
  </svg>`;
}

/** A tile with one field of the summary. `extra` gives a second line, and the other run's value replaces the `note`. */
function KeyFigure({ label, field, note, bad, format = count, extra = () => "" }) {
  const { summary, other } = useContext(View);
  return html`<div class="panel key-figure">
    <h2>${label}</h2>
    <b class=${bad && "bad"}>${format(summary[field], summary)}</b>
    <${Trend} field=${field} />
    ${extra(summary) && html`<p class=${bad && "bad"}>${extra(summary)}</p>`}
    <p class="muted">
      ${other?.summary?.[field] != null
        ? html`<i class="dashes" />${other.name}: ${format(other.summary[field], other.summary)}${extra(other.summary)}`
        : note}
    </p>
  </div>`;
}

function KeyFigures() {
  const { summary, trends, nodes, policy, workloads, benefits, objectives, recorded } = useContext(View);
  const measured = nodes.filter((node) => node.loads.length);
  const overloaded = measured.filter((node) => node.overloaded).length;
  const missed = new Set(workloads.filter((workload) => workload.below).map((workload) => workload.name)).size;
  const helped = benefits.reduce((sum, rule) => sum + rule.Helped, 0);
  const worst = sloOf(policy, summary);
  // A count of 0 is worth a tile only if it was higher at another time, or in the other run.
  const wasEverAboveZero = (field) => trends.some((run) => run.some((moment) => moment[field] > 0));
  const measurements = [
    {
      label: "Busiest node",
      field: "use",
      format: share,
      extra: pressureText,
      bad: overloaded > 0,
      note: overloaded ? `${count(overloaded)} of ${plural(measured.length, "node")} overloaded` : hostName(summary.busiest ?? ""),
    },
    worst && {
      label: worst.seconds ? "Worst latency" : "Worst objective",
      field: "slack",
      format: (slack, moment) => indicatorText(sloOf(policy, moment), slack),
      bad: missed > 0,
      note: objectiveText(worst) + (missed ? `; missed by ${plural(missed, "workload")}` : ""),
    },
  ];
  const counts = [
    {
      label: "Slow services",
      field: "missed",
      bad: summary.missed > 0,
      note: objectives && `of ${count(serviceCount(objectives))} with an objective`,
    },
    {
      label: html`<${Link} kind="pending" id="Pending pods" />`,
      field: "pending",
      bad: summary.pending > 0,
      note: `of ${plural(summary.pending + summary.pods, "pod")} in all`,
    },
    { label: recorded ? "Moves" : "Recent moves", field: "evicted", note: helped > 0 && `${count(helped)} helped` },
    { label: "Would move", field: "observed", note: "only observed, not carried out" },
  ];
  const telling = [...measurements, ...counts.filter((tile) => wasEverAboveZero(tile.field))];
  const tiles = telling.filter((tile) => tile && summary[tile.field] != null);
  return tiles.length > 0 && html`<section class="key-figures" aria-label="Key figures">
    ${tiles.map((tile) => html`<${KeyFigure} key=${tile.field} ...${tile} />`)}
  </section>`;
}
