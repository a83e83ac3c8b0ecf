// Shows when a violation became hard to avoid: for some earlier moments, how many of a hundred
// futures also violate the property. Each new moment lies where this number changes most.
import type { Run } from "../data/run";

/** For each future from `time`, with seed `first` and later, whether it violates the property. */
export type Futures =
  (time: number, property: string, first: number, count: number) => Promise<boolean[]>;

export interface Point {
  time: number;
  /** By the future's seed, from 1. */
  failed: boolean[];
}

export interface Jump {
  from: Point;
  to: Point;
}

/** The number of futures from each moment, and of moments at first and in the end. */
export const futuresEach = 100;
const moments = { first: 8, all: 20 };
/** Milliseconds for one request, so that the core soon answers others. */
const patience = 40;

export const countOf = ({ failed }: Point): number => failed.filter(Boolean).length;

export class Curve {
  /** By time. The last one is the violation itself. */
  readonly points: Point[] = [];
  /** The times of all facts up to the violation. */
  private readonly times: number[];
  private batch = 4;

  constructor(run: Run, readonly property: string, readonly until: number) {
    this.times = [...new Set(run.facts.map(({ time }) => time))].filter((time) => time <= until);
  }

  get isWhole(): boolean {
    return this.points.every(isFull) && this.nextTime() === null;
  }

  get share(): number {
    const done = this.points.reduce((sum, { failed }) => sum + failed.length, 0);
    return done / (futuresEach * Math.min(moments.all, this.times.length));
  }

  /** Asks for some more futures. */
  async goOn(futures: Futures): Promise<void> {
    let point = this.points.find((each) => !isFull(each));
    if (!point) {
      const time = this.nextTime();
      if (time === null) return;
      point = { time, failed: [] };
      this.points.push(point);
      this.points.sort((a, b) => a.time - b.time);
    }
    const start = performance.now();
    const count = Math.min(this.batch, futuresEach - point.failed.length);
    point.failed.push(...await futures(point.time, this.property, point.failed.length + 1, count));
    const took = Math.max(1, performance.now() - start);
    this.batch = Math.max(1, Math.min(futuresEach, Math.round(count * patience / took)));
  }

  /** Rises by at least `least` futures, the largest first. */
  jumps(least: number): Jump[] {
    const full = this.points.filter(isFull);
    return full.slice(1).map((to, i) => ({ from: full[i]!, to }))
      .filter(({ from, to }) => countOf(to) - countOf(from) >= least)
      .sort((a, b) => countOf(b.to) - countOf(b.from) - countOf(a.to) + countOf(a.from));
  }

  // First evenly spaced times, then the middle of the largest change.
  private nextTime(): number | null {
    const { times, points } = this;
    const last = times.length - 1;
    if (points.length < Math.min(moments.first, times.length)) {
      const every = last / Math.max(1, Math.min(moments.first, times.length) - 1);
      return times[last - Math.round(points.length * every)]!;
    }
    if (points.length >= moments.all) return null;
    const places = points.map(({ time }) => times.indexOf(time));
    let best = { size: -1, place: -1 };
    for (let i = 1; i < points.length; ++i) {
      const gap = places[i]! - places[i - 1]!;
      const change = Math.abs(countOf(points[i]!) - countOf(points[i - 1]!));
      // Among equal changes, the longest stretch comes first.
      const size = gap < 2 ? -1 : change + gap / times.length;
      if (size > best.size) best = { size, place: places[i - 1]! + (gap >> 1) };
    }
    return best.size < 0 ? null : times[best.place]!;
  }
}

const isFull = ({ failed }: Point): boolean => failed.length >= futuresEach;
