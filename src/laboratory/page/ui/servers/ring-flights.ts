// The messages on the ring. Each stands where it is at this time, on its own side of the link. A
// lost one stops at a cross and falls.
import type { Moment, When } from "../data/moment";
import { attribute, svg, text } from "../drawing/dom";
import { breaks, type Flight, type Flights, isCutOff, shareOf } from "../drawing/flights";
import { cross, messageShape, reachOf, termClass, wordOf } from "../drawing/shapes";
import { textWidth } from "../drawing/text-width";
import { lane, type Layout, onWay, shortestGap } from "./ring-layout";
import { roomOutside, touchesWords } from "./ring-room";

const still = matchMedia("(prefers-reduced-motion: reduce)");

/** Where the ring draws a message. With reduced motion, it stands in the middle of its way. */
export const shownShare = (flight: Flight, now: When): number =>
  (still.matches && now.time < flight.endAt ? breaks : shareOf(flight, now));

const n = (value: number): string => value.toFixed(1);

interface Shown {
  readonly element: SVGGElement;
  /** `tail` leads back to the sender, `nose` points ahead. */
  readonly tail: SVGPathElement;
  readonly body: SVGGElement;
  readonly nose: SVGGElement;
  /** The cross where it is lost. */
  readonly end: SVGGElement;
}

export class RingFlights {
  readonly element = svg("g");
  readonly words = svg("g");
  private readonly shown = new Map<number, Shown>();
  /** By link. */
  private readonly said = new Map<string, SVGTextElement>();

  /** Of the shapes: they are smaller between servers that stand close. */
  private readonly size: number;

  constructor(private readonly flights: Flights, private readonly layout: Layout) {
    this.size = shortestGap(layout) < 56 ? 0.75 : 1;
  }

  /** Draws messages of `focus` as shapes, others as dots. With up to 5 servers, all are shapes. */
  show(moment: Moment, underWay: Flight[], focus: number | null): void {
    const { time, place, first } = moment;
    const falls = this.flights.usual * 1.5;
    const ended = this.flights.ended(first, place, time - falls)
      .filter((flight) => (flight.lost ? time - flight.endAt < falls : time <= flight.endAt));
    const all = this.layout.kind === "grid" ? [] : [...ended, ...underWay].slice(-400);
    const gone = new Set(this.shown.keys());
    let next = this.element.firstElementChild;
    const words = new Map<string, [number, number, Flight]>();
    for (const flight of all) {
      const { from, to } = flight;
      const whole = this.layout.spots.length <= 5 || focus === from || focus === to;
      const id = whole ? flight.sent : -1 - flight.sent;
      let shape = this.shown.get(id);
      if (!shape) {
        shape = whole ? fullShape(flight, this.size) : dotShape(flight);
        this.shown.set(id, shape);
      }
      // Later messages lie on top, even after a step back.
      if (shape.element === next) next = next.nextElementSibling;
      else this.element.insertBefore(shape.element, next);
      gone.delete(id);
      const hasArrived = !flight.lost && flight.end <= place;
      attribute(shape.element, "opacity", hasArrived ? 0.5 : null);
      this.put(shape, flight, moment);
      words.set(from < to ? `${from} ${to}` : `${to} ${from}`, [from, to, flight]);
    }
    for (const id of gone) {
      this.shown.get(id)!.element.remove();
      this.shown.delete(id);
    }
    this.showWords(words);
  }

