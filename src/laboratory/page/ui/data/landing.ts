// What a session takes from the page, and what it tells it.
import type { Spot } from "./link";
import type { Run } from "./run";

/** A person's action, as a line of the scenario. */
export interface Action {
  /** "B crashes" */
  says: string;
  /** "crash: B" */
  line: string;
}

/** The place at which to show a run. Without any of these, the reader stays at the present one. */
export interface Landing {
  /** For another scenario, which opens there. */
  spot?: Spot;
  time?: number;
  /** The latest fact, if that fits `time`. */
  place?: number;
  /** A change begins with that fact, and the page shows its effect. */
  isChange?: boolean;
  /** The person has just acted. */
  isClick?: boolean;
}

export interface Listener {
  show(run: Run, where: Landing): void;
  /** The run has grown. `rests`: it does not grow again soon. */
  grow(run: Run, rests: boolean): void;
  /** The text or its mistakes have changed. */
  changed(): void;
  say(words: string): void;
}
