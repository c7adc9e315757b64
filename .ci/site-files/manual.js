mermaid.run({querySelector: '.diagram'});

// In a narrow window, manual.css shows each row of a table with three or more columns as a list of labeled values.
for (const table of document.querySelectorAll('.md-typeset table')) {
  const headings = [...table.querySelectorAll('th')].map(heading => heading.textContent);
  if (headings.length < 3) continue;
  table.dataset.stacked = '';
  for (const cell of table.querySelectorAll('td')) cell.dataset.heading = headings[cell.cellIndex];
}
