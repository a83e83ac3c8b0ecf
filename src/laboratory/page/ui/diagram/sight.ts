// The part of a run that a space-time diagram shows, and its size. All layers use it.
import type { Run } from "../data/run";
import { svg } from "../drawing/dom";
import type { Flights } from "../drawing/flights";
import type { Lanes } from "../drawing/lanes";
import type { FoldedTime } from "./folded-time";

export interface Sight {
  run: Run;
  lanes: Lanes;
  flights: Flights;
  time: FoldedTime;
  /** Pixels for a microsecond of unfolded time. */
  scale: number;
  /** The edges of the drawing, in pixels from the start of the run. */
  left: number;
  right: number;
  /** The width of the part that is seen at one time. */
  window: number;
  /** Height of a lane, and of the room above the first. */
  lane: number;
  top: number;
  heartbeats: boolean;
  /** Only messages and notes of this server; null: of all. */
  only: number | null;
}

export const xOf = (sight: Sight, time: number): number => sight.time.at(time) * sight.scale;
export const timeOf = (sight: Sight, x: number): number => sight.time.timeAt(x / sight.scale);
export const yOf = (sight: Sight, server: number): number =>
  sight.top + sight.lane * (server + 0.5);
/** From the middle of a lane to the edge of a leader's band. */
export const halfBand = (sight: Sight): number => Math.max(3, Math.min(7, sight.lane / 7));

/** A label at the start of a stretch. It stays in view as long as some of the stretch is. */
export interface Label {
  element: SVGGElement;
  from: number;
  until: number;
  y: number;
  width: number;
}

/** Boxes that something covers, so that nothing else is drawn there. */
export class Boxes {
  private readonly boxes: [number, number, number, number][] = [];

  cover(left: number, top: number, width: number, height: number): void {
    this.boxes.push([left, top, width, height]);
  }

  /** Takes the box if all of it is free. */
  take(left: number, top: number, width: number, height: number): boolean {
    const free = this.boxes.every(([x, y, w, h]) =>
      left >= x + w || left + width <= x || top >= y + h || top + height <= y);
    if (free) this.boxes.push([left, top, width, height]);
    return free;
  }
}

type Look = Record<string, string | number>;

/** Joins lines and shapes that look alike into one path. */
export class Paths {
  private readonly paths = new Map<string, { look: Look; d: string[] }>();

  /** The same `key` means the same `look`. */
  add(key: string, look: Look, d: string): void {
    const path = this.paths.get(key);
    if (path) path.d.push(d);
    else this.paths.set(key, { look, d: [d] });
  }

  elements(): SVGPathElement[] {
    return [...this.paths.values()].map(({ look, d }) => svg("path", { ...look, d: d.join("") }));
  }
}
