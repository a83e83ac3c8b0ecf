// What the signs of the ring and of the logs mean, for the help. The parts of the page draw them.
import type { Message, ServerState } from "../data/run";
import { el, svg } from "../drawing/dom";
import {
  cross, messageShape, serverShape, stroke, termClass, termColours,
} from "../drawing/shapes";
import { diskIcon, sampleEntry } from "../servers/log-cell";
import { pip, timerArc } from "../servers/ring-server";

type Sign = [picture: (Node | string)[], name: string, meaning: string];

const picture = (width: number, height: number, ...shapes: SVGElement[]): SVGElement =>
  svg("svg", { class: "t1", width, height, overflow: "visible",
    viewBox: `${-width / 2} ${-height / 2} ${width} ${height}` }, ...shapes);

const server = (role: ServerState["role"], running: ServerState["running"] = "up"): SVGElement => {
  const shape = serverShape("A", 16);
  shape.show({ role, running, currentTerm: 1 });
  return shape.element;
};

const icon = (...shapes: SVGElement[]): SVGElement => picture(40, 40, ...shapes);

function servers(): Sign[] {
  const timer = timerArc(20);
  timer.show({ running: "up", timerSet: 0, deadline: 3 }, 1);
  const tagged = serverShape("A", 20);
  tagged.show({ role: "follower", running: "up", currentTerm: 2 });
  const pips = [pip("A", "granted", false, -36), pip("B", "asked", true, -12),
    pip("C", "asked", false, 12), pip("D", "refused", false, 36)];
  const terms = Array.from({ length: termColours }, (_, i) =>
    el("span", { className: `term ${termClass(i + 1)}` }, i + 1));
  return [
    [[icon(server("follower"))], "Follower", "It answers the leader and candidates."],
    [[icon(server("candidate")), icon(server("preCandidate"))], "Candidate",
      "It asks for votes. Dotted: a pre-candidate, which asks whether it could win."],
    [[icon(server("leader"))], "Leader", "It takes commands and sends them to the others."],
    [[icon(server("follower", "down")), icon(server("follower", "paused"))], "Down, paused",
      "A crash leaves only the disk. A pause loses nothing."],
    [[icon(tagged.element)], "Term", "The number on a server. Each election begins a new term."],
    [terms, "Colours",
      "A colour stands for a term, also on messages and entries. After 8 they repeat."],
    [[icon(timer.element, server("follower"))], "Timer",
      "When the arc runs out, a follower starts an election, and a leader sends heartbeats."],
    [[picture(96, 24, ...pips)], "Votes",
      "Given, on its way, none yet, refused. A small ring says only how many: 2 of 5."],
    [[icon(svg("circle", { r: 17, fill: "var(--mark)" }))], "Yellow",
      "The latest step has changed this server or entry."],
  ];
}

function messages(): Sign[] {
  const shape = (rpc: string, fields: Partial<Message> = {}): SVGElement =>
    picture(fields.entries ? 40 : 28, 28,
      messageShape({ from: "A", to: "B", rpc, term: 1, ...fields }));
  const answers = (rpc: string, field: string): SVGElement[] =>
    [true, false].map((yes) => shape(`${rpc}Response`, { [field]: yes }));
  const line = (d: string): SVGElement => svg("path", { class: "cut", d });
  return [
    [[shape("RequestVote"), ...answers("RequestVote", "voteGranted")], "RequestVote",
      "A candidate asks for a vote, and gets it or not."],
    [[shape("PreVote"), ...answers("PreVote", "voteGranted")], "PreVote",
      "A trial election, which changes no term."],
    [[shape("AppendEntries", { prevLogIndex: 1, entries: [{ term: 1 }] }),
      ...answers("AppendEntries", "success")], "AppendEntries",
    "The leader sends entries, and the follower accepts or refuses them."],
    [[shape("AppendEntries")], "Heartbeat", "An AppendEntries without entries: the leader lives."],
    [[shape("InstallSnapshot"), shape("InstallSnapshotResponse")], "InstallSnapshot",
      "The leader sends a snapshot in place of old entries."],
    [[shape("TimeoutNow")], "TimeoutNow", "The leader asks another server to take over."],
    [[shape("ReadIndex")], "ReadIndex", "A follower asks the leader what a read must wait for."],
    [[picture(28, 28, cross(1.2, "var(--alarm-line)", 2.75))], "Cross",
      "A message is lost here, or the link is cut."],
    [[icon(line("M0 -18v36")),
      icon(line("M-18 0h36"), stroke("M0 -9v18", "var(--alarm-line)", 3.5))], "Cut",
    "No message crosses the dashed line. With a bar: one direction of a link is cut."],
  ];
}

function entries(): Sign[] {
  const entry = (classes: string, words = "2^1"): HTMLElement => sampleEntry(classes, words);
  const mark = (words: string): HTMLElement => el("span", { className: "mk t1" }, words);
  return [
    [[entry("")], "Entry", "2^1 is index 2 of term 1. A narrow cell shows only the term. " +
      "Pale and dashed: this server does not know it as committed."],
    [[entry("c")], "Committed", "It is safe: every later leader has it."],
    [[entry("c a")], "Applied", "The server's state machine has run the command."],
    [[entry("c cfg")], "Configuration", "It says which servers are members."],
    [[entry("ghost")], "Deleted", "It differed from the leader's log."],
    [[entry("c a", "1…5")], "Snapshot", "It stands for the entries up to this index."],
    [[diskIcon(true), diskIcon(false)], "Disk",
      "Full: the entry survives a crash. Hollow: it is being written."],
    [[mark("● match")], "matchIndex", "The leader knows that this log equals its own up to here."],
    [[mark("▲ next")], "nextIndex", "The leader sends this server the entries from here on."],
  ];
}

/** The page of a foreign program has none of these. */
const ours = ["Timer", "Votes", "PreVote", "InstallSnapshot", "TimeoutNow", "ReadIndex", "Applied",
  "Configuration", "Snapshot", "Disk", "matchIndex", "nextIndex"];

export function signs(isForeign: boolean): HTMLElement[] {
  const isUsed = ([, name]: Sign): boolean => !isForeign || !ours.includes(name);
  const groups = { Servers: servers(), "Messages and links": messages(), Logs: entries() };
  return Object.entries(groups).flatMap(([title, group]) => [
    el("h3", {}, title),
    el("ul", { className: "signs" }, ...group.filter(isUsed).map(([shapes, name, meaning]) =>
      el("li", {}, el("div", { "aria-hidden": true }, ...shapes),
        el("p", {}, el("b", {}, `${name}. `), meaning)))),
  ]);
}
