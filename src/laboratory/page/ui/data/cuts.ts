// The links that are down at a moment, and the groups of servers that they separate.
import type { Replay } from "./replay";
import type { Run } from "./run";
import { countUpTo } from "./telling";

export interface Cuts {
  /** Changes whenever anything here does. */
  version: number;
  isCut: boolean;
  /** The time of the latest change. */
  since: number;
  isDown(from: number, to: number): boolean;
  /** Servers of different groups cannot reach each other. One group: there is no such cut. */
  groups: number[][];
  /** Directions that are down within a group. */
  links: [from: number, to: number][];
}

/** Recomputed only after the network has changed. */
export function cutsBy(run: Run): (replay: Replay, place: number) => Cuts {
  const { changes } = run;
  const places: number[] = [];
  let seen = 0;
  const indexOf = new Map(run.servers.map((name, server) => [name, server]));
  let known: Cuts | null = null;
  return (replay, place) => {
    for (; seen < changes.length; ++seen) {
      const [at, server] = changes[seen]!;
      if (server === 0) places.push(at);
    }
    const version = countUpTo(places, place);
    if (known?.version === version) return known;
    const down = new Set<number>();
    const count = run.servers.length;
    for (const [from, others] of Object.entries(replay.network.down ?? {})) {
      for (const to of Object.keys(others)) {
        down.add((indexOf.get(from) ?? 0) * count + (indexOf.get(to) ?? 0));
      }
    }
    const isDown = (from: number, to: number): boolean => down.has(from * count + to);
    const groups = groupsOf(count, isDown);
    const links: [number, number][] = [];
    for (const group of groups) {
      for (const from of group) {
        for (const to of group) if (isDown(from, to)) links.push([from, to]);
      }
    }
    const since = run.facts[places[version - 1] ?? 0]!.time;
    return (known = { version, isCut: down.size > 0, since, isDown, groups, links });
  };
}

function groupsOf(count: number, isDown: (from: number, to: number) => boolean): number[][] {
  const groups: number[][] = [];
  const left = new Set(Array.from({ length: count }, (_, server) => server));
  for (const first of left) {
    left.delete(first);
    const group = [first];
    for (const one of group) {
      for (const other of left) {
        if (isDown(one, other) && isDown(other, one)) continue;
        left.delete(other);
        group.push(other);
      }
    }
    groups.push(group.sort((a, b) => a - b));
  }
  return groups;
}
