// The actions on a server, a link or a message, as lines of a scenario (docs/scenarios.md).
import { leaderOf } from "../data/cluster";
import { cutsBy } from "../data/cuts";
import type { Action } from "../data/landing";
import type { Moment } from "../data/moment";
import { type Flight, flightsOf } from "../drawing/flights";
import { roleWord, wordOf } from "../drawing/shapes";

export interface Choice extends Action {
  /** "Crash" */
  name: string;
  /** The key that chooses it in the menu. */
  key?: string;
}

/** One direction of a link. Servers count from 0. */
export type Way = [from: number, to: number];

/** Virtual time in whole microseconds. */
export const nowOf = ({ run, place, time }: Moment): number =>
  Math.max(run.facts[place]!.time, Math.floor(time));

const span = (time: number): string => `${Math.max(0, time) / 1000} ms`;

/** The next command of a client: SetX=13 after SetX=12. */
function commandAfter(text: string): string {
  const used = [...text.matchAll(/\bSetX=(\d{1,9})\b/g)].map((found) => Number(found[1]));
  return `SetX=${Math.max(0, ...used) + 1}`;
}

/** A client's next command to `server` or else to the leader. null if that server is not up. */
export function request(moment: Moment, text: string, server: number | null): Choice | null {
  const leader = leaderOf(moment.servers);
  const to = server ?? leader;
  if (to === null || moment.servers[to]!.running !== "up") return null;
  const command = commandAfter(text);
  const name = moment.run.servers[to]!;
  return {
    name: "Client request", key: "r", says: `a client sends ${command} to ${name}`,
    lines: [`propose: ${to === leader ? command : `{command: ${command}, to: ${name}}`}`],
  };
}

export function serverChoices(moment: Moment, server: number, text: string): Choice[] {
  const { run, servers } = moment;
  const name = run.servers[server]!;
  const its = servers[server]!;
  const one = (word: string, key: string, verb: string, says: string): Choice =>
    ({ name: word, key, lines: [`${verb}: ${name}`], says: `${name} ${says}` });
  if (its.running === "down") return [one("Restart", "c", "restart", "restarts")];
  const leader = leaderOf(servers);
  const isUp = its.running === "up";
  const canLead = isUp && leader !== null && leader !== server;
  const apart = separated(moment, server);
  return [
    one("Crash", "c", "crash", "crashes"),
    its.running === "paused" ? one("Resume", "z", "resume", "resumes")
      : one("Pause", "z", "pause", "pauses"),
    isUp && its.role !== "leader" && one("Time out now", "t", "time out", "times out"),
    canLead && one("Transfer leadership to it", "o", "transfer", "is to lead"),
    apart,
    isUp && request(moment, text, server),
  ].filter((each): each is Choice => Boolean(each));
}

/** "B, leader, term 2" */
export const titleOf = ({ run, servers }: Moment, server: number): string =>
  `${run.servers[server]}, ${roleWord(servers[server]!)}, term ${servers[server]!.currentTerm}`;

function separated(moment: Moment, server: number): Choice | null {
  const others = moment.run.servers.map((_, other) => other).filter((other) => other !== server);
  const name = moment.run.servers[server]!;
  const cut = cutting(moment, others.map((other) => [server, other]), "Cut off");
  if (cut) return { ...cut, key: "x", says: `${name} is cut off` };
  const ways = others.flatMap((other): Way[] => [[server, other], [other, server]]);
  const heal = healing(moment, ways);
  return heal && { ...heal, name: "Connect again", key: "h", says: `${name} is connected again` };
}

/** Cuts both directions of these links. null if all of them are down. */
export function cutting(moment: Moment, links: Way[], name = "Cut"): Choice | null {
  const { servers } = moment.run;
  const cuts = cutsBy(moment.run)(moment.replay, moment.place);
  const left = links.filter(([a, b]) => !cuts.isDown(a, b) || !cuts.isDown(b, a));
  if (left.length === 0) return null;
  const groups = cuts.isCut ? null : sidesOf(servers.length, left);
  if (groups) {
    const sides = groups.map((group) => `[${group.map((each) => servers[each]).join(", ")}]`);
    const says = groups.map((group) => group.map((each) => servers[each]).join(" ")).join(" | ");
    return { name, says, lines: [`partition: [${sides.join(", ")}]`] };
  }
  const arrows = left.map(([a, b]) => `${servers[a]} <-> ${servers[b]}`);
  return { name, lines: [`cut: ${listed(arrows)}`],
    says: left.length === 1 ? `${servers[left[0]![0]]} – ${servers[left[0]![1]]} is cut`
      : `${left.length} links are cut` };
}

// The two groups between which these links, and no others, run. null if there are none.
function sidesOf(count: number, links: Way[]): number[][] | null {
  const all = Array.from({ length: count }, (_, server) => server);
  const isCut = (a: number, b: number): boolean =>
    links.some(([from, to]) => (from === a && to === b) || (from === b && to === a));
  const mine = all.filter((each) => !isCut(0, each));
  const others = all.filter((each) => isCut(0, each));
  const fits = others.length > 0 && links.length === mine.length * others.length &&
    mine.every((a) => others.every((b) => isCut(a, b)));
  return fits ? [mine, others] : null;
}

