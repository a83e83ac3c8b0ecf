// The logs as a table, the leader first. The table is as large as its box. Scrolling changes its
// content by whole columns and rows, so that only cells in sight exist.
import { leaderOf, logRange } from "./cluster";
import { attribute, el, text } from "./dom";
import { offerEntries, type OnEntry } from "./log-asking";
import { legend } from "./log-cell";
import { changesOfLogs } from "./log-changes";
import { type LogRow, logRow } from "./log-row";
import type { Moment, Part } from "./moment";
import type { Run } from "./run";

const heights = { head: 24, row: 60, dense: 36 };

/** On such screens the box grows with its rows, up to `tallest`, as in picture.css. */
const pageScrolls = matchMedia("(max-width: 1199px), (max-height: 799px)");
const tallest = 480;

interface Shape {
  /** Pixels for the names, and for an index. */
  head: number;
  cell: number;
  cells: number;
  row: number;
  rows: number;
}

/** With `onEntry`, the reader can choose an entry to ask about it. */
export function logs(onEntry?: OnEntry): Part {
  const numbers = el("tr");
  const body = el("tbody");
  const table = el("table", { className: "log" },
    el("caption", { className: "vh" }, "The log of each server, the leader's first"),
    el("thead", {}, numbers), body);
  const room = el("div", { className: "room" }, table);
  const box = el("div", { className: "lt", role: "region", tabIndex: 0, "aria-label": "Logs" },
    room);
  const empty = el("p", { className: "small no" },
    "No entries yet. A leader appends the first one.");
  const element = el("section", { className: "panel logs", "aria-label": "Logs panel" },
    el("div", { className: "ph" }, el("h2", {}, "Logs"), el("span", { className: "sp" }), legend()),
    box, empty);

  let run: Run | null = null;
  /** The longest log of the run, from so many of its changes. */
  let longestEver = 0;
  let known = 0;
  let latest: Moment | null = null;
  let size = { width: 0, height: 0 };
  let shape: Shape = { head: 0, cell: 0, cells: 0, row: 0, rows: 0 };
  let rows: LogRow[] = [];
  let shown = "";
  /** The first column and row in sight; null: the newest entries. */
  let column: number | null = null;
  let above = 0;
  let newest = 0;
  let selected: number | null = null;
  const changesOf = changesOfLogs();

  // The longest log of the run decides the width of the columns, so that it changes only if the
  // run grows.
  function fittingShape(): Shape {
    const { changes, servers } = run!;
    for (; known < changes.length; ++known) {
      const { log } = changes[known]![2];
      for (const index of Object.keys(log ?? {}).map(Number)) {
        if (index > longestEver) longestEver = index;
      }
    }
    const height = pageScrolls.matches ? tallest : size.height;
    return shapeFor(size.width, height, servers.length, longestEver);
  }

  function build(): void {
    shape = fittingShape();
    above = Math.min(above, run!.servers.length - shape.rows);
    rows = Array.from({ length: shape.rows }, () => logRow(shape.cells));
    body.replaceChildren(...rows.map((row) => row.element));
    const heading = (className: string, width: number, words = ""): HTMLElement => {
      const head = el("th", { scope: "col", className }, words);
      head.style.width = `${width}px`;
      return head;
    };
    numbers.replaceChildren(heading("", shape.head, "server"),
      ...Array.from({ length: shape.cells }, () => heading("mono", shape.cell)),
      el("th", { scope: "col", className: "sm" }, size.width < 480 ? "state" : "state machine"));
    const dense = shape.row === heights.dense;
    attribute(table, "class", ["log", dense && "dense", size.width < 480 && "nar",
      shape.cell < 60 && "thin", shape.cell < (dense ? 90 : 60) && "bare"]
      .filter(Boolean).join(" "));
    table.style.width = `${size.width}px`;
    room.style.height = `${heights.head + run!.servers.length * shape.row}px`;
    shown = "";
  }

  function show(moment: Moment): void {
    latest = moment;
    if (size.width === 0) return;
    if (run !== moment.run) {
      run = moment.run;
      column = null;
      above = 0;
      build();
    } else if (shape.cell !== fittingShape().cell) {  // the run has grown
      build();
    }
    const key = [moment.place, moment.first, moment.selected, column, above].join();
    if (key === shown) return;
    shown = key;
    const { servers } = moment;
    const longest = Math.max(0, ...servers.map((server) => logRange(server).last));
    const columns = Math.max(longest + 1, shape.cells);
    newest = columns - shape.cells;
    const from = Math.min(column ?? newest, newest) + 1;
    const width = `${size.width + newest * shape.cell}px`;
    if (room.style.width !== width) {
      room.style.width = width;
      if (column === null) box.scrollLeft = newest * shape.cell;
    }
    for (let i = 0; i < shape.cells; ++i) text(numbers.children[i + 1]!, from + i);
    const leader = leaderOf(servers);
    const order = servers.map((_, server) => server);
    if (leader !== null) order.unshift(...order.splice(leader, 1));
    if (moment.selected !== selected) {
      selected = moment.selected;
      // The leader's row is always in sight.
      const at = order.indexOf(selected ?? -1) - 1;
      if (at >= 0 && (at < above || at >= above + shape.rows - 1)) box.scrollTop = at * shape.row;
    }
    const changes = changesOf(moment);
    const sight = { from, longest, cell: shape.cell, leader: servers[leader ?? -1] ?? null };
    rows.forEach((row, i) => {
      const server = order[i === 0 ? 0 : i + above]!;
      attribute(row.element, "data-server", server);
      row.show(run!.servers[server]!, servers[server]!, changes.get(server) ?? null, sight,
        moment.selected === server);
    });
    empty.hidden = longest > 0;
  }

  if (onEntry) {
    box.classList.add("asks");
    offerEntries(box, onEntry, (right, down) => box.scrollBy(right * shape.cell, down * shape.row));
  }
  box.addEventListener("scroll", () => {
    if (!latest) return;
    const to = Math.round(box.scrollLeft / shape.cell);
    column = to >= newest ? null : to;
    above = Math.min(Math.round(box.scrollTop / shape.row), latest.servers.length - shape.rows);
    show(latest);
  }, { passive: true });
  new ResizeObserver(([entry]) => {
    const { width, height } = entry!.contentRect;
    if (width === size.width && height === size.height) return;
    size = { width, height };
    if (!latest || width === 0) return;
    if (run) build();
    show(latest);
  }).observe(box);
  return { element, show };
}

function shapeFor(width: number, height: number, servers: number, longest: number): Shape {
  const row = heights.head + servers * heights.row <= height + 4 ? heights.row : heights.dense;
  const head = width < 480 ? 48 : row === heights.dense ? 92 : 132;
  const free = width - head - (width < 480 ? 72 : 92);
  const fits = [92, 66, 44].find((each) => (longest + 1) * each <= free);
  const cell = fits ?? (longest < 20 ? 44 : 66);
  const fitting = Math.max(2, Math.floor((height + 4 - heights.head) / row));
  return { head, cell, cells: Math.max(1, Math.floor(free / cell)), row,
    rows: Math.min(servers, fitting) };
}
