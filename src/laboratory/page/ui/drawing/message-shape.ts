// Messages as shapes: the shape says their kind, the colour their term. Drawn around their middle.
import type { Message } from "../data/run";
import { svg } from "./dom";
import { cross, stroke, termClass, tick } from "./marks";

/** The kind of a message decides its shape and its name. */
export type MessageKind =
  | "RequestVote" | "vote" | "refused vote" | "PreVote" | "pre-vote" | "refused pre-vote"
  | "AppendEntries" | "heartbeat" | "acknowledgement" | "refusal"
  | "InstallSnapshot" | "snapshot received" | "TimeoutNow" | "ReadIndex" | "message";

export function kindOf(message: Message): MessageKind {
  if (message.body !== undefined) return "message";
  switch (message.rpc) {
    case "RequestVote": return "RequestVote";
    case "RequestVoteResponse": return message["voteGranted"] === true ? "vote" : "refused vote";
    case "PreVote": return "PreVote";
    case "PreVoteResponse":
      return message["voteGranted"] === true ? "pre-vote" : "refused pre-vote";
    case "AppendEntries": return message.entries?.length ? "AppendEntries" : "heartbeat";
    case "AppendEntriesResponse":
      return message["success"] === true ? "acknowledgement" : "refusal";
    case "InstallSnapshot": return "InstallSnapshot";
    case "InstallSnapshotResponse": return "snapshot received";
    case "TimeoutNow": return "TimeoutNow";
    case "ReadIndex": case "ReadIndexResponse": return "ReadIndex";
    default: return "message";
  }
}

/** The entries that it carries: `2^1`, or `2^1 +3`; empty: none. */
export function entriesOf(message: Message): string {
  const first = message.entries?.[0];
  if (first === undefined) return "";
  const more = message.entries!.length - 1;
  return `${Number(message["prevLogIndex"]) + 1}^${first.term}${more > 0 ? ` +${more}` : ""}`;
}

/** For people: `AppendEntries 2^1 +3`, `vote`, `InstallSnapshot to 20`. */
export function wordOf(message: Message): string {
  const kind = kindOf(message);
  if (kind === "AppendEntries") return `${kind} ${entriesOf(message)}`;
  if (kind === "InstallSnapshot") return `${kind} to ${Number(message["lastIncludedIndex"])}`;
  return kind === "message" ? message.rpc : kind;
}

function question(size: number): SVGPathElement {
  const s = size;
  const hook = `M${-3 * s} ${-2.6 * s}a${3 * s} ${3 * s} 0 1 1 ${4.6 * s} ${2.5 * s}`;
  return stroke(`${hook}q${-1.6 * s} ${s} ${-1.6 * s} ${2.3 * s}m0 ${3.3 * s}v.01`, "var(--o)", 2);
}

const filled = { fill: "var(--f)", stroke: "var(--l)", "stroke-width": 1.5 };
const hollow = { fill: "var(--panel)", stroke: "var(--l)", "stroke-width": 2 };
const diamond = (r: number): string => `M0 ${-r}L${r} 0L0 ${r}L${-r} 0Z`;
const hexagon = (s: number): string =>
  `M${-11 * s} ${-6.5 * s}L0 ${-13 * s}L${11 * s} ${-6.5 * s}v${13 * s}L0 ${13 * s}` +
  `L${-11 * s} ${6.5 * s}Z`;

function pill(width: number, height: number, radius: number, look: object): SVGRectElement {
  return svg("rect", { x: -width / 2, y: -height / 2, width, height, rx: radius, ...look });
}

// A label of 12 pixels on a filled shape.
function label(content: string): SVGTextElement {
  const text = svg("text", { y: 4.5, "text-anchor": "middle", class: "mono" }, content);
  text.style.fill = "var(--o)";
  text.style.fontWeight = "600";
  return text;
}

/** The width of an AppendEntries with its first entry written on it. */
const boxWidth = (entries: string): number => Math.max(38, entries.length * 7.3 + 14);

/** From the middle of the shape to its end on either side. */
export function reachOf(message: Message): number {
  const kind = kindOf(message);
  if (kind === "AppendEntries") return boxWidth(entriesOf(message)) / 2;
  if (kind === "heartbeat") return 8;
  return kind === "acknowledgement" || kind === "refusal" ? 11 : 14;
}

/** At size 1, about 28 pixels high, with the entries written on it. Smaller ones have no text. */
export function messageShape(message: Message, size = 1): SVGGElement {
  return svg("g", { class: termClass(message.term) }, ...shapesOf(message, size));
}

function shapesOf(message: Message, s: number): SVGElement[] {
  const kind = kindOf(message);
  const dotted = { "stroke-dasharray": "0.1 3.4", "stroke-linecap": "round", "stroke-width": 2.25 };
  const answer = (granted: boolean): SVGPathElement =>
    granted ? tick(s, "var(--l)", 2) : cross(s, "var(--l)", 2);
  switch (kind) {
    case "RequestVote":
      return [svg("path", { d: diamond(14 * s), ...filled }), question(s)];
    case "PreVote":
      return [svg("path", { d: diamond(14 * s), ...filled, ...dotted, stroke: "var(--l)" }),
        question(s)];
    case "vote": case "refused vote":
      return [svg("path", { d: diamond(13 * s), ...hollow }), answer(kind === "vote")];
    case "pre-vote": case "refused pre-vote":
      return [svg("path", { d: diamond(13 * s), ...hollow, ...dotted }),
        answer(kind === "pre-vote")];
    case "AppendEntries": {
      const entries = entriesOf(message);
      if (s < 1) return [pill(30 * s, 20 * s, 3, filled)];
      return [pill(boxWidth(entries), 22, 4, filled), label(entries)];
    }
    case "heartbeat":
      return [svg("circle", { r: 7.5 * s, ...filled }),
        svg("circle", { r: 2 * s, fill: "var(--o)" })];
    case "acknowledgement": case "refusal":
      return [pill(20 * s, 16 * s, 8 * s, hollow),
        kind === "refusal" ? cross(0.8 * s, "var(--l)") : tick(0.75 * s, "var(--l)")];
    case "InstallSnapshot":
      return [svg("path", { d: hexagon(s), ...filled }),
        stroke(`M${-4 * s} ${-3 * s}h${8 * s}m0 ${3.5 * s}h${-8 * s}m0 ${3.5 * s}h${8 * s}`,
          "var(--o)", 1.5)];
    case "snapshot received":
      return [svg("path", { d: hexagon(0.85 * s), ...hollow }), tick(0.75 * s, "var(--l)")];
    case "TimeoutNow":
      return [svg("path", { d: `M0 ${-13 * s}L${13 * s} ${10 * s}H${-13 * s}Z`, ...filled }),
        stroke(`M0 ${-4 * s}v${6 * s}m0 ${4 * s}v.01`, "var(--o)", 2)];
    case "ReadIndex":
      return [svg("circle", { r: 8 * s, ...hollow, "stroke-width": 3 })];
    default:
      return [pill(24 * s, 18 * s, 9 * s, filled)];
  }
}

/** For a line of text with wordOf(): 26 by 20 pixels, hidden from screen readers. */
export function messageIcon(message: Message): SVGSVGElement {
  const shape = messageShape(message, 0.65);
  return svg("svg", { width: 26, height: 20, viewBox: "-13 -10 26 20", "aria-hidden": "true",
    overflow: "visible" }, shape);
}
