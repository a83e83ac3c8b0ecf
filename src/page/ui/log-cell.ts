// One index of a server's log, as a cell of the table: its entry and the state of that entry, or a
// gap. Below it stands the leader's knowledge of this server.
import { el, svg } from "./dom";
import type { Entry } from "./run";
import { shortened, termClass } from "./shapes";

export interface CellView {
  index: number;
  entry: Entry | null;
  /** The snapshot that covers this index: its last index, its term, and its cells in sight. */
  snapshot: { last: number; term: number; cells: number } | null;
  committed: boolean;
  applied: boolean;
  durable: boolean;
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

function diskIcon(full: boolean): SVGSVGElement {
  return svg("svg", { class: full ? "dk full" : "dk", viewBox: "0 0 10 10", width: 10, height: 10,
    "aria-hidden": "true" },
  svg("path", { d: disk, fill: full ? "currentColor" : "none", stroke: "currentColor",
    "stroke-width": 1.3 }));
}

export function logCell(): LogCell {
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
      element.replaceChildren(contentOf(view), below(view));
    },
  };
}

function contentOf(view: CellView): HTMLElement {
  const { index, entry, snapshot, deleted } = view;
  if (snapshot) {
    return el("div", { className: `e c a snap ${termClass(snapshot.term)}` },
      el("span", { className: "id" }, `1…${snapshot.last}`),
      el("span", { className: "tx" }, "snapshot"), diskIcon(true));
  }
  if (entry) return entryBox(view, entry);
  if (deleted) {
    return el("div", { className: `e ghost ${termClass(deleted.term)}` },
      el("s", { className: "id" }, `${index}^${deleted.term}`),
      el("s", { className: "tx" }, shortened(deleted.text ?? "", 160)),
      el("span", { className: "vh" }, ", deleted"));
  }
  return el("div", { className: view.elsewhere ? "slot" : "nil" });
}

function entryBox(view: CellView, entry: Entry): HTMLElement {
  const { index, committed, applied, durable, changed } = view;
  const classes = ["e", termClass(entry.term), committed && "c", applied && "a", changed && "chg",
    entry.configures && "cfg"];
  const words = shortened(entry.text ?? "", 400);
  const state = `, ${committed ? "committed" : "not committed"}${applied ? ", applied" : ""}` +
    `${durable ? ", on disk" : ", being written"}${changed ? ", new" : ""}`;
  return el("div", { className: classes.filter(Boolean).join(" "), "data-index": index,
    title: `${index}^${entry.term} ${words}` },
  el("span", { className: "id" }, `${index}^${entry.term}`),
  el("span", { className: "tx" }, words),
  el("span", { className: "vh" }, state), diskIcon(durable));
}

function below({ index, entry, deleted, marks, leaderTerm }: CellView): HTMLElement {
  const line = el("div", { className: `mk ${termClass(leaderTerm)}` });
  for (const [left, words] of marks) {
    const mark = el("span", {}, words);
    if (left > 0) Object.assign(mark.style, { position: "absolute", left: `${left + 2}px` });
    line.append(mark);
  }
  if (entry && deleted) {
    line.append(el("s", { className: "mono" }, `${index}^${deleted.term}`),
      el("span", { className: "vh" }, " deleted"));
  }
  return line;
}

export function legend(): HTMLElement {
  const sample = (classes: string): HTMLElement => el("i", { className: `e t1 ${classes}` });
  const item = (...parts: (Node | string)[]): HTMLElement => el("span", {}, ...parts);
  return el("div", { className: "leg" },
    item(sample(""), "not committed"), item(sample("c"), "committed"),
    item(sample("c a"), "applied"), item(diskIcon(true), "on disk"),
    item("● match ▲ next"));
}
