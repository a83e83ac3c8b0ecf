// The scenario that the person works on: its text, its run, and all that it was before. Each change
// makes a new version; going back and doing something else keeps the old ones. The text is always
// what the editor shows, even with mistakes, and the run follows it.
import { leadershipsOf } from "../controls/strip";
import type {
  Answer, Checked, Core, Edited, File, Measured, Mistake, StepSpot, Titled, Written,
} from "../data/core";
import type { Action, Landing, Listener } from "../data/landing";
import type { Spot } from "../data/link";
import type { When } from "../data/moment";
import type { Run } from "../data/run";
import { withSeed } from "../data/seed";
import { countWhile } from "../data/telling";
import { Lead } from "./lead";
import { minesIn } from "./mine";
import { play } from "./playing";
import {
  after, type Change, edited, first, lineage, rewritten, type Version, withoutClicks,
  withoutClicksBelow,
} from "./version";

/** The first screen. */
const beginning: Spot = { run: 0, place: null, server: null, tab: null };

/** The person's earlier work on a scenario, and where it opens. */
export interface Opening {
  changes: Change[];
  /** Other futures. */
  others: Change[][];
  spot?: Spot;
}

/** An action at a moment of the present run, or the reason why there is none. */
export type Move = { action: Action; now: When } | string;

export class Session {
  version = first({ path: "", text: "" });
  /** All versions of the scenario, from the one that was opened. */
  versions: Version[] = [];
  /** What the core has said about the last text that it read. */
  checked: Checked = { mistakes: [], warnings: [] };
  /** The core has not read the present text yet. */
  isStale = false;
  run: Run | null = null;

  /** The version whose run the page shows; null while another scenario opens. */
  private played: Version | null = null;
  private runs: AsyncIterator<Run> | null = null;
  /** The present run when it is complete; null: another one has replaced it. */
  private whole: Promise<Run | null> = Promise.resolve(null);
  private lead = new Lead();
  private last: Promise<unknown> = Promise.resolve();

  constructor(private readonly core: Core, private readonly course: Titled[],
    private readonly listener: Listener) {}

  get text(): string {
    return this.version.file.text;
  }

  /** Opens another scenario, with or without mistakes. */
  open({ path, text }: File, { changes, others, spot = beginning }: Opening): Promise<void> {
    return this.inTurn(async () => {
      const opened = first({ path, text });
      const version = after(opened, changes);
      const ends = [...others.map((each) => after(opened, each)), version];
      this.versions = [...new Set(ends.flatMap(lineage))];
      this.played = null;
      this.turnTo(version);
      await this.catchUp({ spot, ...(spot.place === null && momentOf(version)) });
    });
  }

  /** Call this when the page shows another fact. */
  follow(place: number): void {
    this.lead.follow(place, this.run!.facts.length);
  }

  /** Plays the present run to its end; null: another one has replaced it. */
  finish(): Promise<Run | null> {
    this.lead.growTo(Infinity);
    return this.whole;
  }

  /** Whether a condition holds after a fact of the present run, and why. */
  why(place: number, condition: string): Promise<Answer> {
    return this.inTurn(() => this.core.why(place, condition));
  }

  /** For each future, whether it violates a property. Empty if the page shows another run. */
  futures(run: Run, ...which: Parameters<Core["futures"]>): Promise<boolean[]> {
    return this.inTurn(async () => (this.run === run ? this.core.futures(...which) : []));
  }

  /** Continues from `time` with one of these futures. */
  branch(time: number, future: number): Promise<void> {
    return this.toPresent(async () => {
      if (this.isHalfWritten()) return;
      const { facts } = this.run!;
      const place = countWhile(facts.length, (i) => facts[i]!.time <= time);
      const before = this.versionBefore(place);
      const text = await this.core.future(time, future);
      const lines = text.split("\n");
      const begin = lines.indexOf(`    seed: ${future}`);
      const end = lines.findIndex((line, i) => i > begin && !line.startsWith(" "));
      const mine = Array.from({ length: end - begin + 1 }, (_, i) => begin + i);
      const file = { ...before.file, text };
      const version = { ...first(file), says: `future ${future}`, time, place, before, mine };
      const [mistake] = await this.play(version, { time });
      if (mistake) this.listener.say(`This future cannot be opened: ${mistake.message}`);
    });
  }

  /** Measures more seeds of this run's scenario; null if the page shows another run. */
  measure(run: Run, runs: number): Promise<Measured | null> {
    return this.inTurn(async () => (this.run === run ? this.core.measure(runs) : null));
  }

