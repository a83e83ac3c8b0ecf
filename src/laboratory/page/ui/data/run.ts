// The data of a run in a page, as page/run_data.h defines it.
// Times are microseconds of virtual time. A place is an index into `facts`.

/** A fact, as docs/trace.schema.json describes it. */
export interface Fact {
  time: number;
  step: number;
  kind: string;
  server?: string;
  term?: number;
  reason?: string;
  message?: Message;
  [field: string]: unknown;
}

export interface Message {
  from: string;
  to: string;
  rpc: string;
  term: number;
  entries?: Entry[];
  /** Of a foreign message without the paper's form. `rpc` is then only its name. */
  body?: string;
  /** Of a foreign message: whether it tells nothing new. */
  quiet?: boolean;
  [field: string]: unknown;
}

export interface Entry {
  /** -1: it is an applied command (Foreign.indexes), or without `text` a gap between such. */
  term: number;
  /** For people: the command, "no-op", or the servers of a configuration. */
  text?: string;
  configures?: boolean;
}

/** A server at one moment: the state of Figure 2 and of the simulator. */
export interface ServerState {
  running: "up" | "paused" | "down";
  /** A foreign server that does not tell them has the role "server" and the term -1. */
  role: "follower" | "preCandidate" | "candidate" | "leader" | "server";
  currentTerm: number;
  votedFor?: string;
  commitIndex: number;
  lastApplied: number;
  /** The log is on the disk up to here. Unknown of a foreign server. */
  durableIndex?: number;
  /** In the notation that membersOf() of cluster.ts reads, as is the text of such an entry. */
  configuration: string;
  snapshot?: { lastIncludedIndex: number; lastIncludedTerm: number };
  /** When its timer elapses, and when that was set. */
  deadline?: number;
  timerSet?: number;
  leaderId?: string;
  votes?: Record<string, "granted" | "refused" | "asked">;
  /** A leader's knowledge of the others. */
  peers?: Record<string, { nextIndex: number; matchIndex: number }>;
  /** By index. */
  log?: Record<string, Entry>;
  /** Keys and values of its state machine. A foreign one has only keys. */
  machine?: Record<string, string | true>;
}

export interface Sentence {
  steps: number[];
  text: string;
  explanations?: string[];
  /** What a foreign server has printed in its step. */
  printed?: string[];
  alarm?: boolean;
}

export type Mark =
  | "election" | "leader" | "commit" | "cut" | "heal" | "crash" | "restart" | "violation";

export interface Failure {
  line: number;
  time: number;
  expected: string;
  instead: string;
  why: string[];
}

export type Panel = "logs" | "messages" | "diagram" | "servers";

/** The moment from which no click can solve a task (too-late.ts). */
export interface DeadEnd {
  place: number;
  time: number;
  reason: string;
}

/** The key `task` of a lesson (docs/scenarios.md), and what this run makes of it. */
export interface Task {
  text: string;
  hint: string;
  closing: string;
  /** The time at which the lesson opens. */
  opens: number | null;
  shows: Panel[];
  /** The kinds of actions that a solution may use; null: all. */
  allowed: string[] | null;
  /** The time at which the goal is reached. */
  solved: number | null;
  /** An action of the scenario that the task does not allow. */
  forbidden: { line: number; action: string } | null;
  /** Of a lesson of the course: why `raftlab lab --check` refuses this version of it. */
  objection?: string;
}

/** A program that `raftlab grade` has run. The page knows only what it has told. */
export interface Foreign {
  told: (keyof ServerState)[];
  /** If it tells no log, the logs hold its applied commands, and their columns these indexes. */
  indexes?: string[];
}

export interface Run {
  title: string;
  about: string;
  path: string;
  /** Digits, because seeds have 64 bits. */
  seed: string;
  end: number;
  /** The simulator has not yet played the rest. Only a lab shows such a run, and it grows. */
  goesOn?: boolean;
  /** A digest of all facts. Equal runs have equal digests. */
  digest: string;
  servers: string[];
  /** The shortest and the longest timeout of each server. */
  electionTimeouts: [number, number][];
  /** The scenario's text. */
  scenario: string;
  properties: { name: string; meaning: string }[];
  /** For a violated property, the time of the earlier event that the violation contradicts. */
  earlier: Record<string, number>;
  facts: Fact[];
  /** Each fact in a few words. */
  deeds: string[];
  sentences: Sentence[];
  marks: [place: number, mark: Mark][];
  /** Facts with a note on a diagram; rank 0 is the most important. */
  notes: [place: number, rank: number][];
  /** Server 0 is the network: { down: { from: { to: true } } }. Merge patches (RFC 7396). */
  changes: [place: number, server: number, patch: Patch][];
  /** `end` is the place where it arrives or is lost, and `due` the time when it was to arrive. */
  flights:
    [sent: number, end: number | null, fate: "arrives" | "lost" | "underWay", due?: number][];
  /** A step has changed when this message of a link arrives. Before, it was `due` then. */
  delays: [place: number, from: number, to: number, number: number, due: number][];
  /** The last place of each event, such as a message with all that its receiver does at once. */
  events: number[];
  /** The actions and steps that could not be done. */
  impossible: [line: number, why: string][];
  /** The line of each step that has acted, with the latest fact at that moment. */
  steps: [place: number, line: number][];
  failures: Failure[];
  task?: Task | undefined;
  /** Only of a task that this run does not solve. */
  deadEnd?: DeadEnd | null;
  foreign?: Foreign;
  /** Steps that the page does not tell (expectations.ts). */
  untold?: Set<number>;
  /** Questions and answers. `answers` has the indices of those that make sense from a place on. */
  texts: (string | string[])[];
  answers: [place: number, [question: number, answer: number, Premise][]][];
}

/** What a question assumes. */
export interface Premise {
  noLeader?: true;
  /** A server, from 0, and whether it leads. */
  server?: number;
  leads?: boolean;
  /** The index of an entry that no running server knows as committed. */
  uncommitted?: number;
}

/** A question with its answer, in words. */
export interface Question {
  question: string;
  answer: string[];
  premise?: Premise;
}

export interface Patch {
  [key: string]: unknown;
}

/** The whole file: the first run is shown, the others can be chosen. */
export interface Runs {
  runs: Run[];
}
