// The entries that are gone at a moment: a leader has overwritten them, or a crash has taken them.
import { clock } from "../controls/time-bar";
import type { Moment } from "../data/moment";
import type { Entry, Question, Run, ServerState } from "../data/run";
import type { OpenQuestion } from "./ask";

export interface Loss extends Entry {
  index: number;
  /** The facts with which it has left a log, rising. */
  places: number[];
}

/** Follows the changes of the logs. */
class Removals {
  /** By "index^term", in the order of their first removal. */
  readonly all = new Map<string, Loss>();
  /** By "server index". */
  private readonly held = new Map<string, Entry | null>();
  private known = 0;

  grow({ changes }: Run): void {
    for (; this.known < changes.length; ++this.known) {
      const [place, server, patch] = changes[this.known]!;
      const log = (patch["log"] ?? {}) as Record<string, Entry | null>;
      for (const [index, entry] of Object.entries(log)) {
        const old = this.held.get(`${server} ${index}`);
        this.held.set(`${server} ${index}`, entry);
        if (old && old.term !== entry?.term) this.note(old, Number(index), place);
      }
    }
  }

  private note(entry: Entry, index: number, place: number): void {
    const key = `${index}^${entry.term}`;
    if (!this.all.has(key)) this.all.set(key, { ...entry, index, places: [] });
    this.all.get(key)!.places.push(place);
  }
}

const removals = new WeakMap<Run, Removals>();

/** The latest first. */
export function lossesAt({ run, place, servers }: Moment): Loss[] {
  if (run.foreign) return [];  // its logs are only what it has told
  const its = removals.get(run) ?? new Removals();
  removals.set(run, its);
  its.grow(run);
  return [...its.all.values()]
    .filter((loss) => loss.places[0]! <= place && isGone(loss, servers)).reverse();
}

// A copy may return to all logs, unless another entry is committed in its place. A snapshot may
// stand for the entry itself.
function isGone({ index, term }: Loss, servers: ServerState[]): boolean {
  const settled = servers.find(({ log, commitIndex }) => log?.[index] && commitIndex >= index);
  if (settled) return settled.log![index]!.term !== term;
  return servers.every(({ log, snapshot }) =>
    log?.[index]?.term !== term && (snapshot?.lastIncludedIndex ?? 0) < index);
}

const placeOf = ({ index, term }: Loss): string => `entry ${index} of term ${term}`;

// A client may send a command again, so its name alone is not enough.
function nameOf(loss: Loss, { servers }: Moment): string {
  const { text = "", configures } = loss;
  const isPlain = /^Set\w+=\w+$/.test(text) && !configures && servers.every(({ log }) =>
    Object.values(log ?? {}).every((each) => each.text !== text || each.term === loss.term));
  return isPlain ? text : placeOf(loss);
}

/** The question for the core. */
export function aboutLoss(loss: Loss, moment: Moment): OpenQuestion {
  const name = nameOf(loss, moment);
  const question = `Why was ${name} lost?`;
  return { question, condition: `Why was ${placeOf(loss)} lost?`,
    headings: { holds: question, fails: `Was ${name} lost?` } };
}

/** The question with the sentences that have told the loss, for a page that has no core to ask. */
export function toldLoss(loss: Loss, moment: Moment): Question {
  const { run: { facts, sentences, deeds }, place } = moment;
  const told = loss.places.filter((at) => at <= place).map((at) => {
    const { time, step } = facts[at]!;
    const sentence = sentences.find(({ steps }) => steps.includes(step));
    return `At ${clock(time)}: ${sentence?.text ?? deeds[at]}`;
  });
  return { question: aboutLoss(loss, moment).question, answer: [...new Set(told)] };
}
