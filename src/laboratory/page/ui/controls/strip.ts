// The whole run as a narrow picture: bars for the number of facts, marks, and a line for each
// leadership.
import type { Moment } from "../data/moment";
import type { Run } from "../data/run";
import { countWhile } from "../data/telling";
import { el } from "../drawing/dom";
import { type Band, lanesOf } from "../drawing/lanes";
import { termClass } from "../drawing/shapes";
import { Scale } from "./scale";
import { drawMark, fitting, type PlacedMark } from "./strip-marks";

const height = 72;
const bottom = 46;  // of the bars
const bin = 5;
/** Room at both ends of the canvas for marks and the cursor. */
const edge = 8;

export interface Leadership {
  from: number;
  to: number;
  term: number;
  row: number;
}

export class Strip {
  readonly element = el("canvas", { className: "strip", "aria-hidden": true });
  private readonly context = this.element.getContext("2d")!;
  private scale: Scale;
  private leaderships: Leadership[] = [];
  private width = 0;
  /** The number of facts in the picture; Infinity: all of the run. */
  private known = 0;
  private bars: number[] = [];
  private marks: PlacedMark[] = [];
  private labels: { words: string; left: number; right: number }[] = [];
  private theme = "";
  private colours = new Map<string, string>();

  /** `stops`: the places of all facts that have a sentence, rising. They grow with the run. */
  constructor(private readonly run: Run, private readonly stops: number[]) {
    this.scale = new Scale(run, stops);
  }

  timeAt(x: number): number {
    return this.scale.timeAt(Math.max(0, Math.min(1, x / this.width)));
  }

  markAt(x: number, y: number): PlacedMark | undefined {
    return y > 18 ? undefined : this.marks.find((mark) => Math.abs(mark.x - x) < 7);
  }

  resize(width: number): void {
    if (width === this.width || width < 1) return;
    this.width = width;
    this.element.width = Math.round((width + 2 * edge) * devicePixelRatio);
    this.element.height = Math.round(height * devicePixelRatio);
    this.measure();
  }

  private get size(): number {
    return this.run.goesOn ? this.run.facts.length : Infinity;
  }

  private measure(): void {
    const { run, width } = this;
    const { facts } = run;
    this.known = this.size;
    this.scale = new Scale(run, this.stops);
    let before = 0;
    this.bars = Array.from({ length: Math.ceil(width / bin) + 1 }, (_, i) => {
      const until = this.scale.timeAt(((i + 1) * bin) / width);
      const count = countWhile(facts.length, (place) => facts[place]!.time < until) - before;
      before += count;
      return count;
    });
    const placed = run.marks.map(([place, mark]) =>
      ({ x: this.x(facts[place]!.time), place, mark }));
    this.marks = fitting(placed, 12);
    this.leaderships = leadershipsOf(run);
    this.labels = this.placeLabels();
  }

