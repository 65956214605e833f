// The panel on drains: whose evictions are held, what they wait for, and how earlier ones ended.

const showsDrains = (drains) => Boolean(drains?.unreadable || drains?.open.length || drains?.ended);

function DrainsPanel() {
  const { drains } = useContext(View);
  if (!showsDrains(drains)) return null;
  const { unreadable, open, openCount, ended } = drains;
  const rows = open.map((one) => [
    html`${nodeLink(one.node)}<small class="muted">by ${one.caller}</small>`,
    html`<${Badge} tone=${one.held ? "accent" : one.phase === "Landed" ? "good" : "warn"}>${one.state}<//> ${link("pod", one.pod)}
      <small class="muted">${one.message}</small>`,
  ]);
  return html`<${Panel} title="Drains" hint="other people's evictions">
    <div class="drains wrap">
      ${unreadable && html`<p class="notice">Delayed evictions could not be read: ${unreadable}</p>`}
      ${rows.length > 0
        ? html`<div><${Table} head=${["Node", "Pod, and what it waits for"]} rows=${rows} step=${5} /></div>`
        : !unreadable && html`<${Empty}>No eviction is delayed.<//>`}
      ${openCount > rows.length &&
      html`<small class="muted">${count(rows.length)} of ${count(openCount)} are listed; bayplan status -o json lists all.</small>`}
      ${ended && html`<p><b>Ended:</b> ${ended}.</p>`}
    </div>
  <//>`;
}
