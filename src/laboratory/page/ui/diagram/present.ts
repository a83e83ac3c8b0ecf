// The present moment on a space-time diagram: a line, a veil over the future, and the messages in
// flight, which move with it.
import type { Moment } from "../data/moment";
import { attribute, svg } from "../drawing/dom";
import type { Diagram } from "./diagram";
import { keepWhole } from "./diagram-edges";

export class Present {
  /** Between the lanes and the shapes of messages. */
  readonly veil = svg("rect", { y: 0, fill: "var(--panel)", "fill-opacity": 0.66 });
  readonly line = svg("g", null,
    svg("path", { d: "M-6 0h12v4l-6 6l-6 -6z", fill: "var(--ink)" }));
  private readonly stroke = svg("path", { stroke: "var(--ink)", "stroke-width": 2 });

  constructor() {
    this.line.prepend(this.stroke);
  }

  show(
    diagram: Diagram, moment: Moment, x: number, left: number, width: number, bottom: number,
  ): void {
    const { remarks, travellers } = diagram;
    const at = Math.round(x);
    attribute(this.line, "transform", `translate(${at} 0)`);
    attribute(this.stroke, "d", `M0 4V${bottom}`);
    attribute(this.veil, "x", Math.max(0, at));
    attribute(this.veil, "width", Math.max(0, width - Math.max(0, at)));
    attribute(this.veil, "height", bottom);
    for (const { place, element } of remarks) {
      attribute(element, "opacity", place <= moment.place ? null : 0.4);
    }
    for (const traveller of travellers) {
      const { flight, element, from } = traveller;
      const run = traveller.x - from[0];
      const share = run <= 0 ? 1 : Math.max(0, Math.min(1, (left + x - from[0]) / run));
      const [px, py] = [from[0] + share * run, from[1] + share * (traveller.y - from[1])];
      const isWhole = Math.abs(px - left - width / 2) <= (width - traveller.width) / 2;
      const isShown = isWhole && flight.sent <= moment.place;
      attribute(element, "display", isShown ? null : "none");
      if (isShown) attribute(element, "transform", `translate(${px.toFixed(1)} ${py.toFixed(1)})`);
    }
    keepWhole(diagram, left, left + width);
  }
}
