// A table that is wider than the page would hide columns. It becomes a list instead, in which each cell has its heading.

function fit_tables() {
    /** @type {NodeListOf<HTMLTableElement>} */
    const tables = document.querySelectorAll("table.plain, table.rates");
    for (const table of tables) table.classList.remove("stacked");
    const too_wide = [...tables].filter((table) => table.checkVisibility() && table.offsetWidth > table.parentElement.clientWidth);
    for (const table of too_wide) {
        const [headings, ...rows] = table.rows;
        for (const cell of rows.flatMap((row) => [...row.cells].slice(1))) cell.dataset.heading = headings.cells[cell.cellIndex]?.textContent ?? "";
        table.classList.add("stacked");
    }
}

addEventListener("load", fit_tables);
addEventListener("resize", fit_tables);
// Opening all stories at once sends hundreds of these events.
let fitting = 0;
addEventListener(
    "toggle",
    () => {
        cancelAnimationFrame(fitting);
        fitting = requestAnimationFrame(fit_tables);
    },
    true,
);
