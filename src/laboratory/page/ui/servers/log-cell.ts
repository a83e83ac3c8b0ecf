// One index of a server's log, as a cell of the table: its entry and the state of that entry, or a
// gap. Below it stands the leader's knowledge of this server.
import type { Entry, Foreign } from "../data/run";
import { el, svg } from "../drawing/dom";
import { shortened, termClass } from "../drawing/shapes";
import { textWidth } from "../drawing/text-width";
import { type LogLayout, namedCell, padding } from "./log-layout";

export interface CellView {
  index: number;
  entry: Entry | null;
  /** The snapshot that covers this index: its last index, its term, and its cells in sight. */
  snapshot: { last: number; term: number; cells: number } | null;
  committed: boolean;
  applied: boolean;
  /** null: unknown. */
  durable: boolean | null;
  /** By the newest step. */
  changed: boolean;
  deleted: Entry | null;
  /** Another server has an entry here. */
  elsewhere: boolean;
  /** "match" and "next" of the leader, with their pixels from the left. */
  marks: [left: number, words: string][];
  leaderTerm: number;
}

export interface LogCell {
  readonly element: HTMLTableCellElement;
  /** null: it lies under the block of a snapshot. */
  show(view: CellView | null): void;
}

const disk = "M1 1h6.2L9 2.8V9H1z";

export function diskIcon(full: boolean): SVGSVGElement {
  return svg("svg", { class: full ? "dk full" : "dk", viewBox: "0 0 10 10", width: 10, height: 10,
    "aria-hidden": "true" },
  svg("path", { d: disk, fill: full ? "currentColor" : "none", stroke: "currentColor",
    "stroke-width": 1.3 }));
}

export function logCell(layout: LogLayout, asks: boolean): LogCell {
  const element = el("td");
  let known = "";
  return {
    element,
    show(view) {
      const key = JSON.stringify(view);
      if (key === known) return;
      known = key;
      element.hidden = view === null;
      if (view === null) return;
      element.colSpan = view.snapshot?.cells ?? 1;
      element.replaceChildren(contentOf(view, layout, asks), below(view, layout));
    },
  };
}

function contentOf(view: CellView, layout: LogLayout, asks: boolean): HTMLElement {
  const { index, entry, snapshot, deleted } = view;
  if (snapshot) {
    const width = snapshot.cells * layout.cell;
    const fit = width < (layout.lines === 1 ? 130 : 70) ? "bare tight" : "";
    return el("div", { className: `e c a snap ${termClass(snapshot.term)} ${fit}`,
      title: `A snapshot of the entries 1 to ${snapshot.last}` },
    el("span", { className: "id" }, `1…${snapshot.last}`),
    el("span", { className: "tx" }, "snapshot"), diskIcon(true));
  }
  if (entry && entry.term < 0) return commandBox(view, entry.text ?? "");
  if (entry) return entryBox(view, entry, layout, asks);
  if (deleted && deleted.term >= 0) {
    const { parts, fit } = labelOf(index, deleted, layout);
    return el("div", { className: `e ghost ${termClass(deleted.term)} ${fit}` }, ...parts,
      el("span", { className: "vh" }, ", deleted"));
  }
  return el("div", { className: view.elsewhere ? "slot" : "nil" });
}

// A command that a server without a log has applied.
const commandBox = ({ changed }: CellView, command: string): HTMLElement =>
  el("div", { className: `e c t0${changed ? " chg" : ""}`, title: command },
    el("span", { className: "tx" }, command));

const digit = 7.2;

// The term always shows. Then the command gets room, then the index, then the sign of the disk.
// `fit` has the classes for what is left out.
function labelOf(index: number, entry: Entry, { cell, lines }: LogLayout):
  { parts: HTMLElement[]; fit: string } {
  const words = shortened(entry.text ?? "", 400);
  const room = cell - padding;
  const term = String(entry.term).length * digit;
  const id = term + `${index}^`.length * digit;
  const command = words === "" ? 0 : textWidth(words) + (lines === 1 ? 4 : 0);
  const forCommand = lines === 1 ? room - term : room;
  // The beginning of a long command says something, but "Set…" does not.
  const hasCommand = words !== "" && (command <= forCommand || forCommand >= 60);
  const rest = hasCommand && lines === 1 ? room - command : room;
  // In narrow cells no entry has its index, so that 6 and 6^5 never stand side by side.
  const isShort = rest < id || cell < namedCell;
  const fit = [!hasCommand && "bare", isShort && "short", rest < id + 14 && "tight"];
  return {
    parts: [el("span", { className: "id" }, el("span", {}, `${index}^`), entry.term),
      el("span", { className: "tx" }, words)],
    fit: fit.filter(Boolean).join(" "),
  };
}

function entryBox(view: CellView, entry: Entry, layout: LogLayout, asks: boolean): HTMLElement {
  const { index, committed, applied, durable, changed } = view;
  const { parts, fit } = labelOf(index, entry, layout);
  const classes = ["e", termClass(entry.term), committed && "c", applied && "a", changed && "chg",
    entry.configures && "cfg", fit];
  const state = `, ${committed ? "committed" : "not committed"}${applied ? ", applied" : ""}` +
    (durable === null ? "" : durable ? ", on disk" : ", being written") + (changed ? ", new" : "");
  const name = `${index}^${entry.term} ${shortened(entry.text ?? "", 400)}`.trim();
  return el("div", { className: classes.filter(Boolean).join(" "), "data-index": index,
    title: `${name}${state}${asks ? ". Click to ask why." : ""}` },
  ...parts, el("span", { className: "vh" }, state), durable !== null && diskIcon(durable));
}

function below({ index, entry, deleted, marks, leaderTerm }: CellView, { cell }: LogLayout):
  HTMLElement {
  const line = el("div", { className: `mk ${termClass(leaderTerm)}` });
  for (const [left, words] of marks) {
    const mark = el("span", {}, words);
    if (left > 0) Object.assign(mark.style, { position: "absolute", left: `${left + 2}px` });
    line.append(mark);
  }
  if (entry && deleted) {
    line.append(el("s", { className: "mono" },
      cell < namedCell ? deleted.term : `${index}^${deleted.term}`),
      el("span", { className: "vh" }, " deleted"));
  }
  return line;
}

/** For legends. */
export const sampleEntry = (classes: string, words = ""): HTMLElement =>
  el("i", { className: `e t1 ${classes}` }, el("span", { className: "id" }, words));

export function legend(foreign?: Foreign): HTMLElement {
  const item = (...parts: (Node | string)[]): HTMLElement => el("span", {}, ...parts);
  const items = [item(sampleEntry(""), "not committed"), item(sampleEntry("c"), "committed"),
    item(sampleEntry("c a"), "applied"), item(diskIcon(true), "on disk"), item("● match ▲ next")];
  return el("div", { className: "leg" }, ...(!foreign ? items
    : foreign.indexes ? [item("by index")] : items.slice(0, 2)));
}
