// The servers on a ring, or in a grid, with their links and the messages between them.
import { duration, foremost, standingsIn } from "../data/cluster";
import { type Cuts, cutsBy } from "../data/cuts";
import type { Control, Moment, Part } from "../data/moment";
import type { Run } from "../data/run";
import { el, svg, text } from "../drawing/dom";
import { type Flights, flightsOf } from "../drawing/flights";
import { kindOf, shortened } from "../drawing/shapes";
import { RingFlights } from "./ring-flights";
import type { Layout } from "./ring-layout";
import { barShapes, cutLabel, cutLines, cutWords, linkShapes } from "./ring-links";
import { layoutOf } from "./ring-places";
import { type RingServer, ringServer } from "./ring-server";
import type { RingTools } from "./ring-tools";

/** Everything that belongs to one run. */
interface Scene {
  run: Run;
  flights: Flights;
  cuts: ReturnType<typeof cutsBy>;
}

// "s1" to "s101" as "1" to "101": in a grid there is room for three letters.
function numbersOf(names: string[]): string[] {
  const start = /^[^0-9]*/.exec(names[0] ?? "")![0];
  const alike = names.every((name) =>
    name.startsWith(start) && /^[0-9]+$/.test(name.slice(start.length)));
  return alike ? names.map((name) => name.slice(start.length)) : names;
}

// A crowded ring has no room for votes beside a server.
function votesOf({ run, servers }: Moment, focus: number | null): string {
  const { votes } = servers[focus ?? -1] ?? {};
  if (votes === undefined || servers.length < 6) return "";
  const all = Object.values(votes);
  const granted = all.filter((vote) => vote === "granted").length;
  return `${shortened(run.servers[focus!]!, 90)} has ${granted} of ${all.length} votes`;
}

/** `tools`: those of a lab, with the buttons that stand above the ring. */
export function ring(control: Control, tools?: RingTools, buttons: HTMLElement[] = []): Part {
  const behind = svg("g");
  const front = svg("g");
  const picture = svg("svg", { "aria-hidden": "true" }, behind);
  const box = el("div", { className: "rg", role: "group", "aria-label": "Servers" }, picture);
  const hint = el("span", { className: "hint" });
  /** The label of a cut, for screen readers. */
  const heard = el("span", { className: "vh" });
  const element = el("section", { className: "panel ring", "aria-label": "Ring" },
    el("div", { className: "ph" },
      el("h2", {}, "Ring"), el("span", { className: "sp" }), heard, hint,
      ...buttons),
    box);

  let scene: Scene | null = null;
  let layout: Layout | null = null;
  let servers: RingServer[] = [];
  let flying: RingFlights | null = null;
  let latest: Moment | null = null;
  let drawn = "";
  /** The label of a cut if the ring has no room for it. */
  let unplaced = "";
  let stop = 0;
  let size = { width: 0, height: 0 };

  function build(run: Run): void {
    if (scene?.run !== run) scene = { run, flights: flightsOf(run), cuts: cutsBy(run) };
    layout = layoutOf(run.servers.length, size.width, size.height);
    const labels = layout.kind === "grid" ? numbersOf(run.servers) : run.servers;
    servers = run.servers.map((name, i) => ringServer(name, labels[i]!, i, layout!));
    flying = new RingFlights(scene.flights, layout);
    drawn = "";
    picture.setAttribute("width", String(layout.width));
    picture.setAttribute("height", String(layout.height));
    picture.replaceChildren(behind, ...servers.map((server) => server.ground), flying.element,
      ...servers.map((server) => server.element), front, flying.words);
    const focused = servers.length > 0 && box.contains(document.activeElement);
    box.replaceChildren(picture, ...servers.map((server) => server.button),
      ...(tools ? [tools.element] : []));
    servers.forEach((server, i) => {
      server.button.addEventListener("click", () => choose(i));
      server.button.addEventListener("focus", () => stopAt(i));
    });
    stopAt(Math.min(stop, servers.length - 1));
    if (focused) servers[stop]?.button.focus();
  }

  function choose(server: number): void {
    control.select(latest?.selected === server ? null : server);
  }

  // Tab reaches one server, and the arrow keys the others.
  function stopAt(server: number): void {
    const before = servers[stop];
    if (before) before.button.tabIndex = -1;
    stop = server;
    const now = servers[server];
    if (now) now.button.tabIndex = 0;
  }

  box.addEventListener("keydown", (event) => {
    const steps: Record<string, number> = {
      ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1,
      Home: -stop, End: servers.length - 1 - stop,
    };
    const step = Object.hasOwn(steps, event.key) ? steps[event.key] : undefined;
    if (step === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    servers[(stop + step + servers.length) % servers.length]?.button.focus();
  });

  function drawLinks(moment: Moment, cuts: Cuts, focus: number | null): void {
    const key = `${cuts.version} ${focus}`;
    if (key === drawn || !layout) return;
    drawn = key;
    const lines = cutLines(layout, cuts.groups);
    behind.replaceChildren(...linkShapes(layout, cuts, focus), ...barShapes(layout, cuts),
      ...lines.map(([a, b]) => svg("path", { class: "cut", d: `M${a.x} ${a.y}L${b.x} ${b.y}` })));
    const words = cuts.isCut ? cutWords(moment.run.servers, cuts, layout.width * 0.5) : "";
    const label = words && cutLabel(layout, words, lines);
    front.replaceChildren(...(label ? [label] : []));
    unplaced = label ? "" : words;
    text(heard, label ? words : "");
  }

  function show(moment: Moment): void {
    latest = moment;
    if (size.width === 0) return;
    if (scene?.run !== moment.run || !layout) build(moment.run);
    const { flights, cuts } = scene!;
    const focus = moment.selected ?? foremost(moment.servers);
    const apart = cuts(moment.replay, moment.place);
    drawLinks(moment, apart, focus);
    const cut = apart.isCut && `${unplaced} cut since ${duration(apart.since)}`;
    text(hint, [votesOf(moment, focus), cut].filter(Boolean).join(", "));
    const underWay = flights.underWay(moment.place);
    const votes = underWay.filter(({ message, lost }) => {
      const kind = kindOf(message);
      return !lost && (kind === "vote" || kind === "pre-vote");
    });
    const standings = standingsIn(moment.servers, moment.run.servers);
    moment.servers.forEach((server, i) => {
      const name = moment.run.servers[i]!;
      const coming = votes.filter(({ message }) => message.to === name);
      servers[i]?.show(server, moment.time, {
        changed: moment.changed.has(i + 1), selected: moment.selected === i,
        standing: standings[i]!,
        coming: new Set(coming.map(({ message }) => message.from)),
      });
    });
    flying?.show(moment, underWay, focus);
    tools?.show(moment, layout!);
  }

  tools?.attach(box);
  new ResizeObserver(([entry]) => {
    const { width, height } = entry!.contentRect;
    if (width === size.width && height === size.height) return;
    size = { width, height };
    if (!latest || width === 0) return;
    build(latest.run);
    show(latest);
  }).observe(box);
  return { element, show };
}
