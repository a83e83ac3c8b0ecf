// The tab with the space-time diagram: a window on the run that follows the present.
import { clock } from "../controls/time-bar";
import type { Control, Moment, Part } from "../data/moment";
import { attribute, el, svg, text } from "../drawing/dom";
import { shortened } from "../drawing/shapes";
import { drawDiagram, placeAt, type Diagram } from "./diagram";
import { drawLegend } from "./diagram-legend";
import { LaneNames } from "./lane-names";
import { Present } from "./present";
import { timeOf } from "./sight";
import { summaryOf } from "./sight-summary";
import { listen } from "./space-time-input";
import { stretchOf, type Stretch } from "./stretch";

export interface SpaceTime extends Part {
  /** Buttons that belong beside the tabs. */
  readonly tools: HTMLElement;
  zoom(closer: boolean): void;
}

/** Room above the first lane. */
const top = 28;
const step = 1.5;

export function spaceTime(control: Control): SpaceTime {
  let moment: Moment | null = null;
  let stretch: Stretch | null = null;
  let diagram: Diagram | null = null;
  /** The end of the run when the diagram was drawn. */
  let drawnTo = 0;
  /** The number of kinds of messages in the legend. */
  let named = -1;
  let height = 0;
  let summary = (): string => "Space-time diagram";
  let timer = 0;

  const ground = svg("g");
  const above = svg("g");
  const axis = svg("g");
  const present = new Present();
  const picture = svg("svg", { class: "st-picture", role: "img", "aria-label": summary() },
    ground, present.veil, above, present.line);
  const names = new LaneNames(control);
  const view = el("div", { className: "st-view", tabIndex: 0, role: "group",
    "aria-label": "Space-time diagram. The arrow keys move it, + and − zoom." },
    names.element, picture);
  const legend = svg("svg", { height: 28, width: "100%" });
  const key = el("div", { className: "st-legend", "aria-hidden": true }, legend);
  const element = el("div", { className: "st" }, view,
    el("div", { className: "st-axis", "aria-hidden": true }, el("span", {}, "ms"),
      svg("svg", { height: 20 }, axis)), key);

  const range = el("span", { className: "small range" });
  const heartbeats = toggle("No heartbeats", "Hide heartbeats and the answers to them",
    (now) => { now.heartbeats = !now.heartbeats; });
  const folds = toggle("Fold idle time", "Narrow the stretches with nothing to see",
    (now) => { now.folded = !now.folded; });
  const one = toggle("One server", "Show only the messages of the selected server", (now) => {
    now.one = !now.one;
    if (now.one && moment?.selected === null) control.select(0);
  });
  const tools = el("div", { className: "st-tools" }, range, heartbeats, folds, one,
    button("−", "Zoom out", () => zoom(1 / step)), button("+", "Zoom in", () => zoom(step)));

  listen(picture, view, {
    move(pixels) {
      stretch?.move(pixels);
      update();
    },
    zoom,
    go(x, y) {
      if (!diagram) return;
      const place = placeAt(diagram, stretch!.left + x, y);
      if (place === null) control.goToTime(timeOf(diagram.sight, stretch!.left + x));
      else control.goTo(place);
    },
    point(x, y) {
      if (!diagram || !moment) return;
      const { run } = moment;
      const place = placeAt(diagram, stretch!.left + x, y);
      picture.classList.toggle("on", place !== null);
      attribute(view, "title", place === null ? null
        : `${run.deeds[place]!.slice(0, 300)}, ${clock(run.facts[place]!.time)}`);
    },
  });
  new ResizeObserver(resize).observe(view);

  function toggle(name: string, title: string, act: (now: Stretch) => void): HTMLButtonElement {
    const click = (): void => {
      if (!stretch || !moment) return;
      act(stretch);
      stretch.refold(moment);
      showTools(stretch, moment);
      redraw();
    };
    return el("button", { type: "button", className: "btn sm", title, on: { click } }, name);
  }

  function showTools(now: Stretch, { run, selected }: Moment): void {
    attribute(heartbeats, "aria-pressed", String(!now.heartbeats));
    attribute(folds, "aria-pressed", String(now.folded));
    attribute(one, "aria-pressed", String(now.one));
    text(one, now.one && selected !== null ? `Only ${shortened(run.servers[selected]!, 80)}`
      : "One server");
  }

  function resize(): void {
    if (!stretch || !moment || view.clientHeight === 0) return;
    const width = Math.max(1, picture.getBoundingClientRect().width);
    height = view.clientHeight;
    named = stretch.kinds.size;
    legend.replaceChildren(...drawLegend(stretch.kinds, key.clientWidth - 32));
    if (stretch.width === 0) stretch.open(width, moment);
    // The present stays in sight when the panel grows narrow.
    const wasSeen = stretch.x <= stretch.width;
    stretch.width = width;
    if (wasSeen && stretch.x > width) stretch.follow(moment, true);
    redraw();
  }

  function zoom(factor: number, at?: number): void {
    stretch?.zoom(factor, at);
    redraw();
  }

  function redraw(): void {
    diagram = null;
    update();
  }

  function update(): void {
    if (!moment || !stretch || stretch.width === 0 || height === 0) return;
    stretch.settle(moment);
    const { left, width, x, run } = stretch;
    const hasGrown = diagram && drawnTo < run.end
      && timeOf(diagram.sight, diagram.sight.right) > drawnTo;
    if (!diagram || hasGrown || left < diagram.sight.left || left + width > diagram.sight.right) {
      drawnTo = run.end;
      const lane = Math.max(20, Math.min(148, (height - top - 4) / run.servers.length));
      diagram = drawDiagram(stretch.sight(moment.selected, lane, top, 0.5, 0.5), stretch.notes);
      ground.replaceChildren(diagram.ground);
      above.replaceChildren(diagram.above);
      axis.replaceChildren(diagram.axis);
    }
    for (const layer of [ground, above, axis]) {
      attribute(layer, "transform", `translate(${Math.round(-left)} 0)`);
    }
    const bottom = top + diagram.sight.lane * run.servers.length;
    attribute(picture, "height", bottom + 4);
    present.show(diagram, moment, x, left, width, bottom);
    names.show(diagram.sight, moment);
    describe(diagram, left, width);
  }

  function describe({ sight }: Diagram, left: number, width: number): void {
    const [from, to] = [timeOf(sight, Math.max(0, left)), timeOf(sight, left + width)];
    text(range, `${Math.round(from / 1000)} to ${clock(Math.round(to / 1000) * 1000)}`);
    summary = () => summaryOf(sight, from, to);
    timer ||= setTimeout(() => {
      timer = 0;
      attribute(picture, "aria-label", summary());
    }, 1000);
  }

  return {
    element,
    tools,
    zoom: (closer) => zoom(closer ? step : 1 / step),
    show(now) {
      const isSelected = moment?.selected !== now.selected;
      moment = now;
      stretch = stretchOf(now.run);
      if (named !== stretch.kinds.size) resize();
      if (isSelected && stretch.one) diagram = null;
      showTools(stretch, now);
      stretch.follow(now);
      update();
    },
  };
}

const button = (sign: string, name: string, click: () => void): HTMLButtonElement =>
  el("button", { type: "button", className: "btn sm ic", "aria-label": name,
    title: `${name} (${sign})`, on: { click } }, sign);
