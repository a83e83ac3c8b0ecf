// Shows one run: creates the parts of the page and connects them.
import { header } from "./controls/header";
import { type Key, listen } from "./controls/keys";
import { Player } from "./controls/player";
import { timeBar } from "./controls/time-bar";
import { type Spot, write } from "./data/link";
import type { Control, Moment, Part } from "./data/moment";
import type { Panel, Run } from "./data/run";
import { stretchOf } from "./diagram/stretch";
import { arrange, attribute, el } from "./drawing/dom";
import { later, sparing } from "./drawing/sparing";
import type { Tools } from "./editing/tools";
import { alarm } from "./panels/alarm";
import type { Ask } from "./panels/ask";
import { dock } from "./panels/dock";
import { exportMenu } from "./panels/export";
import { findingsOf } from "./panels/findings";
import { beginning, first } from "./panels/first";
import { holds } from "./panels/holds";
import { type Branching, Inevitability, violationsAmong } from "./panels/inevitability";
import { isMeasured, Measures, type Measuring } from "./panels/measures";
import { Panels } from "./panels/panels";
import { sentence } from "./panels/sentence";
import { why } from "./panels/why";
import { logs } from "./servers/logs";
import { queues } from "./servers/queues";
import { ring } from "./servers/ring";

export interface Shown {
  readonly elements: HTMLElement[];
  readonly player: Player;
  goTo(spot: Spot): void;
  /** The present position. Another page of the same run can continue there. */
  spot(): Spot;
  redraw(): void;
  /** Stops playing and removes the keys. */
  leave(): void;
}

export interface Surroundings {
  /** The runs in the menu. The page shows the one in the spot. */
  names: string[];
  groups?: string[];
  kind: string;
  say(message: string): void;
  choose(run: number): void;
  /** Plays a run that goes on to its end; null: the page then shows another. Only in a lab. */
  finish?(): Promise<Run | null>;
  /** The end of an address that leads to a spot. By default, that of a replay. */
  link?(spot: Spot): string;
  /** Answers any question. Only a lab has it. */
  ask?: Ask;
  /** Stands at the left. */
  lesson?: Part;
  /** The page has no first screen, and begins with only these panels beside the ring. */
  shows?: Panel[];
  home?: () => void;
  /** For the header. */
  buttons?: HTMLElement[];
  /** Only in a lab. */
  tools?: Tools;
  branching?: Branching;
  measuring?: Measuring;
  /** Of the run before, if this one goes on from it. */
  speed?: number | undefined;
}

