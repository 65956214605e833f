// The page's layout, and its two sources of frames: an extender, or the recording inside the file.

const REFRESH_MS = 5000;
const TIMEOUT_MS = 15000;
const PLAY_MS = 250;
const MAX_TREND = 720; // an hour of refreshes

function Header({ onSearch, children }) {
  const [scheme, setScheme] = useRemembered("scheme", "");
  const dark = scheme ? scheme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  const toggle = () => setScheme(dark ? "light" : "dark");
  useLayoutEffect(() => {
    document.documentElement.style.colorScheme = scheme;
  }, [scheme]);
  const onSubmit = (event) => {
    event.preventDefault();
    onSearch(event.target.elements.text.value.trim());
  };
  return html`<header>
    <span class="logo"><i /><i /><i /><i /></span>
    <h1 class="grow">Bayplan <span class="muted">${document.title}</span></h1>
    ${children}
    ${onSearch && html`<form role="search" onSubmit=${onSubmit}>
      <input class="control" type="search" name="text" required autocapitalize="none"
        aria-label="Find a node or pod" placeholder="Find a node or pod" />
    </form>`}
    <button class="control" onClick=${toggle}>${dark ? "Light" : "Dark"}</button>
  </header>`;
}

/** One line in place of the panels that have nothing to say. */
function Quiet() {
  const { decisions, rails: checks, budgets, drains } = useContext(View);
  const sentences = [
    !decisions.some(isMove) && "No moves are on record.",
    !checks.length && !decisions.some(isRefusal) && "No move was reported as blocked.",
    !budgets.some(isInUse) && (budgets.length ? "No rate limit is in use." : "The policy has no rate limits."),
    drains && !showsDrains(drains) && "No eviction is delayed.",
  ].filter(Boolean);
  return sentences.length > 0 && html`<p>${sentences.join(" ")}</p>`;
}

function Footer({ notes }) {
  const { policy, cycle, consolidation, installed, time } = useContext(View);
  const terms = [
    policy.resources.length > 0 && "Pressure is the share of time in which tasks wait. A node's load is its usage plus its pressure.",
    ...Object.entries(policy.fullAt).map(([name, full]) => `For the colours, ${name} is full at ${share(full)}.`),
  ];
  const reported = cycle.at == null ? "The descheduler has not reported." : `Last cycle at ${time(cycle.at)}.`;
  return html`<footer class="muted">
    ${notes.map((text) => html`<p>${text}</p>`)}
    ${installed && !showsConsolidation(consolidation) &&
    html`<p>Consolidation is off. To see which nodes could go, run <code>bayplan assess</code> or set <code>plan.consolidation.mode: observe</code>.</p>`}
    <p>${terms.filter(Boolean).join(" ")}</p>
    ${installed && html`<p>Policy ${policy.hash}. ${reported}</p>`}
  </footer>`;
}

/** Draws a frame. `source` has the fields of `View` that depend on where frames come from. */
function Dashboard({ frame, source, tools, totals, notes = [], installed = true, outdated, children }) {
  const [trail, setTrail] = useTrail();
  const open = (kind, id) => setTrail([...trail, { kind, id }]);
  const nodes = useMemo(() => decodeNodes(frame).sort((a, b) => compareNames(a.name, b.name)), [frame.nodes]);
  const decisions = [...frame.plans, ...frame.decisions].sort((a, b) => a.at - b.at).reverse();
  const { policy, cycle } = frame;
  return html`<${View.Provider} value=${{ ...frame, ...source, nodes, decisions, open, installed }}>
    <${Header} onSearch=${(text) => open("search", text)}>
      ${installed && !policy.reach && html`<${Badge} tone=${policy.mode === "enforce" ? "accent" : "neutral"}>Mode: ${policy.mode}<//>`}
      ${installed && byWebhook(policy) && html`<${Badge} tone="neutral">Layout: webhook<//>`}
      ${installed && isHalted(cycle) && html`<${Badge} tone=${["paused", "resting", "starting"].includes(stateOf(cycle)) ? "warn" : "bad"}>
        ${cycle.state === "paused" ? "Evictions paused" : `Descheduler: ${stateText(cycle)}`}
      <//>`}
      ${tools}
    <//>
    <main class=${outdated && "outdated"}>
      ${children}
      <${Attention} outdated=${outdated} />
      ${installed && policy.reach && html`<p class="reach">${policy.reach.text}.</p>`}
      <${Nodes} />
      <${KeyFigures} />
      ${totals}
      <div class="columns">
        <div>
          <${ServicesPanel} /><${Workloads} />
          ${installed && html`<${DrainsPanel} /><${ConsolidationPanel} /><${PlanPanel} /><${Budgets} />`}
        </div>
        <div><${Moves} /><${Benefits} /><${Refusals} /></div>
      </div>
      <${Balances} />
      ${installed && html`<${Quiet} />`}
    </main>
    <${Footer} notes=${notes} />
    ${trail.length > 0 && html`<${Details} trail=${trail} setTrail=${setTrail} />`}
  <//>`;
}

