// The versions of a scenario: each change makes a new one from the one before.
import type { Leadership } from "../controls/strip";
import type { File } from "../data/core";
import { moved, withoutSteps } from "./mine";

export interface Version {
  /** Its text may have mistakes. */
  readonly file: File;
  /** The change that made it from the previous version. */
  readonly says: string;
  /** The time from which its run differs from the previous one; 0: the text was edited. */
  readonly time: number;
  /** The first fact in which it differs. Absent: that may be any, as after an edit. */
  readonly place?: number | undefined;
  readonly before: Version | null;
  /** Lines that clicks have written. */
  readonly mine: number[];
  /** The latest version made from it. */
  next: Version | null;
  /** A summary of its run; null: it has not been played. */
  course: { leaders: Leadership[]; end: number } | null;
}

/** The part of a version that outlasts a reload. */
export type Change = Omit<Version, "before" | "next" | "course">;

/** What a version says that the person has typed. */
export const edited = "text edited";

export const first = (file: File): Version =>
  ({ file, says: "", time: 0, before: null, mine: [], next: null, course: null });

/** The version that another text makes from `before`. */
export const rewritten = (before: Version, text: string, says: string): Version =>
  ({ ...first({ path: before.file.path, text }), says, before,
    mine: moved(before.mine, before.file.text, text) });

/** The version that these changes make, one after another. */
export const after = (opened: Version, changes: Change[]): Version =>
  changes.reduce<Version>((before, each) => ({ ...first(each.file), ...each, before }), opened);

/** From the version that was opened to this one. */
export const lineage = (version: Version): Version[] =>
  (version.before ? [...lineage(version.before), version] : [version]);

/** The lines beside its step that a click may add or change (lab/ui/steps.ts). */
const settings = [/^until:.*\n/m, /^skip impossible actions:.*\n/m];

// Reverts what a click has done to these lines, unless the person has changed them since.
function withSettingsBefore(text: string, { file, before }: Version): string {
  return settings.reduce((its, line) => {
    const [now, clicked, earlier = ""] =
      [its, file.text, before!.file.text].map((each) => line.exec(each)?.[0]);
    return now === clicked ? its.replace(line, () => earlier) : its;
  }, text);
}

/** The text with all that the person has typed, and nothing that they have clicked. */
export function withoutClicks(version: Version): string {
  const all = lineage(version);
  const clean = all.findLastIndex((each) => each.mine.length === 0);
  const typed = Math.max(clean, all.findLastIndex((each) => each.says === edited));
  const { file, mine } = all[typed]!;
  return all.slice(clean + 1, typed).filter((each) => each.says !== edited)
    .reduceRight(withSettingsBefore, withoutSteps(file.text, mine));
}

/** The version without the steps that clicks have written below this line. */
export function withoutClicksBelow(version: Version, line: number): Version {
  const text = withoutSteps(version.file.text, version.mine.filter((each) => each > line));
  if (text === version.file.text) return version;
  const its = rewritten(version, text, edited);
  const before = lineage(version).findLast(({ mine }) => mine.length <= its.mine.length)!;
  return { ...its, before };
}
