// A stretch of a run as a space-time diagram: time runs to the right, and each server has a lane.
// The drawing does not depend on the present moment, so playing only moves it.
import { svg } from "../drawing/dom";
import { textWidth } from "../drawing/text-width";
import { drawBands, drawCuts } from "./diagram-lanes";
import { drawMessages, messageAt, type Traveller } from "./diagram-messages";
import { drawNotes, type Notes, type Remark } from "./diagram-notes";
import { Boxes, timeOf, xOf, yOf, type Label, type Sight } from "./sight";

export interface Diagram {
  sight: Sight;
  /** The layer below the present line. */
  ground: SVGGElement;
  /** The layer above it: remarks, travellers, labels. */
  above: SVGGElement;
  axis: SVGGElement;
  remarks: Remark[];
  travellers: Traveller[];
  labels: Label[];
  /** The numbers on the axis. */
  times: Time[];
}

interface Time {
  element: SVGElement;
  x: number;
  width: number;
}

/** The fact drawn at a point, or null. */
export function placeAt(diagram: Diagram, x: number, y: number): number | null {
  const { sight, remarks, travellers } = diagram;
  const on = travellers.find((each) => Math.hypot(each.x - x, each.y - y) < 14);
  const remark = remarks.find(({ shownAt, width, y: base }) =>
    shownAt !== null && x >= shownAt && x <= shownAt + width && y <= base + 4 && y >= base - 12);
  return remark?.place ?? on?.flight.sent ?? messageAt(sight, x, y);
}

export function drawDiagram(sight: Sight, notes: Notes): Diagram {
  const [from, to] = [timeOf(sight, sight.left), timeOf(sight, sight.right)];
  const labels: Label[] = [];
  const boxes = new Boxes();
  const cuts = drawCuts(sight, labels, boxes);
  const bands = drawBands(sight, labels);
  for (const { from: x, y, width } of labels) boxes.cover(x - width / 2, y - 10, width, 20);
  const { lines, travellers } = drawMessages(sight, from, to, boxes);
  const remarks = drawNotes(sight, notes, from, to, boxes);
  const ground = svg("g", null, ...cuts, ...drawFolds(sight), ...lines, ...bands);
  const above = svg("g", null,
    ...[...remarks, ...travellers, ...labels].map(({ element }) => element));
  const times = drawAxis(sight, from, to);
  const axis = svg("g", null, ...times.map(({ element }) => element));
  return { sight, ground, above, axis, remarks, travellers, labels, times };
}

const bottomOf = (sight: Sight): number => yOf(sight, sight.run.servers.length - 0.5);

function drawFolds(sight: Sight): SVGElement[] {
  const lines: string[] = [];
  const bottom = bottomOf(sight);
  for (const fold of sight.time.folds) {
    const [left, right] = [fold.left * sight.scale, fold.right * sight.scale];
    if (right < sight.left || left > sight.right || right - left < 4) continue;
    const x = Math.round(left);
    const width = Math.round(right) - x;
    for (let y = sight.top; y < bottom; y += 8) {
      const rise = Math.min(width, bottom - y);
      lines.push(`M${x} ${y + rise}l${rise} ${-rise}`);
    }
  }
  return [svg("path", { d: lines.join(""), stroke: "var(--line)", "stroke-width": 1.5 })];
}

/** Pixels for a time on the axis. */
const room = 64;

function drawAxis(sight: Sight, from: number, to: number): Time[] {
  const wanted = room / sight.scale;
  const power = 10 ** Math.floor(Math.log10(wanted));
  const step = power * [1, 2, 5, 10].find((each) => each * power >= wanted)!;
  const all: Time[] = [];
  const end = Math.min(to, sight.run.end);
  let last = -Infinity;
  const add = (x: number, content: string): void => {
    if (x - last < room * 0.75) return;
    last = x;
    const element = svg("g", null, svg("path", { d: `M${x} 0v4`, stroke: "var(--line2)" }),
      svg("text", { x, y: 16, "text-anchor": "middle", class: "faint" }, content));
    all.push({ element, x, width: textWidth(content) + 2 });
  };
  for (let time = Math.max(0, Math.ceil(from / step) * step); time <= end;) {
    const fold = sight.time.hiding(time);
    if (!fold) add(Math.round(xOf(sight, time)), `${Math.round(time) / 1000}`);
    time = fold ? Math.ceil(fold.to / step) * step : time + step;
  }
  return all;
}
