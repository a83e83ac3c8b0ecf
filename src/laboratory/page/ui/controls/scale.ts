// The time axis of the strip. Each idle stretch folds into a narrow band.
import type { Run } from "../data/run";

export interface Stretch {
  from: number;
  to: number;
  /** From 0 to 1 along the strip. */
  left: number;
  right: number;
  idle: boolean;
}

/** The largest share of the strip for one fold, and for all of them. */
const share = { one: 0.1, all: 0.4 };

export class Scale {
  readonly stretches: Stretch[] = [];

  /** `stops`: the places of all facts that have a sentence, rising. */
  constructor(run: Run, stops: number[]) {
    const folds = idle(run, stops);
    const width = Math.min(share.one, share.all / folds.length);
    const folded = folds.reduce((sum, [from, to]) => sum + to - from, 0);
    const even = (1 - width * folds.length) / Math.max(1, run.end - folded);
    let from = 0;
    let left = 0;
    const add = (to: number, right: number, isIdle: boolean): void => {
      if (to > from) this.stretches.push({ from, to, left, right, idle: isIdle });
      [from, left] = [to, right];
    };
    for (const fold of folds) {
      add(fold[0], left + (fold[0] - from) * even, false);
      add(fold[1], left + width, true);
    }
    if (from < run.end || folds.length === 0) add(Math.max(run.end, 1), 1, false);
  }

  at(time: number): number {
    const s = this.stretches.find((each) => time <= each.to) ?? this.stretches.at(-1)!;
    return s.left + ((time - s.from) / (s.to - s.from)) * (s.right - s.left);
  }

  timeAt(place: number): number {
    const s = this.stretches.find((each) => place <= each.right) ?? this.stretches.at(-1)!;
    return s.from + ((place - s.left) / (s.right - s.left || 1)) * (s.to - s.from);
  }
}

// Stretches without a sentence that last more than two election timeouts and a fiftieth of the run.
function idle(run: Run, stops: number[]): [number, number][] {
  const timeout = Math.min(...run.electionTimeouts.map(([, most]) => most));
  const long = Math.max(2 * timeout, run.end / 50);
  const gaps: [number, number][] = [];
  let before = 0;
  for (let i = 0; i <= stops.length; ++i) {
    const time = i < stops.length ? run.facts[stops[i]!]!.time : run.end;
    if (time - before > long) gaps.push([before, time]);
    before = time;
  }
  const rest = run.end - gaps.reduce((sum, [from, to]) => sum + to - from, 0);
  const margin = Math.min(long / 4, rest * 0.02);
  return gaps.map(([from, to]) => [from + margin, to === run.end ? to : to - margin]);
}
