// On a phone, site.css shows each row of a table as a card. A cell then needs the heading of its column as a label.
for (const table of document.querySelectorAll("table.docutils")) {
  const headings = [...table.querySelectorAll("thead th")].map((cell) => cell.textContent.trim());
  for (const cell of table.querySelectorAll("tbody td")) {
    cell.dataset.label = headings[cell.cellIndex] ?? "";
  }
}
