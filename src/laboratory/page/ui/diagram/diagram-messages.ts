// The messages of a space-time diagram. Each is an arrow in the colour of its term. If there is
// room, it carries the shape of its kind.
import type { Flight } from "../drawing/flights";
import { kindOf, messageShape, reachOf, termClass, termColours } from "../drawing/shapes";
import { halfBand, Paths, timeOf, xOf, yOf, type Boxes, type Sight } from "./sight";

/** A shape on an arrow. It moves with its message and stops at (x, y). */
export interface Traveller {
  flight: Flight;
  element: SVGGElement;
  /** Where its message is sent. */
  from: [x: number, y: number];
  x: number;
  y: number;
  width: number;
  height: number;
}

/** With more arrows than this, none carries a shape. */
const most = 160;

export function isShown(
  { heartbeats, only }: Pick<Sight, "heartbeats" | "only">, { quiet, from, to }: Flight,
): boolean {
  return (heartbeats || !quiet) && (only === null || from === only || to === only);
}

interface Arrow {
  flight: Flight;
  x0: number;
  y0: number;
  x1: number;
  y1: number;
}

export function drawMessages(
  sight: Sight, from: number, to: number, boxes: Boxes,
): { lines: SVGElement[]; travellers: Traveller[] } {
  const arrows: Arrow[] = [];
  const drawn = new Set<number>();
  const paths = new Paths();
  const isCrowd = sight.scale * sight.flights.usual < 4;
  for (const flight of sight.flights.between(from, to)) {
    if (!isShown(sight, flight) || (isCrowd && flight.isAnswer)) continue;
    const arrow = arrowOf(sight, flight);
    const size = drawn.size;
    if (drawn.add(lookOf(sight, arrow, isCrowd)).size === size) continue;
    arrows.push(arrow);
    drawArrow(paths, arrow);
  }
  const few = arrows.length <= most && sight.lane >= 30;
  const travellers = few ? arrows.flatMap((arrow) => shapeOn(sight, arrow, boxes)) : [];
  return { lines: paths.elements(), travellers };
}

// Arrows that cover each other have the same number. In a crowd, so do close ones.
function lookOf({ run, left }: Sight, { flight, x0, x1 }: Arrow, isCrowd: boolean): number {
  const { from, to, message, lost, isAnswer } = flight;
  const count = run.servers.length;
  const links = count * count * 2;
  const link = (from * count + to) * 2 + Number(lost);
  if (isCrowd) return Math.round((x0 - left) / 6) * links + link;
  const length = Math.max(0, Math.min(4095, Math.round(x1 - x0)));
  const kind = (message.term % termColours) * 2 + Number(isAnswer);
  return ((Math.round(x0 - left) * 4096 + length) * links + link) * 2 * termColours + kind;
}

function arrowOf(sight: Sight, flight: Flight): Arrow {
  const { from, to, sentAt, endAt, lost } = flight;
  const down = Math.sign(to - from);
  const half = halfBand(sight) + 3;
  const x0 = xOf(sight, sentAt);
  const y0 = yOf(sight, from) + down * half;
  const y1 = yOf(sight, to) - down * half;
  const { usual } = sight.flights;
  // Lost at once: it ends at the cut, or in the next gap.
  if (lost && endAt - sentAt < usual / 4) {
    const end = yOf(sight, from) + down * (gapsTo(sight, flight) + 0.5) * sight.lane;
    const share = (end - y0) / (y1 - y0);
    return { flight, x0, y0, x1: x0 + share * usual * sight.scale, y1: end };
  }
  const until = endAt < Infinity ? endAt : Math.min(sight.run.end, sentAt + usual);
  return { flight, x0, y0, x1: xOf(sight, until), y1 };
}

// The number of lanes that a message passes before it meets the cut.
function gapsTo({ lanes }: Sight, { from, to, sentAt }: Flight): number {
  const borders = lanes.cutAt(sentAt)?.borders ?? [];
  if (to > from) return (borders.find((after) => after >= from && after < to) ?? from) - from;
  return from - 1 - (borders.filter((after) => after < from && after >= to).at(-1) ?? from - 1);
}

const round = (x: number): number => Math.round(x * 10) / 10;

