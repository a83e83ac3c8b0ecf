// The person's work on scenarios, in the browser's storage. A scenario has a list of works, so that
// a tab replaces only the one that it continues.
import type { File } from "../data/core";
import { withSeed } from "../data/seed";
import { moved, withoutSteps } from "./mine";
import { type Change, edited, lineage, type Version } from "./version";

export interface Work {
  opened: File;
  changes: Change[];
}

/** Up to release 0.17.0, a seed stood beside the text, and all changes were one. */
type OldFile = File & { seed?: string };
interface OldWork {
  opened: OldFile;
  change: (Change & { file: OldFile }) | null;
}

export type Stored = Work | OldWork;

/** Undo reverts so many clicks singly after a reload, and earlier ones together. */
const mostClicks = 50;

export const textOf = ({ opened, changes }: Work): string => (changes.at(-1)?.file ?? opened).text;

export function workOf(version: Version): Work {
  const [opened, ...later] = lineage(version);
  const kept = later
    .filter(({ place }, i) => place === undefined || i >= later.length - mostClicks);
  // A change that stands for several differs from the one before it anywhere.
  const changes = kept.map(({ file, says, time, place, mine, before }, i) =>
    ({ file, says, time, place: before === (kept[i - 1] ?? opened) ? place : undefined, mine }));
  return { opened: opened!.file, changes };
}

const fileIn = ({ path, text, seed }: OldFile): File =>
  ({ path, text: seed === undefined ? text : withSeed(text, seed) });

export function workIn(stored: Stored): Work {
  if ("changes" in stored) return stored;
  const { change } = stored;
  const opened = fileIn(stored.opened);
  if (!change) return { opened, changes: [] };
  const file = fileIn(change.file);
  const mine = moved(change.mine, change.file.text, file.text);
  const text = withoutSteps(file.text, mine);
  const typed = text === opened.text || text === file.text ? []
    : [{ file: { ...file, text }, says: edited, time: 0, mine: [] }];
  return { opened, changes: [...typed, { ...change, file, mine }] };
}

const prefix = "raftlab-work:";

export class Works {
  /** What the browser has refused to store. It lasts as long as the page. */
  private readonly refused = new Map<string, Work[]>();

  /** Calling `storage` throws if the browser forbids it. */
  constructor(private readonly storage: () => Storage) {}

  /** The works on the scenario with this path, from the oldest. */
  on(path: string): Work[] {
    try {
      return this.refused.get(path) ??
        [JSON.parse(this.storage().getItem(prefix + path) ?? "[]") as Stored].flat().map(workIn)
          .filter(({ opened, changes }) => opened.path === path && changes.length > 0);
    } catch {
      return [];
    }
  }

  /** The scenarios that have works. */
  get files(): File[] {
    try {
      return Object.keys(this.storage()).filter((key) => key.startsWith(prefix))
        .flatMap((key) => this.on(key.slice(prefix.length)).at(-1)?.opened ?? []);
    } catch {
      return [];
    }
  }

  /** Stores a work in place of the one with the text `before`. Returns false if it cannot. */
  put(work: Work, before: string): boolean {
    const { path } = work.opened;
    const all = this.on(path);
    // A person who only turns to another stored work leaves the previous one as it is.
    const gone = all.some((each) => textOf(each) === textOf(work)) ? textOf(work) : before;
    const now = [...all.filter((each) => textOf(each) !== gone), work]
      .filter(({ changes }) => changes.length > 0);
    try {
      this.storage().setItem(prefix + path, JSON.stringify(now));
      this.refused.delete(path);
    } catch {
      this.refused.set(path, now);
    }
    return !this.refused.has(path);
  }
}
