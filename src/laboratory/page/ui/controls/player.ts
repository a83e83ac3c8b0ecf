// The moment that the page shows. The picture depends on nothing else, and time moves only while
// the run plays.
import type { Moment, When } from "../data/moment";
import { Replay } from "../data/replay";
import type { Patch, Run } from "../data/run";
import { countUpTo, countWhile, endOfEvent, Telling, type Told } from "../data/telling";
import { isHeadline } from "./headlines";

/** At the highest speed, the whole run takes at least so many real seconds. */
const shortest = 10;
/**
 * Real seconds for which time pauses at a new sentence, so that the reader can read it. Above the
 * speed `skim` the pauses are shorter, and from `rush` on there are none. Above `skim`, a steady
 * run shows only its headlines instead, each with a whole pause.
 */
const reading = { least: 0.5, letter: 0.012, skim: 5e3, rush: 1e5 };
/**
 * Real seconds of a stretch without a new sentence: its start and its end play at the chosen speed,
 * and the rest passes in `idle`.
 */
const patience = { before: 0.8, after: 0.8, idle: 0.8 };

/** The result of the latest place, reused until the place changes. */
interface Shown {
  place: number;
  byTime: boolean;
  told: Told;
  changed: Map<number, Patch[]>;
}

export class Player {
  playing = false;
  /** Virtual microseconds per real second; Infinity: the highest speed. */
  speed: number;
  /** The present pace, as a multiple of `speed`: above 1 in an idle stretch. */
  hurry = 1;
  selected: number | null = null;
  /** Shows the newest fact, also when the run grows. */
  isAtEnd = false;
  /** Time never hurries through a stretch without sentences. */
  isSteady = false;
  readonly telling: Telling;

  private readonly replay: Replay;
  private readonly calm = matchMedia("(prefers-reduced-motion: reduce)");
  private place = 0;
  private time = 0;
  /** The page came here by time, not by a step to a fact, and so shows the latest sentence. */
  private byTime = false;
  private frame = 0;
  private before = 0;
  /** Real seconds until time continues. */
  private wait = 0;
  private shown: Shown | null = null;

  constructor(readonly run: Run, private readonly show: (moment: Moment) => void) {
    this.replay = new Replay(run);
    this.telling = new Telling(run, (sentence) => isHeadline(run, sentence));
    this.speed = fittingSpeed(run);
  }

  get now(): When {
    return { place: this.place, time: this.time };
  }

  goTo(place: number): void {
    this.pause();
    this.place = Math.max(0, Math.min(this.last, Math.round(place)));
    this.time = this.timeOf(this.place);
    this.byTime = false;
    this.touch();
  }

  /** If the run has no such moment, as after a change, the time alone decides. */
  goToMoment({ place, time }: When): void {
    const { facts, end } = this.run;
    const since = facts[place]?.time ?? Infinity;
    if (time < since || time > (facts[place + 1]?.time ?? end)) return this.goToTime(time);
    this.goTo(place);
    this.time = time;
    this.byTime = time > since;
  }

  goToEnd(): void {
    this.goTo(this.last);
    this.time = Math.max(this.time, this.run.end);
    this.isAtEnd = true;
  }

  /** Goes to the end of the present event, where an action can follow, and returns that moment. */
  settle(): Moment {
    this.place = endOfEvent(this.run, this.place);
    this.touch();
    return this.moment();
  }

  goToTime(time: number): void {
    this.wait = 0;
    this.isAtEnd = false;
    this.setTime(time);
    this.touch();
  }

  /** Goes from the first fact of an action to the first sentence about what it has done. */
  showEffect(): void {
    const { run, telling } = this;
    const end = endOfEvent(run, this.place);
    while (this.place < end && run.facts[this.place]!.kind === "said") ++this.place;
    this.goTo(Math.min(end, telling.picture(telling.countTrue(this.place - 1)) ?? end));
  }

  /** Goes `count` facts forward; negative: back. */
  step(count: number): void {
    if (this.place === this.last && count > 0) this.goToEnd();
    else this.goTo(this.place + count);
  }

  /** Goes to the next sentence, or to the previous one. */
  skip(direction: 1 | -1): void {
    const { telling, place } = this;
    // While time passes, the page shows a sentence before all of its facts have happened.
    const shown = this.byTime ? telling.latest(place, this.openings).sentence : null;
    const others = (at: number | undefined): boolean =>
      at === undefined || telling.at(at).sentence !== shown;
    let next = direction === 1 ? telling.countTrue(place) : telling.countTrue(place - 1) - 1;
    if (!others(telling.picture(next))) next += direction;
    const picture = telling.picture(next);
    if (picture !== undefined || direction === -1) this.goTo(picture ?? 0);
    else if (this.isSteady && place < this.last) this.goTo(endOfEvent(this.run, place + 1));
    else this.goToEnd();
  }

  /** Goes to a time just before the fact at `place`. */
  pauseBefore(place: number): void {
    this.goTo(place - 1);
    const next = this.run.facts[place]?.time ?? this.time;
    this.time = Math.max(this.time, next - Math.min(1000, Math.ceil((next - this.time) / 10)));
  }

  toggle(): void {
    if (this.playing) return this.pause();
    if (this.place === this.last && this.isOver) this.goTo(0);
    this.playing = true;
    this.isAtEnd = false;
    this.before = performance.now();
    this.touch();
  }

  pause(): void {
    this.playing = false;
    this.hurry = 1;
    this.wait = 0;
    this.isAtEnd = false;
    this.touch();
  }

  /** Ends all frames, because the page now shows another run. */
  leave(): void {
    this.playing = false;
    cancelAnimationFrame(this.frame);
    this.frame = Infinity;
  }

