// A server on the ring: its shape, its timer as an arc around it, and words beside it. A real
// button lies over it, for the keyboard and for screen readers.
import { logRange, type Standing } from "../data/cluster";
import type { ServerState } from "../data/run";
import { attribute, el, svg, text } from "../drawing/dom";
import { cross, roleWord, serverShape, shortened, termClass, termWords } from "../drawing/shapes";
import { textWidth } from "../drawing/text-width";
import type { Box, Layout, Spot } from "./ring-layout";

export interface RingServer {
  /** The layers below and above the messages: these cover a timer, but no name or number. */
  readonly ground: SVGGElement;
  readonly element: SVGGElement;
  readonly button: HTMLButtonElement;
  show(server: ServerState, time: number, marks: RingMarks): void;
}

export interface RingMarks {
  changed: boolean;
  selected: boolean;
  /** The voters whose votes are on their way to it. */
  coming: Set<string>;
  standing: Standing;
}

export function ringServer(name: string, label: string, at: number, layout: Layout): RingServer {
  const r = layout.radius;
  const spot = layout.spots[at]!;
  const grid = layout.kind === "grid";
  const hasCaption = !grid && spot.words === null && r >= 24;
  const shape = serverShape(label, r);
  const halo = svg("circle", { class: "halo", r: grid ? r + 4 : r + 13 });
  if (grid) halo.style.strokeWidth = "6px";
  const chosen = svg("circle", { class: "chosen", r: grid ? r + 5 : r + 18 });
  const timer = timerArc(r + (r < 30 ? 8 : 11));
  const words = spot.words ? wordsBeside(spot, spot.words) : hasCaption ? wordInside(r) : null;
  const transform = `translate(${spot.x} ${spot.y})`;
  const ground = svg("g", { transform }, halo, chosen, grid ? null : timer.element);
  const element = svg("g", { transform }, shape.element, words?.element);
  const reach = grid ? Math.max(12, r + 2) : r + 9;
  const button = el("button", { className: "hit", type: "button", tabIndex: -1 });
  Object.assign(button.style, { left: `${spot.x - reach}px`, top: `${spot.y - reach}px`,
    width: `${2 * reach}px`, height: `${2 * reach}px` });
  return {
    ground, element, button,
    show(server, time, marks) {
      shape.show(server);
      attribute(halo, "display", marks.changed ? null : "none");
      attribute(chosen, "display", marks.selected ? null : "none");
      if (!grid) timer.show(server, time);
      words?.show(server, marks);
      const isOutside = marks.standing === "outside" && server.running === "up";
      attribute(element, "class", isOutside ? "outside" : null);
      attribute(button, "aria-label", described(name, server, marks.standing));
      attribute(button, "aria-pressed", String(marks.selected));
      if (button.title !== name) button.title = name;
    },
  };
}

/** "B, leader, term 2, 2 entries, committed to 1", and a candidate's votes. */
function described(name: string, server: ServerState, standing: Standing): string {
  const { last } = logRange(server);
  const votes = Object.entries(server.votes ?? {}).filter(([, vote]) => vote === "granted");
  const who = `${name}, ${roleIn(server, standing)}`;
  if (server.currentTerm < 0) return who;
  return `${who}, ${termWords(server.currentTerm)}, ` +
    `${last} ${last === 1 ? "entry" : "entries"}, committed to ${server.commitIndex}` +
    (server.votes ? `, votes of ${votes.map(([voter]) => voter).join(", ")}` : "");
}

// A follower may be a learner or not a member.
function roleIn(server: ServerState, standing: Standing): string {
  const word = roleWord(server);
  if (word !== "follower" || standing === "member") return word;
  return standing === "learner" ? "learner" : "not a member";
}

interface Timer {
  readonly element: SVGGElement;
  show(server: Pick<ServerState, "deadline" | "timerSet" | "running">, time: number): void;
}

