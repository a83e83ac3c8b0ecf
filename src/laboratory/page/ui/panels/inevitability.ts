// The curve of a violation: how many futures from each earlier moment violate the property, too.
// It grows while somebody looks at it, and each moment leads to one of its futures.
import { clock } from "../controls/time-bar";
import type { Control, Moment, Part } from "../data/moment";
import type { Run } from "../data/run";
import { el, svg, text } from "../drawing/dom";
import { shortened } from "../drawing/shapes";
import { Chart } from "./chart";
import { countOf, Curve, type Futures, futuresEach, type Jump, type Point } from "./curve";
import type { Finding } from "./findings";

export interface Branching {
  futures: Futures;
  /** Shows a future from a moment on. */
  open(time: number, future: number): void;
}

/** A rise of so many futures is named in the picture. */
const notable = 15;

/** The curves so far, by run and property. */
const known = new Map<string, Curve>();

/** The first violation of each property. */
export const violationsAmong = (findings: Finding[]): Finding[] =>
  findings.filter(({ property }, i) => property !== "" &&
    findings.findIndex((each) => each.property === property) === i);

export class Inevitability implements Part {
  private readonly chart = new Chart("Moments before the violation",
    (point) => this.select(this.curve.points[point]), () => this.goOn());
  private readonly menu = el("select", { "aria-label": "Property",
    on: { change: () => this.choose(this.menu.value) } });
  private readonly progress = el("p", { className: "small" });
  private readonly chosen = el("p", { role: "status" });
  private readonly buttons = [true, false].map((fails) => el("button", { type: "button",
    className: "btn sm", on: { click: () => this.openOne(fails) } },
    fails ? "Open one that fails" : "One that holds"));
  readonly element = el("div", { className: "since" }, this.chart.element,
    el("div", { className: "in", tabIndex: 0, role: "group", "aria-label": "About the curve" },
      this.menu, this.chosen, el("div", { className: "row" }, ...this.buttons), this.progress,
      el("p", { className: "small" }, `From each moment, ${futuresEach} futures continue with ` +
        "new random numbers and one fault: the network heals, all servers run, and one of them " +
        "crashes soon. Of the other steps of the scenario, only those that repeat continue.")));

  /** That of the run when the page began to show it. It changes while a run grows. */
  private readonly digest: string;
  private curve: Curve;
  private point: Point | null = null;
  private now = 0;
  private isAsking = false;

  constructor(private readonly run: Run, private readonly violations: Finding[],
    private readonly control: Control, private readonly branching: Branching) {
    this.menu.append(...violations.map(({ property }) => el("option", {}, property)));
    this.digest = run.digest;
    this.curve = this.curveOf(violations[0]!);
    this.chart.element.onclick = ({ offsetX }) => {
      const far = ({ time }: Point): number => Math.abs(this.chart.x(time) - offsetX);
      this.select([...this.curve.points].sort((a, b) => far(a) - far(b))[0]);
    };
  }

  show({ time }: Moment): void {
    this.now = time;
    void this.goOn();
  }

  choose(property: string): void {
    const violation = this.violations.find((each) => each.property === property);
    if (!violation) return;
    this.menu.value = property;
    this.curve = this.curveOf(violation);
    this.point = null;
    void this.goOn();
  }

  private curveOf({ property, time }: Finding): Curve {
    const key = `${this.digest} ${property}`;
    if (!known.has(key)) known.set(key, new Curve(this.run, property, time));
    return known.get(key)!;
  }

  // Plays futures while the curve is in sight, but none after the core has failed.
  private async goOn(): Promise<void> {
    this.draw();
    if (this.isAsking) return;
    this.isAsking = true;
    try {
      while (this.chart.isShown && !this.curve.isWhole) {
        await this.curve.goOn(this.branching.futures);
        this.draw();
      }
      this.isAsking = false;
    } catch {
      text(this.progress, "The simulator could not play these futures.");
    }
  }

