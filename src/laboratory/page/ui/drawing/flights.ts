// The messages between servers: those in flight at a moment or in a stretch of time, and those that
// have just ended.
import type { Fact, Message, Run } from "../data/run";
import { countWhile } from "../data/telling";
import { Quiet } from "./quiet";

export interface Flight {
  message: Message;
  /** Servers, from 0. */
  from: number;
  to: number;
  /** Places of the facts that sent it and ended it; Infinity: it ends later than the run. */
  sent: number;
  end: number;
  sentAt: number;
  /** Virtual time, or Infinity. */
  endAt: number;
  /** The time of arrival. A message to a paused server waits from then on. */
  dueAt: number;
  lost: boolean;
  /** Lost because its receiver is down, not on the way. */
  atReceiver: boolean;
  /** The second of two equal messages. */
  copy: boolean;
  isAnswer: boolean;
  /** A heartbeat, or an answer to one. */
  quiet: boolean;
}

export class Flights {
  /** The median time from sending to arrival. */
  readonly usual: number;
  private readonly bySent: Flight[] = [];
  private readonly byEnd: Flight[] = [];
  /** Lists of the messages in flight when one is sent. `next`: the index of the next message. */
  private readonly lists: { sent: number; next: number; flights: Flight[] }[] = [];
  private readonly servers: Map<string, number>;
  private readonly quiet = new Quiet();
  /** "time server". In the facts, messages to a paused server arrive when it resumes. */
  private readonly resumed = new Set<string>();
  /** How much of the run's lists is already here. */
  private readonly known = { facts: 0, flights: 0 };

  constructor(private readonly run: Run) {
    this.servers = new Map(run.servers.map((name, server) => [name, server]));
    this.usual = usualIn(run);
  }

  /** Adds the messages by which the run has grown. */
  grow(): void {
    const { run: { facts, flights }, known } = this;
    for (; known.facts < facts.length; ++known.facts) this.add(facts[known.facts]!, known.facts);
    for (; known.flights < flights.length; ++known.flights) {
      this.finish(...flights[known.flights]!);
    }
    this.list();
  }

  /** The messages in flight after the fact at `place`, by sending. */
  underWay(place: number): Flight[] {
    const { bySent, lists } = this;
    const before = lists[countWhile(lists.length, (i) => lists[i]!.sent <= place) - 1];
    const flights = before ? before.flights.filter((flight) => flight.end > place) : [];
    for (let i = before?.next ?? 0; i < bySent.length; ++i) {
      const flight = bySent[i]!;
      if (flight.sent > place) break;
      if (flight.end > place) flights.push(flight);
    }
    return flights;
  }

  /** The messages in flight at some time from `from` to `to`, by sending. */
  between(from: number, to: number): Flight[] {
    const { facts } = this.run;
    const place = countWhile(facts.length, (i) => facts[i]!.time < from) - 1;
    return [...this.underWay(place), ...this.sentFrom(from, to)];
  }

  sentAt(time: number): Flight[] {
    return this.sentFrom(time, time);
  }

  /** The messages that ended from `first` to `place`, or since `time`. The latest comes first. */
  ended(first: number, place: number, time: number): Flight[] {
    const { byEnd } = this;
    const flights: Flight[] = [];
    for (let i = countWhile(byEnd.length, (at) => byEnd[at]!.end <= place) - 1; i >= 0; --i) {
      const flight = byEnd[i]!;
      if (flight.end < first && flight.endAt < time) break;
      flights.push(flight);
    }
    return flights;
  }

  private sentFrom(from: number, to: number): Flight[] {
    const { bySent } = this;
    return bySent.slice(countWhile(bySent.length, (i) => bySent[i]!.sentAt < from),
      countWhile(bySent.length, (i) => bySent[i]!.sentAt <= to));
  }

  private add({ kind, message, server, time }: Fact, place: number): void {
    if (kind === "resumed") this.resumed.add(`${time} ${server}`);
    if (kind === "messageDelivered") this.quiet.arrives(message!);
    if (kind !== "messageSent" && kind !== "messageDuplicated") return;
    const [from, to] = [message!.from, message!.to].map((name) => this.servers.get(name) ?? -1);
    this.bySent.push({
      message: message!, from: from!, to: to!, sent: place, end: Infinity, sentAt: time,
      endAt: Infinity, dueAt: time + this.usual, lost: false, atReceiver: false,
      copy: kind === "messageDuplicated", isAnswer: message!.rpc.endsWith("Response"),
      quiet: message!.quiet ?? this.quiet.includes(message!),
    });
  }

  private finish(sent: number, end: number | null, fate: string): void {
    if (end === null) return;
    const { bySent, run, resumed } = this;
    const flight = bySent[countWhile(bySent.length, (i) => bySent[i]!.sent < sent)]!;
    const fact = run.facts[end]!;
    flight.end = end;
    flight.endAt = fact.time;
    flight.lost = fate === "lost";
    flight.atReceiver = fact["why"] === "receiverDown";
    const waits = resumed.has(`${fact.time} ${flight.message.to}`);
    flight.dueAt = waits ? Math.min(fact.time, flight.dueAt) : fact.time;
    this.byEnd.push(flight);
  }

  // The longer a list is, the later the next one follows. So all lists together stay short.
  private list(): void {
    for (;;) {
      const last = this.lists.at(-1);
      const next = (last?.next ?? 0) + 64 + (last?.flights.length ?? 0);
      const flight = this.bySent[next - 1];
      if (!flight) return;
      this.lists.push({ sent: flight.sent, next, flights: this.underWay(flight.sent) });
    }
  }
}

// The first thousand tell enough, and a run that grows keeps its scale.
function usualIn({ facts, flights }: Run): number {
  const times = flights.slice(0, 1000).filter(([, , fate]) => fate === "arrives")
    .map(([sent, end]) => facts[end!]!.time - facts[sent]!.time).filter((time) => time > 0)
    .sort((a, b) => a - b);
  return times[times.length >> 1] ?? 1000;
}

const known = new WeakMap<Run, Flights>();

/** Computed once for each run, and continued when the run has grown. */
export function flightsOf(run: Run): Flights {
  let flights = known.get(run);
  if (!flights) known.set(run, (flights = new Flights(run)));
  flights.grow();
  return flights;
}
