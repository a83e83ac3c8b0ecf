// The changes of the newest step to the servers' logs.
import { logRange } from "../data/cluster";
import type { Moment } from "../data/moment";
import type { Entry, Patch } from "../data/run";

export interface LogChange {
  /** The deleted entries, by index. */
  deleted: Map<number, Entry>;
  /** Indices with a new entry. */
  added: Set<number>;
  /** Committed entries from this index on are newly committed. */
  committedFrom: number;
  /** Changed keys of the state machine. */
  keys: Set<string>;
}

/** The part of a server's log that a step touched, as it was before. */
interface Before {
  touched: number[];
  entries: Map<number, Entry>;
  commitIndex: number;
}

/** By server, from 0. */
export function changesOfLogs(): (moment: Moment) => Map<number, LogChange> {
  let known = "";
  let before = new Map<number, Before>();
  return (moment) => {
    const touched = touchedBy(moment);
    // A step may stay the newest one for long, and going back to it takes time.
    const key = `${moment.first} ${JSON.stringify([...touched])}`;
    if (key !== known) before = beforeOf(moment, touched);
    known = key;
    return new Map(Array.from(before, ([server, its]) =>
      [server, changeOf(moment, server, its)] as const));
  };
}

function touchedBy({ changed }: Moment): Map<number, number[]> {
  const touched = new Map<number, number[]>();
  for (const [server, patches] of changed) {
    const counts = patches.some(({ log, commitIndex, machine }) => log ?? commitIndex ?? machine);
    if (server === 0 || !counts) continue;
    touched.set(server - 1, patches.flatMap(({ log }) => Object.keys(log ?? {}).map(Number)));
  }
  return touched;
}

function beforeOf({ replay, servers, first, place }: Moment, touched: Map<number, number[]>):
  Map<number, Before> {
  const before = new Map<number, Before>();
  if (touched.size === 0) return before;
  replay.seek(first - 1);
  for (const [server, indices] of touched) {
    const entries = new Map<number, Entry>();
    for (const index of indices) {
      const entry = servers[server]!.log?.[index];
      if (entry) entries.set(index, { ...entry });
    }
    before.set(server,
      { touched: indices, entries, commitIndex: servers[server]!.commitIndex ?? 0 });
  }
  replay.seek(place);
  return before;
}

function changeOf({ servers, changed }: Moment, server: number, before: Before): LogChange {
  const now = servers[server]!;
  const { first, last } = logRange(now);
  const change: LogChange = {
    deleted: new Map(), added: new Set(), committedFrom: before.commitIndex + 1,
    keys: new Set(changed.get(server + 1)?.flatMap(({ machine }) =>
      Object.keys((machine ?? {}) as Patch))),
  };
  for (const index of before.touched) {
    const old = before.entries.get(index);
    const isHere = index >= first && index <= last;
    const same = isHere && old?.term === now.log?.[index]?.term;
    if (isHere && !same) change.added.add(index);
    // Entries that a snapshot covers do not count as deleted.
    const isCovered = index <= (now.snapshot?.lastIncludedIndex ?? 0);
    if (old && !same && !isCovered) change.deleted.set(index, old);
  }
  return change;
}
