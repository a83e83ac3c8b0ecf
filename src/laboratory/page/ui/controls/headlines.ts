// The sentences that free play shows while time passes: what happens to the servers and their
// network, elections, what becomes of a command, and how a server rejoins the others. The arrow
// keys still reach all sentences.
import type { Fact, Run, Sentence } from "../data/run";

const kinds = new Set(["paused", "resumed", "proposalAccepted", "proposalRefused", "transferBegun",
  "becameFollower", "steppedDown", "entriesTruncated", "commitHeldBack", "snapshotInstalled"]);

/** The turning points of a run: the steps with a mark on the bar of time, and some others. */
class Plot {
  readonly steps = new Set<number>();
  private facts = 0;
  private marks = 0;
  /** The servers that have missed a message of a leader, and have not caught up since. */
  private readonly behind = new Set<unknown>();
  private readonly lastIndexes = new Map<unknown, number>();
  private readonly refusals = new Set<string>();
  /** The commit index in the latest message that has arrived. */
  private leaderCommit = 0;

  /** Adds the facts by which the run has grown. */
  grow({ facts, marks }: Run): void {
    for (; this.marks < marks.length; ++this.marks) {
      this.steps.add(facts[marks[this.marks]![0]]!.step);
    }
    for (; this.facts < facts.length; ++this.facts) {
      const fact = facts[this.facts]!;
      if (this.isTurningPoint(fact)) this.steps.add(fact.step);
      this.note(fact);
    }
  }

  private isTurningPoint(fact: Fact): boolean {
    const { kind, server, message } = fact;
    switch (kind) {
      case "voteRefused": return !this.refusals.has(refusalOf(fact));
      case "messageLost": return fact["why"] === "linkDown" && Boolean(message?.entries?.length);
      case "appendAccepted":
        return this.behind.has(server)
          || Number(fact["matchIndex"]) < (this.lastIndexes.get(server) ?? 0);
      default: return kinds.has(kind);
    }
  }

  private note(fact: Fact): void {
    const { kind, server, message } = fact;
    if (kind === "voteRefused") this.refusals.add(refusalOf(fact));
    if (kind === "messageDelivered") this.leaderCommit = Number(message?.["leaderCommit"] ?? 0);
    if (kind === "messageLost" && message?.["leaderCommit"] !== undefined) {
      this.behind.add(message.to);
    }
    if (kind === "appendRefused" || (kind === "started" && fact["again"])) this.behind.add(server);
    if (kind === "appendAccepted" && Number(fact["matchIndex"]) >= this.leaderCommit) {
      this.behind.delete(server);
    }
    const lastIndex = lastIndexAfter(fact);
    if (lastIndex !== undefined) this.lastIndexes.set(server, lastIndex);
  }
}

// Several servers may refuse one candidate for the same reason, and the first one tells it all.
const refusalOf = (fact: Fact): string =>
  JSON.stringify([fact["candidate"], fact.term, fact["why"]]);

function lastIndexAfter(fact: Fact): number | undefined {
  switch (fact.kind) {
    case "started": return Number(fact["lastIndex"]);
    case "snapshotInstalled": return Number(fact["lastIncludedIndex"]);
    case "entriesAppended":
      return Number(fact["first"]) + (fact["entries"] as unknown[]).length - 1;
    default: return undefined;
  }
}

const plots = new WeakMap<Run, Plot>();

/** Whether the sentence tells a turning point. */
export function isHeadline(run: Run, { steps }: Sentence): boolean {
  if (run.foreign) return false;  // its facts have only their kinds, and it is never free play
  const plot = plots.get(run) ?? new Plot();
  plots.set(run, plot);
  plot.grow(run);
  return steps.some((step) => plot.steps.has(step));
}
