// The sentences of a run by place, and the facts worth a stop: the first ones of steps with a
// sentence.
import type { Run, Sentence } from "./run";

export interface Told {
  /** null: the step has none. */
  sentence: Sentence | null;
  /** The steps that it tells, or the one step. */
  steps: number[];
}

/** How many of `sorted` are at most `value`. */
export function countUpTo(sorted: ArrayLike<number>, value: number): number {
  return countWhile(sorted.length, (i) => sorted[i]! <= value);
}

/** How many of `length` items meet the condition, if those that meet it come first. */
export function countWhile(length: number, holds: (item: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The last fact of the event at `place`. Nothing can act in the middle of an event. */
export const endOfEvent = ({ events }: Run, place: number): number =>
  events[countUpTo(events, place - 1)] ?? place;

export class Telling {
  /** Places, rising. */
  readonly stops: number[] = [];
  /** The first place of each sentence: one sentence may tell several steps. */
  readonly openings: number[] = [];
  /** The openings of the sentences that `isHeadline` accepts. */
  readonly headlines: number[] = [];
  /** The last place of each sentence's own facts. */
  private readonly endings: number[] = [];
  private readonly sentences = new Map<number, Sentence>();
  private known = 0;

  constructor(
    private readonly run: Run, private readonly isHeadline: (sentence: Sentence) => boolean,
  ) {
    this.grow();
  }

  /** Adds the sentences by which the run has grown. */
  grow(): void {
    const { sentences } = this.run;
    for (; this.known < sentences.length; ++this.known) {
      const sentence = sentences[this.known]!;
      for (const step of sentence.steps) {
        const first = this.firstOf(step);
        if (step === sentence.steps[0]) insert(this.openings, first);
        this.sentences.set(step, sentence);
        insert(this.stops, first);
      }
      if (this.isHeadline(sentence)) insert(this.headlines, this.firstOf(sentence.steps[0]!));
      insert(this.endings, this.endingOf(sentence));
    }
  }

  // A sentence about a long time, such as that of repeated heartbeats, is true from its start.
  private endingOf({ steps }: Sentence): number {
    const timeOf = (step: number): number | undefined => this.run.facts[this.firstOf(step)]?.time;
    const start = timeOf(steps[0]!);
    return this.lastOf(steps.filter((step) => timeOf(step) === start).at(-1)!);
  }

  /**
   * The place at which a sentence has come true, so that the picture shows what it says: after the
   * messages that its event sends. Sentences count from 0.
   */
  picture(sentence: number): number | undefined {
    const ending = this.endings[sentence];
    if (ending === undefined) return undefined;
    const next = this.stops[countUpTo(this.stops, ending)] ?? Infinity;
    return Math.min(endOfEvent(this.run, ending), next - 1);
  }

  /** How many sentences have come true up to `place`. */
  countTrue(place: number): number {
    return countWhile(this.endings.length, (i) => this.picture(i)! <= place);
  }

  at(place: number): Told {
    const { facts, untold } = this.run;
    const latest = this.countTrue(place) - 1;
    if (this.picture(latest) === place) place = this.endings[latest]!;
    while (place > 0 && untold?.has(facts[place]!.step)) --place;
    const { step } = facts[place]!;
    const sentence = this.sentences.get(step) ?? null;
    return { sentence, steps: sentence?.steps ?? [step] };
  }

  /** The latest of these sentences up to `place`; before the first one, the latest of all. */
  latest(place: number, openings: number[]): Told {
    const latestOf = (all: number[]): number | undefined => all[countUpTo(all, place) - 1];
    return this.at(latestOf(openings) ?? latestOf(this.openings) ?? place);
  }

  firstOf(step: number): number {
    const { facts } = this.run;
    return countWhile(facts.length, (place) => facts[place]!.step < step);
  }

  lastOf(step: number): number {
    return this.firstOf(step + 1) - 1;
  }
}

// A value belongs near the end, because the run is told in order.
function insert(sorted: number[], value: number): void {
  let at = sorted.length;
  while (at > 0 && sorted[at - 1]! > value) --at;
  sorted.splice(at, 0, value);
}
