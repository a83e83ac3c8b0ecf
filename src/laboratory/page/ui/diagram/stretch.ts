// The stretch of a run that the space-time diagram shows. It follows the present, and the reader
// can move, zoom and filter it. Exported files show the same.
import type { Moment } from "../data/moment";
import type { Message, Run } from "../data/run";
import { countWhile } from "../data/telling";
import { type Flights, flightsOf } from "../drawing/flights";
import { lanesOf, type Lanes } from "../drawing/lanes";
import { kindOf, type MessageKind } from "../drawing/shapes";
import { isShown } from "./diagram-messages";
import { Notes } from "./diagram-notes";
import { FoldedTime } from "./folded-time";
import { timeOf, type Sight } from "./sight";

const known = new WeakMap<Run, Stretch>();

/** Computed once for each run, and continued when the run has grown. */
export function stretchOf(run: Run): Stretch {
  let stretch = known.get(run);
  if (!stretch) known.set(run, (stretch = new Stretch(run)));
  stretch.grow();
  return stretch;
}

export class Stretch {
  heartbeats = false;
  folded = true;
  /** Only the messages of the selected server. */
  one = false;
  /** The left edge of the window, in pixels from the start of the run. */
  left = 0;
  width = 0;
  /** The present, in pixels from the left edge. */
  x = 0;
  readonly notes: Notes;
  /** One message of each kind. */
  readonly kinds = new Map<MessageKind, Message>();
  private readonly lanes: Lanes;
  private readonly flights: Flights;
  /** The end and the number of facts when the run last grew. */
  private end = -1;
  private count = 0;
  /** The time at which the window last followed the present. */
  private followed = -1;
  private isHeld = false;
  private time: FoldedTime;
  private scale: number;

  constructor(readonly run: Run) {
    this.lanes = lanesOf(run);
    this.flights = flightsOf(run);
    this.notes = new Notes(run);
    this.time = new FoldedTime(this.flights.usual);
    this.scale = (innerWidth < 720 ? 44 : 64) / this.flights.usual;
  }

  /** Adds the facts by which the run has grown. */
  grow(): void {
    const { run, end } = this;
    if (end === run.end && this.count === run.facts.length) return;
    flightsOf(run);
    lanesOf(run);
    this.notes.grow();
    for (const { message } of this.flights.between(end, run.end)) {
      const kind = kindOf(message);
      if (!this.kinds.has(kind)) this.kinds.set(kind, message);
    }
    this.fold(end);
    this.end = run.end;
    this.count = run.facts.length;
  }

  /** The window, with `before` and `after` times its width on its sides. */
  sight(selected: number | null, lane: number, top: number, before: number, after: number): Sight {
    const { run, lanes, flights, time, scale, left, width } = this;
    return { run, lanes, flights, time, scale, lane, top, heartbeats: this.heartbeats,
      left: left - width * before, right: left + width * (1 + after), window: width,
      only: this.one ? selected : null };
  }

  /** The first and last fact in the window, and the places at which its messages were sent. */
  contents(now: Moment): { first: number; last: number; sent: Set<number> } {
    if (this.width === 0) this.open(1200, now);
    const { facts } = this.run;
    const sight = this.sight(now.selected, 0, 0, 0, 0);
    const [from, to] = [timeOf(sight, sight.left), timeOf(sight, sight.right)];
    const sent = this.flights.between(from, to).filter((each) => isShown(sight, each))
      .map((each) => each.sent);
    const before = countWhile(facts.length, (place) => facts[place]!.time < from);
    const until = countWhile(facts.length, (place) => facts[place]!.time <= to);
    return { first: Math.min(before, facts.length - 1), last: Math.max(0, until - 1),
      sent: new Set(sent) };
  }

  /** Gives the window its first width, and moves it to the present. */
  open(width: number, now: Moment): void {
    this.width = width;
    this.scale = Math.max(this.scale, Math.min(this.fits(), 2.5 * this.scale));
    this.follow(now, true);
    this.settle(now);
  }

  /** Call this after `heartbeats` or `folded` has changed. The present keeps its place. */
  refold(now: Moment): void {
    this.time = new FoldedTime(this.folded ? this.flights.usual : Infinity);
    this.fold(0);
    this.zoom(1);
    this.left = this.time.at(now.time) * this.scale - this.x;
  }

  /** `at` keeps its place in the window. */
  zoom(factor: number, at = this.x >= 0 && this.x <= this.width ? this.x : this.width / 2): void {
    const closest = 1000 / this.flights.usual;
    const next = Math.max(Math.min(this.fits(), this.scale),
      Math.min(this.scale * factor, closest));
    this.left = ((this.left + at) / this.scale) * next - at;
    this.scale = next;
  }

  /** Moves the window for the reader. */
  move(pixels: number): void {
    this.left += pixels;
    this.isHeld = true;
  }

  /** Keeps the window within the run. */
  settle(now: Moment): void {
    const most = this.time.length * this.scale - this.width;
    this.left = Math.max(-8, Math.min(this.left, most + 24));
    this.x = this.time.at(now.time) * this.scale - this.left;
  }

  /**
   * Moves the window so that the present is in it. If the reader has moved the window, it stays
   * until the present leaves it or jumps to a fact.
   */
  follow(now: Moment, always = false): void {
    if (!always && now.time === this.followed) return;
    this.followed = now.time;
    const { width, x } = this;
    const next = this.time.at(now.time) * this.scale - this.left;
    const isJump = now.time === now.run.facts[now.place]!.time;
    const leaves = x >= 0 && x <= width && (next < 0 || next > width);
    if (this.isHeld && !always && !isJump && !leaves) return;
    this.isHeld = false;
    const isFar = always || next > 1.3 * width || next < -0.3 * width;
    if (next > 0.75 * width) this.left += next - (isFar ? 0.6 : 0.75) * width;
    else if (next < 0.1 * width) this.left += next - (isFar ? 0.6 : 0.1) * width;
  }

  // The scale at which the whole run fits into the window.
  private fits(): number {
    return (this.width - 32) / this.time.length;
  }

  // Adds the times with something to see since `since`.
  private fold(since: number): void {
    const { run, flights, lanes } = this;
    const filter = { heartbeats: this.heartbeats, only: null };
    const shown = flights.between(since, run.end).filter((each) => isShown(filter, each));
    const first = countWhile(run.marks.length, (i) => run.facts[run.marks[i]![0]]!.time < since);
    this.time.grow([
      ...shown.map((each) => each.sentAt),
      ...shown.map((each) => each.endAt),
      ...lanes.bands.flat().map((band) => band.from),
      ...lanes.cuts.map((cut) => cut.from),
      ...run.marks.slice(first).map(([place]) => run.facts[place]!.time),
    ].filter((time) => time >= since), run.end);
  }
}
