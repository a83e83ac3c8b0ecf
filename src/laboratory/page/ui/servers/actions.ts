// The actions on a server, a link or a message, as lines of a scenario (docs/scenarios.md).
import { allows } from "../data/allowed";
import { leaderOf } from "../data/cluster";
import { cutsBy } from "../data/cuts";
import type { Action } from "../data/landing";
import type { Moment } from "../data/moment";
import type { Run } from "../data/run";
import { byArrival, dueOf, type Flight, flightsOf, paceOf } from "../drawing/flights";
import { roleWord, wordOf } from "../drawing/shapes";

export interface Choice extends Action {
  /** "Crash" */
  name: string;
  /** The key that chooses it in the menu. */
  key?: string;
  /** As a task's `allowed` has it, if that is not the key of its line. */
  kind?: string;
}

export const isAllowed = ({ task }: Run, { kind, line }: Choice): boolean =>
  allows(task, kind ?? line.split(":")[0]!);

/** One direction of a link. Servers count from 0. */
export type Way = [from: number, to: number];

const span = (time: number): string => `${time / 1000} ms`;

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
    line: `propose: ${to === leader ? command : `{command: ${command}, to: ${name}}`}`,
  };
}

export function serverChoices(moment: Moment, server: number, text: string): Choice[] {
  const { run, servers } = moment;
  const name = run.servers[server]!;
  const its = servers[server]!;
  const one = (word: string, key: string, verb: string, says: string): Choice =>
    ({ name: word, key, line: `${verb}: ${name}`, says: `${name} ${says}` });
  if (its.running === "down") return [one("Restart", "c", "restart", "restarts")];
  const leader = leaderOf(servers);
  const isUp = its.running === "up";
  const canLead = isUp && leader !== null && leader !== server;
  return [
    one("Crash", "c", "crash", "crashes"),
    its.running === "paused" ? one("Resume", "z", "resume", "resumes")
      : one("Pause", "z", "pause", "pauses"),
    isUp && its.role !== "leader" && one("Time out now", "t", "time out", "times out"),
    canLead && one("Transfer leadership to it", "o", "transfer", "is to lead"),
    ...separating(moment, server),
    isUp && request(moment, text, server),
  ].filter((each): each is Choice => Boolean(each));
}

/** "B, leader, term 2" */
export const titleOf = ({ run, servers }: Moment, server: number): string =>
  `${run.servers[server]}, ${roleWord(servers[server]!)}, term ${servers[server]!.currentTerm}`;

function separating(moment: Moment, server: number): (Choice | null)[] {
  const others = moment.run.servers.map((_, other) => other).filter((other) => other !== server);
  const name = moment.run.servers[server]!;
  const links = others.map((other): Way => [server, other]);
  const cut = cutting(moment, links, "Cut off");
  const heal = healing(moment, links);
  return [cut && { ...cut, key: "x", says: `${name} is cut off` },
    heal && { ...heal, name: "Connect again", says: `${name} is connected again` }];
}

/** Cuts both directions of these links. null if all of them are down. */
export function cutting(moment: Moment, links: Way[], name = "Cut"): Choice | null {
  const { servers } = moment.run;
  const cuts = cutsBy(moment.run)(moment.replay, moment.place);
  const left = links.filter(([a, b]) => !cuts.isDown(a, b) || !cuts.isDown(b, a));
  if (left.length === 0) return null;
  const mayPart = !cuts.isCut && allows(moment.run.task, "partition");
  const groups = mayPart ? sidesOf(servers.length, left) : null;
  if (groups) {
    const sides = groups.map((group) => `[${group.map((each) => servers[each]).join(", ")}]`);
    const says = groups.map((group) => group.map((each) => servers[each]).join(" ")).join(" | ");
    return { name, says, line: `partition: [${sides.join(", ")}]` };
  }
  const arrows = left.map(([a, b]) => `${servers[a]} <-> ${servers[b]}`);
  return { name, line: `cut: ${listed(arrows)}`,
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

/** Each direction of each link. */
export function waysOf({ run: { servers } }: Moment): Way[] {
  return servers.flatMap((_, a) => servers.map((_, b): Way => [a, b])).filter(([a, b]) => a !== b);
}

/** Heals these links. null if all of them work. */
export function healing(moment: Moment, links: Way[]): Choice | null {
  const { run, place, replay } = moment;
  const { isDown } = cutsBy(run)(replay, place);
  const damaged = (all: Way[]): string[] => [...new Set(all
    .filter(([a, b]) => isDown(a, b) || isDown(b, a))
    .map(([a, b]) => `${run.servers[Math.min(a, b)]} <-> ${run.servers[Math.max(a, b)]}`))];
  const healed = damaged(links);
  if (healed.length === 0) return null;
  const isAll = healed.length === damaged(waysOf(moment)).length;
  const says = healed.length === 1 ? `${healed[0]!.replace("<->", "–")} works`
    : `${isAll ? "all" : healed.length} links work`;
  const line = allows(run.task, "heal") ? `heal: ${isAll ? "all" : listed(healed)}`
    : `mend: ${listed(healed)}`;
  return { name: "Heal", key: "h", says, line };
}

export function linkChoices(moment: Moment, [a, b]: Way): Choice[] {
  const { run, replay, place } = moment;
  const { isDown } = cutsBy(run)(replay, place);
  const one = (from: number, to: number): Choice | null => {
    const way = `${run.servers[from]} -> ${run.servers[to]}`;
    const words = way.replace("->", "→");
    return isDown(from, to) ? null : { name: `Cut ${words}`, says: `${words} is cut`,
      line: `cut: ${way}`, kind: isDown(to, from) ? "cut" : "cut one way" };
  };
  const whole = cutting(moment, [[a, b]], "Cut both directions");
  return [whole && { ...whole, key: "x" }, one(a, b), one(b, a), healing(moment, [[a, b]])]
    .filter((each): each is Choice => each !== null);
}

/** The messages that a person can change, by arrival. */
export const messagesOf = ({ run, place }: Moment): Flight[] =>
  (allows(run.task, "in flight") ? flightsOf(run).underWay(place).sort(byArrival(place)) : []);

function changing({ message, number }: Flight, says: string, fate: string): Action {
  const { from, to } = message;
  return { says: `${wordOf(message)} ${from} → ${to} ${says}`,
    line: `in flight: {${from} -> ${to}: message ${number} ${fate}}` };
}

/** Puts a message at this share of its way. It goes on from there at its own pace. */
export function moving(flight: Flight, share: number): Choice {
  const arrives = `arrives in ${span(Math.max(1, Math.round((1 - share) * paceOf(flight))))}`;
  return { name: "Move", ...changing(flight, arrives, arrives) };
}

export function messageChoices(moment: Moment, flight: Flight): Choice[] {
  const { run, replay, place, servers } = moment;
  const one = (name: string, key: string, says: string, fate = says): Choice =>
    ({ name, key, ...changing(flight, says, fate) });
  const canArrive = servers[flight.to]!.running === "up" &&
    !cutsBy(run)(replay, place).isDown(flight.from, flight.to);
  const left = Math.max(0, dueOf(flight, place) - moment.time);
  return [
    ...(canArrive ? [one("Deliver now", "Enter", "arrives now")] : []),
    one("Hold for a second", "l", "is held", `arrives in ${span(Math.max(left, 1e6))}`),
    one("Drop", "d", "is lost"),
    one("Duplicate", "u", "gets a copy",
      `gets a copy that arrives in ${span(left + flightsOf(run).usual)}`),
  ];
}
