// A server as a shape: its outline shows the role, its colour and a number the term. A server that
// is paused or down carries a tag. Drawn around its middle, and changed in place.
import type { ServerState } from "../data/run";
import { svg, attribute } from "./dom";
import { cross, termClass } from "./marks";

export type ServerLook = Pick<ServerState, "running" | "role" | "currentTerm">;

export interface ServerShape {
  readonly element: SVGGElement;
  show(server: ServerLook): void;
}

const graphemes = new Intl.Segmenter(undefined, { granularity: "grapheme" });
const partsOf = (text: string): string[] => Array.from(graphemes.segment(text), (s) => s.segment);
const isWide = (part: string): boolean => (part.codePointAt(0) ?? 0) >= 0x1100;
const widthOf = (parts: string[], size: number): number =>
  parts.reduce((sum, part) => sum + (isWide(part) ? 1.05 : 0.6) * size, 0);

/** As much of a name as fits, without its middle: names often differ in their last letters. */
export function shortened(name: string, width: number, size = 12): string {
  const long = name.length > 160;
  const parts = partsOf(long ? name.slice(0, 80) : name);
  if (!long && widthOf(parts, size) <= width) return name;
  const ends = long ? partsOf(name.slice(-80)) : parts;
  for (let kept = Math.min(parts.length - 1, Math.floor(width / size / 0.5)); kept > 1; --kept) {
    const start = parts.slice(0, Math.ceil(kept / 2));
    const end = ends.slice(ends.length - Math.floor(kept / 2));
    if (widthOf([...start, "…", ...end], size) <= width) return [...start, "…", ...end].join("");
  }
  return parts[0] ?? "";
}

/** "leader", "leader, paused" or "down". */
export function roleWord(server: ServerLook): string {
  if (server.running === "down") return "down";
  const role = server.role === "preCandidate" ? "pre-candidate" : server.role;
  return server.running === "paused" ? `${role}, paused` : role;
}

/** "term 2" after `before`, or nothing for a server that does not tell its term. */
export const termWords = (term: number, before = ""): string =>
  (term < 0 ? "" : `${before}term ${term}`);

const outlines = { server: 1.75, follower: 1.75, preCandidate: 2.75, candidate: 3.5, leader: 5 };

// The circle, and for a leader the thin ring inside; small ones have finer lines.
function outline(server: ServerLook, r: number): SVGElement[] {
  const fine = r < 20 ? 0.65 : 1;
  const around = 2 * Math.PI * r;
  const dashes = (wanted: number, share: number): string => {
    const each = around / Math.max(6, Math.round(around / wanted));
    return `${each * share} ${each * (1 - share)}`;
  };
  if (server.running === "down") {
    const lines: string[] = [];
    for (let at = -r + 4; at < r; at += 7) {
      const half = Math.sqrt(Math.max(0, (r - 1.5) ** 2 - at ** 2));
      const [x, y] = [at * Math.SQRT1_2, at * Math.SQRT1_2];
      const reach = half * Math.SQRT1_2;
      lines.push(`M${x - reach} ${y + reach}L${x + reach} ${y - reach}`);
    }
    return [
      svg("circle", { r, fill: "var(--sunk)" }),
      svg("path", { d: lines.join(""), stroke: "var(--line2)", "stroke-width": 1.5 }),
      svg("circle", { r, fill: "none", stroke: "var(--edge)", "stroke-width": 2 * fine,
        "stroke-dasharray": dashes(6 * fine, 0.35) }),
    ];
  }
  const look = { fill: "var(--panel)", stroke: "var(--l)",
    "stroke-width": outlines[server.role] * fine };
  if (server.role === "leader" && r >= 12) {
    return [svg("circle", { r, ...look }),
      svg("circle", { r: r - 6.5 * fine, fill: "none", stroke: "var(--l)", "stroke-width": 1.25 })];
  }
  if (server.role === "candidate") {
    return [svg("circle", { r, ...look, "stroke-dasharray": dashes(15 * fine, 0.6) })];
  }
  if (server.role === "preCandidate") {
    return [svg("circle", { r, ...look, "stroke-linecap": "round",
      "stroke-dasharray": `0.1 ${around / Math.round(around / (7 * fine)) - 0.1}` })];
  }
  return [svg("circle", { r, ...look })];
}

