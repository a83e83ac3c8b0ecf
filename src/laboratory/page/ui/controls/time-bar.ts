// The bar of time: the strip as a slider, the buttons, the clock and the speed.
import type { Moment, Part } from "../data/moment";
import { attribute, el, svg, text } from "../drawing/dom";
import { letGo } from "./keys";
import { speeds, type Player } from "./player";
import { Strip } from "./strip";

const icons = {
  start: "M3 3v10M13 3.5v9L6 8z",
  back: "M11 3.5v9L4 8z",
  play: "M5 3l8 5-8 5z",
  pause: "M4.5 3.5h2v9h-2zM9.5 3.5h2v9h-2z",
  forward: "M5 3.5v9L12 8z",
  fact: "M5 5.5v5L9 8zM11 5v6",
};

/** In milliseconds, as exact as the facts: `348.354 ms`. */
export const clock = (time: number): string => `${Math.round(time) / 1000} ms`;

export interface TimeBar extends Part {
  /** The button that goes to the next sentence. */
  readonly forward: HTMLButtonElement;
}

/** `more`: stands beside the clock. */
export function timeBar(player: Player, more: HTMLElement | null = null): TimeBar {
  const { run } = player;
  const strip = new Strip(run, player.telling.stops);
  const slider = el("div", {
    className: "slider", role: "slider", tabIndex: 0, "aria-label": "Time in the run",
    "aria-valuemin": 0,
  }, strip.element);
  listen(slider, strip, player);
  new ResizeObserver(() => {
    strip.resize(slider.clientWidth);
    player.touch();
  }).observe(slider);

  const playing = svg("path", { d: icons.play, fill: "currentColor" });
  const play = button("go play", "Play", "Space", playing, () => player.toggle());
  const forward = button("", "Next sentence", "→", icon("forward"), () => player.skip(1));
  const step = (event: MouseEvent): void => player.step(event.shiftKey ? -1 : 1);
  const now = el("span", { className: "now mono" });
  const count = el("span", { className: "of" });
  const hurry = el("span", { className: "hurry small" });
  const element = el("section", { className: "time panel", "aria-label": "Time" },
    slider,
    el("div", { className: "ctl" },
      button("quiet start", "To the start", "Home", icon("start"), () => player.goTo(0)),
      button("", "Previous sentence", "←", icon("back"), () => player.skip(-1)),
      play,
      forward,
      button("quiet fact", "Next fact; with Shift, the previous one", "Shift →", icon("fact"),
        step),
      el("span", { className: "nw" }, now, count, hurry),
      more,
      el("span", { className: "sp" }),
      speedMenu(player)));

  let said = 0;
  return {
    element, forward,
    show(moment: Moment): void {
      strip.draw(moment);
      const all = `${run.facts.length}${run.goesOn ? " so far" : ""}`;
      const place = `fact ${moment.place + 1} of ${all}`;
      text(now, clock(player.playing ? Math.round(moment.time / 100) * 100 : moment.time));
      text(count, place);
      text(hurry, player.hurry > 1 ? `idle: ${Math.round(player.hurry)} times as fast` : "");
      attribute(playing, "d", player.playing ? icons.pause : icons.play);
      attribute(play, "aria-label", player.playing ? "Pause" : "Play");
      if (player.playing && performance.now() - said < 1000) return;
      said = performance.now();
      attribute(slider, "aria-valuemax", run.end);
      attribute(slider, "aria-valuenow", Math.round(moment.time));
      attribute(slider, "aria-valuetext", `${clock(moment.time)}, ${place}`);
    },
  };
}

const icon = (name: keyof typeof icons): SVGPathElement =>
  svg("path", {
    d: icons[name], fill: "currentColor", stroke: "currentColor", "stroke-width": 1.4,
    "stroke-linejoin": "round", "stroke-linecap": "round",
  });

function button(
  look: string, name: string, key: string, shape: SVGPathElement, click: (e: MouseEvent) => void,
): HTMLButtonElement {
  return el("button", {
    className: `btn ic ${look}`, "aria-label": name, title: `${name} (${key})`, on: { click },
  }, svg("svg", { width: 16, height: 16, viewBox: "0 0 16 16", "aria-hidden": "true" }, shape));
}

function speedMenu(player: Player): HTMLElement {
  const name = (speed: number): string => {
    if (speed === Infinity) return "As fast as possible";
    const shown = speed < 1e6 ? `${speed / 1e3} ms` : `${speed / 1e6} s`;
    return `${speed < 1e6 ? `1/${1e6 / speed}` : `${speed / 1e6}`}: a second shows ${shown}`;
  };
  const choose = (): void => { player.speed = speeds[menu.selectedIndex]!; };
  const menu = el("select", { "aria-label": "Speed", on: { change: choose } },
    ...speeds.map((speed) => el("option", {}, name(speed))));
  menu.selectedIndex = speeds.indexOf(player.speed);
  return el("label", { className: "rate" }, el("span", {}, "Speed"), letGo(menu));
}

// A click on a mark goes to its fact; anywhere else it goes to the time.
function listen(slider: HTMLElement, strip: Strip, player: Player): void {
  const { run } = player;
  const at = (event: PointerEvent): [number, number] => {
    const box = slider.getBoundingClientRect();
    return [event.clientX - box.left, event.clientY - strip.element.getBoundingClientRect().top];
  };
  slider.addEventListener("pointerdown", (event) => {
    if (event.button !== 0) return;
    const [x, y] = at(event);
    const mark = strip.markAt(x, y);
    if (mark) return player.goTo(mark.place);
    slider.setPointerCapture(event.pointerId);
    player.pause();
    player.goToTime(strip.timeAt(x + 2));
  });
  slider.addEventListener("pointermove", (event) => {
    const [x, y] = at(event);
    if (slider.hasPointerCapture(event.pointerId)) return player.goToTime(strip.timeAt(x));
    const mark = strip.markAt(x, y);
    const fact = mark && run.facts[mark.place]!;
    slider.classList.toggle("on-mark", mark !== undefined);
    attribute(slider, "title", fact ? `${run.deeds[mark.place]}, ${clock(fact.time)}` : null);
  });
  const tenth = (): number => run.facts.length / 10;
  const keys: Record<string, () => void> = {
    ArrowLeft: () => player.skip(-1), ArrowDown: () => player.step(-1),
    ArrowRight: () => player.skip(1), ArrowUp: () => player.step(1),
    PageDown: () => player.step(-tenth()), PageUp: () => player.step(tenth()),
    Home: () => player.goTo(0), End: () => player.goToEnd(),
  };
  slider.addEventListener("keydown", (event) => {
    const act = event.shiftKey || event.ctrlKey || event.metaKey ? undefined : keys[event.key];
    if (!act) return;
    event.preventDefault();
    act();
  });
}