// ---------------------------------------------------------------- live

async function getJson(path) {
  const response = await fetch(path, { signal: AbortSignal.timeout(TIMEOUT_MS) }).catch(() => {
    throw new Error("no answer; is `bayplan page` still running?");
  });
  const body = await response.json().catch(() => ({ error: `HTTP ${response.status} without JSON` }));
  if (body.error) throw new Error(body.error);
  return body;
}

function LiveApp() {
  const [{ frame, trend, error }, setState] = useState({ trend: [] });
  const [frozen, setFrozen] = useState(false);
  useLayoutEffect(() => {
    if (frozen) return;
    let busy = false;
    const refresh = async () => {
      if (busy || document.hidden) return;
      busy = true;
      await getJson("frame").then(
        (next) => setState((state) => ({ frame: next, trend: [...state.trend, next.summary].slice(-MAX_TREND) })),
        (problem) => setState((state) => ({ ...state, error: problem.message })),
      );
      busy = false;
    };
    const timer = setInterval(refresh, REFRESH_MS);
    document.addEventListener("visibilitychange", refresh);
    refresh();
    return () => {
      clearInterval(timer);
      document.removeEventListener("visibilitychange", refresh);
    };
  }, [frozen]);

  const alert = error && html`<p class="notice failure" role="alert">
    ${frame && `Outdated: showing the state at ${localTime(frame.at)}. `}Bayplan cannot be read: ${error}
  </p>`;
  if (!frame) return html`<${Header} /><main>${alert || html`<${Empty}>Loading…<//>`}</main>`;
  const findPods = (by, value) => getJson(`pods?${new URLSearchParams({ by, value })}`);
  const [tone, status] = error ? ["bad", "Outdated"] : frozen ? ["neutral", "View frozen"] : ["good", "Live"];
  const tools = html`<${Badge} tone=${tone}>${status} · ${localTime(frame.at)}<//>
    <button class="control" title="Affects only this page. To stop evictions, run: bayplan pause"
      onClick=${() => setFrozen(!frozen)}>${frozen ? "Unfreeze view" : "Freeze view"}</button>`;
  return html`<${Dashboard} frame=${frame} source=${{ time: localTime, trends: [trend], findPods }} tools=${tools}
    outdated=${!!error}>${alert}<//>`;
}

// ---------------------------------------------------------------- recording

const rowsAt = (versions, at) =>
  versions.filter((one) => one.from <= at && at < (one.until ?? Infinity)).map((one) => one.row);

/** The index of the last of a run's frames or summaries up to `offset` seconds after its start. */
const indexAt = (run, items, offset) => Math.max(0, items.findLastIndex((one) => one.at - run.start <= offset));

/** A whole frame. Events and refusals are stored once, and moves once for each state that they were in. */
function recordedFrame(run, index) {
  const frame = run.frames[index];
  const decisions = run.decisions
    .filter((decision) => decision.at <= frame.at)
    .map((decision) => ({ ...decision, until: decision.until && Math.min(decision.until, frame.at) }))
    .concat(rowsAt(run.moves, frame.at));
  const consolidation = { ...frame.consolidation, finding: rowsAt(run.findings, frame.at)[0] };
  return { ...frame, decisions, consolidation, plans: rowsAt(run.plans, frame.at).sort((a, b) => a.at - b.at) };
}

