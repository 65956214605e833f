// Sorts, filters and folds each table. Without scripts, as in a mail's preview, it is simply shown.
"use strict";

const FIRST_ROWS = 25;

function compare(left, right) {
  return isNaN(left - right) ? left.localeCompare(right, "en", { numeric: true }) : left - right;
}

// A verdict is the tag that begins a cell, such as "outage".
function verdictOf(cell) {
  return cell.querySelector(".tag:first-child")?.textContent;
}

// Returns a menu of the verdicts in a column, or null if it has none.
function verdictMenu(head, rows) {
  const verdicts = rows.map((row) => verdictOf(row.cells[head.cellIndex])).filter(Boolean);
  if (!verdicts.length) return null;
  const menu = document.createElement("select");
  menu.ariaLabel = head.textContent;
  menu.dataset.column = head.cellIndex;
  menu.add(new Option(`${head.textContent}: any`, ""));
  for (const verdict of [...new Set(verdicts)].sort()) {
    const count = verdicts.filter((other) => other === verdict).length;
    menu.add(new Option(`${head.textContent}: ${verdict} (${count})`, verdict));
  }
  return menu;
}

for (const box of document.querySelectorAll(".rows")) {
  const [body, filter, count, more] = ["tbody", "input", "output", ".more"].map((part) => box.querySelector(part));
  const heads = [...box.querySelectorAll("th")];
  const menus = heads.map((head) => verdictMenu(head, [...body.rows])).filter(Boolean);
  const verdicts = new Set(box.querySelector("table").dataset.verdicts.split(","));
  let limit = FIRST_ROWS;

  function sortBy(column) {
    const rows = [...body.rows].map((row) => ({ row, key: row.cells[column].dataset.key }));
    // Amounts begin with the largest, and words with A. Unknown values come last in both directions.
    const hasAmounts = rows.every(({ key }) => /^[-\d./e+]*$/.test(key));
    const before = heads[column].ariaSort;
    const sign = (before ? before === "ascending" : hasAmounts) ? -1 : 1;
    rows.sort((a, b) => !a.key - !b.key || sign * compare(a.key, b.key));
    body.replaceChildren(...rows.map(({ row }) => row));
    heads.forEach((head) => head.removeAttribute("aria-sort"));
    heads[column].ariaSort = sign > 0 ? "ascending" : "descending";
    showMatching();
  }

  // A typed verdict matches only itself, or "outage" would also find "no outage".
  function matchesTyped(row) {
    const typed = filter.value.trim().toLowerCase();
    if (typed && verdicts.has(typed)) return [...row.cells].map(verdictOf).includes(typed);
    const content = row.textContent.toLowerCase();
    return typed.split(/\s+/).every((word) => content.includes(word));
  }

  function showMatching() {
    const chosen = menus.filter((menu) => menu.value);
    let matching = 0;
    for (const row of body.rows) {
      row.hidden = !matchesTyped(row) || chosen.some((menu) => verdictOf(row.cells[menu.dataset.column]) !== menu.value);
      row.classList.toggle("folded", !row.hidden && ++matching > limit);
    }
    count.value = `${Math.min(matching, limit)} of ${body.rows.length} shown`;
    more.textContent = `Show all ${matching}`;
    more.hidden = matching <= limit;
  }

  heads.forEach((head, column) => head.addEventListener("click", () => sortBy(column)));
  box.addEventListener("input", showMatching);
  more.addEventListener("click", () => {
    limit = Infinity;
    showMatching();
  });
  filter.after(...menus);
  filter.hidden = false;
  showMatching();
}
