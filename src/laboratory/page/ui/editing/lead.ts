// How far the core plays a run ahead of the person. A long run rests there, so that it takes little
// memory and time.

/** The core is so many facts ahead of the one that the page shows: at least, and at most. */
const ahead = { least: 50_000, most: 100_000 };

export class Lead {
  /** The run may grow to so many facts. */
  private most = ahead.most;
  private wake: () => void = () => undefined;

  /** Call this when the page shows the fact at `place`. `known`: the number of facts so far. */
  follow(place: number, known: number): void {
    if (place + ahead.least > known) this.growTo(place + ahead.most);
  }

  growTo(facts: number): void {
    this.most = Math.max(this.most, facts);
    this.wake();
  }

  isReached(known: number): boolean {
    return known >= this.most;
  }

  /** Waits until the run may grow again. */
  rest(): Promise<void> {
    return new Promise((wake) => { this.wake = wake; });
  }
}
