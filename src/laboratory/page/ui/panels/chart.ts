// A curve between two axes: shares over time, or over a count. It is a slider, too: the keys choose
// one of its points.
import { attribute, el, svg, taken } from "../drawing/dom";

/** Around the curve, in pixels. */
const room = { left: 48, right: 20, top: 22, bottom: 22 };

export class Chart {
  private readonly picture = svg("svg", { "aria-hidden": "true" });
  readonly element = el("div", { className: "curve", role: "slider", tabIndex: 0,
    "aria-valuemin": 1, on: { keydown: (event) => this.onKey(event) } }, this.picture);
  width = 0;
  private height = 0;
  /** Where the lower axis ends: in microseconds, or in thousandths of what is counted. */
  private most = 1;
  private chosen = 0;
  private points = 0;

  /** `choose`: for the keys. `resized`: also when the chart gets a size at first. */
  constructor(label: string, private readonly choose: (point: number) => void,
    resized: () => void) {
    this.element.ariaLabel = label;
    new ResizeObserver(([entry]) => {
      const { width, height } = entry!.contentRect;
      Object.assign(this, { width, height });
      resized();
    }).observe(this.element);
  }

  /** Whether somebody can see it. */
  get isShown(): boolean {
    return this.element.offsetParent !== null;
  }

  x(value: number): number {
    return room.left + (Math.min(value / this.most, 1) * (this.width - room.left - room.right));
  }

  /** Of a share from 0 to 1. */
  y(share: number): number {
    return room.top + (1 - share) * (this.height - room.top - room.bottom);
  }

  /** For the reader of a screen: which point is chosen, from 0, and what it says. */
  tell(chosen: number, points: number, words: string): void {
    Object.assign(this, { chosen, points });
    attribute(this.element, "aria-valuemax", points || 1);
    attribute(this.element, "aria-valuenow", chosen + 1);
    attribute(this.element, "aria-valuetext", words);
  }

  /** `curve` is called when the axes have their size. */
  draw(most: number, unit: string, curve: () => SVGElement[]): void {
    if (this.width === 0) return;
    this.most = most;
    attribute(this.picture, "width", this.width);
    attribute(this.picture, "height", this.height);
    this.picture.replaceChildren(...this.axes(unit), ...curve());
  }

  private axes(unit: string): SVGElement[] {
    const { width, height, most } = this;
    let every = unit === "ms" ? 100 : 1000;
    for (let i = 0; (most / every) * 90 > width; ++i) every *= i % 3 === 1 ? 2.5 : 2;
    const marks = Array.from({ length: Math.floor(most / every) + 1 }, (_, i) => i * every);
    return [
      ...[0, 0.5, 1].flatMap((share) => [
        svg("path", { d: `M${room.left} ${this.y(share)}H${width - room.right}`,
          stroke: "var(--line)" }),
        svg("text", { x: room.left - 8, y: this.y(share) + 4, class: "faint",
          "text-anchor": "end" }, `${share * 100} %`)]),
      ...marks.map((value) => svg("text", { x: this.x(value), y: height - 4, class: "faint",
        "text-anchor": "middle" }, value === 0 ? `0 ${unit}` : `${value / 1000}`)),
    ];
  }

  private onKey(event: KeyboardEvent): void {
    const { chosen, points } = this;
    const to = { ArrowRight: chosen + 1, ArrowUp: chosen + 1, ArrowLeft: chosen - 1,
      ArrowDown: chosen - 1, PageUp: chosen + 10, PageDown: chosen - 10, Home: 0,
      End: points }[event.key];
    if (to === undefined) return;
    taken(event);
    this.choose(Math.min(points - 1, Math.max(0, to)));
  }
}
