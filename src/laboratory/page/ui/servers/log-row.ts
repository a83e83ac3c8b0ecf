// A server's row in the table of logs. Scrolling gives it another server to show.
import { logRange } from "../data/cluster";
import type { ServerState } from "../data/run";
import { attribute, el, text } from "../drawing/dom";
import { roleWord, serverIcon, type ServerShape, shortened, termWords } from "../drawing/shapes";
import { type CellView, logCell } from "./log-cell";
import type { LogChange } from "./log-changes";
import type { LogLayout } from "./log-layout";

export interface Sight {
  /** The first index in sight, and the last that any server has. */
  from: number;
  longest: number;
  leader: ServerState | null;
}

export interface LogRow {
  readonly element: HTMLTableRowElement;
  show(name: string, server: ServerState, change: LogChange | null, sight: Sight,
    selected: boolean): void;
}

/** `asks`: a click on an entry asks about it. */
export function logRow(layout: LogLayout, asks: boolean): LogRow {
  const icon = el("span", { className: "ic" });
  const title = el("b");
  const term = el("small");
  const role = el("small");
  const head = el("th", { scope: "row" },
    el("div", { className: "sv" }, icon, el("span", { className: "nm" },
      el("span", {}, title, " ", term), " ", role)));
  const columns = Array.from({ length: layout.cells }, () => logCell(layout, asks));
  const machine = el("td", { className: "sm" });
  const element = el("tr", {}, head, ...columns.map((column) => column.element),
    layout.machine > 0 && machine);
  let shape: ServerShape | null = null;
  let known: string | null = null;
  return {
    element,
    show(name, server, change, sight, selected) {
      if (name !== known) {
        known = name;
        const its = serverIcon(name, 28);
        shape = its;
        its.show(server);
        icon.replaceChildren(its.svg);
        text(title, shortened(name, 90));
        // If the icon has no room for the name, a narrow table shows the name beside it or alone.
        attribute(head, "class", its.svg.textContent !== name ? "long" : null);
        head.title = name.slice(0, 200);
      }
      shape?.show(server);
      const word = server.running === "up" ? roleWord(server) : server.running;
      text(role, word);
      text(term, word === "down" ? "" : termWords(server.currentTerm));
      attribute(element, "class", selected ? "sel" : null);
      viewsOf(name, server, change, sight, layout).forEach((view, i) => columns[i]!.show(view));
      showMachine(machine, server, change, layout.lines);
    },
  };
}

function viewsOf(name: string, server: ServerState, change: LogChange | null, sight: Sight,
  { cells, cell }: LogLayout): (CellView | null)[] {
  const { first, last } = logRange(server);
  const { leader, from } = sight;
  const snapshot = server.snapshot;
  const hidden = snapshot ? Math.min(cells, first - from) : 0;
  const marks = marksOf(leader?.peers?.[name], from, cells, cell);
  const marksAt = (i: number): [number, string][] =>
    marks.slice(i, Math.max(i + 1, i === 0 ? hidden : 0))
      .flatMap((mark, ahead) => (mark ? [[ahead * cell, mark]] : []));
  return Array.from({ length: cells }, (_, i) => {
    const index = from + i;
    if (i > 0 && i < hidden) return null;
    const found = index >= first && index <= last ? server.log?.[index] ?? null : null;
    const entry = found && (found.term >= 0 || found.text !== undefined) ? found : null;
    return {
      index, entry, marks: marksAt(i), leaderTerm: leader?.currentTerm ?? 0,
      snapshot: snapshot && hidden > 0 && i === 0 ? { last: snapshot.lastIncludedIndex,
        term: snapshot.lastIncludedTerm, cells: hidden } : null,
      committed: index <= server.commitIndex, applied: index <= server.lastApplied,
      durable: server.durableIndex === undefined ? null : index <= server.durableIndex,
      changed: change !== null && entry !== null &&
        (change.added.has(index) || (index >= change.committedFrom && index <= server.commitIndex)),
      deleted: change?.deleted.get(index) ?? null,
      elsewhere: index <= sight.longest,
    };
  });
}

// The leader's matchIndex and nextIndex for this server. If one is out of sight, the edge names it.
function marksOf(peer: { nextIndex: number; matchIndex: number } | undefined, from: number,
  cells: number, width: number): string[] {
  const marks = Array<string>(cells).fill("");
  if (!peer) return marks;
  const words = width < 60 ? { match: "●", next: "▲" } : { match: "● match", next: "▲ next" };
  const put = (index: number, word: string): void => {
    if (index < 1) return;
    const at = Math.max(0, Math.min(cells - 1, index - from));
    const outside = index < from ? `◂ ${word} ${index}` : `${word} ${index} ▸`;
    const written = index - from === at ? word : outside;
    marks[at] = marks[at] ? `${marks[at]} ${written}` : written;
  };
  put(peer.matchIndex, words.match);
  put(peer.nextIndex, words.next);
  return marks;
}

function showMachine(cell: HTMLElement, server: ServerState, change: LogChange | null,
  most: number): void {
  if (server.running === "down") return note(cell, "gone");
  const all = Object.keys(server.machine ?? {});
  if (all.length === 0) return note(cell, "empty");
  // The changed ones first, then the latest.
  const changed = all.filter((key) => change?.keys.has(key));
  const others = all.filter((key) => !change?.keys.has(key)).reverse();
  const shown = [...changed, ...others].slice(0, most);
  const lines = shown.map((key) => {
    const value = server.machine![key]!;
    const words = shortened(key, 120) + (value === true ? "" : ` = ${shortened(value, 160)}`);
    return el("div", { className: changed.includes(key) ? "chg" : "", title: words }, words);
  });
  const more = all.length - shown.length;
  cell.replaceChildren(el("div", { className: "val" }, ...lines,
    more > 0 && most > 1 && el("div", { className: "more" }, `and ${more} more`)));
}

function note(cell: HTMLElement, words: string): void {
  cell.replaceChildren(el("div", { className: "val none" }, words));
}
