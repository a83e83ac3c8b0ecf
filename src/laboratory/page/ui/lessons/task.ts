// The task of a lesson. The core reads and judges the key `task`. A scenario may also have its task
// as a remark above a condition that the run meets only if the learner changes it:
//
//   never:
//     # Task: Elect C.
//     # Hint: Crash A before 100 ms.
//     - C is leader
//
// That task is solved when this expectation fails.
import type { Run, Task } from "../data/run";

interface Remark {
  text: string;
  hint: string;
  /** Of the condition, from 1. */
  line: number;
}

function remarkIn(scenario: string): Remark | null {
  const lines = scenario.split(/\r\n?|\n/);
  const first = lines.findIndex((line) => /^\s*# Task: /.test(line));
  if (first < 0) return null;
  const length = lines.slice(first).findIndex((line) => !/^\s*#/.test(line));
  if (length < 0 || lines[first + length]!.trim() === "") return null;
  const remark = lines.slice(first, first + length).map((line) => line.replace(/^\s*# ?/, ""));
  const [text, ...hint] = remark.join(" ").slice("Task: ".length).split(" Hint: ");
  return { text: text!.trim(), hint: hint.join(" ").trim(), line: first + length + 1 };
}

/** Whether a scenario's text has a task, without running it. */
export const isLesson = (scenario: string): boolean =>
  /^\uFEFF?["']?task["']?\s*:/m.test(scenario) || remarkIn(scenario) !== null;

/** The task of a run, in either form. */
export function taskOf({ task, scenario, failures }: Run): Task | undefined {
  const remark = task ? null : remarkIn(scenario);
  if (!remark) return task;
  const solved = failures.find(({ line }) => line === remark.line)?.time ?? null;
  return { text: remark.text, hint: remark.hint, closing: "", opens: null,
    shows: ["logs", "diagram"], allowed: null, solved, forbidden: null };
}
