// The versions of a scenario: each change makes a new one from the one before.
import type { Leadership } from "../controls/strip";
import type { File } from "../data/core";
import type { Task } from "../data/run";

export interface Version {
  readonly file: File;
  /** The change that made it from the previous version. */
  readonly says: string;
  /** The time from which its run differs from the previous one; 0: the text was edited. */
  readonly time: number;
  readonly before: Version | null;
  /** Lines that clicks have written. */
  readonly mine: number[];
  /** The task when a click made it. A click may turn the task into a remark (set-aside.ts). */
  readonly task?: Task | undefined;
  /** The latest version made from it. */
  next: Version | null;
  /** A summary of its run; null: it has not been played. */
  course: { leaders: Leadership[]; end: number } | null;
}

/** The part of a version that outlasts a reload. */
export type Change = Pick<Version, "file" | "says" | "time" | "mine" | "task">;

export const first = (file: File): Version =>
  ({ file, says: "", time: 0, before: null, mine: [], next: null, course: null });

/** A seed that came with a link or a replay holds until the person writes another one. */
export function withText(file: File, text: string): File {
  const [before, now] = [file.text, text].map((each) => /^seed\s*:.*/m.exec(each)?.[0]);
  return before === now ? { ...file, text } : { path: file.path, text };
}
