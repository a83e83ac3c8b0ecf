// The lanes of a space-time diagram: a band for each role in the colour of its term, and behind
// them the cuts of the network.
import { svg } from "../drawing/dom";
import type { Band } from "../drawing/lanes";
import { termClass } from "../drawing/shapes";
import { halfBand, Paths, xOf, yOf, type Boxes, type Label, type Sight } from "./sight";

const round = (x: number): number => Math.round(x * 10) / 10;
const box = (x: number, y: number, width: number, height: number): string =>
  `M${round(x)} ${round(y)}h${round(width)}v${round(height)}h${round(-width)}z`;

export function drawBands(sight: Sight, labels: Label[]): SVGElement[] {
  const paths = new Paths();
  const marks: SVGElement[] = [];
  sight.lanes.bands.forEach((bands, server) => {
    const y = yOf(sight, server);
    for (const band of bands) {
      const from = Math.max(xOf(sight, band.from), sight.left);
      const until = Math.min(xOf(sight, band.until), sight.right);
      if (until <= from) continue;
      drawBand(paths, band, from, Math.max(0.5, until - from), y, halfBand(sight));
      if (band.running === "down" && from > sight.left) marks.push(crashMark(from, y));
    }
    for (const [first, last] of terms(bands)) {
      const width = String(first.term).length * 8 + 12;
      const [from, until] = [xOf(sight, first.from), xOf(sight, last.until)];
      if (first.term < 0) continue;
      if (until - from < width || until < sight.left || from > sight.right) continue;
      const element = termTag(first.term, width, Math.min(20, sight.lane - 3));
      labels.push({ element, from: from + width / 2 - 1, until: until - width / 2, y, width });
    }
  });
  return [...paths.elements(), ...marks];
}

// The first and the last band of each stretch in one role and term. A pause does not end a stretch.
function terms(bands: Band[]): [Band, Band][] {
  const all: [Band, Band][] = [];
  for (const band of bands) {
    const last = all.at(-1);
    if (band.running === "down") continue;
    if (last?.[1].until === band.from && last[1].role === band.role && last[1].term === band.term) {
      last[1] = band;
    } else {
      all.push([band, band]);
    }
  }
  return all;
}

function drawBand(
  paths: Paths, band: Band, x: number, width: number, y: number, half: number,
): void {
  const term = termClass(band.term);
  const ends = (reach: number): string =>
    `M${round(x)} ${y - reach}h${round(width)}M${round(x)} ${y + reach}h${round(width)}`;
  const thin = Math.max(1.5, half * 0.36);
  if (band.running === "down") {
    paths.add("down", { stroke: "var(--line2)", "stroke-width": 1.5, "stroke-dasharray": "1 5" },
      `M${round(x)} ${y}h${round(width)}`);
  } else if (band.role === "leader") {
    paths.add(`leader ${term}`, { class: term, fill: "var(--f)" },
      box(x, y - half, width, 2 * half));
    paths.add(`line ${term}`,
      { class: term, fill: "none", stroke: "var(--l)", "stroke-width": 1.5 }, ends(half + 3));
  } else if (band.role === "candidate") {
    paths.add(`candidate ${term}`, { class: term, fill: "var(--sft)", stroke: "var(--l)",
      "stroke-width": 2, "stroke-dasharray": "5 3" }, box(x, y - half, width, 2 * half));
  } else {
    paths.add(term, { class: term, fill: "var(--f)", stroke: "var(--l)", "stroke-width": 0.75 },
      box(x, y - thin, width, 2 * thin));
    if (band.role === "preCandidate") {
      paths.add(`dots ${term}`, { class: term, fill: "none", stroke: "var(--l)",
        "stroke-width": 2.25, "stroke-linecap": "round", "stroke-dasharray": "0.1 4.5" },
        ends(half));
    }
  }
  if (band.running === "paused") hatch(paths, x, width, y, half + 4);
}

