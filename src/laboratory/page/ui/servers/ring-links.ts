// The links of the ring and their cuts: a dashed line between separated groups, a bar across a
// single direction, and a label.
import type { Cuts } from "../data/cuts";
import { svg } from "../drawing/dom";
import { cross, shortened, stroke } from "../drawing/shapes";
import { type Layout, onWay } from "./ring-layout";
import { isClear } from "./ring-room";

interface Point {
  x: number;
  y: number;
}

/** All links of up to 5 servers; of more, those of `focus` and those cut in one direction. */
export function linkShapes(layout: Layout, cuts: Cuts, focus: number | null): SVGElement[] {
  const { spots, kind } = layout;
  if (kind === "grid") return [];
  const lines: SVGElement[] = [];
  for (let a = 0; a < spots.length; ++a) {
    for (let b = a + 1; b < spots.length; ++b) {
      const shown = spots.length <= 5 || focus === a || focus === b;
      const down = [cuts.isDown(a, b), cuts.isDown(b, a)];
      if (!shown && !(down[0] !== down[1])) continue;
      const [from, to] = [onWay(layout, a, b, 0), onWay(layout, a, b, 1)];
      if (!from || !to) continue;
      const apart = down[0] && down[1];
      lines.push(svg("line", { class: apart ? "link down" : "link",
        x1: from.x, y1: from.y, x2: to.x, y2: to.y }));
    }
  }
  return lines;
}

/** The cut links within a group: a cross on a dead link, a barred lane for a dead direction. */
export function barShapes(layout: Layout, cuts: Cuts): SVGElement[] {
  if (layout.kind === "grid") return [];
  return cuts.links.flatMap(([from, to]): SVGElement[] => {
    const both = cuts.isDown(to, from);
    if (both && from > to) return [];
    const middle = onWay(layout, from, to, 0.5, both ? 0 : 7);
    if (!middle) return [];
    const turn = (Math.atan2(middle.uy, middle.ux) * 180) / Math.PI;
    const place = `translate(${middle.x} ${middle.y}) rotate(${turn})`;
    if (both) {
      return [svg("g", { transform: place }, svg("circle", { r: 9, fill: "var(--panel)" }),
        cross(1.4, "var(--alarm-line)", 2.5))];
    }
    const [start, end] = [onWay(layout, from, to, 0, 7)!, onWay(layout, from, to, 1, 7)!];
    return [
      svg("path", { class: "cut", d: `M${start.x} ${start.y}L${end.x} ${end.y}` }),
      svg("g", { transform: place }, stroke("M-5 0m5 -9v18", "var(--alarm-line)", 3.5)),
      svg("path", { d: "M6 0l-9 -5v10z", fill: "var(--alarm-line)",
        transform: `translate(${end.x} ${end.y}) rotate(${turn})` }),
    ];
  });
}

/** Lines between the groups. If a group does not stand together, only dead links show the cut. */
export function cutLines(layout: Layout, groups: number[][]): [Point, Point][] {
  const { spots, width, height } = layout;
  if (layout.kind === "grid" || groups.length < 2) return [];
  const groupOf = spots.map((_, server) => groups.findIndex((group) => group.includes(server)));
  const gaps: Point[] = [];
  spots.forEach((spot, i) => {
    const next = (i + 1) % spots.length;
    const other = spots[next]!;
    if (groupOf[i] !== groupOf[next]) {
      gaps.push({ x: (spot.x + other.x) / 2, y: (spot.y + other.y) / 2 });
    }
  });
  if (gaps.length !== groups.length) return [];
  const middle = {
    x: spots.reduce((sum, spot) => sum + spot.x, 0) / spots.length,
    y: spots.reduce((sum, spot) => sum + spot.y, 0) / spots.length,
  };
  const box = { width, height };
  if (spots.length === 2) return [[{ x: middle.x, y: 8 }, { x: middle.x, y: height - 8 }]];
  if (gaps.length === 2) {
    const [a, b] = [gaps[0]!, gaps[1]!];
    return [[edgeFrom(a, b, box), edgeFrom(b, a, box)]];
  }
  return gaps.map((gap) => [middle, edgeFrom(middle, gap, box)]);
}

// From `start` through `via` to the edge of the panel.
function edgeFrom(start: Point, via: Point, { width, height }: { width: number; height: number }) {
  const [dx, dy] = [via.x - start.x, via.y - start.y];
  const reach = (at: number, d: number, size: number): number =>
    Math.abs(d) < 0.01 ? Infinity : ((d > 0 ? size - 12 : 12) - at) / d;
  const far = Math.min(reach(start.x, dx, width), reach(start.y, dy, height));
  return { x: start.x + dx * far, y: start.y + dy * far };
}

/** "A | B C", the sizes of the groups, the one link, or the number of links. */
export function cutWords(names: string[], cuts: Cuts, room: number): string {
  const short = (server: number): string => shortened(names[server] ?? "", 60);
  if (cuts.groups.length > 1) {
    const words = cuts.groups.map((group) => group.map(short).join(" ")).join(" | ");
    const sizes = cuts.groups.map((group) => group.length).join(" | ");
    return words.length * 7 <= room ? words : `${sizes} servers`;
  }
  const [from, to] = cuts.links[0]!;
  if (cuts.links.length === 1) return `${short(from)} → ${short(to)}`;
  if (cuts.links.length === 2 && cuts.isDown(to, from)) return `${short(from)} – ${short(to)}`;
  const pairs = cuts.links.filter(([a, b]) => a < b || !cuts.isDown(b, a)).length;
  return `${pairs} links cut`;
}

/** The label, at the end of a line or in a corner; null if none of them is clear. */
export function cutLabel(
  layout: Layout, words: string, lines: [Point, Point][],
): SVGGElement | null {
  const { width, height } = layout;
  const wide = 46 + words.length * 7;
  // Several lines begin in the middle.
  const ends = lines.length > 1 ? lines.map(([, end]) => end) : lines.flat();
  const corners = [[0, 0], [width, 0], [0, height], [width, height]].map(([x, y]) => ({ x, y }));
  const places = [...ends, ...(corners as Point[])].map(({ x, y }) => ({
    x: Math.max(8, Math.min(width - wide - 8, x - wide / 2)),
    y: Math.max(18, Math.min(height - 18, y)),
  }));
  const best = places.find(({ x, y }) =>
    isClear(layout, { x, y: y - 14, width: wide, height: 28 }));
  if (!best) return null;
  const name = svg("text", { x: 33, y: 4.5, class: "cw" }, words);
  return svg("g", { transform: `translate(${best.x} ${best.y})` },
    svg("rect", { y: -14, width: wide, height: 28, rx: 14, class: "cp" }),
    svg("path", { class: "sc", transform: "translate(11 -8)", d: "M2 4l11 7M2 12l11-7" +
      "M3.5 3.5a1.7 1.7 0 1 1-.1 0M3.5 12.6a1.7 1.7 0 1 1 .1 0" }), name);
}
