// The menu that saves the run as files. The page makes them itself and sends nothing.
import type { Edited } from "../data/core";
import type { Control, Moment, Part } from "../data/moment";
import type { Run } from "../data/run";
import { withSeed } from "../data/seed";
import { asPng, asSvg, diagramPicture } from "../diagram/picture-file";
import { stretchOf } from "../diagram/stretch";
import { attribute, el, taken } from "../drawing/dom";
import { jsonLines, mermaid, shiViz } from "./formats";

interface Choice {
  name: string;
  ending: string;
  /** Needs the whole run, also if it goes on. */
  isWhole?: true;
  make(moment: Moment): Blob | Promise<Blob>;
}

const asText = (content: string, type = "text/plain"): Blob => new Blob([content], { type });

const scenarioOf = (run: Edited): string =>
  run.written?.() ?? (run.foreign ? run.scenario : withSeed(run.scenario, run.seed));

const choices: Choice[] = [
  { name: "Diagram as SVG", ending: "svg", make: (moment) => asSvg(diagramPicture(moment)) },
  { name: "Diagram as PNG", ending: "png", make: (moment) => asPng(diagramPicture(moment)) },
  { name: "Mermaid sequence diagram", ending: "mmd", make(moment) {
    const { first, last, sent } = stretchOf(moment.run).contents(moment);
    return asText(mermaid(moment.run, first, last, sent));
  } },
  { name: "ShiViz log", ending: "log", make(moment) {
    const { first, last } = stretchOf(moment.run).contents(moment);
    return asText(shiViz(moment.run, first, last));
  } },
  { name: "Scenario", ending: "yaml", make: ({ run }) => asText(scenarioOf(run)) },
  { name: "All facts as JSON lines", ending: "jsonl", isWhole: true,
    make: ({ run }) => asText(jsonLines(run), "application/jsonl") },
];

/** `finish`: plays a run that goes on to its end. Returns null if the page then shows another. */
export function exportMenu(control: Control, finish?: () => Promise<Run | null>): Part {
  let moment: Moment | null = null;
  const items = choices.map((choice) => el("button", { type: "button", role: "menuitem",
    tabIndex: -1, on: { click: () => void save(choice) } }, choice.name));
  const menu = el("div", { className: "menu", role: "menu", "aria-label": "Export", hidden: true },
    ...items);
  const button = el("button", { type: "button", className: "btn quiet", "aria-haspopup": "menu",
    "aria-expanded": false, on: { click: () => open(menu.hidden !== false) } }, "Export");
  const element = el("div", { className: "export", on: { keydown: onKey, focusout: onLeave } },
    button, menu);

  function open(isOpen: boolean): void {
    menu.hidden = !isOpen;
    attribute(button, "aria-expanded", String(isOpen));
    if (isOpen) items[0]!.focus();
  }

  function onKey(event: KeyboardEvent): void {
    if (menu.hidden) return;
    const at = items.indexOf(document.activeElement as HTMLButtonElement);
    const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: items.length - 1 }[event.key];
    if (to !== undefined) {
      taken(event);
      items[(to + items.length) % items.length]!.focus();
    } else if (event.key === "Escape") {
      taken(event);
      open(false);
      button.focus();
    }
  }

  function onLeave({ relatedTarget }: FocusEvent): void {
    if (!(relatedTarget instanceof Node && element.contains(relatedTarget))) open(false);
  }

  async function save({ name, ending, isWhole, make }: Choice): Promise<void> {
    if (!moment) return;
    button.focus();
    open(false);
    if (isWhole && moment.run.goesOn) {
      control.say("The page plays the run to its end, then it saves the facts.");
      if (!await finish?.()) return;
    }
    try {
      const content = await make(moment);
      const isTooLong = ending === "mmd" && (await content.text()).length > 50_000;
      const address = URL.createObjectURL(content);
      const file = `${nameOf(moment.run)}.${ending}`;
      el("a", { href: address, download: file }).click();
      setTimeout(() => URL.revokeObjectURL(address), 60_000);
      control.say(`Saved: ${file}` + (isTooLong
        ? ". Mermaid draws at most 50,000 characters, and this diagram has more." : ""));
    } catch (error) {
      console.error(error);
      control.say(`${name}: this browser could not make the file.`);
    }
  }

  return { element, show: (now) => { moment = now; } };
}

// The last part of the scenario's path, in characters that every disk accepts.
const nameOf = (run: Run): string =>
  run.path.slice(-200).replace(/^.*[/\\]/, "").replace(/\.ya?ml$/, "").replace(/[^\w-]+/g, "-")
    .replace(/^-+|-+$/g, "").slice(0, 60) || "run";
