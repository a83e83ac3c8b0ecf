// The scenario that the person works on: its text, its run, and all that it was before. Each change
// makes a new version; going back and doing something else keeps the old ones.
import { leadershipsOf } from "../controls/strip";
import type { Answer, Core, File, Measured, Mistake, Written } from "../data/core";
import type { Action, Landing, Listener } from "../data/landing";
import type { Spot } from "../data/link";
import type { Run } from "../data/run";
import { countWhile } from "../data/telling";
import { Lead } from "./lead";
import { minesIn, moved } from "./mine";
import { Mistaken, play } from "./playing";
import { setAside } from "./set-aside";
import { type Change, first, type Version, withText } from "./version";

/** The first screen. */
const beginning: Spot = { run: 0, place: null, server: null, tab: null };

export class Session {
  version = first({ path: "", text: "" });
  /** All versions of the scenario, from the one that was opened. */
  versions: Version[] = [];
  /** The mistakes in `text`. If there are any, the run is that of `version`. */
  mistakes: Mistake[] = [];
  /** The person's latest text. */
  text = "";
  run: Run | null = null;

  private runs: AsyncIterator<Run> | null = null;
  /** The present run when it is complete; null: another one has replaced it. */
  private whole: Promise<Run | null> = Promise.resolve(null);
  private lead = new Lead();
  private last: Promise<unknown> = Promise.resolve();

  constructor(private readonly core: Core, private readonly listener: Listener) {}

  /** Opens another scenario. If it has mistakes, returns false and changes nothing. */
  open(file: File, spot = beginning): Promise<boolean> {
    return this.inTurn(async () => {
      const [mistake] = await this.play(first(file), { spot });
      if (mistake) this.listener.say(`${file.path}, line ${mistake.line}: ${mistake.message}`);
      return !mistake;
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
      const before = this.versionAt(time);
      const text = await this.core.future(time, future);
      const lines = text.split("\n");
      const begin = lines.indexOf(`    seed: ${future}`);
      const end = lines.findIndex((line, i) => i > begin && !line.startsWith(" "));
      const mine = Array.from({ length: end - begin + 1 }, (_, i) => begin + i);
      const file = { ...before.file, text };
      const version = { ...first(file), says: `future ${future}`, time, before, mine };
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
      const file = { ...version.file, seed };
      await this.play({ ...first(file), says: `seed ${seed}`, before: version, mine: version.mine },
        { time });
    });
  }

  // Whether the person's text has mistakes. Says so, because another run would discard it.
  private isHalfWritten(): boolean {
    const isIt = this.text !== this.version.file.text;
    if (isIt) this.listener.say("First correct the scenario, or undo what you wrote.");
    return isIt;
  }

  /** Does something at this moment of the run, and shows what comes of it. */
  act(action: Action, now: number): Promise<void> {
    return this.toPresent(async () => {
      if (this.isHalfWritten()) return;
      const before = this.versionAt(now);
      const { facts, task } = this.run!;
      const place = countWhile(facts.length, (i) => facts[i]!.time <= now);
      const where = action.at === undefined ? { time: now, place } : { time: action.shows ?? now };
      const written = await this.write(before, action, now);
      if (!written) return this.listener.say("This scenario has no place for another step.");
      const file = { ...before.file, text: written.text };
      const version = { ...first(file), says: action.says, time: now, before,
        mine: minesIn(before, written), task: task && { ...task, solved: null } };
      const mistake = await this.playFitting(version, written, { ...where, isClick: true });
      if (mistake) this.listener.say(`That is not possible now: ${mistake.message}`);
    });
  }

  /** Plays the text that the person has written. */
  edit(text: string, now: number): Promise<void> {
    return this.toPresent(async () => {
      if (text === this.text) return;
      const { version } = this;
      // Consecutive edits make one version.
      const isMore = version.says === edited && version.before !== null && !version.next;
      const before = isMore ? version.before! : version;
      const file = withText(before.file, text);
      const next = { ...first(file), says: edited, before, mine: moved(version, text) };
      this.mistakes = await this.play(next, { time: now });
      if (this.mistakes.length === 0) return;
      this.text = text;
      this.listener.changed();
    });
  }

  /** Shows a version at this time. */
  goTo(version: Version, time: number): Promise<void> {
    return this.toPresent(async () => void await this.play(version, { time }));
  }