  private get shown(): Point | undefined {
    return this.point ?? this.curve.jumps(1)[0]?.to ?? this.curve.points.at(-1);
  }

  private openOne(fails: boolean): void {
    const future = this.shown!.failed.indexOf(fails) + 1;
    this.branching.open(this.shown!.time, future);
  }

  private select(point: Point | undefined): void {
    if (!point) return;
    this.point = point;
    this.control.goToTime(point.time);
    this.draw();
  }

  private draw(): void {
    const { curve, shown } = this;
    this.menu.hidden = this.violations.length < 2;
    const done = Math.floor(curve.share * 100);
    text(this.progress, curve.isWhole ? "" : `${done} % of the futures have been played.`);
    const fails = shown ? countOf(shown) : 0;
    const all = shown?.failed.length ?? 0;
    const words = shown ? `From ${clock(shown.time)}: ${fails} of ${all} futures violate ` +
      `${curve.property}, ${all - fails} do not.` : "";
    text(this.chosen, words);
    this.buttons.forEach((button, i) => { button.hidden = i === 0 ? fails === 0 : fails === all; });
    this.chart.tell(shown ? curve.points.indexOf(shown) : 0, curve.points.length, words);
    this.chart.draw(curve.until, "ms", () => [this.present(), ...this.line(),
      ...curve.jumps(notable).slice(0, 3).map((jump) => this.label(jump))]);
  }

  // The moment that the page shows.
  private present(): SVGElement {
    const { chart, curve, now } = this;
    return svg("path", { d: `M${chart.x(Math.min(now, curve.until))} ${chart.y(1)}V${chart.y(0)}`,
      stroke: "var(--ink)", "stroke-width": 2 });
  }

  private line(): SVGElement[] {
    const { chart } = this;
    const points = this.curve.points.filter(({ failed }) => failed.length > 0)
      .map((point) => ({ point,
        x: chart.x(point.time), y: chart.y(countOf(point) / point.failed.length) }));
    if (points.length === 0) return [];
    const path = points.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join("L");
    const [first, last] = [points[0]!, points.at(-1)!];
    return [
      svg("path", { d: `M${first.x} ${chart.y(0)}L${path}L${last.x} ${chart.y(0)}z`,
        fill: "var(--alarm-soft)" }),
      svg("path", { d: `M${path}`, fill: "none", stroke: "var(--alarm)", "stroke-width": 2 }),
      ...points.map(({ point, x, y }) => svg("circle", { cx: x, cy: y,
        r: point === this.shown ? 6 : 4, stroke: "var(--alarm)", "stroke-width": 2,
        fill: point === this.shown ? "var(--alarm)" : "var(--panel)" })),
    ];
  }

  // "B loses its disk: 0 → 22", beside the point where the rise ends.
  private label({ from, to }: Jump): SVGElement {
    const { chart, chart: { width } } = this;
    const x = chart.x(to.time);
    const y = chart.y(countOf(to) / futuresEach);
    const isLeft = x > width / 3;
    const rise = `${countOf(from)} → ${countOf(to)}`;
    const free = (isLeft ? x : width - x) - 80;
    const words = free < 120 ? rise : `${shortened(this.deedAt(to.time), free)}: ${rise}`;
    return svg("text", { x: isLeft ? x - 12 : x + 12, y: y + (isLeft ? -6 : 16),
      class: "hal rise", "text-anchor": isLeft ? "end" : "start" }, words);
  }

  // The most important event at this time. A lost disk matters more than the crash with it.
  private deedAt(time: number): string {
    const { facts, notes, deeds } = this.run;
    const first = facts.findIndex((fact) => fact.time === time);
    const rank = ([place, its]: [number, number]): number =>
      (facts[place]!.kind === "diskLost" ? -1 : its);
    const [best] = notes.filter(([place]) => facts[place]!.time === time)
      .sort((a, b) => rank(a) - rank(b));
    return deeds[best?.[0] ?? first] ?? "";
  }
}
