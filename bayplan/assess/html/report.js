// Sorts and filters the table of workloads. Without scripts, as in a mail's preview, the table is simply shown.
"use strict";

const body = document.querySelector("tbody");
const heads = [...document.querySelectorAll("th")];
const filter = document.querySelector("input");

function compare(left, right) {
  return isNaN(left - right) ? left.localeCompare(right, "en", { numeric: true }) : left - right;
}

function sortBy(column) {
  const sign = heads[column].getAttribute("aria-sort") === "ascending" ? -1 : 1;
  const rows = [...body.rows].map((row) => ({ row, key: row.cells[column].dataset.key }));
  // Empty cells come last in both directions.
  rows.sort((a, b) => !a.key - !b.key || sign * compare(a.key, b.key));
  body.replaceChildren(...rows.map(({ row }) => row));
  heads.forEach((head) => head.removeAttribute("aria-sort"));
  heads[column].setAttribute("aria-sort", sign > 0 ? "ascending" : "descending");
}

function showMatching() {
  const words = filter.value.toLowerCase().split(/\s+/);
  for (const row of body.rows) {
    const content = row.textContent.toLowerCase();
    row.hidden = !words.every((word) => content.includes(word));
  }
}

if (body) {
  heads.forEach((head, column) => head.addEventListener("click", () => sortBy(column)));
  filter.addEventListener("input", showMatching);
  filter.hidden = false;
}