  draw(moment: Moment): void {
    const { context: c, width } = this;
    if (width < 1) return;
    if (this.known !== this.size) this.measure();
    c.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, edge * devicePixelRatio, 0);
    c.clearRect(-edge, 0, width + 2 * edge, height);
    const now = this.x(moment.time);
    this.drawFolds();
    this.drawBars(now);
    for (const { from, to, term, row } of this.leaderships) {
      c.fillStyle = this.colour(`${termClass(term)}f`);
      c.fillRect(this.x(from), 49 + row * 4, Math.max(2, this.x(to) - this.x(from)), 3);
    }
    for (const { x, place, mark } of this.marks) {
      c.globalAlpha = place <= moment.place ? 1 : 0.75;
      c.save();
      c.translate(x, 8);
      drawMark(c, mark, (token) => this.colour(token));
      c.restore();
    }
    c.globalAlpha = 1;
    this.drawTimes(now);
    c.fillStyle = this.colour("ink");
    c.fillRect(now - 1, 17, 2, 40);
    c.fill(new Path2D(`M${now - 6} 56h12v4l-6 6l-6 -6z`));
  }

  private x(time: number): number {
    return this.scale.at(time) * this.width;
  }

  private colour(token: string): string {
    const theme = document.documentElement.dataset["theme"] ?? "";
    if (theme !== this.theme) this.colours.clear();
    this.theme = theme;
    let colour = this.colours.get(token);
    if (colour === undefined) {
      colour = getComputedStyle(document.documentElement).getPropertyValue(`--${token}`);
      this.colours.set(token, colour);
    }
    return colour;
  }

  private drawBars(now: number): void {
    const { context: c, bars } = this;
    const most = bars.reduce((a, b) => Math.max(a, b), 1);
    const unit = Math.min(5.4, 28 / Math.sqrt(most));
    bars.forEach((count, i) => {
      if (count === 0) return;
      const tall = Math.max(2, Math.sqrt(count) * unit);
      c.fillStyle = this.colour(i * bin <= now ? "edge" : "line2");
      c.fillRect(i * bin, bottom - tall, bin - 1, tall);
    });
  }

  private drawFolds(): void {
    const { context: c, width } = this;
    c.strokeStyle = this.colour("line");
    c.lineWidth = 2;
    for (const { left, right, idle } of this.scale.stretches) {
      if (!idle) continue;
      c.save();
      c.beginPath();
      c.rect(left * width, 16, (right - left) * width, bottom - 16);
      c.clip();
      c.beginPath();
      for (let x = left * width - 30; x < right * width; x += 11) {
        c.moveTo(x, bottom);
        c.lineTo(x + 30, 16);
      }
      c.stroke();
      c.restore();
    }
  }

  private drawTimes(now: number): void {
    const { context: c } = this;
    c.font = this.font();
    c.fillStyle = this.colour("ink3");
    for (const { words, left, right } of this.labels) {
      if (now + 10 < left || now - 10 > right) c.fillText(words, left, 70);
    }
  }

  private font(): string {
    return `12px ${this.colour("sans")}`;
  }

  // The end of the run at the right, and round times where there is room.
  private placeLabels(): { words: string; left: number; right: number }[] {
    const { context: c, width, run: { end, goesOn } } = this;
    c.font = this.font();
    const isIdle = this.scale.stretches.at(-1)!.idle && width > 600;
    const last = `${isIdle ? "idle to " : ""}${Math.round(end / 1000)}${goesOn ? " …" : ""}`;
    const labels = [{ words: last, left: width - c.measureText(last).width, right: width }];
    const limit = labels[0]!.left - 16;
    let free = 0;
    for (const { from, to, left, right, idle } of this.scale.stretches) {
      if (idle || right === left) continue;
      const every = round((to - from) * (width > 600 ? 100 : 80) / ((right - left) * width));
      for (let time = Math.ceil(from / every) * every; time <= to; time += every) {
        const words = `${time / 1000}${time === 0 ? " ms" : ""}`;
        const wide = c.measureText(words).width;
        const start = time === 0 ? 0 : this.x(time) - wide / 2;
        if (start < free || start + wide > limit) continue;
        labels.push({ words, left: start, right: start + wide });
        free = start + wide + 40;
      }
    }
    return labels;
  }
}

/** The next larger of 1, 2, 5, 10, 20, 50 … milliseconds. */
function round(time: number): number {
  const power = 10 ** Math.max(3, Math.floor(Math.log10(time)));
  return [1, 2, 5, 10].map((digit) => digit * power).find((each) => each >= time) ?? 10 * power;
}

// Two leaders at the same time have two rows.
export function leadershipsOf(run: Run): Leadership[] {
  const all = lanesOf(run).bands.flatMap(leadershipsIn).sort((a, b) => a.from - b.from);
  let present: Leadership[] = [];
  for (const lead of all) {
    present = present.filter(({ to }) => to > lead.from);
    lead.row = present.some(({ row }) => row === 0) ? 1 : 0;
    present.push(lead);
  }
  return all;
}

// A pause does not end a leadership.
function leadershipsIn(bands: Band[]): Leadership[] {
  const all: Leadership[] = [];
  for (const { from, until, term, role, running } of bands) {
    if (role !== "leader" || running === "down") continue;
    const last = all.at(-1);
    if (last?.to === from && last.term === term) last.to = until;
    else all.push({ from, to: until, term, row: 0 });
  }
  return all;
}
