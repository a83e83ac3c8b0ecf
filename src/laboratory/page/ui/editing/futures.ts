// The person's latest change to the run, with undo and redo, and a menu that leads back to the
// other branches.
import { attribute, el, svg, text } from "../drawing/dom";
import { termClass } from "../drawing/shapes";
import { type Item, Popup } from "./popup";
import { lineage, type Version } from "./version";

export interface Futures {
  readonly element: HTMLElement;
  show(version: Version, all: Version[]): void;
}

export interface Acts {
  undo(): void;
  redo(): void;
  /** Shows a version at this time of its run. */
  goTo(version: Version, time: number): void;
}

const size = { width: 96, height: 14 };

const clock = (time: number): string => `${(time / 1000).toFixed(1)} ms`;

/** "B crashes, 247.4 ms" */
const nameOf = ({ says, time }: Version): string =>
  says === "" ? "the original scenario" : time > 0 ? `${says}, ${clock(time)}` : says;

export function futures(acts: Acts): Futures {
  const undo = el("button", { type: "button", className: "btn sm", title: "Undo (Ctrl Z)",
    on: { click: () => acts.undo() } }, "Undo");
  const redo = el("button", { type: "button", className: "btn sm", title: "Redo (Ctrl Shift Z)",
    on: { click: () => acts.redo() } }, "Redo");
  const done = el("span", { className: "done" });
  const others = el("button",
    { type: "button", className: "btn sm others", "aria-haspopup": "menu" });
  const menu = new Popup(() => others.focus({ preventScroll: true }));
  const element = el("section",
    { className: "futures", "aria-label": "Your changes", hidden: true },
    undo, redo, done, others, menu.element);
  return {
    element,
    show(now, all) {
      element.hidden = all.length < 2;
      // A disabled button would lose the focus.
      attribute(undo, "aria-disabled", String(!now.before));
      attribute(redo, "aria-disabled", String(!now.next));
      text(done, now.before ? nameOf(now) : "Original scenario");
      const left = leftBehind(now, all).reverse();
      others.onclick = () => menu.open("Back to another branch",
        left.map((other) => itemOf(other, parting(now, other), acts)),
        others.getBoundingClientRect(), innerWidth);
      others.hidden = left.length === 0;
      text(others, left.length === 1 ? "1 branch" : `${left.length} branches`);
    },
  };
}

// The latest version of each future that neither undo nor redo reaches.
function leftBehind(now: Version, all: Version[]): Version[] {
  const known = new Set(lineage(now));
  for (let next = now.next; next && !known.has(next); next = next.next) known.add(next);
  const inner = new Set(all.map(({ before }) => before));
  return all.filter((each) => !inner.has(each) && !known.has(each));
}

/** The time at which the runs of two versions diverge. */
function parting(now: Version, other: Version): number {
  const mine = new Set(lineage(now));
  const theirs = lineage(other).find((each) => !mine.has(each));
  return theirs?.time ?? other.time;
}

function itemOf(version: Version, from: number, acts: Acts): Item {
  const { leaders, end } = version.course ?? { leaders: [], end: 1 };
  const x = (time: number): number => (time / end) * size.width;
  const picture = svg("svg", { ...size, "aria-hidden": "true" },
    svg("path", { d: `M0 12.5H${size.width}`, stroke: "var(--line2)" }),
    ...leaders.map(({ from: start, to, term, row }) => svg("rect", { class: termClass(term),
      x: x(start), y: 2 + row * 5, width: Math.max(2, x(to) - x(start)), height: 4,
      fill: "var(--f)" })),
    svg("path", { d: `M${x(from)} 0V14`, stroke: "var(--ink)", "stroke-width": 1.5 }));
  return { name: nameOf(version), picture, act: () => acts.goTo(version, from) };
}
