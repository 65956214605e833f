// Formatting and the components that all panels use. document.py joins the scripts into one.
// Text from the cluster reaches the DOM only through Preact's text nodes and attributes, never as HTML.

const html = htm.bind(preact.h);
const { useContext, useEffect, useLayoutEffect, useMemo, useRef, useState } = preactHooks;

/** The frame shown, with `time(at)` to format a time, `open(kind, id)` for details and `findPods(by, value)`. */
const View = preact.createContext();

const UNKNOWN = "–";
const compareNames = new Intl.Collator("en", { numeric: true }).compare;
const clamp = (value, low, high) => Math.min(high, Math.max(low, value));
const count = (value) => value.toLocaleString("en");
const plural = (value, noun) => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;
const figure = (value) => (value == null ? UNKNOWN : String(+value.toFixed(3)).replace("-", "−"));
const matches = (name, text) => name.toLowerCase().includes(text.toLowerCase());
const percent = (fraction) => `${100 * clamp(fraction, 0, 1)}%`;

/** A fraction as `format_share` prints it: `135%`, or `6.5%` below ten. */
const share = (value) => (value == null ? UNKNOWN : `${figure(+(100 * value).toFixed(Math.abs(value) < 0.1 ? 1 : 0))}%`);

/** A node's name for narrow places: without its domain, unless it is an IP address. */
const hostName = (name) => name.replace(/\.[a-z].*/, "");

function duration(seconds) {
  if (seconds < 120) return `${Math.max(0, Math.round(seconds))} s`;
  if (seconds < 3600) return `${Math.round(seconds / 60)} min`;
  return seconds < 172800 ? `${+(seconds / 3600).toFixed(1)} h` : `${Math.round(seconds / 86400)} days`;
}

function elapsed(seconds) {
  const whole = Math.floor(Math.abs(seconds) + 0.001); // the difference of two times may be 14.9999
  const [hours, minutes] = [Math.floor(whole / 3600), Math.floor(whole / 60) % 60];
  const two = (value) => String(value).padStart(2, "0");
  return `${seconds <= -1 ? "−" : ""}${hours ? `${hours}:${two(minutes)}` : minutes}:${two(whole % 60)}`;
}

function localTime(at) {
  const date = new Date(at * 1000);
  const today = date.toDateString() === new Date().toDateString();
  const day = today ? "" : `${date.toLocaleDateString("en", { month: "short", day: "numeric" })} `;
  return day + date.toLocaleTimeString("en-GB");
}

/** Like `useState`, for a choice that outlasts a reload of this tab. */
function useRemembered(name, initial) {
  const key = `${location.pathname} ${name}`;
  const [value, setValue] = useState(() => withStorage((storage) => JSON.parse(storage.getItem(key))) ?? initial);
  const remember = (next) => {
    withStorage((storage) => storage.setItem(key, JSON.stringify(next)));
    setValue(next);
  };
  return [value, remember];
}

function withStorage(use) {
  try {
    return use(sessionStorage);
  } catch {
    return null; // the browser forbids storage, so a reload forgets
  }
}

/** The first `step` items, and a button that shows more. */
function useFirst(items, step) {
  const [limit, setLimit] = useState(step);
  const left = items.length - limit;
  const more = html`<button class="more" onClick=${() => setLimit(limit * 3)}>Show more (${count(left)} left)</button>`;
  return [items.slice(0, limit), left > 0 && more];
}

function Panel({ title, hint, tools, children }) {
  return html`<section class="panel" aria-label=${title}>
    <div class="panel-head"><h2>${title}</h2><span class="muted grow">${hint}</span>${tools}</div>
    ${children}
  </section>`;
}

const Empty = ({ children }) => html`<p class="empty">${children}</p>`;
const Badge = ({ tone, children }) => html`<span class="badge ${tone}">${children}</span>`;

/** A name that opens its details. */
function Link({ kind, id, text = id }) {
  const { open } = useContext(View);
  return html`<button class="link" title=${id} onClick=${() => open(kind, id)}><bdi>${text}</bdi></button>`;
}
const link = (kind, id) => id && html`<${Link} kind=${kind} id=${id} />`;

/** A group of buttons with one selected; `options` are pairs of value and label. */
function Switch({ label, options, value, onChange }) {
  return html`<div class="switch" role="group" aria-label=${label}>
    ${options.map(
      ([one, text]) => html`<button aria-pressed=${one === value} onClick=${() => onChange(one)}>${text}</button>`,
    )}
  </div>`;
}

/** A decorative bar; its number is always shown beside it. */
function Bar({ fraction, tone }) {
  return html`<span class="bar ${tone}"><span style=${{ width: percent(fraction) }} /></span>`;
}

function Table({ head, rows, step = 30 }) {
  const [shown, more] = useFirst(rows, step);
  return html`<table>
      <thead><tr>${head.map((text) => html`<th scope="col">${text}</th>`)}</tr></thead>
      <tbody>${shown.map((row) => html`<tr>${row.map((cell) => html`<td>${cell}</td>`)}</tr>`)}</tbody>
    </table>
    ${more}`;
}

/** Whether no scheduler calls the extender, so that the scores decide only about moves. */
const byWebhook = (policy) => policy.steeredBy === "webhook";
