// The time axis of the diagram. Stretches with nothing to see fold into a narrow band. Lengths are
// microseconds of unfolded time.
import { countWhile } from "../data/telling";

export interface Fold {
  /** Times. */
  from: number;
  to: number;
  /** Lengths from the start. */
  left: number;
  right: number;
}

export class FoldedTime {
  readonly folds: Fold[] = [];
  length = 1;
  /** The latest time with something to see. */
  private latest = 0;
  /** Whether the last fold reaches the end of the run. */
  private isIdle = false;

  /** `usual`: what a message takes; Infinity: nothing folds. */
  constructor(private readonly usual: number) {}

  /** The run has grown to `end`. `busy`: the new times with something to see, in any order. */
  grow(busy: number[], end: number): void {
    if (this.isIdle) this.folds.pop();
    for (const time of busy.filter((each) => each < end).sort((a, b) => a - b)) {
      this.fold(time - this.usual);
      this.latest = Math.max(this.latest, time);
    }
    this.isIdle = this.fold(end);
    this.length = Math.max(1, end - this.saved);
  }

  /** The fold that hides this time, if any. */
  hiding(time: number): Fold | undefined {
    const fold = this.before(time);
    return fold && time < fold.to ? fold : undefined;
  }

  at(time: number): number {
    const fold = this.before(time);
    if (!fold) return time;
    if (time >= fold.to) return fold.right + time - fold.to;
    return fold.left + ((time - fold.from) / (fold.to - fold.from)) * (fold.right - fold.left);
  }

  timeAt(length: number): number {
    const { folds } = this;
    const fold = folds[countWhile(folds.length, (i) => folds[i]!.left <= length) - 1];
    if (!fold) return length;
    if (length >= fold.right) return fold.to + length - fold.right;
    return fold.from + ((length - fold.left) / (fold.right - fold.left)) * (fold.to - fold.from);
  }

  // The latest fold that begins up to `time`.
  private before(time: number): Fold | undefined {
    const { folds } = this;
    return folds[countWhile(folds.length, (i) => folds[i]!.from <= time) - 1];
  }

  // The unfolded time that all folds together take away.
  private get saved(): number {
    const last = this.folds.at(-1);
    return last ? last.to - last.right : 0;
  }

  // Folds the time since the latest moment with something to see, if it is long.
  private fold(to: number): boolean {
    const from = this.latest + this.usual;
    if (!(to - from > 5 * this.usual)) return false;
    const left = from - this.saved;
    this.folds.push({ from, to, left, right: left + 0.4 * this.usual });
    return true;
  }
}
