// A run that the core plays while the page shows it.
import type { Core, Titled, Verdict } from "../data/core";
import type { Run } from "../data/run";
import { stretchOf } from "../diagram/stretch";
import { taskOf } from "../lessons/task";
import { TooLate } from "../lessons/too-late";
import { Untested } from "./expectations";

/**
 * Facts in the first part, and in each later one. The page adds so few within a frame, and so keeps
 * moving.
 */
const count = { first: 5_000, later: 2_000 };
const lists = ["facts", "deeds", "sentences", "marks", "notes", "changes", "flights", "delays",
  "events", "steps", "texts", "answers"] as const;

export interface Playing {
  /** Clicks have changed the run, so its expectations no longer apply. */
  isChanged: boolean;
  /** The lessons that `raftlab lab --check` knows. */
  course: Titled[];
}

/**
 * Plays the scenario that the core has loaded. Returns the run so far, the same one after each new
 * part. The caller may stop at any time.
 */
export async function* play(core: Core, how: Playing): AsyncGenerator<Run> {
  const untested = new Untested();
  let verdict: Verdict | undefined;
  const next = async (facts: number): Promise<Run> => {
    const { over, part } = await core.run(facts);
    part.goesOn = !over;
    const lesson = how.course.find(({ title }) => title === part.title);
    if (lesson && part.task) Object.assign(part.task, verdict ??= await core.judge(lesson));
    part.task = taskOf(part);
    if (part.task || how.isChanged) untested.strip(part);
    return part;
  };
  const run = await next(count.first);
  const tooLate = run.task && new TooLate(run);
  const judge = (): void => {
    run.deadEnd = run.task?.solved === null ? tooLate!.find() : null;
  };
  judge();
  yield run;
  while (run.goesOn) {
    append(run, await next(count.later));
    judge();
    stretchOf(run);  // each time a little: the page needs it soon
    yield run;
  }
}

function append(run: Run, part: Run): void {
  // A state machine may report a change later than the fact that it belongs to. The page may have
  // shown that fact, so the change belongs to the first new one.
  const first = run.facts.length;
  const last = first + part.facts.length - 1;
  for (const change of part.changes) change[0] = Math.min(last, Math.max(first, change[0]));
  for (const list of lists) {
    const all: unknown[] = run[list];
    for (const item of part[list]) all.push(item);
  }
  Object.assign(run, part, Object.fromEntries(lists.map((list) => [list, run[list]])));
}