  /** Gives the reader time for the latest sentence, if it begins at the present time. */
  linger(): void {
    const at = countUpTo(this.openings, this.place) - 1;
    if (at >= 0 && this.timeOf(this.openings[at]!) === this.time) this.stopAt(at);
  }

  /** Call this when the run has grown. */
  grow(): void {
    this.telling.grow();
    this.shown = null;  // its sentence may be new
    if (this.isAtEnd) this.goToEnd();
    else this.touch();
  }

  select(server: number | null): void {
    this.selected = server;
    this.touch();
  }

  /** Asks for a frame; any number of calls lead to one. */
  touch(): void {
    this.frame ||= requestAnimationFrame((now) => {
      this.frame = 0;
      if (this.playing) this.play(Math.min(0.1, Math.max(0, now - this.before) / 1000));
      this.before = now;
      this.show(this.moment());
      if (this.playing) this.touch();
    });
  }

  private get last(): number {
    return this.run.facts.length - 1;
  }

  // Where the sentences begin that the page shows while time passes.
  private get openings(): number[] {
    const { headlines, openings } = this.telling;
    return this.isSteady && this.speed > reading.skim ? headlines : openings;
  }

  private get isOver(): boolean {
    return this.time >= this.run.end && !this.run.goesOn;
  }

  private timeOf(place: number): number {
    return this.run.facts[place]!.time;
  }

  private setTime(time: number): void {
    const { facts, end } = this.run;
    this.time = Math.max(0, Math.min(end, Math.round(time)));
    this.place = Math.max(0, countWhile(facts.length, (i) => facts[i]!.time <= this.time) - 1);
    this.byTime = true;
  }

  private play(seconds: number): void {
    const { last } = this;
    this.wait = Math.max(0, this.wait - seconds);
    if (this.wait > 0) return;
    const before = this.time;
    if (this.speed === Infinity) {
      const facts = Math.ceil((last * seconds) / shortest);
      this.place = Math.min(last, this.place + facts);
      this.setTime(this.place === last ? this.run.end : this.timeOf(this.place));
    } else {
      const { pace, until } = this.paceAt(this.time);
      this.hurry = pace / this.speed;
      const time = Math.min(until, this.time + pace * seconds);
      if (!this.read(time)) this.setTime(time);
    }
    // A lesson pauses at the result of its solution, or at its dead end.
    const result = this.run.task?.solved ?? this.run.deadEnd?.time ?? Infinity;
    const isThere = before < result && result <= this.time;
    if (isThere) this.setTime(result);
    if (isThere || this.isOver) this.pause();
  }

  // Stops at the next new sentence if there is one up to `time`. One moment may have several.
  private read(time: number): boolean {
    const next = countUpTo(this.openings, this.place);
    const place = this.openings[next];
    return place !== undefined && this.timeOf(place) <= time && this.stopAt(next);
  }

  // Pauses time at this one of the openings, unless the speed is too high for that.
  private stopAt(opening: number): boolean {
    if (this.speed >= reading.rush) return false;
    const place = this.openings[opening]!;
    this.setTime(this.timeOf(place));
    this.place = Math.min(this.place, (this.openings[opening + 1] ?? Infinity) - 1);
    const letters = Math.min(300, this.telling.at(place).sentence?.text.length ?? 0);
    const share = this.isSteady ? 1 : Math.min(1, reading.skim / this.speed);
    this.wait = (reading.least + reading.letter * letters) * share;
    return true;
  }

  // The pace at `time`, and the time until which it lasts.
  private paceAt(time: number): { pace: number; until: number } {
    const { speed, run: { facts, end }, telling: { stops } } = this;
    const next = countWhile(stops.length, (i) => this.timeOf(stops[i]!) <= time);
    const from = (facts[stops[next - 1] ?? -1]?.time ?? 0) + patience.before * speed;
    const to = (facts[stops[next] ?? -1]?.time ?? end) - patience.after * speed;
    const pace = (to - from) / patience.idle;
    if (this.isSteady || pace <= 2 * speed || time >= to) return { pace: speed, until: end };
    return time < from ? { pace: speed, until: from } : { pace, until: to };
  }

  private moment(): Moment {
    const { run, replay, telling, place, selected } = this;
    replay.seek(place);
    if (this.shown?.place !== place || this.shown.byTime !== this.byTime) {
      const told = this.byTime ? telling.latest(place, this.openings) : telling.at(place);
      this.shown = { place, byTime: this.byTime, told, changed: this.changedBy(told) };
    }
    const { told, changed } = this.shown;
    return {
      run, replay, place, selected,
      time: this.playing && this.calm.matches ? this.timeOf(place) : this.time,
      servers: replay.servers,
      first: telling.firstOf(told.steps[0]!),
      last: telling.lastOf(told.steps.at(-1)!),
      sentence: told.sentence,
      changed,
    };
  }

  private changedBy(told: Told): Map<number, Patch[]> {
    const changed = new Map<number, Patch[]>();
    for (const step of told.steps) {
      const last = Math.min(this.place, this.telling.lastOf(step));
      this.replay.collect(this.telling.firstOf(step), last, changed);
    }
    return changed;
  }
}

/** Virtual microseconds per real second, from slow to fast. */
export const speeds = [1e3, 2e3, 5e3, 1e4, 2e4, 5e4, 1e5, 1e6, 1e7, Infinity];

// The eye can follow a message that is in flight for half a second.
function fittingSpeed(run: Run): number {
  const flights = run.flights.slice(0, 500).flatMap(([sent, end]) =>
    end === null ? [] : [run.facts[end]!.time - run.facts[sent]!.time]);
  const usual = flights.sort((a, b) => a - b)[flights.length >> 1] ?? 10_000;
  return speeds.find((speed) => speed >= 2 * usual && speed < 1e6) ?? 2e4;
}
