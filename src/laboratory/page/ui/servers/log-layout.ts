// The sizes in the table of logs. Rows and cells shrink before any is hidden, and commands get the
// room that is left.
import { textWidth } from "../drawing/text-width";

/** In pixels, except for the numbers of cells and rows in sight. */
export interface LogLayout {
  /** The columns at both sides. A `machine` of 0 is left out. */
  head: number;
  machine: number;
  cell: number;
  cells: number;
  row: number;
  rows: number;
  /** Lines per entry. With two, its command stands below its index and term. */
  lines: 1 | 2;
}

export interface Contents {
  names: string[];
  /** The number of indices to show. */
  columns: number;
  /** The longest command. */
  command: string;
}

export const headHeight = 24;
const rowHeights = { most: 60, twoLines: 48, oneLine: 36, least: 28 };
/** `named`: holds "12^7". `worthIt`: for a longer command, nothing else gives up its room. */
const cellWidths = { most: 200, usual: 92, worthIt: 84, named: 42, least: 18 };
export const namedCell = cellWidths.named;
/** The head with the name and the role beside the icon. */
export const wideHead = 132;
/** What an entry needs around its text: border, padding, and the gap to the next. */
export const padding = 10;

/** The height that the table takes where nothing limits it. */
export function wantedHeight(servers: number): number {
  const { most, twoLines, oneLine } = rowHeights;
  const row = servers <= 3 ? most : servers <= 5 ? twoLines : oneLine;
  return headHeight + Math.min(servers, 12) * row;
}

export function logLayout(width: number, height: number, contents: Contents): LogLayout {
  const servers = contents.names.length;
  const free = height - headHeight;
  const row = Math.max(rowHeights.least, Math.min(rowHeights.most, Math.floor(free / servers)));
  const rows = Math.min(servers, Math.max(2, Math.floor(free / row)));
  const lines = row >= rowHeights.twoLines ? 2 : 1;
  const [head, machine, cell] = columnsOf(width, lines, contents);
  const cells = Math.max(1, Math.floor((width - head - machine) / cell));
  return { head, machine, cell, cells, row, rows, lines };
}

function columnsOf(width: number, lines: number, { names, columns, command }: Contents):
  [head: number, machine: number, cell: number] {
  const { most, usual, worthIt, named, least } = cellWidths;
  const isNarrow = width < 480;
  const head = names.every((name) => name.length <= 2) ? 34 : isNarrow ? 52 : 92;
  const machine = isNarrow ? 72 : 92;
  // In one line, the term stands before the command.
  const whole = Math.ceil(textWidth(command)) + padding + (lines === 1 ? 12 : 0);
  const wanted = Math.max(named, Math.min(worthIt, whole));
  const plain = [head, machine] as const;
  const rich = lines === 2 && !isNarrow ? [wideHead, machine] as const : plain;
  const bare = isNarrow ? [head, 0] as const : plain;
  // The best first: the sides of the table, and the narrowest cell that is good with them.
  const choices = [[rich, Math.max(named, whole)], [plain, wanted], [bare, wanted],
    [plain, least + 6], [bare, least]] as const;
  for (const [[left, right], narrowest] of choices) {
    const cell = Math.floor((width - left - right) / columns);
    const widest = Math.max(usual, Math.min(most, whole + named));
    if (cell >= narrowest) return [left, right, Math.min(cell, widest)];
  }
  return [head, machine, wanted];
}
