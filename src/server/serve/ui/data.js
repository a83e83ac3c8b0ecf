// What a member sends as page.json (serve/http/monitor.cpp), and the request for it.

/**
 * @typedef {{id: number, address: string, voter: boolean, answers: boolean, role: ?string,
 *   standby: boolean,
 *   term: ?number, lag: ?number, applied: ?number, diskBytes: ?number, freeBytes: ?number,
 *   problem: ?string, knownVersion: ?number, allowedVersion: ?number, diverged: boolean,
 *   clientAddress: ?string, httpAddress: ?string, commitIndex: ?number, lastIndex: ?number,
 *   newestTerms: ?number[]}} Member
 * @typedef {{id: number, term: number, leader: ?number, problem: ?string, version: number,
 *   members: Member[], alarms: {name: string, message: string}[]}} Status As
 *   `raftlab admin --json status` prints it.
 * @typedef {{time: string, kind: string, event: string, message: string, headline?: string,
 *   reason?: string}} Line
 * @typedef {{keys: number, dataBytes: number, maxDataBytes: number}} Store
 * @typedef {{store: ?Store, residentBytes: ?number, clients: number, blockedClients: number,
 *   release: string}} Figures `store` is null until a starting member has applied its log.
 * @typedef {{age: number, length: number, commands: number, latency: ?number, sync: ?number}} Point
 *   An interval of `length` milliseconds that ended `age` milliseconds ago. `latency` and `sync`
 *   are its means in microseconds, or null if it had no request or no sync.
 * @typedef {{age: number, term: number, leader: ?number, elected: boolean}} LeaderChange
 *   `elected` is false for the first leader that the member has known, and for one that returns.
 * @typedef {{points: Point[], leaders: LeaderChange[]}} History The oldest come first.
 * @typedef {{status: Status, stuck: string, log: Line[], noQuorum: ?string, whyNotRaised: string,
 *   awaitsElection: boolean, figures: Figures, history: History}} Data
 */

const timeoutMilliseconds = 3000;
const serviceUnavailable = 503;

/** @returns {Promise<Data | "loading" | "silent">} */
export async function fetchData() {
  try {
    const signal = AbortSignal.timeout(timeoutMilliseconds);
    const response = await fetch("page.json", { signal });
    if (response.status === serviceUnavailable) return "loading";
    return response.ok ? await response.json() : "silent";
  } catch {
    return "silent";
  }
}
