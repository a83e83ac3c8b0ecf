// Where the servers stand, and the ways between them, in real pixels.

export interface Box {
  x: number;
  y: number;
  width: number;
  height: number;
}

export interface Spot {
  x: number;
  y: number;
  /** The room for its role and its votes. Without any, a word stands inside the server. */
  words: Box | null;
}

export interface Layout {
  width: number;
  height: number;
  kind: "ring" | "grid";
  /** Of a server. Its timer runs around it, 8 to 11 pixels outside. */
  radius: number;
  spots: Spot[];
}

/** A message travels so many pixels to the right of its link. */
export const lane = 9;

/** The least room between two servers. */
export function shortestGap({ spots, radius }: Layout): number {
  const distances = spots.slice(1).map(({ x, y }, i) =>
    Math.hypot(x - spots[i]!.x, y - spots[i]!.y));
  return Math.min(...distances) - 2 * radius;
}

/** A point on the way between two servers. */
export interface WayPoint {
  x: number;
  y: number;
  /** The direction of the way. */
  ux: number;
  uy: number;
}

/** `share`: 0 beside the sender, 1 beside the receiver. `lane`: pixels to the right of the way. */
export function onWay(
  layout: Layout, from: number, to: number, share: number, lane = 0,
): WayPoint | null {
  const a = layout.spots[from];
  const b = layout.spots[to];
  if (!a || !b || a === b) return null;
  const length = Math.max(1, Math.hypot(b.x - a.x, b.y - a.y));
  const ux = (b.x - a.x) / length;
  const uy = (b.y - a.y) / length;
  const gap = Math.min(layout.radius + 24, length / 2 - 8);
  const way = gap + (length - 2 * gap) * share;
  return { x: a.x + ux * way - uy * lane, y: a.y + uy * way + ux * lane, ux, uy };
}