  private put(shape: Shown, flight: Flight, now: When): void {
    const { from, to } = flight;
    const share = shownShare(flight, now);
    const fallen = this.fallOf(flight, now);
    const side = isCutOff(flight) ? lane * (1 - share / breaks) : lane;
    const at = onWay(this.layout, from, to, share, side);
    const start = onWay(this.layout, from, to, 0, lane);
    if (!at || !start) return;
    const place = `translate(${n(at.x)} ${n(at.y)})`;
    attribute(shape.tail, "d", `M${n(start.x)} ${n(start.y)}L${n(at.x)} ${n(at.y)}`);
    attribute(shape.end, "display", fallen === null ? "none" : null);
    attribute(shape.nose, "display", fallen === null ? null : "none");
    if (fallen === null) {
      const turn = (Math.atan2(at.uy, at.ux) * 180) / Math.PI;
      attribute(shape.body, "transform", place);
      attribute(shape.body, "opacity", null);
      attribute(shape.nose, "transform", `${place} rotate(${n(turn)})`);
    } else {
      // Towards the middle, and upwards if a label stands below.
      const right = at.x < this.layout.width / 2 ? 1 : -1;
      const down = touchesWords(this.layout, at.x + right * 20, at.y + 40) ? -1 : 1;
      const [x, y] = [at.x + right * (14 + fallen * 6), at.y + down * (20 + fallen * 20)];
      const turn = right * (16 + fallen * 20);
      attribute(shape.body, "transform", `translate(${n(x)} ${n(y)}) rotate(${n(turn)})`);
      attribute(shape.body, "opacity", n(1 - fallen * 0.6));
      attribute(shape.end, "transform", place);
    }
  }

  // null while it is in flight, then from 0 to 1.
  private fallOf({ lost, end, endAt }: Flight, { place, time }: When): number | null {
    return lost && place >= end ? Math.min(1, (time - endAt) / (this.flights.usual * 1.5)) : null;
  }

  // Names messages outside the ring, beside the middle of their link. The names do not move.
  private showWords(flights: Map<string, [number, number, Flight]>): void {
    const { spots, width } = this.layout;
    const count = spots.length;
    for (const key of this.said.keys()) if (!flights.has(key)) this.say(key, null);
    if (count < 2 || count > (this.layout.height < 320 ? 3 : 4)) return;
    for (const [key, [from, to, flight]] of flights) {
      const words = wordOf(flight.message);
      const at = onWay(this.layout, from, to, 0.5);
      const apart = Math.abs(from - to);
      if (!at || flight.lost || (apart !== 1 && apart !== count - 1)) {
        this.say(key, null);
        continue;
      }
      const isLevel = Math.abs(at.uy) < 0.2;
      const outwards: [number, number] = isLevel ? [0, 1] : [at.x < width / 2 ? -1 : 1, 0];
      const room = roomOutside(this.layout, at.x, at.y, outwards, textWidth(words));
      if (room) this.say(key, words, room.x, room.y + 11);
      else this.say(key, null);
    }
  }

  private say(key: string, words: string | null, x = 0, y = 0): void {
    let label = this.said.get(key);
    if (words === null) {
      label?.remove();
      this.said.delete(key);
      return;
    }
    if (!label) {
      label = svg("text", { class: "rl hal" });
      this.said.set(key, label);
      this.words.append(label);
    }
    text(label, words);
    attribute(label, "x", n(x));
    attribute(label, "y", n(y));
  }
}

function fullShape(flight: Flight, size: number): Shown {
  const { message } = flight;
  const shape = messageShape(message, size);
  const tail = svg("path", { class: "tail" });
  const body = svg("g", null, shape);
  if (flight.copy) {
    const twin = messageShape(message, size);
    attribute(twin, "transform", "translate(5 5)");
    attribute(twin, "opacity", "0.45");
    body.prepend(twin);
  }
  // A small shape has no text that would widen it.
  const ahead = (size < 1 ? Math.min(15, reachOf(message)) * size : reachOf(message)) + 9;
  const nose = svg("g", null, svg("path", { d: `M${ahead} 0l-7 -4.5v9z`, fill: "var(--l)" }));
  return shown(flight, tail, body, nose);
}

function dotShape(flight: Flight): Shown {
  const look = { r: 4, fill: "var(--f)", stroke: "var(--l)", "stroke-width": 1.5 };
  return shown(flight, svg("path"), svg("g", null, svg("circle", look)), svg("g"));
}

function shown(flight: Flight, tail: SVGPathElement, body: SVGGElement, nose: SVGGElement): Shown {
  const end = svg("g", null, flight.lost ? cross(1.2, "var(--alarm-line)", 2.75) : null);
  const element = svg("g", { class: termClass(flight.message.term) }, tail, body, nose, end);
  return { element, tail, body, nose, end };
}