function hatch(paths: Paths, x: number, width: number, y: number, half: number): void {
  paths.add("paused", { fill: "var(--panel)", "fill-opacity": 0.55, stroke: "var(--edge)" },
    box(x, y - half, width, 2 * half));
  const lines: string[] = [];
  for (let at = x; at < x + width; at += 7) {
    const reach = Math.min(2 * half, x + width - at);
    lines.push(`M${round(at)} ${round(y + half)}l${round(reach)} ${round(-reach)}`);
  }
  paths.add("hatch", { fill: "none", stroke: "var(--edge)", "stroke-width": 1.5 }, lines.join(""));
}

const crashMark = (x: number, y: number): SVGElement =>
  svg("g", { transform: `translate(${round(x)} ${y})` },
    svg("circle", { r: 7, fill: "var(--ink)", stroke: "var(--panel)", "stroke-width": 1.5 }),
    svg("path", { d: "M-2.5 -2.5l5 5m0 -5l-5 5", stroke: "var(--panel)", "stroke-width": 1.75,
      "stroke-linecap": "round" }));

function termTag(term: number, width: number, height: number): SVGGElement {
  const number = svg("text", { y: 4.3, "text-anchor": "middle" }, term);
  number.style.fill = "var(--o)";
  number.style.fontWeight = "700";
  return svg("g", { class: termClass(term) },
    svg("rect", { x: -width / 2, y: -height / 2, width, height, rx: height / 2, fill: "var(--f)",
      stroke: "var(--panel)", "stroke-width": 2 }),
    number);
}

/** Draws a dashed line between the groups. If the cuts form no groups, it runs above all lanes. */
export function drawCuts(sight: Sight, labels: Label[], boxes: Boxes): SVGElement[] {
  const paths = new Paths();
  for (const cut of sight.lanes.cuts) {
    const from = Math.max(xOf(sight, cut.from), sight.left);
    const until = Math.min(xOf(sight, cut.until), sight.right);
    if (until <= from) continue;
    const { borders } = cut;
    for (const [first, last] of blocks(borders, sight.run.servers.length)) {
      paths.add("group", { fill: "var(--sunk)", stroke: "var(--line)" },
        box(from, yOf(sight, first) - sight.lane / 2 + 3, until - from,
          sight.lane * (last - first + 1) - 6));
    }
    const lines = borders.length > 0 ? borders.map((after) => yOf(sight, after) + sight.lane / 2)
      : [sight.top - 10];
    for (const y of lines) {
      boxes.cover(from, y - 1, until - from, 2);
      paths.add("cut", { fill: "none", stroke: "var(--alarm-line)", "stroke-width": 2.5,
        "stroke-dasharray": "7 5", "stroke-linecap": "round" },
        `M${round(from)} ${y}h${round(until - from)}`);
    }
    const width = cut.text.length * 7.2 + 20;
    if (xOf(sight, cut.until) - xOf(sight, cut.from) > width) {
      // The label leaves room for the crosses of messages that the cut has lost.
      const start = xOf(sight, cut.from) + 1.1 * sight.flights.usual * sight.scale;
      labels.push({ element: pill(cut.text, width), from: start + width / 2,
        until: xOf(sight, cut.until) - width / 2, y: lines[0]!, width });
    }
  }
  return paths.elements();
}

// The first and the last server of each block of neighbours between two borders.
function blocks(borders: number[], servers: number): [number, number][] {
  if (borders.length === 0) return [];
  const ends = [...borders, servers - 1];
  return ends.map((end, i) => [i === 0 ? 0 : ends[i - 1]! + 1, end]);
}

function pill(content: string, width: number): SVGGElement {
  const text = svg("text", { y: 4.3, "text-anchor": "middle" }, content);
  text.style.fill = "var(--alarm)";
  text.style.fontWeight = "600";
  return svg("g", null,
    svg("rect", { x: -width / 2, y: -10, width, height: 20, rx: 10, fill: "var(--panel)",
      stroke: "var(--alarm-line)" }),
    text);
}
