// The moment from which no click can solve a lesson. A remark in its scenario names the dead end
// (docs/lab.md):
//
//   # Too late: SetX=11 is lost
//
// Each rule names only a state that no later click can undo. In doubt it waits.
import { membersOf } from "../data/cluster";
import { Replay } from "../data/replay";
import type { DeadEnd, Entry, Fact, Run, ServerState } from "../data/run";
import { flightsOf } from "../drawing/flights";
import { type Cluster, settledIn, showsAll, type Terms, termsOf } from "./settled";

/**
 * Gets each instant of a run in order: its facts, and the cluster after them. Returns the reason if
 * the dead end is reached.
 */
type Rule = (facts: Fact[], cluster: Cluster) => string | null;

const rules: [RegExp, (named: string) => Rule][] = [
  [/^(.+) is lost$/, lost],
  [/^(.+) is safe$/, safe],
  [/^(.+) is answered$/, answered],
  [/^term (\d+) has no winner$/, (term) => noWinner(Number(term))],
  [/^(.+) is not added$/, notAdded],
];

/** Looks for the dead end of one run, which may grow. */
export class TooLate {
  private readonly rule: Rule | undefined;
  private readonly replay: Replay;
  private found: DeadEnd | null = null;
  private known = 0;

  constructor(private readonly run: Run) {
    const remark = /^\s*# Too late: (.*\S)/m.exec(run.scenario)?.[1] ?? "";
    const [pattern, make] = rules.find(([each]) => each.test(remark)) ?? [];
    this.rule = make?.(pattern!.exec(remark)![1]!);
    this.replay = new Replay(run);
  }

  /** The dead end in the facts so far. It is at the end of an instant. */
  find(): DeadEnd | null {
    const { run, rule, replay } = this;
    for (let place = this.known; rule && !this.found && place < run.facts.length; ++place) {
      const { time } = run.facts[place]!;
      const next = run.facts[place + 1];
      if (next ? next.time === time : run.goesOn) continue;
      replay.seek(place);
      const underWay = flightsOf(run).underWay(place).map(({ message }) => message);
      const reason = rule(run.facts.slice(this.known, place + 1),
        { names: run.servers, servers: replay.servers, underWay });
      this.known = place + 1;
      if (reason !== null) this.found = { place, time, reason };
    }
    return this.found;
  }
}

const entriesOf = ({ log }: ServerState): Entry[] => Object.values(log ?? {});

// The log up to the first entry with this command, or up to "entry 12 of term 7".
function lineOf(name: string, { servers }: Cluster): Terms | undefined {
  for (const server of servers) {
    const [index] = Object.entries(server.log ?? {}).find(([at, { term, text }]) =>
      text === name || `entry ${at} of term ${term}` === name) ?? [];
    if (index) return termsOf(server, Number(index));
  }
  return undefined;
}

function lost(name: string): Rule {
  let line: Terms | undefined;
  return (_, cluster) => {
    const now = lineOf(name, cluster);
    line = now ?? line;
    if (!line) return null;
    const settled = settledIn(cluster);
    const at = line.findIndex((term, i) => i < settled.length && settled[i] !== term);
    if (at >= 0) {
      return `a majority has entry ${at + 1} of term ${settled[at]}, so no server with ${name} ` +
        "can win an election";
    }
    return !now && showsAll(cluster) ? `no server has ${name} any more` : null;
  };
}

function safe(name: string): Rule {
  return (_, cluster) => {
    const line = lineOf(name, cluster);
    return line && settledIn(cluster)[line.length - 1] === line.at(-1)
      ? `a majority has ${name} on disk, and no server without it can win an election` : null;
  };
}

function answered(command: string): Rule {
  const requests = new Set<string>();
  let isAnswered = false;
  const hasTwo = (server: ServerState): boolean =>
    entriesOf(server).filter(({ text }) => text === command).length > 1;
  return (facts, cluster) => {
    for (const fact of facts) {
      const request = `${fact["client"]} ${fact["request"]}`;
      if (fact.kind === "clientAsked" && fact["command"] === command) requests.add(request);
      isAnswered ||= fact.kind === "clientAnswered" && requests.has(request);
    }
    return isAnswered && !cluster.servers.some(hasTwo) && showsAll(cluster)
      ? `the client has its answer, so it does not send ${command} again` : null;
  };
}

function noWinner(term: number): Rule {
  const votes = new Map<unknown, unknown>();
  /** The latest write of each server, until it is durable. A crash may undo it. */
  const writes = new Map<unknown, unknown>();
  let isWon = false;
  return (facts, { names, servers }) => {
    for (const { kind, server, term: its, id, candidate } of facts) {
      if (kind === "writeAsked") writes.set(server, id);
      if (kind === "writeDurable" && writes.get(server) === id) writes.delete(server);
      if (kind === "voteGranted" && its === term) votes.set(server, candidate);
      if (kind === "becameCandidate" && its === term) votes.set(server, server);
      isWon ||= kind === "becameLeader" && its === term;
    }
    const mayStand = ({ currentTerm, role, running }: ServerState): boolean =>
      currentTerm < term || (currentTerm === term && role === "candidate" && running !== "down");
    const mayVoteFor = (name: string): ServerState[] => servers.filter((voter, i) =>
      (votes.has(names[i]) ? votes.get(names[i]) === name : voter.currentTerm <= term));
    const mayWin = servers.some((server, i) =>
      mayStand(server) && 2 * mayVoteFor(names[i]!).length > servers.length);
    return isWon || mayWin || writes.size > 0 ? null
      : `no server can still get a majority of the votes of term ${term}`;
  };
}

function notAdded(name: string): Rule {
  let hasEnded = false;
  const addsIt = ({ configures, text }: Entry): boolean =>
    configures === true && membersOf(text).voters.includes(name);
  return (facts, cluster) => {
    const change = facts.filter((fact) => fact.kind === "membershipChange").at(-1);
    if (change) hasEnded = change["outcome"] !== "begun";
    return hasEnded && !cluster.servers.flatMap(entriesOf).some(addsIt) && showsAll(cluster)
      ? `the membership change has ended, and ${name} is no voter` : null;
  };
}
