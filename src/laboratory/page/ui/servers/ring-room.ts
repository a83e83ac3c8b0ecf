// Finds room on the ring for words, where no message passes and no server stands.
import { type Box, lane, type Layout, onWay } from "./ring-layout";

/** From the middle of a message to its edges, with its arrowhead. */
const message = { x: 28, y: 18 };

const around = (x: number, y: number, halfWidth: number, halfHeight: number): Box =>
  ({ x: x - halfWidth, y: y - halfHeight, width: 2 * halfWidth, height: 2 * halfHeight });

const meet = (a: Box, b: Box): boolean =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

/** Whether `box` is inside the ring's panel, and clear of servers, their words and all messages. */
export function isClear(layout: Layout, box: Box): boolean {
  const { width, height, spots, radius } = layout;
  if (box.x < 0 || box.y < 0 || box.x + box.width > width || box.y + box.height > height) {
    return false;
  }
  return spots.every((spot, server) => {
    const dx = spot.x - Math.max(box.x, Math.min(box.x + box.width, spot.x));
    const dy = spot.y - Math.max(box.y, Math.min(box.y + box.height, spot.y));
    return Math.hypot(dx, dy) >= radius + 12 && !(spot.words && meet(spot.words, box)) &&
      !isPassed(layout, server, box);
  });
}

/** Whether a message at this point would touch the words beside a server. */
export const touchesWords = ({ spots }: Layout, x: number, y: number): boolean =>
  spots.some(({ words }) => words && meet(words, around(x, y, message.x, message.y)));

function isPassed(layout: Layout, from: number, box: Box): boolean {
  if (layout.kind === "grid") return false;
  const steps = 12;
  return layout.spots.some((_, to) => {
    for (let step = 0; step <= steps; ++step) {
      const at = onWay(layout, from, to, step / steps, lane);
      if (at && meet(box, around(at.x, at.y, message.x, message.y))) return true;
    }
    return false;
  });
}

/** Room for a line of words and a line of pips beside a server, away from the middle; or null. */
export function roomBeside(layout: Layout, server: number): Box | null {
  const { spots, radius } = layout;
  const { x, y } = spots[server]!;
  const side = x < layout.width / 2 - 1 ? -1 : 1;
  const gap = radius + 18;
  const height = 38;
  const inside = (left: number, width: number): number =>
    Math.max(4, Math.min(layout.width - width - 4, left));
  const boxes = [0, 12, 24, 36, 48, 60].flatMap((shift) =>
    [160, Math.max(104, spots.length * 23)].flatMap((width) => {
      const centred = inside(x - width / 2 + side * shift, width);
      const beside = side > 0 ? x + gap : x - gap - width;
      return [[centred, y + gap], [beside, y - height / 2 - shift], [centred, y - gap - height]]
        .map(([left, top]) => ({ x: left!, y: top!, width, height }));
    }));
  return boxes.find((box) => isClear(layout, box)) ?? null;
}

/** The first clear box of this size on the way outwards from a point; or null. */
export function roomOutside(
  layout: Layout, x: number, y: number, [dx, dy]: [number, number], width: number,
): Box | null {
  const boxes = [30, 40, 50, 60, 70].map((far) =>
    around(x + dx * (far + width / 2), y + dy * (far + 7), width / 2, 7));
  return boxes.find((box) => isClear(layout, box)) ?? null;
}
