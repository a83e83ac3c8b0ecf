// Functions on the servers of a moment that several parts share.
import type { ServerState } from "./run";

/** The leader of the newest term, from 0; null if there is no leader. */
export function leaderOf(servers: ServerState[]): number | null {
  let leader: number | null = null;
  for (const [i, server] of servers.entries()) {
    if (server.role !== "leader" || server.running === "down") continue;
    if (leader === null || server.currentTerm > servers[leader]!.currentTerm) leader = i;
  }
  return leader;
}

/** The leader or candidate of the newest term, from 0; null if there is none. */
export function foremost(servers: ServerState[]): number | null {
  let found = leaderOf(servers);
  for (const [i, server] of servers.entries()) {
    if (server.votes === undefined || server.running === "down") continue;
    if (found === null || server.currentTerm > servers[found]!.currentTerm) found = i;
  }
  return found;
}

/** Reads the notation "{A B C} and {A D E} learning {F}", a format of the run's data. */
export function membersOf(configuration = ""): { voters: string[]; learners: string[] } {
  const namesIn = (sets = ""): string[] =>
    (sets.match(/\{[^}]*\}/g) ?? []).flatMap((set) => set.slice(1, -1).split(" "));
  const [voters, learners] = configuration.split(/ learning (?=\{)/);
  return { voters: namesIn(voters), learners: namesIn(learners) };
}

export type Standing = "member" | "learner" | "outside";

/** Uses the configuration of the leader, or else of the server with the highest commitIndex. */
export function standingsIn(servers: ServerState[], names: string[]): Standing[] {
  const known = servers.filter(({ configuration }) => (configuration ?? "{}") !== "{}");
  const wisest = known.sort((a, b) => b.commitIndex - a.commitIndex)[0];
  const chosen = servers[leaderOf(servers) ?? -1] ?? wisest;
  const { voters, learners } = membersOf(chosen?.configuration);
  return names.map((name) =>
    !wisest || voters.includes(name) ? "member" : learners.includes(name) ? "learner" : "outside");
}

/** The first and last index in its log; last < first if the log is empty. */
export function logRange(server: ServerState): { first: number; last: number } {
  const log = server.log ?? {};
  const has = (index: number): boolean => Object.hasOwn(log, index);
  const base = server.snapshot?.lastIncludedIndex ?? 0;
  // A log may keep entries that the snapshot covers.
  const start = has(base + 1) ? base + 1 : base;
  if (!has(start)) return { first: base + 1, last: base };
  return { first: edge(start, -1, has), last: edge(start, 1, has) };
}

// The log has no gaps, so steps may double.
function edge(start: number, direction: 1 | -1, has: (index: number) => boolean): number {
  let at = start;
  for (let step = 1; step >= 1; ) {
    if (has(at + step * direction)) {
      at += step * direction;
      step *= 2;
    } else {
      step = Math.floor(step / 2);
    }
  }
  return at;
}

/** 48.354 ms as "48.4 ms", 1.5 s as "1.50 s". */
export function duration(microseconds: number): string {
  const ms = Math.max(0, microseconds) / 1000;
  return ms < 1000 ? `${ms.toFixed(1)} ms` : `${(ms / 1000).toFixed(2)} s`;
}
