// The marks above the strip, each known by its shape, drawn around their middle.
import type { Mark } from "../data/run";

/** A path; the width of its line, or "fill"; the token of its colour; its dashes. */
type Stroke = [d: string, paint: number | "fill", colour: string, dash?: number[]];

const cross = (r: number): string => `M${-r} ${-r}L${r} ${r}M${r} ${-r}L${-r} ${r}`;
const circle = (r: number, x = 0): string =>
  `M${x + r} 0A${r} ${r} 0 1 1 ${x} ${-r}A${r} ${r} 0 0 1 ${x + r} 0Z`;

const shapes: Record<Mark, Stroke[]> = {
  election: [["M0 -5.5L5.5 0L0 5.5L-5.5 0Z", 1.5, "ink2"]],
  leader: [[circle(5), 1.75, "ink"], [circle(2), "fill", "ink"]],
  commit: [["M-4.3 .5l2.9 2.9l5.2 -6.2", 1.75, "ink"]],
  cut: [["M0 -6V6", 2, "alarm-line", [3, 2]], [cross(2.6), 1.75, "alarm-line"]],
  heal: [["M-5.5 0H5.5", 1.75, "ink2"], [circle(1.8, -5.5), "fill", "ink2"],
    [circle(1.8, 5.5), "fill", "ink2"]],
  crash: [[cross(3.5), 2, "ink"]],
  restart: [["M0 5V-4.5M-3.8 -1L0 -4.8L3.8 -1", 1.75, "ink2"]],
  violation: [["M-2.5 -6h5l3.5 3.5v5l-3.5 3.5h-5l-3.5 -3.5v-5z", "fill", "alarm-line"],
    [cross(2.1), 1.75, "panel"]],
};

const paths = new Map<string, Path2D>();

function pathOf(d: string): Path2D {
  let path = paths.get(d);
  if (!path) paths.set(d, (path = new Path2D(d)));
  return path;
}

export function drawMark(
  context: CanvasRenderingContext2D, mark: Mark, colour: (token: string) => string,
): void {
  context.lineCap = context.lineJoin = "round";
  for (const [d, paint, token, dash] of shapes[mark] ?? []) {
    if (paint === "fill") {
      context.fillStyle = colour(token);
      context.fill(pathOf(d));
    } else {
      context.strokeStyle = colour(token);
      context.lineWidth = paint;
      context.setLineDash(dash ?? []);
      context.stroke(pathOf(d));
    }
  }
  context.setLineDash([]);
}

export interface PlacedMark {
  x: number;
  place: number;
  mark: Mark;
}

/** The most important marks first. If there is no room for all, the last ones are left out. */
const weight: Mark[] = [
  "violation", "cut", "leader", "crash", "commit", "heal", "restart", "election",
];

/** The marks that fit beside each other, from left to right. */
export function fitting(marks: PlacedMark[], room: number): PlacedMark[] {
  const taken = new Set<number>();
  const kept: PlacedMark[] = [];
  for (const mark of weight) {
    for (const each of marks) {
      if (each.mark !== mark) continue;
      const cell = Math.floor(each.x / room);
      const near = [cell - 1, cell, cell + 1].some((at) =>
        taken.has(at) && kept.some((other) => Math.abs(other.x - each.x) < room));
      if (near) continue;
      taken.add(cell);
      kept.push(each);
    }
  }
  return kept.sort((a, b) => a.x - b.x);
}
