// The roles of the servers and the cuts of the network over a whole run.
import { apply } from "../data/replay";
import type { Run, ServerState } from "../data/run";
import { countWhile } from "../data/telling";
import { shortened } from "./shapes";

/** The time in which a server stays in one role and one term. */
export interface Band {
  from: number;
  until: number;
  running: ServerState["running"];
  role: ServerState["role"];
  term: number;
}

/** The time in which the same links are down. */
export interface Cut {
  from: number;
  until: number;
  /** The servers that reach each other; null if the cuts form no such groups. */
  groups: number[][] | null;
  /** The servers after which another group begins, in the order of the lanes. */
  borders: number[];
  /** For people: "A | B C", or "A – C, A → B" for single links. */
  text: string;
}

export class Lanes {
  /** By server. */
  readonly bands: Band[][];
  /** By time; one ends before the next begins. */
  readonly cuts: Cut[] = [];
  private readonly network = Object.create(null) as { down?: Down };
  private known = 0;

  constructor(private readonly run: Run) {
    this.bands = run.servers.map(() => []);
  }

  /** Adds the changes by which the run has grown. */
  grow(): void {
    const { run, cuts } = this;
    const { changes, facts, end } = run;
    // The last bands and cuts go on, unless a change ends them.
    const isCut = Object.keys(this.network.down ?? {}).length > 0;
    for (const last of [...this.bands.map((bands) => bands.at(-1)), isCut && cuts.at(-1)]) {
      if (last) last.until = end;
    }
    for (; this.known < changes.length; ++this.known) {
      const [place, server, patch] = changes[this.known]!;
      const { time } = facts[place]!;
      if (server === 0) {
        apply(this.network as Record<string, unknown>, patch);
        addCut(cuts, time, run, this.network.down ?? {});
      } else {
        addBand(this.bands[server - 1]!, time, end, patch as Partial<ServerState>);
      }
    }
  }

  cutAt(time: number): Cut | undefined {
    const { cuts } = this;
    const cut = cuts[countWhile(cuts.length, (i) => cuts[i]!.from <= time) - 1];
    return cut && time < cut.until ? cut : undefined;
  }
}

const known = new WeakMap<Run, Lanes>();

/** Computed once for each run, and continued when the run has grown. */
export function lanesOf(run: Run): Lanes {
  let lanes = known.get(run);
  if (!lanes) known.set(run, (lanes = new Lanes(run)));
  lanes.grow();
  return lanes;
}

// A state that lasts no time has no band.
function addBand(bands: Band[], from: number, until: number, now: Partial<ServerState>): void {
  const last = bands.at(-1);
  const running = now.running ?? last?.running ?? "up";
  const role = now.role ?? last?.role ?? "follower";
  const term = now.currentTerm ?? last?.term ?? 0;
  if (last && last.running === running && last.role === role && last.term === term) return;
  if (last) last.until = from;
  if (last && last.from === from) bands.pop();
  const before = bands.at(-1);
  if (before?.running === running && before.role === role && before.term === term) {
    before.until = until;
  } else {
    bands.push({ from, until, running, role, term });
  }
}

type Down = Record<string, Record<string, true>>;

function addCut(cuts: Cut[], from: number, run: Run, down: Down): void {
  const last = cuts.at(-1);
  if (last && last.until > from) last.until = from;
  if (last && last.from === from) cuts.pop();
  const links = linksOf(run.servers, down);
  if (links.length === 0) return;
  const groups = groupsOf(run.servers, down);
  const names = run.servers.map(nameOf);
  const text = groups
    ? groups.map((group) => group.map((server) => names[server]).join(" ")).join(" | ")
    : links.length > 4 ? `${links.length} links are cut` : links.join(", ");
  cuts.push({ from, until: run.end, groups, borders: groups ? bordersOf(groups) : [], text });
}

function bordersOf(groups: number[][]): number[] {
  const groupOf = groups.flatMap((group, its) => group.map((server) => [server, its] as const))
    .sort(([a], [b]) => a - b).map(([, its]) => its);
  return [...groupOf.keys()].filter((server) =>
    server + 1 < groupOf.length && groupOf[server] !== groupOf[server + 1]);
}

const nameOf = (name: string): string => shortened(name, 60);
const isDown = (down: Down, from: string, to: string): boolean => down[from]?.[to] === true;

function linksOf(names: string[], down: Down): string[] {
  const links: string[] = [];
  names.forEach((a, i) => names.slice(i + 1).forEach((b) => {
    const [there, back] = [isDown(down, a, b), isDown(down, b, a)];
    const [one, other] = [nameOf(a), nameOf(b)];
    if (there && back) links.push(`${one} – ${other}`);
    else if (there || back) links.push(there ? `${one} → ${other}` : `${other} → ${one}`);
  }));
  return links;
}

// null unless all links within the groups work, and none between them.
function groupsOf(names: string[], down: Down): number[][] | null {
  const groups: number[][] = [];
  names.forEach((name, server) => {
    const its = groups.find((group) => !isDown(down, names[group[0]!]!, name));
    if (its) its.push(server);
    else groups.push([server]);
  });
  const groupOf = new Map(groups.flatMap((group) => group.map((server) => [server, group])));
  const fits = names.every((a, i) => names.every((b, j) =>
    i === j || isDown(down, a, b) === (groupOf.get(i) !== groupOf.get(j))));
  return fits ? groups : null;
}