  /** Makes a saved change again, as one step that Undo reverts. */
  resume(change: Change): Promise<void> {
    const version = { ...first(change.file), ...change, before: this.version };
    return this.goTo(version, change.time || (this.run!.task?.opens ?? 0));
  }

  /** Discards a text with mistakes, or else the latest change. */
  undo(now: number): void {
    const { version, text } = this;
    if (text !== version.file.text) void this.goTo(version, now);
    else if (version.before) void this.goTo(version.before, version.time || now);
  }

  redo(now: number): void {
    const { next } = this.version;
    if (next) void this.goTo(next, next.time || now);
  }

  // Skips versions with later changes: they belong to another future.
  private versionAt(now: number): Version {
    let { version } = this;
    while (version.before && version.time > now) version = version.before;
    return version;
  }

  // Sets aside later steps that the new one makes impossible. Returns a mistake in the new one.
  private async playFitting(
    version: Version, { line, lines }: Written, where: Landing,
  ): Promise<Mistake | undefined> {
    let { file } = version;
    for (let round = 0; ; ++round) {
      const mistakes = await this.play({ ...version, file }, where);
      if (mistakes.length === 0 && round > 0) this.listener.say(aside);
      const own = mistakes.find((each) => each.line >= line && each.line < line + lines);
      if (mistakes.length === 0 || own || round === 9) return own ?? mistakes[0];
      file = { ...file, text: setAside(file.text, mistakes) };
    }
  }

  private async write(before: Version, action: Action, now: number): Promise<Written | null> {
    const { facts, steps } = this.run!;
    const acted = steps.map(([place]) => facts[place]!.time).filter((time) => time <= now);
    const step = { time: action.at ?? now, actions: action.lines, acted };
    const written = await this.core.write(before.file.text, step);
    if (written) return written;
    // The core prints the scenario that it runs.
    if (before !== this.version) await this.play(before, { time: now });
    return this.core.write(await this.core.print(), step);
  }

  // Returns the mistakes of the text. If there are any, nothing changes.
  private async play(version: Version, where: Landing): Promise<Mistake[]> {
    const runs = play(this.core, version.file,
      { isChanged: version.mine.length > 0, task: version.task });
    try {
      let run: Run = (await runs.next()).value;
      while (!reaches(run, where)) {
        const more = await runs.next();
        if (more.done) break;
        run = more.value;
      }
      if (where.spot) this.versions = [];  // another scenario
      if (this.run) this.sumUp();  // it may have grown
      this.begin(version);
      this.runs = runs;
      this.lead.growTo(Infinity);  // the previous run no longer waits
      this.lead = new Lead();
      this.run = run;
      this.sumUp();
      this.listener.show(run, where);
    } catch (error) {
      if (!(error instanceof Mistaken)) throw error;
      return error.mistakes;
    }
    this.listener.changed();
    this.whole = this.goOn(runs);
    return [];
  }

  private begin(version: Version): void {
    this.text = version.file.text;
    this.mistakes = [];
    if (version.before) version.before.next = version;
    this.version = version;
    if (!this.versions.includes(version)) this.versions.push(version);
  }

  private sumUp(): void {
    const run = this.run!;
    this.version.course = { leaders: leadershipsOf(run), end: run.end };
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

  // Drops the action if another scenario has opened before its turn.
  private toPresent(act: () => Promise<void>): Promise<void> {
    const [present] = this.versions;
    return this.inTurn(async () => (this.versions[0] === present ? act() : undefined));
  }

  // Runs requests one after another, because each depends on the state of the core.
  private inTurn<T>(act: () => Promise<T>): Promise<T> {
    const mine = this.last.then(act);
    this.last = mine.catch((error: unknown) => {
      console.error(error);
      this.runs = null;  // the new core has no scenario yet
      const words = error instanceof Error ? error.message : error;
      this.listener.say(`The simulator has stopped: ${words}`);
    });
    return mine;
  }
}

const edited = "text edited";
const aside = "Later steps that are no longer possible are now comments.";

const reaches = ({ facts, task }: Run, { spot, time }: Landing): boolean =>
  facts.length > (spot?.place ?? 0) &&
  facts.at(-1)!.time > (time ?? (spot && task?.opens) ?? -1);
