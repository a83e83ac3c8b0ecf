// Lets the reader choose an entry in the table of logs. The table is one tab stop: Enter goes in,
// the arrow keys move from cell to cell, Enter chooses, and Escape goes out.

/** `server` counts from 0, as in `run.servers`. `index` is the entry's index in the log. */
export type OnEntry = (server: number, index: number) => void;

const steps: Record<string, [right: number, down: number]> =
  { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

/** `scroll` moves the table by so many columns and rows. */
export function offerEntries(
  box: HTMLElement, onEntry: OnEntry, scroll: (right: number, down: number) => void,
): void {
  function choose(target: Element): void {
    const entry = target.closest("td")?.querySelector<HTMLElement>("[data-index]");
    if (!entry) return;
    onEntry(Number(entry.closest("tr")!.dataset["server"]), Number(entry.dataset["index"]));
  }

  function onKey(key: string, target: HTMLElement): boolean {
    if (target === box) {
      const first = box.querySelector("[data-index]")?.closest("td");
      return key === "Enter" && focus(first);
    }
    const step = steps[key];
    if (key === "Enter") choose(target);
    else if (key === "Escape") box.focus();
    else if (!step) return false;
    else if (!focus(neighbourOf(target as HTMLTableCellElement, ...step))) scroll(...step);
    return true;
  }

  box.setAttribute("aria-description", "Enter and the arrow keys choose an entry to ask about.");
  box.addEventListener("click", ({ target }) => choose(target as Element));
  box.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (onKey(event.key, event.target as HTMLElement)) event.preventDefault();
  });
}

// A cell can take the focus only from the keyboard: after a click, the arrow keys move the time.
function focus(cell: HTMLElement | null | undefined): boolean {
  if (!cell) return false;
  cell.tabIndex = -1;
  cell.addEventListener("blur", () => cell.removeAttribute("tabindex"), { once: true });
  cell.focus();
  return true;
}

// A snapshot hides the cells that it covers: its first cell stands for them.
function neighbourOf(cell: HTMLTableCellElement, right: number, down: number): HTMLElement | null {
  const row = cell.parentElement as HTMLTableRowElement;
  const { rows } = row.parentElement as HTMLTableSectionElement;
  const cells = rows[row.sectionRowIndex + down]?.cells;
  let at = cell.cellIndex + right;
  while (cells?.[at]?.hidden && cells[at]!.matches("td:not(.sm)")) at += right || -1;
  return cells?.[at]?.matches("td:not(.sm)") ? cells[at]! : null;
}
