// The logs as a table, the leader first. The table is as large as its box. Scrolling changes its
// content by whole columns and rows, so that only cells in sight exist.
import { leaderOf, logRange } from "../data/cluster";
import type { Moment, Part } from "../data/moment";
import type { Entry, Foreign, Run } from "../data/run";
import { attribute, el, text } from "../drawing/dom";
import { offerEntries, type OnEntry } from "./log-asking";
import { legend } from "./log-cell";
import { changesOfLogs } from "./log-changes";
import { headHeight, type LogLayout, logLayout, wantedHeight, wideHead } from "./log-layout";
import { type LogRow, logRow } from "./log-row";

/** With `onEntry`, the reader can choose an entry to ask about it. */
export function logs(onEntry?: OnEntry, foreign?: Foreign): Part {
  const indexes = foreign?.indexes;
  const numbers = el("tr");
  const body = el("tbody");
  const table = el("table", { className: "log" },
    el("caption", { className: "vh" }, "The log of each server, the leader's first"),
    el("thead", {}, numbers), body);
  const room = el("div", { className: "room" }, table);
  const box = el("div", { className: "lt", role: "region", tabIndex: 0, "aria-label": "Logs" },
    room);
  const empty = el("p", { className: "small no" },
    indexes ? "No command is applied." : foreign ? "The logs are empty."
      : "No entries yet. A leader appends the first one.");
  const element = el("section", { className: "panel logs", "aria-label": "Logs panel" },
    el("div", { className: "ph" }, el("h2", {}, indexes ? "Applied commands" : "Logs"),
      el("span", { className: "sp" }), legend(foreign)),
    box, empty);

  let run: Run | null = null;
  /** The longest log and the longest command of the run, from so many of its changes. */
  let longestEver = 0;
  let command = "";
  let known = 0;
  let latest: Moment | null = null;
  let size = { width: 0, height: 0 };
  let shape: LogLayout = { head: 0, machine: 0, cell: 0, cells: 0, row: 0, rows: 0, lines: 1 };
  let rows: LogRow[] = [];
  let shown = "";
  /** The first column and row in sight; null: the newest entries. */
  let column: number | null = null;
  let above = 0;
  let newest = 0;
  let selected: number | null = null;
  const changesOf = changesOfLogs();

  // The columns make room for four more entries at a time, so that their width seldom changes. One
  // more column is for nextIndex.
  function fittingShape({ changes, servers }: Run, longest: number): LogLayout {
    for (; known < changes.length; ++known) {
      const log = (changes[known]![2]["log"] ?? {}) as Record<string, Entry | null>;
      for (const [index, entry] of Object.entries(log)) {
        longestEver = Math.max(longestEver, Number(index));
        const words = entry?.configures ? "" : entry?.text?.slice(0, 40) ?? "";
        if (words.length > command.length) command = words;
      }
    }
    const columns = Math.min(longestEver, 4 * Math.max(1, Math.ceil(longest / 4))) + 1;
    return logLayout(size.width, size.height, { names: servers, columns, command });
  }

  function build(servers: number): void {
    above = Math.min(above, servers - shape.rows);
    rows = Array.from({ length: shape.rows }, () => logRow(shape, onEntry !== undefined));
    body.replaceChildren(...rows.map((row) => row.element));
    const heading = (className: string, width: number, words = ""): HTMLElement => {
      const head = el("th", { scope: "col", className }, words);
      head.style.width = `${width}px`;
      return head;
    };
    numbers.replaceChildren(heading("", shape.head, "server"),
      ...Array.from({ length: shape.cells }, () => heading("mono", shape.cell)));
    if (shape.machine > 0) {
      const words = foreign ? "applied" : size.width < 480 ? "state" : "state machine";
      numbers.append(el("th", { scope: "col", className: "sm" }, words));
    }
    attribute(table, "class", ["log", shape.lines === 1 && "dense", shape.head < wideHead && "nar",
      shape.head < 60 && "tiny"].filter(Boolean).join(" "));
    table.style.setProperty("--row", `${shape.row}px`);
    room.style.height = `${headHeight + servers * shape.row}px`;
    shown = "";
  }

  function show(moment: Moment): void {
    latest = moment;
    const { servers } = moment;
    // The page's layout may give the box more or less.
    box.style.height = `${wantedHeight(servers.length)}px`;
    if (size.width === 0) return;
    if (run !== moment.run) {
      run = moment.run;
      column = null;
      above = 0;
      shown = "";
    }
    const longest = Math.max(0, ...servers.map((server) => logRange(server).last));
    const fitting = fittingShape(run, longest);
    if (JSON.stringify(fitting) !== JSON.stringify(shape)) {
      shape = fitting;
      build(servers.length);
    }
    const key = [moment.place, moment.first, moment.selected, column, above, size.width].join();
    if (key === shown) return;
    shown = key;
    table.style.width = `${size.width}px`;
    const columns = Math.max(longest + 1, shape.cells);
    newest = columns - shape.cells;
    const from = Math.min(column ?? newest, newest) + 1;
    const width = `${size.width + newest * shape.cell}px`;
    if (room.style.width !== width) {
      room.style.width = width;
      if (column === null) box.scrollLeft = newest * shape.cell;
    }
    for (let i = 0; i < shape.cells; ++i) {
      text(numbers.children[i + 1]!, indexes ? indexes[from + i - 1] ?? "" : from + i);
    }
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
    const sight = { from, longest, leader: servers[leader ?? -1] ?? null };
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
    if (!run || !latest) return;
    const to = Math.round(box.scrollLeft / shape.cell);
    column = to >= newest ? null : to;
    above = Math.min(Math.round(box.scrollTop / shape.row), latest.servers.length - shape.rows);
    show(latest);
  }, { passive: true });
  new ResizeObserver(([entry]) => {
    const { width, height } = entry!.contentRect;
    if (width === size.width && height === size.height) return;
    size = { width, height };
    if (latest) show(latest);
  }).observe(box);
  return { element, show };
}