// The arc is full when the timer is set. Its knob reaches the top when the timer elapses.
export function timerArc(r: number): Timer {
  const arc = svg("path", { class: "arc" });
  const knob = svg("circle", { class: "knob", r: 3.5 });
  const element = svg("g", null, svg("circle", { class: "arc0", r }), arc, knob);
  return {
    element,
    show({ deadline, timerSet, running }, time) {
      const runs = deadline !== undefined && running === "up";
      attribute(element, "display", runs ? null : "none");
      if (!runs) return;
      const whole = Math.max(1, deadline - (timerSet ?? 0));
      const left = Math.max(0, Math.min(1, (deadline - time) / whole));
      const angle = 2 * Math.PI * (1 - Math.min(0.9999, left));
      const [x, y] = [r * Math.sin(angle), -r * Math.cos(angle)];
      const at = `${x.toFixed(2)} ${y.toFixed(2)}`;
      attribute(arc, "d", `M${at}A${r} ${r} 0 ${left > 0.5 ? 1 : 0} 1 0 ${-r}`);
      attribute(knob, "transform", `translate(${at})`);
      attribute(element, "class", left < 0.15 ? "low" : null);
    },
  };
}

interface Words {
  readonly element: SVGGElement;
  show(server: ServerState, marks: RingMarks): void;
}

const votesIn = (server: ServerState): [string, Vote][] =>
  (server.running === "down" ? [] : Object.entries(server.votes ?? {}));

const countOf = (votes: [string, Vote][]): string =>
  `${votes.filter(([, vote]) => vote === "granted").length} of ${votes.length}`;

// Below the name: the votes, or the role of a server that is no plain follower.
function wordInside(radius: number): Words {
  const line = svg("text", { class: "caption hal", y: radius * 0.2 + 7, "text-anchor": "middle" });
  return {
    element: svg("g", { class: "words" }, line),
    show(server, { standing }) {
      const votes = votesIn(server);
      const role = server.running === "up" ? roleIn(server, standing) : server.running;
      const isSaid = ["leader", "learner", "paused", "down"].includes(role);
      text(line, isSaid ? role : votes.length > 0 ? countOf(votes) : "");
    },
  };
}

// The server's role, and a pip for each voter in its election.
function wordsBeside(spot: Spot, room: Box): Words {
  const line = svg("text", { class: "rl hal", "text-anchor": "middle" });
  const pips = svg("g");
  const element = svg("g", null, line, pips);
  const [left, top] = [room.x - spot.x, room.y - spot.y];
  // The middle of a thing of this size, as near to the server as the room allows.
  const xOf = (width: number): number =>
    Math.max(left + width / 2, Math.min(left + room.width - width / 2, 0));
  const yOfOneLine = Math.max(top + 11, Math.min(top + room.height - 3, 4));
  let known = "";
  return {
    element,
    show(server, { coming, standing }) {
      const votes = votesIn(server);
      attribute(element, "class", `words ${termClass(server.currentTerm)}`);
      const role = roleIn(server, standing);
      const key = `${role} ${votes.join()} ${[...coming].join()}`;
      if (key === known) return;
      known = key;
      const count = `${countOf(votes)} votes`;
      const choices = votes.length > 0 ? [`${role}: ${count}`, count] : [role, server.running];
      const words = choices.find((each) => textWidth(each) <= room.width) ?? choices[1]!;
      text(line, words);
      attribute(line, "x", xOf(textWidth(words)));
      attribute(line, "y", votes.length > 0 ? top + 11 : yOfOneLine);
      const step = Math.min(23, (room.width - 22) / Math.max(1, votes.length - 1));
      const long = (votes.length - 1) * step;
      pips.replaceChildren(...votes.map(([voter, vote], i) =>
        pip(voter, vote, coming.has(voter), i * step)));
      attribute(pips, "transform", `translate(${xOf(long + 22) - long / 2} ${top + 27})`);
    },
  };
}

type Vote = "granted" | "refused" | "asked";

// Filled: given. Dashed: on its way. Faint: none yet. Crossed: refused.
export function pip(voter: string, vote: Vote, comes: boolean, x: number): SVGGElement {
  const given = vote === "granted";
  const label = svg("text", { y: 4.3, "text-anchor": "middle", "font-weight": 600 },
    shortened(voter, 17));
  label.style.fill = given ? "var(--panel)" : "var(--ink)";
  const circle = svg("circle", { r: 10, fill: given ? "var(--l)" : "var(--panel)",
    stroke: "var(--l)", "stroke-width": 1.75,
    "stroke-dasharray": !given && comes ? "3 2.5" : undefined,
    "stroke-opacity": given || comes ? undefined : 0.4 });
  const mark = vote === "refused" ? cross(1.6, "var(--l)", 2) : null;
  return svg("g", { transform: `translate(${x} 0)` }, circle, label, mark);
}

