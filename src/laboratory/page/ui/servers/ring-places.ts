// The places of the servers: up to 12 on a ring, more in a grid. In real pixels, so that a letter
// keeps its size.
import { type Layout, shortestGap, type Spot } from "./ring-layout";
import { roomBeside } from "./ring-room";

export function layoutOf(count: number, width: number, height: number): Layout {
  if (count > 12) return gridOf(count, width, height);
  return (count < 6 ? ringWithWords(count, width, height) : null) ??
    ringOf(count, width, height, { above: 0, beside: 0, below: 0 });
}

/** Pixels to leave free around the ring. */
interface Margins {
  above: number;
  beside: number;
  below: number;
}

// The largest ring that has room for words beside each server; null if it would be cramped.
function ringWithWords(count: number, width: number, height: number): Layout | null {
  const margins = [[0, 4, 40], [0, 36, 0], [0, 64, 0], [0, 36, 40], [12, 64, 0], [12, 64, 40],
    [40, 56, 40]] as const;
  for (const [above, beside, below] of margins) {
    const layout = ringOf(count, width, height, { above, beside, below });
    if (shortestGap(layout) < 64) continue;
    if (layout.spots.every((spot, i) => (spot.words = roomBeside(layout, i)))) return layout;
  }
  return null;
}

function ringOf(count: number, width: number, height: number, margins: Margins): Layout {
  const room = Math.min(width, height * 1.2);
  const few = room < (count < 4 ? 350 : 400) ? 28 : room < 460 ? 34 : 40;
  const radius = count < 6 ? few : Math.round(35 - count * 1.1) + (room < 380 ? -2 : 2);
  // The timer, and the ring that marks a server.
  const edge = radius + 20;
  const high = Math.max(0, height - 2 * edge - margins.above - margins.below);
  const wide = Math.max(0, width - 2 * edge - 2 * margins.beside);
  const ring = turns(count, Math.min(wide, 660) / Math.max(1, Math.min(high, 400)));
  const farthest = (values: number[]): number => Math.max(0.1, ...values);
  const lowest = farthest(ring.map(({ y }) => y));
  const rx = Math.min(count < 6 ? 190 : 330, wide / 2 / farthest(ring.map(({ x }) => x)));
  const ry = count < 3 ? 0 : Math.min(200, high / (1 + lowest));
  const middle = edge + margins.above + ry + (high - ry * (1 + lowest)) / 2;
  const spots = ring.map(({ x, y }): Spot => (
    { x: width / 2 + rx * x, y: middle + ry * y, words: null }));
  return { width, height, kind: "ring", radius, spots };
}

// Clockwise from the top, on a ring of radius 1. Six or more stand equally far apart once the ring
// is `stretch` times as wide as high.
function turns(count: number, stretch: number): { x: number; y: number }[] {
  if (count === 1) return [{ x: 0, y: 0 }];
  if (count === 2) return [{ x: -1, y: 0 }, { x: 1, y: 0 }];
  const fine = 720;
  const lengths = [0];
  for (let i = 0; i < fine; ++i) {
    const angle = ((i + 0.5) * 2 * Math.PI) / fine;
    const step = count < 6 ? 1 : Math.hypot(stretch * Math.cos(angle), Math.sin(angle));
    lengths.push(lengths[i]! + step);
  }
  return Array.from({ length: count }, (_, server) => {
    const wanted = (lengths[fine]! * server) / count;
    const angle = (lengths.findIndex((length) => length >= wanted) * 2 * Math.PI) / fine;
    return { x: Math.sin(angle), y: -Math.cos(angle) };
  });
}

function gridOf(count: number, width: number, height: number): Layout {
  const least = 32;
  const most = Math.max(1, Math.floor(width / least));
  const columns = Math.min(most, Math.ceil(Math.sqrt((count * width) / Math.max(height, 1))));
  const rows = Math.ceil(count / columns);
  const cell = { width: width / columns, height: Math.max(least, height / rows) };
  const spots = Array.from({ length: count }, (_, i): Spot => ({
    x: ((i % columns) + 0.5) * cell.width,
    y: (Math.floor(i / columns) + 0.5) * cell.height,
    words: null,
  }));
  const room = Math.min(cell.width, cell.height);
  return {
    width, height: rows * cell.height, kind: "grid", spots,
    radius: Math.max(15, Math.min(24, room / 2 - 10)),
  };
}
