// Sorts, filters and folds each table. Without scripts, as in a mail's preview, it is simply shown.
"use strict";

const FIRST_ROWS = 25;

function compare(left, right) {
  return isNaN(left - right) ? left.localeCompare(right, "en", { numeric: true }) : left - right;
}

for (const box of document.querySelectorAll(".rows")) {
  const [body, filter, count, more] = ["tbody", "input", "output", ".more"].map((one) => box.querySelector(one));
  const heads = [...box.querySelectorAll("th")];
  let limit = FIRST_ROWS;

  function sortBy(column) {
    const sign = heads[column].getAttribute("aria-sort") === "ascending" ? -1 : 1;
    const rows = [...body.rows].map((row) => ({ row, key: row.cells[column].dataset.key }));
    // Empty cells come last in both directions.
    rows.sort((a, b) => !a.key - !b.key || sign * compare(a.key, b.key));
    body.replaceChildren(...rows.map(({ row }) => row));
    heads.forEach((head) => head.removeAttribute("aria-sort"));
    heads[column].setAttribute("aria-sort", sign > 0 ? "ascending" : "descending");
    showMatching();
  }

  function showMatching() {
    const words = filter.value.toLowerCase().split(/\s+/);
    let matching = 0;
    for (const row of body.rows) {
      const content = row.textContent.toLowerCase();
      row.hidden = !words.every((word) => content.includes(word));
      row.classList.toggle("folded", !row.hidden && ++matching > limit);
    }
    count.value = `${Math.min(matching, limit)} of ${body.rows.length} shown`;
    more.textContent = `Show all ${matching}`;
    more.hidden = matching <= limit;
  }

  heads.forEach((head, column) => head.addEventListener("click", () => sortBy(column)));
  filter.addEventListener("input", showMatching);
  more.addEventListener("click", () => {
    limit = Infinity;
    showMatching();
  });
  filter.hidden = false;
  showMatching();
}
