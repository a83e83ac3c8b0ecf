// The messages on their way to each server, by arrival, and its timer. Of a long list, only the
// lines in sight exist.
import { allows } from "../data/allowed";
import { duration } from "../data/cluster";
import type { Moment, Part } from "../data/moment";
import type { Run, ServerState } from "../data/run";
import { attribute, el, text } from "../drawing/dom";
import { byArrival, dueOf, type Flight, flightsOf } from "../drawing/flights";
import { messageIcon, serverIcon, shortened, wordOf } from "../drawing/shapes";

interface Line {
  key: string;
  server: number;
  /** null: the server itself; "none": no message is on its way to it. */
  flight: Flight | "none" | null;
  top: number;
  height: number;
}

interface ShownLine {
  readonly element: HTMLElement;
  show(line: Line, moment: Moment): void;
}

/** `choose`: what a click on a message does. */
export function queues(choose?: (flight: Flight, box: DOMRect) => void): Part {
  const list = el("ul");
  const box = el("div", { className: "q", role: "region", tabIndex: 0,
    "aria-label": "Messages and timers by server" }, list);
  const element = el("section", { className: "panel queues", "aria-label": "Queues" },
    el("div", { className: "ph" }, el("h2", {}, "Queues"), el("span", { className: "sp" }),
      el("span", { className: "hint" }, "by arrival")), box);

  const shown = new Map<string, ShownLine>();
  let run: Run | null = null;
  let latest: Moment | null = null;
  let lines: Line[] = [];
  let linesAt = -1;
  let known = 0;  // facts: messages arrive at a later one
  let selected: number | null = null;
  let height = 0;
  let scrolled = 0;

  function show(moment: Moment): void {
    latest = moment;
    if (height === 0) return;
    if (run !== moment.run) {
      run = moment.run;
      shown.clear();
      list.replaceChildren();
      linesAt = -1;
    }
    const { length } = moment.run.facts;
    if (linesAt !== moment.place || known !== length) {
      linesAt = moment.place;
      known = length;
      lines = linesOf(moment);
      const last = lines.at(-1)!;
      list.style.height = `${last.top + last.height}px`;
    }
    if (selected !== moment.selected) {
      selected = moment.selected;
      const its = lines.find(({ server }) => server === selected);
      if (its) box.scrollTop = its.top;
    }
    const gone = new Set(shown.keys());
    // In the order in which a screen reader reads them.
    let next = list.firstElementChild;
    for (const line of lines) {
      if (line.top > scrolled + height + 100 || line.top + line.height < scrolled - 100) continue;
      let row = shown.get(line.key);
      if (!row) {
        row = lineFor(line, moment.run, choose);
        shown.set(line.key, row);
      }
      if (row.element === next) next = next.nextElementSibling;
      else list.insertBefore(row.element, next);
      gone.delete(line.key);
      const top = `${line.top}px`;
      if (row.element.style.top !== top) row.element.style.top = top;
      row.show(line, moment);
    }
    for (const key of gone) {
      shown.get(key)!.element.remove();
      shown.delete(key);
    }
  }

  box.addEventListener("scroll", () => {
    scrolled = box.scrollTop;
    if (latest) show(latest);
  }, { passive: true });
  new ResizeObserver(([entry]) => {
    height = entry!.contentRect.height;
    if (latest) show(latest);
  }).observe(box);
  return { element, show };
}

function linesOf({ run, place }: Moment): Line[] {
  const waiting = new Map<string, Flight[]>();
  for (const flight of flightsOf(run).underWay(place)) {
    const { to } = flight.message;
    if (!waiting.has(to)) waiting.set(to, []);
    waiting.get(to)!.push(flight);
  }
  const lines: Line[] = [];
  let top = 0;
  const add = (key: string, server: number, flight: Line["flight"], height: number): void => {
    lines.push({ key, server, flight, top, height });
    top += height;
  };
  run.servers.forEach((name, server) => {
    add(`server ${server}`, server, null, 36);
    const its = (waiting.get(name) ?? []).sort(byArrival(place));
    its.forEach((flight) => add(`flight ${flight.sent}`, server, flight, 28));
    // With many servers, only timers and messages have a line.
    if (its.length === 0 && run.servers.length < 4) add(`none ${server}`, server, "none", 24);
  });
  return lines;
}

function lineFor(
  { server, flight }: Line, run: Run, choose?: (flight: Flight, box: DOMRect) => void,
): ShownLine {
  const name = run.servers[server]!;
  if (flight === "none") {
    const element = el("li", { className: "none" }, `no message for ${shortened(name, 110)}`);
    return { element, show: () => undefined };
  }
  const right = el("span", { className: "d" });
  if (flight === null) {
    const icon = serverIcon(name, 28);
    const element = el("li", {}, icon.svg, el("b", {}, shortened(name, 90)), right);
    return {
      element,
      show(_, { servers, time, selected }) {
        icon.show(servers[server]!);
        const isUnknown = run.foreign && servers[server]!.running === "up";
        text(right, isUnknown ? "" : timerWords(servers[server]!, time));
        attribute(element, "class", selected === server ? "server sel" : "server");
      },
    };
  }
  const { from, body } = flight.message;
  const words = `${wordOf(flight.message)} from ${shortened(from, 60)}${body ? ` ${body}` : ""}`;
  const button = choose && allows(run.task, "in flight") && el("button", { type: "button",
    className: "w", "aria-haspopup": "menu",
    on: { click: ({ currentTarget }) =>
      choose(flight, (currentTarget as HTMLElement).getBoundingClientRect()) } }, words);
  return {
    element: el("li", {},
      messageIcon(flight.message),
      button || el("span", { className: "w", ...(body && { title: body }) }, words), right),
    show(_, { time, place }) {
      const due = dueOf(flight, place);
      text(right, time < due || due === flight.endAt ? duration(due - time) : "waits");
    },
  };
}

function timerWords(server: ServerState, time: number): string {
  if (server.running !== "up") return server.running;
  if (server.deadline === undefined) return "no timer";
  const name = server.role === "leader" ? "heartbeat" : "timeout";
  return `${name} in ${duration(server.deadline - time)}`;
}
