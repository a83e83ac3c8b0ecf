// Chooses the indexes that the logs show, so that the end of each log is in sight.

/** @typedef {number | "gap"} Column */

/**
 * The `depth` indexes up to each end, and a gap wherever more than one is left out.
 * @type {(ends: number[], depth: number) => Column[]}
 */
function columnsAtDepth(ends, depth) {
  /** @type {Column[]} */
  const columns = [];
  let shown = 0;
  for (const end of ends) {
    let first = Math.max(shown + 1, end - depth + 1);
    if (shown > 0 && first === shown + 2) first -= 1;
    if (shown > 0 && first > shown + 1) columns.push("gap");
    for (let index = first; index <= end; index++) columns.push(index);
    shown = end;
  }
  return columns;
}

/**
 * At most `room` columns, in rising order. If not even the ends fit, the newest remain.
 * @type {(lastIndexes: number[], room: number) => Column[]}
 */
export function columnsFor(lastIndexes, room) {
  const ends = [...new Set(lastIndexes)].sort((a, b) => a - b);
  let depth = room;
  while (depth > 1 && columnsAtDepth(ends, depth).length > room) depth -= 1;
  return columnsAtDepth(ends, depth).slice(-room);
}

/**
 * The places of the columns that get their index as a label, which takes `span` columns to the
 * left. The last column before each gap has one, if there is room.
 * @type {(columns: Column[], span: number) => Set<number>}
 */
export function labelledColumns(columns, span) {
  const places = new Set();
  for (let place = columns.length - 1; place >= 0; place--) {
    const isEnd = (columns[place + 1] ?? "gap") === "gap";
    const covered = columns.slice(Math.max(0, place + 1 - span), place + 1);
    if (columns[place] === "gap" || (!isEnd && covered.includes("gap"))) continue;
    if (isEnd || covered.length === span) places.add(place);
    place -= span - 1;
  }
  return places;
}