function TimeSlider({ run, index, onChange }) {
  const [playing, setPlaying] = useState(false);
  const last = run.frames.length - 1;
  const time = (at) => elapsed(run.frames[at].at - run.start);
  useEffect(() => {
    if (!playing) return;
    const timer = setTimeout(() => (index < last ? onChange(index + 1) : setPlaying(false)), PLAY_MS);
    return () => clearTimeout(timer);
  }, [playing, index, run]);
  const toggle = () => {
    if (!playing && index === last) onChange(0);
    setPlaying(!playing);
  };
  const marks = useMemo(() => {
    const entries = [...run.decisions, ...[...run.moves, ...run.plans].map((version) => version.row)];
    const byFrame = Map.groupBy(entries, (one) => run.frames.findIndex((frame) => frame.at >= one.at));
    return [...byFrame].map(([at, own]) => html`<span style=${{ left: percent(at / (last || 1)) }}>
      ${[...new Set(own.map((one) => KINDS[one.kind].tone))].map((tone) => html`<i class=${tone} />`)}
    </span>`);
  }, [run]);
  return html`<div class="panel slider">
    <button class="control primary" onClick=${toggle}>${playing ? "Stop" : "Play"}</button>
    <span class="clock"><b>${time(index)}</b> <span class="muted">of ${time(last)}</span></span>
    <div class="grow">
      <div class="marks">${marks}</div>
      <input type="range" min="0" max=${last} value=${index} aria-label="Time" aria-valuetext=${time(index)}
        onInput=${(event) => onChange(event.target.valueAsNumber)} />
    </div>
    <p class="legend" aria-hidden="true">
      ${["event", "moved", "refused", "plan"].map((kind) => html`<span><i class="dot ${KINDS[kind].tone}" />${KINDS[kind].label}</span>`)}
    </p>
  </div>`;
}

/** The results of the whole runs. Every other panel shows one moment only. */
function Totals({ runs, description, totals, warnings }) {
  const telling = totals.filter(([, ...values], index) => !index || values.some((value) => Number(value) !== 0));
  const half = Math.ceil(telling.length / 2);
  const parts = telling.length > 4 ? [telling.slice(0, half), telling.slice(half)] : [telling];
  const head = ["Result", ...runs.map((run) => run.name)];
  return html`${(totals.length > 0 || description) && html`<${Panel} title="Whole run" hint=${description}>
      <div class="pair totals wrap">${parts.map((rows) => rows.length > 0 && html`<div><${Table} head=${head} rows=${rows} /></div>`)}</div>
    <//>`}
    ${warnings.length > 0 && html`<section class="notice" aria-label="Warnings about the run">
      ${warnings.map((text) => html`<p>${text}</p>`)}
    </section>`}`;
}

function RecordedApp({ runs, notes, description, totals = [], warnings = [] }) {
  const [chosen, setChosen] = useRemembered("run", 0);
  const [offset, setOffset] = useRemembered("offset", Infinity);
  const run = runs[chosen] ?? runs[0];
  if (!run) return html`<${Header} /><main><${Empty}>Nothing was recorded.<//></main>`;
  const index = indexAt(run, run.frames, offset);
  const frame = recordedFrame(run, index);
  const other = runs.find((one) => one !== run);
  const aligned = (one) => one.summaries.map((summary) => ({ ...summary, at: summary.at - one.start + run.start }));
  const source = {
    recorded: true,
    time: (at) => elapsed(at - run.start),
    trends: other ? [run.summaries, aligned(other)] : [run.summaries],
    other: other && { name: other.name, summary: other.summaries[indexAt(other, other.summaries, frame.at - run.start)] },
    findPods: async (by, value) => ({
      pods: rowsAt(run.pods, frame.at).filter((pod) => (by === "search" ? matches(pod.name, value) : pod[by] === value)),
    }),
  };
  const tools = other
    ? html`<${Switch} label="Run" options=${runs.map(({ name }, at) => [at, name])} value=${runs.indexOf(run)} onChange=${setChosen} />`
    : html`<${Badge} tone="neutral">${run.name}<//>`;
  const results = html`<${Totals} runs=${runs} description=${description} totals=${totals} warnings=${warnings} />`;
  return html`<${Dashboard} frame=${frame} source=${source} tools=${tools} totals=${results} notes=${notes} installed=${run.installed}>
    <${TimeSlider} run=${run} index=${index} onChange=${(at) => setOffset(run.frames[at].at - run.start)} />
  <//>`;
}

const recording = JSON.parse(document.getElementById("recording").textContent);
preact.render(
  recording
    ? html`<${RecordedApp} ...${recording} runs=${recording.runs.filter((run) => run.frames.length)} />`
    : html`<${LiveApp} />`,
  document.getElementById("app"),
);
