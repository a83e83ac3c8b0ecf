// One moment of a run, which every part of the page shows, and the requests that a part can make.
import type { Replay } from "./replay";
import type { Patch, Run, Sentence, ServerState } from "./run";

/** One time may have many facts, and time passes between two facts. So a moment needs both. */
export interface When {
  /** The latest fact that has happened. */
  place: number;
  /** Virtual time, in whole microseconds. */
  time: number;
}

export interface Moment extends When {
  run: Run;
  replay: Replay;
  servers: ServerState[];
  /**
   * The facts of the step at `place`, and of other steps in the same sentence. After playing or
   * dragging, those of the latest sentence.
   */
  first: number;
  last: number;
  sentence: Sentence | null;
  /** The changes of these facts, by server from 1; 0: the network. */
  changed: Map<number, Patch[]>;
  /** The server that the reader has selected, from 0; null: none. */
  selected: number | null;
}

/** A part of the page. show() is called at most once a frame, and only when something changed. */
export interface Part {
  readonly element: HTMLElement;
  show(moment: Moment): void;
}

export interface Control {
  goTo(place: number): void;
  goToTime(time: number): void;
  select(server: number | null): void;
  /** Shows a short message that disappears. Screen readers read it aloud. */
  say(message: string): void;
}