function drawArrow(paths: Paths, { flight, x0, y0, x1, y1 }: Arrow): void {
  const { message, lost, end, isAnswer } = flight;
  const term = termClass(message.term);
  const width = flight.quiet ? 1 : isAnswer ? 1.5 : 2.25;
  paths.add(`${term} ${width} ${isAnswer}`, { class: term, fill: "none", stroke: "var(--l)",
    "stroke-width": width, "stroke-dasharray": isAnswer ? "5 3" : "none" },
    `M${round(x0)} ${round(y0)}L${round(x1)} ${round(y1)}`);
  if (lost) {
    paths.add("lost", { fill: "none", stroke: "var(--alarm-line)", "stroke-width": 2.25,
      "stroke-linecap": "round" },
      `M${round(x1 - 3.5)} ${round(y1 - 3.5)}l7 7m0 -7l-7 7`);
  } else if (end < Infinity && x1 - x0 > 4) {
    const length = Math.hypot(x1 - x0, y1 - y0) || 1;
    const [ux, uy] = [(x1 - x0) / length, (y1 - y0) / length];
    const [bx, by] = [x1 - 7 * ux, y1 - 7 * uy];
    paths.add(`${term} head`, { class: term, fill: "var(--l)" },
      `M${round(x1)} ${round(y1)}L${round(bx - 3.5 * uy)} ${round(by + 3.5 * ux)}` +
      `L${round(bx + 3.5 * uy)} ${round(by - 3.5 * ux)}z`);
  }
}

// The shape stands in the gap beside the receiver, because a server often sends several messages at
// once. An answer's shape stands beside its sender, because answers often arrive together. If that
// gap is taken, the shape uses the next free one.
function shapeOn(sight: Sight, arrow: Arrow, boxes: Boxes): Traveller[] {
  const { flight, x0, y0, x1, y1 } = arrow;
  if (flight.lost) return [];
  const { message, from, to } = flight;
  const isLabelled = message.entries?.length && sight.lane >= 46;
  const size = sight.lane >= 72 || isLabelled ? 1
    : Math.max(0.5, Math.min(0.72, (sight.lane - 12) / 42));
  const half = [reachOf(message) * size + 1, 13 * size];
  const gaps = Math.abs(to - from);
  const order = Array.from({ length: gaps }, (_, gap) => (gap + 0.5) / gaps);
  if (!flight.isAnswer) order.reverse();
  for (const share of order) {
    const x = x0 + share * (x1 - x0);
    const y = y0 + share * (y1 - y0);
    if (!boxes.take(x - half[0]!, y - half[1]!, 2 * half[0]!, 2 * half[1]!)) continue;
    const element = messageShape(message, size);
    return [{ flight, element, from: [x0, y0], x, y, width: 2 * half[0]!, height: 2 * half[1]! }];
  }
  return [];
}

/** The place where the message at a point was sent or, near the end of its arrow, arrived. */
export function messageAt(sight: Sight, x: number, y: number): number | null {
  const time = timeOf(sight, x);
  const around = 2 * sight.flights.usual;
  let nearest: number | null = null;
  let least = 7;
  for (const flight of sight.flights.between(time - around, time + around)) {
    if (!isShown(sight, flight)) continue;
    const { x0, y0, x1, y1 } = arrowOf(sight, flight);
    const length = Math.hypot(x1 - x0, y1 - y0) || 1;
    const along = ((x - x0) * (x1 - x0) + (y - y0) * (y1 - y0)) / length ** 2;
    const away = Math.abs((x - x0) * (y1 - y0) - (y - y0) * (x1 - x0)) / length;
    if (along < 0 || along > 1 || away >= least) continue;
    least = away;
    nearest = along < 0.6 || flight.end === Infinity ? flight.sent : flight.end;
  }
  return nearest;
}

/** For a summary: "3 RequestVote, 2 vote, 1 lost". */
export function countMessages(sight: Sight, from: number, to: number): string {
  const counts = new Map<string, number>();
  const count = (what: string): void => void counts.set(what, (counts.get(what) ?? 0) + 1);
  for (const flight of sight.flights.between(from, to)) {
    if (!isShown(sight, flight)) continue;
    count(flight.lost ? "lost" : kindOf(flight.message));
  }
  return [...counts].map(([what, many]) => `${many} ${what}`).join(", ");
}