  /** Shows a run with this value of a measure, at the end of what was measured. */
  openMeasured(run: Run, measure: number, value: number | null): Promise<void> {
    return this.toPresent(async () => {
      if (this.run !== run || this.isHalfWritten()) return;
      const { version } = this;
      const { seed, time } = await this.core.measured(measure, value);
      const text = withSeed(version.file.text, seed);
      await this.play(rewritten(version, text, `seed ${seed}`), { time });
    });
  }

  // Whether the person's text has mistakes, and so no run to change. Says so.
  private isHalfWritten(): boolean {
    const isIt = this.version !== this.played;
    if (isIt) this.listener.say("First correct the scenario, or undo what you wrote.");
    return isIt;
  }

  /** Makes a move, and shows what comes of it. Calls `decide` after all earlier ones are made. */
  act(decide: () => Move): Promise<void> {
    return this.toPresent(async () => {
      if (this.isHalfWritten()) return;
      const move = decide();
      const refusal = typeof move === "string" ? move : await this.make(move.action, move.now);
      if (refusal) this.listener.say(refusal);
    });
  }

  // Returns the reason if the action cannot be done. Then the run stays as it is.
  private async make({ says, line }: Action, now: When): Promise<string | undefined> {
    const present = this.version;
    const place = now.place + 1;
    const before = this.versionBefore(place);
    const spot = await this.core.spot(now);
    const written = await this.write(before, { ...spot, action: line }, now);
    if (!written) return "This scenario has no place for another step.";
    const version = { ...first({ ...before.file, text: written.text }), says, time: spot.time,
      place, before, mine: minesIn(before, written) };
    const [mistake] = await this.play(version, { ...momentOf(version), isClick: true });
    if (mistake) return `That is not possible now: ${mistake.message}`;
    const last = written.line + written.lines - 1;
    const [, why] = this.run!.impossible.find(([its]) => its === last) ?? [];
    if (written.isAnew) this.listener.say(anew);
    if (why === undefined || this.version !== version) return undefined;
    this.versions = this.versions.filter((each) => each !== version);
    before.next = null;
    await this.show(present, now);
    return `That is not possible now: ${why}.`;
  }

  /** Takes the editor's text at once. Consecutive edits make one version. */
  type(text: string): void {
    const { version } = this;
    const next = rewritten(version, text, edited);
    const isMore = version.says === edited &&
      !this.versions.some(({ before }) => before === version);
    if (isMore) this.versions = this.versions.filter((each) => each !== version);
    this.turnTo(isMore ? { ...next, before: version.before } : next);
  }

  /** Plays what the person has typed. */
  playText(now: When): Promise<void> {
    return this.inTurn(() => this.catchUp(this.stayingAt(now)));
  }

  /** Shows a version at this time. */
  goTo(version: Version, time: number): Promise<void> {
    return this.toPresent(() => this.show(version, { time }));
  }

  /** Removes the clicks, keeps what the person has typed, and goes to the beginning. */
  tryAgain(): Promise<void> {
    return this.toPresent(() => {
      const { version } = this;
      const text = withoutClicks(version);
      const next = { ...rewritten(version, text, "Try again"), mine: [] };
      return this.show(text === this.text ? version : next, { spot: beginning });
    });
  }

  undo(now: When): void {
    void this.toPresent(async () => {
      const { before, time, place } = this.version;
      const earlier = place === undefined ? momentOf(this.version) : { time, place: place - 1 };
      if (before) await this.show(before, earlier ?? this.stayingAt(now));
    });
  }

  redo(now: When): void {
    void this.toPresent(async () => {
      const { next } = this.version;
      if (next) await this.show(next, momentOf(next) ?? this.stayingAt(now));
    });
  }

  // Another text may have more facts at this time. Whoever has seen all of them sees all again.
  private stayingAt(now: When): Landing {
    return this.run?.facts[now.place + 1]?.time === now.time ? now : { time: now.time };
  }

  // Skips the versions that differ only from this fact on: they belong to another future.
  private versionBefore(place: number): Version {
    let { version } = this;
    while (version.before && (version.place ?? -1) >= place) version = version.before;
    // Typed text stays, but not the later clicks in it.
    return withoutClicksBelow(version, this.run!.steps.findLast(([at]) => at < place)?.[1] ?? 0);
  }

  private async write(
    before: Version, step: StepSpot & { action: string }, now: When,
  ): Promise<Written & { isAnew?: true } | null> {
    const written = await this.core.write(before.file.text, step);
    if (written) return written;
    // The core prints the scenario that it runs.
    if (before !== this.version) await this.play(before, now);
    const printed = await this.core.write(await this.core.print(), step);
    return printed && { ...printed, isAnew: true };
  }

