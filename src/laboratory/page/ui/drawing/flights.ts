// The messages between servers: those in flight at a moment or in a stretch of time, and those that
// have just ended.
import type { When } from "../data/moment";
import type { Fact, Message, Run } from "../data/run";
import { countWhile } from "../data/telling";
import { Quiet } from "./quiet";

export interface Flight {
  message: Message;
  /** Servers, from 0. */
  from: number;
  to: number;
  /** On its link, from 1. A scenario names it so. */
  number: number;
  /** Places of the facts that sent it and ended it; Infinity: it ends later than the run. */
  sent: number;
  end: number;
  sentAt: number;
  /** Virtual time, or Infinity. */
  endAt: number;
  /** The time of arrival. A message to a paused server waits from then on. */
  dueAt: number;
  /** Steps have changed that time. Until each, it was `due` then. */
  delays: { place: number; time: number; due: number }[];
  lost: boolean;
  /** Lost because its receiver is down, not on the way. */
  atReceiver: boolean;
  /** The second of two equal messages. */
  copy: boolean;
  isAnswer: boolean;
  /** A heartbeat, or an answer to one. */
  quiet: boolean;
}

/** The share of its way after which a cut link loses a message. The link has its cross there. */
export const breaks = 0.5;

/** Whether it is lost at that cross. A step loses a message wherever it is. */
export const isCutOff = ({ lost, atReceiver, endAt, dueAt }: Flight): boolean =>
  lost && !atReceiver && endAt >= dueAt;

/** The time that its whole way takes if no step changes that. */
export const paceOf = ({ delays, dueAt, sentAt }: Flight): number =>
  Math.max(1, (delays[0]?.due ?? dueAt) - sentAt);

/** When it is due, as far as steps have changed that until `place`. */
export const dueOf = ({ delays, dueAt }: Flight, place: number): number =>
  delays.find((each) => each.place > place)?.due ?? dueAt;

export const byArrival = (place: number) => (a: Flight, b: Flight): number =>
  dueOf(a, place) - dueOf(b, place) || a.sent - b.sent;

/** The share of its way that it has covered. A message that is held creeps on from where it was. */
export function shareOf(flight: Flight, { place, time }: When): number {
  const pace = paceOf(flight);
  let leg = { share: 0, from: flight.sentAt, to: dueOf(flight, -1) };
  const shareAt = (now: number): number =>
    (now >= leg.to ? 1 : leg.share + ((1 - leg.share) * (now - leg.from)) / (leg.to - leg.from));
  for (const delay of flight.delays.filter((each) => each.place <= place)) {
    const to = dueOf(flight, delay.place);
    const left = (to - delay.time) / pace;
    leg = { share: left <= 1 ? 1 - left : shareAt(delay.time), from: delay.time, to };
  }
  return shareAt(Math.min(time, flight.endAt)) * (isCutOff(flight) ? breaks : 1);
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
  private readonly byLink: Flight[][] = [];
  /** How much of the run's lists is already here. */
  private readonly known = { facts: 0, flights: 0, delays: 0 };

  constructor(private readonly run: Run) {
    this.servers = new Map(run.servers.map((name, server) => [name, server]));
    this.usual = usualIn(run);
  }

  /** Adds the messages by which the run has grown. */
  grow(): void {
    const { run: { facts, flights, delays }, known } = this;
    for (; known.facts < facts.length; ++known.facts) this.add(facts[known.facts]!, known.facts);
    for (; known.flights < flights.length; ++known.flights) {
      this.finish(...flights[known.flights]!);
    }
    for (; known.delays < delays.length; ++known.delays) {
      const [place, from, to, number, due] = delays[known.delays]!;
      this.on(from, to)[number - 1]!.delays.push({ place, time: facts[place]!.time, due });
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

  private on(from: number, to: number): Flight[] {
    return (this.byLink[from * this.servers.size + to] ??= []);
  }

  private add({ kind, message, time }: Fact, place: number): void {
    if (kind === "messageDelivered") this.quiet.arrives(message!);
    if (kind !== "messageSent" && kind !== "messageDuplicated") return;
    const [from, to] = [message!.from, message!.to].map((name) => this.servers.get(name) ?? -1);
    const link = this.on(from!, to!);
    link.push({
      message: message!, from: from!, to: to!, number: link.length + 1, sent: place, end: Infinity,
      sentAt: time, endAt: Infinity, dueAt: time + this.usual, delays: [], lost: false,
      atReceiver: false,
      copy: kind === "messageDuplicated", isAnswer: message!.rpc.endsWith("Response"),
      quiet: message!.quiet ?? this.quiet.includes(message!),
    });
    this.bySent.push(link.at(-1)!);
  }

  private finish(sent: number, end: number | null, fate: string, due?: number): void {
    const { bySent, run } = this;
    const flight = bySent[countWhile(bySent.length, (i) => bySent[i]!.sent < sent)]!;
    flight.dueAt = due ?? run.facts[end ?? -1]?.time ?? flight.dueAt;
    if (end === null) return;
    const fact = run.facts[end]!;
    flight.end = end;
    flight.endAt = fact.time;
    flight.lost = fate === "lost";
    flight.atReceiver = fact["why"] === "receiverDown";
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
