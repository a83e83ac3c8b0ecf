// What the logs of one moment decide for all time, whatever crashes, cuts and commands follow. The
// servers must all be voters, and keep their disks. A server's state does not tell all that its
// disk has, so in doubt nothing is decided.
import { logRange } from "../data/cluster";
import type { Message, ServerState } from "../data/run";

export interface Cluster {
  names: string[];
  servers: ServerState[];
  underWay: Message[];
}

/** The terms of a log from index 1. Its last entry with all before it is one entry's identity. */
export type Terms = number[];

export function termsOf(server: ServerState, last = logRange(server).last): Terms {
  return Array.from({ length: last }, (_, i) => server.log?.[i + 1]?.term ?? 0);
}

const isOnDisk = (server: ServerState): boolean => server.durableIndex === logRange(server).last;

const isLeading = ({ role, running }: ServerState): boolean =>
  role === "leader" && running !== "down";

// Entries from a former leader may be in no log, and still arrive. A snapshot hides entries, too.
const hidesEntries = ({ names, servers, underWay }: Cluster): boolean =>
  servers.some(({ snapshot }) => snapshot) || underWay.some(({ from, term, entries }) => {
    const sender = servers[names.indexOf(from)]!;
    return (entries?.length ?? 0) > 0 && !(isLeading(sender) && sender.currentTerm === term);
  });

/** Whether the logs show every entry that exists, also on a disk or in a message. */
export const showsAll = (cluster: Cluster): boolean =>
  cluster.servers.every(isOnDisk) && !hidesEntries(cluster);

/** The longest log with which the log of every later leader begins (§5.4.3). */
export function settledIn(cluster: Cluster): Terms {
  let longest: Terms = [];
  if (hidesEntries(cluster)) return longest;
  for (const server of cluster.servers) {
    const terms = termsOf(server);
    while (terms.length > longest.length && !isSettled(cluster, terms)) terms.pop();
    if (terms.length > longest.length) longest = terms;
  }
  return longest;
}

// A majority has the entry on disk, and refuses every server that lacks it (§5.4.1).
function isSettled({ servers }: Cluster, terms: Terms): boolean {
  const term = terms.at(-1)!;
  const holders = servers.filter(({ log, durableIndex = 0 }) =>
    durableIndex >= terms.length && log?.[terms.length]?.term === term);
  const mayWin = (server: ServerState): boolean => {
    // A holder may have voted for a candidate before it got the entry.
    const mayHaveVotes = server.role === "candidate" && server.running !== "down" &&
      holders.some(({ currentTerm }) => currentTerm >= server.currentTerm);
    const isOpen = isLeading(server) || mayHaveVotes || !isOnDisk(server);
    return (isOpen ? server.currentTerm : termsOf(server).at(-1) ?? 0) > term;
  };
  return 2 * holders.length > servers.length &&
    !servers.some((server) => !holders.includes(server) && mayWin(server));
}