  // Makes a version the present one, unless it has mistakes. Returns these.
  private async play(version: Version, where: Landing): Promise<Mistake[]> {
    const checked = await this.load(version, where);
    if (checked.mistakes.length > 0) return checked.mistakes;
    // If the person has typed meanwhile, their text stays, and this version is another future.
    if (this.isStale) this.versions = [...new Set([...this.versions, version])];
    else this.begin(version);
    this.checked = checked;
    this.listener.changed();
    return [];
  }

  // Makes a version the present one, even with mistakes.
  private show(version: Version, where: Landing): Promise<void> {
    this.turnTo(version);
    return this.catchUp(where);
  }

  private turnTo(version: Version): void {
    this.begin(version);
    this.isStale = true;
    this.listener.changed();
  }

  private begin(version: Version): void {
    for (const each of lineage(version)) if (each.before) each.before.next = each;
    this.version = version;
    this.versions = [...new Set([...this.versions, ...lineage(version)])];
  }

  // Plays the present text, unless the core has read it.
  private async catchUp(where: Landing): Promise<void> {
    while (this.isStale) {
      this.isStale = false;
      const { version } = this;
      this.checked = await this.tryToLoad(version, where);
      // The editor needs a picture beside it: that of an earlier text, or of a plain one.
      const plain = first({ ...version.file, text: "servers: 3\n" });
      const earlier = [plain, ...lineage(version).slice(0, -1)];
      while (!this.played && earlier.length > 0) await this.tryToLoad(earlier.pop()!, where);
      this.listener.changed();
    }
  }

  // A text that stops the core has a mistake, so that the person can still reach and correct it.
  private tryToLoad(version: Version, where: Landing): Promise<Checked> {
    return this.load(version, where).catch((error: unknown) => {
      this.played = null;
      return { mistakes: [{ line: 1, column: 1, message: this.stop(error) }], warnings: [] };
    });
  }

  // Shows the run of a version. If its text has mistakes, nothing changes.
  private async load(version: Version, where: Landing): Promise<Checked> {
    const checked = await this.core.load(version.file);
    if (checked.mistakes.length > 0) return checked;
    const runs = play(this.core, { isChanged: version.mine.length > 0, course: this.course });
    const run: Edited = (await runs.next()).value;
    while (!reaches(run, where)) if ((await runs.next()).done) break;
    run.written = () => this.text;
    this.sumUp();  // the previous run may have grown
    this.played = version;
    this.runs = runs;
    this.lead.growTo(Infinity);  // the previous run no longer waits
    this.lead = new Lead();
    this.run = run;
    this.sumUp();
    if (version === this.version) this.checked = checked;
    this.listener.show(run, where);
    this.whole = this.goOn(runs);
    return checked;
  }

  private sumUp(): void {
    const { played, run } = this;
    if (played && run) played.course = { leaders: leadershipsOf(run), end: run.end };
  }

  // A long run grows while it is shown.
  private async goOn(runs: AsyncIterator<Run>): Promise<Run | null> {
    for (;;) {
      const more = await this.inTurn(async () => (this.runs === runs ? runs.next() : null));
      if (!more) return null;
      if (more.done) return this.run;
      const run: Run = more.value;
      const rests = !run.goesOn || this.lead.isReached(run.facts.length);
      if (rests) this.sumUp();
      this.listener.grow(run, rests);
      if (rests && run.goesOn) await this.lead.rest();
    }
  }

  // Acts on all that the person has typed, unless another scenario has opened before its turn.
  private toPresent(act: () => Promise<void>): Promise<void> {
    const present = this.played && this.versions[0];
    return this.inTurn(async () => {
      if (this.versions[0] !== present) return;
      await this.catchUp({});
      await act();
    });
  }

  // Runs requests one after another, because each depends on the state of the core.
  private inTurn<T>(act: () => Promise<T>): Promise<T> {
    const mine = this.last.then(act);
    this.last = mine.catch((error: unknown) => this.stop(error));
    return mine;
  }

  // Says why the core has stopped, and returns these words.
  private stop(error: unknown): string {
    console.error(error);
    this.runs = null;  // the new core has no scenario yet
    const words = `The simulator has stopped: ${error instanceof Error ? error.message : error}`;
    this.listener.say(words);
    return words;
  }
}

const anew = "Your text had no place for a step, so it is written anew. Undo brings it back.";

/** The moment of a version's change. null: it has none, as an edit. */
const momentOf = ({ time, place }: Version): Landing | null =>
  (place === undefined ? time > 0 ? { time } : null : { time, place, isChange: true });

const reaches = ({ facts, task }: Run, { spot, time }: Landing): boolean =>
  facts.length > (spot?.place ?? 0) &&
  facts.at(-1)!.time > (time ?? (spot && task?.opens) ?? -1);