export function showRun(run: Run, spot: Spot, around: Surroundings): Shown {
  const { tools, lesson } = around;
  const player = new Player(run, show);
  player.speed = around.speed ?? player.speed;
  const control: Control = {
    goTo: (place) => player.goTo(place),
    goToTime: (time) => player.goToTime(time),
    select: (server) => player.select(server),
    say: around.say,
  };
  if (tools) tools.player = player;
  const redraw = (): void => player.touch();
  const findings = findingsOf(run);
  const reasons = why(redraw, around.ask);
  const panels = new Panels(around.shows, redraw, () => openTab(details.tab));
  const start = first(player, tools !== undefined);
  const time = timeBar(player, tools?.futures.element);
  const told = sentence(player, () => reasons.open(true), around.ask !== undefined,
    panels.button);
  const violations = violationsAmong(findings);
  const since = around.branching && violations.length > 0
    ? new Inevitability(run, violations, control, around.branching) : null;
  const banner = alarm(findings, control, redraw, since && ((property) => {
    since.choose(property);
    openTab("futures");
  }));
  const lamps = holds(run, findings, control);
  lamps.element.hidden = run.foreign !== undefined;
  const measures = around.measuring && isMeasured(run.scenario)
    ? new Measures(run.scenario, around.measuring) : null;
  const details = dock(control, tools?.edit, { Futures: since, Curves: measures });
  if (measures) details.tab = "curves";
  if (panels.tab) details.tab = panels.tab;
  const save = exportMenu(control, around.finish);
  const circle = ring(control, tools?.ring, tools?.buttons);
  const waiting = queues(tools && ((flight, box) => tools.openMessage(flight, box)));
  const entries = run.foreign ? logs(undefined, run.foreign)
    : logs((server, index) => reasons.askAboutEntry(moment!, server, index));
  const areas: Record<string, Part> = {
    ring: circle, queues: waiting, why: reasons, logs: entries, dock: details,
  };
  const shows = Object.values(areas).map((part) => {
    const show = part === circle ? part.show : sparing(part, () => player.playing);
    return { element: part.element, show: part === details ? later(show) : show };
  });
  for (const [area, { element }] of Object.entries(areas)) element.dataset["area"] = area;
  const main = tools?.main ?? el("main");
  arrange(main, [start, ...(lesson ? [lesson.element] : []),
    el("div", { className: "told" }, banner.element, told.element),
    ...(tools ? [tools.editor.element] : []),
    ...Object.values(areas).map(({ element }) => element), banner.evidence,
    ...(tools ? [tools.popup.element] : [])]);

  const left = new AbortController();
  const keys = listen([...keysOf(), ...(tools?.keys() ?? [])], left.signal, !!run.foreign);
  const top = header(run, { ...around, chosen: spot.run },
    { choose: around.choose, copyLink, help: keys.help, home: around.home,
      more: [...(around.buttons ?? []), save.element] });

  let isFirst = around.shows === undefined;
  let moment: Moment | null = null;

  function show(now: Moment): void {
    // In a lab, a click on a server opens a menu, and the server must stay beside it.
    const acted = player.playing || reasons.isOpen ||
      (tools ? tools.editor.isOpen : now.selected !== null) ||
      (moment !== null && moment.place !== now.place);
    if (isFirst && acted) leaveFirst();
    moment = now;
    banner.show(now);
    lay();
    const seen = isFirst ? { ...now, changed: new Map() } : now;
    for (const part of [time, told, lamps, save, ...shows]) {
      if (!part.element.hidden) part.show(seen);
    }
    lesson?.show(now);
    tools?.show(now);
  }

  // Decides which parts are visible. Some share their place.
  function lay(): void {
    const kind = lesson ? "calm lesson" : around.shows ? "calm" : null;
    attribute(main, "class", isFirst ? "first" : kind);
    time.element.classList.toggle("calm", panels.isCalm);
    start.hidden = !isFirst;
    details.element.hidden = isFirst || !panels.has("dock");
    entries.element.hidden = !panels.has("logs");
    told.element.hidden = isFirst || banner.isHere;
    banner.evidence.hidden = !banner.isHere || panels.isCalm;
    waiting.element.hidden = isFirst || banner.isHere || !panels.has("messages");
  }

  // The pressed button disappears, so the focus moves to one that does the same.
  function leaveFirst(): void {
    isFirst = false;
    const hadFocus = start.contains(document.activeElement);
    start.hidden = true;
    if (hadFocus) time.forward.focus();
  }

  function goTo({ place, time: at, server, tab }: Spot): void {
    if (run.foreign) place ??= findings[0]?.place ?? 0;
    const opens = (lesson && run.task?.opens) ?? null;
    if (place === null && opens !== null) return player.goToTime(opens);
    if (place === null) return player.pauseBefore(beginning(player));
    isFirst = false;
    if (tab !== null) {
      details.tab = tab;
      panels.showAll(true);
    }
    player.selected = run.servers[server ?? -1] === undefined ? null : server;
    if (at === undefined) player.goTo(place);
    else player.goToMoment({ place, time: at });
  }

  function here(): Spot {
    const { place, time: at } = player.now;
    return { run: spot.run, place, time: at > run.facts[place]!.time ? at : undefined,
      server: player.selected, tab: panels.isCalm ? null : details.tab };
  }

  function copyLink(): void {
    history.replaceState(history.state, "", (around.link ?? write)(here()));
    navigator.clipboard.writeText(location.href).then(
      () => around.say("Copied: a link to this moment."),
      () => around.say("The address of this page now leads to this moment. You can copy it."));
  }

  function openTab(tab: string): void {
    details.tab = tab;
    panels.showAll(true);
    lay();
    details.element.scrollIntoView({ block: "nearest" });
  }

  // Dialogs and menus close themselves.
  function closeOne(): void {
    if (reasons.isOpen) reasons.open(false);
    else if (told.isOpen) told.close();
    else if (tools?.editor.isOpen) {
      tools.editor.open(false);
      tools.edit.focus();
    } else if (player.selected !== null) player.select(null);
    else if (panels.isOpen) panels.toggle();
  }

  function keysOf(): Key[] {
    const servers = run.servers.slice(0, 9).map((_, i) => String(i + 1));
    const select = (key: string): void => {
      const server = Number(key) - 1;
      player.select(player.selected === server ? null : server);
    };
    return [
      { keys: [" "], shown: ["Space"], does: "play, pause", act: () => player.toggle() },
      { keys: ["ArrowLeft", "ArrowRight"], shown: ["←", "→"],
        does: "previous sentence, next sentence",
        act: (key) => player.skip(key === "ArrowLeft" ? -1 : 1) },
      { keys: ["Shift+ArrowLeft", "Shift+ArrowRight"], shown: ["Shift ←", "Shift →"],
        does: "previous fact, next fact", act: (key) => player.step(key === "ArrowLeft" ? -1 : 1) },
      { keys: ["Home", "End"], shown: ["Home", "End"], does: "to the start, to the end",
        act: (key) => (key === "Home" ? player.goTo(0) : player.goToEnd()) },
      ...(run.foreign ? [] : [
        { keys: ["w"], shown: ["W"], does: "ask why", act: () => reasons.open(!reasons.isOpen) },
        { keys: [], shown: ["Enter"], does: "on the logs: choose an entry, and ask about it",
          act: () => undefined }]),
      { keys: servers, shown: servers.length > 1 ? ["1", `… ${servers.length}`] : ["1"],
        does: "select a server; again: deselect it", act: select },
      { keys: ["/"], shown: ["/"], does: "search the facts", act: () => {
        openTab("facts");
        details.search();
      } },
      { keys: ["+", "=", "-"], shown: ["+", "−"], does: "zoom the space-time diagram",
        act: (key) => details.zoom(key !== "-") },
      ...(tools ? [] : [{ keys: ["e"], shown: ["E"], does: "read the scenario",
        act: () => openTab("scenario") }]),
      { keys: ["?"], shown: ["?"], does: "this list", act: () => keys.help() },
      { keys: ["Escape"], shown: ["Esc"], does: "close, deselect", act: closeOne },
    ];
  }

  goTo(spot);
  lay();
  setTimeout(() => stretchOf(run), 300);  // in advance for the dock: a long run takes a while
  return {
    elements: [top, time.element, main, lamps.element, keys.element],
    player, goTo, redraw,
    spot: () => (isFirst ? { ...here(), place: null } : here()),
    leave() {
      player.leave();
      left.abort();
    },
  };
}