const listed = (items: string[]): string =>
  (items.length === 1 ? items[0]! : `[${items.join(", ")}]`);

/** Heals these directions. null if none of them is down. */
export function healing(moment: Moment, ways: Way[]): Choice | null {
  const { run, place, replay } = moment;
  const { isDown } = cutsBy(run)(replay, place);
  const arrow = ([a, b]: Way): string => `${run.servers[a]} -> ${run.servers[b]}`;
  const healed = ways.filter(([a, b]) => isDown(a, b));
  if (healed.length === 0) return null;
  const servers = run.servers.map((_, server) => server);
  const left = servers.flatMap((a) => servers.map((b): Way => [a, b]))
    .filter(([a, b]) => isDown(a, b) && !healed.some(([from, to]) => from === a && to === b));
  const what = healed.length === 2 ? arrow(healed[0]!).replace("->", "–") : "the network";
  const says = `${what} works`;
  if (left.length === 0) return { name: "Heal", says, lines: ["heal: all"] };
  // `mend` repairs single cuts; a partition ends as a whole.
  let at = place;
  while (at > 0 && !["partitioned", "healed"].includes(run.facts[at]!.kind)) --at;
  const lines = run.facts[at]!.kind === "partitioned"
    ? ["heal: all", `cut: ${listed(left.map(arrow))}`] : [`mend: ${listed(healed.map(arrow))}`];
  return { name: "Heal", says, lines };
}

export function linkChoices(moment: Moment, [a, b]: Way): Choice[] {
  const { run, replay, place } = moment;
  const { isDown } = cutsBy(run)(replay, place);
  const one = (from: number, to: number): Choice | null => {
    const way = `${run.servers[from]} -> ${run.servers[to]}`;
    const words = way.replace("->", "→");
    return isDown(from, to) ? null
      : { name: `Cut ${words}`, says: `${words} is cut`, lines: [`cut: ${way}`] };
  };
  const whole = cutting(moment, [[a, b]], "Cut both directions");
  const heal = healing(moment, [[a, b], [b, a]]);
  return [whole && { ...whole, key: "x" }, one(a, b), one(b, a), heal && { ...heal, key: "h" }]
    .filter((each): each is Choice => each !== null);
}

/** The messages that a person can change, by arrival. */
export const messagesOf = ({ run, place }: Moment): Flight[] =>
  flightsOf(run).underWay(place).filter((each) => !each.lost && canSettle(each))
    .sort((a, b) => a.dueAt - b.dueAt || a.sent - b.sent);

const canSettle = ({ sentAt, copy }: Flight): boolean => sentAt > 0 && !copy;

// A scenario decides the outcome of a message when the message is sent.
function settling(
  moment: Moment, flight: Flight, says: string, fate: string,
): Omit<Choice, "name"> {
  const { message: { from, to }, sentAt } = flight;
  const together = flightsOf(moment.run).sentAt(sentAt)
    .filter(({ message }) => message.from === from && message.to === to);
  return {
    at: sentAt - 1, shows: nowOf(moment),
    says: `${wordOf(flight.message)} ${from} → ${to} ${says}`,
    lines: [`message: {${from} -> ${to}: ${listed(fatesOf(together, flight, fate))}}`],
  };
}

/** Delays or hastens a message so that it has now covered this share of its way. */
export function moving(moment: Moment, flight: Flight, share: number): Choice | null {
  if (!canSettle(flight)) return null;
  const gone = Math.max(1, nowOf(moment) - flight.sentAt);
  const whole = Math.max(gone + 1, Math.min(1e7, Math.round(gone / Math.max(share, 1e-6))));
  const takes = `takes ${span(whole)}`;
  return { name: "Move", ...settling(moment, flight, takes, takes) };
}

export function messageChoices(moment: Moment, flight: Flight): Choice[] {
  const { sentAt, dueAt } = flight;
  if (!canSettle(flight)) return [];
  const flights = flightsOf(moment.run);
  const now = nowOf(moment);
  const one = (name: string, key: string, says: string, fate: string, shows = now): Choice =>
    ({ name, key, ...settling(moment, flight, says, fate), shows });
  const takes = (until: number): string => `takes ${span(until - sentAt)}`;
  return [
    one("Deliver now", "Enter", "arrives now", takes(now + 1), now + 1),
    one("Hold for a second", "l", "is held", takes(now + 1e6)),
    one("Drop", "d", "is lost", "is lost"),
    one("Duplicate", "u", "arrives twice",
      `${takes(dueAt)} and its copy ${span(dueAt + flights.usual - sentAt)}`),
  ];
}

// The outcomes of all messages sent over a link in one microsecond. Only that of `chosen` changes.
function fatesOf(together: Flight[], chosen: Flight, fate: string): string[] {
  const fates: string[] = [];
  for (const each of together) {
    const takes = span(each.dueAt - each.sentAt);
    const isLost = each.lost && !each.atReceiver;
    if (!each.copy) fates.push(each === chosen ? fate : isLost ? "is lost" : `takes ${takes}`);
    else if (together[together.indexOf(each) - 1] !== chosen) {
      fates.push(`${fates.pop()} and its copy ${takes}`);
    }
  }
  return fates;
}
