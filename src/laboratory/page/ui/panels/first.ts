// The first screen: it introduces the page, offers the first action and names the simplifications.
import type { Player } from "../controls/player";
import { el } from "../drawing/dom";
import { prose } from "../drawing/prose";

const words = ["No", "One", "Two", "Three", "Four", "Five", "Six", "Seven", "Eight", "Nine"];

/** The run opens just before this fact: the first one of the step that has the first mark. */
export function beginning({ run, telling }: Player): number {
  const mark = run.marks[0];
  const place = mark ? telling.firstOf(run.facts[mark[0]]!.step) : run.facts.length;
  return Math.max(run.servers.length, place);  // every server has started
}

/** `canBreak`: a click on a server opens a menu of actions. */
export function first(player: Player, canBreak: boolean): HTMLElement {
  const { run } = player;
  const count = run.servers.length;
  const servers = `${words[count] ?? count} simulated server${count === 1 ? " keeps" : "s keep"}`;
  const next = run.deeds[beginning(player)];
  const about = run.about.trim().split(/\n\s*\n/)[0]!;
  return el("section", { className: "hero", "aria-label": "Start" },
    el("h2", {}, `${servers} one log with Raft. `, canBreak
      ? "Stop time, click a server to crash it, and ask why."
      : "Stop time, go back and forth, and ask why."),
    el("div", { className: "task" },
      next === undefined ? el("p", {}, "The servers start, and nothing else happens in this run.")
        : el("p", {}, el("b", {}, "Begin here. "), "Time is paused. Next: ",
          ...prose(`${next}.`)),
      el("div", { className: "row" },
        next !== undefined && el("button",
          { className: "btn go big", on: { click: () => player.skip(1) } },
          "Next ", el("kbd", {}, "→")),
        el("button", { className: "btn big", on: { click: () => player.toggle() } },
          "Play ", el("kbd", {}, "Space")))),
    about && el("p", { className: "about" }, ...prose(about)),
    el("p", { className: "small" }, "Time, network, disks and clients are simulated. " +
      "The protocol is the one that the terminal runs."));
}
