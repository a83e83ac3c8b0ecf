// The curves of `raftlab measure`: the share of all runs in which something has ended by each time.
// They grow while somebody looks at them, and each point leads to a run.
import type { Measured, MeasuredCurve } from "../data/core";
import type { Part } from "../data/moment";
import { attribute, el, svg, text } from "../drawing/dom";
import { Chart } from "./chart";

export interface Measuring {
  /** Runs more seeds, and gives all results so far; null: the page shows another run. */
  measure(runs: number): Promise<Measured | null>;
  /** Shows the end of a measurement with this value; null: the beginning of one without an end. */
  open(measure: number, value: number | null): void;
}

/** Whether a scenario says what is measured. */
export const isMeasured = (scenario: string): boolean =>
  /^(\{.*[{,]\s*|\{\s*)?["']?measure["']?\s*:/m.test(scenario);

/** As in the terminal, if nobody asks for other seeds. */
const mostRuns = 1000;
/** Clients' requests may be many in each run. The core keeps and sorts them all. */
const mostSamples = 200_000;
/** Milliseconds that one request may take, so that the core soon answers others. */
const patience = 40;

/** What is known of a scenario, by its text. It outlives the panel, which each run has anew. */
interface Known {
  result: Measured;
  isStopped: boolean;
  /** The curve that is shown, and the percentage that is chosen. */
  curve: number;
  percent: number;
}
const known = new Map<string, Known>();

export class Measures implements Part {
  private readonly its: Known;
  private readonly chart = new Chart("Percentage", (point) => this.select(point + 1),
    () => this.goOn());
  private readonly table = el("tbody");
  private readonly chosen = el("p", { role: "status" });
  private readonly progress = el("p", { className: "small" });
  private readonly openIt = el("button", { type: "button", className: "btn sm",
    on: { click: () => this.open() } }, "Open this run");
  private readonly stop = el("button", { type: "button", className: "btn sm",
    on: { click: () => {
      this.its.isStopped = !this.its.isStopped;
      void this.goOn();
    } } });
  readonly element = el("div", { className: "since" }, this.chart.element,
    el("div", { className: "in", tabIndex: 0, role: "group", "aria-label": "About the curves" },
      el("table", {}, el("thead", {}, el("tr", {}, el("td"),
        ...["p50", "p90", "p99", "max", "never"].map((name) => el("th", {}, name)))), this.table),
      this.chosen, el("div", { className: "row" }, this.openIt, this.stop), this.progress));

  /** At first none: the core may know this scenario from another text, or with another seed. */
  private runsAtOnce = 0;
  private isAsking = false;
  private hasFailed = false;

  constructor(scenario: string, private readonly measuring: Measuring) {
    const nothing = { result: { runs: 0, failed: [], curves: [] }, isStopped: false, curve: 0,
      percent: 50 };
    this.its = known.get(scenario) ?? nothing;
    known.set(scenario, this.its);
    const { element } = this.chart;
    element.addEventListener("pointermove", ({ offsetX, offsetY }) =>
      this.select(this.percentAt(offsetX, offsetY)));
    element.addEventListener("click", ({ offsetX, offsetY }) => {
      this.select(this.percentAt(offsetX, offsetY));  // a finger does not move before
      this.open();
    });
    element.addEventListener("keydown", ({ key }) => { if (key === "Enter") this.open(); });
  }

  show(): void {
    void this.goOn();
  }

  // Measures as long as the curves are in sight, and never again after the core has failed.
  private async goOn(): Promise<void> {
    this.draw();
    if (this.isAsking) return;
    this.isAsking = true;
    const { its } = this;
    try {
      while (this.chart.isShown && !its.isStopped && !this.isEnough) {
        const start = performance.now();
        const runs = Math.min(this.runsAtOnce, mostRuns - its.result.runs);
        const result = await this.measuring.measure(runs);
        if (!result) return;
        its.result = result;
        const took = Math.max(1, performance.now() - start);
        this.runsAtOnce = Math.max(1, Math.round(runs * Math.min(4, patience / took)));
        this.draw();
      }
      this.isAsking = false;
    } catch {
      this.hasFailed = true;
      this.draw();
    }
  }

  private get isEnough(): boolean {
    const { runs, curves } = this.its.result;
    return runs >= mostRuns || curves.reduce((sum, { count }) => sum + count, 0) >= mostSamples;
  }

  private get state(): string {
    const { failed, runs } = this.its.result;
    if (this.hasFailed) return "The simulator could not measure this scenario.";
    const failures = failed.length === 0 ? ""
      : ` An expectation failed in ${failed.length} of them, first with seed ${failed[0]}.`;
    return `${this.isEnough ? runs : `${runs} of ${mostRuns}`} runs have been measured.${failures}`;
  }

  private get curve(): MeasuredCurve | undefined {
    return this.its.result.curves[this.its.curve];
  }

  /** null: it never ended. */
  private get value(): number | null {
    return this.curve?.percentiles[this.its.percent - 1] ?? null;
  }

  private select(percent: number): void {
    this.its.percent = percent;
    this.draw();
  }

  private open(): void {
    if (this.curve?.count) this.measuring.open(this.its.curve, this.value);
  }

  // Of the nearest point.
  private percentAt(x: number, y: number): number {
    const { chart, curve } = this;
    const far = (curve?.percentiles ?? []).map((value, i) =>
      Math.hypot(chart.x(value) - x, chart.y((i + 1) / 100) - y));
    return far.indexOf(Math.min(...far)) + 1 || 50;
  }

  private draw(): void {
    const { its, curve } = this;
    const { result: { curves } } = its;
    curves.forEach((each, i) => this.tell(each, i));
    this.stop.hidden = this.isEnough || this.hasFailed;
    text(this.stop, its.isStopped ? "Continue" : "Stop");
    text(this.progress, this.state);
    const words = curve?.count ? sentenceOf(curve, its.percent, this.value) : "";
    text(this.chosen, words);
    this.openIt.hidden = words === "";
    this.chart.tell(its.percent - 1, 100, words);
    if (!curve) return;
    // As in the terminal: it ends behind the 99th percentile, so that the last step is visible.
    const last = curve.percentiles[98] ?? curve.most;
    const most = Math.max(1000, curve.unit === "ms" ? 1.02 * last : last + 1000);
    this.chart.draw(most, curve.unit, () => this.line(curve));
  }

  // Rows stay while their numbers change, so that they can be clicked.
  private tell(curve: MeasuredCurve, i: number): void {
    const { count, most, name, neverEnded, percentiles, unit } = curve;
    const choose = (): void => {
      this.its.curve = i;
      this.draw();
    };
    if (!this.table.rows[i]) {
      this.table.append(el("tr", {},
        el("th", {}, el("button", { type: "button", on: { click: choose } },
          name === unit ? name : `${name}, ${unit}`)),
        ...Array.from({ length: 5 }, () => el("td"))));
    }
    const [button, ...cells] = this.table.rows[i]!.querySelectorAll("button, td");
    attribute(button!, "aria-pressed", String(i === this.its.curve));
    const values = [...[50, 90, 99].map((percent) => percentiles[percent - 1]),
      neverEnded < count ? most : undefined].map((value) => numberOf(value, curve));
    const never = `${Number((100 * neverEnded / (count || 1)).toPrecision(3))} %`;
    [...values, never].forEach((words, column) => text(cells[column]!, words));
  }

  private line(curve: MeasuredCurve): SVGElement[] {
    const { chart, its: { percent }, value } = this;
    const { percentiles, unit } = curve;
    const steps = percentiles.filter((each) => chart.x(each) < chart.x(Infinity))
      .map((each, i) => `H${chart.x(each)}V${chart.y((i + 1) / 100)}`);
    const [x, y] = [chart.x(value ?? Infinity), chart.y(percent / 100)];
    return [
      svg("text", { x: chart.x(0), y: chart.y(1) - 8, class: "faint" },
        unit === "ms" ? "share that has ended" : `share with at most so many ${unit}`),
      svg("path", { d: `M${chart.x(0)} ${chart.y(0)}${steps.join("")}H${chart.x(Infinity)}`,
        fill: "none", stroke: "var(--ink)", "stroke-width": 2 }),
      ...(value === null ? [] : [
        svg("path", { d: `M${chart.x(0)} ${y}H${x}V${chart.y(0)}`, fill: "none",
          stroke: "var(--ink3)", "stroke-dasharray": "3 3" }),
        svg("circle", { cx: x, cy: y, r: 6, fill: "var(--ink)" })]),
    ];
  }
}

// "312.4", or "0.312" if all are below 10 ms.
const numberOf = (value: number | undefined, { most, unit }: MeasuredCurve): string =>
  (value === undefined ? "never"
    : (value / 1000).toFixed(unit !== "ms" ? 0 : most < 10_000 ? 3 : 1));

function sentenceOf(curve: MeasuredCurve, percent: number, value: number | null): string {
  const { count, neverEnded, unit } = curve;
  if (value === null) return `${neverEnded} of ${count} never ended.`;
  const amount = `at most ${numberOf(value, curve)} ${unit}`;
  return `${percent} % of ${count} ${unit === "ms" ? "took" : "runs had"} ${amount}.`;
}