// At the upper left: bars for a pause, a cross for a server that is down.
function tag(running: ServerLook["running"], r: number): SVGGElement | null {
  if (running === "up") return null;
  const s = r < 20 ? 0.5 : r < 30 ? 0.8 : 1;
  const at = r - (r < 20 ? 2 : 8);
  return svg("g", { transform: `translate(${-at} ${-at})` },
    svg("circle", { r: 11 * s, fill: "var(--ink)", stroke: "var(--panel)", "stroke-width": 2 * s }),
    running === "down"
      ? cross(s, "var(--panel)", 2.25 * s)
      : svg("path", { d: `M${-2.5 * s} ${-4 * s}v${8 * s}m${5 * s} 0v${-8 * s}`,
        stroke: "var(--panel)", "stroke-width": 2.5 * s }));
}

function termTag(term: number, r: number): SVGGElement {
  const height = r < 30 ? 20 : 24;
  const width = Math.max(height, String(term).length * 8 + 10);
  const number = svg("text", { y: 4.5, "text-anchor": "middle" }, term);
  number.style.fill = "var(--o)";
  number.style.fontWeight = "700";
  const at = r - 5;
  return svg("g", { transform: `translate(${at + (width - height) / 2} ${-at})` },
    svg("rect", { x: -width / 2, y: -height / 2, width, height, rx: height / 2, fill: "var(--f)",
      stroke: "var(--panel)", "stroke-width": 2 }),
    number);
}

function nameOn(name: string, r: number): SVGTextElement | null {
  const room = 2 * (r < 20 ? r - 3 : r - 8);
  const size = r < 20 ? 12 : widthOf(partsOf(name.slice(0, 80)), r < 30 ? 14 : 18) <= room
    ? (r < 30 ? 14 : 18) : 12;
  const shown = shortened(name, room, size);
  if (r < 15 && shown !== name) return null;
  const text = svg("text", { class: "name", y: size * 0.36, "text-anchor": "middle" }, shown);
  text.style.fontSize = `${size}px`;
  text.style.fontWeight = "650";
  text.style.paintOrder = "stroke";
  text.style.stroke = "var(--panel)";
  return text;
}

/** With 20 pixels of radius or more the term stands at the upper right. */
export function serverShape(name: string, radius: number): ServerShape {
  const element = svg("g");
  const label = nameOn(name, radius);
  let known = "";
  return {
    element,
    show(server) {
      const look = `${server.running} ${server.role} ${server.currentTerm}`;
      if (look === known) return;
      known = look;
      attribute(element, "class", termClass(server.currentTerm));
      const parts: Element[] = outline(server, radius);
      if (label) {
        label.style.strokeWidth = server.running === "down" ? "6px" : "0";
        parts.push(label);
      }
      if (radius >= 20 && server.running !== "down" && server.currentTerm >= 0) {
        parts.push(termTag(server.currentTerm, radius));
      }
      const mark = tag(server.running, radius);
      if (mark) parts.push(mark);
      element.replaceChildren(...parts);
    },
  };
}

/** For a line of text, beside the server's name. Hidden from screen readers. */
export function serverIcon(name: string, size = 28): ServerShape & { svg: SVGSVGElement } {
  const shape = serverShape(name, size / 2 - 2);
  const half = size / 2;
  const icon = svg("svg", { width: size, height: size, viewBox: `${-half} ${-half} ${size} ${size}`,
    "aria-hidden": "true", overflow: "visible" }, shape.element);
  return { ...shape, svg: icon };
}
