// Part of a run as text that other tools read.
import type { Run } from "../data/run";

/** One fact a line, as docs/trace.schema.json describes it. */
export const jsonLines = (run: Run): string =>
  run.facts.map((fact) => `${JSON.stringify(fact)}\n`).join("");

const oneLine = (text: string, most = 200): string => {
  const plain = text.slice(0, 4 * most).replace(/\s+/gu, " ").trim();
  return plain.length > most ? `${plain.slice(0, most)}…` : plain;
};

// Writes characters that have a meaning in Mermaid by their number.
const forMermaid = (text: string): string =>
  oneLine(text).replace(/[#;:<>{}"%$&ﬂ¶\\]/g, (sign) => `#${sign.charCodeAt(0)};`) || " ";

/** A sequence diagram for Mermaid. `shown`: the places at which its messages are sent. */
export function mermaid(run: Run, first: number, last: number, shown: Set<number>): string {
  const number = new Map(run.servers.map((name, server) => [name, server + 1]));
  const arrows = new Map<number, string>();
  const noted = new Set(run.notes.map(([place]) => place));
  for (const [sent, end, fate] of run.flights) {
    const message = run.facts[sent]?.message;
    if (!message || end === null || !shown.has(sent)) continue;
    const deed = run.deeds[sent] ?? "";
    const words = deed.slice(deed.indexOf(": ") + 2) || message.rpc;
    const arrow = fate === "lost" ? "-x" : message.rpc.endsWith("Response") ? "-->>" : "->>";
    arrows.set(end, `s${number.get(message.from)}${arrow}s${number.get(message.to)}: ` +
      forMermaid(words));
  }
  const everywhere = run.servers.length > 1 ? `s1,s${run.servers.length}` : "s1";
  const lines = run.facts.slice(first, last + 1).flatMap((fact, i) => {
    const place = first + i;
    const arrow = arrows.get(place);
    if (arrow !== undefined) return [arrow];
    if (!noted.has(place)) return [];
    const over = fact.server === undefined ? everywhere : `s${number.get(fact.server)}`;
    return [`Note over ${over}: ${forMermaid(run.deeds[place] ?? fact.kind)}`];
  });
  const participants = run.servers.map((name, server) =>
    `participant s${server + 1} as ${forMermaid(name)}`);
  return `${["sequenceDiagram", ...participants, ...lines].join("\n  ")}\n`;
}

/**
 * A log for ShiViz. Its first line is the regular expression that reads the others. The second line
 * is empty: the log has a single run. The vector clocks begin with the stretch.
 */
export function shiViz(run: Run, first: number, last: number): string {
  const names = hosts(run.servers);
  const clocks = new Map(run.servers.map((name) => [name, new Map<string, number>()]));
  const sentAt = new Map(run.flights.map(([sent, end]) => [end, sent]));
  const sent = new Map<number, Map<string, number>>();
  const lines: string[] = [];
  for (let place = first; place <= last; ++place) {
    const fact = run.facts[place]!;
    const clock = clocks.get(fact.server ?? "");
    if (!clock) continue;
    const host = names.get(fact.server!)!;
    if (fact.kind === "messageDelivered") {
      for (const [other, count] of sent.get(sentAt.get(place) ?? -1) ?? []) {
        clock.set(other, Math.max(count, clock.get(other) ?? 0));
      }
    }
    clock.set(host, (clock.get(host) ?? 0) + 1);
    if (fact.kind === "messageSent" || fact.kind === "messageDuplicated") {
      sent.set(place, new Map(clock));
    }
    lines.push(`${host} ${JSON.stringify(Object.fromEntries(clock))}`,
      `${fact.time / 1000} ms: ${oneLine(run.deeds[place] ?? fact.kind)}`);
  }
  return ["(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)", "", ...lines, ""].join("\n");
}

// A blank separates a host from its clock, so a name may hold none. ShiViz keeps its hosts in an
// object, so no host may have the name of a property that every object has.
function hosts(servers: string[]): Map<string, string> {
  const names = new Map<string, string>();
  const taken = new Set<string>();
  for (const server of servers) {
    const plain = server.slice(0, 60).replace(/[\s{}]+/gu, "_") || "_";
    let name = plain;
    for (let i = 2; taken.has(name) || name in Object.prototype; ++i) name = `${plain}_${i}`;
    taken.add(name);
    names.set(server, name);
  }
  return names;
}
